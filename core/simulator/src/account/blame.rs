//! Finds the actions behind a change of leader or membership.
//!
//! Every change drops a node that another one has lost touch with, admits a node, or carries out a command. Its causes
//! are the faults of the dropped node or of that link, the repairs of the admitted node, and the command. Nothing else
//! is blamed, so a change without such an action has no known cause.

use super::repairs::{is_lasting, is_repair, stopped_node, undoes};
use crate::explain::states::{SLOW, TOTAL_LOSS};
use crate::history::{NoteLog, Position};
use crate::view::member_node;
use crate::world::action::{Action, Change};
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList, StepId, TopicPartition};
use kraftscope_protocol::mode::Mode;
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::{ChangeReason, LeaderChoice, Note};
use kraftscope_protocol::record::TopicConfig;
use kraftscope_protocol::time::Span;

/// A fault of an earlier episode can cause a change for this long.
const MAX_DELAY: Span = Span::secs(60);
/// A later commit is not attributed to a change, because a leader without a majority has resigned by then.
const MAX_COMMIT_TIME: Span = Span::secs(5);

/// An action, with its event and time.
pub type TimedAction = (Position, Action);

/// The actions behind one kind of change.
#[derive(Debug, Default)]
pub struct Causes {
    /// In no particular order, and possibly repeated.
    pub actions: Vec<TimedAction>,
    /// Whether one of the changes has no known cause.
    pub has_gap: bool,
}

/// The causes of an episode's changes.
#[derive(Debug, Default)]
pub struct Attribution {
    /// The changes of leader.
    pub leader: Causes,
    /// The ISR, or a group's members.
    pub members: Causes,
    /// The last new ISR.
    pub isr: Option<NodeList>,
    /// The ISR after it last shrank.
    pub shrunk_isr: Option<NodeList>,
}

/// Follows a subject's actions and its leader through a run.
#[derive(Debug)]
pub struct Blame {
    mode: Mode,
    /// The partition whose leader is followed, or `None` for the active controller.
    partition: Option<TopicPartition>,
    /// The actions that can affect it, in order.
    pub actions: Vec<TimedAction>,
    /// `None` until a note reveals it.
    leader: Option<NodeId>,
    is_leaderless: bool,
    /// The last event in which the controllers or the ZooKeeper servers got a leader.
    recovery: StepId,
    /// The changes that a KRaft controller has decided, but that are not known to be committed.
    uncommitted: Vec<NoteLog>,
}

/// One node, or any node of a kind.
#[derive(Clone, Copy, Debug)]
struct Party {
    kind: NodeKind,
    node: Option<NodeId>,
}

/// The search for the causes of one change.
struct Inquiry<'a> {
    /// The recent actions. Those from index `own` on belong to the episode.
    actions: &'a [TimedAction],
    own: usize,
    causes: Causes,
}

impl Causes {
    /// Whether every change has a cause.
    pub fn are_known(&self) -> bool {
        !self.has_gap && !self.actions.is_empty()
    }
}

impl Blame {
    /// Follows the leader of this partition, or else the active controller.
    pub const fn new(mode: Mode, partition: Option<TopicPartition>) -> Blame {
        Blame {
            mode,
            partition,
            actions: Vec::new(),
            leader: None,
            is_leaderless: false,
            recovery: StepId(0),
            uncommitted: Vec::new(),
        }
    }

    /// Takes every note, after [`Blame::explain`].
    pub fn observe(&mut self, log: &NoteLog) {
        self.track_commits(log);
        let is_own = |partition| self.partition == Some(partition);
        let leader = match log.note {
            Note::ControllerActivated { .. } | Note::EnsembleLeaderElected { .. } => {
                self.recovery = log.event;
                return;
            }
            Note::BecameQuorumLeader { .. }
            | Note::MetadataCommitted { .. }
            | Note::ControllerElected { .. }
                if self.partition.is_none() =>
            {
                log.node
            }
            Note::RaftLeaderElected { partition, .. } if is_own(partition) => log.node,
            Note::LeaderElected { partition, leader, .. }
                if is_own(partition) && self.mode != Mode::KafkaRaft =>
            {
                Some(leader)
            }
            Note::PartitionLeaderless { partition, .. }
                if is_own(partition) && self.mode != Mode::KafkaRaft =>
            {
                None
            }
            Note::BecameLeader { partition, .. } | Note::RecordsAppended { partition, .. }
                if is_own(partition) && self.leader.is_none() && !self.is_leaderless =>
            {
                log.node
            }
            _ => return,
        };
        self.leader = leader;
        self.is_leaderless = leader.is_none();
    }

    fn track_commits(&mut self, log: &NoteLog) {
        match log.note {
            Note::LeaderElected { partition, .. }
            | Note::PartitionLeaderless { partition, .. }
            | Note::IsrChanged { partition, .. }
                if self.mode == Mode::KRaft && self.partition == Some(partition) =>
            {
                self.uncommitted.push(*log);
            }
            Note::MetadataCommitted { .. } => {
                self.uncommitted
                    .retain(|change| change.node != log.node || change.time + MAX_COMMIT_TIME < log.time);
            }
            // A successor has committed it.
            Note::BecameLeader { partition, epoch, .. } if self.partition == Some(partition) => {
                self.uncommitted.retain(|change| {
                    let is_of_epoch = match change.note {
                        Note::LeaderElected { leader_epoch, .. } => leader_epoch == epoch,
                        _ => false,
                    };
                    change.time + MAX_COMMIT_TIME < log.time || !is_of_epoch
                });
            }
            Note::ControllerActivated { .. }
                if self.uncommitted.last().is_some_and(|it| it.event > self.recovery) =>
            {
                self.leader = None;
                self.is_leaderless = false;
            }
            _ => {}
        }
    }

    /// Whether a controller has only decided on this change.
    pub fn is_uncommitted(&self, change: &NoteLog) -> bool {
        self.uncommitted.contains(change)
    }

    /// Adds the causes of a change in the episode that began at `start`.
    pub fn explain(&self, start: StepId, log: &NoteLog, attribution: &mut Attribution) {
        let Some(node) = log.node else { return };
        let first =
            self.actions.partition_point(|(at, _)| at.event < start && at.time + MAX_DELAY < log.time);
        let actions = &self.actions[first..];
        let own = actions.partition_point(|(at, _)| at.event < start);
        let mut inquiry = Inquiry { actions, own, causes: Causes::default() };
        let causes = match log.note {
            Note::LeaderElected { .. } | Note::PartitionLeaderless { .. } => {
                self.explain_appointment(&mut inquiry, node, log.note);
                inquiry.recovery(self.recovery);
                &mut attribution.leader
            }
            Note::BecameQuorumLeader { granting: voters, .. }
            | Note::RaftLeaderElected { votes: voters, .. } => {
                inquiry.request(&|action| starts_election(action, node));
                // A leader that is elected again may only have lacked voters.
                if self.leader == Some(node) {
                    inquiry.gain(voters.as_slice());
                }
                inquiry.loss(self.leader, Party::any(node.kind()));
                inquiry.gain(voters.as_slice());
                &mut attribution.leader
            }
            Note::ControllerElected { .. } => {
                inquiry.loss(self.leader, Party::any(NodeKind::ZooKeeper));
                inquiry.gain(&[node]);
                inquiry.recovery(self.recovery);
                &mut attribution.leader
            }
            Note::IsrChanged { old, new, reason, .. } => {
                let witness = match reason {
                    ChangeReason::AlterPartition => Party { kind: NodeKind::Broker, node: self.leader },
                    _ => session_keeper(node),
                };
                if matches!(reason, ChangeReason::AlterPartition | ChangeReason::Reassignment) {
                    inquiry.command(|command| matches!(command, Command::Reassign { .. }));
                }
                for broker in old.iter().filter(|broker| !new.contains(*broker)) {
                    inquiry.loss(Some(broker), witness);
                }
                inquiry.gain(&new.iter().filter(|broker| !old.contains(*broker)).collect::<Vec<_>>());
                inquiry.recovery(self.recovery);
                attribution.isr = Some(new);
                if new.len() < old.len() {
                    attribution.shrunk_isr = Some(new);
                }
                &mut attribution.members
            }
            Note::GroupMemberLeft { member, .. } | Note::GroupMemberExpired { member, .. } => {
                inquiry.loss(member_node(member), Party::of(node));
                &mut attribution.members
            }
            Note::GroupMemberJoined { member, .. } | Note::StaticMemberReplaced { member, .. } => {
                inquiry.gain(member_node(member).as_slice());
                &mut attribution.members
            }
            Note::RebalanceCompleted { .. } => {
                inquiry.command(|command| matches!(command, Command::AddPartitions { .. }));
                &mut attribution.members
            }
            _ => return,
        };
        causes.actions.extend(inquiry.causes.actions);
        causes.has_gap |= inquiry.causes.has_gap;
    }

    /// A controller gives a partition another leader, or none.
    fn explain_appointment(&self, inquiry: &mut Inquiry<'_>, controller: NodeId, note: Note) {
        match note {
            Note::LeaderElected { reason: ChangeReason::PreferredElection, .. } => {
                inquiry.command(|command| matches!(command, Command::ElectLeader { .. }));
                inquiry.causes.has_gap = inquiry.causes.actions.is_empty();
            }
            Note::LeaderElected {
                reason: ChangeReason::Reassignment | ChangeReason::AlterPartition, ..
            } => {
                inquiry.command(|command| matches!(command, Command::Reassign { .. }));
                inquiry.causes.has_gap = inquiry.causes.actions.is_empty();
            }
            Note::LeaderElected { leader, .. } if self.is_leaderless => inquiry.gain(&[leader]),
            _ if self.is_leaderless => {}
            _ => inquiry.loss(self.leader, session_keeper(controller)),
        }
        if matches!(note, Note::LeaderElected { choice: LeaderChoice::Unclean, .. }) {
            inquiry.command(allows_unclean_election);
        }
        // The last known leader is elected only once every member of the ELR has restarted.
        if let Note::LeaderElected { choice: LeaderChoice::LastKnown, replicas, .. } = note {
            inquiry.gain(replicas.as_slice());
        }
    }
}

impl Party {
    const fn of(node: NodeId) -> Party {
        Party { kind: node.kind(), node: Some(node) }
    }

    const fn any(kind: NodeKind) -> Party {
        Party { kind, node: None }
    }

    fn is(self, node: NodeId) -> bool {
        node.kind() == self.kind && self.node.is_none_or(|own| own == node)
    }
}

impl Inquiry<'_> {
    /// Blames these actions of the episode.
    fn request(&mut self, is_cause: &dyn Fn(Action) -> bool) {
        self.causes.actions.extend(self.actions[self.own..].iter().filter(|(_, action)| is_cause(*action)));
    }

    fn command(&mut self, is_cause: fn(Command) -> bool) {
        self.request(
            &|action| matches!(action, Action::Call(_, command) | Action::Ask(command) if is_cause(command)),
        );
    }

    /// These nodes take part again. A restart is named together with the fault that made it necessary.
    fn gain(&mut self, nodes: &[NodeId]) {
        let own = &self.actions[self.own..];
        let helps = |action: Action| {
            action == Action::HealAll
                || (is_repair(action) && action.nodes().iter().any(|node| nodes.contains(node)))
        };
        for (index, &(at, action)) in own.iter().enumerate() {
            let is_joint_start = |other: &TimedAction| {
                other.0.time == at.time
                    && matches!((action, other.1), (Action::Start(_), Action::Start(_)))
                    && helps(other.1)
            };
            if helps(action) || own.iter().any(is_joint_start) {
                let faults = own[..index]
                    .iter()
                    .filter(|(_, fault)| matches!(action, Action::Start(_)) && undoes(action, *fault));
                self.causes.actions.extend(faults);
                self.causes.actions.push((at, action));
            }
        }
    }

    /// A change had to wait if the control plane needed a repair to elect its leader in `event`.
    fn recovery(&mut self, event: StepId) {
        let is_control = |node: &NodeId| matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper);
        let before = self.actions[self.own..].iter().filter(|(at, action)| {
            at.event < event && (*action == Action::HealAll || action.nodes().iter().any(is_control))
        });
        if before.clone().any(|(_, action)| is_repair(*action)) {
            self.causes.actions.extend(before);
        }
    }

    /// `witness` has lost touch with `lost`. Only the most direct kind of fault is blamed.
    fn loss(&mut self, lost: Option<NodeId>, witness: Party) {
        let is_lost = |node| lost == Some(node);
        let concerns = |action: Action| match action.nodes()[..] {
            [node] => is_lost(node),
            [a, b] => (is_lost(a) && witness.is(b)) || (is_lost(b) && witness.is(a)),
            _ => false,
        };
        let is_cut = |action| {
            matches!(action, Action::Cut(_) | Action::Configure(Change::LinkLoss(_, TOTAL_LOSS..)))
                && concerns(action)
        };
        // A cut link to one of several witnesses may be harmless.
        let silences =
            |action| stopped_node(action).is_some_and(is_lost) || (witness.node.is_some() && is_cut(action));
        if !self.faults(&silences) && !self.faults(&is_cut) && self.causes.actions.is_empty() {
            self.causes.has_gap |= !self.faults(&|action| impairs(action) && concerns(action));
        }
    }

    /// Blames the matching faults that still last, or else those that lasted into the episode. Returns whether there
    /// are any.
    fn faults(&mut self, is_cause: &dyn Fn(Action) -> bool) -> bool {
        let Inquiry { actions, own, .. } = *self;
        let known = self.causes.actions.len();
        for end in [actions.len(), own] {
            for (index, &(at, fault)) in actions.iter().enumerate().filter(|(_, timed)| is_cause(timed.1)) {
                let is_repaired =
                    actions[index..end.max(index)].iter().any(|(_, repair)| undoes(*repair, fault));
                if !is_repaired && (index >= own || is_lasting(fault)) {
                    self.causes.actions.push((at, fault));
                }
            }
            if self.causes.actions.len() > known {
                return true;
            }
        }
        false
    }
}

/// Whether an action can make its node or link miss a deadline.
fn impairs(action: Action) -> bool {
    match action {
        Action::Configure(Change::Slow(_, delay) | Change::LinkDelay(_, delay)) => delay >= SLOW,
        Action::SetTimer(..) | Action::Configure(Change::Limit(.., 1..)) => true,
        _ => action.is_fault(),
    }
}

/// Who tracks the brokers' sessions for this controller.
fn session_keeper(controller: NodeId) -> Party {
    if controller.kind() == NodeKind::Controller {
        Party::of(controller)
    } else {
        Party::any(NodeKind::ZooKeeper)
    }
}

fn starts_election(action: Action, winner: NodeId) -> bool {
    matches!(
        action,
        Action::Fire(node, _) | Action::SetTimer(node, ..) | Action::Call(node, Command::ElectLeader { .. })
            if node == winner
    )
}

const fn allows_unclean_election(command: Command) -> bool {
    matches!(
        command,
        Command::ElectLeader { unclean: true, .. }
            | Command::ConfigureTopic { key: TopicConfig::UncleanLeaderElectionEnable, .. }
    )
}
