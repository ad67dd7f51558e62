//! Produce: acks, errors, and the purgatory for requests that wait for the ISR.

use super::network::*;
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
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::Zero, 2);
    assert!(network.outside.is_empty());
    assert_eq!(network.log(B1), [(0, 0), (0, 1)]);
}

/// Source: ReplicaManager.appendRecords (3.7).
#[test]
fn acks_1_is_answered_after_the_leaders_append() {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::One, 2);
    network.produce(B1, Acks::One, 3);
    assert_eq!(network.acks(), [(NONE, Some(0)), (NONE, Some(2))]);
    assert_eq!(network.hw(B1), 0);
    let note = Note::RecordsAppended { partition: TP, base: Offset(2), count: 3, epoch: LeaderEpoch(0) };
    network.assert_note(B1, note);
}

/// Source: DelayedProduce, checkEnoughReplicasReachOffset (3.7).
#[test]
fn acks_all_is_answered_when_the_high_watermark_has_passed_the_batch() {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::All, 3);
    assert_eq!(network.timer(B1, Timer::DelayedProduce(0)), Some(Span::secs(30)));
    network.fetch_as(B2, B1, 2, Some(0));
    assert!(network.acks().is_empty());
    network.fetch_as(B2, B1, 3, Some(0));
    assert_eq!(network.acks(), [(NONE, Some(0))]);
    assert_eq!(network.timer(B1, Timer::DelayedProduce(0)), None);
}

/// Source: ReplicaManager.appendRecords: tryCompleteElseWatch.
#[test]
fn acks_all_with_an_isr_of_one_is_answered_at_once() {
    let mut network = Network::with(Settings::default(), &[1, 2], &[1], &[1]);
    network.produce(B1, Acks::All, 3);
    assert_eq!(network.acks(), [(NONE, Some(0))]);
    assert_eq!(network.timer(B1, Timer::DelayedProduce(0)), None);
}

/// Source: Partition.appendRecordsToLeader: the check uses the committed ISR, and nothing is appended.
#[test]
fn acks_all_below_min_isr_is_rejected_before_the_append() {
    let mut network = Network::with(min_isr(2, true), &[1, 2], &[1], &[1]);
    network.fetch_as(B2, B1, 0, None);
    assert_eq!(network.maximal_isr(B1), NodeList::brokers(&[1, 2]));
    network.produce(B1, Acks::All, 3);
    assert_eq!(network.acks(), [(ErrorCode::NotEnoughReplicas, None)]);
    assert_eq!(network.leo(B1), 0);
    let note =
        Note::ProduceRefused { partition: TP, producer: PRODUCER, error: ErrorCode::NotEnoughReplicas };
    network.assert_note(B1, note);
}

/// Source: 3.7, KIP-966: with strict min ISR the high watermark does not advance, so the request times out.
#[test]
fn with_strict_min_isr_a_produce_times_out_after_an_isr_shrink_and_its_records_stay() {
    let mut network = Network::with(min_isr(2, true), &[1, 2], &[1, 2], &[1]);
    network.produce(B1, Acks::All, 3);
    let isr = Some(NodeList::brokers(&[1]));
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    network.advance(Span::millis(29_999));
    assert!(network.acks().is_empty());
    network.advance(Span::millis(1));
    assert_eq!(network.acks(), [(ErrorCode::RequestTimedOut, Some(0))]);
    assert_eq!(network.leo(B1), 3);
    network.assert_note(
        B1,
        Note::ProduceTimedOut { partition: TP, producer: PRODUCER, waiting_for: Offset(3), hw: Offset(0) },
    );
}

/// Source: checkEnoughReplicasReachOffset: this check uses the maximal ISR.
#[test]
fn a_pending_isr_member_counts_towards_min_isr_after_the_append() {
    let mut network = Network::with(min_isr(2, false), &[1, 2, 3], &[1, 2], &[1]);
    network.fetch_as(B3, B1, 0, None);
    let (correlation, _) = network.proposals()[0].clone();
    network.refuse(B1, correlation, ErrorCode::IneligibleReplica);
    network.produce(B1, Acks::All, 1);
    let isr = Some(NodeList::brokers(&[1]));
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    assert_eq!((network.hw(B1), network.acks().len()), (0, 0));
    network.fetch_as(B3, B1, 1, Some(0));
    assert_eq!((network.isr(B1).len(), network.maximal_isr(B1).len()), (1, 2));
    assert_eq!(network.acks(), [(NONE, Some(0))]);
}

/// Source: DelayedProduce, completeDelayedOperationsWhenNotPartitionLeader (3.7), KIP-951.
#[test]
fn a_leader_that_steps_down_fails_pending_produces_and_names_the_new_leader() {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::All, 1);
    network.elect(Some(B2), &[1, 2]);
    let result = network.results()[0];
    assert_eq!(result.error, ErrorCode::NotLeaderOrFollower);
    assert_eq!(result.current_leader, Some(LeaderHint { leader: B2, leader_epoch: LeaderEpoch(1) }));
    assert_eq!(network.timer(B1, Timer::DelayedProduce(0)), None);
    assert_eq!(network.leo(B1), 1);
}

/// Source: Partition.appendRecordsToLeader; KafkaApis.handleProduceRequest.
#[test]
fn a_misdirected_produce_is_rejected_with_kafkas_error() {
    let mut network = Network::new(&[1, 2], &[1, 2]);
    network.produce(B2, Acks::One, 1);
    let result = network.results()[0];
    assert_eq!(result.error, ErrorCode::NotLeaderOrFollower);
    assert_eq!(result.current_leader, Some(LeaderHint { leader: B1, leader_epoch: LeaderEpoch(0) }));
    let unknown = TopicPartition { topic: TopicId(9), partition: 0 };
    let batches = vec![network.batch(TP1, 1), network.batch(unknown, 1)];
    let request = ProduceRequest {
        acks: Acks::All,
        timeout: Span::secs(30),
        batches,
        transactional_id: Default::default(),
        from_many: Default::default(),
    };
    network.send(PRODUCER, B1, Message::ProduceRequest(request));
    let unknown = [(ErrorCode::UnknownTopicOrPartition, None), (ErrorCode::UnknownTopicId, None)];
    assert_eq!(network.acks(), unknown);
}

/// Source: DelayedProduce: a single response is sent once every partition in the request has a result.
#[test]
fn a_multi_partition_request_gets_one_response_when_all_partitions_complete() {
    let mut network = Network::new(&[1, 2], &[1]);
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    network.image.partitions.insert(TP1, second);
    network.publish();
    let batches = vec![network.batch(TP, 1), network.batch(TP1, 2)];
    let request = ProduceRequest {
        acks: Acks::All,
        timeout: Span::secs(30),
        batches,
        transactional_id: Default::default(),
        from_many: Default::default(),
    };
    network.send(PRODUCER, B1, Message::ProduceRequest(request));
    assert!(network.acks().is_empty());
    network.fetch_as(B2, B1, 1, Some(0));
    assert_eq!(network.acks(), [(NONE, Some(0)), (NONE, Some(0))]);
}

/// Source: DelayedProduce: completed partitions keep their results when the others time out.
#[test]
fn a_timeout_affects_only_the_pending_partitions() {
    let mut network = Network::new(&[1, 2], &[1]);
    let second = PartitionRegistration::new(NodeList::brokers(&[1, 2]), NodeList::brokers(&[1]));
    network.image.partitions.insert(TP1, second);
    network.publish();
    let batches = vec![network.batch(TP, 1), network.batch(TP1, 2)];
    let request = ProduceRequest {
        acks: Acks::All,
        timeout: Span::secs(3),
        batches,
        transactional_id: Default::default(),
        from_many: Default::default(),
    };
    network.send(PRODUCER, B1, Message::ProduceRequest(request));
    network.advance(Span::secs(3));
    assert_eq!(network.acks(), [(ErrorCode::RequestTimedOut, Some(0)), (NONE, Some(0))]);
}

/// Source: the broker's side of a closed connection.
#[test]
fn a_disconnected_producer_gets_no_response() {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::All, 1);
    network.disconnect(B1, PRODUCER);
    assert_eq!(network.timer(B1, Timer::DelayedProduce(0)), None);
    network.fetch_as(B2, B1, 1, Some(0));
    assert!(network.acks().is_empty());
    assert_eq!(network.hw(B1), 1);
}

/// Produces one record of producer 7 with this epoch and sequence number.
fn produce_in_epoch(network: &mut Network, epoch: u16, sequence: u32) -> ErrorCode {
    let producer = ProducerIdAndEpoch { producer_id: ProducerId(7), epoch: ProducerEpoch(epoch) };
    let ProduceBatch { partition, records } = network.batch(TP, 1);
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
    network.send(PRODUCER, B1, Message::ProduceRequest(request));
    network.acks()[0].0
}

/// Source: `ProducerAppendInfo.checkProducerEpoch`.
#[test]
fn a_stale_producer_epoch_is_rejected() {
    let mut network = Network::new(&[1, 2], &[1]);
    assert_eq!(produce_in_epoch(&mut network, 1, 0), NONE);
    assert_eq!(produce_in_epoch(&mut network, 0, 1), ErrorCode::InvalidProducerEpoch);
    let epoch = ProducerEpoch(0);
    let known = ProducerEpoch(1);
    let refused = Note::ProducerEpochRefused { partition: TP, producer_id: ProducerId(7), epoch, known };
    network.assert_note(B1, refused);
    assert_eq!(network.leo(B1), 1);
}

/// Source: `ProducerAppendInfo.checkSequence`.
#[test]
fn a_batch_with_a_sequence_gap_is_rejected() {
    let mut network = Network::new(&[1, 2], &[1]);
    assert_eq!(produce_in_epoch(&mut network, 0, 0), NONE);
    assert_eq!(produce_in_epoch(&mut network, 0, 2), ErrorCode::OutOfOrderSequenceNumber);
    let refused = Note::OutOfOrderSequence {
        partition: TP,
        producer_id: ProducerId(7),
        epoch: ProducerEpoch(0),
        sequence: Sequence(2),
        expected: Sequence(1),
    };
    network.assert_note(B1, refused);
}
