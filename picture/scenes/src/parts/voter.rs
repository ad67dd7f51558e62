//! A member of either kind of quorum: its role, its timer and its log.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::figure::Rank;
use crate::parts::{self, second_hand};
use crate::picture::{Paint, Shape};
use crate::state::{committed, metadata, network};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind, NodeList, Offset, TopicPartition};
use kraftscope_core::node::Timer;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Time;
use kraftscope_core::view::{
    CellView, ClusterView, ControllerView, Health, LogView, QuorumRole, RaftRoleView, ReplicaView,
};
use kraftscope_words::Sign;
use std::ops::Range;

/// A timer turns red when less than this fraction of it is left.
const TIMER_WARNING: f64 = 0.3;
/// A timer that has not run out shows at least this fraction, because its last milliseconds can decide a pre-vote.
const TIMER_SLIVER: f64 = 0.04;

#[derive(Clone, Debug)]
pub(crate) struct Voter<'v> {
    pub(crate) id: NodeId,
    pub(crate) health: Health,
    pub(crate) role: QuorumRole,
    pub(crate) epoch: u32,
    pub(crate) leader: Option<NodeId>,
    pub(crate) voted: Option<NodeId>,
    pub(crate) granted: NodeList,
    pub(crate) refused: NodeList,
    pub(crate) is_observer: bool,
    /// It leads, and the first record of its epoch is committed.
    pub(crate) is_active: bool,
    /// Another voter that is not down has a later epoch.
    pub(crate) is_outdated: bool,
    /// The leader that it knows of is running, still leads, and can reach it.
    pub(crate) has_working_leader: bool,
    pub(crate) timer: Option<Range<Time>>,
    pub(crate) log: &'v LogView,
}

/// The last record of a log. Voters compare logs in the order of these fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LastRecord {
    pub(crate) epoch: u32,
    pub(crate) offset: u64,
}

/// The replicas of a partition, or else the controllers.
pub(crate) fn all(view: &ClusterView, partition: Option<TopicPartition>) -> Vec<Voter<'_>> {
    let mut voters: Vec<Voter<'_>> = match partition {
        Some(partition) => Subject::Voters(partition)
            .partitions(view)
            .flat_map(|row| &row.copies)
            .map(Voter::of_replica)
            .collect(),
        None => view.controllers.iter().map(|node| Voter::of_controller(view, node)).collect(),
    };
    voters.order_by(|voter| (voter.id.kind() == NodeKind::Broker, voter.id));
    let newest = voters.iter().filter(|voter| voter.health != Health::Down).map(|voter| voter.epoch).max();
    let leaders = voters.iter().filter(|voter| voter.role == QuorumRole::Leader);
    let leader = leaders
        .max_by_key(|voter| voter.epoch)
        .filter(|voter| voter.health == Health::Up)
        .map(|voter| voter.id);
    for voter in &mut voters {
        let is_linked = |other| !network::is_broken(view, voter.id, other);
        voter.has_working_leader = voter.leader == leader && leader.is_some_and(is_linked);
        voter.is_outdated = Some(voter.epoch) < newest;
    }
    voters
}

impl<'v> Voter<'v> {
    fn of_controller(view: &ClusterView, node: &'v ControllerView) -> Voter<'v> {
        let mut timers = view.timers.iter().filter(|timer| timer.node == node.id);
        let timer = timers.find(|timer| matches!(timer.timer, Timer::Election | Timer::QuorumFetch));
        Voter {
            id: node.id,
            health: node.health,
            role: node.role,
            epoch: node.epoch.0,
            leader: node.leader,
            voted: node.voted,
            granted: node.granted,
            refused: node.refused,
            is_observer: !node.voter,
            is_active: node.active,
            is_outdated: false,
            has_working_leader: false,
            timer: timer.map(|timer| timer.armed_at..timer.due),
            log: &node.log,
        }
    }

    fn of_replica(copy: &'v ReplicaView) -> Voter<'v> {
        let raft = copy.raft.as_ref();
        let role = match raft.map(|raft| raft.role) {
            Some(RaftRoleView::Leader) => QuorumRole::Leader,
            Some(RaftRoleView::Candidate) => QuorumRole::Candidate,
            Some(RaftRoleView::Prospective) => QuorumRole::Prospective,
            _ if copy.leader.is_some() => QuorumRole::Follower,
            _ => QuorumRole::Unattached,
        };
        let last_epoch = copy.log.cells.last().map_or(0, |cell| cell.epoch.0);
        Voter {
            id: copy.broker,
            health: copy.health,
            role,
            epoch: raft.map_or(last_epoch, |raft| raft.epoch.0),
            leader: copy.leader,
            voted: raft.and_then(|raft| raft.voted),
            granted: raft.map_or(NodeList::EMPTY, |raft| raft.votes),
            refused: NodeList::EMPTY,
            is_observer: false,
            is_active: role == QuorumRole::Leader && copy.log.hw > copy.epoch_start,
            is_outdated: false,
            has_working_leader: false,
            timer: raft.map(|raft| Time(raft.deadline.0.saturating_sub(raft.wait_max.0))..raft.deadline),
            log: &copy.log,
        }
    }

    pub(crate) fn cell(&self, offset: u64) -> Option<&'v CellView> {
        self.log.cells.iter().find(|cell| cell.offset.0 == offset)
    }

    /// The epoch of its record at this offset.
    pub(crate) fn epoch_at(&self, offset: u64) -> Option<u32> {
        committed::epoch_at(self.log, Offset(offset)).map(|epoch| epoch.0)
    }

    pub(crate) fn last_record(&self) -> Option<LastRecord> {
        let offset = self.log.end.0.checked_sub(1)?;
        Some(LastRecord { epoch: self.epoch_at(offset)?, offset })
    }

    /// The first offset at which both logs have a record, but of different epochs.
    pub(crate) fn divergence_from(&self, other: &Voter<'_>) -> Option<u64> {
        let starts = self.log.epochs.iter().chain(&other.log.epochs).map(|entry| entry.start.0);
        starts
            .filter(|offset| self.epoch_at(*offset).zip(other.epoch_at(*offset)).is_some_and(|(a, b)| a != b))
            .min()
    }

    /// Whether its record at this offset is committed, even if it has not learned that.
    pub(crate) fn has_committed(&self, offset: u64, voters: &[Voter<'_>]) -> bool {
        committed::is_committed(self.log, Offset(offset), voters.iter().map(|voter| voter.log))
    }

    /// Whether the leader of the latest epoch lacks its record at this offset.
    pub(crate) fn is_overruled(&self, offset: u64, voters: &[Voter<'_>]) -> bool {
        let newest = voters.iter().map(|voter| voter.epoch).max();
        let mut leaders =
            voters.iter().filter(|voter| voter.role == QuorumRole::Leader && Some(voter.epoch) == newest);
        leaders.any(|leader| leader.log.start.0 <= offset && leader.epoch_at(offset) != self.epoch_at(offset))
    }

    /// Whether the scene's point of view knows neither its role nor its epoch.
    pub(crate) fn is_unknown(&self, scene: &Scene<'_, '_>) -> bool {
        scene.is_peer(self.id) && self.role == QuorumRole::Unattached
    }

    /// The rank of its figure.
    pub(crate) fn rank(&self) -> Rank {
        match self.crown() {
            Some(_) if self.is_outdated => Rank::StaleLeader,
            Some(_) => Rank::Leader,
            None if self.id.kind() == NodeKind::Broker => Rank::Plain,
            None => Rank::Standby,
        }
    }

    /// What ails it, or else its role.
    pub(crate) fn status(&self, scene: &Scene<'_, '_>, canvas: &Canvas<'_>) -> (String, Paint) {
        if let Some(fault) = parts::fault_label(canvas, self.health) {
            return fault;
        }
        let (key, paint) = match (self.role, self.leader, self.voted) {
            _ if self.is_unknown(scene) => ("belief.no-role", Paint::Quiet),
            (QuorumRole::Leader, ..) if scene.is_peer(self.id) => ("leader", Paint::Lead),
            (QuorumRole::Leader, ..) if self.is_outdated => ("stale-leader", Paint::Bad),
            _ if network::is_isolated(scene.view, self.id) => ("no-network", Paint::Bad),
            (QuorumRole::Leader, ..) if self.is_active && scene.stage.subject == Subject::Quorum => {
                ("active", Paint::Lead)
            }
            (QuorumRole::Leader, ..) => ("leader", Paint::Lead),
            (QuorumRole::Candidate, ..) => ("candidate", Paint::Blue),
            (QuorumRole::Prospective, ..) => ("prospective", Paint::Blue),
            (QuorumRole::Observer, ..) => ("observer", Paint::Quiet),
            (QuorumRole::Resigned, ..) => ("resigned", Paint::Bad),
            (QuorumRole::Halted, ..) => ("halted", Paint::Bad),
            (QuorumRole::Follower, Some(leader), _) => {
                // A point of view shows nothing but beliefs.
                let key = if self.has_working_leader || scene.belief.is_some() {
                    "follows"
                } else {
                    "follows.believed"
                };
                return (canvas.stage.count(key, leader.number()), Paint::Quiet);
            }
            (_, _, Some(voted)) => return (canvas.stage.count("voted", voted.number()), Paint::Ok),
            _ => ("no-leader", Paint::Quiet),
        };
        (canvas.stage.text(key), paint)
    }

    /// `epoch 2`, or nothing before a lesson has introduced epochs.
    pub(crate) fn epoch_text(&self, scene: &Scene<'_, '_>) -> String {
        if scene.shows(Sign::Epochs) {
            scene.stage.count("epoch", self.known_epoch(scene))
        } else {
            String::new()
        }
    }

    pub(crate) fn known_epoch(&self, scene: &Scene<'_, '_>) -> String {
        if self.is_unknown(scene) { second_hand::UNKNOWN.to_owned() } else { self.epoch.to_string() }
    }

    /// The colour of its crown, if it believes that it leads.
    pub(crate) fn crown(&self) -> Option<Paint> {
        if self.role != QuorumRole::Leader || self.health == Health::Down {
            return None;
        }
        Some(match self.health {
            Health::Up if self.is_outdated => Paint::Bad,
            Health::Up => Paint::Lead,
            Health::Down | Health::Paused => Paint::Faint,
        })
    }

    /// When its election timer runs out, if the scene shows that timer.
    pub(crate) fn deadline(&self, scene: &Scene<'_, '_>) -> Option<Time> {
        let is_running = self.health == Health::Up && self.role != QuorumRole::Leader;
        if !is_running || scene.is_peer(self.id) || !scene.shows(Sign::Votes) {
            return None;
        }
        self.timer.as_ref().map(|timer| timer.end)
    }

    /// Whether its timer may be given as a number. Before the first election, a lesson asks how the timers are set.
    pub(crate) const fn has_begun(&self, scene: &Scene<'_, '_>) -> bool {
        scene.beat.is_some() || self.epoch > 0
    }

    /// What is left of its election timer, in words.
    pub(crate) fn describe_timer(&self, scene: &Scene<'_, '_>) -> String {
        match self.deadline(scene) {
            Some(deadline) if self.has_begun(scene) => {
                scene.stage.count("say.timer", crate::parts::countdown::time_left(deadline.since(scene.time)))
            }
            _ => String::new(),
        }
    }

    /// The fraction of its timer that is left.
    fn timer_left(&self, scene: &Scene<'_, '_>) -> f64 {
        match &self.timer {
            _ if self.health != Health::Up || scene.is_peer(self.id) => 0.0,
            _ if self.role == QuorumRole::Leader => 1.0,
            Some(timer) if scene.shows(Sign::Votes) => parts::remaining(timer.start, timer.end, scene.time),
            _ => 0.0,
        }
    }

    pub(crate) fn timer_paint(&self, scene: &Scene<'_, '_>) -> Paint {
        self.crown().unwrap_or(if self.timer_left(scene) < TIMER_WARNING { Paint::Bad } else { Paint::Blue })
    }

    /// A disc that fills `area`, with a rim of this width that shows what is left of its timer.
    pub(crate) fn dial(&self, scene: &Scene<'_, '_>, area: Rect, rim: f64) -> Vec<Shape> {
        let is_up = self.health == Health::Up;
        let left = self.timer_left(scene);
        let paint = self.timer_paint(scene);
        let left = if left > 0.0 { left.max(TIMER_SLIVER) } else { 0.0 };
        let disc = area.grow(-rim / 2.0);
        vec![
            Shape::rect(disc, disc.w / 2.0, if is_up { Paint::Panel } else { Paint::Bed })
                .edged(Paint::Line, rim),
            Shape::arc(disc.middle(), disc.w / 2.0, left, paint, rim),
        ]
    }

    /// Its name, its role and its log, for a screen reader.
    pub(crate) fn description(&self, scene: &Scene<'_, '_>, canvas: &Canvas<'_>) -> String {
        let epoch = canvas.stage.count("epoch", self.known_epoch(scene));
        let mut facts = vec![canvas.name(self.id), self.status(scene, canvas).0, epoch];
        if scene.is_peer(self.id) {
            facts.push(second_hand::describe_log(canvas, self.log));
        } else if scene.shows(Sign::MetadataLog)
            && let Some(last) = self.last_record()
        {
            let values = [("n", last.offset.to_string()), ("epoch", last.epoch.to_string())];
            facts.push(canvas.stage.fill("quorum.last-record", &values));
            let mut changes =
                metadata::changes(scene.stage, scene.machines, self.id, self.log.start..self.log.end);
            facts.extend(
                changes
                    .next_back()
                    .map(|record| scene.stage.count("say.latest", record.sentence(scene.stage))),
            );
        }
        canvas.stage.listed(facts)
    }
}
