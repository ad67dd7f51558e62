//! A broker's ephemeral znode under `/brokers/ids`, which exists as long as the session that created it.
//!
//! Invariant: the broker epoch is the zxid that created the znode (KIP-380), so it increases with every incarnation and
//! every session.
//! Source: `KafkaZkClient.registerBroker`, `CheckedEphemeral`, `KafkaController.processRegisterBrokerAndReelect`.
//!
//! A starting broker exits if its id is taken (`NodeExistsException`) or it cannot connect in time
//! (`ZooKeeperClientTimeoutException`).
//!
//! Left out: `zookeeper.connection.timeout.ms` is always the session timeout, but at least 6 s. Deleting a znode left by
//! an expired session of the same process (ZOOKEEPER-2985) is unnecessary, because expiry always removes it here. The
//! znode is created with its data, whereas Kafka since 2.2 creates and fills it in one multi.

use super::ZooKeeperPlane;
use super::pending::{PendingRequest, ZkResult};
use crate::id::BrokerEpoch;
use crate::metadata::lifecycle::BrokerState;
use crate::node::{Effect, Out, Timer};
use crate::note::Note;
use crate::replication::ReplicaManager;
use crate::time::{Span, Time};
use crate::wire::{ZkReply, ZkRequest};
use crate::znode::{CreateMode, Data, Op, Path, Stat, ZooKeeperError};
use alloc::vec;

/// The time that a supervisor would take to restart the broker.
const RESTART_DELAY: Span = Span::secs(2);
/// The lowest `zookeeper.connection.timeout.ms` in the `server.properties` of any release.
const MIN_CONNECTION_TIMEOUT: Span = Span::secs(6);

impl ZooKeeperPlane {
    /// Limits the wait for the first connection.
    pub(super) fn await_first_session(&self, out: &mut Out) {
        if self.settings.features.failed_startup_exits {
            let timeout = self.settings.zookeeper_session_timeout.max(MIN_CONNECTION_TIMEOUT);
            out.arm(Timer::RegistrationTimeout, timeout);
        }
    }

    /// Closes the session, if there is one, and exits.
    pub(super) fn fail_startup(&mut self, now: Time, error: ZooKeeperError, out: &mut Out) {
        self.client.close(now, out);
        out.note(Note::StartupFailed { error });
        out.effects.push(Effect::Exit { clean: false });
    }

    /// Called when a server accepts the session. A new session must set everything up again, starting with the topic
    /// configs, which `KafkaServer.startup` reads along with the logs.
    pub(super) fn on_session(&mut self, now: Time, is_new: bool, replicas: &ReplicaManager, out: &mut Out) {
        if !is_new || self.state == BrokerState::ShuttingDown {
            return;
        }
        if self.state == BrokerState::Starting {
            out.disarm(Timer::RegistrationTimeout);
            self.read_configs_of_logs(now, replicas, out);
        }
        self.watch_configs(now, out);
        self.register(now, out);
    }

    /// Creates the broker's znode.
    pub(super) fn register(&mut self, now: Time, out: &mut Out) {
        let rack = self.settings.broker_rack.get(self.me.number()).map(|rack| char::from(rack.0));
        let create = Op::Create(Path::Broker(self.me), Data::Broker { rack }, CreateMode::Ephemeral);
        self.ask(now, PendingRequest::Registration, vec![ZkRequest::Write(create)], out);
    }

    pub(super) fn on_registration(&mut self, now: Time, answer: Option<&ZkResult>, out: &mut Out) {
        match answer {
            Some(Ok(ZkReply::Done(_, stat))) => self.on_registered(now, stat, out),
            Some(Err(ZooKeeperError::NodeExists)) => {
                let read = ZkRequest::GetData(Path::Broker(self.me), false);
                self.ask(now, PendingRequest::Owner, vec![read], out);
            }
            // The session has expired. The next session will register.
            _ => {}
        }
    }

    /// Handles an existing znode. It belongs either to this session, if only the response was lost, or to a previous
    /// incarnation, in which case it disappears when that session expires.
    pub(super) fn on_owner(&mut self, now: Time, answer: Option<&ZkResult>, out: &mut Out) {
        match answer {
            Some(Ok(ZkReply::Data(_, stat))) if Some(stat.ephemeral_owner) == self.client.session() => {
                self.on_registered(now, stat, out);
            }
            Some(Ok(_))
                if self.state == BrokerState::Starting && self.settings.features.failed_startup_exits =>
            {
                out.note(Note::BrokerNodeExists { retry: Span::ZERO });
                self.fail_startup(now, ZooKeeperError::NodeExists, out);
            }
            Some(Ok(_)) => {
                out.note(Note::BrokerNodeExists { retry: RESTART_DELAY });
                out.arm(Timer::Heartbeat, RESTART_DELAY);
            }
            Some(Err(ZooKeeperError::NoNode)) => self.register(now, out),
            _ => {}
        }
    }

    /// Completes registration, after which the embedded controller takes part in elections
    /// (`RegisterBrokerAndReelect`).
    fn on_registered(&mut self, now: Time, stat: &Stat, out: &mut Out) {
        let broker_epoch = BrokerEpoch(stat.czxid.0);
        if self.broker_epoch == Some(broker_epoch) {
            return;
        }
        self.broker_epoch = Some(broker_epoch);
        if self.state == BrokerState::Starting {
            self.state = BrokerState::Running;
        }
        out.disarm(Timer::Heartbeat);
        out.note(Note::BrokerNodeCreated { broker_epoch });
        self.controller.on_registered(now, &mut self.client, out);
    }
}
