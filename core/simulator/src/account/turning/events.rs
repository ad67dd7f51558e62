//! The turning points that single events report in their notes.

use super::commits::CommitTracker;
use super::{Turn, TurningPoint};
use crate::account::{coordinator_partition, is_deposed};
use crate::history::Position;
use crate::sim::{Sim, Step};
use crate::world::action::Action;
use alloc::vec::Vec;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeKind, NodeList, Text, TopicPartition};
use kraftscope_protocol::mode::{Mode, ReplicationPlane};
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::wire::{Api, ErrorCode};

/// Collects them during a replay.
#[derive(Clone, Debug)]
pub(in crate::account) struct EventTracker {
    points: Vec<TurningPoint>,
    /// The latest epoch that a broker has led in, and that broker until it gives up or is replaced by none.
    leaders: ShortMap<TopicPartition, (Option<NodeId>, LeaderEpoch)>,
    isrs: ShortMap<TopicPartition, NodeList>,
    coordinators: ShortMap<Text, NodeId>,
    commits: CommitTracker,
    command: Option<Command>,
    is_raft: bool,
    has_zookeeper: bool,
}

impl EventTracker {
    pub(in crate::account) fn new(sim: &Sim) -> EventTracker {
        let world = sim.world();
        let partitions = || world.truth().into_iter().flat_map(|image| image.partitions.keys().copied());
        let groups = world.genesis.consumers.iter().filter_map(|consumer| consumer.group);
        let coordinator = |group| Some((group, world.leader_of(coordinator_partition(sim, group)?)?.0?));
        EventTracker {
            coordinators: groups.filter_map(coordinator).collect(),
            commits: CommitTracker::default(),
            points: Vec::new(),
            leaders: partitions().filter_map(|id| Some((id, world.leader_of(id)?))).collect(),
            isrs: partitions().filter_map(|id| Some((id, world.registration(id)?.isr))).collect(),
            command: None,
            is_raft: world.genesis.mode.replication() == ReplicationPlane::Raft,
            has_zookeeper: world.genesis.mode == Mode::ZooKeeper,
        }
    }

    pub(in crate::account) fn points(&self) -> &[TurningPoint] {
        &self.points
    }

    pub(in crate::account) fn observe(&mut self, sim: &Sim, step: &Step) {
        if let Some(Action::Ask(command) | Action::Call(_, command)) = step.action {
            self.command = Some(command);
        }
        for &note in &step.notes {
            if let Some(turn) = self.turn(sim, step, note) {
                self.points.push(TurningPoint { at: Position { event: step.event, time: step.time }, turn });
            }
        }
    }

    fn turn(&mut self, sim: &Sim, step: &Step, note: Note) -> Option<Turn> {
        let node = step.node;
        Some(match note {
            Note::IsrChanged { .. } | Note::PartitionLeaderless { .. } if is_deposed(sim, node?) => {
                return None;
            }
            Note::RecordsConsumed { .. } => {
                return self.commits.on_read(sim, node.filter(|node| node.kind() == NodeKind::Consumer)?);
            }
            Note::CoordinatorFound { group, coordinator } => {
                // A broker with old metadata can still name the previous coordinator.
                let current = sim.world().leader_of(coordinator_partition(sim, group)?)?.0?;
                if current != coordinator || self.coordinators.insert(group, coordinator)? == coordinator {
                    return None;
                }
                Turn::Coordinator { group, coordinator }
            }
            Note::TransactionTimedOut { id, .. } => Turn::TransactionTimeout { id },
            Note::BecameLeader { partition, epoch, .. }
            | Note::RaftLeaderElected { partition, epoch, .. } => {
                let known = self.leaders.entry(partition).or_default();
                // With ZooKeeper, a leader also gets a new epoch when only its ISR changes.
                if epoch < known.1 || core::mem::replace(known, (node, epoch)).0 == node {
                    return None;
                }
                Turn::Leader { partition, leader: node? }
            }
            Note::PartitionLeaderless { partition, .. } if !self.is_raft => {
                self.leaders.entry(partition).or_default().0.take()?;
                Turn::Leaderless { partition }
            }
            Note::BecameFollower { partition, .. } | Note::RaftLeaderResigned { partition, .. }
                if self.is_raft =>
            {
                let leader = self.leaders.get_mut(&partition)?.0.take_if(|leader| Some(*leader) == node)?;
                Turn::StepDown { partition, leader, is_deposed: matches!(note, Note::BecameFollower { .. }) }
            }
            // A replica that restarts has not stepped down.
            Note::Started { node } if self.is_raft => {
                let own = self.leaders.values_mut().filter(|(leader, _)| *leader == Some(node));
                own.for_each(|(leader, _)| *leader = None);
                return None;
            }
            Note::IsrChanged { partition, old, new, .. } if !self.is_raft => {
                return isr_change(partition, self.isrs.insert(partition, new).unwrap_or(old), new);
            }
            // With ZooKeeper, an election changes the ISR in the same write.
            Note::LeaderElected { partition, isr, .. } if self.has_zookeeper => {
                return isr_change(partition, self.isrs.insert(partition, isr)?, isr);
            }
            // Before KIP-497, the leader writes the ISR to ZooKeeper itself.
            Note::IsrChangeAccepted { partition, isr, .. }
                if step.delivered.is_none_or(|message| !message.is(Api::AlterPartition)) =>
            {
                return isr_change(partition, self.isrs.insert(partition, isr)?, isr);
            }
            Note::ControllerActivated { .. } | Note::ControllerContextLoaded { .. } => {
                Turn::Controller(node?)
            }
            Note::PartitionAssigned { group, partition, .. } => {
                Turn::Owner { group, partition, owner: node? }
            }
            Note::LogTruncated { partition, from, to, .. } if to < from => {
                Turn::Truncation { partition, broker: node?, offsets: to..from }
            }
            Note::CommandRefused { error, .. } => Turn::Refusal { command: self.command, error },
            Note::AdminTimedOut { .. } => {
                Turn::Refusal { command: self.command, error: ErrorCode::RequestTimedOut }
            }
            Note::ConsumerFailed { error, .. }
            | Note::ProducerFenced { error, .. }
            | Note::ProducerFailed { error, .. } => Turn::Exit { client: node?, error },
            _ => return None,
        })
    }
}

fn isr_change(partition: TopicPartition, old: NodeList, new: NodeList) -> Option<Turn> {
    let only_in =
        |one: NodeList, other: NodeList| NodeList::from_iter(one.iter().filter(|it| !other.contains(*it)));
    let left = only_in(old, new).sorted();
    let joined = only_in(new, old).sorted();
    (!left.is_empty() || !joined.is_empty()).then_some(Turn::Isr { partition, left, joined })
}
