//! The invariant checker. After every step, it checks the state that the step touched.
//!
//! It keeps ghost state that no process could know: everything ever committed, the leader of every epoch, and what was
//! acknowledged and read. It never changes the world; violations are added to the step as notes.
//!
//! Start with [`table`] (the invariants) and [`findings`] (the results). The observers are `quorum` with `quorum_*`,
//! `batches`, `truth` with `registration`, `zookeeper` and `ensemble`, `replicas` and `partition` with `logs`,
//! `copies`, `cleaning`, `isr` and `partition_*`, `clients`, `groups`, `group_members` and `transactions`. Each invariant's statement and
//! source are at the top of the file that checks it.
//!
//! Only the node that took the step is checked, and on a broker only the replicas that changed. Entries are compared
//! when they are appended, when a high watermark passes them, when a replica becomes leader and after a truncation.
//!
//! To stay fast, the checker compares a small summary of the process that took the step, and looks closer only if that
//! changed. A broker reports which replicas the step touched (`replication/hosted.rs`); debug builds verify that list.
//! The checker also tracks whether each invariant's preconditions (such as `acks=all`) hold in the run.

pub mod findings;
pub mod table;

mod batches;
mod cleaning;
mod clients;
mod copies;
mod disks;
mod ensemble;
mod group_members;
mod groups;
mod isr;
mod logs;
mod partition;
mod partition_commit;
mod partition_leader;
mod partition_loss;
mod producers;
mod quorum;
mod quorum_commit;
mod quorum_election;
mod quorum_roles;
mod quorum_snapshot;
mod quorum_voters;
mod raft_groups;
mod registration;
mod replicas;
mod seen;
mod tiers;
mod transactions;
mod truth;
mod zookeeper;

pub use findings::{State, Subject, VoidReason};
pub use seen::partition::Acknowledged;
pub use table::{INVARIANTS, Invariant, InvariantId, Precondition};

use crate::world::action::{Action, Change};
use crate::world::ensemble::Event;
use crate::world::genesis::Genesis;
use crate::world::step::Step;
use crate::world::{Slot, World};
use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use clients::ClientGhost;
use findings::{Findings, RunFacts};
use group_members::GroupGhost;
use kraftscope_protocol::config::ReadMode;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, Offset, TopicPartition};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::{Controller, Process};
use kraftscope_protocol::record::Record;
use quorum::QuorumGhost;
use replicas::BrokerStep;
use seen::partition::{PartitionGhost, Partitions};
use seen::truth::{Incarnations, PartitionDelta, Truth};
use transactions::TransactionGhost;
use truth::Event as MetadataEvent;

/// Checks the invariants of a run.
#[derive(Clone, Debug, Default)]
pub struct Checker {
    findings: Findings,
    quorum: QuorumGhost,
    truth: Truth,
    partitions: Partitions,
    clients: ClientGhost,
    groups: GroupGhost,
    transactions: TransactionGhost,
    /// The active controller of each epoch.
    active: Vec<(LeaderEpoch, NodeId)>,
    /// The offset up to which each broker's image has been compared, by slot index.
    applied: Vec<kraftscope_protocol::id::Offset>,
    /// Whether each process was running when last observed, by slot index.
    running: Vec<bool>,
    incarnations: Incarnations,
    controllers: zookeeper::Controllers,
    ensemble: ensemble::EnsembleGhost,
    /// Whether eligible leader replicas are enabled.
    elr: bool,
    /// Whether the high watermark waits for min.insync.replicas.
    min_isr_enforced: bool,
}

/// Which replicas of a broker are compared with their last observed state.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    AllReplicas,
    TouchedReplicas,
}

/// Whether the action disturbs messages in a way that a TCP connection never would.
const fn breaks_order(action: Option<Action>) -> bool {
    matches!(
        action,
        Some(
            Action::Drop(_)
                | Action::Duplicate(_)
                | Action::Delay(..)
                | Action::Configure(Change::Reorder(true))
        )
    )
}

fn findings_of(genesis: &Genesis) -> Findings {
    match genesis.mode.replication() {
        ReplicationPlane::Isr => Findings::default(),
        ReplicationPlane::Raft => {
            let mode = genesis.settings.kafkaraft_read_mode;
            Findings::of_groups(matches!(mode, ReadMode::ReadIndex | ReadMode::Lease))
        }
    }
}

impl Checker {
    /// Creates a checker for the cluster described by `genesis`.
    pub(crate) fn new(genesis: &Genesis) -> Checker {
        let servers = genesis.all_controller_ids().chain(genesis.zookeeper_ids());
        let nodes = usize::from(genesis.brokers) + servers.count();
        let nodes =
            nodes + usize::from(genesis.zookeepers) + genesis.producers.len() + genesis.consumers.len();
        Checker {
            applied: alloc::vec![kraftscope_protocol::id::Offset(0); nodes],
            running: alloc::vec![false; nodes],
            elr: genesis.settings.features.elr,
            min_isr_enforced: genesis.settings.features.strict_min_isr,
            quorum: QuorumGhost::new(genesis.voters()),
            findings: findings_of(genesis),
            ..Checker::default()
        }
    }

    /// The number of violations so far.
    pub fn broken_count(&self) -> u64 {
        self.findings.broken_count()
    }

    /// The status of the invariant in this row of [`INVARIANTS`], or `None` if the row is out of range.
    pub fn state(&self, row: u32) -> Option<State> {
        let rule = *InvariantId::ALL.get(row as usize)?;
        let ghosts = &self.partitions.ghosts;
        let all = |why: fn(&PartitionGhost) -> Option<VoidReason>| {
            let first = why(ghosts.first()?)?;
            ghosts.iter().all(|ghost| why(ghost).is_some()).then_some(first)
        };
        let given = RunFacts {
            void: all(|ghost| ghost.void),
            losses: all(|ghost| ghost.losses),
            acks_all: self.clients.any_acks_all,
            idempotence: ghosts.iter().any(|ghost| !ghost.newest.is_empty()),
            elr: self.elr,
            min_isr_enforced: self.min_isr_enforced,
        };
        Some(self.findings.state(rule, &given))
    }

    /// Partitions that have lost their guarantees, and why.
    pub fn void(&self) -> impl Iterator<Item = (TopicPartition, VoidReason)> + '_ {
        self.partitions.ghosts.iter().filter_map(|ghost| Some((ghost.id, ghost.void?)))
    }

    /// Partitions that no longer tolerate a disk loss, and why.
    pub fn losses(&self) -> impl Iterator<Item = (TopicPartition, VoidReason)> + '_ {
        self.partitions.ghosts.iter().filter_map(|ghost| Some((ghost.id, ghost.losses?)))
    }

    /// Acknowledged records that a later leader is missing, ordered by partition.
    pub fn lost(&self) -> impl Iterator<Item = (TopicPartition, &Acknowledged)> + '_ {
        self.partitions.ghosts.iter().flat_map(|ghost| ghost.lost.iter().map(move |lost| (ghost.id, lost)))
    }

    /// Those of [`Checker::lost`] that retention or an administrator had not already deleted.
    pub(crate) fn lost_unexpired(&self) -> impl Iterator<Item = (TopicPartition, Acknowledged)> + '_ {
        self.partitions.ghosts.iter().flat_map(|ghost| {
            let mut expired = ghost.expired.iter().peekable();
            ghost
                .lost
                .iter()
                .filter(move |lost| expired.next_if_eq(lost).is_none())
                .map(|lost| (ghost.id, *lost))
        })
    }

    /// The number of acknowledged records that no disk has, except those that were deleted on purpose.
    pub(crate) fn destroyed_count(&self, world: &World) -> u64 {
        let without_copy = self.lost_unexpired().filter(|(partition, lost)| {
            let mut replicas = world.slots.iter().filter_map(|slot| slot.surviving_log(*partition));
            !replicas.any(|replica| replica.log.holds(lost.offset, &lost.record))
        });
        without_copy.chain(self.destroyed(world)).map(|(_, lost)| u64::from(lost.record.count)).sum()
    }

    /// Acknowledged records that no disk has, and that [`Checker::lost`] will list once their partition has a new leader.
    pub(crate) fn destroyed(&self, world: &World) -> Vec<(TopicPartition, Acknowledged)> {
        let mut destroyed = Vec::new();
        for ghost in &self.partitions.ghosts {
            // A log loses its end, so the search stops at the first record that still exists.
            let newest_first = (0..ghost.acknowledged.end().0)
                .rev()
                .map_while(|index| ghost.acknowledged.get(Offset(index)));
            let gone = newest_first.map(|entry| entry.body).take_while(|record| {
                record.offset >= ghost.deleted_before
                    && !partition_loss::survives(ghost, world, record)
                    && partition_loss::exists(ghost, world)
            });
            destroyed
                .extend(gone.filter(|record| !ghost.lost.contains(record)).map(|record| (ghost.id, record)));
        }
        destroyed.reverse();
        destroyed
    }

    /// The records of a partition that any of its leaders has committed.
    pub fn committed(&self, partition: TopicPartition) -> Option<&Log<Record>> {
        self.partitions.ghosts.iter().find(|ghost| ghost.id == partition).map(|ghost| &ghost.committed)
    }

    /// The epoch of the metadata record that a leader has committed at this offset.
    pub(crate) fn committed_metadata_epoch(&self, offset: Offset) -> Option<LeaderEpoch> {
        self.quorum.committed.get(offset).map(|entry| entry.epoch)
    }

    /// The offset after the last record of a partition that any consumer has read.
    pub(crate) fn read_end(&self, partition: TopicPartition) -> Option<Offset> {
        self.partitions.ghosts.iter().find(|ghost| ghost.id == partition).map(|ghost| ghost.consumed)
    }

    /// Shares the storage of identical records with these logs.
    pub(crate) fn share_records(&mut self, logs: &BTreeMap<TopicPartition, Log<Record>>) {
        for ghost in &mut self.partitions.ghosts {
            if let Some(log) = logs.get(&ghost.id).filter(|log| log.end() > ghost.committed.start()) {
                Arc::make_mut(ghost).committed.share_with(log);
            }
        }
    }

    /// Checks the state that `step` touched.
    pub fn observe(&mut self, world: &World, step: &mut Step) {
        self.observe_step(world, step, Scope::AllReplicas);
    }

    /// Like [`Checker::observe`], for a world that has changed only by `step`.
    pub(crate) fn observe_touched(&mut self, world: &World, step: &mut Step) {
        self.observe_step(world, step, Scope::TouchedReplicas);
    }

    fn observe_step(&mut self, world: &World, step: &mut Step, scope: Scope) {
        self.findings.begin(step.event);
        if breaks_order(step.action) {
            self.findings.disorder();
        }
        let Some(slot) = step.node.and_then(|node| world.slot(node)) else { return };
        let place = world.place(slot.id);
        let was_running = core::mem::replace(&mut self.running[place], slot.process.is_some());
        let lost_its_disk =
            |note: &Note| matches!(note, Note::DiskReplaced { .. } | Note::LogDirReplaced { .. });
        if slot.process.is_none() && (was_running || step.notes.iter().any(lost_its_disk)) {
            self.applied[place] = kraftscope_protocol::id::Offset(0);
            self.partitions.on_down(world, place, slot, &mut self.findings);
        }
        match &slot.process {
            Some(Process::Producer(_) | Process::External(_)) => {
                let Checker { findings, truth, partitions, clients, .. } = self;
                clients.observe_producer(world, truth, partitions, slot.id, step, findings);
            }
            Some(Process::Consumer(consumer)) => {
                let Checker { findings, truth, partitions, clients, groups, .. } = self;
                clients.observe_consumer(partitions, slot, consumer, &step.notes, findings);
                groups.observe(truth, partitions, (slot.id, consumer), &step.notes, findings);
            }
            Some(Process::Broker(_) | Process::Controller(_) | Process::ZooKeeper(_)) | None => {
                self.observe_server(world, slot, step, scope)
            }
        }
        self.findings.take(&mut step.notes);
    }

    fn observe_server(&mut self, world: &World, slot: &Slot, step: &Step, scope: Scope) {
        self.observe_ensemble(world);
        self.ensemble.on_step(slot, &step.notes);
        self.groups.forget(&step.notes);
        if self.quorum.observe(world, slot, &step.notes, &mut self.findings) {
            let Checker { quorum, truth, findings, .. } = self;
            let changed = truth.replay(&quorum.committed, &quorum.batches, &world.genesis, findings);
            quorum.forget_batches();
            for event in &changed {
                match *event {
                    MetadataEvent::PartitionDelta(change) => self.on_change(world, &change),
                    MetadataEvent::Deleted(topic) => {
                        self.partitions.on_topic_deleted(topic, self.findings.event());
                    }
                    MetadataEvent::Registered(broker, incarnation) => {
                        self.incarnations.set(broker, incarnation);
                        if self.elr {
                            let Checker { findings, partitions, incarnations, .. } = self;
                            partition_loss::check_registered(
                                &partitions.ghosts,
                                world,
                                incarnations,
                                broker,
                                findings,
                            );
                        }
                    }
                }
            }
        }
        match &slot.process {
            Some(Process::Controller(controller)) => self.check_active(slot.id, controller),
            Some(Process::Broker(broker)) => {
                let place = world.place(slot.id);
                if self.applied[place] != broker.applied() {
                    self.applied[place] = broker.applied();
                    self.truth.check_broker(slot.id, broker, &mut self.findings);
                }
                let Checker { findings, truth, partitions, .. } = self;
                let touched = if scope == Scope::TouchedReplicas { broker.replicas.touched() } else { None };
                partitions.observe(
                    &BrokerStep { world, truth, slot, broker, notes: &step.notes },
                    touched,
                    findings,
                );
                tiers::observe(world, partitions, broker, &step.notes, findings);
                self.transactions.observe(truth, partitions, (slot.id, &step.notes), findings);
                raft_groups::check_reads(world, partitions, slot.id, broker, findings);
                groups::check(slot.id, broker, findings);
                if broker.zookeeper().is_some() {
                    self.controllers.check_broker(world, slot.id, broker, &mut self.findings);
                }
            }
            Some(Process::ZooKeeper(server)) => self.ensemble.observe(slot, server, &mut self.findings),
            Some(Process::Producer(_) | Process::Consumer(_) | Process::External(_)) | None => {}
        }
    }

    /// Checks the transactions that the ZooKeeper ensemble committed in this step.
    fn observe_ensemble(&mut self, world: &World) {
        // After writes were erased, epochs and topic ids start over, and cannot be compared with the earlier ones.
        let Some(ensemble) = world.ensemble().filter(|ensemble| !ensemble.has_lost_writes()) else { return };
        let settings = &world.genesis.settings;
        for event in ensemble.events() {
            let Checker { controllers, truth, findings, .. } = self;
            let change = controllers.follow(event, truth, settings, findings);
            if let Some(change) = change {
                self.on_change(world, &change);
            }
            match *event {
                Event::Registered(broker, _) => {
                    if let Some(slot) = world.slot(broker) {
                        self.incarnations.set(broker, slot.incarnation);
                    }
                    self.truth.image.brokers.clone_from(&ensemble.image().brokers);
                }
                Event::Unregistered(_) => self.truth.image.brokers.clone_from(&ensemble.image().brokers),
                Event::Topic(_) => {
                    self.truth.image.topics.clone_from(&ensemble.image().topics);
                    self.truth.image.deleted.clone_from(&ensemble.image().deleted);
                }
                Event::Deleting(topic) => self.partitions.on_topic_deleted(topic, self.findings.event()),
                Event::Partition { .. } | Event::PartitionGone(_) | Event::Controller(..) => {}
            }
        }
    }

    /// Checks a partition change made by the controller.
    fn on_change(&mut self, world: &World, change: &PartitionDelta) {
        if self.findings.has_groups() {
            return;
        }
        let Checker { findings, truth, partitions, incarnations, .. } = self;
        disks::check_elected(truth, change, findings);
        let ghost = partitions.ghost(change.partition);
        ghost.on_change(world, incarnations, change, findings);
        if self.elr {
            partition_loss::check_members(ghost, world, incarnations, &change.after, findings);
        }
        if change.before.is_some_and(|b| b.isr == change.after.isr && b.elr == change.after.elr) {
            return;
        }
        partition_commit::check_candidates(ghost, world, change, findings);
        if truth.image.partitions.get(&change.partition) != Some(&change.after) {
            return; // A later record of the same commit has changed it again.
        }
        let leader = change.after.leader.and_then(|leader| world.slot(leader));
        let broker = leader.and_then(|slot| slot.process.as_ref()).and_then(|process| process.broker());
        let Some((broker, slot)) = broker.zip(leader) else { return };
        let partition = broker.replicas.partition(change.partition);
        let newest = partition.is_some_and(|p| p.is_leader() && p.leader_epoch == change.after.leader_epoch);
        if newest && ghost.void.is_none() {
            isr::check_superset(world, truth, change.partition, (slot.id, broker), findings);
        }
    }

    /// Checks K16 on the controller side.
    fn check_active(&mut self, id: NodeId, controller: &Controller) {
        if !controller.control.is_active() {
            return;
        }
        let epoch = controller.quorum.epoch();
        if self.active.last() == Some(&(epoch, id)) {
            return;
        }
        let subject = Subject::node(id);
        self.findings.check(InvariantId::K16, controller.quorum.is_leader(), subject);
        match self.active.binary_search_by_key(&epoch, |&(epoch, _)| epoch) {
            Ok(place) => self.findings.check(InvariantId::K16, self.active[place].1 == id, subject),
            Err(place) => self.active.insert(place, (epoch, id)),
        }
    }
}
