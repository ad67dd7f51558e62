//! Idempotent producer invariants: each record is in the log once, in the order in which it was produced.
//!
//! C4 NoDuplicates: no record is committed twice in one producer epoch. Source: Jepsen, duplicate; KIP-98.
//! C6 ProducerOrder: the records of one producer epoch are committed in serial number order. Source: Jepsen,
//! nonmonotonic-send; KAFKA-5494 (five requests in flight).
//!
//! Each record is checked once, when it is committed. Records without a producer id or a number have no guarantees and
//! are skipped. A leader with no state for a producer accepts any sequence number, so both invariants rely on
//! connections that preserve message order. A restarted leader remembers only one batch per producer. Retrying an
//! earlier batch makes the producer bump its epoch and renumber its batches, so records may be written again
//! (`TransactionManager.bumpIdempotentProducerEpoch`). Both invariants therefore hold only within an epoch.
//!
//! A replica that starts copying after all of a producer's records were deleted has no state for that producer
//! (`UnifiedLog.truncateFullyAndStartAt`). As the leader, it appends a retry again (`ProducerAppendInfo.checkSequence`).

use super::findings::{Findings, Subject};
use super::seen::partition::{LastRecord, PartitionGhost};
use super::table::InvariantId;
use kraftscope_protocol::id::Offset;
use kraftscope_protocol::record::{Entry, Record};
use kraftscope_protocol::sequence::ProducerId;

/// Checks a record or a series that was committed at `offset`, which is beyond the end of `ghost.committed`.
pub(super) fn check_committed(
    ghost: &mut PartitionGhost,
    offset: Offset,
    entry: &Entry<Record>,
    findings: &mut Findings,
) {
    let Record { producer, value, stamp, count, .. } = entry.body;
    if !stamp.has_producer_id() || !stamp.sequence.is_some() || ghost.void.is_some() || !findings.is_orderly()
    {
        return;
    }
    let found = ghost.newest.iter().position(|newest| newest.producer_id == stamp.producer_id);
    let this = LastRecord {
        producer_id: stamp.producer_id,
        epoch: stamp.epoch,
        value: value.wrapping_add(count - 1),
    };
    let Some(place) = found else {
        ghost.newest.push(this);
        return;
    };
    let newest = &mut ghost.newest[place];
    if newest.epoch != stamp.epoch {
        *newest = this;
        return;
    }
    let in_order = newest.value < value;
    newest.value = newest.value.max(this.value);
    let same = |(_, other): &(Offset, &Entry<Record>)| {
        let Record { stamp: known, .. } = other.body;
        other.body.position_of(value).is_some()
            && (known.producer_id, known.epoch) == (stamp.producer_id, stamp.epoch)
    };
    let is_twice = !in_order && ghost.committed.iter(Offset(0), offset).any(|other| same(&other));
    if is_twice && !retains_records_of(ghost, stamp.producer_id) {
        ghost.newest[place] = this;
        return;
    }
    let subject = Subject { partition: Some(ghost.id), node: Some(producer), offset: Some(offset) };
    findings.check(InvariantId::C4, !is_twice, subject);
    findings.check(InvariantId::C6, in_order || is_twice, subject);
}

/// Whether any committed record or marker of this producer has not been deleted.
fn retains_records_of(ghost: &PartitionGhost, producer_id: ProducerId) -> bool {
    let mut retained = ghost.committed.iter(ghost.readable_from(), ghost.committed.end());
    retained.any(|(_, entry)| entry.body.stamp.producer_id == producer_id)
}
