//! How metadata changes create leaders and followers, and the metadata that clients receive.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{LeaderEpoch, NodeList, Offset, PartitionEpoch, Text};
use kraftscope_core::node::{Effect, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::{PartitionChange, PartitionRegistration};
use kraftscope_core::replication::FetchState;
use kraftscope_core::wire::{Message, PartitionMetadata};

fn list(brokers: &[u16]) -> NodeList {
    NodeList::brokers(brokers)
}

/// Source: Partition.makeLeader, makeFollower: partitionEpoch guard (2.12, 3.3).
#[test]
fn stale_metadata_is_skipped() {
    let mut network = Network::with(Settings::default(), &[1, 2], &[1], &[1]);
    network.produce(B1, Acks::One, 1);
    network.fetch_as(B2, B1, 1, Some(0));
    let (correlation, _) = network.proposals()[0].clone();
    network.accept(B1, correlation, &[1, 2], 5);
    let isr = Some(list(&[1]));
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    assert_eq!(network.isr(B1), list(&[1, 2]));
    assert_eq!(network.partition(B1).partition_epoch, PartitionEpoch(5));
}

/// Source: 2.12: reapplying a change that already arrived in the AlterPartition response is harmless.
#[test]
fn reapplying_the_record_of_an_accepted_change_is_harmless() {
    let mut network = Network::with(Settings::default(), &[1, 2], &[1], &[1]);
    network.fetch_as(B2, B1, 0, None);
    let (correlation, _) = network.proposals()[0].clone();
    network.accept(B1, correlation, &[1, 2], 1);
    let before = network.partition(B1).clone();
    let isr = Some(list(&[1, 2]));
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    assert_eq!(network.partition(B1), &before);
}

/// Source: Partition.makeLeader: a record with an equal partition epoch is applied, which discards any proposal made
/// since.
#[test]
fn the_record_of_an_accepted_change_clears_a_later_proposal() {
    let mut network = Network::with(Settings::default(), &[1, 2, 3], &[1], &[1]);
    network.fetch_as(B2, B1, 0, None);
    let (correlation, _) = network.proposals()[0].clone();
    network.accept(B1, correlation, &[1, 2], 1);
    network.fetch_as(B3, B1, 0, None);
    assert_eq!(network.maximal_isr(B1), list(&[1, 2, 3]));
    let isr = Some(list(&[1, 2]));
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    assert_eq!(network.maximal_isr(B1), list(&[1, 2]));
}

/// Leader 1 has ISR {1}; 2 and 3 are behind its log end but have reached its high watermark. The controller accepts 2,
/// the leader proposes 3, the record for the first change arrives, and then the controller accepts the second change.
fn two_join_at_once(repeated_metadata_ends_proposal: bool) -> Network {
    let mut settings = Settings::default();
    settings.features.repeated_metadata_ends_proposal = repeated_metadata_ends_proposal;
    let mut network = Network::with(settings, &[1, 2, 3], &[1, 2], &[1]);
    network.produce(B1, Acks::One, 10);
    network.elect(Some(B1), &[1]);
    network.produce(B1, Acks::One, 5);
    network.fetch_as(B2, B1, 15, Some(1));
    let (correlation, _) = network.proposals()[0].clone();
    network.accept(B1, correlation, &[1, 2], 2);
    network.produce(B1, Acks::One, 5);
    network.fetch_as(B3, B1, 15, Some(1));
    let (correlation, _) = network.proposals()[0].clone();
    network.change(PartitionChange { isr: Some(list(&[1, 2])), ..PartitionChange::default() });
    network.decide(PartitionChange { isr: Some(list(&[1, 2, 3])), ..PartitionChange::default() });
    network.accept(B1, correlation, &[1, 2, 3], 3);
    network
}

/// Source: Partition.makeLeader, submitAlterPartition. Found by the random runs. S6 is briefly violated: the controller
/// may elect 3, which lacks committed records.
#[test]
fn a_repeated_record_lets_the_high_watermark_outrun_a_replica_that_just_joined() {
    let mut network = two_join_at_once(true);
    assert_eq!(network.image.partitions[&TP].isr, list(&[1, 2, 3]));
    assert_eq!(network.maximal_isr(B1), list(&[1, 2]));
    network.fetch_as(B2, B1, 20, Some(1));
    assert_eq!((network.hw(B1), network.follower(B1, B3).leo), (20, Some(Offset(15))));
}

/// Source: as above, but the proposal stays pending.
#[test]
fn a_proposal_that_outlives_a_repeated_record_keeps_the_high_watermark_back() {
    let mut network = two_join_at_once(false);
    assert_eq!(network.isr(B1), list(&[1, 2, 3]));
    network.fetch_as(B2, B1, 20, Some(1));
    assert_eq!(network.hw(B1), 15);
}

/// Broker 1 leads epoch 0, and broker 2 has fetched 10 records from it. Broker 1 misses an epoch led by broker 3, in
/// which broker 2 truncates to offset 5, and then replays both elections at once.
fn leads_again_unawares(leader_across_epochs_keeps_log_ends: bool) -> Network {
    let mut settings = Settings::default();
    settings.features.leader_across_epochs_keeps_log_ends = leader_across_epochs_keeps_log_ends;
    let mut network = Network::with(settings, &[1, 2, 3], &[1, 2, 3], &[1]);
    network.produce(B1, Acks::One, 10);
    network.fetch_as(B2, B1, 10, Some(0));
    network.fetch_as(B3, B1, 5, Some(0));
    assert_eq!(network.hw(B1), 5);
    network.decide(PartitionChange { leader: Some(Some(B3)), ..PartitionChange::default() });
    network.elect(Some(B1), &[1, 2]);
    network
}

/// Source: Partition.makeLeader (isNewLeader), Replica.resetReplicaState. Found by the random runs. S7 is violated: the
/// leader commits records that broker 2 has truncated.
#[test]
fn a_leader_that_missed_an_epoch_trusts_stale_follower_log_ends() {
    let network = leads_again_unawares(true);
    assert_eq!((network.hw(B1), network.follower(B1, B2).leo), (10, Some(Offset(10))));
}

/// Source: as above, but log end offsets are kept across only one epoch.
#[test]
fn a_leader_that_discards_stale_follower_log_ends_waits_for_the_next_fetch() {
    let network = leads_again_unawares(false);
    assert_eq!((network.hw(B1), network.follower(B1, B2).leo), (5, None));
}

/// Source: ReplicaManager.applyDelta: deletions, leaders, followers (2.12).
#[test]
fn leader_changes_are_applied_before_follower_changes() {
    let mut network = Network::empty(Settings::default(), &[1, 2]);
    network.image.partitions.insert(TP, PartitionRegistration::new(list(&[2, 1]), list(&[2, 1])));
    network.image.partitions.insert(TP1, PartitionRegistration::new(list(&[1, 2]), list(&[1, 2])));
    network.start(B1, Default::default());
    network.publish();
    let epoch = LeaderEpoch(0);
    let leads = Note::BecameLeader { partition: TP1, epoch, epoch_start: Offset(0), hw: Offset(0) };
    let follows = Note::BecameFollower { partition: TP, epoch, leader: Some(B2), leo: Offset(0) };
    assert_eq!(network.notes, [(B1, leads), (B1, follows)]);
}

/// Source: TopicDelta.localChanges, deletes: the log of an unassigned replica is deleted.
#[test]
fn an_unassigned_replica_is_deleted() {
    let mut network = Network::new(&[1, 2], &[2]);
    assert_eq!(network.brokers[&B2].manager.fetchers().len(), 1);
    let replicas = Some(list(&[1]));
    network.change(PartitionChange { replicas, ..PartitionChange::default() });
    assert!(network.brokers[&B2].manager.partitions().is_empty());
    assert!(network.brokers[&B2].manager.disk.replicas.is_empty());
    assert!(network.brokers[&B2].manager.fetchers().is_empty());
}

/// Source: ReplicaManager.applyLocalFollowersDelta: the fetcher keeps running as long as the leader epoch is unchanged
/// (2.12).
#[test]
fn an_isr_change_does_not_disturb_a_follower() {
    let mut network = Network::new(&[1, 2], &[2]);
    let before = network.brokers[&B2].manager.fetchers().clone();
    let isr = Some(list(&[1]));
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    assert_eq!(network.brokers[&B2].manager.fetchers(), &before);
    assert_eq!(network.count_notes(B2, |note| matches!(note, Note::BecameFollower { .. })), 1);
}

/// Source: ReplicaManager.applyLocalFollowersDelta: isInControlledShutdown (2.12).
#[test]
fn a_stopping_broker_stops_fetching_its_out_of_sync_partitions() {
    let mut network = Network::new(&[1, 2], &[2]);
    network.brokers.get_mut(&B2).unwrap().manager.begin_controlled_shutdown();
    network.change(PartitionChange::default());
    assert_eq!(network.partition(B2).as_follower().unwrap().fetch, FetchState::Fetching);
    let isr = Some(list(&[1]));
    network.change(PartitionChange { isr, ..PartitionChange::default() });
    assert_eq!(network.partition(B2).as_follower().unwrap().fetch, FetchState::Idle);
    assert!(network.brokers[&B2].manager.fetchers().is_empty());
}

/// Source: ReplicaManager.applyLocalFollowersDelta: the leader's broker is not in the cluster image.
#[test]
fn an_unregistered_leader_is_not_fetched_from() {
    let mut network = Network::empty(Settings::default(), &[2]);
    network.image.partitions.insert(TP, PartitionRegistration::new(list(&[1, 2]), list(&[1, 2])));
    network.start(B2, Default::default());
    network.publish();
    assert_eq!(network.partition(B2).as_follower().unwrap().fetch, FetchState::Idle);
    assert_eq!(network.partition(B2).as_follower().unwrap().leader, Some(B1));
}

/// Source: ReplicaManager.startup, startHighWatermarkCheckPointThread.
#[test]
fn a_booting_broker_starts_its_periodic_tasks() {
    let mut out = Out::new(0);
    let settings = std::sync::Arc::new(Settings::default());
    let disk = Default::default();
    let mut manager = kraftscope_core::replication::ReplicaManager::new(B1, settings, disk);
    manager.boot(kraftscope_core::time::Time::ZERO, &mut out);
    let armed: Vec<Timer> = out
        .effects
        .iter()
        .filter_map(|effect| match effect {
            Effect::Arm(timer, _) => Some(*timer),
            _ => None,
        })
        .collect();
    assert_eq!(armed, [Timer::IsrCheck, Timer::HwCheckpoint, Timer::ProducerIdExpiration]);
}

/// Source: KafkaApis.handleTopicMetadataRequest, MetadataCache.getAliveBrokers.
#[test]
fn clients_see_only_live_brokers_and_leaders() {
    let mut network = Network::new(&[1, 2], &[2]);
    network.image.partitions.insert(TP1, PartitionRegistration::new(list(&[2, 1]), list(&[2])));
    network.image.brokers.get_mut(&B1).unwrap().fenced = true;
    network.publish();
    network.outside.clear();
    network.send(PRODUCER, B2, Message::MetadataRequest);
    let message = network.outside.pop().unwrap().message;
    let Message::MetadataResponse(metadata) = message else { panic!("{message:?}") };
    assert_eq!(metadata.brokers, list(&[2, 3, 4]).into());
    assert_eq!(metadata.topics, [(TP.topic, Text::new("t").unwrap())]);
    let leader_epoch = Some(LeaderEpoch(0));
    let leader = Some(B2);
    let first = PartitionMetadata { partition: TP, leader: None, leader_epoch };
    let second = PartitionMetadata { partition: TP1, leader, leader_epoch };
    assert_eq!(metadata.partitions, [first, second]);
}
