//! A drill discards a decision that differs from its rule. That could hide a bug in either, so each needs a known cause.
//!
//! `-- --nocapture` prints how often each cause in `tutorials/README.md` occurs.

use super::{Choice, Drill, LEVELS, Question, Rule, Situation, deck, observe};
use kraftscope_core::decision::{self, Conclusion, Decision, Status};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::rng::Rng;
use std::collections::BTreeMap;

const AGREES: &str = "agrees";

/// The part of the protocol that the drill leaves out, and that accounts for the node's answer.
fn cause(situation: &Situation, decision: &Decision) -> Option<&'static str> {
    use decision::Question::*;
    let failed = |questions: &[decision::Question]| {
        decision
            .checks
            .iter()
            .any(|check| questions.contains(&check.question) && check.status == Status::Failed)
    };
    let is_result = |check: &decision::Check| check.operands.iter().any(|it| it.value == decision.result);
    let lacks_log_end = decision.checks.iter().flat_map(|check| &check.operands).any(|operand| {
        operand.origin == decision::Origin::FetchOffset && operand.value == decision::Value::Unknown
    });
    let waits_for_outsider = decision
        .checks
        .iter()
        .any(|check| check.question == OutsiderEnd && (is_result(check) || failed(&[NotBackwards])));
    Some(match (situation, decision.conclusion) {
        (Situation::Vote(_), Conclusion::VoteRefused) if failed(&[EpochCurrent]) => "old epoch",
        (Situation::Vote(_), Conclusion::VoteRefused) if failed(&[NotLeading, EpochLeaderless]) => {
            "epoch has a leader"
        }
        (Situation::Leader(_), Conclusion::LeaderKept | Conclusion::ElectedPreferred) => {
            "leader has not failed"
        }
        (Situation::HighWatermark(_), Conclusion::WatermarkFrozen) => "ISR below its minimum",
        (Situation::HighWatermark(_), Conclusion::WatermarkHeld) if lacks_log_end => "log end unknown",
        (Situation::HighWatermark(_), _) if waits_for_outsider => "follower about to join",
        (Situation::Isr(_), Conclusion::IsrChangePending) => "change pending",
        (Situation::Isr(_), Conclusion::StaysOut) if failed(&[BrokerActive, FetchedSinceStart]) => {
            "follower fenced or restarted"
        }
        (Situation::Isr(isr), Conclusion::Leaves) if isr.since_caught_up == Some(isr.max_lag) => {
            "lag rounds to the limit"
        }
        (Situation::Acknowledgement(_), Conclusion::WriteFailed) if failed(&[TimeLeft]) => "timeout",
        // The decisions about that high watermark are checked too.
        (Situation::Acknowledgement(write), Conclusion::AcknowledgementWaits)
            if write.partition.hw < write.batch.end =>
        {
            "high watermark held back"
        }
        (Situation::Truncation(log), _)
            if failed(&[SharesEpoch]) && observe::has_answered(decision, Choice::Offset(log.own_end())) =>
        {
            "first of several cuts"
        }
        _ => return None,
    })
}

/// The number of decisions by rule and cause.
#[derive(Default)]
struct Census(BTreeMap<(Rule, &'static str), usize>);

impl Census {
    fn count(&mut self, history: &History, first: StepId, rules: &[Rule]) {
        for decision in history.decisions(first..history.event().next()) {
            let Some(&rule) = rules.iter().find(|rule| rule.kind() == decision.rule) else { continue };
            let label = match observe::read(history, &decision) {
                None => "(inputs missing)",
                Some(situation) if observe::agrees(&situation, &decision) => AGREES,
                Some(situation) => cause(&situation, &decision).unwrap_or_else(|| {
                    panic!("no known cause: {situation:?}\n{decision:?}\n{}", history.to_text())
                }),
            };
            *self.0.entry((rule, label)).or_default() += 1;
        }
    }

    fn print(&self, runs: &str) {
        for ((rule, label), count) in &self.0 {
            println!("{runs}: {}: {label}: {count}", rule.name());
        }
    }
}

#[test]
fn every_disagreement_in_the_runs_of_the_drills_has_a_known_cause() {
    let mut census = Census::default();
    for drill in Rule::ALL.into_iter().flat_map(|rule| (1..=LEVELS).map(move |level| Drill { rule, level })) {
        for (number, row) in (0..).zip(deck::rows(drill)) {
            for seed in test_support::sample(1..=20, 2) {
                let rng = Rng::stream(seed, number * u64::from(LEVELS) + u64::from(drill.level));
                if let Some(run) = (row.case.setup)(rng, drill.into()) {
                    census.count(&run.history, run.first_asked, &[drill.rule]);
                }
            }
        }
    }
    census.print("drills");
    assert!(Rule::ALL.iter().all(|rule| census.0.contains_key(&(*rule, AGREES))));
}

#[test]
fn every_disagreement_under_random_faults_has_a_known_cause() {
    let cluster =
        "topic orders partitions 1 replicas 3 min.insync.replicas 2\nproducer topics orders interval 700ms";
    let faults = "until ready\nrate crash 20000\nrate cut 60000\nrate recover 60000\nrun 180s";
    let mut census = Census::default();
    for seed in test_support::sample(1..=40, 2) {
        let history =
            History::from_text(&format!("seed {seed}\n{cluster}\n----\n{faults}\n")).expect("a run");
        census.count(&history, StepId(1), &Rule::ALL);
    }
    census.print("faults");
    assert!(census.0.contains_key(&(Rule::HighWatermark, AGREES)));
}

#[test]
fn a_follower_without_the_leaders_epoch_may_first_cut_above_the_leaders_offset() {
    let cluster = "controllers 1\nbrokers 2\nproducer topics orders acks 1\n\
                   topic orders partitions 1 replicas 2 min.insync.replicas 2 first-broker 1";
    let mut lines = vec!["until ready\nrun 3s\ncut broker-1 broker-2".to_owned()];
    for (turn, (leader, next, records)) in [(1, 2, 5), (2, 1, 2), (1, 2, 1)].into_iter().enumerate() {
        lines.push(format!("send producer-1 orders - {records}\nuntil note RecordsAppended\nrun 1s"));
        lines.push(format!("shutdown broker-{leader}\nuntil down broker-{leader}"));
        lines.extend((turn > 0).then(|| format!("start broker-{next}")));
        lines.push(format!("until leads broker-{next} orders-0"));
    }
    let text =
        format!("{cluster}\n----\n{}\nheal all\nstart broker-1\nuntil note LogTruncated\n", lines.join("\n"));
    let mut census = Census::default();
    census.count(&History::from_text(&text).expect("a run"), StepId(1), &[Rule::Truncation]);
    assert_eq!(census.0.get(&(Rule::Truncation, "first of several cuts")), Some(&1));
}

#[test]
fn a_node_that_gives_a_wrong_answer_has_no_known_cause() {
    for rule in Rule::ALL {
        let question = Question::generate(Drill { rule, level: 1 }, 1, 0).expect("a question");
        let mut decision = question.decision;
        if let Situation::Leader(election) = &question.situation {
            decision.subject = (question.key == Choice::Nobody).then_some(election.former);
        }
        match (rule, question.key) {
            (Rule::Leader, Choice::Nobody) => decision.conclusion = Conclusion::ElectedFromIsr,
            (Rule::Leader, _) => decision.conclusion = Conclusion::LeaderLost,
            (Rule::Acknowledgement, _) => decision.conclusion = Conclusion::WriteFailed,
            (_, Choice::Offset(offset)) => decision.result = kraftscope_core::id::Offset(offset + 1).into(),
            (_, key) => decision.result = (key == Choice::No).into(),
        }
        assert!(!observe::agrees(&question.situation, &decision), "{rule:?}");
        assert_eq!(cause(&question.situation, &decision), None, "{rule:?}");
    }
}
