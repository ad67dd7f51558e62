//! Puts a decision into words: an answer, the values that decided, and one question per check.
//!
//! A [`Card`] says only what the deciding node knows. `cause` and `remark` add what an observer sees. Each sentence
//! has a condition in `web/logic/src/model/why/sentences`.

mod answer;
mod cause;
mod remark;
mod values;

pub use cause::{are_connected, cause};
pub use remark::{delay, remark};
pub use values::Fact;

use crate::words::{Word, Words};
use crate::{Sign, capital, has, t, tr};
use kraftscope_core::decision::{
    Check, Conclusion, Decision, Formula, Operand, Origin, Question, RuleKind, Status, Value,
};
use kraftscope_core::id::{NodeId, NodeKind};
use std::cmp::Ordering;

/// The explanation of one decision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Card {
    /// Such as "Why controller 2 says no".
    pub title: String,
    /// The rule in one line.
    pub rule: String,
    /// Such as "Kafka: handleVoteRequest".
    pub source: String,
    /// One row for each of the decision's checks, in the same order.
    pub rows: Vec<Row>,
    /// Such as "min(5, 5, 4) = 4".
    pub formula: Option<String>,
    /// The answer to the title, in one or two sentences.
    pub conclusion: String,
    /// The few values that decided. Empty if the decision compares none.
    pub values: Vec<Fact>,
}

/// One check in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// What the node asks itself.
    pub question: String,
    /// The compared values, such as "e1 < e2", or a short answer.
    pub values: String,
    /// The answer.
    pub status: Status,
    /// Whether this check settled the result.
    pub decided: bool,
    /// Whether it is a routine check that has passed.
    pub routine: bool,
    /// Whether the row is an offset of the formula, and so neither a yes nor a no.
    pub is_term: bool,
}

/// Explains a decision.
pub fn card(words: &Words<'_>, decision: &Decision) -> Card {
    card_without(words, decision, &[])
}

/// Explains a decision to a reader who has not been taught the `hidden` signs.
pub fn card_without(words: &Words<'_>, decision: &Decision, hidden: &[Sign]) -> Card {
    let writer = CardWriter { words, decision, avoids_watermark: hidden.contains(&Sign::HighWatermark) };
    let formula = decision.formula.as_ref().filter(|formula| formula.terms.len() > 1);
    let mut card = Card {
        title: writer.title(),
        rule: writer.rule(),
        source: writer.source(),
        rows: decision.checks.iter().map(|check| writer.row(check)).collect(),
        formula: formula.map(|formula| writer.formula(formula)),
        conclusion: writer.conclusion(),
        values: writer.deciding_values(),
    };
    if let Some(rule_override) = decision.rule_override {
        card.title = tr(words.lang, "override.card.title");
        card.conclusion =
            words.tell("override.card.conclusion", &[("deed", crate::overrides::deed(words, rule_override))]);
    }
    if decision.is_review && decision.conclusion.is_change() {
        card.title = capital(&writer.text("decision.due.title", &[]));
        card.conclusion = t(words.lang, "decision.due.conclusion", &[("conclusion", card.conclusion)]);
    }
    card
}

/// One input of a decision with its name, such as "Broker 3: last reported position = 4".
pub fn input(words: &Words<'_>, decision: &Decision, operand: &Operand) -> String {
    let value = ("value", CardWriter { words, decision, avoids_watermark: false }.value(operand.value));
    if let Origin::Setting(name) = operand.origin {
        return words.tell("why-card.input", &[("name", name.to_owned()), value]);
    }
    let name = ("name", words.tell(&format!("why-card.origin.{}", operand.origin.name()), &[]));
    let node = ("node", words.node(operand.node.unwrap_or(decision.node)));
    capital(&words.tell("why-card.input.of", &[node, name, value]))
}

struct CardWriter<'a> {
    words: &'a Words<'a>,
    decision: &'a Decision,
    /// Whether to say "committed" instead of "high watermark".
    avoids_watermark: bool,
}

impl CardWriter<'_> {
    fn title(&self) -> String {
        use Conclusion::*;
        let name = match self.decision.conclusion {
            Committed | WatermarkAdvanced | AllCommitted if self.avoids_watermark => "plain.committed",
            CommitWaits | WatermarkHeld | WatermarkFrozen if self.avoids_watermark => "plain.waits",
            // The picture of a quorum shows what is committed, and no high watermark.
            Committed if self.decision.partition.is_none() => "plain.committed",
            CommitWaits if self.decision.partition.is_none() => "plain.waits",
            conclusion => conclusion.name(),
        };
        capital(&self.text(&key("title", name), &[]))
    }

    fn rule(&self) -> String {
        let lang = self.words.lang;
        let own = key("rule", self.decision.procedure.name());
        if self.decision.by_student {
            tr(lang, "decision.student.rule")
        } else if has(lang, &own) {
            tr(lang, &own)
        } else {
            tr(lang, &key("rule", self.decision.rule.name()))
        }
    }

    fn source(&self) -> String {
        let source = self.decision.procedure.source();
        if self.decision.by_student {
            tr(self.words.lang, "decision.student.source")
        } else if source.contains(':') {
            source.to_owned()
        } else {
            format!("Kafka: {}", source.split_once('.').map_or(source, |(_, method)| method))
        }
    }

    fn conclusion(&self) -> String {
        let decision = self.decision;
        let awaited =
            if decision.conclusion == Conclusion::WatermarkHeld { slowest(decision) } else { Vec::new() };
        let is_named =
            |check: &&Check| check.decided || check.node.is_some_and(|node| awaited.contains(&node));
        let named: Vec<&Check> = decision.checks.iter().filter(is_named).collect();
        let answer = capital(&self.text(&answer::answer_key(decision), &named));
        let is_pre_vote = decision.rule == RuleKind::PreVote || decision.conclusion == Conclusion::PreVoteWon;
        if is_pre_vote && decision.node.kind() == NodeKind::ZooKeeper {
            return t(self.words.lang, "decision.stand-in", &[("conclusion", answer)]);
        }
        answer
    }

    fn row(&self, check: &Check) -> Row {
        Row {
            question: capital(&self.text(&key("check", check.question.name()), &[check])),
            values: self.values(check),
            status: check.status,
            decided: check.decided,
            routine: check.question.is_routine() && check.status == Status::Passed && !check.decided,
            is_term: check.question.is_term(),
        }
    }

    fn values(&self, check: &Check) -> String {
        let lang = self.words.lang;
        let own = key(check.status.name(), check.question.name());
        let answer = tr(lang, &format!("decision.{}", check.status.name()));
        match &check.operands[..] {
            [] if check.question == Question::StudentRule
                && matches!(self.decision.result, Value::Offset(_))
                && check.decided =>
            {
                self.value(self.decision.result)
            }
            _ if check.question == Question::OwnEpochReplicated => answer,
            [_, ..] if has(lang, &own) => self.text(&own, &[check]),
            [offset] if check.question.is_term() => self.value(offset.value),
            [Operand { value: Value::Node(_) | Value::Nodes(_), .. }] if check.status == Status::Passed => {
                answer
            }
            [] | [Operand { value: Value::Unknown, .. }, ..] => answer,
            // The controller has already taken an unavailable broker out of the ISR that it elects from.
            [down, member] if down.value == Value::Boolean(false) && member.value == down.value => {
                self.operand(down)
            }
            [_, Operand { origin: Origin::Majority | Origin::Setting(_), value: Value::Number(_), .. }] => {
                self.text("decision.value.needed", &[check])
            }
            [a, b] if let Some(sign) = sign(a.value, b.value) => {
                self.distinct_values(a.value, b.value).join(&format!(" {sign} "))
            }
            operands => {
                let parts: Vec<String> = operands.iter().map(|operand| self.operand(operand)).collect();
                parts.join(&tr(lang, "word.comma"))
            }
        }
    }

    fn distinct_values(&self, a: Value, b: Value) -> [String; 2] {
        match (a, b) {
            // Rounding would give "9 s > 9 s".
            (Value::Span(exact), Value::Span(_)) if a != b && self.value(a) == self.value(b) => {
                let micros = format!("{:06}", exact.0 % 1_000_000);
                let digits = if micros.starts_with("000") { &micros } else { &micros[..3] };
                [format!("{}.{digits} s", exact.0 / 1_000_000), self.value(b)]
            }
            _ => [self.value(a), self.value(b)],
        }
    }

    fn operand(&self, operand: &Operand) -> String {
        let lang = self.words.lang;
        match (operand.origin, operand.value) {
            (Origin::Liveness | Origin::Isr | Origin::Elr, Value::Boolean(is)) => {
                t(lang, &key("value", operand.origin.name()), &[("is", is.word(self.words))])
            }
            (Origin::Setting(_), Value::Span(_)) => {
                t(lang, "decision.value.limit", &[("limit", self.value(operand.value))])
            }
            _ => self.value(operand.value),
        }
    }

    fn value(&self, value: Value) -> String {
        match value {
            Value::Boolean(true) => tr(self.words.lang, "decision.passed"),
            Value::Boolean(false) => tr(self.words.lang, "decision.failed"),
            Value::Number(number) => number.to_string(),
            Value::Offset(offset) => offset.to_string(),
            Value::Epoch(epoch) => format!("e{epoch}"),
            Value::Span(span) => self.words.span(span),
            Value::Node(node) => self.words.node(node),
            Value::Nodes(nodes) => self.words.nodes(&nodes),
            _ => "?".to_owned(),
        }
    }

    fn formula(&self, formula: &Formula) -> String {
        let terms: Vec<String> = formula.terms.iter().map(|&term| self.value(term)).collect();
        let terms = terms.join(", ");
        let value = self.value(formula.value);
        if formula.by_majority {
            t(self.words.lang, "decision.formula.majority", &[("terms", terms), ("value", value)])
        } else {
            format!("min({terms}) = {value}")
        }
    }

    /// Fills in a text. `{who}` names the nodes of `checks`, and `{a}` and `{b}` are the operands of the first. A
    /// placeholder without a value stays in the text, where tests find it.
    fn text(&self, key: &str, checks: &[&Check]) -> String {
        let CardWriter { words, decision, .. } = *self;
        let nodes: Vec<_> = checks.iter().filter_map(|check| check.node).collect();
        let operand = |index: usize| Some(self.value(checks.first()?.operands.get(index)?.value));
        let args = [
            ("node", Some(words.node(decision.node))),
            ("subject", decision.subject.map(|subject| words.node(subject))),
            ("partition", decision.partition.map(|partition| words.partition(partition))),
            ("offsets", decision.offsets.as_ref().map(|offsets| words.offsets(offsets.start, offsets.end))),
            ("result", Some(self.value(decision.result))),
            ("error", decision.error.map(|error| error.word(words))),
            ("who", (!nodes.is_empty()).then(|| words.list(&nodes))),
            ("a", operand(0)),
            ("b", operand(1)),
        ];
        words.tell(key, &args.map(|(name, value)| (name, value.unwrap_or_else(|| format!("{{{name}}}")))))
    }
}

/// The followers that have not confirmed the record at the high watermark.
fn slowest(decision: &Decision) -> Vec<NodeId> {
    let terms = decision.checks.iter().filter(|check| check.question.is_term());
    let behind = terms.filter(|check| sign(check.operands[0].value, decision.result) != Some('>'));
    behind.filter_map(|check| check.node).collect()
}

fn key(group: &str, name: &str) -> String {
    format!("decision.{group}.{name}")
}

/// How two values compare, if they are of the same ordered type.
fn sign(a: Value, b: Value) -> Option<char> {
    let ordering = match (a, b) {
        (Value::Number(a), Value::Number(b)) => a.cmp(&b),
        (Value::Offset(a), Value::Offset(b)) => a.cmp(&b),
        (Value::Epoch(a), Value::Epoch(b)) => a.cmp(&b),
        (Value::Span(a), Value::Span(b)) => a.cmp(&b),
        _ => return None,
    };
    Some(match ordering {
        Ordering::Less => '<',
        Ordering::Equal => '=',
        Ordering::Greater => '>',
    })
}
