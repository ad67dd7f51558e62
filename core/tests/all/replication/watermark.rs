//! The high watermark: what holds it back, when it advances, and when it must not.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{BrokerEpoch, NodeList, Offset};
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::record::{MetadataRecord, PartitionChange, TopicConfig};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Fetcher};

fn list(brokers: &[u16]) -> NodeList {
    NodeList::brokers(brokers)
}

fn min_isr(min_insync_replicas: u32) -> Settings {
    Settings { min_insync_replicas, ..Settings::default() }
}

/// Source: Partition.maybeIncrementLeaderHW (3.4, rule 2).
#[test]
fn the_high_watermark_is_the_lowest_log_end_in_the_isr() {
    let mut network = Network::new(&[1, 2, 3], &[1]);
    network.produce(B1, Acks::One, 10);
    network.fetch_as(B2, B1, 8, Some(0));
    assert_eq!(network.hw(B1), 0);
    network.fetch_as(B3, B1, 6, Some(0));
    assert_eq!(network.hw(B1), 6);
    network.fetch_as(B3, B1, 10, Some(0));
    assert_eq!(network.hw(B1), 8);
    let note =
        Note::HighWatermarkAdvanced { partition: TP, from: Offset(6), to: Offset(8), isr: list(&[1, 2, 3]) };
    network.assert_note(B1, note);
}

/// Source: 3.4, rule 3: an unknown log end offset holds back the high watermark.
#[test]
fn a_member_that_has_not_fetched_blocks_the_high_watermark() {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::One, 3);
    assert_eq!(network.hw(B1), 0);
}

/// Source: Partition.appendRecordsToLeader: "we may need to increment high watermark since ISR could be down to 1".
#[test]
fn a_lone_leader_commits_at_once() {
    let mut network = Network::with(Settings::default(), &[1, 2], &[1], &[1]);
    network.produce(B1, Acks::One, 3);
    assert_eq!(network.hw(B1), 3);
}

/// Source: UnifiedLog.maybeIncrementHighWatermark: only if larger.
#[test]
fn a_leaders_high_watermark_never_decreases() {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::One, 10);
    network.fetch_as(B2, B1, 10, Some(0));
    network.fetch_as(B2, B1, 4, Some(0));
    assert_eq!(network.follower(B1, B2).leo, Some(Offset(4)));
    assert_eq!(network.hw(B1), 10);
}

/// Source: PendingShrinkIsr, PartitionTest.testMaybeShrinkIsr.
#[test]
fn an_unconfirmed_isr_shrink_does_not_advance_the_high_watermark() {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::One, 1);
    network.advance(Span::secs(46));
    let (correlation, request) = network.proposals()[0].clone();
    assert_eq!(request.partitions[0].new_isr, [(B1, Some(BrokerEpoch(11)))]);
    network.produce(B1, Acks::One, 1);
    assert_eq!(network.hw(B1), 0);
    network.refuse(B1, correlation, ErrorCode::IneligibleReplica);
    assert_eq!(network.hw(B1), 0);
    network.advance(Span::secs(15));
    let (correlation, _) = network.proposals()[0].clone();
    network.accept(B1, correlation, &[1], 1);
    assert_eq!(network.hw(B1), 2);
}

/// Source: shouldWaitForReplicaToJoinIsr (3.4, rule 2).
#[test]
fn a_busy_leader_waits_for_an_eligible_replica_that_recently_caught_up() {
    let mut network = Network::with(Settings::default(), &[1, 2, 3], &[1, 3], &[1]);
    network.produce(B1, Acks::One, 10);
    network.fetch_as(B2, B1, 10, Some(0));
    let (correlation, _) = network.proposals()[0].clone();
    network.refuse(B1, correlation, ErrorCode::IneligibleReplica);
    network.produce(B1, Acks::One, 5);
    network.fetch_as(B3, B1, 15, Some(0));
    assert_eq!(network.hw(B1), 10);
    network.now += Span::millis(30_001);
    network.produce(B1, Acks::One, 1);
    assert_eq!(network.hw(B1), 15);
}

/// Source: shouldWaitForReplicaToJoinIsr: caught up and eligible.
#[test]
fn the_leader_does_not_wait_for_an_ineligible_replica() {
    let mut network = Network::with(Settings::default(), &[1, 2], &[1], &[1]);
    network.image.brokers.get_mut(&B2).unwrap().fenced = true;
    network.publish();
    network.fetch_as(B2, B1, 0, None);
    network.produce(B1, Acks::One, 5);
    assert_eq!(network.hw(B1), 5);
}

/// Source: PartitionTest.testHighWatermarkAdvanceShouldNotAdvanceWhenUnderMinISR, KIP-966.
#[test]
fn below_min_isr_the_high_watermark_freezes_and_emits_one_note() {
    let mut network = Network::with(min_isr(2), &[1, 2, 3], &[1], &[1]);
    network.produce(B1, Acks::One, 3);
    network.produce(B1, Acks::One, 3);
    assert_eq!(network.hw(B1), 0);
    let note = Note::HighWatermarkFrozen { partition: TP, isr: list(&[1]), min_isr: 2 };
    network.assert_note(B1, note);
    assert_eq!(network.count_notes(B1, |note| matches!(note, Note::HighWatermarkFrozen { .. })), 1);
}

/// Source: Partition.handleAlterPartitionUpdate: the high watermark is re-evaluated.
#[test]
fn the_high_watermark_thaws_when_the_isr_is_large_enough_and_can_freeze_again() {
    let mut network = Network::with(min_isr(2), &[1, 2, 3], &[1], &[1]);
    network.produce(B1, Acks::One, 3);
    network.fetch_as(B2, B1, 3, Some(0));
    let (correlation, _) = network.proposals()[0].clone();
    assert_eq!(network.hw(B1), 0);
    network.accept(B1, correlation, &[1, 2], 1);
    assert_eq!(network.hw(B1), 3);
    let isr = Some(list(&[1]));
    network.decide(PartitionChange::default());
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    network.now += Span::secs(60);
    network.produce(B1, Acks::One, 1);
    assert_eq!(network.hw(B1), 3);
    assert_eq!(network.count_notes(B1, |note| matches!(note, Note::HighWatermarkFrozen { .. })), 2);
}

/// Source: Partition.effectiveMinIsr (3.7): capped by the replication factor; the topic override takes precedence.
#[test]
fn min_isr_comes_from_the_topic_and_is_capped_at_the_replica_count() {
    let mut capped = Network::with(min_isr(3), &[1], &[1], &[1]);
    capped.produce(B1, Acks::One, 1);
    assert_eq!(capped.hw(B1), 1);
    let mut of_topic = Network::with(min_isr(1), &[1, 2], &[1], &[1]);
    of_topic.image.apply(&MetadataRecord::Config {
        topic: Some(TP.topic),
        key: TopicConfig::MinInsyncReplicas,
        value: 2,
    });
    of_topic.publish();
    of_topic.produce(B1, Acks::One, 1);
    assert_eq!(of_topic.hw(B1), 0);
}

/// Source: ReplicaFetcherThread.processPartitionData: updateHighWatermark.
#[test]
fn a_follower_learns_the_high_watermark_with_a_later_fetch() {
    let mut network = Network::new(&[1, 2], &[1, 2]);
    network.settle();
    network.produce(B1, Acks::One, 1);
    network.settle();
    assert_eq!((network.leo(B2), network.hw(B1), network.hw(B2)), (1, 1, 0));
    network.advance(Span::millis(499));
    assert_eq!(network.hw(B2), 0);
    network.advance(Span::millis(1));
    assert_eq!(network.hw(B2), 1);
}

/// Source: UnifiedLog.updateHighWatermark: on a follower, the value is clamped to its own log and is not monotonic
/// (3.8).
#[test]
fn a_followers_high_watermark_stays_within_its_log_and_may_decrease() {
    let mut network = Network::new(&[1, 2], &[]);
    network.start(B1, disk_with(&[(0, 8)], 5));
    network.start(B2, disk_with(&[(0, 8)], 7));
    network.publish();
    assert_eq!((network.hw(B1), network.hw(B2)), (5, 7));
    network.produce(B1, Acks::One, 1);
    network.settle();
    assert_eq!(network.hw(B1), 9);
    network.advance(Span::millis(500));
    assert_eq!(network.hw(B2), 9);
    let mut down = Network::new(&[1, 2, 3], &[]);
    down.start(B1, disk_with(&[(0, 8)], 5));
    down.start(B2, disk_with(&[(0, 8)], 7));
    down.publish();
    down.advance(Span::millis(500));
    assert_eq!((down.hw(B1), down.hw(B2)), (5, 5));
}

/// Source: ReplicaManager.checkpointHighWatermarks; a crash keeps only the checkpoint.
#[test]
fn after_a_crash_a_replica_has_the_checkpointed_high_watermark() {
    let mut network = Network::with(Settings::default(), &[1], &[1], &[1]);
    network.produce(B1, Acks::One, 3);
    network.advance(Span::secs(5));
    assert_eq!(network.timer(B1, Timer::HwCheckpoint), Some(Span::secs(5)));
    network.produce(B1, Acks::One, 3);
    network.crash(B1, kraftscope_core::node::Loss::Nothing);
    assert_eq!(network.disk(B1).checkpointed_hw, Offset(3));
    network.elect(None, &[1]);
    network.restart(B1);
    assert_eq!((network.hw(B1), network.leo(B1)), (3, 6));
}

/// Source: Partition.fetchOffsetForTimestamp, KIP-207 (S14).
#[test]
fn consumers_cannot_list_the_log_end_while_the_high_watermark_is_below_the_epoch_start() {
    use kraftscope_core::wire::{ListOffsetsRequest, Message, OffsetSpec};
    let mut network = Network::new(&[1, 2], &[]);
    network.start(B1, disk_with(&[(0, 6)], 3));
    network.publish();
    let ask = |network: &mut Network, fetcher, offset| {
        let request = ListOffsetsRequest { fetcher, partition: TP, current_leader_epoch: None, offset };
        network.send(CONSUMER, B1, Message::ListOffsetsRequest(request));
        match network.outside.pop().unwrap().message {
            Message::ListOffsetsResponse(response) => (response.error, response.offset.0),
            other => panic!("{other:?}"),
        }
    };
    let none = ErrorCode::None;
    let latest = OffsetSpec::Latest;
    assert_eq!(ask(&mut network, Fetcher::Consumer, latest), (ErrorCode::OffsetNotAvailable, 0));
    assert_eq!(ask(&mut network, Fetcher::Consumer, OffsetSpec::Earliest), (none, 0));
    assert_eq!(ask(&mut network, Fetcher::Replica(B2, None), latest), (none, 6));
    network.produce(B1, Acks::One, 2);
    network.fetch_as(B2, B1, 7, Some(0));
    assert_eq!(ask(&mut network, Fetcher::Consumer, latest), (none, 7));
}
