//! How a leader initializes its epoch, tracks its followers and validates fetches.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{LeaderEpoch, NodeList, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::record::PartitionChange;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, FetchPartition, Fetcher, LeaderHint};

fn no_epoch(asked: FetchPartition) -> FetchPartition {
    FetchPartition { current_leader_epoch: None, ..asked }
}

fn in_epoch(epoch: u32, asked: FetchPartition) -> FetchPartition {
    FetchPartition { current_leader_epoch: Some(LeaderEpoch(epoch)), ..asked }
}

/// A leader (1) with ten records from epoch 0 and a mock follower (2), both in sync.
fn leader_with_ten() -> Network {
    let mut network = Network::new(&[1, 2], &[1]);
    network.produce(B1, Acks::One, 10);
    network
}

/// Broker 1 leads epoch 8. Its log has two records from epoch 0 and two from epoch 5.
fn leader_of_epoch_8() -> Network {
    let mut network = Network::new(&[1, 2], &[]);
    let registration = network.image.partitions.get_mut(&TP).unwrap();
    registration.leader_epoch = LeaderEpoch(8);
    network.start(B1, disk_with(&[(0, 2), (5, 2)], 3));
    network.publish();
    network
}

/// Source: Partition.makeLeader (3.3).
#[test]
fn a_new_leader_starts_from_its_own_high_watermark_with_unknown_follower_log_ends() {
    let network = leader_of_epoch_8();
    assert_eq!(network.hw(B1), 3);
    assert_eq!(network.leader(B1).epoch_start, Offset(4));
    assert_eq!(network.follower(B1, B2).leo, None);
    assert_eq!(network.follower(B1, B2).last_caught_up, Some(network.now));
    let epoch = LeaderEpoch(8);
    let epoch_start = Offset(4);
    network.assert_note(B1, Note::BecameLeader { partition: TP, epoch, epoch_start, hw: Offset(3) });
}

/// Source: Replica.resetReplicaState (3.3).
#[test]
fn replicas_outside_the_isr_start_without_a_caught_up_time() {
    let network = Network::with(Settings::default(), &[1, 2], &[1], &[1]);
    assert_eq!(network.follower(B1, B2).last_caught_up, None);
}

/// Source: Replica.resetReplicaState: isNewLeader is false (3.3).
#[test]
fn a_reelected_leader_keeps_its_follower_state() {
    let mut network = leader_with_ten();
    network.fetch_as(B2, B1, 7, Some(0));
    network.elect(Some(B1), &[1, 2]);
    assert_eq!(network.follower(B1, B2).leo, Some(Offset(7)));
    assert_eq!(network.leader(B1).epoch_start, Offset(10));
    assert_eq!(network.cache(B1), [(0, 0), (1, 10)]);
}

/// Source: PartitionTest.testDoNotUpdateEpochStartOffsetIfLeaderEpochIsNotBumped.
#[test]
fn the_epoch_start_offset_is_unchanged_within_a_leader_epoch() {
    let mut network = leader_with_ten();
    let isr = Some(NodeList::brokers(&[1]));
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    assert_eq!(network.leader(B1).epoch_start, Offset(0));
    assert_eq!(network.cache(B1), [(0, 0)]);
    assert_eq!(network.isr(B1), NodeList::brokers(&[1]));
    assert_eq!(network.count_notes(B1, |note| matches!(note, Note::BecameLeader { .. })), 1);
}

/// Source: Partition.makeLeader, updateAssignmentAndIsr: a replica added by a reassignment starts with an unknown
/// state.
#[test]
fn the_leader_starts_tracking_an_added_replica() {
    let mut network = leader_with_ten();
    let replicas = Some(NodeList::brokers(&[1, 2, 3]));
    network.change(PartitionChange { replicas, ..PartitionChange::default() });
    assert_eq!(network.follower(B1, B3).leo, None);
    network.fetch_as(B3, B1, 0, None);
    assert_eq!(network.follower(B1, B3).leo, Some(Offset(0)));
}

/// Source: Partition.getLocalLog: the epoch is checked before leadership (3.8).
#[test]
fn the_leader_epoch_is_checked_before_leadership() {
    let mut network = Network::new(&[1, 2], &[1, 2]);
    network.elect(Some(B1), &[1, 2]);
    let asked = network.ask(TP, 0, None);
    assert_eq!(network.refusal(B3, B2, in_epoch(0, asked)), ErrorCode::FencedLeaderEpoch);
    assert_eq!(network.refusal(B3, B2, in_epoch(2, asked)), ErrorCode::UnknownLeaderEpoch);
    assert_eq!(network.refusal(B3, B2, in_epoch(1, asked)), ErrorCode::NotLeaderOrFollower);
    assert_eq!(network.refusal(B3, B2, no_epoch(asked)), ErrorCode::NotLeaderOrFollower);
    assert_eq!(network.refusal(B3, B1, in_epoch(0, asked)), ErrorCode::FencedLeaderEpoch);
    assert_eq!(network.refusal(B3, B1, in_epoch(2, asked)), ErrorCode::UnknownLeaderEpoch);
    network
        .assert_note(B1, Note::FetchRefused { partition: TP, from: B3, error: ErrorCode::FencedLeaderEpoch });
}

/// Source: Partition.followerReplicaOrThrow (3.5, rule 5).
#[test]
fn a_fetch_from_a_broker_that_is_not_a_replica_gets_a_retriable_error() {
    let mut network = leader_with_ten();
    let asked = network.ask(TP, 0, None);
    assert_eq!(network.refusal(B3, B1, asked), ErrorCode::UnknownLeaderEpoch);
    assert_eq!(network.refusal(B3, B1, no_epoch(asked)), ErrorCode::NotLeaderOrFollower);
}

/// Source: Partition.readRecords (3.8): each check takes precedence over the next.
#[test]
fn the_last_fetched_epoch_is_checked_before_the_offset_range() {
    let mut network = leader_of_epoch_8();
    let undefined = network.ask(TP, 2, Some(9));
    assert_eq!(network.refusal(B2, B1, undefined), ErrorCode::OffsetOutOfRange);
    let beyond = network.ask(TP, 5, Some(8));
    network.fetch_with(B2, B1, beyond);
    assert_eq!(network.answers(), [Answer::Diverging(8, 4)]);
    let no_last_epoch = network.ask(TP, 5, None);
    assert_eq!(network.refusal(B2, B1, no_last_epoch), ErrorCode::OffsetOutOfRange);
}

/// Source: Partition.readRecords, KIP-595 (3.8).
#[test]
fn a_follower_that_is_past_the_end_of_its_last_epoch_gets_the_diverging_epoch() {
    let mut network = leader_of_epoch_8();
    network.fetch_as(B2, B1, 3, Some(0));
    assert_eq!(network.answers(), [Answer::Diverging(0, 2)]);
    network.fetch_as(B2, B1, 3, Some(4));
    assert_eq!(network.answers(), [Answer::Diverging(0, 2)]);
    network.fetch_as(B2, B1, 4, Some(5));
    assert_eq!(network.follower(B1, B2).leo, Some(Offset(4)));
    network.assert_note(
        B1,
        Note::LogDiverged {
            partition: TP,
            follower: B2,
            fetch_offset: Offset(3),
            epoch: LeaderEpoch(0),
            end: Offset(2),
        },
    );
}

/// Source: Partition.fetchRecords: updateFetchState is called only if there is no diverging epoch.
#[test]
fn a_diverging_fetch_does_not_count_as_progress() {
    let mut network = leader_of_epoch_8();
    network.fetch_as(B2, B1, 3, Some(0));
    assert_eq!(network.follower(B1, B2).leo, None);
    assert_eq!(network.follower(B1, B2).last_fetch, None);
    assert_eq!(network.hw(B1), 3);
}

/// Source: Partition.readRecords: an offset below the log start is out of range regardless of the epochs.
#[test]
fn an_offset_below_the_log_start_is_out_of_range() {
    let mut network = Network::new(&[1, 2], &[]);
    let mut disk = disk_with(&[(0, 4)], 4);
    disk.replicas.get_mut(&TP).unwrap().restart_at(Offset(40));
    network.start(B1, disk);
    network.publish();
    network.produce(B1, Acks::One, 3);
    let asked = network.ask(TP, 39, None);
    assert_eq!(network.refusal(B2, B1, asked), ErrorCode::OffsetOutOfRange);
    let asked = network.ask(TP, 39, Some(0));
    assert_eq!(network.refusal(B2, B1, asked), ErrorCode::OffsetOutOfRange);
    network.fetch_as(B2, B1, 40, None);
    assert_eq!(network.answers(), [Answer::Records(vec![0, 1, 2], 40)]);
}

/// Source: KafkaApis.handleFetchRequest, ReplicaManager.getPartitionOrError.
#[test]
fn unknown_topics_unknown_partitions_and_foreign_partitions_have_their_own_errors() {
    let mut network = leader_with_ten();
    let mut asked = network.ask(TP, 0, None);
    asked.partition.topic.0 = 9;
    assert_eq!(network.refusal(B2, B1, asked), ErrorCode::UnknownTopicId);
    let asked = network.ask(TP1, 0, None);
    assert_eq!(network.refusal(B2, B1, asked), ErrorCode::UnknownTopicOrPartition);
    let elsewhere =
        kraftscope_core::record::PartitionRegistration::new(NodeList::brokers(&[3]), NodeList::brokers(&[3]));
    network.image.partitions.insert(TP1, elsewhere);
    network.publish();
    network.fetch_with(B2, B1, asked);
    let answer = network.fetched().remove(0);
    assert_eq!(answer.error, ErrorCode::NotLeaderOrFollower);
    assert_eq!(answer.current_leader, Some(LeaderHint { leader: B3, leader_epoch: LeaderEpoch(0) }));
}

/// Source: KIP-951.
#[test]
fn a_request_to_the_wrong_broker_or_with_an_old_epoch_gets_a_leader_hint() {
    let mut network = Network::new(&[1, 2], &[1, 2]);
    network.elect(Some(B1), &[1, 2]);
    let hint = Some(LeaderHint { leader: B1, leader_epoch: LeaderEpoch(1) });
    let asked = network.ask(TP, 0, None);
    network.fetch_with(B3, B2, asked);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![in_epoch(0, asked)]);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![in_epoch(2, asked)]);
    let hints: Vec<_> =
        network.fetched().iter().map(|answer| (answer.error, answer.current_leader)).collect();
    assert_eq!(
        hints,
        [
            (ErrorCode::NotLeaderOrFollower, hint),
            (ErrorCode::FencedLeaderEpoch, hint),
            (ErrorCode::UnknownLeaderEpoch, None),
        ]
    );
}

/// Source: Partition.readRecords: initialHighWatermark (3.8).
#[test]
fn a_response_carries_the_high_watermark_from_before_the_fetch() {
    let mut network = leader_with_ten();
    network.fetch_as(B2, B1, 5, Some(0));
    assert_eq!(network.hw(B1), 5);
    assert_eq!(network.answers(), [Answer::Records(vec![5, 6, 7, 8, 9], 0)]);
    network.fetch_as(B2, B1, 8, Some(0));
    assert_eq!(network.answers(), [Answer::Records(vec![8, 9], 5)]);
}

/// Source: FetchIsolation.HIGH_WATERMARK, LocalLog.read.
#[test]
fn a_consumer_reads_only_below_the_high_watermark() {
    let mut network = leader_with_ten();
    network.fetch_as(B2, B1, 5, Some(0));
    network.fetched();
    let asked = network.ask(TP, 3, None);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![asked]);
    assert_eq!(network.answers(), [Answer::Records(vec![3, 4], 5)]);
    let asked = network.ask(TP, 8, None);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![asked]);
    assert_eq!(network.answers(), []);
    network.advance(Span::millis(500));
    assert_eq!(network.answers(), [Answer::Records(vec![], 5)]);
    let asked = network.ask(TP, 11, None);
    network.fetch_from(Fetcher::Consumer, CONSUMER, B1, vec![asked]);
    assert_eq!(network.answers(), [Answer::Error(ErrorCode::OffsetOutOfRange)]);
}

/// Source: `replica.fetch.max.bytes`, `max.partition.fetch.bytes`, counted in records here.
#[test]
fn a_read_returns_at_most_the_requested_number_of_records() {
    let mut network = Network::new(&[1, 2], &[1]);
    for count in [2, 3, 4] {
        network.produce(B1, Acks::One, count);
    }
    network.acks();
    let asked = FetchPartition { max_records: 7, ..network.ask(TP, 2, Some(0)) };
    network.fetch_with(B2, B1, asked);
    assert_eq!(network.answers(), [Answer::Records(vec![2, 3, 4, 5, 6, 7, 8], 0)]);
    let asked = FetchPartition { max_records: 6, ..network.ask(TP, 2, Some(0)) };
    network.fetch_with(B2, B1, asked);
    assert_eq!(network.answers(), [Answer::Records(vec![2, 3, 4], 2)]);
}

/// Source: KIP-74: batches are read whole, and the first batch is returned even if it exceeds the requested size.
#[test]
fn an_oversized_batch_is_still_returned() {
    let mut network = leader_with_ten();
    let asked = FetchPartition { max_records: 3, ..network.ask(TP, 0, None) };
    network.fetch_with(B2, B1, asked);
    assert_eq!(network.answers(), [Answer::Records(vec![0, 1, 2, 3, 4, 5, 6, 7, 8, 9], 0)]);
}
