//! P10, P11, C1 to C7: the responses that clients receive and the records that they read.

use super::harness::{Harness, ORDERS, broker};
use kraftscope_core::client::subscription::Consumed;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::sim::Delivered;
use kraftscope_core::wire::ErrorCode;

const PRODUCER: NodeId = NodeId::producer(1);
const CONSUMER: NodeId = NodeId::consumer(1);
const FIRST: u32 = 4_000_000;

fn sent(attempt: u32) -> Note {
    let first = FIRST;
    let count = 1;
    let leader = broker(1);
    let acks = Acks::All;
    Note::BatchSent { partition: ORDERS, first, count, leader, attempt, acks }
}

fn acknowledged(base: Offset) -> Note {
    Note::ProduceAcknowledged { partition: ORDERS, base, first: FIRST, count: 1 }
}

fn answer() -> Option<Delivered> {
    Some(Delivered { from: broker(1), api: "Produce", request: false })
}

/// Delivers these records to the consumer.
fn consume(harness: &mut Harness, records: Vec<Consumed>) -> Vec<&'static str> {
    let from = records[0].offset;
    let to = records[records.len() - 1].offset.next();
    let Process::Consumer(consumer) = harness.process(CONSUMER) else { panic!("not a consumer") };
    consumer.last_step = records;
    harness.look(CONSUMER, vec![Note::RecordsConsumed { partition: ORDERS, from, to }])
}

/// The leader's record at `offset`.
fn entry(harness: &mut Harness, offset: Offset) -> Consumed {
    let entry = *harness.log(1).log.get(offset).expect("the offset is in the log");
    Consumed { partition: ORDERS, offset, epoch: entry.epoch, record: entry.body }
}

/// Source: Jepsen.
#[test]
fn p10_detects_an_acknowledgement_without_an_append() {
    let mut harness = Harness::new();
    assert!(harness.look(PRODUCER, vec![sent(1)]).is_empty());
    assert_eq!(harness.look_at(PRODUCER, vec![acknowledged(Offset(2))], answer()), ["P10"]);
}

/// Source: Jepsen.
#[test]
fn p11_detects_an_acknowledgement_after_a_failure() {
    let mut harness = Harness::new();
    let failed = Note::ProduceFailed {
        partition: ORDERS,
        error: ErrorCode::NotLeaderOrFollower,
        first: FIRST,
        count: 1,
    };
    assert!(harness.look(PRODUCER, vec![sent(1), failed]).is_empty());
    let broken = harness.look_at(PRODUCER, vec![acknowledged(Offset(2))], answer());
    assert!(broken.contains(&"P11"), "{broken:?}");
}

/// Source: Jepsen.
#[test]
fn p11_detects_a_failure_after_an_acknowledgement() {
    let mut harness = Harness::new();
    let failed = Note::ProduceFailed {
        partition: ORDERS,
        error: ErrorCode::NotEnoughReplicas,
        first: FIRST,
        count: 1,
    };
    harness.look_at(PRODUCER, vec![sent(1), acknowledged(Offset(2))], answer());
    assert_eq!(harness.look(PRODUCER, vec![failed]), ["P11"]);
}

/// Source: Jepsen, G1a.
#[test]
fn c2_detects_a_read_of_a_record_that_was_never_written() {
    let mut harness = Harness::new();
    let offset = harness.append(1, FIRST);
    harness.copy(1).hw = offset.next();
    harness.look(broker(1), vec![]);
    let error = ErrorCode::NotEnoughReplicas;
    let first = FIRST;
    let count = 1;
    harness.look(NodeId::producer(7), vec![]);
    let producer = NodeId::producer(1);
    harness.look(producer, vec![sent(1), Note::ProduceFailed { partition: ORDERS, error, first, count }]);
    let mut read = entry(&mut harness, offset);
    read.record.producer = producer;
    let broken = consume(&mut harness, vec![read]);
    assert!(broken.contains(&"C2"), "{broken:?}");
}

/// Source: Jepsen, inconsistent offsets.
#[test]
fn c3_detects_a_different_record_at_a_known_offset() {
    let mut harness = Harness::new();
    let mut read = entry(&mut harness, Offset(1));
    read.record.value += 1;
    let broken = consume(&mut harness, vec![read]);
    assert!(broken.contains(&"C3"), "{broken:?}");
}

/// Source: Jepsen, poll-skip.
#[test]
fn c5_detects_a_consumer_that_skips_a_record() {
    let mut harness = Harness::new();
    let first = entry(&mut harness, Offset(0));
    let third = entry(&mut harness, Offset(2));
    let reset = Note::PositionReset { partition: ORDERS, from: Offset(0), to: Offset(0) };
    harness.look(CONSUMER, vec![reset]);
    assert_eq!(consume(&mut harness, vec![first, third]), ["C5"]);
}

/// Source: Jepsen.
#[test]
fn c7_detects_a_read_above_the_high_watermark() {
    let mut harness = Harness::new();
    let offset = harness.append(1, 0);
    let read = entry(&mut harness, offset);
    assert_eq!(consume(&mut harness, vec![read]), ["C7"]);
}

/// Source: KIP-207.
#[test]
fn s14_detects_a_consumer_that_is_forced_to_rewind() {
    let mut harness = Harness::new();
    let reset = Note::PositionReset { partition: ORDERS, from: Offset(3), to: Offset(1) };
    assert_eq!(harness.look(CONSUMER, vec![reset]), ["S14"]);
}

/// Source: Jepsen, nonmonotonic-poll.
#[test]
fn c5_detects_a_consumer_that_rewinds_silently() {
    let mut harness = Harness::new();
    let first = entry(&mut harness, Offset(0));
    let second = entry(&mut harness, Offset(1));
    harness.look(CONSUMER, vec![Note::PositionReset { partition: ORDERS, from: Offset(0), to: Offset(0) }]);
    assert_eq!(consume(&mut harness, vec![first, second, first]), ["C5"]);
}
