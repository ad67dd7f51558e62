//! The captions of the first screen while it runs continuously. They use plain words instead of Kafka's terms.

use super::subject;
use kraftscope_core::account::{Passage, Turn};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::node::Command;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health, QuorumRole};
use kraftscope_core::world::action::Action;
use kraftscope_words::caption::{self, Caption};
use kraftscope_words::words::Words;

/// Whether the first screen has plain words for an action and for what follows from it.
pub const fn is_plain(action: Action) -> bool {
    matches!(action, Action::Crash(..) | Action::Start(_) | Action::Call(_, Command::SendValue { .. }))
}

/// The caption of a press. The restart of the old controller has none, because the last ending mentions it.
pub fn press(words: &Words<'_>, action: Action) -> Option<Caption> {
    let (key, node) = match action {
        Action::Crash(node, _) => ("crash", node),
        Action::Start(node) if node.kind() == NodeKind::Broker => ("start", node),
        Action::Call(_, Command::SendValue { value, .. }) => {
            return Some(say(words, "order", &[("order", words.record(value))], &[]));
        }
        _ => return None,
    };
    Some(say(words, key, &[("who", words.node(node)), ("n", 1.to_string())], &[node]))
}

/// The caption of the latest turning point that belongs to the story.
pub fn news(words: &Words<'_>, passage: &Passage) -> Option<Caption> {
    passage.points.iter().rev().find_map(|point| match point.turn {
        Turn::Leader { leader, .. } => {
            Some(say(words, "leader", &[("leader", words.node(leader))], &[leader]))
        }
        Turn::Isr { joined, .. } if !joined.is_empty() => Some(say(words, "isr.expand", &[], &[])),
        Turn::Truncation { broker, .. } => {
            Some(say(words, "truncate", &[("at", words.node(broker))], &[broker]))
        }
        Turn::Controller(_) => Some(say(words, "activate", &[], &[])),
        _ => None,
    })
}

/// What is going on between turning points. `standing` has the stops that last.
pub fn meanwhile(words: &Words<'_>, view: &ClusterView, standing: &Passage) -> Caption {
    let running = || view.controllers.iter().filter(|it| it.health == Health::Up);
    let has_controller = running().any(|it| it.active);
    if !has_controller && 2 * running().count() > view.controllers.len() {
        let is_asking = running().any(|it| it.role != QuorumRole::Follower);
        return say(words, if is_asking { "candidate" } else { "wait.quorum-fetch" }, &[], &[]);
    }
    if has_controller && let Some((broker, limit)) = silent_broker(view) {
        let args = [("node", words.node(broker)), ("limit", words.span(limit))];
        return say(words, "wait.broker-session", &args, &[broker]);
    }
    let is_stopped = kraftscope_words::story::has_stops(subject(), standing);
    caption::from_key(words, if is_stopped { "welcome.waiting" } else { "welcome.running" }, &[], &[])
}

/// A broker that is down although its session lasts, with the length of that session.
fn silent_broker(view: &ClusterView) -> Option<(NodeId, Span)> {
    let broker = view.brokers.iter().find(|it| it.health != Health::Up && !it.fenced)?;
    let session = broker.session?;
    Some((broker.id, session.expires.since(session.last_contact)))
}

fn say(words: &Words<'_>, name: &str, args: &[(&str, String)], nodes: &[NodeId]) -> Caption {
    caption::from_key(words, &format!("welcome.beat.{name}"), args, nodes)
}
