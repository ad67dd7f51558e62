//! The decisions of a story that no drill covers, as questions with a list of options.

use crate::i18n::words::Words;
use crate::i18n::{capital, decision};
use kraftscope_core::decision::{Conclusion, Decision, Operand, Origin, RuleKind, Value};
use kraftscope_core::history::History;
use kraftscope_core::note::Note;

const TIMEOUT: &[&str] = &["lead", "pre-vote", "wait"];
const TALLY: &[&str] = &["lead", "vote", "wait"];
const BALLOT: &[&str] = &["yes", "no"];

#[derive(Debug)]
pub struct ListedQuestion {
    pub decision: Decision,
    /// The position of the option that Kafka chose.
    pub key: usize,
    /// The question's name in keys.
    name: &'static str,
    /// The options' names in keys. Without any, the options are the offsets from 0.
    actions: &'static [&'static str],
    /// The number of records that arrive with the decision, and so are not in the picture yet.
    fetched: u32,
}

impl ListedQuestion {
    /// `None` if there is nothing to ask.
    pub(super) fn of(history: &History, decision: Decision) -> Option<ListedQuestion> {
        let ballots =
            operands(&decision).filter(|it| it.origin == Origin::Vote && it.value != Value::Unknown).count();
        let (name, actions, taken) = match (decision.rule, decision.conclusion) {
            (_, Conclusion::ElectionStarted) => ("timeout", TIMEOUT, "pre-vote"),
            (_, Conclusion::ElectionAbandoned) => ("split", TIMEOUT, "pre-vote"),
            (_, Conclusion::PreVoteWon) => ("pre-tally", TALLY, "vote"),
            (_, Conclusion::ElectionWon) => ("tally", TALLY, "lead"),
            // A candidate also counts its own vote before it has asked anybody.
            (_, Conclusion::ElectionOpen) if ballots > 1 => ("tally", TALLY, "wait"),
            (RuleKind::PreVote, Conclusion::VoteGranted) => ("pre-vote", BALLOT, "yes"),
            (RuleKind::PreVote, Conclusion::VoteRefused) => ("pre-vote", BALLOT, "no"),
            (_, Conclusion::Committed) => return ListedQuestion::of_offset("commit", history, decision),
            (_, Conclusion::WatermarkAdopted) => {
                return ListedQuestion::of_offset("watermark", history, decision);
            }
            _ => return None,
        };
        let key = actions.iter().position(|action| *action == taken)?;
        Some(ListedQuestion { decision, key, name, actions, fetched: 0 })
    }

    fn of_offset(name: &'static str, history: &History, decision: Decision) -> Option<ListedQuestion> {
        let key = offset(decision.result)?;
        let counts = history.notes_of(decision.event).map(|note| match note {
            Note::RecordsReplicated { count, .. } => *count,
            _ => 0,
        });
        Some(ListedQuestion { decision, key, name, actions: &[], fetched: counts.sum() })
    }

    /// What has just happened, and the question.
    pub fn prompt(&self, words: &Words<'_>) -> [String; 2] {
        let args = [("node", words.node(self.decision.subject.unwrap_or(self.decision.node)))];
        let question = if self.actions.is_empty() { "story.ask.offset" } else { "story.ask.action" };
        [capital(&words.tell(&format!("story.event.{}", self.name), &args)), words.tell(question, &[])]
    }

    /// The decision's inputs, without what the node works out from them.
    pub fn facts(&self, words: &Words<'_>) -> Vec<String> {
        let mut facts = Vec::new();
        for operand in operands(&self.decision) {
            let node = [("node", words.node(operand.node.unwrap_or(self.decision.node)))];
            let fact_text = |name: &str| capital(&words.tell(&format!("story.fact.{name}"), &node));
            let fact = match (operand.origin, operand.value) {
                (Origin::Vote, Value::Boolean(true)) => fact_text("yes"),
                (Origin::Vote, Value::Boolean(false)) => fact_text("no"),
                (Origin::Vote | Origin::FetchOffset, Value::Unknown) => fact_text("silent"),
                (Origin::Leader, Value::Unknown) => fact_text("no-leader"),
                (Origin::LogEnd, _) if self.decision.conclusion == Conclusion::WatermarkAdopted => {
                    words.tell("story.fact.records", &[("n", self.fetched.to_string())])
                }
                (Origin::LastEpoch | Origin::LogEnd | Origin::FetchOffset | Origin::HighWatermark, _) => {
                    decision::input(words, &self.decision, operand)
                }
                _ => continue,
            };
            if !facts.contains(&fact) {
                facts.push(fact);
            }
        }
        facts
    }

    pub fn options(&self, words: &Words<'_>) -> Vec<String> {
        if self.actions.is_empty() {
            let highest =
                operands(&self.decision).filter_map(|it| offset(it.value)).fold(self.key, usize::max);
            return (0..=highest + 1).map(|offset| offset.to_string()).collect();
        }
        self.actions.iter().map(|action| words.tell(&format!("story.option.{action}"), &[])).collect()
    }
}

fn operands(decision: &Decision) -> impl Iterator<Item = &Operand> {
    decision.checks.iter().flat_map(|check| &check.operands)
}

fn offset(value: Value) -> Option<usize> {
    let Value::Offset(offset) = value else { return None };
    usize::try_from(offset.0).ok()
}
