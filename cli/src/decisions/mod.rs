//! `kraftscope run --decisions`: prints what each node decided, and why.

pub(crate) mod json;

use crate::progress;
use kraftscope_core::decision::{Decision, RuleKind, Status};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_words::Lang;
use kraftscope_words::decision::card;
use kraftscope_words::words::Words;

pub(crate) fn parse_rule(name: &str) -> Result<RuleKind, String> {
    RuleKind::parse(name).ok_or_else(|| {
        let known: Vec<&str> = RuleKind::ALL.iter().map(|rule| rule.name()).collect();
        format!("there is no such rule; choose one of: {}", known.join(", "))
    })
}

/// Prints the decisions up to the cursor. An empty list of nodes or rules selects all of them.
pub(crate) fn print(
    history: &History,
    nodes: &[String],
    rules: &[RuleKind],
    as_json: bool,
) -> Result<(), String> {
    let nodes = nodes.iter().map(|name| parse_node(history, name)).collect::<Result<Vec<_>, _>>()?;
    let names = history.names();
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &names };
    progress::begin("finding the decisions");
    let mut selected = history
        .decisions(StepId(1)..history.event().next())
        .inspect(|decision| progress::detail(format!("event {} of {}", decision.event, history.event())))
        .filter(|decision| nodes.is_empty() || nodes.contains(&decision.node))
        .filter(|decision| rules.is_empty() || rules.contains(&decision.rule))
        .peekable();
    if selected.peek().is_none() {
        errln!("this run has no matching decisions");
    }
    for decision in selected {
        if as_json {
            outln!("{}", json::decision(&words, &decision));
        } else {
            print_card(&words, &decision);
        }
    }
    Ok(())
}

fn parse_node(history: &History, name: &str) -> Result<NodeId, String> {
    let servers: Vec<NodeId> =
        history.sim().world().slots.iter().map(|slot| slot.id).filter(|id| !id.is_client()).collect();
    NodeId::parse(name).ok().filter(|node| servers.contains(node)).ok_or_else(|| {
        let known: Vec<String> = servers.iter().map(NodeId::to_string).collect();
        format!("--node: '{name}' is not a server of this run; choose one of: {}", known.join(", "))
    })
}

fn print_card(words: &Words<'_>, decision: &Decision) {
    let card = card(words, decision);
    let partition = decision.partition.map(|id| format!("  {}", words.partition(id))).unwrap_or_default();
    outln!(
        "{}  event {}  {}  {}{partition}",
        decision.time,
        decision.event,
        decision.node,
        decision.rule.name()
    );
    outln!("  {} ({})", card.title, card.source);
    outln!("  {}", card.rule);
    for row in &card.rows {
        let pointer = if row.decided { '>' } else { ' ' };
        let mark = match row.status {
            Status::Passed => '✓',
            Status::Failed => '✗',
            _ => '-',
        };
        outln!("  {pointer} {mark} {}  {}", row.question, row.values);
    }
    if let Some(formula) = &card.formula {
        outln!("  {formula}");
    }
    outln!("  {}\n", card.conclusion);
}
