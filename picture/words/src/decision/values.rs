//! Chooses the few values that decided, and labels them.

use super::{CardWriter, answer, key};
use crate::{capital, tr};
use kraftscope_core::decision::{Check, Operand, Origin, Question, RuleKind, Status, Value};
use kraftscope_core::id::NodeId;

/// In a longer list, nodes with the same value share a row.
const MAX_SEPARATE_ROWS: usize = 3;

/// A labelled value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    /// Such as "Log end reported by broker 3".
    pub label: String,
    /// Such as "4".
    pub value: String,
    /// Whether this value settled the result.
    pub decided: bool,
    /// Whether it is computed from the values before it.
    pub is_result: bool,
}

impl Fact {
    fn new(label: &str, value: String, decided: bool) -> Fact {
        Fact { label: capital(label), value, decided, is_result: false }
    }
}

impl CardWriter<'_> {
    pub(super) fn deciding_values(&self) -> Vec<Fact> {
        let decision = self.decision;
        let Some(check) = decision.checks.iter().find(|check| check.decided && !decision.by_student) else {
            return Vec::new();
        };
        if decision.rule == RuleKind::Leader {
            return self.candidates();
        }
        if check.question.is_term() {
            return self.terms();
        }
        let check = match (check.question, check.status) {
            // A follower that joins has passed two checks, and the answer is about the first.
            (Question::ReachedEpochStart, Status::Passed) => {
                self.check(Question::ReachedWatermark).unwrap_or(check)
            }
            // The minimum is taught after the high watermark.
            (Question::EnoughInSync, Status::Passed) if self.avoids_watermark => return Vec::new(),
            (Question::TimeLeft, _) => self.check(Question::BatchCommitted).unwrap_or(check),
            _ => check,
        };
        if let (Some([first, second]), [a, b]) = (labels(check.question), &check.operands[..]) {
            let mut facts = Vec::from_iter(self.shared_last_epoch(check));
            let [a_text, b_text] = self.distinct_values(a.value, b.value);
            for (name, operand, text) in [(first, a, a_text), (second, b, b_text)] {
                let label = self.label(name, &[operand.node.unwrap_or(decision.node)]);
                facts.push(Fact::new(&label, self.plain_value(operand.value).unwrap_or(text), operand == a));
            }
            return facts;
        }
        // The answer to a refusal may not name the check that failed.
        let is_refusal =
            decision.error.is_some() || matches!(decision.rule, RuleKind::Vote | RuleKind::PreVote);
        if is_refusal && check.status == Status::Failed && answer::reason(decision).is_none() {
            let row = self.row(check);
            return vec![Fact::new(&row.question, row.values, true)];
        }
        Vec::new()
    }

    /// The offsets of a minimum or a majority, and the result.
    fn terms(&self) -> Vec<Fact> {
        let decision = self.decision;
        let terms = decision.checks.iter().filter(|check| check.question.is_term());
        let rows = terms.map(|check| {
            let value = check.operands[0].value;
            (check, self.plain_value(value).unwrap_or_else(|| self.value(value)))
        });
        let mut facts = merged(rows.collect(), |check, nodes| self.term_label(check, nodes));
        if let Some(formula) = &decision.formula
            && formula.terms.len() > 1
            && formula.value != Value::Unknown
        {
            let name = match decision.rule {
                _ if formula.by_majority => "majority-offset",
                RuleKind::Truncation if decision.changed && decision.rule_override.is_none() => "cut",
                _ => "lowest",
            };
            let result = Fact::new(&self.label(name, &[]), self.value(formula.value), true);
            facts.push(Fact { is_result: true, ..result });
        }
        facts
    }

    fn term_label(&self, check: &Check, nodes: &[NodeId]) -> String {
        let name = check.question.name();
        let own_epoch =
            self.check(Question::SharesEpoch).and_then(|it| self.plain_value(it.operands.first()?.value));
        match (check.question, own_epoch) {
            (Question::LeaderEpochEnd | Question::OwnEpochEnd, Some(epoch)) => {
                self.words.tell(&key("fact", name), &[("epoch", epoch)])
            }
            (Question::OwnEnd, _) => self.label("log-end", &[self.decision.node]),
            _ if nodes.is_empty() => self.text(&key("check", name), &[check]),
            _ => self.label("confirmed", nodes),
        }
    }

    /// The replicas that an election has considered.
    fn candidates(&self) -> Vec<Fact> {
        let mut rows: Vec<(&Check, String)> = Vec::new();
        for check in self.decision.checks.iter().filter(|check| check.node.is_some()) {
            if rows.iter().all(|(earlier, _)| earlier.node != check.node) {
                rows.push((check, self.label(standing(&check.operands), &[])));
            }
        }
        let mut facts = merged(rows, |_, nodes| self.words.list(nodes));
        if self.check(Question::UncleanAllowed).is_some_and(|check| check.status == Status::Passed) {
            facts.push(Fact::new(&self.label("unclean", &[]), tr(self.words.lang, "decision.passed"), true));
        }
        facts
    }

    /// A vote compares the lengths of two logs only if they end in the same epoch.
    fn shared_last_epoch(&self, check: &Check) -> Option<Fact> {
        if check.question != Question::LogLongEnough {
            return None;
        }
        let epochs = self.check(Question::LastEpochRecent)?;
        let has_records = check.operands.iter().any(|it| matches!(it.value, Value::Offset(end) if end.0 > 0));
        let epoch = self.plain_value(epochs.operands.first()?.value)?;
        has_records.then(|| Fact::new(&self.label("same-last-epoch", &[]), epoch, false))
    }

    fn check(&self, question: Question) -> Option<&Check> {
        self.decision.checks.iter().find(|check| check.question == question)
    }

    fn label(&self, name: &str, nodes: &[NodeId]) -> String {
        let name = if name == "high-watermark" && self.avoids_watermark { "committed" } else { name };
        self.words.tell(&key("fact", name), &[("who", self.words.list(nodes))])
    }

    /// The values that read differently after a label.
    fn plain_value(&self, value: Value) -> Option<String> {
        match value {
            Value::Epoch(epoch) => Some(epoch.to_string()),
            Value::Unknown => Some(self.label("unknown", &[])),
            _ => None,
        }
    }
}

/// One fact for each check and its value, or for each value if there are many checks.
fn merged(rows: Vec<(&Check, String)>, label: impl Fn(&Check, &[NodeId]) -> String) -> Vec<Fact> {
    let is_long = rows.len() > MAX_SEPARATE_ROWS;
    let mut groups: Vec<(&Check, String, Vec<NodeId>)> = Vec::new();
    for (check, value) in rows {
        match groups
            .iter_mut()
            .find(|(first, same, _)| is_long && first.question == check.question && *same == value)
        {
            Some((.., nodes)) => nodes.extend(check.node),
            None => groups.push((check, value, Vec::from_iter(check.node))),
        }
    }
    groups
        .into_iter()
        .map(|(check, value, nodes)| Fact::new(&label(check, &nodes), value, check.decided))
        .collect()
}

/// How the controller lists a replica. The ELR is named only for a replica that it makes eligible.
fn standing(operands: &[Operand]) -> &'static str {
    let is =
        |origin| operands.iter().find(|it| it.origin == origin).map(|it| it.value == Value::Boolean(true));
    match (is(Origin::Liveness), is(Origin::Isr), is(Origin::Elr)) {
        (Some(false), ..) => "unavailable",
        (_, Some(true), _) => "in-sync",
        (_, _, Some(true)) => "eligible",
        (_, None, None) => "available",
        _ => "out-of-sync",
    }
}

/// The labels of the two values that a check compares.
const fn labels(question: Question) -> Option<[&'static str; 2]> {
    use Question::*;
    Some(match question {
        EpochCurrent | EpochNewer | EpochKnown | SameLeaderEpoch => ["request-epoch", "known-epoch"],
        LastEpochRecent => ["last-epoch", "last-epoch"],
        LogLongEnough => ["log-end", "log-end"],
        HasMajority | WonInTime => ["votes", "majority"],
        MajorityPossible => ["possible-votes", "majority"],
        MajorityReachable => ["reachable", "majority"],
        OwnEpochReplicated => ["majority-offset", "epoch-start"],
        NotBackwards => ["lowest", "high-watermark"],
        MinIsrMet | EnoughInSync => ["isr-size", "min-isr"],
        SessionCurrent => ["silence", "limit"],
        MetadataCaughtUp => ["metadata-offset", "registration"],
        ReachedWatermark => ["confirmed", "high-watermark"],
        ReachedEpochStart => ["confirmed", "epoch-start"],
        HasWholeLog => ["confirmed", "log-end"],
        CaughtUpRecently => ["lag", "limit"],
        BatchCommitted => ["high-watermark", "batch-end"],
        NextSequence => ["sequence", "expected"],
        SameRecordEpoch => ["record-epoch", "record-epoch"],
        WithinEpoch => ["log-end", "epoch-end"],
        _ => return None,
    })
}
