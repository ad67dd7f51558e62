//! The words for a state: a label for its part of a lane, and one sentence of reason.

use super::Tone;
use super::finding::{Arg, count};
use crate::capital;
use crate::words::Words;
use kraftscope_core::account::{Expiry, Remedy, State};
use kraftscope_core::id::{NodeId, NodeKind};

/// A few words, such as "the leader is down".
pub fn state_label(words: &Words<'_>, state: State, remedy: Option<Remedy>) -> String {
    let label = words.tell(&format!("outcome.state.{}", state.name()), &args(words, state, None));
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
        Some(Remedy::Session(_)) => "session",
        Some(Remedy::NewSession(_)) => "new-session",
        Some(Remedy::Lag(_)) => "lag",
        Some(Remedy::ElectionTimer(_)) => "timer",
        Some(Remedy::Quorum) => "quorum",
        Some(_) => "controller",
        None => "none",
    };
    capital(&words.tell(&format!("outcome.remedy.{step}"), &args))
}

/// The key of the words for how an interval ended.
pub(super) const fn ending(expiry: Expiry) -> &'static str {
    match expiry {
        Expiry::Session(_) => "until.session",
        Expiry::Lag(_) => "until.lag",
        _ => "until.request",
    }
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
        | State::OwnerDown(_)
        | State::Rebalance => Tone::Failover,
        State::Followers(_) | State::SlowFollowers(_) | State::OtherPartition(_) => Tone::Replication,
        State::Leaderless(_)
        | State::NoMajority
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
        State::OtherPartition(partition) => args.push(("partition", words.partition(partition))),
        _ => {}
    }
    args
}
