//! A broker: its replicas, its coordinators, the metadata it serves to clients, and the underlying control plane.
//!
//! Metadata delivery is left to the [`Plane`]. Source: `BrokerServer`, `KafkaServer`.

use super::Disk;
use super::kraft::KRaftPlane;
use super::zookeeper::ZooKeeperPlane;
use crate::config::Settings;
use crate::group::coordinator::{GroupCoordinator, Host};
use crate::id::{BrokerEpoch, CallId, Incarnation, NodeId, NodeKind, NodeList, Offset};
use crate::kraft::Quorum;
use crate::metadata::image::Image;
use crate::metadata::lifecycle::{BrokerState, Lifecycle};
use crate::metadata::producer_id_manager::{Controller as ControllerOfBroker, ProducerIdManager};
use crate::mode::MetadataPlane;
use crate::node::{Command, CommandResult, Input, Out, Subsystem, Timer};
use crate::replication::{Ctx, ReplicaManager};
use crate::time::Time;
use crate::transaction::{Host as TransactionHost, TransactionCoordinator};
use crate::wire::{Envelope, ErrorCode, Message, TransactionMessage};
use alloc::boxed::Box;
use alloc::sync::Arc;
use serde::Serialize;

/// A broker.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Broker {
    /// The broker's node id.
    pub id: NodeId,
    /// The broker's view of the cluster metadata.
    pub image: Arc<Image>,
    /// The replicas that the broker hosts.
    pub replicas: ReplicaManager,
    /// The broker's pool of producer ids.
    pub producer_ids: ProducerIdManager,
    /// The consumer groups that the broker coordinates.
    pub groups: GroupCoordinator,
    /// The transactions that the broker coordinates.
    pub transactions: TransactionCoordinator,
    /// The control plane, which delivers metadata and manages cluster membership.
    pub plane: Plane,
}

/// A broker's control plane.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Plane {
    /// The controller quorum.
    KRaft(Box<KRaftPlane>),
    /// ZooKeeper, with a controller elected from among the brokers.
    ZooKeeper(Box<ZooKeeperPlane>),
}

impl Broker {
    /// Creates a new incarnation of a KRaft broker. `quorum` is its observer of the metadata log, and `disk` is the
    /// rest of its durable state.
    pub fn new(quorum: Quorum, incarnation: Incarnation, settings: &Arc<Settings>, disk: Disk) -> Broker {
        let id = quorum.me().id;
        let plane = KRaftPlane::new(quorum, incarnation, disk.clean_shutdown_epoch, settings);
        Broker {
            id,
            image: Arc::default(),
            replicas: ReplicaManager::new(id, settings.clone(), disk.replicas),
            producer_ids: ProducerIdManager::new(id),
            groups: GroupCoordinator::new(id, settings.clone()),
            transactions: Default::default(),
            plane: Plane::KRaft(Box::new(plane)),
        }
    }

    /// Creates a new incarnation of a broker in ZooKeeper mode. `members` are the servers of the ensemble.
    pub fn on_zookeeper(id: NodeId, members: NodeList, settings: &Arc<Settings>, disk: Disk) -> Broker {
        let replicas = ReplicaManager::new(id, settings.clone(), disk.replicas);
        let producer_ids = ProducerIdManager::new(id);
        let by_rpc = settings.features.producer_ids_by_rpc;
        Broker {
            id,
            image: Arc::default(),
            replicas: replicas.on_plane(MetadataPlane::ZooKeeper),
            producer_ids: if by_rpc { producer_ids } else { producer_ids.on_zookeeper() },
            groups: GroupCoordinator::new(id, settings.clone()).on_zookeeper(),
            transactions: Default::default(),
            plane: Plane::ZooKeeper(Box::new(ZooKeeperPlane::new(id, members, settings))),
        }
    }

    /// The control plane, in KRaft mode.
    pub(crate) const fn kraft(&self) -> Option<&KRaftPlane> {
        match &self.plane {
            Plane::KRaft(plane) => Some(plane),
            Plane::ZooKeeper(_) => None,
        }
    }

    /// The control plane, in ZooKeeper mode.
    pub const fn zookeeper(&self) -> Option<&ZooKeeperPlane> {
        match &self.plane {
            Plane::KRaft(_) => None,
            Plane::ZooKeeper(plane) => Some(plane),
        }
    }

    /// Mutable access to the KRaft control plane. Outside this crate, only tests that construct invalid states use it.
    pub const fn kraft_mut(&mut self) -> Option<&mut KRaftPlane> {
        match &mut self.plane {
            Plane::KRaft(plane) => Some(plane),
            Plane::ZooKeeper(_) => None,
        }
    }

    /// The broker's observer of the metadata log, in KRaft mode.
    pub fn quorum(&self) -> Option<&Quorum> {
        self.kraft().map(|plane| &plane.quorum)
    }

    /// The registration and heartbeat state, in KRaft mode.
    pub fn lifecycle(&self) -> Option<&Lifecycle> {
        self.kraft().map(|plane| &plane.lifecycle)
    }

    /// The offset up to which the metadata log has been replayed (exclusive), in KRaft mode.
    pub fn applied(&self) -> Offset {
        self.kraft().map_or(Offset(0), |plane| plane.applied)
    }

    /// The epoch of the broker's registration.
    pub fn broker_epoch(&self) -> Option<BrokerEpoch> {
        match &self.plane {
            Plane::KRaft(plane) => plane.lifecycle.broker_epoch(),
            Plane::ZooKeeper(plane) => plane.broker_epoch(),
        }
    }

    /// The active controller, as known to this broker.
    pub fn controller(&self) -> Option<NodeId> {
        match &self.plane {
            Plane::KRaft(plane) => plane.quorum.leader(),
            Plane::ZooKeeper(plane) => plane.known_controller(),
        }
    }

    /// The broker's lifecycle state.
    pub fn state(&self) -> BrokerState {
        match &self.plane {
            Plane::KRaft(plane) => plane.lifecycle.state(),
            Plane::ZooKeeper(plane) => plane.state(),
        }
    }

    /// Whether the broker accepts connections. A starting broker sends requests but does not serve any.
    pub fn accepts_connections(&self) -> bool {
        match &self.plane {
            Plane::KRaft(plane) => plane.lifecycle.accepts_connections(),
            Plane::ZooKeeper(plane) => plane.accepts_connections(),
        }
    }

    pub(super) fn ctx(&self) -> Ctx {
        Ctx { controller: self.controller(), broker_epoch: self.broker_epoch() }
    }

    fn controller_of_ids(&self) -> ControllerOfBroker {
        ControllerOfBroker { known: self.controller(), broker_epoch: self.broker_epoch() }
    }

    pub(super) fn on(&mut self, now: Time, input: Input, out: &mut Out) {
        self.replicas.begin_input();
        match input {
            Input::Boot => {
                self.boot_plane(now, out);
                self.replicas.boot(now, out);
                self.report_offline_dirs(now, out);
                self.producer_ids.open(now);
            }
            Input::Deliver(envelope) => self.on_message(now, envelope, out),
            Input::Disconnected(node) => {
                self.on_plane_disconnected(now, node, out);
                self.producer_ids.on_disconnected(now, node, out);
                let ctx = self.ctx();
                self.replicas.on_disconnected(now, node, ctx, out);
                self.transactions.on_disconnected(now, node, out);
            }
            Input::Fire(timer) => self.on_timer(now, timer, out),
            Input::Call(call, command) => self.on_command(now, call, command, out),
        }
        self.on_plane_progress(now, out);
        self.groups.on_progress(now, &self.replicas, out);
        self.replicas.answer_markers(&self.image, out);
        self.with_transactions(|transactions, host| transactions.on_progress(now, host, out));
    }

    /// Calls `act` with the transaction coordinator and the broker state that it needs.
    fn with_transactions<T>(
        &mut self,
        act: impl FnOnce(&mut TransactionCoordinator, &mut TransactionHost<'_>) -> T,
    ) -> T {
        let controller = self.controller_of_ids();
        let mut host = TransactionHost {
            me: self.id,
            image: &self.image,
            replicas: &mut self.replicas,
            ids: &mut self.producer_ids,
            controller,
        };
        act(&mut self.transactions, &mut host)
    }

    fn boot_plane(&mut self, now: Time, out: &mut Out) {
        match &mut self.plane {
            Plane::KRaft(plane) => plane.boot(now, out),
            Plane::ZooKeeper(plane) => plane.boot(now, out),
        }
    }

    fn on_plane_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        match &mut self.plane {
            Plane::KRaft(plane) => plane.on_disconnected(now, node, out),
            Plane::ZooKeeper(_) => self.on_zookeeper_disconnected(now, node, out),
        }
    }

    /// Applies the control plane's latest changes to leaders and followers.
    fn on_plane_progress(&mut self, now: Time, out: &mut Out) {
        match self.plane {
            Plane::KRaft(_) => self.replay(now, out),
            Plane::ZooKeeper(_) => self.ask_zookeeper(now, out),
        }
    }

    /// Offers a message to the control plane, and returns it if the control plane does not handle it.
    fn offer_to_plane(&mut self, now: Time, envelope: Envelope, out: &mut Out) -> Option<Envelope> {
        match &mut self.plane {
            Plane::KRaft(plane) => plane.on_message(now, envelope, out),
            Plane::ZooKeeper(_) => self.on_zookeeper_message(now, envelope, out),
        }
    }

    fn on_message(&mut self, now: Time, envelope: Envelope, out: &mut Out) {
        let Some(envelope) = self.offer_to_plane(now, envelope, out) else { return };
        if matches!(envelope.message, Message::InitProducerIdRequest) {
            let asker = (envelope.from, envelope.correlation);
            let controller = self.controller_of_ids();
            self.producer_ids.on_init(now, controller, asker, out);
        } else if GroupCoordinator::handles_message(&envelope.message) {
            let admitted =
                self.with_transactions(|transactions, host| transactions.admit(now, host, envelope, out));
            let Some(envelope) = admitted else { return };
            let mut host = Host { image: &self.image, replicas: &mut self.replicas };
            self.groups.on_message(now, &mut host, envelope, out);
        } else if matches!(envelope.message, Message::AllocateProducerIdsResponse(_)) {
            self.producer_ids.on_message(now, &envelope, out);
        } else if envelope.message.part() == Subsystem::Transactions {
            self.on_transaction_message(now, envelope, out);
        } else if ReplicaManager::handles_message(&envelope.message) {
            let admitted =
                self.with_transactions(|transactions, host| transactions.admit(now, host, envelope, out));
            let Some(envelope) = admitted else { return };
            let ctx = self.ctx();
            self.replicas.on_message(now, &self.image, ctx, envelope, out);
        }
    }

    /// Transaction markers and transactional offset commits also affect groups.
    fn on_transaction_message(&mut self, now: Time, envelope: Envelope, out: &mut Out) {
        let ended = match &envelope.message {
            Message::Transaction(message) => match &**message {
                TransactionMessage::WriteTxnMarkersRequest(end) => Some(end.clone()),
                _ => None,
            },
            _ => None,
        };
        self.with_transactions(|transactions, host| transactions.on_message(now, host, envelope, out));
        if let Some(end) = ended {
            let what = (end.producer.producer_id, end.commit);
            self.groups.on_transaction_ended(now, &self.replicas, &end.partitions, what);
        }
        for envelope in self.transactions.take_released() {
            let mut host = Host { image: &self.image, replicas: &mut self.replicas };
            self.groups.on_message(now, &mut host, envelope, out);
        }
    }

    fn on_timer(&mut self, now: Time, timer: Timer, out: &mut Out) {
        if timer == Timer::ProducerIdsRequest {
            let controller = self.controller_of_ids();
            self.producer_ids.on_timer(now, controller, out);
        } else if timer == Timer::GroupCoordinator {
            let mut host = Host { image: &self.image, replicas: &mut self.replicas };
            self.groups.on_timer(now, &mut host, out);
        } else if timer == Timer::TransactionCoordinator {
            self.with_transactions(|transactions, host| transactions.on_timer(now, host, out));
        } else if ReplicaManager::handles(timer) {
            let ctx = self.ctx();
            self.replicas.on_timer(now, &self.image, ctx, timer, out);
            if timer == Timer::LogDirFailure {
                self.report_offline_dirs(now, out);
            }
        } else {
            match &mut self.plane {
                Plane::KRaft(plane) => plane.on_timer(now, &self.image, timer, out),
                Plane::ZooKeeper(_) => self.on_zookeeper_timer(now, timer, out),
            }
        }
    }

    fn on_command(&mut self, now: Time, call: CallId, command: Command, out: &mut Out) {
        match command {
            Command::FailAppend(partition) => self.replicas.fail_append(call, partition, out),
            Command::AbortTransaction { partition, offset } => {
                let outcome = self.replicas.abort_transaction(now, &self.image, (partition, offset), out);
                out.reply(call, outcome.map_or_else(CommandResult::Refused, |()| CommandResult::Done));
            }
            Command::DeleteRecords { partition, offset } => {
                self.replicas.delete_records(&self.image, call, partition, offset, out);
            }
            Command::ListOffsets { partition, offset } => {
                self.replicas.on_admin_lookup(now, &self.image, call, partition, offset, out);
            }
            Command::DeleteGroup(group) => {
                let mut host = Host { image: &self.image, replicas: &mut self.replicas };
                self.groups.on_delete(now, &mut host, call, group, out);
            }
            Command::ResetOffsets { group, partition, offset } => {
                let mut host = Host { image: &self.image, replicas: &mut self.replicas };
                self.groups.on_reset(now, &mut host, call, (group, partition, offset), out);
            }
            Command::ExpireSession(client) if client.kind() == NodeKind::Consumer => {
                let mut host = Host { image: &self.image, replicas: &mut self.replicas };
                let is_done = self.groups.expire_member(now, &mut host, client, out);
                out.reply(call, super::done_or_not(is_done));
            }
            Command::ElectLeader { partition, unclean: false }
                if self.replicas.has_election_timer(partition) =>
            {
                self.replicas.expire_election_timer(now, &self.image, partition, out);
                out.reply(call, CommandResult::Done);
            }
            Command::ShutDown => {
                self.replicas.begin_controlled_shutdown();
                match &mut self.plane {
                    Plane::KRaft(plane) => plane.lifecycle.begin_shutdown(out),
                    Plane::ZooKeeper(plane) => plane.begin_shutdown(now, out),
                }
                out.reply(call, CommandResult::Done);
            }
            Command::Snapshot { clean } => {
                let done = match &mut self.plane {
                    Plane::KRaft(plane) => plane.snapshot(&self.image, clean, out),
                    Plane::ZooKeeper(_) => false,
                };
                out.reply(call, super::done_or_not(done));
            }
            _ => match &mut self.plane {
                Plane::KRaft(_) => out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest)),
                Plane::ZooKeeper(plane) => {
                    plane.controller.on_command(now, &mut plane.client, call, command, out);
                }
            },
        }
    }

    /// The state left on disk when the process exits. `clean` is true after a graceful shutdown.
    pub(super) fn into_disk(mut self, clean: bool) -> Disk {
        // A broker with an offline log directory writes no clean shutdown file there, so its stop counts as unclean.
        let clean_shutdown_epoch =
            if clean && self.replicas.disk.offline_dirs().is_empty() { self.broker_epoch() } else { None };
        if clean {
            self.replicas.shut_down_cleanly();
        }
        let mut disk = match self.plane {
            Plane::KRaft(plane) => Disk { quorum: plane.quorum.disk, ..Disk::default() },
            Plane::ZooKeeper(_) => Disk::default(),
        };
        if clean {
            disk.quorum.log.flush();
        }
        Disk { replicas: self.replicas.disk, clean_shutdown_epoch, ..disk }
    }
}
