//! What survives on disk after a clean shutdown, a power loss or a failed append.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{CallId, Offset};
use kraftscope_core::node::{CommandResult, Loss, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::wire::ErrorCode;

/// One broker with two records, followed by a failed append and one more append.
fn failing(fences: bool) -> Network {
    let mut settings = Settings::default();
    settings.features.io_error_fences_log = fences;
    let mut network = Network::with(settings, &[1], &[1], &[1]);
    network.produce(B1, Acks::All, 2);
    network.drive(B1, |manager, _, _, _, out| manager.fail_append(CallId(1), TP, out));
    assert_eq!(std::mem::take(&mut network.replies), [CommandResult::Done]);
    network.acks();
    network.produce(B1, Acks::All, 1);
    network.produce(B1, Acks::All, 1);
    network
}

/// Source: KAFKA-10778: the log is fenced at the first error.
#[test]
fn after_a_failed_append_nothing_is_appended() {
    let mut network = failing(true);
    let failed = (ErrorCode::KafkaStorageError, None);
    assert_eq!(network.acks(), [failed, failed]);
    network.assert_note(B1, Note::AppendFailed { partition: TP, offset: Offset(2) });
    assert_eq!(network.timer(B1, Timer::LogDirFailure), Some(Span::millis(500)));
    network.advance(Span::millis(500));
    assert_eq!(network.exited, [B1]);
    network.restart(B1);
    assert_eq!(network.leo(B1), 2);
}

/// Source: ReplicaFetcherThread.processPartitionData, KafkaStorageException: the partition is marked failed.
#[test]
fn a_follower_whose_disk_fails_stops_fetching() {
    let mut network = Network::new(&[1, 2], &[1, 2]);
    network.settle();
    network.drive(B2, |manager, _, _, _, out| manager.fail_append(CallId(1), TP, out));
    network.produce(B1, Acks::One, 1);
    network.settle();
    assert_eq!(network.leo(B2), 0);
    let error = ErrorCode::KafkaStorageError;
    network.assert_note(B2, Note::ReplicaFetchFailed { partition: TP, leader: B1, error });
    network.advance(Span::millis(500));
    assert_eq!(network.exited, [B2]);
}

/// Source: LogLoader: the cache ends where the log ends.
#[test]
fn an_epoch_entry_without_records_does_not_survive_a_restart() {
    let mut network = Network::new(&[1], &[1]);
    network.produce(B1, Acks::One, 2);
    network.elect(Some(B1), &[1]);
    assert_eq!(network.cache(B1), [(0, 0), (1, 2)]);
    network.crash(B1, Loss::Nothing);
    network.elect(None, &[1]);
    network.restart(B1);
    assert_eq!(network.cache(B1), [(0, 0)]);
}

/// Source: Kafka does not flush on append, so acknowledged records are lost if the whole ISR loses power at once.
#[test]
fn an_isr_that_loses_power_together_loses_acknowledged_records() {
    let mut network = Network::new(&[1, 2], &[1, 2]);
    network.produce(B1, Acks::All, 2);
    network.produce(B1, Acks::All, 2);
    network.settle();
    assert_eq!(network.acks().len(), 2);
    // A log always ends with a complete batch.
    assert_eq!(network.crash(B1, Loss::Unflushed) + network.crash(B2, Loss::AtMost(1)), 6);
    assert_eq!((network.leo(B1), network.leo(B2)), (0, 2));
}

/// Source: KafkaServer shutdown: logs are closed and the checkpoint is written.
#[test]
fn a_clean_stop_keeps_every_record_and_the_high_watermark() {
    let mut network = Network::new(&[1], &[1]);
    network.produce(B1, Acks::All, 4);
    network.stop(B1);
    assert_eq!((network.leo(B1), network.disk(B1).checkpointed_hw), (4, Offset(4)));
}

/// Source: Linux's `vm.dirty_expire_centisecs`.
#[test]
fn records_that_were_written_back_survive_a_power_loss() {
    let mut network = Network::new(&[1], &[1]);
    network.produce(B1, Acks::All, 4);
    network.advance(Span::secs(35));
    network.produce(B1, Acks::All, 4);
    assert_eq!(network.crash(B1, Loss::Unflushed), 4);
    assert_eq!(network.leo(B1), 4);
}
