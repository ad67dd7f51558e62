//! The words for a state: a label for its part of a lane, and one sentence of reason.

use super::Tone;
use super::finding::{Arg, count};
use crate::capital;
use crate::words::Words;
use kraftscope_core::account::{Expiry, Interval, Remedy, State};
use kraftscope_core::id::{NodeId, NodeKind, NodeList};

/// A few words, such as "the leader is down".
pub fn state_label(words: &Words<'_>, state: State, remedy: Option<Remedy>) -> String {
    let name = if state == State::Leaderless(NodeList::EMPTY) { "all-down" } else { state.name() };
    let label = words.tell(&format!("outcome.state.{name}"), &args(words, state, None));
    let key = match remedy {
        Some(Remedy::Quorum) => "outcome.word.no-quorum",
        Some(remedy) if remedy.lacks_controller() => "outcome.word.no-controller",
        _ => return label,
    };
    words.tell(key, &[("text", label)])
}

/// Why this state holds up a client. The sentence is in the present tense, and names the timeout of `remedy`.
pub fn state_reason(
    words: &Words<'_>,
    state: State,
    remedy: Option<Remedy>,
    client: Option<NodeId>,
) -> String {
    let mut args = args(words, state, client);
    let is_producer = client.is_some_and(|node| node.kind() == NodeKind::Producer);
    let variant = match state {
        State::Leaderless(candidates) if candidates.is_empty() => ".all-down",
        State::Leaderless(_) if remedy.is_some() => ".electing",
        State::SmallIsr(_) if !is_producer => ".commit",
        State::Followers(_) if matches!(remedy, Some(Remedy::Backoff(_))) => ".backoff",
        _ => "",
    };
    args.push(("text", words.tell(&format!("outcome.why.{}{variant}", state.name()), &args)));
    let is_follower = matches!(state, State::Followers(_) | State::SlowFollowers(_));
    let step = match remedy {
        Some(Remedy::Session(node)) if node.is_client() => {
            args.push(("other", words.node(node)));
            "member-session"
        }
        Some(Remedy::Session(_) | Remedy::NewSession(_)) if is_follower => "follower-session",
        Some(Remedy::Session(_) | Remedy::NewSession(_)) if matches!(state, State::Registering(_)) => "none",
        Some(Remedy::Session(_)) => "session",
        Some(Remedy::NewSession(_)) => "new-session",
        Some(Remedy::Lag(_)) => "lag",
        Some(Remedy::Backoff(_)) => "none",
        Some(Remedy::ElectionTimer(_)) => "timer",
        Some(Remedy::Quorum) => "quorum",
        Some(_) => "controller",
        None => "none",
    };
    capital(&words.tell(&format!("outcome.remedy.{step}"), &args))
}

/// A label, with the timeout that ended its interval.
pub(super) fn with_expiry(words: &Words<'_>, label: &str, interval: &Interval) -> Option<String> {
    let mut args = vec![("text", label.to_owned())];
    let key = match interval.expiry? {
        Expiry::Session(node) if interval.state.nodes().as_slice() == [node] => "session",
        Expiry::Session(node) => {
            args.push(("node", words.node(node)));
            "session.of"
        }
        Expiry::Lag(_) => "lag",
        _ => "request",
    };
    Some(words.tell(&format!("outcome.until.{key}"), &args))
}

pub(super) const fn tone(state: State, remedy: Option<Remedy>) -> Tone {
    match state {
        State::Works => Tone::Works,
        State::ClientDown | State::Deleted => Tone::Neutral,
        _ if matches!(remedy, Some(Remedy::Quorum)) => Tone::Blocked,
        State::Leaderless(_) if remedy.is_some() => Tone::Failover,
        State::LeaderDown(_)
        | State::LeaderFrozen(_)
        | State::LeaderCutOff(_)
        | State::DiskFailed(_)
        | State::Election(_)
        | State::SlowVoters(_)
        | State::Registering(_)
        | State::OwnerDown(_)
        | State::OldMember(_)
        | State::Rebalance => Tone::Failover,
        State::Followers(_) | State::SlowFollowers(_) | State::SlowLeader(_) | State::OtherPartition(_) => {
            Tone::Replication
        }
        State::Leaderless(_)
        | State::NoMajority
        | State::Rejected(_)
        | State::SmallIsr(_)
        | State::StaleLeader(_)
        | State::ClientFailed => Tone::Blocked,
        _ => Tone::Client,
    }
}

fn args(words: &Words<'_>, state: State, client: Option<NodeId>) -> Vec<Arg> {
    let nodes = state.nodes();
    let client = client.map_or_else(|| words.tell("outcome.word.client", &[]), |node| words.node(node));
    let mut args = vec![("nodes", words.list(nodes.as_slice())), count(nodes.len()), ("client", client)];
    match state {
        State::SmallIsr(minimum) => args.push(("min", minimum.to_string())),
        State::Rejected(error) => args.push(("error", error.name().to_owned())),
        State::OtherPartition(partition) => args.push(("partition", words.partition(partition))),
        _ => {}
    }
    args
}
