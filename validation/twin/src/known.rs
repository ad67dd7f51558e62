//! The documented differences from Kafka that a random script can reach.
//!
//! A difference is known only if the script contains its cause, the step shows its symptom, and it explains every
//! observation that differs in that step.
//!
//! - If a broker returns after `replace-disk`, Kafka may elect it for a partition that it led last, which stays
//!   offline in the simulator. That partition's state and offsets, its consumers' positions, lag, the state of
//!   transactions, and the counts of acknowledged, consumed and lost records may then differ.
//!
//! A scenario file, lesson, claim or incident with a known difference still exits with 1, because its case file does
//! not pass.
//!
//! Source: `validation/twin/README.md`, "What the twin compares".
//! Left out: the other differences listed there. Random scripts have no tiered storage, retention or second log
//! directory, and wait for many heartbeat intervals after a link heals.

use crate::recording::{Entry, Fact, Mismatch, Stage, partition_of};
use std::fmt;

/// A documented way in which the simulator differs from Kafka.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KnownDifference {
    /// Kafka elects a last known leader that reports its new directory before it is unfenced.
    EarlyDirectoryReport,
}

impl fmt::Display for KnownDifference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::EarlyDirectoryReport => {
                "Kafka elected a last known leader that returned with an empty disk"
            }
        })
    }
}

impl KnownDifference {
    /// The difference that explains all `mismatches`, which belong to the last of `stages`.
    pub(crate) fn explaining(stages: &[Stage], mismatches: &[Mismatch]) -> Option<Self> {
        let [.., before, _] = stages else { return None };
        if mismatches.is_empty() {
            return None;
        }
        let elections = mismatches.iter().filter(|mismatch| elects_empty_broker(stages, before, mismatch));
        let partitions: Vec<&str> = elections.map(|mismatch| partition_of(&mismatch.real)).collect();
        let is_explained =
            |mismatch| partitions.iter().any(|partition| depends_on_leader(mismatch, partition));
        mismatches.iter().all(is_explained).then_some(Self::EarlyDirectoryReport)
    }
}

/// Whether a partition is offline in the simulator, but on Kafka has its last known leader back, on a replaced disk.
fn elects_empty_broker(
    stages: &[Stage],
    before: &Stage,
    Mismatch { real, simulated, .. }: &Mismatch,
) -> bool {
    let Some(leader) = number(real, "leader") else { return false };
    field(simulated, "leader") == Some("none")
        && number(simulated, "last-known-elr") == Some(leader)
        && field(simulated, "elr").is_none()
        && field(real, "replicas") == field(simulated, "replicas")
        && holds(before, &format!("fenced broker-{leader}"))
        && stages.iter().any(|stage| performs(stage, &format!("replace-disk broker-{leader}")))
}

/// Whether the observation is about this partition, or about the progress of clients, which wait for its leader.
fn depends_on_leader(Mismatch { fact, real, .. }: &Mismatch, partition: &str) -> bool {
    match fact {
        Fact::Partitions(_) => partition_of(real) == partition,
        Fact::Holds(..) => {
            real.split(' ').nth(1) == Some(partition)
                || ["acked ", "consumed ", "lost ", "lag ", "transaction "]
                    .iter()
                    .any(|prefix| real.starts_with(prefix))
        }
        Fact::Assignment(..) => real.contains(&format!("{partition}@")),
        Fact::Duplicates(..) | Fact::Error(..) | Fact::Epochs(..) | Fact::Remote(..) => false,
    }
}

fn performs(stage: &Stage, action: &str) -> bool {
    stage.entries.iter().any(|entry| matches!(entry, Entry::Act(line) if line == action))
}

fn holds(stage: &Stage, condition: &str) -> bool {
    conditions(stage).any(|other| other == condition)
}

/// The conditions that held on Kafka at the end of the stage.
fn conditions(stage: &Stage) -> impl Iterator<Item = &str> {
    stage.facts.iter().filter_map(|fact| match fact {
        Fact::Holds(condition, true) => Some(condition.as_str()),
        _ => None,
    })
}

/// A value in a line of `show partitions`, without the brackets of a list.
fn field<'a>(line: &'a str, key: &str) -> Option<&'a str> {
    let (_, rest) = line.split_once(&format!(" {key}="))?;
    match rest.strip_prefix('[') {
        Some(list) => list.split(']').next(),
        None => rest.split(' ').next(),
    }
}

fn number(line: &str, key: &str) -> Option<u32> {
    field(line, key)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compare::{act, diagnose};
    use crate::recording::{Recording, simulated_partitions};
    use kraftscope_core::history::History;
    use kraftscope_core::scenario::Condition;
    use kraftscope_core::time::Span;

    const CLUSTER: &str = "release 4.4
brokers 2
set broker.session.timeout.ms 4000
topic orders partitions 1 replicas 2 min.insync.replicas 1 first-broker 1
----
until ready
";

    /// A simulated run that takes the role of Kafka. `deviation` is performed in the last stage, but is not recorded.
    fn record(controllers: u8, actions: &[&str], deviation: &str) -> (History, Recording) {
        let mut history = History::from_text(&format!("controllers {controllers}\n{CLUSTER}")).unwrap();
        let mut recording = Recording::default();
        let controller = |history: &History| history.sim().world().active_controller().unwrap().to_string();
        for (index, action) in actions.iter().enumerate() {
            let action = action.replace("controller", &controller(&history));
            act(&mut history, &action).unwrap();
            act(&mut history, "run 6s").unwrap();
            if index + 1 == actions.len() {
                act(&mut history, deviation).unwrap();
                act(&mut history, "run 3s").unwrap();
            }
            let mut facts = vec![
                Fact::Partitions(simulated_partitions(&history)),
                Fact::Holds(format!("controller = {}", controller(&history)), true),
            ];
            for text in ["fenced broker-1", "unfenced broker-1"] {
                if history.holds(&Condition::parse(text, &history.names()).unwrap()) {
                    facts.push(Fact::Holds(text.into(), true));
                }
            }
            recording.stages.push(Stage {
                entries: vec![Entry::Act(action)],
                wait: Span::secs(6),
                line: 1,
                facts,
            });
        }
        (history, recording)
    }

    fn empty_disk() -> (History, Recording) {
        record(1, &["crash broker-2", "replace-disk broker-1", "start broker-1"], "elect orders-0")
    }

    /// Two lines of `show partitions`, from after their replicas.
    fn partition(name: &str, real: &str, simulated: &str) -> Mismatch {
        let [real, simulated] = [real, simulated].map(|rest| format!("{name} replicas=[1, 2] {rest}"));
        Mismatch { fact: Fact::Partitions(Vec::new()), real, simulated }
    }

    fn condition(real: &str) -> Mismatch {
        Mismatch { fact: Fact::Holds(real.into(), true), real: real.into(), simulated: format!("not {real}") }
    }

    #[test]
    fn a_comparison_names_a_known_difference() {
        let (history, recording) = empty_disk();
        let (comparison, known) = diagnose(history.genesis(), &recording, "known").unwrap();
        assert_eq!(known, Some(KnownDifference::EarlyDirectoryReport), "{comparison}");
        assert!(!comparison.agrees());
    }

    #[test]
    fn a_known_difference_does_not_excuse_an_interrupted_script() {
        let (history, mut recording) = empty_disk();
        recording.interruption = Some("Kafka's admin client timed out".into());
        assert_eq!(diagnose(history.genesis(), &recording, "known").unwrap().1, None);
    }

    #[test]
    fn fencing_after_a_controller_has_frozen_is_not_excused() {
        let stages = record(3, &["heal all", "pause controller"], "fence broker-1").1.stages;
        assert_eq!(KnownDifference::explaining(&stages, &[condition("fenced broker-1")]), None);
    }

    #[test]
    fn an_empty_disk_explains_only_the_election_of_that_last_known_leader() {
        let mut stages = empty_disk().1.stages;
        let is_known = |mismatches: &[Mismatch]| KnownDifference::explaining(&stages, mismatches).is_some();
        let election = || partition("orders-0", "leader=1", "leader=none last-known-elr=[1]");
        assert!(is_known(&[election(), condition("hw orders-0 = 0"), condition("lost = 2")]));
        assert!(!is_known(&[condition("lost = 2")]));
        assert!(!is_known(&[election(), condition("hw orders-1 = 0")]));
        assert!(!is_known(&[election(), partition("orders-1", "leader=1", "leader=2")]));
        assert!(!is_known(&[partition("orders-0", "leader=1", "leader=none last-known-elr=[2]")]));
        assert!(!is_known(&[partition("orders-0", "leader=1", "leader=none elr=[2] last-known-elr=[1]")]));
        stages[1].entries = vec![Entry::Act("crash broker-1".into())];
        assert_eq!(KnownDifference::explaining(&stages, &[election()]), None);
    }
}
