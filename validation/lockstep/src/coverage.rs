//! Counts the checks of the Why cards that the inputs have reached.
//!
//! `cargo xtask lockstep --seed 3300 --checks` reaches 89 checks, 58 of them with both outcomes. The others are:
//!
//! - Only failed: 22, such as timeouts and the reasons for refusing a fetch. During a run, these are reported when
//!   they fail.
//! - Only passed: `own-end` in three rules, `has-fetched`, `assigned` in an ISR shrink, `disk-works`, `valid-records`,
//!   `keeps-committed`, and `min-isr-met` in an acknowledgement.
//! - Never reached (ZooKeeper and kafkaraft): `epoch-newer`, `majority-heard`, `controller-vacant`, `created-first`,
//!   `matched-end`, `znode-written`, `same-record-epoch`.
//! - Never reached (a partition's follower): `leader-watermark`, `own-watermark`, `leader-end`.
//! - Never reached (idempotence and transactions): `transaction-open`, `next-batch`, `known-producer`,
//!   `unseen-sequence`, `producer-epoch-current`, `next-sequence`.
//! - Never reached (others): `active-controller`, `operator-allows`, `student-rule`.

use kraftscope_core::decision::{Decision, Procedure, Question, Status};
use std::collections::BTreeMap;
use std::fmt;

#[derive(Clone, Copy, Debug, Default)]
struct Outcomes {
    passed: u64,
    failed: u64,
}

impl Outcomes {
    fn has_both(self) -> bool {
        self.passed > 0 && self.failed > 0
    }
}

/// How often each check of each rule has passed and failed.
#[derive(Clone, Debug, Default)]
pub struct Coverage(BTreeMap<(Procedure, Question), Outcomes>);

impl Coverage {
    pub(crate) fn record(&mut self, decisions: &[Decision]) {
        for decision in decisions {
            for check in decision.checks.iter().filter(|check| check.status != Status::NotReached) {
                let outcomes = self.0.entry((decision.procedure, check.question)).or_default();
                outcomes.passed += u64::from(check.status == Status::Passed);
                outcomes.failed += u64::from(check.status == Status::Failed);
            }
        }
    }

    /// Adds the counts of another comparison.
    pub fn merge(&mut self, other: &Coverage) {
        for (check, more) in &other.0 {
            let outcomes = self.0.entry(*check).or_default();
            outcomes.passed += more.passed;
            outcomes.failed += more.failed;
        }
    }

    /// Whether this check has both passed and failed.
    pub fn has_both_outcomes(&self, procedure: Procedure, question: Question) -> bool {
        self.0.get(&(procedure, question)).is_some_and(|outcomes| outcomes.has_both())
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{:<20}{:<24}{:>10}{:>10}", "rule", "check", "passed", "failed")?;
        for ((procedure, question), Outcomes { passed, failed }) in &self.0 {
            writeln!(f, "{:<20}{:<24}{passed:>10}{failed:>10}", procedure.name(), question.name())?;
        }
        let both = self.0.values().filter(|outcomes| outcomes.has_both()).count();
        writeln!(f, "\n{} checks were reached, {both} of them with both outcomes.", self.0.len())?;
        let rules =
            Procedure::ALL.iter().filter(|procedure| self.0.keys().all(|(reached, _)| reached != *procedure));
        writeln!(f, "Rules never reached: {}", rules.map(|rule| rule.name()).collect::<Vec<_>>().join(", "))?;
        let checks =
            Question::ALL.iter().filter(|question| self.0.keys().all(|(_, reached)| reached != *question));
        writeln!(
            f,
            "Checks never reached: {}",
            checks.map(|check| check.name()).collect::<Vec<_>>().join(", ")
        )
    }
}
