//! Decisions in words. A run repeats a few kinds of decision thousands of times, so each kind is printed once.

use kraftscope_core::decision::{Conclusion, Decision, Procedure, Question, RuleKind, Status};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use kraftscope_words::decision::{card, cause, remark};
use kraftscope_words::words::Words;
use std::collections::HashMap;

/// The first decision of each kind, in the order of the run.
#[derive(Default)]
pub(super) struct Folded {
    entries: Vec<Entry>,
    positions: HashMap<Kind, usize>,
}

struct Entry {
    text: String,
    repeats: u64,
    last: Time,
}

/// What a decision has in common with its repeats.
#[derive(PartialEq, Eq, Hash)]
struct Kind {
    node: NodeId,
    procedure: Procedure,
    partition: Option<TopicPartition>,
    subject: Option<NodeId>,
    conclusion: Conclusion,
    failed: Option<Question>,
    cause: Vec<String>,
}

impl Folded {
    /// Adds a decision, which `sim` has just made.
    pub(super) fn add(&mut self, words: &Words<'_>, history: &History, sim: &Sim, decision: &Decision) {
        let next = self.entries.len();
        let position = if is_milestone(decision) {
            next
        } else {
            *self.positions.entry(Kind::of(words, sim, decision)).or_insert(next)
        };
        if let Some(entry) = self.entries.get_mut(position) {
            entry.repeats += 1;
            entry.last = decision.time;
        } else {
            self.entries.push(Entry {
                text: describe(words, history, sim, decision),
                repeats: 0,
                last: decision.time,
            });
        }
    }

    pub(super) fn print(&self) {
        for Entry { text, repeats, last } in &self.entries {
            match repeats {
                0 => outln!("{text}\n"),
                _ => outln!("{text}\n  ({repeats} more like this, until {last})\n"),
            }
        }
    }
}

impl Kind {
    fn of(words: &Words<'_>, sim: &Sim, decision: &Decision) -> Kind {
        let failed = decision.checks.iter().find(|check| check.decided && check.status == Status::Failed);
        Kind {
            node: decision.node,
            procedure: decision.procedure,
            partition: decision.partition,
            subject: if decision.rule == RuleKind::Request { None } else { decision.subject },
            conclusion: decision.conclusion,
            failed: failed.map(|check| check.question).filter(|question| !question.is_term()),
            cause: cause(words, sim, decision),
        }
    }
}

/// Whether a decision matters each time that it is made.
fn is_milestone(decision: &Decision) -> bool {
    use RuleKind::*;
    let is_rare =
        matches!(decision.rule, Controller | Fencing | Leader | IsrRemoval | AlterPartition | Truncation);
    (is_rare && decision.changed)
        || decision.conclusion == Conclusion::ElectionWon
        || decision.rule_override.is_some()
}

/// A decision's place in the run, its answer and its checks.
pub(super) fn describe(words: &Words<'_>, history: &History, sim: &Sim, decision: &Decision) -> String {
    let Decision { time, event, node, rule, .. } = decision;
    let card = card(words, decision);
    let partition = decision.partition.map(|id| format!("  {}", words.partition(id))).unwrap_or_default();
    let mut lines = vec![
        format!("{time}  event {event}  {node}  {}{partition}", rule.name()),
        format!("{} ({})", card.title, card.source),
        card.conclusion,
    ];
    let mut context = cause(words, sim, decision);
    context.extend(remark(words, history, sim, decision));
    if !context.is_empty() {
        lines.push(context.join(" "));
    }
    for row in &card.rows {
        let pointer = if row.decided { '>' } else { ' ' };
        let mark = match row.status {
            _ if row.is_term => ' ',
            Status::Passed => '✓',
            Status::Failed => '✗',
            _ => '-',
        };
        lines.push(format!("{pointer} {mark} {}  {}", row.question, row.values));
    }
    lines.extend(card.formula);
    lines.join("\n  ")
}
