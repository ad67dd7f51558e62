//! T1 to T4: transactional guarantees.

use super::harness::{Harness, ORDERS, broker};
use kraftscope_core::client::TransactionalSpec;
use kraftscope_core::client::subscription::Consumed;
use kraftscope_core::config::IsolationLevel;
use kraftscope_core::id::{NodeId, Offset, Text};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::replication::producer_state::ProducerStateManager;
use kraftscope_core::sequence::{ProducerEpoch, ProducerId};
use kraftscope_core::world::genesis::Genesis;

const CONSUMER: NodeId = NodeId::consumer(1);

/// A cluster with a producer that commits every `records` records and a `read_committed` consumer.
fn harness(records: u32) -> Harness {
    let mut genesis = Genesis::default();
    let id = Text::new("billing").expect("short");
    genesis.producers[0].transactional = Some(TransactionalSpec { id, records });
    genesis.consumers[0].isolation = Some(IsolationLevel::ReadCommitted);
    Harness::of(genesis)
}

/// Delivers the record at `offset` to the consumer, which had already reached it.
fn reads(harness: &mut Harness, from: Offset, offset: Offset) -> Vec<&'static str> {
    let entry = *harness.log(1).log.get(offset).expect("the offset is in the log");
    let epoch = entry.epoch;
    let record = entry.body;
    let Process::Consumer(consumer) = harness.process(CONSUMER) else { panic!("not a consumer") };
    consumer.last_step = vec![Consumed { partition: ORDERS, offset, epoch, record }];
    let reset = Note::PositionReset { partition: ORDERS, from, to: from };
    harness.look(CONSUMER, vec![reset, Note::RecordsConsumed { partition: ORDERS, from, to: offset.next() }])
}

/// Source: KIP-98: "in read_committed mode, the consumer will return only … transactional messages which have been committed".
#[test]
fn t1_detects_a_read_from_an_open_transaction() {
    assert!(reads(&mut harness(4), Offset(0), Offset(0)).is_empty());
    assert_eq!(reads(&mut harness(1000), Offset(0), Offset(0)), ["T1"]);
}

/// Source: as above: a consumer sees all the records of a committed transaction, not just some.
#[test]
fn t1_detects_a_skipped_record_of_a_committed_transaction() {
    let broken = reads(&mut harness(4), Offset(0), Offset(1));
    assert!(broken.contains(&"T1"), "{broken:?}");
}

/// Source: `TransactionCoordinator.endTransaction`: the decision is logged before any leader is notified.
#[test]
fn t2_detects_a_marker_for_an_undecided_transaction() {
    let mut harness = harness(1000);
    let producer_id = ProducerId(0);
    let epoch = ProducerEpoch(0);
    let first = Offset(0);
    let offset = Offset(1);
    let end =
        Note::TransactionMarkerWritten { partition: ORDERS, producer_id, epoch, commit: true, first, offset };
    assert_eq!(harness.look(broker(1), vec![end]), ["T2"]);
}

/// Source: `UnifiedLog.lastStableOffset`, `ProducerStateManager.firstUnstableOffset`.
#[test]
fn t3_detects_a_replica_that_has_forgotten_an_open_transaction() {
    let mut harness = harness(1000);
    assert!(harness.look(broker(1), vec![]).is_empty());
    harness.log(1).producers = ProducerStateManager::default();
    // The checker inspects only replicas that have changed.
    harness.copy(1).partition_epoch = harness.copy(1).partition_epoch.next();
    let broken = harness.look(broker(1), vec![]);
    assert!(broken.contains(&"T3"), "{broken:?}");
}

/// Source: KIP-890, "hanging transactions".
#[test]
fn t4_detects_a_transaction_unknown_to_any_coordinator() {
    let mut harness = harness(1000);
    let opened = |producer_id| {
        let epoch = ProducerEpoch(0);
        let offset = Offset(0);
        Note::TransactionOpened { partition: ORDERS, producer_id, epoch, offset }
    };
    assert!(harness.look(broker(1), vec![opened(ProducerId(0))]).is_empty());
    assert_eq!(harness.look(broker(1), vec![opened(ProducerId(77))]), ["T4"]);
}
