//! The cluster's processes and their state, as read by the checker and the views.

pub mod action;
pub mod adapt;
pub mod clock;
pub mod ensemble;
mod fast_failover;
pub(crate) mod gaps;
pub mod genesis;
pub mod lag;
pub mod limits;
pub mod load;
pub mod message_description;
pub mod net;
mod normalise;
pub mod production;
pub mod queue;
mod quota;
pub(crate) mod reach;
pub mod sites;
pub mod step;
mod timers;
mod validation;
pub mod words;

use crate::world::clock::Clock;
use crate::world::ensemble::Ensemble;
use crate::world::genesis::Genesis;
use crate::world::load::Machines;
use crate::world::words::Names;
use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::id::{
    DirectoryId, Incarnation, LeaderEpoch, NodeId, NodeKind, TopicId, TopicPartition,
};
use kraftscope_protocol::kraft::Quorum;
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::{Disk, Process};
use kraftscope_protocol::record::PartitionRegistration;
use kraftscope_protocol::replication::tiered::RemoteTier;
use kraftscope_protocol::replication::{ReplicaDisk, ReplicaLog};
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::voters::VoterSet;
use kraftscope_protocol::zookeeper::Database;
use serde::Serialize;

/// Whether a process is up, paused or down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Health {
    /// The process is running.
    Up,
    /// The process is paused, and its messages and timers wait.
    Paused,
    /// The process is down. Views show the state left on its disk.
    Down,
}

/// One node, whether or not its process is running.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Slot {
    /// The node's id.
    pub id: NodeId,
    /// Whether it is up, paused or down.
    pub health: Health,
    /// The process, while it is up or paused.
    pub process: Option<Process>,
    /// Its disk, while it is down.
    pub disk: Disk,
    /// The disk's directory id (KIP-853).
    pub directory: DirectoryId,
    /// The current incarnation, starting at 1, or 0 if it has never started.
    pub incarnation: Incarnation,
    /// The start time of this incarnation.
    pub started_at: Time,
    /// Whether the machine has power. If so, connections to a dead process are refused instead of timing out.
    pub powered: bool,
}

impl Slot {
    /// The node's partition logs, whether or not its process is running.
    pub fn logs(&self) -> &ReplicaDisk {
        self.process
            .as_ref()
            .and_then(Process::broker)
            .map_or(&self.disk.replicas, |broker| &broker.replicas.disk)
    }

    /// Its log of a partition, unless that is on a broken disk, which can only be replaced.
    pub(crate) fn surviving_log(&self, partition: TopicPartition) -> Option<&ReplicaLog> {
        let disk = self.logs();
        let is_intact = |log: &&ReplicaLog| disk.dirs.get(usize::from(log.dir)).is_none_or(|dir| !dir.broken);
        disk.replicas.get(&partition).filter(is_intact)
    }

    pub(crate) fn logs_mut(&mut self) -> &mut ReplicaDisk {
        match &mut self.process {
            Some(Process::Broker(broker)) => &mut broker.replicas.disk,
            _ => &mut self.disk.replicas,
        }
    }
}

/// All processes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct World {
    /// Virtual time.
    pub now: Time,
    /// The initial configuration.
    pub genesis: Arc<Genesis>,
    /// The nodes, ordered by id.
    pub slots: Vec<Slot>,
    /// Clocks that are or were inaccurate.
    pub clocks: ShortMap<NodeId, Clock>,
    /// The limits of the nodes, and the load on them.
    pub machines: Machines,
    /// The object store and its segments, if the brokers have tiered storage.
    pub remote: Option<Box<RemoteTier>>,
    /// The committed state of the ZooKeeper ensemble.
    pub(crate) ensemble: Option<Ensemble>,
    places: SlotIndex,
}

/// Maps node ids to slot indexes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct SlotIndex(Arc<[u16]>);

const NO_SLOT: u16 = u16::MAX;

impl SlotIndex {
    fn of(ids: &[NodeId]) -> SlotIndex {
        let length = ids.iter().map(|id| usize::from(id.0) + 1).max().unwrap_or_default().max(256);
        let mut places = alloc::vec![NO_SLOT; length];
        for (place, id) in ids.iter().enumerate() {
            places[usize::from(id.0)] = place as u16;
        }
        SlotIndex(places.into())
    }

    fn get(&self, id: NodeId) -> usize {
        usize::from(self.0.get(usize::from(id.0)).copied().unwrap_or(NO_SLOT))
    }
}

impl World {
    /// Creates all nodes of the genesis, with no process started.
    pub(crate) fn new(genesis: Arc<Genesis>) -> World {
        let clients = genesis.producer_ids().chain(genesis.consumer_ids());
        let ids: Vec<NodeId> = genesis
            .broker_ids()
            .chain(genesis.all_controller_ids())
            .chain(genesis.zookeeper_ids())
            .chain(clients)
            .collect();
        let places = SlotIndex::of(&ids);
        let slot = |id| Slot {
            id,
            health: Health::Down,
            process: None,
            disk: Disk::default(),
            directory: DirectoryId::first_of(id),
            incarnation: Incarnation(0),
            started_at: Time::ZERO,
            powered: true,
        };
        let zookeeper = genesis.mode.metadata() == MetadataPlane::ZooKeeper;
        let ensemble = zookeeper.then(Ensemble::default);
        let slots = ids.into_iter().map(slot).collect();
        let clocks = ShortMap::new();
        let machines = Machines { configs: genesis.nodes.clone(), loads: ShortMap::new() };
        let remote = genesis.process_settings().has_tiered_storage().then(Box::default);
        World { now: Time::ZERO, genesis, slots, clocks, machines, remote, ensemble, places }
    }

    /// The slot of this node.
    pub fn slot(&self, id: NodeId) -> Option<&Slot> {
        self.slots.get(self.place(id))
    }

    /// The slot of this node.
    pub fn slot_mut(&mut self, id: NodeId) -> Option<&mut Slot> {
        let place = self.place(id);
        self.slots.get_mut(place)
    }

    /// The node's slot index, which is out of range if the node does not exist.
    pub fn place(&self, id: NodeId) -> usize {
        self.places.get(id)
    }

    /// The node's health. A node that does not exist is down.
    pub fn health(&self, id: NodeId) -> Health {
        self.slot(id).map_or(Health::Down, |slot| slot.health)
    }

    /// The process of this node, if it is up or paused.
    pub fn process(&self, id: NodeId) -> Option<&Process> {
        self.slot(id)?.process.as_ref()
    }

    /// Nodes of one kind.
    pub fn of_kind(&self, kind: NodeKind) -> impl Iterator<Item = &Slot> + '_ {
        self.slots.iter().filter(move |slot| slot.id.kind() == kind)
    }

    /// The voters of the metadata quorum according to the leader of the highest epoch or, if there is no leader, the
    /// most up-to-date log.
    pub fn voters(&self) -> VoterSet {
        let quorums = self.of_kind(NodeKind::Controller).filter_map(|slot| slot.process.as_ref()?.quorum());
        let rank = |quorum: &&Quorum| (quorum.is_leader(), quorum.log().last_epoch(), quorum.log().end());
        quorums.max_by_key(rank).map_or_else(|| self.genesis.voters(), |quorum| *quorum.voters())
    }

    /// The leader of this partition's Raft group (kafkaraft) and its epoch. If several replicas believe they lead, this
    /// is the one in the latest epoch.
    pub fn raft_leader(&self, partition: TopicPartition) -> Option<(NodeId, LeaderEpoch)> {
        let leading = self.of_kind(NodeKind::Broker).filter_map(|slot| {
            let replicas = &slot.process.as_ref()?.broker()?.replicas;
            let leads = replicas.rafts()?.group(partition)?.is_leader();
            leads.then(|| Some((replicas.partition(partition)?.leader_epoch, slot.id))).flatten()
        });
        leading.max().map(|(epoch, leader)| (leader, epoch))
    }

    /// The highest epoch of any replica in this partition's Raft group (kafkaraft).
    pub fn raft_epoch(&self, partition: TopicPartition) -> LeaderEpoch {
        let epochs = self.of_kind(NodeKind::Broker).filter_map(|slot| {
            let disk = match slot.process.as_ref().and_then(Process::broker) {
                Some(broker) => &broker.replicas.disk,
                None => &slot.disk.replicas,
            };
            Some(disk.replicas.get(&partition)?.vote.epoch)
        });
        epochs.max().unwrap_or_default()
    }

    /// The committed state of the ZooKeeper ensemble, if there is one.
    pub const fn ensemble(&self) -> Option<&Ensemble> {
        self.ensemble.as_ref()
    }

    /// The znodes and sessions of the most up-to-date running ZooKeeper server. A restarted server replays its log only
    /// once there is a leader; until then, the committed state stands in for it. It also does once writes have
    /// been erased, because the server with the highest zxid may then have an abandoned tree.
    pub fn zookeeper_database(&self) -> Option<&Database> {
        let servers = self.slots.iter().filter_map(|slot| match &slot.process {
            Some(Process::ZooKeeper(server)) => Some(server),
            _ => None,
        });
        let furthest = servers.max_by_key(|server| (server.zxid(), server.disk.log.end()))?;
        let awaits_replay = furthest.zxid().0 == 0 && furthest.disk.log.end().0 > 0;
        let is_outvoted = self.ensemble()?.has_lost_writes();
        Some(if awaits_replay || is_outvoted { self.ensemble()?.database() } else { furthest.database() })
    }

    /// Clears the ensemble events from the previous step.
    pub(crate) fn begin_step(&mut self) {
        if let Some(ensemble) = &mut self.ensemble {
            ensemble.begin();
        }
    }

    /// Applies any new commits known to this ZooKeeper server.
    #[inline(always)]
    pub(crate) fn follow_ensemble(&mut self, node: NodeId, notes: &mut Vec<Note>) {
        if node.kind() != NodeKind::ZooKeeper {
            return;
        }
        self.forget_erased_writes(node, notes);
        let place = self.place(node);
        if let Some(ensemble) = &mut self.ensemble
            && let Some(Process::ZooKeeper(server)) =
                self.slots.get(place).and_then(|slot| slot.process.as_ref())
        {
            ensemble.follow(server, notes);
        }
    }

    /// Rebuilds the ensemble's state if this server's step has made it lose committed transactions.
    fn forget_erased_writes(&mut self, node: NodeId, notes: &[Note]) {
        if let Some(ensemble) = &mut self.ensemble {
            ensemble.has_lost_disk |= notes.iter().any(|note| matches!(note, Note::DiskReplaced { .. }));
        }
        let Some(ensemble) = self.ensemble.as_ref().filter(|ensemble| ensemble.has_lost_disk) else { return };
        let server = |id| match self.process(id) {
            Some(Process::ZooKeeper(server)) => Some(&**server),
            _ => None,
        };
        let slots = self.of_kind(NodeKind::ZooKeeper);
        let logs: Vec<_> = slots
            .map(|slot| server(slot.id).map_or(&slot.disk.zookeeper.log, |server| &server.disk.log))
            .collect();
        if let Some((log, end)) = ensemble.replacement(&logs, server(node)) {
            self.ensemble = Some(ensemble.rebuilt(log, end, self.names()));
        }
    }

    /// The active controller, its epoch, and the metadata that an administrator would see, from the KRaft controller or
    /// from ZooKeeper.
    pub fn controller_and_image(&self) -> Option<(NodeId, LeaderEpoch, &Image)> {
        let id = self.active_controller()?;
        let process = self.process(id)?;
        if let Some(ensemble) = &self.ensemble {
            let epoch = process.broker()?.zookeeper()?.controller.epoch();
            return Some((id, LeaderEpoch(epoch), ensemble.image()));
        }
        let epoch = process.quorum().map_or(LeaderEpoch(0), |quorum| quorum.epoch());
        Some((id, epoch, process.control()?.image()))
    }

    /// The active controller with the highest epoch. In ZooKeeper mode this is a broker.
    pub fn active_controller(&self) -> Option<NodeId> {
        if self.genesis.mode.metadata() == MetadataPlane::ZooKeeper {
            let active = self.of_kind(NodeKind::Broker).filter_map(|slot| {
                let controller = &slot.process.as_ref()?.broker()?.zookeeper()?.controller;
                controller.is_active().then(|| (controller.epoch(), slot.id))
            });
            return active.max().map(|(_, id)| id);
        }
        let active = self.of_kind(NodeKind::Controller).filter_map(|slot| {
            let process = slot.process.as_ref()?;
            let active = process.control()?.is_active();
            active.then(|| (process.quorum().map(|quorum| quorum.epoch()), slot.id))
        });
        active.max().map(|(_, id)| id)
    }

    /// The authoritative metadata: the active controller's image or, if there is none, the most up-to-date broker's
    /// image. In ZooKeeper mode it comes from the znode tree.
    pub fn truth(&self) -> Option<&Image> {
        if let Some(ensemble) = &self.ensemble {
            return Some(ensemble.image());
        }
        let active = self.active_controller().and_then(|id| self.process(id)?.control());
        let brokers = self.slots.iter().filter_map(|slot| slot.process.as_ref()?.broker());
        let furthest = || brokers.max_by_key(|broker| broker.applied());
        active.map(|control| control.image()).or_else(|| furthest().map(|broker| &*broker.image))
    }

    /// Whether a topic has been deleted, or is being deleted in ZooKeeper mode.
    pub(crate) fn is_topic_deleted(&self, topic: TopicId) -> bool {
        self.truth().is_some_and(|image| image.is_deleted(topic))
            || self.ensemble().is_some_and(|ensemble| ensemble.is_deleting(topic))
    }

    /// A partition's registration in the authoritative metadata.
    pub fn registration(&self, partition: TopicPartition) -> Option<&PartitionRegistration> {
        self.truth()?.partitions.get(&partition)
    }

    /// A partition's leader and leader epoch, according to the controller or its Raft group. `None` if the partition
    /// does not exist.
    pub fn leader_of(&self, partition: TopicPartition) -> Option<(Option<NodeId>, LeaderEpoch)> {
        let found = self.registration(partition)?;
        Some(match self.genesis.mode.replication() {
            ReplicationPlane::Isr => (found.leader, found.leader_epoch),
            ReplicationPlane::Raft => match self.raft_leader(partition) {
                Some((leader, epoch)) => (Some(leader), epoch),
                None => (None, self.raft_epoch(partition)),
            },
        })
    }

    /// Topic names by id, from the genesis and the metadata.
    pub fn names(&self) -> Names {
        let erased = self.ensemble().and_then(|ensemble| ensemble.erased_names.clone());
        let mut names = erased.unwrap_or_else(|| self.genesis.each_topic().map(|topic| topic.name).collect());
        let truth = self.truth();
        let deleted = truth.iter().flat_map(|image| image.deleted_topics().map(|(&id, &name)| (id, name)));
        let known = truth.iter().flat_map(|image| image.topics.iter().map(|(&id, topic)| (id, topic.name)));
        for (id, name) in deleted.chain(known) {
            let place = usize::from(id.0);
            if names.len() <= place {
                names.resize(place + 1, name);
            }
            names[place] = name;
        }
        Names(names)
    }
}
