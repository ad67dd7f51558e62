//! Resolves the selectors of a line against a real cluster, as `scenario::target` does in the simulator.

use crate::kafka::state::State;
use anyhow::{Result, anyhow, ensure};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::world::genesis::Genesis;

const LINK_VERBS: [&str; 6] = ["cut", "heal", "link-delay", "link-loss", "isolate", "rejoin"];
/// The actions in which a word may only look like a selector.
const WITHOUT_SELECTORS: [&str; 4] = ["send", "tombstone", "create-topic", "object-store"];

fn is_group(word: &str) -> bool {
    word.starts_with("site:") || word.starts_with("rack:")
}

/// Whether a line changes the links of a site or a rack, and selects the same nodes in every state of the cluster.
pub(crate) fn has_fixed_links(line: &str, genesis: &Genesis) -> bool {
    let words = || line.split_whitespace();
    words().next().is_some_and(|verb| LINK_VERBS.contains(&verb))
        && words().any(is_group)
        && words().all(|word| is_group(word) || State::default().select(word, genesis).is_none())
}

/// The line once for each node or link that its selectors name.
pub(crate) fn resolve(line: &str, state: &State, genesis: &Genesis) -> Result<Vec<String>> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let with = |changes: &[(usize, String)]| {
        let mut words = words.clone();
        for (index, word) in changes {
            words[*index] = word;
        }
        words.join(" ")
    };
    if let ["reset-offsets", _, partition, "latest"] = words[..] {
        let end =
            state.number(&format!("hw {partition}")).ok_or_else(|| anyhow!("{partition} has no leader"))?;
        return Ok(vec![with(&[(3, end.to_string())])]);
    }
    if words.first().is_some_and(|verb| WITHOUT_SELECTORS.contains(verb)) {
        return Ok(vec![line.to_owned()]);
    }
    let select = |index: usize| Some((index, state.select(words[index], genesis)?));
    let Some((index, mut nodes)) = (1..words.len()).find_map(select) else {
        return Ok(vec![line.to_owned()]);
    };
    let end = |index: usize| {
        let named = || NodeId::parse(words[index]).into_iter().collect();
        state.select(words[index], genesis).unwrap_or_else(named)
    };
    let lines: Vec<String> = match words[..] {
        ["cut" | "heal" | "link-delay" | "link-loss", _, second, ..] => {
            let other = if second == "->" { 3 } else { 2 };
            let line = |(from, to): (NodeId, NodeId)| with(&[(1, from.to_string()), (other, to.to_string())]);
            links(&end(1), &end(other)).map(line).collect()
        }
        [verb @ ("isolate" | "rejoin"), group] if is_group(group) => {
            let verb = if verb == "isolate" { "cut" } else { "heal" };
            let others: Vec<NodeId> =
                state.nodes.iter().copied().filter(|node| !nodes.contains(node)).collect();
            links(&nodes, &others).map(|(from, to)| format!("{verb} {from} {to}")).collect()
        }
        _ => {
            nodes.retain(|node| !is_group(words[index]) || is_affected(words[0], *node, state));
            nodes.iter().map(|node| with(&[(index, node.to_string())])).collect()
        }
    };
    ensure!(!lines.is_empty(), "no node matches '{}' on Kafka", words[index]);
    Ok(lines)
}

/// The links that carry messages. Clients talk only to brokers.
fn links(from: &[NodeId], to: &[NodeId]) -> impl Iterator<Item = (NodeId, NodeId)> {
    let reaches = |one: NodeId, other: NodeId| !one.is_client() || other.kind() == NodeKind::Broker;
    let all = from.iter().flat_map(move |&one| to.iter().map(move |&other| (one, other)));
    all.filter(move |&(one, other)| one != other && reaches(one, other) && reaches(other, one))
}

/// Whether an action on a site or a rack applies to this member.
fn is_affected(verb: &str, node: NodeId, state: &State) -> bool {
    let is_running = state.running.contains_key(&node);
    match verb {
        "crash" => is_running,
        "shutdown" | "pause" => is_running && !state.paused.contains(&node),
        "resume" => state.paused.contains(&node),
        "start" => !is_running,
        "replace-disk" => !node.is_client(),
        "limit" | "set" | "fail-disk" => node.kind() == NodeKind::Broker,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kafka::config::nodes;
    use crate::kafka::report::Report;
    use kraftscope_core::history::History;
    use kraftscope_core::scenario::{Scenario, target};
    use std::collections::BTreeSet;

    const CLUSTER: &str = "brokers 3
site east broker-1 broker-2 controller-1 producer-1
site west broker-3 controller-2
site north controller-3
topic orders replicas 3
producer topics orders
----
";

    #[test]
    fn sites_and_racks_select_what_they_do_in_the_simulator() {
        let genesis = Scenario::parse(CLUSTER).expect("a scenario").genesis;
        let mut history = History::new(genesis.clone()).expect("a cluster");
        for line in ["until ready", "run 1s", "crash broker-2"] {
            crate::compare::act(&mut history, line).expect(line);
        }
        let running = nodes(&genesis).into_iter().filter(|node| *node != NodeId::broker(2));
        let running = running.map(|node| (node, Report::default())).collect();
        let state = State { nodes: nodes(&genesis), running, ..State::default() };
        for line in [
            "cut site:east site:west",
            "heal broker-3 -> site:east",
            "link-delay site:east -> site:north 30ms",
            "isolate site:west",
            "rejoin rack:east",
            "crash site:east unflushed",
            "start site:east",
            "object-store down",
        ] {
            let simulated = target::resolve(line, history.sim(), &history.names()).expect(line);
            let real = resolve(line, &state, &genesis).expect(line);
            assert_eq!(BTreeSet::from_iter(real), BTreeSet::from_iter(simulated), "{line}");
        }
        assert!(resolve("start site:west", &state, &genesis).is_err());
        assert!(has_fixed_links("cut site:east broker-3", &genesis));
        assert!(!has_fixed_links("cut site:east controller", &genesis));
    }
}
