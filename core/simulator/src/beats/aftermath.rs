//! Follows a cluster that is left alone, and remembers the last thing that mattered.
//!
//! Every change of roles matters. After each one, so do a node's first reaction of each kind, the first writes that have
//! to wait, and reading or copying the backlog. Anything later only repeats those.

use super::pending::Pending;
use crate::account::{self, HORIZON, NOTICEABLE};
use crate::history::NoteLog;
use crate::sim::Sim;
use crate::view::{ClusterView, Health};
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NodeId, NodeList, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Time};

/// How long the final state is shown. Clients also find a preferred leader within this time.
const TAIL: Span = Span::secs(3);
/// A cluster that changes into the same roles more often than this will not settle.
const MAX_RETURNS: usize = 8;

pub(super) struct Aftermath {
    /// The roles at the start and after each change.
    roles: Vec<Roles>,
    /// The time of the last change.
    changed: Time,
    /// When a producer last wrote to a deposed leader.
    misdirected: Time,
    /// The time of the last change, reaction or waiting write.
    disturbed: Time,
    /// When a reader last worked on its backlog.
    caught_up: Time,
    /// Changes up to this time are the result of housekeeping.
    housekeeping_end: Time,
    /// The nodes' reactions since the last change, by the key of their note.
    reactions: Vec<(Option<NodeId>, &'static str)>,
    /// For each producer and partition with a late write since the last change: writes from before this time matter.
    cutoffs: BTreeMap<(NodeId, Option<TopicPartition>), Time>,
    /// The progress of each consumer and replica.
    backlogs: BTreeMap<(NodeId, TopicPartition), Backlog>,
}

#[derive(PartialEq)]
struct Roles {
    controller: Option<NodeId>,
    health: Vec<Health>,
    /// The leader, the ISR and the replicas.
    partitions: Vec<(Option<NodeId>, NodeList, NodeList)>,
    /// The state and the number of members.
    groups: Vec<(&'static str, usize)>,
    /// The number of partitions that each consumer reads.
    consumers: Vec<usize>,
}

#[derive(Default)]
struct Backlog {
    position: Offset,
    /// The end of the leader's log after the last disturbance.
    target: Offset,
}

impl Aftermath {
    /// Starts with a cluster on which the actions have their last direct effect at `disturbed`.
    pub(super) fn new(sim: &Sim, disturbed: Time) -> Aftermath {
        Aftermath {
            roles: Vec::from([Roles::of(sim, &sim.view(0))]),
            changed: sim.now(),
            misdirected: Time::ZERO,
            disturbed,
            caught_up: Time::ZERO,
            housekeeping_end: Time::ZERO,
            reactions: Vec::new(),
            cutoffs: BTreeMap::new(),
            backlogs: BTreeMap::new(),
        }
    }

    /// When the run can end, unless more happens.
    pub(super) fn end(&self) -> Time {
        self.disturbed.max(self.caught_up) + TAIL
    }

    /// Whether even fresh metadata has not led a producer to the leader, or the roles go round in circles.
    pub(super) fn is_endless(&self, sim: &Sim) -> bool {
        self.misdirected > self.changed + sim.world().genesis.settings.metadata_max_age + TAIL
            || self.roles.iter().filter(|roles| Some(*roles) == self.roles.last()).count() > MAX_RETURNS
    }

    /// Ignores the changes of the next few seconds.
    pub(super) fn begin_housekeeping(&mut self, now: Time) {
        self.housekeeping_end = now + TAIL;
    }

    /// Takes in the current state, and the notes since the previous call.
    pub(super) fn observe<'a>(
        &mut self,
        sim: &Sim,
        view: &ClusterView,
        notes: impl Iterator<Item = &'a NoteLog>,
    ) {
        let roles = Roles::of(sim, view);
        if sim.now() <= self.housekeeping_end {
            self.roles = Vec::from([roles]);
            return;
        }
        let mut has_changed = self.roles.last() != Some(&roles);
        for log in notes {
            has_changed |= is_change(&log.note);
            self.observe_note(sim, view, log);
        }
        if has_changed {
            self.roles.push(roles);
            self.changed = sim.now();
            self.reactions.clear();
            self.cutoffs.clear();
            self.disturb(sim.now());
        }
        self.observe_writes(sim);
        self.observe_backlogs(sim, view);
    }

    /// Whether something that takes longer than the usual timeouts may still happen.
    pub(super) fn may_continue(&self, sim: &Sim, view: &ClusterView) -> bool {
        let quiet = sim.now().since(self.end());
        let pending = Pending { sim, view, quiet };
        let settings = &sim.world().genesis.settings;
        let interval = view.producers.iter().map(|producer| producer.interval).fold(Span::ZERO, Span::max);
        !sim.has_no_plans()
            || quiet < interval
            || pending.has_timeout(self.end() + TAIL)
            || pending.has_unfinished_work(self.end())
            || pending.has_exit_deadline()
            || pending.has_unclean_election()
            || (quiet < settings.max_poll_interval && pending.is_rebalancing())
            || (quiet < settings.metadata_max_age && pending.has_stale_reader())
            || (quiet < HORIZON * 2 && pending.has_returning_replica())
    }

    fn disturb(&mut self, time: Time) {
        self.disturbed = self.disturbed.max(time);
    }

    fn observe_note(&mut self, sim: &Sim, view: &ClusterView, log: &NoteLog) {
        let reaction = (log.node, log.note.row().key);
        if is_reaction(&log.note) && !self.reactions.contains(&reaction) {
            self.reactions.push(reaction);
            self.disturb(log.time);
        }
        match log.note {
            Note::ProduceFailed { partition, .. } | Note::DeliveryTimedOut { partition, .. } => {
                let producer = view.producers.iter().find(|producer| Some(producer.id) == log.node);
                if let Some(steady) = producer.filter(|producer| producer.interval > Span::ZERO) {
                    self.cutoffs.insert((steady.id, Some(partition)), Time::ZERO);
                }
            }
            // Each of these writes to a deposed leader can be one more lost record.
            Note::BatchSent { partition, leader, acks: Acks::Zero | Acks::One, attempt, .. }
                if attempt <= 1 && account::leader(sim, partition).is_some_and(|actual| actual != leader) =>
            {
                self.misdirected = log.time;
                self.disturb(log.time);
            }
            _ => {}
        }
    }

    fn observe_writes(&mut self, sim: &Sim) {
        let now = sim.now();
        for write in account::open_writes(sim).filter(|write| now.since(write.since) >= NOTICEABLE) {
            let cutoff = *self.cutoffs.entry((write.producer, write.partition)).or_insert(now);
            if write.since < cutoff {
                self.disturb(now);
            }
        }
    }

    fn observe_backlogs(&mut self, sim: &Sim, view: &ClusterView) {
        let copies = view
            .partitions
            .iter()
            .flat_map(|row| row.copies.iter().map(|copy| (copy.broker, row.partition, copy.log.end)));
        let reads = view.consumers.iter().flat_map(|consumer| {
            consumer.positions.iter().map(|&(partition, offset)| (consumer.id, partition, offset))
        });
        for (node, partition, position) in copies.chain(reads) {
            let backlog = self.backlogs.entry((node, partition)).or_default();
            if backlog.position < position.min(backlog.target) {
                self.caught_up = sim.now();
            }
            backlog.position = position;
            if sim.now() < self.disturbed + TAIL
                && let Some(leader) = account::leader(sim, partition)
                && let Some(log) = account::log_of(sim, leader, partition)
            {
                backlog.target = log.end();
            }
        }
    }
}

impl Roles {
    fn of(sim: &Sim, view: &ClusterView) -> Roles {
        let partitions = view.partitions.iter().filter_map(|row| {
            let isr = sim.world().registration(row.partition)?.isr.sorted();
            Some((account::leader(sim, row.partition), isr, row.replicas))
        });
        Roles {
            controller: account::working_controller(sim),
            health: sim.world().slots.iter().map(|slot| slot.health).collect(),
            partitions: partitions.collect(),
            groups: view.groups.iter().map(|group| (group.state, group.members.len())).collect(),
            consumers: view.consumers.iter().map(|consumer| consumer.positions.len()).collect(),
        }
    }
}

/// Whether a node gains or loses a role.
pub(super) const fn is_change(note: &Note) -> bool {
    matches!(
        note,
        Note::BecameLeader { .. }
            | Note::IsrChanged { .. }
            | Note::BrokerFenced { .. }
            | Note::BrokerUnfenced { .. }
            | Note::BrokerNodeCreated { .. }
            | Note::SessionExpired { .. }
            | Note::BecameQuorumLeader { .. }
            | Note::ControllerElected { .. }
            | Note::GroupMemberExpired { .. }
            | Note::PartitionAssigned { .. }
    )
}

/// Whether the note is news the first time, although a settled cluster may repeat it for ever.
const fn is_reaction(note: &Note) -> bool {
    matches!(
        note,
        Note::ProduceAcknowledged { .. }
            | Note::ProduceFailed { .. }
            | Note::DeliveryTimedOut { .. }
            | Note::BufferExhausted { .. }
            | Note::RecordsConsumed { .. }
            | Note::PositionReset { .. }
            | Note::TruncationDetected { .. }
            | Note::LogTruncated { .. }
            | Note::IsrShrinkProposed { .. }
            | Note::FetchTimedOut { .. }
            | Note::BecameResigned { .. }
            | Note::BecameQuorumFollower { .. }
            | Note::ControllerResigned { .. }
            | Note::RaftLeaderResigned { .. }
            | Note::PollTimedOut { .. }
            | Note::StaticPollTimedOut { .. }
            | Note::TransactionTimedOut { .. }
            | Note::TransactionCompleted { .. }
            | Note::TransactionFailed { .. }
            | Note::ProducerFenced { .. }
            | Note::AdminTimedOut { .. }
    )
}
