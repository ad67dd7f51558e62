//! Simultaneous actions of one kind as a single phrase, in the words of their beat.

use super::faults::hub_of;
use super::{Sides, distinct};
use crate::words::Words;
use crate::{actions, has, t};
use kraftscope_core::id::{NodeId, NodeList};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::world::action::{Action, Change};

/// More nodes than this are counted instead of named.
const MAX_NAMED_NODES: usize = 7;

/// Actions that differ only in their nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ActionGroup {
    first: Action,
    /// The text for all of them, unless the first one's text is enough.
    key: Option<&'static str>,
    nodes: Nodes,
    /// The other end of the links, if they share one.
    peers: Nodes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Nodes {
    named: NodeList,
    count: usize,
}

impl ActionGroup {
    /// Groups the actions of one instant.
    pub fn all(actions: &[Action]) -> Vec<ActionGroup> {
        let mut groups: Vec<Vec<Action>> = Vec::new();
        for &action in actions {
            match groups.iter_mut().find(|group| are_alike(group[0], action)) {
                Some(group) => group.push(action),
                None => groups.push(vec![action]),
            }
        }
        groups.iter().map(|group| ActionGroup::new(group)).collect()
    }

    fn new(actions: &[Action]) -> ActionGroup {
        let first = actions[0];
        let nodes = distinct(actions.iter().flat_map(Action::nodes));
        let group = |key, nodes: &[NodeId], peers: &[NodeId]| ActionGroup {
            first,
            key,
            nodes: Nodes::of(nodes),
            peers: Nodes::of(peers),
        };
        if let Some(sides) = Sides::of_actions(actions) {
            return group(Some("beat.cut.sides"), &sides.larger, &sides.smaller);
        }
        let links = distinct(actions.iter().filter_map(|action| match action {
            Action::Cut(link) | Action::Heal(link) => Some((link.from, link.to)),
            _ => None,
        }));
        if let Some((hub, is_mutual)) = hub_of(&links) {
            let key = match (first, is_mutual) {
                (Action::Cut(_), true) => "beat.cut",
                (Action::Cut(_), false) => "beat.cut.one-way",
                (_, true) => "beat.heal",
                (_, false) => "beat.heal.one-way",
            };
            let others: Vec<NodeId> = nodes.into_iter().filter(|node| *node != hub).collect();
            return group(Some(key), &others, &[hub]);
        }
        // The sentence of a single power failure also explains it, and a lifted delay has none of its own.
        let is_crash = matches!(first, Action::Crash(..));
        let is_lifted = matches!(first, Action::Configure(_)) && !first.is_fault();
        let key = if actions.len() > 1 || is_crash || is_lifted { plural_key(first) } else { None };
        group(key, &nodes, &[])
    }

    /// `brokers 2 and 3 crash`, without a capital or a full stop.
    pub fn phrase(&self, words: &Words<'_>) -> String {
        let (name, mut args) = actions::parts(words, &self.first);
        let impersonal = format!("happened.{name}");
        let key = match self.key {
            Some(key) => key.to_owned(),
            None if has(words.lang, &impersonal) => impersonal,
            None => format!("did.{name}"),
        };
        let [nodes, peers] = [self.nodes, self.peers].map(|nodes| nodes.text(words));
        args.extend([("who", nodes.clone()), ("n", self.nodes.count.to_string()), ("node", peers.clone())]);
        args.extend([("a", peers), ("b", nodes), ("others", self.nodes.count.saturating_sub(1).to_string())]);
        let sentence = t(words.lang, &key, &args);
        let sentence = if key.starts_with("beat.") { sentence.replace('*', "") } else { sentence };
        sentence.trim_end_matches(['.', '。']).to_owned()
    }
}

impl Nodes {
    fn of(nodes: &[NodeId]) -> Nodes {
        Nodes { named: nodes.iter().copied().take(MAX_NAMED_NODES).collect(), count: nodes.len() }
    }

    fn text(self, words: &Words<'_>) -> String {
        if self.count > MAX_NAMED_NODES {
            return t(words.lang, "happened.group.nodes", &[("n", self.count.to_string())]);
        }
        words.list(self.named.as_slice())
    }
}

fn are_alike(a: Action, b: Action) -> bool {
    let amount = |action| match action {
        Action::Configure(Change::LinkDelay(_, span) | Change::Slow(_, span))
        | Action::SetTimer(_, _, span) => span.0,
        Action::Configure(Change::LinkLoss(_, parts)) => parts.into(),
        _ => 0,
    };
    a == b || (plural_key(a).is_some() && plural_key(a) == plural_key(b) && amount(a) == amount(b))
}

/// The text for several actions like this one.
fn plural_key(action: Action) -> Option<&'static str> {
    Some(match action {
        Action::Crash(_, Loss::Nothing) => "beat.crash",
        Action::Crash(..) => "beat.crash.power",
        Action::ReplaceDisk(_) => "beat.crash.disk",
        Action::Start(_) => "beat.start",
        Action::Pause(_) | Action::PauseFor(..) => "beat.pause",
        Action::Resume(_) => "beat.resume",
        Action::Isolate(_) => "beat.isolate",
        Action::Rejoin(_) => "beat.rejoin",
        Action::Cut(_) => "beat.cut.several",
        Action::Heal(_) => "beat.heal.several",
        Action::Call(_, Command::ShutDown) => "happened.group.shutdown",
        Action::Drop(_) => "happened.group.drop",
        _ if action.election_timeout().is_some() => "beat.timers",
        Action::Configure(change) => match (change, action.is_fault()) {
            (Change::LinkDelay(..), true) => "happened.group.link-delay",
            (Change::LinkDelay(..), false) => "happened.group.link-delay.none",
            (Change::LinkLoss(..), true) => "happened.group.link-loss",
            (Change::LinkLoss(..), false) => "happened.group.link-loss.none",
            (Change::Slow(..), true) => "happened.group.slow",
            (Change::Slow(..), false) => "happened.group.slow.none",
            _ => return None,
        },
        _ => return None,
    })
}
