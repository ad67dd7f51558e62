//! ISR expansion and shrinking, and how the leader handles the controller's response.

use super::network::*;
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{BrokerEpoch, NodeId, NodeList, Offset, PartitionEpoch};
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::record::{LeaderRecoveryState, PartitionChange, PartitionRegistration};
use kraftscope_core::release::Release;
use kraftscope_core::replication::IsrState;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Fetcher};

const LAG: Span = Span::millis(30_000);
const MS: Span = Span::millis(1);

fn list(brokers: &[u16]) -> NodeList {
    NodeList::brokers(brokers)
}

/// Leader 1 with ten records and ISR {1}; follower 2 is outside the ISR. Both epochs of the registration are 1.
fn follower_outside() -> Network {
    let mut network = Network::with(Settings::default(), &[1, 2], &[1], &[1]);
    network.produce(B1, Acks::One, 10);
    network
}

/// Leader 1 with ten records and replicas {1, 2, 3}, all in sync.
fn three_in_sync() -> Network {
    let mut network = Network::new(&[1, 2, 3], &[1]);
    network.produce(B1, Acks::One, 10);
    network
}

/// Follower 2 has caught up from outside the ISR, and the expansion is in flight to the controller.
fn expanding() -> Network {
    let mut network = follower_outside();
    network.fetch_as(B2, B1, 10, Some(0));
    network
}

/// Source: S-71, PartitionTest.testIsrExpansion.
#[test]
fn a_follower_that_catches_up_is_proposed_and_counts_before_it_is_accepted() {
    let mut network = follower_outside();
    network.fetch_as(B2, B1, 3, Some(0));
    assert_eq!(network.follower(B1, B2).leo, Some(Offset(3)));
    assert_eq!(network.follower(B1, B2).last_caught_up, None);
    assert!(network.proposals().is_empty());
    network.fetch_as(B2, B1, 10, Some(0));
    let proposals = network.proposals();
    let (correlation, request) = &proposals[0];
    assert_eq!(proposals.len(), 1);
    assert_eq!(request.partitions[0].new_isr, [(B1, Some(BrokerEpoch(11))), (B2, Some(BrokerEpoch(12)))]);
    assert_eq!(request.partitions[0].leader_recovery_state, LeaderRecoveryState::Recovered);
    assert_eq!((request.broker, request.broker_epoch), (B1, BrokerEpoch(11)));
    assert_eq!((network.isr(B1), network.maximal_isr(B1)), (list(&[1]), list(&[1, 2])));
    assert_eq!(network.follower(B1, B2).last_caught_up, Some(network.now));
    network.accept(B1, *correlation, &[1, 2], 2);
    assert_eq!((network.isr(B1), network.maximal_isr(B1)), (list(&[1, 2]), list(&[1, 2])));
    assert_eq!(network.partition(B1).partition_epoch, PartitionEpoch(2));
    network.assert_note(
        B1,
        Note::IsrExpandProposed {
            partition: TP,
            joining: B2,
            isr: list(&[1]),
            leo: Offset(10),
            hw: Offset(10),
        },
    );
    network.assert_note(
        B1,
        Note::IsrChangeAccepted { partition: TP, isr: list(&[1, 2]), partition_epoch: PartitionEpoch(2) },
    );
}

/// The broker epoch with which a leader of this release proposes follower 2. The follower caught up, restarted, and
/// fetched with an empty log, all before the failed request was retried.
fn proposed_epoch(release: Release) -> Option<BrokerEpoch> {
    let mut network = Network::with(Settings::of(release), &[1, 2], &[1], &[1]);
    network.produce(B1, Acks::One, 10);
    network.fetch_as(B2, B1, 10, Some(0));
    let (correlation, _) = network.proposals()[0].clone();
    network.answer_isr(B1, correlation, ErrorCode::UnknownServerError, vec![]);
    let asked = network.ask(TP, 0, None);
    network.fetch_from(Fetcher::Replica(B2, Some(BrokerEpoch(99))), B2, B1, vec![asked]);
    network.advance(Span::millis(50));
    network.proposals()[0].1.partitions[0].new_isr[1].1
}

/// Source: KAFKA-15221; Partition.addBrokerEpochToIsr before that fix.
#[test]
fn from_3_7_a_proposal_uses_the_broker_epoch_of_the_incarnation_that_fetched() {
    assert_eq!(proposed_epoch(Release::V3_4), None);
    assert_eq!(proposed_epoch(Release::V3_6), Some(BrokerEpoch(99)));
    assert_eq!(proposed_epoch(Release::V3_7), Some(BrokerEpoch(12)));
}

/// Source: NodeToControllerRequestThread: the channel keeps using a controller until it disconnects or reports that it
/// is not the controller.
#[test]
fn isr_changes_go_to_the_same_controller_until_it_returns_not_controller() {
    let mut network = expanding();
    let (correlation, _) = network.proposals()[0].clone();
    network.controller = Some(NodeId::controller(2));
    network.answer_isr(B1, correlation, ErrorCode::UnknownServerError, vec![]);
    network.advance(Span::millis(50));
    assert_eq!(network.asked_controllers(), [CONTROLLER]);
    let (correlation, _) = network.proposals()[0].clone();
    network.refuse(B1, correlation, ErrorCode::NotController);
    network.advance(Span::millis(50));
    assert_eq!(network.asked_controllers(), [NodeId::controller(2)]);
}

/// Source: S-73, PartitionTest.testMaybeShrinkIsr.
#[test]
fn a_lagging_follower_blocks_the_high_watermark_until_the_isr_shrink_is_accepted() {
    let mut network = three_in_sync();
    network.fetch_as(B2, B1, 10, Some(0));
    network
        .drive(B1, |manager, now, image, ctx, out| manager.on_timer(now, image, ctx, Timer::IsrCheck, out));
    assert!(network.proposals().is_empty());
    network.now += LAG + MS;
    network
        .drive(B1, |manager, now, image, ctx, out| manager.on_timer(now, image, ctx, Timer::IsrCheck, out));
    let (correlation, request) = network.proposals()[0].clone();
    assert_eq!(request.partitions[0].new_isr, [(B1, Some(BrokerEpoch(11))), (B2, Some(BrokerEpoch(12)))]);
    assert_eq!((network.isr(B1), network.maximal_isr(B1)), (list(&[1, 2, 3]), list(&[1, 2, 3])));
    assert_eq!(network.hw(B1), 0);
    network.accept(B1, correlation, &[1, 2], 2);
    assert_eq!((network.isr(B1), network.hw(B1)), (list(&[1, 2]), 10));
    network.assert_note(
        B1,
        Note::IsrShrinkProposed {
            partition: TP,
            out: list(&[3]),
            isr: list(&[1, 2, 3]),
            silent: LAG + MS,
            limit: LAG,
        },
    );
}

/// Source: ReplicaManager: "isr-expiration" runs every `replica.lag.time.max.ms` / 2 (3.5, rule 2).
#[test]
fn a_dead_follower_is_removed_after_one_to_one_and_a_half_lag_times() {
    let mut network = Network::new(&[1, 2], &[1]);
    network.advance(Span::secs(1));
    network.produce(B1, Acks::One, 1);
    network.fetch_as(B2, B1, 0, None);
    network.advance(Span::secs(30));
    assert!(network.proposed().is_empty());
    network.advance(Span::secs(15));
    assert_eq!(network.proposed(), [[1]]);
}

/// Source: Partition.isBrokerEpochIsrEligible, KIP-903.
#[test]
fn a_follower_cannot_join_with_a_broker_epoch_that_the_leader_has_not_replayed() {
    let mut network = follower_outside();
    let asked = network.ask(TP, 10, Some(0));
    network.fetch_from(Fetcher::Replica(B2, Some(BrokerEpoch(99))), B2, B1, vec![asked]);
    assert!(network.proposals().is_empty());
    network.fetch_from(Fetcher::Replica(B2, None), B2, B1, vec![asked]);
    let (_, request) = network.proposals()[0].clone();
    assert_eq!(request.partitions[0].new_isr[1], (B2, None));
}

/// Source: Partition.addBrokerEpochToIsr: a member that has not fetched yet is sent with broker epoch -1.
#[test]
fn a_member_that_has_not_fetched_from_this_leader_is_proposed_without_a_broker_epoch() {
    let mut network = Network::with(Settings::default(), &[1, 2, 3], &[1, 2], &[1]);
    network.fetch_as(B3, B1, 0, None);
    let (_, request) = network.proposals()[0].clone();
    let expected = [(B1, Some(BrokerEpoch(11))), (B2, None), (B3, Some(BrokerEpoch(13)))];
    assert_eq!(request.partitions[0].new_isr, expected);
}

/// Source: Partition.handleAlterPartitionUpdate: an unchanged partition epoch means that no change was needed.
#[test]
fn an_accepted_no_op_ends_the_proposal() {
    let mut network = expanding();
    let (correlation, _) = network.proposals()[0].clone();
    network.accept(B1, correlation, &[1, 2], 0);
    assert_eq!(network.leader(B1).isr, IsrState::Committed { isr: list(&[1, 2]) });
}

/// Source: NodeToControllerChannelManager: the connection breaks, or there is no response.
#[test]
fn a_lost_request_is_sent_again() {
    let mut network = expanding();
    assert_eq!(network.proposed(), [[1, 2]]);
    network.disconnect(B1, CONTROLLER);
    network.advance(Span::millis(50));
    assert_eq!(network.proposed(), [[1, 2]]);
    assert_eq!(network.timer(B1, Timer::AlterPartitionRequest), Some(Span::secs(30)));
    network.advance(Span::millis(30_050));
    assert_eq!(network.proposed(), [[1, 2]]);
}

/// Source: DefaultAlterPartitionManager: one inflightRequest at a time.
#[test]
fn a_late_or_duplicate_response_is_dropped() {
    let mut network = expanding();
    let (late, _) = network.proposals()[0].clone();
    network.disconnect(B1, CONTROLLER);
    network.advance(Span::millis(50));
    let (correlation, _) = network.proposals()[0].clone();
    network.refuse(B1, late, ErrorCode::IneligibleReplica);
    assert!(network.leader(B1).isr.is_in_flight());
    network.accept(B1, correlation, &[1, 2], 2);
    network.accept(B1, correlation, &[1], 3);
    assert_eq!(network.isr(B1), list(&[1, 2]));
}

/// Source: NodeToControllerChannelManager: requests wait until a controller is known.
#[test]
fn a_proposal_waits_for_a_controller() {
    let mut network = follower_outside();
    network.controller = None;
    network.fetch_as(B2, B1, 10, Some(0));
    assert!(network.leader(B1).isr.is_in_flight());
    assert!(network.proposals().is_empty());
    network.controller = Some(CONTROLLER);
    network.drive(B1, |manager, now, _, ctx, out| manager.on_controller(now, ctx, out));
    network.drive(B1, |manager, now, _, ctx, out| manager.on_controller(now, ctx, out));
    assert_eq!(network.proposed(), [[1, 2]]);
}

/// Source: DefaultAlterPartitionManager.maybePropagateIsrChanges.
#[test]
fn changes_made_while_a_request_is_in_flight_go_in_the_next_one() {
    let mut network = follower_outside();
    let second = PartitionRegistration::new(list(&[1, 2]), list(&[1]));
    network.image.partitions.insert(TP1, second);
    network.publish();
    network.fetch_as(B2, B1, 10, Some(0));
    let (correlation, request) = network.proposals()[0].clone();
    assert_eq!(request.partitions.len(), 1);
    let asked = network.ask(TP1, 0, None);
    network.fetch_with(B2, B1, asked);
    assert!(network.proposals().is_empty());
    network.accept(B1, correlation, &[1, 2], 1);
    let (_, request) = network.proposals()[0].clone();
    assert_eq!(request.partitions.iter().map(|p| p.partition).collect::<Vec<_>>(), [TP1]);
}

/// Source: DefaultAlterPartitionManager: "was sent but not included in the response".
#[test]
fn a_partition_missing_from_the_response_is_resent() {
    let mut network = expanding();
    let (correlation, _) = network.proposals()[0].clone();
    network.answer_isr(B1, correlation, ErrorCode::None, vec![]);
    assert_eq!(network.proposed(), [[1, 2]]);
}

/// Source: Partition.makeLeader: the leader immediately considers itself recovered (KIP-704).
#[test]
fn an_uncleanly_elected_leader_proposes_itself_as_recovered() {
    let mut network = follower_outside();
    network.change(PartitionChange {
        leader: Some(Some(B1)),
        recovery: Some(LeaderRecoveryState::Recovering),
        ..PartitionChange::default()
    });
    network.fetch_as(B2, B1, 10, Some(1));
    let (_, request) = network.proposals()[0].clone();
    assert_eq!(request.partitions[0].leader_recovery_state, LeaderRecoveryState::Recovered);
}
