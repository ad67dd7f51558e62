//! How a broker in ZooKeeper mode handles LeaderAndIsr and StopReplica, and how its leaders write ISR changes.

use super::network::{B1, B2, B3, TP};
use kraftscope_core::config::Settings;
use kraftscope_core::id::{Incarnation, LeaderEpoch, NodeId, NodeList, PartitionEpoch};
use kraftscope_core::metadata::image::{BrokerRegistration, Image};
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::node::{Out, Timer};
use kraftscope_core::record::LeaderRecoveryState;
use kraftscope_core::release::Release;
use kraftscope_core::replication::{Ctx, IsrWrite, ReplicaDisk, ReplicaManager};
use kraftscope_core::time::Time;
use kraftscope_core::wire::{
    ControlMessage, ControllerStamp, ErrorCode, LeaderAndIsrRequest, PartitionInfo, StopReplicaRequest,
};
use kraftscope_core::znode::{PartitionState, ReplicaAssignment};
use std::sync::Arc;

/// Broker 1 in ZooKeeper mode, which knows that brokers 1 and 2 are alive.
struct Network {
    replicas: ReplicaManager,
    image: Image,
    out: Out,
}

impl Network {
    fn new(release: Release) -> Network {
        let settings = Arc::new(Settings::of(release));
        let replicas = ReplicaManager::new(B1, settings, ReplicaDisk::default());
        let mut image = Image::default();
        for id in [B1, B2] {
            let registration = BrokerRegistration {
                incarnation: Incarnation(0),
                broker_epoch: kraftscope_core::id::BrokerEpoch(1),
                fenced: false,
                in_controlled_shutdown: false,
                ..BrokerRegistration::default()
            };
            image.brokers.insert(id, registration);
        }
        Network { replicas: replicas.on_plane(MetadataPlane::ZooKeeper), image, out: Out::default() }
    }

    fn leader_and_isr(&mut self, controller_epoch: u32, leader: NodeId, epoch: u32) -> ControlMessage {
        let state = PartitionState {
            leader: Some(leader),
            leader_epoch: LeaderEpoch(epoch),
            isr: NodeList::brokers(&[1, 2]),
            controller_epoch,
            recovery: LeaderRecoveryState::Recovered,
        };
        let replicas = NodeList::brokers(&[1, 2, 3]);
        let assignment = ReplicaAssignment { replicas, ..ReplicaAssignment::default() };
        let partition_epoch = PartitionEpoch(epoch);
        let info = PartitionInfo { partition: TP, state, partition_epoch, assignment, is_new: false };
        let request =
            LeaderAndIsrRequest { stamp: stamp(controller_epoch), full: false, partitions: vec![info] };
        let now = Time::ZERO;
        let ctx = Ctx::default();
        self.replicas.become_leader_or_follower(now, &self.image, ctx, &request, &mut self.out).0
    }

    fn stop_replica(&mut self, epoch: Option<u32>, deletes: bool) -> ControlMessage {
        let partitions = vec![(TP, epoch.map(LeaderEpoch), deletes)];
        let request = StopReplicaRequest { stamp: stamp(1), partitions };
        let now = Time::ZERO;
        let ctx = Ctx::default();
        self.replicas.stop_replicas(now, &self.image, ctx, &request, &mut self.out).0
    }

    /// Runs the leader's check for lagging ISR members and returns the writes that it requests.
    fn writes_at(&mut self, seconds: u64) -> Vec<IsrWrite> {
        let now = Time(seconds * 1_000_000);
        self.replicas.on_timer(now, &self.image, Ctx::default(), Timer::IsrCheck, &mut self.out);
        self.replicas.take_isr_writes()
    }

    fn isr(&self) -> NodeList {
        self.replicas.partition(TP).unwrap().isr()
    }
}

const fn stamp(controller_epoch: u32) -> ControllerStamp {
    ControllerStamp { controller: B3, controller_epoch, broker_epoch: None }
}

fn told(error: ErrorCode) -> ControlMessage {
    ControlMessage::LeaderAndIsrResponse(ErrorCode::None, vec![(TP, error)])
}

fn stopped(error: ErrorCode) -> ControlMessage {
    ControlMessage::StopReplicaResponse(ErrorCode::None, vec![(TP, error)])
}

/// Source: `ReplicaManager.becomeLeaderOrFollower`, KAFKA-1188.
#[test]
fn requests_from_an_older_controller_epoch_are_rejected() {
    let mut network = Network::new(Release::V3_9);
    assert_eq!(network.leader_and_isr(2, B1, 0), told(ErrorCode::None));
    let refused = ControlMessage::LeaderAndIsrResponse(ErrorCode::StaleControllerEpoch, Vec::new());
    assert_eq!(network.leader_and_isr(1, B2, 1), refused);
    assert!(network.replicas.partition(TP).unwrap().is_leader());
    assert_eq!(network.replicas.controller_epoch(), 2);
}

/// Source: `ReplicaManager.becomeLeaderOrFollower`.
#[test]
fn a_partition_accepts_only_a_newer_leader_epoch() {
    let mut network = Network::new(Release::V3_9);
    assert_eq!(network.leader_and_isr(1, B1, 5), told(ErrorCode::None));
    assert_eq!(network.leader_and_isr(1, B2, 5), told(ErrorCode::StaleControllerEpoch));
    assert_eq!(network.leader_and_isr(1, B2, 4), told(ErrorCode::StaleControllerEpoch));
    assert!(network.replicas.partition(TP).unwrap().is_leader());
    assert_eq!(network.leader_and_isr(1, B2, 6), told(ErrorCode::None));
    assert!(!network.replicas.partition(TP).unwrap().is_leader());
}

/// Source: `ReplicaManager.makeFollowers`: only the log is created, to preserve its high watermark (KAFKA-1647).
#[test]
fn a_replica_does_not_follow_a_leader_that_is_not_known_to_be_alive() {
    let mut network = Network::new(Release::V3_9);
    assert_eq!(network.leader_and_isr(1, B3, 0), told(ErrorCode::None));
    assert!(network.replicas.partition(TP).is_none());
    assert!(network.replicas.disk.replicas.contains_key(&TP));
}

/// Source: `ReplicaManager.stopReplicas`, KIP-570.
#[test]
fn stop_replica_with_a_stale_epoch_is_ignored() {
    let mut network = Network::new(Release::V3_9);
    network.leader_and_isr(1, B2, 5);
    assert_eq!(network.stop_replica(Some(4), true), stopped(ErrorCode::FencedLeaderEpoch));
    assert!(network.replicas.disk.replicas.contains_key(&TP));
    assert_eq!(network.stop_replica(None, false), stopped(ErrorCode::None));
    assert!(network.replicas.fetchers().is_empty() && network.replicas.partition(TP).is_some());
    assert_eq!(network.stop_replica(Some(5), true), stopped(ErrorCode::None));
    assert!(!network.replicas.disk.replicas.contains_key(&TP));
}

/// Source: `Partition.shrinkIsr`, `maybeUpdateIsrAndVersion` (2.3): "Cached zkVersion not equal, skip".
#[test]
fn a_leader_keeps_its_isr_and_retries_after_a_znode_version_conflict() {
    let mut network = Network::new(Release::V2_3);
    network.leader_and_isr(7, B1, 3);
    let writes = network.writes_at(11);
    let state = PartitionState {
        leader: Some(B1),
        leader_epoch: LeaderEpoch(3),
        isr: NodeList::brokers(&[1]),
        controller_epoch: 7,
        recovery: LeaderRecoveryState::Recovered,
    };
    assert_eq!(writes, [IsrWrite { partition: TP, state, version: PartitionEpoch(3) }]);
    assert!(network.writes_at(12).is_empty());
    let now = Time(12_000_000);
    let refused = Err(ErrorCode::InvalidUpdateVersion);
    assert!(!network.replicas.on_isr_written(now, &network.image, &writes[0], refused, &mut network.out));
    assert_eq!(network.isr(), NodeList::brokers(&[1, 2]));
    let again = network.writes_at(16);
    assert_eq!(again, writes);
    let version = Ok(PartitionEpoch(4));
    assert!(network.replicas.on_isr_written(now, &network.image, &again[0], version, &mut network.out));
    assert_eq!(network.isr(), NodeList::brokers(&[1]));
    assert_eq!(network.replicas.partition(TP).unwrap().partition_epoch, PartitionEpoch(4));
}

/// Source: `DefaultAlterPartitionManager`, KIP-497: since 2.7, ISR changes go through the controller.
#[test]
fn a_leader_that_uses_alter_partition_does_not_write_to_zookeeper() {
    let mut network = Network::new(Release::V2_8);
    network.leader_and_isr(7, B1, 3);
    assert!(network.writes_at(31).is_empty());
    assert!(network.replicas.partition(TP).unwrap().as_leader().unwrap().isr.is_in_flight());
}
