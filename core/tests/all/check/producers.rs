//! C4 and C6: the guarantees of an idempotent producer.

use super::harness::{Harness, broker};
use kraftscope_core::check::{InvariantId, State, VoidReason};
use kraftscope_core::id::Offset;
use kraftscope_core::record::Record;
use kraftscope_core::sequence::{BatchHeader, ProducerEpoch};
use kraftscope_core::time::Time;

/// Commits a copy of the last record and returns the violated invariants.
fn commit_like_the_last(harness: &mut Harness, change: impl FnOnce(&mut Record)) -> Vec<&'static str> {
    let log = harness.log(1);
    let last = Offset(log.leo().0 - 1);
    let mut entry = *log.log.get(last).expect("the offset is in the log");
    change(&mut entry.body);
    let offset = log.append(entry, Time::ZERO);
    harness.copy(1).hw = offset.next();
    harness.look(broker(1), vec![])
}

/// Source: Jepsen, duplicate; KIP-98.
#[test]
fn c4_detects_a_record_that_is_committed_twice() {
    let broken = commit_like_the_last(&mut Harness::new(), |_| {});
    assert!(broken.contains(&"C4") && !broken.contains(&"C6"), "{broken:?}");
}

/// Source: Jepsen, nonmonotonic-send; KAFKA-5494.
#[test]
fn c6_detects_reordered_records() {
    let mut harness = Harness::new();
    commit_like_the_last(&mut harness, |record| record.value += 100_000);
    let broken = commit_like_the_last(&mut harness, |record| record.value -= 50_000);
    assert!(broken.contains(&"C6") && !broken.contains(&"C4"), "{broken:?}");
}

/// Source: `TransactionManager.bumpIdempotentProducerEpoch`: batches whose outcome is unknown get new sequence numbers.
#[test]
fn a_record_may_be_written_again_in_a_new_producer_epoch() {
    let broken = commit_like_the_last(&mut Harness::new(), |record| record.stamp.epoch = ProducerEpoch(1));
    assert!(!broken.contains(&"C4") && !broken.contains(&"C6"), "{broken:?}");
}

/// Source: KIP-98: there are no guarantees without a producer id.
#[test]
fn a_non_idempotent_producer_may_write_duplicates() {
    let mut harness = Harness::new();
    commit_like_the_last(&mut harness, |record| record.stamp = BatchHeader::NONE);
    let broken = commit_like_the_last(&mut harness, |record| record.stamp = BatchHeader::NONE);
    assert!(!broken.contains(&"C4"), "{broken:?}");
}

/// Source: KIP-679: acks=1 turns idempotence off.
#[test]
fn idempotence_invariants_are_skipped_without_an_idempotent_producer() {
    let harness = Harness::with_acks_one();
    let state = harness.checker.state(InvariantId::C4 as u32);
    assert_eq!(state, Some(State::NotApplicable { why: VoidReason::NoIdempotence }));
}
