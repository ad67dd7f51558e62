//! Invariants for new leaders and log truncation.
//!
//! S5 LeaderCompleteness: a new leader has all committed records. Source: kip-966 TLA+.
//! S3 PairLogMatching, for records that are exposed and truncated in the same step. Source: KAFKA-14704.
//! S10 NoCommittedTruncation: truncation never removes a committed record. Source: KIP-101, KIP-279, KIP-320.
//! S13 RepeatableRead: a new leader has every record that was ever read. Source: v3.5 TLA+, ConsistentRead.
//! C1 NoLostAckedWrite: a new leader has every record that was acknowledged with acks=all. Source: Jepsen.

use super::findings::{Findings, Subject};
use super::partition_loss;
use super::seen::partition::{PartitionGhost, ReplicaGhost, holds};
use super::seen::replica::ReplicaStep;
use super::table::InvariantId;
use kraftscope_protocol::id::Offset;
use kraftscope_protocol::log::Log;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::Record;

/// Checks S5, S13 and C1 when a replica becomes the leader of the latest epoch.
pub(super) fn check_new_leader(ghost: &mut PartitionGhost, look: &ReplicaStep<'_>, findings: &mut Findings) {
    let elected_last = ghost.leaders.last().is_some_and(|&(epoch, _)| epoch == look.now.leader_epoch);
    let newest = if findings.has_groups() { elected_last } else { look.leads_newest(ghost.id) };
    if !newest {
        return;
    }
    let log = &look.replica.log;
    let lost = note_lost(ghost, log);
    if ghost.void.is_some() {
        return;
    }
    let subject = Subject::copy(ghost.id, look.id);
    findings.compare(
        InvariantId::S5,
        ghost.committed.diverges_at(log, Offset(0), ghost.committed.end()),
        subject,
    );
    findings.compare(InvariantId::S13, ghost.committed.diverges_at(log, Offset(0), ghost.consumed), subject);
    findings.compare(InvariantId::C1, lost, subject);
}

/// Records the acknowledged records that are missing from this log. Returns the first one acknowledged with acks=all.
fn note_lost(ghost: &mut PartitionGhost, log: &Log<Record>) -> Option<Offset> {
    let mut first = None;
    for (_, entry) in ghost.acknowledged.iter(Offset(0), ghost.acknowledged.end()) {
        let acknowledged = entry.body;
        if holds(log, &acknowledged) {
            continue;
        }
        if acknowledged.by_all {
            first.get_or_insert(acknowledged.offset);
        }
        if !ghost.lost.contains(&acknowledged) {
            ghost.lost.push(acknowledged);
            if acknowledged.offset < ghost.deleted_before {
                ghost.expired.push(acknowledged);
            }
        }
    }
    ghost.deleted_before = ghost.deleted_before.min(log.end());
    first
}

/// Checks S10: the truncated records were not committed. A replica that still follows a stale leader may truncate
/// records that a later leader committed without it, but only outside the ISR and ELR and only until it learns of that
/// later epoch. The entries are gone, but their epochs are remembered, and an offset and epoch identify an entry.
pub(super) fn check_cut(
    ghost: &PartitionGhost,
    place: usize,
    look: &ReplicaStep<'_>,
    findings: &mut Findings,
) {
    if ghost.void.is_some() {
        return;
    }
    let Some(ReplicaGhost { log: seen, .. }) = ghost.copies.get(place) else { return };
    let reported = look.notes.iter().filter_map(|note| match *note {
        Note::LogTruncated { partition, to, .. } if partition == ghost.id => Some(to),
        _ => None,
    });
    let to = reported.min().unwrap_or(look.replica.leo()).min(look.replica.leo());
    let relied_on = ghost.isr.contains(look.id) || ghost.elr.contains(look.id);
    let counts = |offset| relied_on || ghost.committing_epoch(offset) <= Some(look.now.leader_epoch);
    let mut cut = ghost.committed.iter(to, seen.end);
    let first = cut.find(|&(offset, entry)| seen.epoch_at(offset) == Some(entry.epoch) && counts(offset));
    findings.compare(InvariantId::S10, first.map(|(offset, _)| offset), Subject::copy(ghost.id, look.id));
    check_exposed(ghost, place, look, findings);
    partition_loss::check_range(ghost, look.world, look.id, (to, seen.end), findings);
}

/// Checks S3 for records exposed before a truncation. A follower that adopts the high watermark before truncating
/// exposes the records below it to readers. Source: KAFKA-14704.
fn check_exposed(ghost: &PartitionGhost, place: usize, look: &ReplicaStep<'_>, findings: &mut Findings) {
    let Some(ReplicaGhost { log: seen, .. }) = ghost.copies.get(place) else { return };
    for note in look.notes {
        let Note::LogTruncated { partition, hw, .. } = *note else { continue };
        if partition != ghost.id || hw <= look.before.hw {
            continue;
        }
        let differs = |offset: &u64| {
            let committed = ghost.committed.get(Offset(*offset)).map(|entry| entry.epoch);
            committed != seen.epoch_at(Offset(*offset))
        };
        let first = (look.before.hw.0..hw.min(seen.end).0).find(differs);
        findings.compare(InvariantId::S3, first.map(Offset), Subject::copy(ghost.id, look.id));
    }
}
