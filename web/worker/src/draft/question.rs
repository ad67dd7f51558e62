//! Writes the question about one decision: what the node knows, and a `predict` block.

use super::recording::fence;
use super::selection::{Candidate, QuestionKind};
use kraftscope_core::decision::{Conclusion, Decision, Origin, RuleKind, Value};
use kraftscope_core::id::NodeId;
use kraftscope_core::sim::Sim;
use kraftscope_words::words::Words;
use kraftscope_words::{capital, decision};
use std::collections::BTreeSet;

/// The number of brokers or offsets to choose from.
const MAX_VALUES: usize = 3;

/// One of a question's options.
struct Choice {
    text: String,
    /// Why it is wrong. `None` for the right option.
    objection: Option<String>,
}

/// The part of a card before its script. `sim` is the cluster just before the decision.
pub(super) fn write(words: &Words<'_>, candidate: &Candidate, sim: &Sim) -> String {
    let Candidate { kind, decision, .. } = candidate;
    let registration = decision.partition.and_then(|partition| sim.world().registration(partition));
    let mut facts = facts(words, decision);
    let mut replicas = Vec::new();
    if let (QuestionKind::Leader, Some(partition)) = (kind, registration) {
        replicas.extend(partition.replicas.iter());
        facts.push(words.tell("drill.figure.replica-list", &[("list", words.nodes(&partition.replicas))]));
        facts.push(words.tell("draft.fact.isr", &[("list", words.nodes(&partition.isr))]));
        facts.extend(
            partition
                .leader
                .map(|leader| capital(&words.tell("draft.fact.former", &[("node", words.node(leader))]))),
        );
    }
    let arguments = [
        ("node", words.node(decision.node)),
        ("subject", words.node(decision.subject.unwrap_or(decision.node))),
        ("partition", decision.partition.map(|partition| words.partition(partition)).unwrap_or_default()),
    ];
    let mut lines = format!("? {}", capital(&words.tell(&format!("draft.ask.{}", kind.name()), &arguments)));
    let card = decision::card(words, decision);
    let values: Vec<String> =
        card.values.iter().map(|fact| format!("{}: {}", fact.label, fact.value)).collect();
    let values = (!values.is_empty()).then(|| values.join(" · "));
    for Choice { text, objection } in choices(words, candidate, &replicas, sim) {
        let mark = if objection.is_none() { 'x' } else { ' ' };
        let feedback = objection.as_ref().or(values.as_ref()).unwrap_or(&card.rule);
        lines += &format!("\n- [{mark}] {text} :: {feedback}");
    }
    let facts: String = facts.iter().map(|fact| format!("- {fact}\n")).collect();
    format!("{facts}\n{}", fence("predict", &lines)).trim_start().to_owned()
}

/// Why this replica is not elected.
fn objection(words: &Words<'_>, decision: &Decision, sim: &Sim, broker: NodeId) -> String {
    let partition = decision.partition.and_then(|partition| sim.world().registration(partition));
    let place = |node| partition?.replicas.iter().position(|replica| replica == node);
    let is_outside = partition.is_some_and(|partition| !partition.isr.contains(broker));
    let key = match decision.conclusion {
        _ if sim.world().process(broker).is_none() => "draft.wrong.down",
        Conclusion::ElectedFromIsr | Conclusion::LeaderLost if is_outside => "draft.wrong.outside",
        Conclusion::ElectedFromIsr if place(broker) > decision.subject.and_then(place) => "draft.wrong.later",
        _ => "draft.wrong.leader.other",
    };
    capital(&words.tell(key, &[("node", words.node(broker))]))
}

/// The decision's inputs, without what the node works out from them.
fn facts(words: &Words<'_>, decision: &Decision) -> Vec<String> {
    use Origin::*;
    let mut facts = Vec::new();
    for check in decision.checks.iter().filter(|check| check.decided || !check.question.is_routine()) {
        for operand in check.operands.iter().filter(|operand| operand.value != Value::Unknown) {
            let is_needed = match operand.origin {
                Epoch => check.decided,
                Vote | Leader => decision.rule == RuleKind::Vote,
                BatchEnd | EpochEnd | FetchOffset | HighWatermark | LastEpoch | LogEnd => true,
                LastCaughtUp | LastContact | Setting(_) | Votes => true,
                _ => false,
            };
            let fact = is_needed.then(|| decision::input(words, decision, operand));
            facts.extend(fact.filter(|fact| !facts.contains(fact)));
        }
    }
    facts
}

fn choices(
    words: &Words<'_>,
    Candidate { kind, decision, .. }: &Candidate,
    replicas: &[NodeId],
    sim: &Sim,
) -> Vec<Choice> {
    // The right option comes first.
    let names: &[&str] = match (kind, decision.conclusion) {
        (QuestionKind::Leader, _) => return leaders(words, decision, replicas, sim),
        (QuestionKind::Truncation | QuestionKind::Watermark, _) => return offsets(words, *kind, decision),
        (QuestionKind::Vote, Conclusion::VoteGranted) => &["grant", "refuse"],
        (QuestionKind::Vote, _) => &["refuse", "grant"],
        (QuestionKind::Election, _) => &["lead", "wait", "restart"],
        (QuestionKind::Race, _) => &["control", "campaign", "wait"],
        (QuestionKind::Shrink, _) => &["remove", "wait", "resign"],
        (QuestionKind::Expand, _) => &["add", "wait", "resign"],
        (QuestionKind::Write, _) => &["fail", "append", "forward"],
        (QuestionKind::Session, _) => &["expire", "wait", "probe"],
        (QuestionKind::Acknowledgement, Conclusion::Acknowledged) => &["acknowledge", "wait", "fail"],
        (QuestionKind::Acknowledgement, _) => &["fail", "acknowledge", "wait"],
    };
    let choice = |name: &&str| Choice {
        text: words.tell(&format!("draft.option.{name}"), &[]),
        objection: (*name != names[0]).then(|| mistake(words, *kind, name)),
    };
    let mut choices: Vec<Choice> = names.iter().map(choice).collect();
    choices.rotate_right(decision.event.0 as usize % names.len());
    choices
}

/// Why the option with this name is wrong.
fn mistake(words: &Words<'_>, kind: QuestionKind, name: &str) -> String {
    words.tell(&format!("draft.wrong.{}.{name}", kind.name()), &[])
}

fn leaders(words: &Words<'_>, decision: &Decision, replicas: &[NodeId], sim: &Sim) -> Vec<Choice> {
    let winner = if decision.conclusion == Conclusion::LeaderLost { None } else { decision.subject };
    let brokers = first_distinct(winner.iter().chain(replicas).copied());
    let choice = |broker| Choice {
        text: capital(&words.node(broker)),
        objection: (Some(broker) != winner).then(|| objection(words, decision, sim, broker)),
    };
    let nobody = Choice {
        text: words.tell("drill.choice.leader.nobody", &[]),
        objection: winner.map(|_| mistake(words, QuestionKind::Leader, "nobody")),
    };
    brokers.into_iter().map(choice).chain([nobody]).collect()
}

/// The result, the offset if nothing had changed, and a neighbour.
fn offsets(words: &Words<'_>, kind: QuestionKind, decision: &Decision) -> Vec<Choice> {
    let Value::Offset(result) = decision.result else { return Vec::new() };
    let bounds = decision.offsets.iter().flat_map(|range| [range.start.0, range.end.0]);
    let neighbours = result.0.saturating_sub(decision.event.0 % MAX_VALUES as u64)..;
    let choice = |offset: u64| Choice {
        text: words.tell("drill.choice.offset", &[("n", offset.to_string())]),
        objection: (offset != result.0)
            .then(|| mistake(words, kind, if offset < result.0 { "low" } else { "high" })),
    };
    first_distinct([result.0].into_iter().chain(bounds).chain(neighbours)).into_iter().map(choice).collect()
}

fn first_distinct<T: Ord>(mut values: impl Iterator<Item = T>) -> BTreeSet<T> {
    let mut distinct = BTreeSet::new();
    while distinct.len() < MAX_VALUES
        && let Some(value) = values.next()
    {
        distinct.insert(value);
    }
    distinct
}
