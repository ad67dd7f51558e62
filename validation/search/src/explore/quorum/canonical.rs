//! The canonical state of a voter.

use super::voter::Voter;
use crate::explore::canonical::{FieldRule, Names, essence};
use kraftscope_core::id::NodeId;
use kraftscope_core::kraft::Quorum;
use kraftscope_core::kraft::connection::ConnectionState;
use kraftscope_models::seen::fold;

/// Selects the fields of the quorum state that cannot affect its future behaviour.
pub(super) fn rules(of: &'static str, field: &'static str) -> FieldRule {
    match (of, field) {
        // Either the same on every voter, or hashed separately below.
        ("Quorum", "settings" | "connections" | "voters" | "bootstrap")
        | ("Voter", "settings" | "voters") => FieldRule::Skip,
        // Only the checker reads this.
        ("Log", "truncations") => FieldRule::Skip,
        ("ParkedFetch", "correlation") => FieldRule::Number,
        // Indexes into the voter set, which depend on node IDs.
        ("LeaderState", "me") | ("ParkedFetch", "position") => FieldRule::Skip,
        // These track check-quorum resets and silent voters, which no timer depends on here.
        ("LeaderState", "fetched" | "abandoned" | "elected_at")
        | ("ReplicaState", "last_fetch" | "last_caught_up" | "leader_end") => FieldRule::Skip,
        // These are never read again; it does not matter which voters granted the election.
        ("LeaderState" | "LeaderChange", "granting") | ("ReplicaState", "has_acknowledged") => {
            FieldRule::Skip
        }
        // This only affects the length of the backoff.
        ("Prospective" | "Candidate", "retries") => FieldRule::Skip,
        ("Follower", "succeeds_after") => FieldRule::Shape,
        ("LeaderState", "replicas" | "parked") | ("Quorum", "stranded") | ("NodeList", "ids") => {
            FieldRule::Unordered
        }
        _ => FieldRule::Keep,
    }
}

/// Hashes a voter's canonical state, whether it is up or down.
pub(super) fn of(voter: &Voter, ids: &[NodeId], names: &Names) -> u64 {
    let sum = essence(voter, rules, names);
    voter.quorum().map_or(sum, |quorum| sum.wrapping_add(connections(quorum, ids, names)))
}

/// Hashes the canonical state of a running replica.
pub(super) fn of_quorum(quorum: &Quorum, ids: &[NodeId], names: &Names) -> u64 {
    essence(quorum, rules, names).wrapping_add(connections(quorum, ids, names))
}

/// Hashes which connections are awaiting a response or backing off. An unused connection counts as ready.
pub(in crate::explore) fn connections(quorum: &Quorum, ids: &[NodeId], names: &Names) -> u64 {
    let state = |id| match quorum.connections().state(id) {
        ConnectionState::Ready => 0,
        ConnectionState::AwaitingResponse(_) => 1,
        ConnectionState::AwaitingBootstrap(_) => 5,
        ConnectionState::BackingOff if quorum.connections().is_paused(id) => 4,
        ConnectionState::BackingOff => 2,
        ConnectionState::Disconnected => 3,
    };
    let parts = ids.iter().map(|&id| fold(fold(31, u64::from(names.of(id).0)), state(id)));
    parts.fold(0, u64::wrapping_add)
}
