//! L8, L9, C15: records that the log cleaner must not remove.

use super::harness::{Harness, ORDERS, broker};
use kraftscope_core::client::subscription::Consumed;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::segments::Segments;
use kraftscope_core::time::Time;
use kraftscope_core::world::genesis::Genesis;
use std::sync::Arc;

const CONSUMER: NodeId = NodeId::consumer(1);

/// A cluster with one partition in which several keys each occur more than once.
fn several_keys() -> Harness {
    let mut genesis = Genesis::default();
    genesis.topics[0].partitions = 1;
    Harness::of(genesis)
}

/// Modifies the segments of broker 1's replica and runs the checker.
fn with_segments(harness: &mut Harness, change: impl FnOnce(&mut Segments)) -> Vec<&'static str> {
    let log = harness.log(1);
    let mut segments = Segments::of(log.log.start(), log.leo(), Time::ZERO);
    change(&mut segments);
    log.segments = Some(Arc::new(segments));
    harness.look(broker(1), vec![])
}

/// The offsets of a superseded record and of the last record for a key. More records follow both.
fn replaced_and_last(harness: &mut Harness) -> (Offset, Offset) {
    let log = &harness.log(1).log;
    let keys: Vec<_> = log.iter(log.start(), log.end()).map(|(_, entry)| entry.body.key).collect();
    let comes_again = |at: usize| keys[at + 1..].contains(&keys[at]);
    let find =
        |again| (0..keys.len() - 1).rev().find(|&at| comes_again(at) == again).expect("such a record exists");
    (Offset(find(true) as u64), Offset(find(false) as u64))
}

/// Source: KIP-58, `Cleaner.shouldRetainRecord`.
#[test]
fn l8_detects_that_the_last_value_of_a_key_is_gone() {
    let mut harness = several_keys();
    let (replaced, last) = replaced_and_last(&mut harness);
    assert!(with_segments(&mut harness, |segments| segments.remove(replaced)).is_empty());
    assert_eq!(with_segments(&mut harness, |segments| segments.remove(last)), ["L8"]);
}

/// Source: `LogCleanerManager.cleanableOffsets`: the active segment is always uncleanable.
#[test]
fn l9_detects_cleaning_in_the_active_segment() {
    let mut harness = several_keys();
    let end = harness.log(1).leo();
    let rolled = |segments: &mut Segments| segments.roll(end, Time::ZERO);
    assert!(
        with_segments(&mut harness, |segments| {
            rolled(segments);
            segments.cleaned(end, &[], 1);
        })
        .is_empty()
    );
    let mut harness = several_keys();
    assert_eq!(with_segments(&mut harness, |segments| segments.cleaned(end, &[], 1)), ["L9"]);
}

/// Source: KIP-58: "any consumer that reads from the beginning sees at least the final state of all records".
#[test]
fn c15_detects_a_reader_that_misses_the_last_value_of_a_key() {
    let mut harness = several_keys();
    let (replaced, last) = replaced_and_last(&mut harness);
    let mut reads_behind = |gap: Offset| {
        with_segments(&mut harness, |segments| segments.remove(gap));
        let offset = gap.next();
        let entry = *harness.log(1).log.get(offset).expect("later records exist");
        let epoch = entry.epoch;
        let record = entry.body;
        let Process::Consumer(consumer) = harness.process(CONSUMER) else { panic!("not a consumer") };
        consumer.last_step = vec![Consumed { partition: ORDERS, offset, epoch, record }];
        let reset = Note::PositionReset { partition: ORDERS, from: gap, to: gap };
        harness.look(
            CONSUMER,
            vec![reset, Note::RecordsConsumed { partition: ORDERS, from: gap, to: offset.next() }],
        )
    };
    assert!(reads_behind(replaced).is_empty());
    assert_eq!(reads_behind(last), ["C15"]);
}
