//! A leader's decision whether a batch is new, a retry, or out of order.
//!
//! Source: `UnifiedLog.analyzeAndValidateProducerState`.

use super::disk::ReplicaLog;
use super::producer_state::Verdict;
use super::seam;
use crate::config::Settings;
use crate::decision::{is_reporting, report};
use crate::id::{Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::record::{Record, RecordAttributes};
use crate::sequence::{BatchHeader, ProducerEpoch, Sequence};
use crate::switches::Features;
use crate::wire::{ErrorCode, ProduceBatch};
use core::ops::Range;

/// The offsets of the batch, which has `count` records, if it is already in the log.
///
/// # Errors
/// An old producer epoch, a sequence gap or an unknown producer.
pub(super) fn find(
    replica: &mut ReplicaLog,
    settings: &Settings,
    batch: &ProduceBatch,
    count: u32,
    out: &mut Out,
) -> Result<Option<Range<Offset>>, ErrorCode> {
    let id = batch.partition;
    let first = batch.records.first();
    let stamp = first.map_or(BatchHeader::NONE, |record| record.stamp);
    report!(begin(Procedure::Duplicate, Some(id)));
    let found = validate_batch(replica, &settings.features, first, count).and_then(|verdict| {
        let offsets = match (verdict, seam::is_duplicate(settings, replica, (stamp, count), out)) {
            (Verdict::Duplicate(appended), None | Some(true)) => {
                appended.first_offset()..appended.last_offset.next()
            }
            (_, Some(true)) => seam::offsets_in_log(replica, stamp, count),
            (Verdict::New | Verdict::Duplicate(_), _) => return Ok(None),
            (Verdict::Refused { error, expected, epoch }, _) => {
                out.note(refused_note(id, stamp, error, (epoch, expected)));
                return Err(error);
            }
        };
        out.note(duplicate_note(id, stamp, offsets.start, count));
        Ok(Some(offsets))
    });
    if is_reporting() {
        finish_report(replica, stamp, count, found.clone());
    }
    found
}

#[cold]
fn finish_report(
    replica: &ReplicaLog,
    stamp: BatchHeader,
    count: u32,
    found: Result<Option<Range<Offset>>, ErrorCode>,
) {
    if !stamp.sequence.is_some() {
        return report!(cancel());
    }
    report!(inputs(seam::duplicate_inputs(replica, stamp, count)));
    match found {
        Ok(Some(offsets)) => report!(offsets(offsets).finish(Conclusion::DuplicateBatch)),
        Ok(None) => {
            report!(offsets(replica.leo()..replica.leo().plus(count.into())).finish(Conclusion::NewBatch))
        }
        Err(error) => report!(refuse(Conclusion::BatchRefused, error)),
    }
}

/// Validates a batch that starts with this record against its producer's state.
fn validate_batch(
    replica: &mut ReplicaLog,
    features: &Features,
    first: Option<&Record>,
    count: u32,
) -> Result<Verdict, ErrorCode> {
    let stamp = first.map_or(BatchHeader::NONE, |record| record.stamp);
    if let Some(end) = first.filter(|record| record.is_control()) {
        replica.producers.check_marker(end, features)?;
        return Ok(Verdict::New);
    }
    if !features.producer_state_outlives_records {
        replica.producers.forget_deleted(replica.log.start());
    }
    let starts_midway = stamp.sequence.is_some()
        && stamp.sequence != Sequence::FIRST
        && !replica.producers.producers().contains_key(&stamp.producer_id);
    if starts_midway && !features.unknown_producers_accepted {
        report!(failed(Question::KnownProducer, &[]));
        return Err(ErrorCode::UnknownProducerId);
    }
    if starts_midway
        && let Some(expected) = first.and_then(|first| opening_sequence(replica, features, first))
        && stamp.sequence > expected
    {
        let error = ErrorCode::OutOfOrderSequenceNumber;
        report!(failed(
            Question::NextSequence,
            &[Sequence.is(stamp.sequence.0).in_field("BaseSequence"), Sequence.is(expected.0)]
        ));
        return Ok(Verdict::Refused { error, expected, epoch: stamp.epoch });
    }
    Ok(replica.producers.check(stamp.producer(), stamp.sequence, count))
}

/// The sequence number with which an unknown producer must open a transaction: 0 in transaction version 2, and otherwise
/// the lowest that the leader has tried to verify (`ProducerAppendInfo.checkSequence`).
fn opening_sequence(replica: &ReplicaLog, features: &Features, first: &Record) -> Option<Sequence> {
    if !features.transactions_verified || !first.is_transactional() {
        return None;
    }
    if features.transaction_version_2 && !first.marks.has(RecordAttributes::SAME_EPOCH) {
        return Some(Sequence::FIRST);
    }
    replica.producers.lowest_sequence(first.stamp.producer_id)
}

/// The note for a duplicate batch.
fn duplicate_note(partition: TopicPartition, stamp: BatchHeader, base: Offset, count: u32) -> Note {
    let BatchHeader { producer_id, epoch, sequence, .. } = stamp;
    Note::DuplicateBatch { partition, producer_id, epoch, sequence, count, base }
}

/// The note for a batch that was rejected for an old epoch or a sequence gap.
fn refused_note(
    partition: TopicPartition,
    stamp: BatchHeader,
    error: ErrorCode,
    (known, expected): (ProducerEpoch, Sequence),
) -> Note {
    let BatchHeader { producer_id, epoch, sequence, .. } = stamp;
    if error == ErrorCode::InvalidProducerEpoch {
        return Note::ProducerEpochRefused { partition, producer_id, epoch, known };
    }
    Note::OutOfOrderSequence { partition, producer_id, epoch, sequence, expected }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{NodeId, Text};
    use crate::release::Release;
    use crate::sequence::{ProducerId, ProducerIdAndEpoch};
    use crate::time::Time;

    /// Whether an empty log accepts the last of these batches, after it began to verify them all. Each is given by its
    /// epoch and sequence number.
    fn accepts_last(release: Release, batches: &[(u16, u32)]) -> bool {
        let mut replica = ReplicaLog::default();
        let mut record = Record {
            marks: RecordAttributes::TRANSACTIONAL,
            ..Record::new(Text::EMPTY, NodeId::producer(1), 0)
        };
        for &(epoch, sequence) in batches {
            let producer = ProducerIdAndEpoch { producer_id: ProducerId(1), epoch: ProducerEpoch(epoch) };
            record.stamp = BatchHeader::of(producer, Sequence(sequence), 0);
            replica.producers.on_verification(record.stamp, Time::ZERO);
        }
        validate_batch(&mut replica, &release.features(), Some(&record), 1) == Ok(Verdict::New)
    }

    /// Source: `ProducerAppendInfo.checkSequence`, `VerificationStateEntry.maybeUpdateLowestSequenceAndEpoch`.
    #[test]
    fn an_unknown_producer_starts_at_the_lowest_sequence_that_it_has_offered() {
        assert!(accepts_last(Release::V3_9, &[(0, 5)]));
        assert!(!accepts_last(Release::V3_9, &[(0, 5), (0, 6)]));
        assert!(!accepts_last(Release::V3_9, &[(0, 5), (0, 4), (0, 5)]));
        assert!(accepts_last(Release::V3_9, &[(0, 5), (1, 6)]), "a new epoch starts over");
        assert!(!accepts_last(Release::V4_4, &[(0, 5)]), "transaction version 2 starts at 0");
    }
}
