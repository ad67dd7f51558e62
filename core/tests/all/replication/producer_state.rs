//! The state that a replica keeps for idempotent producers, derived from its log.

use kraftscope_core::id::{LeaderEpoch, NodeId, Offset, Text};
use kraftscope_core::node::Loss;
use kraftscope_core::record::{Entry, Record};
use kraftscope_core::replication::producer_state::Verdict;
use kraftscope_core::replication::{ReplicaDisk, ReplicaLog};
use kraftscope_core::sequence::{BatchHeader, ProducerEpoch, ProducerId, ProducerIdAndEpoch, Sequence};
use kraftscope_core::time::Time;
use kraftscope_core::wire::ErrorCode;

const OUT_OF_ORDER: Result<(), ErrorCode> = Err(ErrorCode::OutOfOrderSequenceNumber);

fn producer(id: u32, epoch: u16) -> ProducerIdAndEpoch {
    ProducerIdAndEpoch { producer_id: ProducerId(id), epoch: ProducerEpoch(epoch) }
}

/// Appends a batch without validation, as a follower does.
fn replicate(log: &mut ReplicaLog, producer: ProducerIdAndEpoch, base: u32, count: u16) {
    for index in 0..count {
        let stamp = BatchHeader::of(producer, Sequence(base), index);
        let record = Record { stamp, ..Record::new(Text::default(), NodeId::producer(1), 0) };
        log.append(Entry { epoch: LeaderEpoch(0), body: record }, Time::ZERO);
    }
}

/// Appends a batch only if it is new, as a leader does.
fn produce(
    log: &mut ReplicaLog,
    producer: ProducerIdAndEpoch,
    base: u32,
    count: u16,
) -> Result<(), ErrorCode> {
    match log.producers.check(producer, Sequence(base), u32::from(count)) {
        Verdict::New => replicate(log, producer, base, count),
        Verdict::Duplicate(_) => return Err(ErrorCode::InvalidRequest),
        Verdict::Refused { error, .. } => return Err(error),
    }
    Ok(())
}

/// The offset returned for a batch that is already in the log.
fn found(log: &ReplicaLog, producer: ProducerIdAndEpoch, base: u32, count: u32) -> Option<u64> {
    match log.producers.check(producer, Sequence(base), count) {
        Verdict::Duplicate(batch) => Some(batch.first_offset().0),
        Verdict::New | Verdict::Refused { .. } => None,
    }
}

/// The first and last sequence numbers of each cached batch.
fn remembered(log: &ReplicaLog, id: u32) -> Vec<(u32, u32)> {
    let entry = log.producers.producers().get(&ProducerId(id));
    let batches = entry.map_or(&[][..], |entry| entry.batches());
    batches.iter().map(|batch| (batch.first_sequence().0, batch.last_sequence.0)).collect()
}

/// Source: ProducerStateManagerTest.testProducerSequenceInvalidWrapAround.
#[test]
fn sequence_1_is_out_of_order_after_the_maximum_sequence() {
    let mut log = ReplicaLog::default();
    assert_eq!(produce(&mut log, producer(1, 15), Sequence::MAX.0, 1), Ok(()));
    assert_eq!(produce(&mut log, producer(1, 15), 1, 1), OUT_OF_ORDER);
}

/// Source: ProducerStateManagerTest.testAcceptAppendWithSequenceGapsOnReplica.
#[test]
fn a_follower_accepts_a_sequence_gap() {
    let mut log = ReplicaLog::default();
    replicate(&mut log, producer(1, 5), 0, 1);
    assert_eq!(produce(&mut log, producer(1, 5), 3, 1), OUT_OF_ORDER);
    replicate(&mut log, producer(1, 5), 3, 1);
    assert_eq!(remembered(&log, 1), [(0, 0), (3, 3)]);
}

/// Source: ProducerStateEntry.findDuplicateBatch: the epochs must be equal.
#[test]
fn a_new_epoch_forgets_the_batches_of_the_old_one() {
    let mut log = ReplicaLog::default();
    assert_eq!(produce(&mut log, producer(1, 0), 0, 1), Ok(()));
    assert_eq!(produce(&mut log, producer(1, 1), 0, 1), Ok(()));
    assert_eq!(remembered(&log, 1), [(0, 0)]);
    assert_eq!(found(&log, producer(1, 1), 0, 1), Some(1));
    assert_eq!(produce(&mut log, producer(1, 0), 0, 1), Err(ErrorCode::InvalidProducerEpoch));
}

/// Source: ProducerStateManager.truncateAndReload, UnifiedLog.rebuildProducerState.
#[test]
fn after_truncation_the_state_is_rebuilt_from_the_remaining_log() {
    let mut log = ReplicaLog::default();
    for batch in 0..8 {
        replicate(&mut log, producer(1, 0), 2 * batch, 2);
        replicate(&mut log, producer(2, 0), batch, 1);
    }
    log.truncate_to(Offset(18));
    assert_eq!(remembered(&log, 1), [(2, 3), (4, 5), (6, 7), (8, 9), (10, 11)]);
    assert_eq!(remembered(&log, 2), [(1, 1), (2, 2), (3, 3), (4, 4), (5, 5)]);
    assert_eq!(produce(&mut log, producer(1, 0), 12, 2), Ok(()));
}

/// Source: ProducerStateManager.truncateAndReload.
#[test]
fn truncation_restores_an_older_epoch() {
    let mut log = ReplicaLog::default();
    replicate(&mut log, producer(1, 0), 0, 1);
    replicate(&mut log, producer(1, 0), 1, 1);
    replicate(&mut log, producer(1, 1), 0, 1);
    log.truncate_to(Offset(2));
    assert_eq!(remembered(&log, 1), [(0, 0), (1, 1)]);
    assert_eq!(produce(&mut log, producer(1, 0), 2, 1), Ok(()));
}

/// Source: ProducerStateManagerTest.testTruncateFullyAndStartAt.
#[test]
fn resetting_the_log_clears_the_producer_state() {
    let mut log = ReplicaLog::default();
    replicate(&mut log, producer(1, 0), 0, 3);
    log.restart_at(Offset(40));
    assert_eq!(remembered(&log, 1), []);
    replicate(&mut log, producer(2, 0), 0, 1);
    log.truncate_to(Offset(40));
    assert_eq!(remembered(&log, 2), []);
}

/// Source: ProducerStateManager.writeSnapshot: a snapshot holds the last batch of each producer.
#[test]
fn a_clean_restart_leaves_the_last_batch_only() {
    let disk = restarted(true);
    let log = &disk.replicas[&Default::default()];
    assert_eq!(remembered(log, 1), [(2, 2)]);
    assert_eq!(found(log, producer(1, 0), 2, 1), Some(2));
    assert_eq!(found(log, producer(1, 0), 1, 1), None);
}

/// Source: UnifiedLog.rebuildProducerState: without a snapshot the log is replayed.
#[test]
fn a_restart_after_a_crash_replays_the_log() {
    let disk = restarted(false);
    assert_eq!(remembered(&disk.replicas[&Default::default()], 1), [(0, 0), (1, 1), (2, 2)]);
}

fn restarted(clean: bool) -> ReplicaDisk {
    let mut disk = ReplicaDisk::default();
    let log = disk.replicas.get_or_insert_with(Default::default(), Default::default);
    for batch in 0..3 {
        replicate(log, producer(1, 0), batch, 1);
    }
    if clean {
        disk.shut_down_cleanly([(Default::default(), Offset(3))]);
    } else {
        disk.crash(Loss::Nothing);
    }
    disk.load();
    disk
}

/// Source: LogSegment.recover: a log always ends with a complete batch.
#[test]
fn a_power_loss_drops_whole_batches() {
    let mut disk = ReplicaDisk::default();
    let log = disk.replicas.get_or_insert_with(Default::default(), Default::default);
    replicate(log, producer(1, 0), 0, 4);
    replicate(log, producer(1, 0), 4, 4);
    assert_eq!(disk.crash(Loss::AtMost(1)), 4);
    assert_eq!(remembered(&disk.replicas[&Default::default()], 1), [(0, 3)]);
}
