//! Checks that each client invariant fails on a history constructed to violate it, and that none fails on a valid
//! history.
//!
//! If a history has several violations, the first one found is reported.

use kraftscope_core::config::Acks;
use kraftscope_core::id::{LeaderEpoch, NodeId, Offset, StepId, TopicId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_core::wire::ErrorCode;
use kraftscope_search::heal::Core;
use kraftscope_search::history::{
    BatchKey, ClientInvariant, FinalLog, History, HistoryEvent, PartitionEnd, WrittenRecord, ends, judge,
};
use kraftscope_search::preset::Preset;
use kraftscope_search::run::Run;
use kraftscope_search::swarm::draw;

const ORDERS: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };
const ALICE: NodeId = NodeId::producer(1);
const BOB: NodeId = NodeId::producer(2);
const READER: NodeId = NodeId::consumer(1);
const OTHER: NodeId = NodeId::consumer(2);

/// A history under construction. Each entry is a separate event.
#[derive(Default)]
struct Case {
    history: History,
    event: u64,
    log: Vec<WrittenRecord>,
    start: Offset,
    readers: Vec<(NodeId, TopicPartition)>,
    void: Option<StepId>,
}

const fn written(epoch: u32, producer: NodeId, value: u32) -> WrittenRecord {
    WrittenRecord { epoch: LeaderEpoch(epoch), producer, value }
}

impl Case {
    fn push(mut self, what: HistoryEvent) -> Case {
        self.event += 1;
        self.history.push(StepId(self.event), what);
        self
    }

    fn send(mut self, producer: NodeId, values: std::ops::Range<u32>, acks: Acks, idempotent: bool) -> Case {
        self.event += 1;
        let batch = BatchKey { producer, first: values.start };
        self.history.invoke(StepId(self.event), batch, ORDERS, (acks, idempotent), values);
        self
    }

    /// Sends a non-idempotent batch with acks=all.
    fn sent(self, producer: NodeId, values: std::ops::Range<u32>) -> Case {
        self.send(producer, values, Acks::All, false)
    }

    fn again(self, producer: NodeId, first: u32) -> Case {
        self.push(HistoryEvent::SentAgain(BatchKey { producer, first }))
    }

    fn acked(self, producer: NodeId, first: u32, base: u64) -> Case {
        self.push(HistoryEvent::Acknowledged { batch: BatchKey { producer, first }, base: Offset(base) })
    }

    fn failed(self, producer: NodeId, first: u32, error: Option<ErrorCode>) -> Case {
        self.push(HistoryEvent::Failed { batch: BatchKey { producer, first }, error })
    }

    fn committed(self, to: u64) -> Case {
        self.push(HistoryEvent::Committed(ORDERS, Offset(to)))
    }

    fn read(self, consumer: NodeId, offset: u64, record: WrittenRecord) -> Case {
        self.push(HistoryEvent::Read { consumer, partition: ORDERS, offset: Offset(offset), record })
    }

    fn led(self, epoch: u32, start: u64) -> Case {
        self.push(HistoryEvent::Led(ORDERS, LeaderEpoch(epoch), Offset(start)))
    }

    /// Sets the final log to these records, all in epoch 0.
    fn log(mut self, records: &[(NodeId, u32)]) -> Case {
        self.log = records.iter().map(|&(producer, value)| written(0, producer, value)).collect();
        self
    }

    fn readers(mut self, readers: &[NodeId]) -> Case {
        self.readers = readers.iter().map(|&reader| (reader, ORDERS)).collect();
        self
    }

    /// Voids the partition's guarantees from the next event on.
    fn void(mut self) -> Case {
        self.void = Some(StepId(self.event + 1));
        self
    }

    /// Checks the history without a final log.
    fn within_the_storm(&self) -> Option<ClientInvariant> {
        let end = PartitionEnd { id: ORDERS, void: self.void, log: None };
        judge(&self.history, &[end], &[]).map(|broken| broken.promise)
    }

    fn judged(self) -> Option<ClientInvariant> {
        let hw = Offset(self.start.0 + self.log.len() as u64);
        let log = FinalLog { start: self.start, records: self.log, hw };
        let end = PartitionEnd { id: ORDERS, void: self.void, log: Some(log) };
        judge(&self.history, &[end], &self.readers).map(|broken| broken.promise)
    }
}

/// A valid history with two producers, three batches and two consumers, one of which restarts.
fn good() -> Case {
    Case::default()
        .led(0, 0)
        .sent(ALICE, 0..2)
        .committed(2)
        .acked(ALICE, 0, 0)
        .read(READER, 0, written(0, ALICE, 0))
        .read(READER, 1, written(0, ALICE, 1))
        .sent(BOB, 0..1)
        .again(BOB, 0)
        .sent(ALICE, 2..3)
        .committed(4)
        .acked(BOB, 0, 2)
        .failed(ALICE, 2, None)
        .push(HistoryEvent::Began(READER))
        .read(READER, 0, written(0, ALICE, 0))
        .read(READER, 1, written(0, ALICE, 1))
        .read(READER, 2, written(0, BOB, 0))
        .read(READER, 3, written(0, ALICE, 2))
        .log(&[(ALICE, 0), (ALICE, 1), (BOB, 0), (ALICE, 2)])
        .readers(&[READER])
}

#[test]
fn a_valid_history_violates_no_invariant() {
    assert_eq!(good().within_the_storm(), None);
    assert_eq!(good().judged(), None);
}

/// Source: Jepsen, lost-write; `replication_test.py`: acknowledged records are a subset of consumed records.
#[test]
fn c1_detects_a_lost_acknowledged_record() {
    let lost =
        || Case::default().push(HistoryEvent::Crashed).sent(ALICE, 0..2).committed(2).acked(ALICE, 0, 0);
    assert_eq!(lost().log(&[(ALICE, 0)]).judged(), Some(ClientInvariant::C1));
    assert_eq!(lost().log(&[(ALICE, 0), (ALICE, 1)]).judged(), None);
}

/// Source: acks=1 has weaker guarantees.
#[test]
fn c1_does_not_apply_with_acks_one() {
    let lost = Case::default().send(ALICE, 0..2, Acks::One, false).acked(ALICE, 0, 0);
    assert_eq!(lost.log(&[]).judged(), None);
}

/// Source: an unclean election voids the guarantees.
#[test]
fn no_invariant_applies_once_the_guarantees_are_void() {
    let lost = || Case::default().sent(ALICE, 0..1).committed(1).acked(ALICE, 0, 0);
    assert_eq!(lost().void().log(&[]).judged(), None);
    let twice = lost().read(READER, 0, written(0, ALICE, 0)).void().read(OTHER, 0, written(1, BOB, 0));
    assert_eq!(twice.within_the_storm(), None);
}

/// Source: Jepsen, G1a.
#[test]
fn c2_detects_a_read_of_a_rejected_record() {
    let refused = |case: Case| case.failed(ALICE, 0, Some(ErrorCode::NotEnoughReplicas));
    let sent = || Case::default().sent(ALICE, 0..1).committed(1);
    let read = |case: Case| case.read(READER, 0, written(0, ALICE, 0));
    assert_eq!(read(refused(sent())).within_the_storm(), Some(ClientInvariant::C2));
    assert_eq!(refused(read(sent())).within_the_storm(), Some(ClientInvariant::C2));
    assert_eq!(refused(sent()).log(&[(ALICE, 0)]).judged(), Some(ClientInvariant::C2));
}

/// Source: KAFKA-13574. NOT_LEADER_OR_FOLLOWER leaves the outcome unknown, as does any rejection of a retry.
#[test]
fn c2_ignores_records_that_may_have_been_written() {
    let read = |case: Case| case.read(READER, 0, written(0, ALICE, 0));
    let sent = || Case::default().sent(ALICE, 0..1).committed(1);
    let moved = sent().failed(ALICE, 0, Some(ErrorCode::NotLeaderOrFollower));
    assert_eq!(read(moved).within_the_storm(), None);
    let again = sent().again(ALICE, 0).failed(ALICE, 0, Some(ErrorCode::NotEnoughReplicas));
    assert_eq!(read(again).within_the_storm(), None);
    let doubled =
        sent().push(HistoryEvent::Doubled(ALICE)).failed(ALICE, 0, Some(ErrorCode::NotEnoughReplicas));
    assert_eq!(read(doubled).within_the_storm(), None);
}

/// Source: Jepsen, inconsistent offsets.
#[test]
fn c3_detects_two_consumers_that_read_different_records() {
    let case = Case::default().sent(ALICE, 0..1).sent(BOB, 0..1).committed(1);
    let case = case.read(READER, 0, written(0, ALICE, 0)).read(OTHER, 0, written(1, BOB, 0));
    assert_eq!(case.within_the_storm(), Some(ClientInvariant::C3));
}

/// Source: Jepsen, duplicate; KIP-98.
#[test]
fn c4_detects_a_retry_that_was_written_twice() {
    let retried = |idempotent| {
        let case = Case::default().send(ALICE, 0..1, Acks::All, idempotent).again(ALICE, 0);
        case.committed(2).acked(ALICE, 0, 1).log(&[(ALICE, 0), (ALICE, 0)])
    };
    assert_eq!(retried(true).judged(), Some(ClientInvariant::C4));
    assert_eq!(retried(false).judged(), None);
    assert_eq!(retried(true).push(HistoryEvent::Disordered(ALICE)).judged(), None);
}

/// Source: `TransactionManager.startSequencesAtBeginning`. A new epoch renumbers only the batches that have a sequence
/// number but no response.
#[test]
fn c4_exempts_only_batches_that_were_in_flight_at_an_epoch_bump() {
    let renumbered = |producer| HistoryEvent::Renumbered(producer, ORDERS);
    let sent = || Case::default().send(ALICE, 0..1, Acks::All, true);
    let twice = |case: Case| case.committed(2).log(&[(ALICE, 0), (ALICE, 0)]).judged();
    let in_flight = |producer| sent().push(renumbered(producer)).again(ALICE, 0).acked(ALICE, 0, 1);
    assert_eq!(twice(in_flight(ALICE)), None);
    assert_eq!(twice(in_flight(BOB)), Some(ClientInvariant::C4));
    let acknowledged = sent().again(ALICE, 0).acked(ALICE, 0, 1).push(renumbered(ALICE));
    assert_eq!(twice(acknowledged), Some(ClientInvariant::C4));
    let later = Case::default().push(renumbered(ALICE)).send(ALICE, 0..1, Acks::All, true).again(ALICE, 0);
    assert_eq!(twice(later.acked(ALICE, 0, 1)), Some(ClientInvariant::C4));
    let given_up = sent().again(ALICE, 0).failed(ALICE, 0, None);
    assert_eq!(twice(given_up), Some(ClientInvariant::C4));
}

/// Source: Jepsen, poll-skip and nonmonotonic-poll.
#[test]
fn c5_detects_a_consumer_that_skips_or_rewinds() {
    let read = |offsets: [u64; 2]| {
        let case = Case::default().sent(ALICE, 0..3).committed(3);
        let read = |case: Case, offset: u64| case.read(READER, offset, written(0, ALICE, offset as u32));
        offsets.into_iter().fold(case, read).within_the_storm()
    };
    assert_eq!(read([0, 2]), Some(ClientInvariant::C5));
    assert_eq!(read([0, 0]), Some(ClientInvariant::C5));
    assert_eq!(read([1, 2]), Some(ClientInvariant::C5));
    assert_eq!(read([0, 1]), None);
}

/// Source: DeleteRecords: records below the log start offset can no longer be read.
#[test]
fn c5_lets_a_consumer_skip_deleted_records() {
    let case = Case::default().sent(ALICE, 0..3).committed(3).push(HistoryEvent::Deleted(ORDERS, Offset(2)));
    assert_eq!(case.read(READER, 2, written(0, ALICE, 2)).within_the_storm(), None);
}

/// Source: `RemoteLogManager.cleanupExpiredRemoteLogSegments` does not wait for followers.
#[test]
fn c5_lets_a_consumer_rewind_only_from_a_deleted_offset() {
    let rewind = |start: u64| {
        let case = Case::default().sent(ALICE, 0..3).committed(3).read(READER, 0, written(0, ALICE, 0));
        let reset =
            HistoryEvent::Reset { consumer: READER, partition: ORDERS, from: Offset(1), to: Offset(0) };
        case.push(HistoryEvent::Deleted(ORDERS, Offset(start))).push(reset).within_the_storm()
    };
    assert_eq!(rewind(1), Some(ClientInvariant::C5));
    assert_eq!(rewind(2), None);
}

/// Source: Jepsen, nonmonotonic-send.
#[test]
fn c6_detects_reordered_batches() {
    let case = Case::default().sent(ALICE, 0..1).acked(ALICE, 0, 5).sent(ALICE, 1..2).acked(ALICE, 1, 3);
    assert_eq!(case.within_the_storm(), Some(ClientInvariant::C6));
    let overlapping =
        Case::default().sent(ALICE, 0..1).sent(ALICE, 1..2).acked(ALICE, 0, 5).acked(ALICE, 1, 3);
    assert_eq!(overlapping.within_the_storm(), None);
}

/// Source: `Partition.fetchRecords`: a consumer reads up to the high watermark.
#[test]
fn c7_detects_a_read_above_every_high_watermark() {
    let case = Case::default().sent(ALICE, 0..1).read(READER, 0, written(0, ALICE, 0));
    assert_eq!(case.within_the_storm(), Some(ClientInvariant::C7));
}

/// Source: v3.5 TLA+, ConsistentRead.
#[test]
fn c7_detects_a_record_that_was_read_and_then_lost() {
    let case = Case::default().send(ALICE, 0..1, Acks::One, false).committed(1);
    assert_eq!(case.read(READER, 0, written(0, ALICE, 0)).log(&[]).judged(), Some(ClientInvariant::C7));
}

/// Source: openraft's oracle, read-your-writes.
#[test]
fn c8_detects_a_different_record_at_an_acknowledged_offset() {
    let case = Case::default().sent(ALICE, 0..1).sent(BOB, 0..1).committed(1).acked(ALICE, 0, 0);
    assert_eq!(case.read(READER, 0, written(1, BOB, 0)).within_the_storm(), Some(ClientInvariant::C8));
    let before = Case::default().sent(ALICE, 0..1).sent(BOB, 0..1).committed(1);
    let before = before.read(READER, 0, written(1, BOB, 0)).acked(ALICE, 0, 0);
    assert_eq!(before.within_the_storm(), Some(ClientInvariant::C8));
}

/// Source: `ProduceResponse.baseOffset`.
#[test]
fn c9_detects_an_acknowledgement_with_the_wrong_offset() {
    let case = Case::default().sent(ALICE, 0..1).sent(BOB, 0..1).committed(2).acked(ALICE, 0, 0);
    assert_eq!(case.log(&[(BOB, 0), (ALICE, 0)]).judged(), Some(ClientInvariant::C9));
}

/// Source: linearizability of an append-only list.
#[test]
fn c10_detects_a_batch_placed_before_records_seen_when_it_was_sent() {
    let acked = Case::default().sent(BOB, 0..1).acked(BOB, 0, 5).sent(ALICE, 0..1).acked(ALICE, 0, 3);
    assert_eq!(acked.within_the_storm(), Some(ClientInvariant::C10));
    let read = Case::default().sent(BOB, 0..1).committed(1).read(READER, 0, written(0, BOB, 0));
    assert_eq!(read.sent(ALICE, 0..1).acked(ALICE, 0, 0).within_the_storm(), Some(ClientInvariant::C10));
}

/// Source: openraft's oracle, phantom value.
#[test]
fn c10_detects_a_record_that_was_never_sent() {
    let phantom = || Case::default().sent(ALICE, 0..1).committed(1).read(READER, 0, written(0, ALICE, 7));
    assert_eq!(phantom().within_the_storm(), Some(ClientInvariant::C10));
    assert_eq!(Case::default().log(&[(BOB, 0)]).judged(), Some(ClientInvariant::C10));
    let unanswered = Case::default().push(HistoryEvent::Unanswered(ALICE)).committed(1);
    assert_eq!(unanswered.read(READER, 0, written(0, ALICE, 7)).within_the_storm(), None);
}

/// Source: KIP-320: the log was truncated below the consumer's position and has since grown again.
#[test]
fn c11_detects_a_position_that_is_reused_after_a_truncation() {
    let case = |start| {
        let case = Case::default().led(0, 0).sent(ALICE, 0..1).sent(BOB, 0..2).committed(2);
        let case = case.read(READER, 0, written(0, ALICE, 0)).led(1, start);
        case.read(READER, 1, written(1, BOB, 1)).within_the_storm()
    };
    assert_eq!(case(0), Some(ClientInvariant::C11));
    assert_eq!(case(1), None);
}

/// Source: KIP-320: a consumer that validates its position also detects an unclean election; earlier consumers did not.
#[test]
fn c11_holds_after_an_unclean_election_where_positions_are_validated() {
    let case = |validates| {
        let case = Case { history: History::of_clients(validates), ..Case::default() };
        let case = case.led(0, 0).sent(ALICE, 0..1).sent(BOB, 0..2).committed(2);
        let case = case.read(READER, 0, written(0, ALICE, 0)).void().led(1, 0);
        case.read(READER, 1, written(1, BOB, 1)).within_the_storm()
    };
    assert_eq!(case(true), Some(ClientInvariant::C11));
    assert_eq!(case(false), None);
}

/// Source: `RemoteLogManager.read`; the experiment `tiers-a-read-returns-abandoned-records` on Kafka 4.4.0.
#[test]
fn c11_allows_discarded_records_only_at_the_end_of_a_remote_read() {
    let case = |end| {
        let case = Case { history: History::of_clients(true), ..Case::default() };
        let case = case.led(0, 0).sent(ALICE, 0..2).sent(BOB, 0..2).committed(3).void().led(1, 1);
        let case = case.push(HistoryEvent::ReadRemotely(ORDERS, Offset(end)));
        let case = case.read(READER, 0, written(0, ALICE, 0)).read(READER, 1, written(0, ALICE, 1));
        case.read(READER, 2, written(1, BOB, 1)).within_the_storm()
    };
    assert_eq!(case(2), None);
    assert_eq!(case(1), Some(ClientInvariant::C11));
}

/// Source: `replication_test.py`, clean bounces.
#[test]
fn c12_detects_a_record_lost_in_a_controlled_shutdown() {
    let case = Case::default().sent(ALICE, 0..1).committed(1).acked(ALICE, 0, 0).push(HistoryEvent::ShutDown);
    assert_eq!(case.log(&[]).judged(), Some(ClientInvariant::C12));
}

/// Source: Jepsen: an operation with an unknown outcome happened either once or not at all.
#[test]
fn c13_detects_a_duplicated_batch_with_an_unknown_outcome() {
    let unknown = || Case::default().sent(ALICE, 0..1).failed(ALICE, 0, None);
    assert_eq!(unknown().log(&[(ALICE, 0), (ALICE, 0)]).judged(), Some(ClientInvariant::C13));
    assert_eq!(unknown().log(&[(ALICE, 0)]).judged(), None);
    assert_eq!(unknown().log(&[]).judged(), None);
    let doubled = Case::default().sent(ALICE, 0..1).push(HistoryEvent::Doubled(ALICE)).failed(ALICE, 0, None);
    assert_eq!(doubled.log(&[(ALICE, 0), (ALICE, 0)]).judged(), None);
    let given_up = unknown().push(HistoryEvent::Doubled(ALICE));
    assert_eq!(given_up.log(&[(ALICE, 0), (ALICE, 0)]).judged(), None, "the record may still be in flight");
}

/// Source: Jepsen, unseen.
#[test]
fn c14_detects_an_acknowledged_record_that_a_consumer_never_read() {
    let case = || Case::default().sent(ALICE, 0..1).committed(1).acked(ALICE, 0, 0).log(&[(ALICE, 0)]);
    assert_eq!(case().readers(&[READER]).judged(), Some(ClientInvariant::C14));
    let read = case().read(READER, 0, written(0, ALICE, 0));
    assert_eq!(read.readers(&[READER]).judged(), None);
}

/// Source: `RemoteLogManager.cleanupExpiredRemoteLogSegments` does not wait for followers. Reduced from fuzz seed 9108693
/// of `tiered-unclean`.
#[test]
fn c14_does_not_expect_records_that_an_earlier_leader_deleted() {
    let deleted_to = |offset| {
        let acked = Case::default().sent(ALICE, 0..2).committed(2).acked(ALICE, 0, 0);
        let deleted = acked.push(HistoryEvent::Deleted(ORDERS, Offset(offset)));
        deleted.log(&[(ALICE, 0), (ALICE, 1)]).readers(&[READER]).judged()
    };
    assert_eq!(deleted_to(1), Some(ClientInvariant::C14));
    assert_eq!(deleted_to(2), None);
}

/// Source: `CompletedFetch.nextFetchedRecord` skips control batches. Reduced from fuzz seed 8000184 of `transactions`,
/// where a new leader's high watermark is frozen between a marker and an acknowledged record.
#[test]
fn c14_does_not_expect_a_consumer_to_read_a_marker_below_the_high_watermark() {
    let case = || {
        let sent = Case::default().sent(ALICE, 0..1).sent(ALICE, 1..2).committed(3);
        sent.acked(ALICE, 0, 0).acked(ALICE, 1, 2).log(&[(ALICE, 0), (NodeId(0), 0), (ALICE, 1)])
    };
    let judged = |case: Case, hw| {
        let log = FinalLog { start: case.start, records: case.log, hw: Offset(hw) };
        let end = PartitionEnd { id: ORDERS, void: None, log: Some(log) };
        judge(&case.history, &[end], &[(READER, ORDERS)]).map(|broken| broken.promise)
    };
    let read = || case().read(READER, 0, written(0, ALICE, 0));
    assert_eq!(judged(read(), 2), None);
    assert_eq!(judged(read(), 3), Some(ClientInvariant::C14));
    assert_eq!(judged(case(), 2), Some(ClientInvariant::C14));
}

/// Source: `LogCleaner` cleans up to the last stable offset, which can be far ahead of the high watermark's checkpoint.
#[test]
fn c14_does_not_expect_records_that_a_cleaner_removed() {
    let removed = |from, to| {
        let acked = Case::default().sent(ALICE, 0..3).committed(3).acked(ALICE, 0, 0);
        let case = acked.push(HistoryEvent::Removed(ORDERS, Offset(from), Offset(to)));
        let case = case.log(&[(ALICE, 0), (ALICE, 1), (ALICE, 2)]);
        let log = FinalLog { start: case.start, records: case.log, hw: Offset(2) };
        let end = PartitionEnd { id: ORDERS, void: None, log: Some(log) };
        judge(&case.history, &[end], &[(READER, ORDERS)]).map(|broken| broken.promise)
    };
    assert_eq!(removed(0, 2), None);
    assert_eq!(removed(0, 1), Some(ClientInvariant::C14));
    assert_eq!(removed(1, 2), Some(ClientInvariant::C14));
}

/// A restarted leader has too few replicas to advance its checkpointed high watermark, and compaction has removed every
/// record below it. Source: KIP-966.
#[test]
fn c14_holds_if_a_consumer_has_only_passed_compacted_offsets() {
    let text = include_str!("../runs/compacted-up-to-the-watermark.txt");
    let run = kraftscope_core::history::History::from_text(text).expect("a run");
    let mut sim = Sim::new(run.genesis().clone()).expect("a cluster");
    let mut history = History::default();
    for event in (1..=run.event().0).map(StepId) {
        let step = match run.interventions().iter().find(|done| done.event == event) {
            Some(done) => sim.apply_at(done.time, done.action).expect("a possible action"),
            None => sim.step().expect("an event"),
        };
        history.see(&sim, &step);
    }
    let Some(Process::Consumer(restarted)) = sim.world().process(OTHER) else { panic!("no consumer") };
    let mut core = Core::whole(&sim);
    core.members.retain(|id| *id != NodeId::broker(1));
    let ends = ends(&sim, Some(&core));
    let hw = ends[0].log.as_ref().expect("a final log").hw;
    assert!(hw > Offset(0));
    assert_eq!((restarted.consumed, restarted.positions[&ORDERS].offset), (0, Some(hw)));
    assert_eq!(judge(&history, &ends, &[(OTHER, ORDERS)]), None);
}

/// Source: `replication_test.py`. This uses a real run with all of its client operations.
#[test]
fn the_history_of_a_run_records_what_its_clients_saw() {
    let drawn = draw(3, Preset::find("one-partition").expect("a preset"));
    let run = Run::play(drawn).expect("a valid genesis");
    let has =
        |wanted: fn(&HistoryEvent) -> bool| run.history().entries().iter().any(|entry| wanted(&entry.what));
    assert!(has(|what| matches!(what, HistoryEvent::Invoked { values, .. } if !values.is_empty())));
    assert!(has(|what| matches!(what, HistoryEvent::Acknowledged { .. })));
    assert!(has(|what| matches!(what, HistoryEvent::Read { .. })));
    assert!(has(|what| matches!(what, HistoryEvent::Committed(..))));
    assert!(has(|what| matches!(what, HistoryEvent::Led(..))));
}

/// Source: KIP-320, `ConsumerCoordinator.refreshCommittedOffsetsIfNeeded`.
#[test]
fn a_rewind_is_not_recorded_if_a_member_resumes_at_a_deposed_leader() {
    let resets_after = |fault: &str| {
        let text = format!(
            "controllers 1
            brokers 3
            latency fixed
            topic orders partitions 1 replicas 3 first-broker 1
            producer topics orders
            consumer topics orders group readers
            consumer topics orders group readers
            set enable.auto.commit false
            ----
            run 10s
            send producer-1 orders-0
            until consumed = 1
            {fault}
            commit-offset consumer-1 orders-0 2
            run 1s
            shutdown consumer-1"
        );
        let run = kraftscope_core::history::History::from_text(&text).expect("a valid scenario");
        let mut sim = run.sim().clone();
        let is_reset = |note: &Note| matches!(note, Note::PositionReset { from, to, .. } if to < from);
        let mut history = History::default();
        let is_rewound = (0..10_000).any(|_| {
            let step = sim.step().expect("the cluster is running");
            history.see(&sim, &step);
            step.notes.iter().any(is_reset)
        });
        assert!(is_rewound);
        history.entries().iter().filter(|entry| matches!(entry.what, HistoryEvent::Reset { .. })).count()
    };
    let deposed = "cut broker-1 controller-1
        cut broker-1 producer-1
        run 15s
        send producer-1 orders-0
        until acked = 2";
    assert_eq!(resets_after(deposed), 0);
    assert_eq!(resets_after("run 15s"), 1, "the leader is current");
}
