//! The ZooKeeper-mode controller: an elected broker that chooses partition leaders and notifies the other brokers.
//!
//! The controller is a pure state machine hosted in a broker. Every ZooKeeper-mode broker has one, and at most one is
//! active. It owns its connections to the brokers, but reaches ZooKeeper through the [`ZooKeeper`] trait.
//!
//! Suggested reading order:
//! - [`context`]: the cached cluster state.
//! - [`election`]: partition leader election.
//! - `batch` and `channels`: requests to brokers.
//! - `thread`: the event loop.
//! - `elect` and `failover`: becoming the controller.
//! - `partitions` and `replicas`: the two state machines.
//! - `brokers`, `topics`, `deletion`, `reassign` and `requests`: the event handlers.
//! - [`admin`]: admin writes, which any broker can make.
//!
//! Invariants: the controller reads a partition's znode before every decision about it, and writes the znode only if it
//! has not changed since. It caches and propagates a change only after ZooKeeper has stored it.
//! Source: `KafkaController` and related classes in `kafka.controller` (3.x).
//!
//! Left out: broker endpoint changes, feature versions and delegation tokens; log directory events (a broker has one
//! directory and stops if it fails); znode triggers (`/admin/reassign_partitions`,
//! `/admin/preferred_replica_election`), since every release uses the 2.4 API here; `triggerControllerMove`, which
//! makes Kafka's controller resign after an internal error.

pub mod admin;
mod batch;
mod brokers;
mod channels;
pub mod context;
mod deletion;
mod elect;
pub mod election;
mod failover;
mod partitions;
mod placement;
mod reassign;
mod replicas;
mod requests;
mod seam;
mod steps;
mod thread;
mod topics;
mod znodes;

pub(crate) use batch::ControllerBrokerRequestBatch;
pub use channels::ControllerChannelManager;
pub use context::ControllerContext;
pub use thread::ZooKeeper;

use crate::config::Settings;
use crate::id::{CallId, NodeId, TopicId, TopicPartition};
use crate::node::{Command, CommandResult, Out, Subsystem, Timer};
use crate::note::Note;
use crate::time::Time;
use crate::wire::{ControlMessage, Envelope, ErrorCode, Message};
use crate::zookeeper::client::{self, ClientEvent, ZooKeeperClient};
use admin::Administrator;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;
use thread::{Asker, Event, EventThread, Io};

/// The controller hosted in one broker, whether or not it is active.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct KafkaController {
    me: NodeId,
    settings: Arc<Settings>,
    /// `activeControllerId`: the broker named in `/controller` when it was last read.
    controller: Option<NodeId>,
    context: ControllerContext,
    channels: ControllerChannelManager,
    batch: ControllerBrokerRequestBatch,
    thread: EventThread,
    admin: Administrator,
}

impl ZooKeeper for ZooKeeperClient {
    fn ask(&mut self, now: Time, tag: u32, requests: Vec<crate::wire::ZkRequest>, out: &mut Out) {
        ZooKeeperClient::ask(self, now, client::Caller::Controller, tag, requests, out);
    }
}

impl KafkaController {
    /// Creates the controller for broker `me`, with no state loaded.
    pub fn new(me: NodeId, settings: Arc<Settings>) -> KafkaController {
        KafkaController {
            me,
            settings,
            controller: None,
            context: ControllerContext::default(),
            channels: ControllerChannelManager::default(),
            batch: ControllerBrokerRequestBatch::default(),
            thread: EventThread::new(),
            admin: Administrator::default(),
        }
    }

    /// Whether this broker believes it is the active controller.
    pub fn is_active(&self) -> bool {
        self.controller == Some(self.me) && self.context.epoch > 0
    }

    /// The epoch this controller was elected in, or 0 while it is inactive.
    pub const fn epoch(&self) -> u32 {
        self.context.epoch
    }

    /// The active controller, as last read from ZooKeeper.
    pub const fn controller(&self) -> Option<NodeId> {
        self.controller
    }

    /// The cached cluster state.
    pub const fn context(&self) -> &ControllerContext {
        &self.context
    }

    /// Whether no event is running or queued.
    pub fn is_idle(&self) -> bool {
        self.thread.is_idle()
    }

    /// Called once the broker has registered in a new session. Reads `/controller` and runs for election if there is no
    /// controller (`Startup`, `RegisterBrokerAndReelect`).
    pub fn on_registered(&mut self, now: Time, zk: &mut dyn ZooKeeper, out: &mut Out) {
        self.put(Event::Reelect, now, zk, out);
    }

    /// Handles an event from the broker's ZooKeeper client. A new session has no effect until
    /// [`KafkaController::on_registered`] is called.
    pub fn on_event(&mut self, now: Time, event: &ClientEvent, zk: &mut dyn ZooKeeper, out: &mut Out) {
        match event {
            ClientEvent::Expired => self.on_expired(out),
            ClientEvent::Watch(path, kind) => self.on_watch(*path, *kind),
            ClientEvent::Answer(client::Caller::Controller, tag, answers) => {
                let mut io = Io { now, zk, out };
                if !self.on_answers(*tag, answers, &mut io) {
                    self.on_admin_answers(*tag, answers, &mut io);
                }
            }
            ClientEvent::Answer(client::Caller::Broker, ..)
            | ClientEvent::Connected { .. }
            | ClientEvent::Disconnected
            | ClientEvent::Closed => {}
        }
        self.run(&mut Io { now, zk, out });
    }

    /// Whether a message is for the controller.
    pub(crate) fn handles_message(message: &Message) -> bool {
        match message {
            Message::Control(message) => matches!(
                **message,
                ControlMessage::LeaderAndIsrResponse(..)
                    | ControlMessage::UpdateMetadataResponse(_)
                    | ControlMessage::StopReplicaResponse(..)
                    | ControlMessage::ControlledShutdownRequest(_)
            ),
            _ => message.part() == Subsystem::Controller,
        }
    }

    /// Handles a message accepted by `KafkaController::handles_message`.
    pub fn on_message(&mut self, now: Time, zk: &mut dyn ZooKeeper, envelope: Envelope, out: &mut Out) {
        let Envelope { from, correlation, message, .. } = envelope;
        match message {
            Message::AlterPartitionRequest(request) => {
                let asker = Asker::AlterPartition(from, correlation);
                self.put(Event::AlterPartition(asker, request), now, zk, out);
            }
            Message::AllocateProducerIdsRequest(request) => {
                let asker = Asker::ProducerIds(from, correlation);
                self.put(Event::AllocateProducerIds(asker, request), now, zk, out);
            }
            Message::Control(message) => match *message {
                ControlMessage::ControlledShutdownRequest(request) => {
                    let asker = Asker::ControlledShutdown(from, correlation);
                    self.put(Event::ControlledShutdown(asker, request), now, zk, out);
                }
                ControlMessage::LeaderAndIsrResponse(error, _)
                | ControlMessage::UpdateMetadataResponse(error)
                    if self.channels.on_response(from, correlation, out) && !error.is_none() =>
                {
                    out.note(Note::ControlRequestRefused { broker: from, error });
                }
                ControlMessage::StopReplicaResponse(error, partitions)
                    if self.channels.on_response(from, correlation, out) =>
                {
                    if !error.is_none() {
                        out.note(Note::ControlRequestRefused { broker: from, error });
                    }
                    let stopped: Vec<TopicPartition> =
                        partitions.iter().filter(|(_, error)| error.is_none()).map(|&(id, _)| id).collect();
                    self.on_replicas_stopped(from, &stopped);
                    self.run(&mut Io { now, zk, out });
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Handles one of the controller's timers.
    pub fn on_timer(&mut self, now: Time, zk: &mut dyn ZooKeeper, timer: Timer, out: &mut Out) {
        match timer {
            Timer::ControllerThread => {
                let mut io = Io { now, zk, out };
                self.on_processing_done(&mut io);
                self.run(&mut io);
            }
            Timer::LeaderBalance => self.put(Event::AutoPreferredElection, now, zk, out),
            Timer::ControlRequest(broker) => self.channels.on_failure(broker, out),
            Timer::ControlBackoff(broker) => self.channels.on_backoff_over(broker, out),
            _ => {}
        }
    }

    /// Handles a broken connection to a broker.
    pub fn on_disconnected(&mut self, broker: NodeId, out: &mut Out) {
        self.channels.on_failure(broker, out);
    }

    /// Called when the broker reads from `/config` that a topic has enabled unclean leader election.
    pub fn on_unclean_election_enabled(
        &mut self,
        now: Time,
        zk: &mut dyn ZooKeeper,
        topic: TopicId,
        out: &mut Out,
    ) {
        if self.is_active() {
            self.put(Event::TopicUncleanElectionEnable(topic), now, zk, out);
        }
    }

    /// Handles an admin command. Controller-only operations fail with `NOT_CONTROLLER` on other brokers. Operations
    /// that write directly to ZooKeeper work on any broker.
    pub fn on_command(
        &mut self,
        now: Time,
        zk: &mut dyn ZooKeeper,
        call: CallId,
        command: Command,
        out: &mut Out,
    ) {
        let asker = Asker::Call(call);
        match command {
            Command::ElectLeader { partition, unclean } => {
                self.put(Event::ElectLeader(asker, partition, unclean), now, zk, out);
            }
            Command::Reassign { partition, target } => {
                self.put(Event::Reassign(asker, partition, target), now, zk, out);
            }
            Command::CreateTopic { .. }
            | Command::CreateTopicOn { .. }
            | Command::ConfigureTopic { .. }
            | Command::DeleteTopic(_)
            | Command::AddPartitions { .. }
            | Command::Resign => {
                self.run_admin_command(call, command, &mut Io { now, zk, out });
            }
            _ => out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest)),
        }
    }

    fn put(&mut self, event: Event, now: Time, zk: &mut dyn ZooKeeper, out: &mut Out) {
        self.thread.queue.push_back(event);
        self.run(&mut Io { now, zk, out });
    }
}
