//! The canonical state of a cluster member.

use super::member::Member;
use crate::explore::canonical::{FieldRule, Names, essence};
use crate::explore::quorum::canonical as quorum_state;
use kraftscope_core::id::Offset;
use kraftscope_core::kraft::Quorum;
use kraftscope_core::log::Log;
use kraftscope_core::process::Process;
use kraftscope_core::record::MetadataRecord;
use kraftscope_models::seen::fold;

/// Selects the fields of a process that cannot affect its future behaviour.
pub(super) fn rules(of: &'static str, field: &'static str) -> FieldRule {
    match (of, field) {
        // Constant and the same on every node; connections are hashed separately below.
        (_, "settings") | ("Quorum", "connections" | "voters" | "bootstrap") => FieldRule::Skip,
        // Only the checker reads this.
        ("Log", "truncations") => FieldRule::Skip,
        // Records do not age here.
        ("ReplicaLog", "page_cache") => FieldRule::Skip,
        // The part that still matters is hashed separately below.
        ("QuorumDisk", "log" | "epochs") => FieldRule::Skip,
        // All timestamps are long past, so lag depends only on the log end offset. Records are never deleted.
        ("FollowerState", "last_fetch" | "last_fetch_leader_leo" | "last_caught_up" | "log_start") => {
            FieldRule::Skip
        }
        // This only affects a note.
        ("LeaderState", "frozen") => FieldRule::Skip,
        // Only controlled shutdown uses a broker's metadata offset.
        ("BrokerHeartbeat", "metadata_offset") => FieldRule::Skip,
        // A world this small never takes a snapshot.
        (_, "snapshots") => FieldRule::Skip,
        // A parked request has a network-assigned number; other correlation IDs are private to the sender.
        ("ParkedFetch" | "DelayedFetch" | "DelayedProduce", "correlation") => FieldRule::Number,
        ("LeaderState", "granting") | ("LeaderChange", "granting") => FieldRule::Skip,
        ("ReplicaState", "has_acknowledged" | "last_fetch" | "last_caught_up" | "leader_end") => {
            FieldRule::Skip
        }
        ("LeaderState", "fetched" | "abandoned" | "elected_at" | "check_quorum_since") => FieldRule::Skip,
        ("Prospective" | "Candidate", "retries") => FieldRule::Skip,
        ("Follower", "succeeds_after") => FieldRule::Shape,
        // Sessions never expire here; brokers are fenced explicitly.
        ("Session", "last_contact") => FieldRule::Skip,
        // Each record is already identified by its producer.
        ("Record", "key" | "value" | "stamp" | "timestamp") => FieldRule::Skip,
        _ => FieldRule::Keep,
    }
}

/// Hashes a member's canonical state. Without `history`, only metadata records that may still be fetched are included.
pub(super) fn of(member: &Member, names: &Names, history: bool) -> u64 {
    let sum = essence(member, rules, names);
    let (log, from) = metadata_log(member);
    let from = if history { Offset(0) } else { from };
    let records = log.iter(from, log.end()).map(|(_, entry)| essence(entry, rules, names));
    let ends = fold(fold(32, log.end().0), log.flushed().0);
    let sum = sum.wrapping_add(records.fold(ends, fold));
    let quorum = member.process().and_then(|process| process.quorum());
    quorum.map_or(sum, |quorum| sum.wrapping_add(connections(quorum)))
}

/// Hashes a running process for comparison with the simulator, which numbers requests differently.
pub(super) fn of_process(process: &Process) -> u64 {
    let rules = |of, field| match rules(of, field) {
        FieldRule::Number => FieldRule::Skip,
        treat => treat,
    };
    let sum = essence(process, rules, &Names::identity());
    process.quorum().map_or(sum, |quorum| sum.wrapping_add(connections(quorum)))
}

/// A member's metadata log, and the first offset that matters. A broker has already replayed every record that it can
/// no longer lose, and a controller never needs to send a broker the records it already has.
fn metadata_log(member: &Member) -> (&Log<MetadataRecord>, Offset) {
    let disk = member.quorum_disk();
    let controller = member.controller().and_then(|controller| controller.quorum.role().as_leader());
    let from = match (member.broker(), controller) {
        (Some(broker), _) => broker.applied(),
        (None, Some(leader)) => {
            let known = leader.observers().iter().map(|observer| observer.end.unwrap_or_default());
            known.min().unwrap_or_default()
        }
        (None, None) => Offset(0),
    };
    (&disk.log, from)
}

fn connections(quorum: &Quorum) -> u64 {
    quorum_state::connections(quorum, quorum.voters().ids().as_slice(), &Names::identity())
}
