//! The events that do and do not complete a parked fetch.

use super::network::*;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeList, TopicId, TopicPartition};
use kraftscope_core::node::Timer;
use kraftscope_core::record::{PartitionChange, PartitionRegistration};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, FetchPartition, FetchRequest, Fetcher, Message};

/// Leader 1 with two committed records and a fetch from follower 2 parked at the log end.
fn parked() -> Network {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::One, 2);
    network.fetch_as(B2, B1, 2, Some(0));
    assert_eq!(network.answers(), []);
    network
}

/// Source: DelayedFetch, case G (3.8).
#[test]
fn new_records_wake_a_parked_follower() {
    let mut network = parked();
    assert_eq!(network.timer(B1, Timer::DelayedFetch(0)), Some(Span::millis(500)));
    network.produce(B1, Acks::One, 1);
    assert_eq!(network.answers(), [Answer::Records(vec![2], 2)]);
    assert_eq!(network.timer(B1, Timer::DelayedFetch(0)), None);
}

/// Source: DelayedOperation.onExpiration (3.8).
#[test]
fn a_parked_fetch_completes_after_its_max_wait() {
    let mut network = parked();
    network.advance(Span::millis(499));
    assert_eq!(network.answers(), []);
    network.advance(Span::millis(1));
    assert_eq!(network.answers(), [Answer::Records(vec![], 2)]);
}

/// Source: DelayedFetch: there is no case for the high watermark.
#[test]
fn a_high_watermark_advance_wakes_consumers_but_not_followers() {
    let mut network = Network::new(&[1, 2], &[1]);
    let asked = network.ask(TP, 0, None);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![asked]);
    network.produce(B1, Acks::One, 2);
    assert_eq!(network.answers(), []);
    network.fetch_as(B2, B1, 2, Some(0));
    assert_eq!(network.hw(B1), 2);
    assert_eq!(network.answers(), [Answer::Records(vec![0, 1], 2)]);
    assert_eq!(network.brokers[&B1].manager.delayed_fetches().iter().count(), 1);
}

/// Source: DelayedFetch, case A (3.8).
#[test]
fn a_leader_that_steps_down_wakes_parked_fetches() {
    let mut network = parked();
    network.elect(Some(B2), &[1, 2]);
    assert_eq!(network.answers(), [Answer::Error(ErrorCode::FencedLeaderEpoch)]);
}

/// Source: DelayedFetch, case C.
#[test]
fn removing_a_replica_wakes_parked_fetches() {
    let mut network = parked();
    let replicas = Some(NodeList::brokers(&[2]));
    let isr = Some(NodeList::brokers(&[2]));
    network.change(PartitionChange { replicas, isr, leader: Some(Some(B2)), ..PartitionChange::default() });
    assert_eq!(network.answers(), [Answer::Error(ErrorCode::NotLeaderOrFollower)]);
    assert!(network.brokers[&B1].manager.disk.replicas.is_empty());
}

/// Source: DelayedFetch, case E: checked whenever something happens to the partition.
#[test]
fn a_parked_fetch_with_an_old_epoch_is_fenced_when_it_is_rechecked() {
    let mut network = parked();
    network.elect(Some(B1), &[1, 2]);
    network.produce(B1, Acks::One, 1);
    assert_eq!(network.answers(), [Answer::Error(ErrorCode::FencedLeaderEpoch)]);
}

/// Source: `fetch.min.bytes`, counted in records here.
#[test]
fn a_fetch_waits_for_its_minimum_number_of_records() {
    let mut network = parked();
    let request = FetchRequest {
        fetcher: Fetcher::Consumer,
        max_wait: Span::millis(500),
        min_records: 3,
        max_bytes: u32::MAX,
        rack: None,
        partitions: vec![network.ask(TP, 0, None)],
    };
    network.send(CONSUMER, B1, Message::FetchRequest(request));
    assert_eq!(network.answers(), []);
    network.produce(B1, Acks::One, 1);
    network.fetched();
    network.fetch_as(B2, B1, 3, Some(0));
    assert_eq!(network.answers(), [Answer::Records(vec![0, 1, 2], 3)]);
}

/// Source: ReplicaManager.fetchMessages: fetchMaxWait of zero.
#[test]
fn a_fetch_without_a_max_wait_completes_immediately() {
    let mut network = parked();
    let request = FetchRequest {
        fetcher: Fetcher::Consumer,
        max_wait: Span::ZERO,
        min_records: 1,
        max_bytes: u32::MAX,
        rack: None,
        partitions: vec![network.ask(TP, 2, None)],
    };
    network.send(CONSUMER, B1, Message::FetchRequest(request));
    assert_eq!(network.answers(), [Answer::Records(vec![], 2)]);
}

/// Source: ReplicaManager.fetchMessages: errorReadingData; KafkaApis: unknown partitions do not count as read errors.
#[test]
fn a_partition_error_completes_the_fetch_but_an_unknown_partition_waits_with_the_rest() {
    let mut network = parked();
    let elsewhere = PartitionRegistration::new(NodeList::brokers(&[3]), NodeList::brokers(&[3]));
    network.image.partitions.insert(TP1, elsewhere);
    network.publish();
    let idle = network.ask(TP, 2, Some(0));
    let foreign = network.ask(TP1, 0, None);
    let unknown = FetchPartition { partition: TopicPartition { topic: TopicId(0), partition: 7 }, ..foreign };
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![idle, unknown]);
    assert_eq!(network.answers(), []);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![idle, foreign]);
    let at_once = [Answer::Records(vec![], 2), Answer::Error(ErrorCode::NotLeaderOrFollower)];
    assert_eq!(network.answers(), at_once);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![unknown]);
    assert_eq!(network.answers(), [Answer::Error(ErrorCode::UnknownTopicOrPartition)]);
}

/// Source: ReplicaManager.readFromLog(readFromPurgatory = true): the follower's state was recorded when the fetch
/// arrived.
#[test]
fn completing_a_parked_fetch_does_not_count_as_a_second_fetch() {
    let mut network = parked();
    let arrived = network.now;
    network.advance(Span::millis(500));
    assert_eq!(network.follower(B1, B2).last_fetch, Some(arrived));
    assert_eq!(network.follower(B1, B2).last_caught_up, Some(arrived));
}

/// Source: the leader's side of a closed connection.
#[test]
fn a_disconnect_drops_the_parked_fetch_and_frees_its_slot() {
    let mut network = parked();
    network.disconnect(B1, B2);
    assert_eq!(network.timer(B1, Timer::DelayedFetch(0)), None);
    network.fetch_as(B2, B1, 2, Some(0));
    assert_eq!(network.timer(B1, Timer::DelayedFetch(0)), Some(Span::millis(500)));
    assert_eq!(network.brokers[&B1].manager.delayed_fetches().iter().count(), 1);
}
