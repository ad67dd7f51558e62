//! A broker in ZooKeeper mode: its session, its registration, its embedded controller, and its handling of controller
//! requests.
//!
//! Replicas follow LeaderAndIsr and StopReplica. Clients are served from the last UpdateMetadata, which arrives
//! separately and later. The image is that cache ([`cache`]). It does not affect replicas, except for topic configs,
//! which the broker reads directly from ZooKeeper ([`configs`]).
//!
//! Source: `KafkaServer.startup`, `KafkaApis.handleLeaderAndIsrRequest`, `handleUpdateMetadataRequest`,
//! `handleStopReplicaRequest`, `isBrokerEpochStale` (3.9).

mod cache;
mod configs;
mod control;
mod ids;
mod isr;
mod pending;
mod registration;
mod shutdown;

use super::broker::{Broker, Plane};
use crate::config::Settings;
use crate::id::TopicPartition;
use crate::id::{BrokerEpoch, NodeId, NodeList};
use crate::metadata::image::Image;
use crate::metadata::lifecycle::BrokerState;
use crate::node::{Out, Timer};
use crate::short::ShortMap;
use crate::time::Time;
use crate::wire::{ControlMessage, Envelope, Message, ZkRequest};
use crate::zk_controller::KafkaController;
use crate::znode::ZooKeeperError;
use crate::zookeeper::client::{Caller, ClientEvent, ZooKeeperClient};
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use configs::TopicConfigs;
use isr::IsrChanges;
use pending::PendingRequest;
use serde::Serialize;
use shutdown::ControlledShutdown;

/// A broker's link to ZooKeeper.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ZooKeeperPlane {
    me: NodeId,
    settings: Arc<Settings>,
    /// The ZooKeeper client, which holds the session.
    pub client: ZooKeeperClient,
    /// The embedded controller, which is active only if this broker is elected.
    pub controller: KafkaController,
    state: BrokerState,
    /// The zxid that created the broker's znode. Until the broker registers in a new session, this is the previous
    /// session's value.
    broker_epoch: Option<BrokerEpoch>,
    /// The sender of the last UpdateMetadata. Leaders send their ISR changes to this controller.
    known_controller: Option<NodeId>,
    /// Pending ZooKeeper requests, by tag.
    asked: ShortMap<u32, PendingRequest>,
    /// Queued controller requests. The first is being processed.
    work: VecDeque<Envelope>,
    next_tag: u32,
    configs: TopicConfigs,
    isr: IsrChanges,
    shutdown: ControlledShutdown,
}

impl ZooKeeperPlane {
    pub(super) fn new(me: NodeId, members: NodeList, settings: &Arc<Settings>) -> ZooKeeperPlane {
        ZooKeeperPlane {
            me,
            settings: settings.clone(),
            client: ZooKeeperClient::new(members, settings.clone()),
            controller: KafkaController::new(me, settings.clone()),
            state: BrokerState::NotRunning,
            broker_epoch: None,
            known_controller: None,
            asked: ShortMap::new(),
            work: VecDeque::new(),
            next_tag: 0,
            configs: TopicConfigs::default(),
            isr: IsrChanges::default(),
            shutdown: ControlledShutdown::default(),
        }
    }

    /// The broker's lifecycle state.
    pub(crate) const fn state(&self) -> BrokerState {
        self.state
    }

    /// The epoch of the broker's current registration, or of its registration in the previous session.
    pub(crate) const fn broker_epoch(&self) -> Option<BrokerEpoch> {
        self.broker_epoch
    }

    /// The controller that sent the last UpdateMetadata.
    pub(crate) const fn known_controller(&self) -> Option<NodeId> {
        self.known_controller
    }

    /// Whether the broker accepts connections. `SocketServer.enableRequestProcessing` runs last, after registration.
    pub(crate) const fn accepts_connections(&self) -> bool {
        matches!(self.state, BrokerState::Running | BrokerState::PendingControlledShutdown)
    }

    pub(super) fn boot(&mut self, now: Time, out: &mut Out) {
        self.state = BrokerState::Starting;
        self.isr.boot(now);
        self.client.boot(now, out);
        self.await_first_session(out);
    }

    /// Sends requests to ZooKeeper on the broker's behalf.
    fn ask(&mut self, now: Time, what: PendingRequest, requests: Vec<ZkRequest>, out: &mut Out) {
        let tag = self.next_tag;
        self.next_tag = tag.wrapping_add(1);
        self.asked.insert(tag, what);
        self.client.ask(now, Caller::Broker, tag, requests, out);
    }
}

impl Broker {
    /// Handles a control plane message, and returns any other message unchanged.
    pub(super) fn on_zookeeper_message(
        &mut self,
        now: Time,
        envelope: Envelope,
        out: &mut Out,
    ) -> Option<Envelope> {
        let Plane::ZooKeeper(plane) = &mut self.plane else { return Some(envelope) };
        let Message::Control(message) = &envelope.message else {
            if ZooKeeperClient::handles_message(&envelope.message) {
                let events = plane.client.on_message(now, envelope, out);
                self.on_zookeeper_events(now, events, out);
            } else if KafkaController::handles_message(&envelope.message) {
                plane.controller.on_message(now, &mut plane.client, envelope, out);
            } else {
                return Some(envelope);
            }
            return None;
        };
        match **message {
            ControlMessage::LeaderAndIsrRequest(_)
            | ControlMessage::UpdateMetadataRequest(_)
            | ControlMessage::StopReplicaRequest(_) => self.on_control_request(now, envelope, out),
            ControlMessage::ControlledShutdownResponse(..) => {
                plane.on_shutdown_response(now, &envelope, out);
            }
            ControlMessage::ControlledShutdownRequest(_)
            | ControlMessage::LeaderAndIsrResponse(..)
            | ControlMessage::UpdateMetadataResponse(_)
            | ControlMessage::StopReplicaResponse(..) => {
                plane.controller.on_message(now, &mut plane.client, envelope, out);
            }
        }
        None
    }

    pub(super) fn on_zookeeper_timer(&mut self, now: Time, timer: Timer, out: &mut Out) {
        let Plane::ZooKeeper(plane) = &mut self.plane else { return };
        match timer {
            Timer::Heartbeat => plane.register(now, out),
            Timer::RegistrationTimeout => plane.fail_startup(now, ZooKeeperError::ConnectionLoss, out),
            Timer::ControlledShutdown => plane.on_shutdown_timer(now, out),
            Timer::IsrChangePropagation => plane.publish_isr_changes(now, out),
            Timer::MetadataWork => self.on_control_worked(now, out),
            timer if ZooKeeperClient::handles(timer) => {
                let events = plane.client.on_timer(now, timer, out);
                self.on_zookeeper_events(now, events, out);
            }
            timer => plane.controller.on_timer(now, &mut plane.client, timer, out),
        }
    }

    pub(super) fn on_zookeeper_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        let Plane::ZooKeeper(plane) = &mut self.plane else { return };
        let events = plane.client.on_disconnected(now, node, out);
        plane.controller.on_disconnected(node, out);
        plane.on_controller_lost(now, node, out);
        self.on_zookeeper_events(now, events, out);
    }

    /// Sends the ZooKeeper requests that the replicas and the producer id manager need.
    pub(super) fn ask_zookeeper(&mut self, now: Time, out: &mut Out) {
        let Plane::ZooKeeper(plane) = &mut self.plane else { return };
        plane.write_isrs(now, self.replicas.take_isr_writes(), out);
        if self.producer_ids.takes_block_from_zookeeper() {
            plane.read_block(now, out);
        }
    }

    /// Handles events from the ZooKeeper client.
    pub(super) fn on_zookeeper_events(&mut self, now: Time, events: Vec<ClientEvent>, out: &mut Out) {
        for event in events {
            let Plane::ZooKeeper(plane) = &mut self.plane else { return };
            match &event {
                ClientEvent::Connected { is_new, .. } => plane.on_session(now, *is_new, &self.replicas, out),
                ClientEvent::Watch(path, _) => plane.on_config_watch(now, *path, out),
                ClientEvent::Closed => plane.on_closed(out),
                ClientEvent::Answer(Caller::Broker, tag, _) => {
                    if let Some(asked) = plane.asked.remove(tag) {
                        let ClientEvent::Answer(_, _, answers) = event else { return };
                        self.on_zookeeper_answer(now, asked, answers, out);
                    }
                    continue;
                }
                ClientEvent::Answer(Caller::Controller, ..)
                | ClientEvent::Disconnected
                | ClientEvent::Expired => {}
            }
            let Plane::ZooKeeper(plane) = &mut self.plane else { return };
            plane.controller.on_event(now, &event, &mut plane.client, out);
            plane.resume_stop(now, out);
        }
    }
}

impl ZooKeeperPlane {
    /// Reports whom this broker would elect now, if it is the controller.
    pub(super) fn review_leader(&self, image: &Image, id: TopicPartition) {
        let unclean = image.unclean_election_enabled(id.topic, self.settings.unclean_leader_election_enable);
        self.controller.review(id, unclean);
    }
}
