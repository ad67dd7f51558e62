//! The true state of the cluster around one event.

use kraftscope_core::epochs::EpochEntry;
use kraftscope_core::history::{History, NoteLog, Replay, StepLog};
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeList, Offset, PartitionEpoch, StepId, TopicPartition};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::record::PartitionRegistration;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::{ClusterView, LogView, PartitionView, QuorumRole, RaftRoleView, ReplicaRole};
use test_support::sentences::can_talk;

/// A partition's log, or else the metadata log or ZooKeeper's log.
pub(super) type LogId = Option<TopicPartition>;

pub(super) struct Truth<'a> {
    pub(super) history: &'a History,
    pub(super) before: State<'a>,
    pub(super) after: State<'a>,
}

pub(super) struct State<'a> {
    pub(super) sim: &'a Sim,
    pub(super) view: ClusterView,
}

/// One node's copy of a log and its role, in any mode.
#[derive(Default)]
pub(super) struct Peer {
    pub(super) end: Offset,
    pub(super) hw: Offset,
    pub(super) epochs: Vec<EpochEntry>,
    pub(super) epoch: LeaderEpoch,
    pub(super) leader: Option<NodeId>,
    pub(super) leads: bool,
    pub(super) voted: Option<NodeId>,
    pub(super) granted: NodeList,
    pub(super) refused: NodeList,
    pub(super) isr: NodeList,
    pub(super) partition_epoch: PartitionEpoch,
    pub(super) proposed: Option<NodeList>,
    /// For a leader: where it believes that each follower's log ends.
    pub(super) confirmed: Vec<(NodeId, Option<Offset>)>,
}

impl<'a> Truth<'a> {
    pub(super) fn new(history: &'a History, before: &'a Sim, after: &'a Sim) -> Truth<'a> {
        Truth { history, before: State::of(before), after: State::of(after) }
    }

    pub(super) fn place(&self, run: &str) -> String {
        format!("{run}, event {} at {}", self.after.view.event, self.after.view.now)
    }

    pub(super) fn step(&self) -> &StepLog {
        self.history.step_log(self.after.view.event).unwrap()
    }

    /// The notes so far, the latest first.
    pub(super) fn past(&self) -> impl Iterator<Item = &NoteLog> {
        self.history.notes(0..self.history.first_note(self.after.view.event.next())).rev()
    }

    pub(super) fn noted(&self, fits: impl Fn(Note) -> bool) -> bool {
        self.history.notes_of(self.after.view.event).any(|note| fits(*note))
    }

    /// When `to` last handled a request of this API from `from`.
    pub(super) fn last_request(&self, api: &str, from: NodeId, to: NodeId) -> Option<Time> {
        let is_undelivered = |note: &Note| {
            matches!(
                note,
                Note::MessageBlocked { .. } | Note::MessageDropped { .. } | Note::ConnectionRefused { .. }
            )
        };
        let is_it = |(event, step): &(StepId, &StepLog)| {
            step.node == Some(to)
                && step.delivered.is_some_and(|it| it.request && it.from == from && it.api == api)
                && !self.history.notes_of(*event).any(is_undelivered)
        };
        self.history.steps(StepId(1)..self.after.view.event.next()).rfind(is_it).map(|(_, step)| step.time)
    }

    /// Whether a condition holds for the sender of this event's message, now or when it sent that.
    pub(super) fn of_sender(&self, node: NodeId, log: LogId, holds: impl Fn(&Peer) -> bool) -> bool {
        let earlier = |sent| holds(&State::of(Replay::after(self.history, sent).sim()).peer(node, log));
        holds(&self.after.peer(node, log)) || self.step().cause.is_some_and(earlier)
    }

    /// Whether a node's log reaches this offset, unless it has lost records.
    pub(super) fn has_had(&self, node: NodeId, log: LogId, end: Offset) -> bool {
        self.after.peer(node, log).end >= end
            || self.past().any(|it| match it.note {
                Note::Crashed { node: loser, lost: 1.. } | Note::DiskReplaced { node: loser, .. } => {
                    loser == node
                }
                Note::LogTruncated { from, .. } | Note::MetadataLogTruncated { from, .. } => {
                    it.node == Some(node) && from >= end
                }
                _ => false,
            })
    }

    pub(super) fn members(&self, log: LogId) -> Vec<NodeId> {
        let view = &self.after.view;
        match log {
            Some(_) => self.after.row(log).iter().flat_map(|row| row.replicas.iter()).collect(),
            None => view
                .controllers
                .iter()
                .map(|it| it.id)
                .chain(view.zookeepers.iter().map(|it| it.id))
                .collect(),
        }
    }

    pub(super) fn is_majority(&self, log: LogId, counts: impl Fn(NodeId) -> bool) -> bool {
        let members = self.members(log);
        2 * members.iter().filter(|it| counts(**it)).count() > members.len()
    }

    /// The most members that any one of them can talk to, including itself.
    pub(super) fn most_connected(&self, log: LogId) -> usize {
        let members = self.members(log);
        let reach = |a: &NodeId| members.iter().filter(|b| can_talk(self.after.sim, *a, **b)).count();
        members.iter().map(reach).max().unwrap_or_default()
    }

    /// Whether a leader has been without a majority of connected followers in the last few seconds.
    pub(super) fn has_lacked_followers(&self, leader: NodeId, log: LogId) -> bool {
        let ClusterView { now, event, .. } = self.after.view;
        let earlier = |age| self.history.steps(StepId(1)..event).rfind(|(_, it)| now.since(it.time) >= age);
        (0..4).map(Span::secs).filter_map(earlier).any(|(then, _)| {
            let replay = Replay::after(self.history, then);
            let state = State::of(replay.sim());
            !self.is_majority(log, |it| {
                can_talk(state.sim, leader, it) && state.peer(it, log).leader == Some(leader)
            })
        })
    }

    /// A voter that has moved on to a later epoch no longer shows its vote.
    pub(super) fn has_won(&self, node: NodeId, log: LogId) -> bool {
        let winner = self.after.peer(node, log);
        let is_rival = |it: &NodeId| {
            let other = self.after.peer(*it, log);
            *it != node && other.leads && other.epoch == winner.epoch
        };
        let has_voted = |it| {
            let voter = self.after.peer(it, log);
            it == node
                || voter.epoch > winner.epoch
                || (voter.epoch == winner.epoch && voter.voted == Some(node))
        };
        winner.leads && self.is_majority(log, has_voted) && !self.members(log).iter().any(is_rival)
    }
}

impl<'a> State<'a> {
    fn of(sim: &'a Sim) -> State<'a> {
        State { sim, view: sim.view(0) }
    }

    pub(super) fn row(&self, log: LogId) -> Option<&PartitionView> {
        self.view.partitions.iter().find(|row| Some(row.partition) == log)
    }

    /// The metadata that a controller decides with. In ZooKeeper mode, that is the znode tree.
    pub(super) fn image(&self, controller: NodeId) -> &Image {
        let world = self.sim.world();
        let own = world.process(controller).and_then(|it| it.control()).map(|it| it.image());
        own.or(world.truth()).unwrap()
    }

    /// The latest metadata. Between two active controllers, a standby can know more than the view, which asks brokers.
    pub(super) fn latest_image(&self) -> Option<&Image> {
        let world = self.sim.world();
        let applied = self.view.brokers.iter().map(|it| it.metadata_offset).max();
        let standbys = world.slots.iter().filter_map(|slot| Some(slot.process.as_ref()?.control()?.stable()));
        let ahead = standbys.filter(|it| world.active_controller().is_none() && Some(it.next()) > applied);
        ahead.max_by_key(|it| it.next()).map(|it| it.image()).or(world.truth())
    }

    pub(super) fn listed(&self, controller: NodeId, log: LogId) -> PartitionRegistration {
        let found = log.and_then(|id| self.image(controller).partitions.get(&id).copied());
        found.unwrap_or_else(|| PartitionRegistration::new(NodeList::EMPTY, NodeList::EMPTY))
    }

    /// Whether a broker's own metadata lists another as available.
    pub(super) fn believes_available(&self, broker: NodeId, other: NodeId) -> bool {
        self.sim
            .world()
            .process(broker)
            .and_then(|it| it.broker())
            .is_some_and(|it| it.image.is_active(other))
    }

    pub(super) fn peer(&self, node: NodeId, log: LogId) -> Peer {
        if let Some(it) = self.view.controllers.iter().find(|it| it.id == node) {
            return Peer {
                voted: it.voted,
                granted: it.granted,
                refused: it.refused,
                confirmed: it.follower_ends.clone(),
                ..Peer::new(&it.log, it.epoch, it.leader, it.role == QuorumRole::Leader)
            };
        }
        if let Some(it) = self.view.zookeepers.iter().find(|it| it.id == node) {
            let peer = Peer::new(&it.log, it.epoch, it.leader, it.role == QuorumRole::Leader);
            return Peer {
                voted: it.voted,
                granted: it.granted,
                epochs: self.zookeeper_epochs(node),
                ..peer
            };
        }
        let Some(it) = self.row(log).and_then(|row| row.copies.iter().find(|it| it.broker == node)) else {
            return if log.is_none() { self.observer(node).unwrap_or_default() } else { Peer::default() };
        };
        match &it.raft {
            Some(raft) => Peer {
                voted: raft.voted,
                granted: raft.votes,
                confirmed: raft.progress.iter().map(|it| (it.broker, Some(it.matched))).collect(),
                ..Peer::new(&it.log, raft.epoch, it.leader, raft.role == RaftRoleView::Leader)
            },
            None => Peer {
                isr: it.isr,
                partition_epoch: it.partition_epoch,
                proposed: it.pending_isr.as_ref().map(|it| it.proposed),
                confirmed: it.followers.iter().map(|it| (it.broker, it.leo)).collect(),
                ..Peer::new(&it.log, it.leader_epoch, it.leader, it.role == ReplicaRole::Leader)
            },
        }
    }

    /// When a broker's sessions end, according to one ZooKeeper server.
    pub(super) fn expiries(&self, server: NodeId, broker: NodeId) -> Vec<Time> {
        let Some(Process::ZooKeeper(server)) = self.sim.world().process(server) else { return Vec::new() };
        let own = server.database().sessions().iter().filter(|(_, session)| session.client == broker);
        own.filter_map(|(id, _)| Some(server.tracker()?.get(*id)?.expires)).collect()
    }

    /// ZooKeeper has no epoch cache.
    fn zookeeper_epochs(&self, server: NodeId) -> Vec<EpochEntry> {
        let Some(Process::ZooKeeper(server)) = self.sim.world().process(server) else { return Vec::new() };
        let log = &server.disk.log;
        let mut epochs: Vec<EpochEntry> = log
            .iter(log.start(), log.end())
            .map(|(start, entry)| EpochEntry { epoch: entry.epoch, start })
            .collect();
        epochs.dedup_by_key(|it| it.epoch);
        epochs
    }

    /// A broker's copy of the metadata log.
    fn observer(&self, broker: NodeId) -> Option<Peer> {
        let quorum = self.sim.world().process(broker)?.quorum()?;
        Some(Peer {
            end: quorum.log().end(),
            hw: quorum.high_watermark().unwrap_or_default(),
            epochs: quorum.disk.epochs.entries().to_vec(),
            epoch: quorum.epoch(),
            ..Peer::default()
        })
    }
}

impl Peer {
    fn new(log: &LogView, epoch: LeaderEpoch, leader: Option<NodeId>, leads: bool) -> Peer {
        let hw = log.hw.unwrap_or_default();
        Peer { end: log.end, hw, epochs: log.epochs.clone(), epoch, leader, leads, ..Peer::default() }
    }

    pub(super) fn epoch_at(&self, offset: Offset) -> Option<LeaderEpoch> {
        self.epochs.iter().rfind(|it| it.start <= offset && offset < self.end).map(|it| it.epoch)
    }

    pub(super) fn last_epoch(&self) -> LeaderEpoch {
        self.epoch_at(Offset(self.end.0.saturating_sub(1))).unwrap_or_default()
    }

    /// The order in which a voter compares logs.
    pub(super) fn rank(&self) -> (LeaderEpoch, Offset) {
        (self.last_epoch(), self.end)
    }

    pub(super) fn epoch_start(&self) -> Offset {
        self.epochs.iter().find(|it| it.epoch == self.epoch).map_or(self.end, |it| it.start)
    }

    pub(super) fn confirmed_by(&self, follower: NodeId) -> Option<Offset> {
        self.confirmed.iter().find(|(id, _)| *id == follower)?.1
    }
}
