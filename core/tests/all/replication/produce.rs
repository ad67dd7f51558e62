//! Produce: acks, errors, and the purgatory for requests that wait for the ISR.

use super::harness::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{LeaderEpoch, NodeList, Offset, TopicId, TopicPartition};
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::record::{PartitionChange, PartitionRegistration, Record};
use kraftscope_core::sequence::{BatchHeader, ProducerEpoch, ProducerId, ProducerIdAndEpoch, Sequence};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, LeaderHint, Message, ProduceBatch, ProduceRequest};

const NONE: ErrorCode = ErrorCode::None;

fn min_isr(min_insync_replicas: u32, strict: bool) -> Settings {
    let mut settings = Settings { min_insync_replicas, ..Settings::default() };
    settings.features.strict_min_isr = strict;
    settings
}

/// Source: ReplicaManager.appendRecords (3.7).
#[test]
fn acks_0_is_appended_without_a_response() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    harness.produce(B1, Acks::Zero, 2);
    assert!(harness.outside.is_empty());
    assert_eq!(harness.log(B1), [(0, 0), (0, 1)]);
}

/// Source: ReplicaManager.appendRecords (3.7).
#[test]
fn acks_1_is_answered_after_the_leaders_append() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    harness.produce(B1, Acks::One, 2);
    harness.produce(B1, Acks::One, 3);
    assert_eq!(harness.acks(), [(NONE, Some(0)), (NONE, Some(2))]);
    assert_eq!(harness.hw(B1), 0);
    let note = Note::RecordsAppended { partition: TP, base: Offset(2), count: 3, epoch: LeaderEpoch(0) };
    harness.assert_note(B1, note);
}

/// Source: DelayedProduce, checkEnoughReplicasReachOffset (3.7).
#[test]
fn acks_all_is_answered_when_the_high_watermark_has_passed_the_batch() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    harness.produce(B1, Acks::All, 3);
    assert_eq!(harness.timer(B1, Timer::DelayedProduce(0)), Some(Span::secs(30)));
    harness.fetch_as(B2, B1, 2, Some(0));
    assert!(harness.acks().is_empty());
    harness.fetch_as(B2, B1, 3, Some(0));
    assert_eq!(harness.acks(), [(NONE, Some(0))]);
    assert_eq!(harness.timer(B1, Timer::DelayedProduce(0)), None);
}

/// Source: ReplicaManager.appendRecords: tryCompleteElseWatch.
#[test]
fn acks_all_with_an_isr_of_one_is_answered_at_once() {
    let mut harness = Harness::with(Settings::default(), &[1, 2], &[1], &[1]);
    harness.produce(B1, Acks::All, 3);
    assert_eq!(harness.acks(), [(NONE, Some(0))]);
    assert_eq!(harness.timer(B1, Timer::DelayedProduce(0)), None);
}

/// Source: Partition.appendRecordsToLeader: the check uses the committed ISR, and nothing is appended.
#[test]
fn acks_all_below_min_isr_is_rejected_before_the_append() {
    let mut harness = Harness::with(min_isr(2, true), &[1, 2], &[1], &[1]);
    harness.fetch_as(B2, B1, 0, None);
    assert_eq!(harness.maximal_isr(B1), NodeList::brokers(&[1, 2]));
    harness.produce(B1, Acks::All, 3);
    assert_eq!(harness.acks(), [(ErrorCode::NotEnoughReplicas, None)]);
    assert_eq!(harness.leo(B1), 0);
    let note =
        Note::ProduceRefused { partition: TP, producer: PRODUCER, error: ErrorCode::NotEnoughReplicas };
    harness.assert_note(B1, note);
}

/// Source: 3.7, KIP-966: with strict min ISR the high watermark does not advance, so the request times out.
#[test]
fn with_strict_min_isr_a_produce_times_out_after_an_isr_shrink_and_its_records_stay() {
    let mut harness = Harness::with(min_isr(2, true), &[1, 2], &[1, 2], &[1]);
    harness.produce(B1, Acks::All, 3);
    let isr = Some(NodeList::brokers(&[1]));
    harness.change(PartitionChange { isr, ..PartitionChange::default() });
    harness.advance(Span::millis(29_999));
    assert!(harness.acks().is_empty());
    harness.advance(Span::millis(1));
    assert_eq!(harness.acks(), [(ErrorCode::RequestTimedOut, Some(0))]);
    assert_eq!(harness.leo(B1), 3);
    harness.assert_note(
        B1,
        Note::ProduceTimedOut { partition: TP, producer: PRODUCER, waiting_for: Offset(3), hw: Offset(0) },
    );
}

/// Source: checkEnoughReplicasReachOffset: this check uses the maximal ISR.
#[test]
fn a_pending_isr_member_counts_towards_min_isr_after_the_append() {
    let mut harness = Harness::with(min_isr(2, false), &[1, 2, 3], &[1, 2], &[1]);
    harness.fetch_as(B3, B1, 0, None);
    let (correlation, _) = harness.proposals()[0].clone();
    harness.refuse(B1, correlation, ErrorCode::IneligibleReplica);
    harness.produce(B1, Acks::All, 1);
    let isr = Some(NodeList::brokers(&[1]));
    harness.change(PartitionChange { isr, ..PartitionChange::default() });
    assert_eq!((harness.hw(B1), harness.acks().len()), (0, 0));
    harness.fetch_as(B3, B1, 1, Some(0));
    assert_eq!((harness.isr(B1).len(), harness.maximal_isr(B1).len()), (1, 2));
    assert_eq!(harness.acks(), [(NONE, Some(0))]);
}

/// Source: DelayedProduce, completeDelayedOperationsWhenNotPartitionLeader (3.7), KIP-951.
#[test]
fn a_leader_that_steps_down_fails_pending_produces_and_names_the_new_leader() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    harness.produce(B1, Acks::All, 1);
    harness.elect(Some(B2), &[1, 2]);
    let result = harness.results()[0];
    assert_eq!(result.error, ErrorCode::NotLeaderOrFollower);
    assert_eq!(result.current_leader, Some(LeaderHint { leader: B2, leader_epoch: LeaderEpoch(1) }));
    assert_eq!(harness.timer(B1, Timer::DelayedProduce(0)), None);
    assert_eq!(harness.leo(B1), 1);
}

/// Source: Partition.appendRecordsToLeader; KafkaApis.handleProduceRequest.
#[test]
fn a_misdirected_produce_is_rejected_with_kafkas_error() {
    let mut harness = Harness::new(&[1, 2], &[1, 2]);
    harness.produce(B2, Acks::One, 1);
    let result = harness.results()[0];
    assert_eq!(result.error, ErrorCode::NotLeaderOrFollower);
    assert_eq!(result.current_leader, Some(LeaderHint { leader: B1, leader_epoch: LeaderEpoch(0) }));
    let unknown = TopicPartition { topic: TopicId(9), partition: 0 };
    let batches = vec![harness.batch(TP1, 1), harness.batch(unknown, 1)];
    let request = ProduceRequest {
        acks: Acks::All,
        timeout: Span::secs(30),
        batches,
        transactional_id: Default::default(),
        from_many: Default::default(),
    };
    harness.send(PRODUCER, B1, Message::ProduceRequest(request));
    let unknown = [(ErrorCode::UnknownTopicOrPartition, None), (ErrorCode::UnknownTopicId, None)];
    assert_eq!(harness.acks(), unknown);
}

/// Source: DelayedProduce: a single response is sent once every partition in the request has a result.
#[test]
fn a_multi_partition_request_gets_one_response_when_all_partitions_complete() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    harness.image.partitions.insert(TP1, second);
    harness.publish();
    let batches = vec![harness.batch(TP, 1), harness.batch(TP1, 2)];
    let request = ProduceRequest {
        acks: Acks::All,
        timeout: Span::secs(30),
        batches,
        transactional_id: Default::default(),
        from_many: Default::default(),
    };
    harness.send(PRODUCER, B1, Message::ProduceRequest(request));
    assert!(harness.acks().is_empty());
    harness.fetch_as(B2, B1, 1, Some(0));
    assert_eq!(harness.acks(), [(NONE, Some(0)), (NONE, Some(0))]);
}

/// Source: DelayedProduce: completed partitions keep their results when the others time out.
#[test]
fn a_timeout_affects_only_the_pending_partitions() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    harness.image.partitions.insert(TP1, second);
    harness.publish();
    let batches = vec![harness.batch(TP, 1), harness.batch(TP1, 2)];
    let request = ProduceRequest {
        acks: Acks::All,
        timeout: Span::secs(3),
        batches,
        transactional_id: Default::default(),
        from_many: Default::default(),
    };
    harness.send(PRODUCER, B1, Message::ProduceRequest(request));
    harness.advance(Span::secs(3));
    assert_eq!(harness.acks(), [(ErrorCode::RequestTimedOut, Some(0)), (NONE, Some(0))]);
}

/// Source: the broker's side of a closed connection.
#[test]
fn a_disconnected_producer_gets_no_response() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    harness.produce(B1, Acks::All, 1);
    harness.disconnect(B1, PRODUCER);
    assert_eq!(harness.timer(B1, Timer::DelayedProduce(0)), None);
    harness.fetch_as(B2, B1, 1, Some(0));
    assert!(harness.acks().is_empty());
    assert_eq!(harness.hw(B1), 1);
}

/// Produces one record of producer 7 with this epoch and sequence number.
fn produce_in_epoch(harness: &mut Harness, epoch: u16, sequence: u32) -> ErrorCode {
    let producer = ProducerIdAndEpoch { producer_id: ProducerId(7), epoch: ProducerEpoch(epoch) };
    let ProduceBatch { partition, records } = harness.batch(TP, 1);
    let stamp = BatchHeader::of(producer, Sequence(sequence), 0);
    let records = records.into_iter().map(|record| Record { stamp, ..record }).collect();
    let acks = Acks::One;
    let timeout = Span::millis(30_000);
    let request = ProduceRequest {
        acks,
        timeout,
        batches: vec![ProduceBatch { partition, records }],
        transactional_id: Default::default(),
        from_many: Default::default(),
    };
    harness.send(PRODUCER, B1, Message::ProduceRequest(request));
    harness.acks()[0].0
}

/// Source: `ProducerAppendInfo.checkProducerEpoch`.
#[test]
fn a_stale_producer_epoch_is_rejected() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    assert_eq!(produce_in_epoch(&mut harness, 1, 0), NONE);
    assert_eq!(produce_in_epoch(&mut harness, 0, 1), ErrorCode::InvalidProducerEpoch);
    let epoch = ProducerEpoch(0);
    let known = ProducerEpoch(1);
    let refused = Note::ProducerEpochRefused { partition: TP, producer_id: ProducerId(7), epoch, known };
    harness.assert_note(B1, refused);
    assert_eq!(harness.leo(B1), 1);
}

/// Source: `ProducerAppendInfo.checkSequence`.
#[test]
fn a_batch_with_a_sequence_gap_is_rejected() {
    let mut harness = Harness::new(&[1, 2], &[1]);
    assert_eq!(produce_in_epoch(&mut harness, 0, 0), NONE);
    assert_eq!(produce_in_epoch(&mut harness, 0, 2), ErrorCode::OutOfOrderSequenceNumber);
    let refused = Note::OutOfOrderSequence {
        partition: TP,
        producer_id: ProducerId(7),
        epoch: ProducerEpoch(0),
        sequence: Sequence(2),
        expected: Sequence(1),
    };
    harness.assert_note(B1, refused);
}
