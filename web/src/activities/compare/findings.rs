//! The facts about one variant's run, taken from its account.

use crate::run::session::Session;
use crate::run::variant::bars::has_bar;
use crate::run::variant::script::Script;
use kraftscope_core::account::{Account, Breakdown, Phase, PhaseKind, log_of, position_after};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::compare::Summary;
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, NodeKind, StepId, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::sim::Sim;
use kraftscope_core::sim::action::Action;
use kraftscope_core::sim::genesis::Genesis;
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::choice;

/// A script without actions opens this long after its last wait, when every design has elected its leaders.
const SETTLING: Span = Span::secs(3);

/// What happened in one variant.
#[derive(Debug)]
pub(super) struct Findings {
    pub(super) genesis: Genesis,
    /// Just before the first disturbance.
    pub(super) start: Position,
    /// The end of the script.
    pub(super) end: Position,
    /// The scene that shows the wait.
    pub(super) subject: Subject,
    /// What the bar shows: the slowest write, or the failover in a script that is about the controller.
    pub(super) wait: Option<Breakdown>,
    pub(super) write: Option<Breakdown>,
    pub(super) victims: Vec<Victim>,
    pub(super) summary: Summary,
}

/// A process that a fault has hit.
#[derive(Clone, Copy, Debug)]
pub(super) struct Victim {
    pub(super) time: Time,
    pub(super) node: NodeId,
    pub(super) role: Role,
}

/// What a process was to the cluster and to the partition of the slowest write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Leader,
    Follower,
    /// The active one of the dedicated controllers.
    Active,
    /// A broker that is the controller.
    Controller,
    ControllerAndLeader,
    ControllerAndFollower,
    Other,
}

pub(super) const fn is_send(action: Action) -> bool {
    matches!(action, Action::Call(_, Command::Send { .. }))
}

/// The position at this time, before any of its events.
pub(super) fn before(history: &History, time: Time) -> Position {
    Position { time, ..position_after(history, Time(time.0.saturating_sub(1))) }
}

impl Findings {
    /// Reads a run whose cursor is at the end of its script.
    pub(super) fn of(session: &Session, script: &Script) -> Findings {
        let history = session.history();
        let actions = history.interventions();
        let start = match actions.iter().find(|done| !is_send(done.action)).or(actions.first()) {
            Some(first) => Position { event: StepId(first.event.0.saturating_sub(1)), time: first.time },
            None => before(
                history,
                script.steps.last().map_or(Time::ZERO, |step| step.then) + script.rest.min(SETTLING),
            ),
        };
        let account = Account::new(history, start);
        let write = account.slowest_write();
        let delayed = write.as_ref().filter(|wait| has_bar(wait)).and_then(|wait| wait.write.as_ref());
        let of_faults = || choice::for_faults(history, &account.before().view(0))?.partition();
        let partition = delayed.map(|it| it.partition).or_else(of_faults).unwrap_or_default();
        let (wait, subject) = if script.targets_controller() {
            (account.controller_failover(), Subject::Quorum)
        } else {
            (write.clone(), Subject::Partition(partition))
        };
        Findings {
            genesis: session.genesis().clone(),
            start,
            end: Position::of(history),
            subject: if subject.exists(&session.view()) { subject } else { Subject::Cluster },
            wait,
            write,
            victims: victims(history, partition),
            summary: Summary::with_ledger(history.sim(), account.ledger()).unwrap_or_default(),
        }
    }

    /// The phases of the bar.
    pub(super) fn phases(&self) -> &[Phase] {
        self.wait.as_ref().filter(|wait| has_bar(wait)).map_or(&[], |wait| wait.phases.as_slice())
    }

    /// What most of the bar is.
    pub(super) fn main_phase(&self) -> Option<PhaseKind> {
        self.phases().iter().max_by_key(|phase| phase.span()).map(|phase| phase.kind)
    }

    pub(super) fn elects_leader(&self) -> bool {
        self.phases().iter().any(|phase| matches!(phase.kind, PhaseKind::Election(_)))
    }

    /// Whether a fault has hit a controller that also has a replica.
    pub(super) fn has_double_role(&self) -> bool {
        self.victims.iter().any(|victim| victim.role.is_double())
    }
}

impl Role {
    fn of(sim: &Sim, node: NodeId, partition: TopicPartition) -> Role {
        let is_controller = sim.world().active_controller() == Some(node);
        let leads = sim.world().leader_of(partition).and_then(|(leader, _)| leader) == Some(node);
        match (is_controller, leads, log_of(sim, node, partition).is_some()) {
            (true, true, _) => Role::ControllerAndLeader,
            (true, false, true) => Role::ControllerAndFollower,
            (true, ..) if node.kind() == NodeKind::Broker => Role::Controller,
            (true, ..) => Role::Active,
            (false, true, _) => Role::Leader,
            (false, false, true) => Role::Follower,
            (false, false, false) => Role::Other,
        }
    }

    pub(super) const fn is_double(self) -> bool {
        matches!(self, Role::ControllerAndLeader | Role::ControllerAndFollower)
    }
}

fn victims(history: &History, partition: TopicPartition) -> Vec<Victim> {
    let mut victims = Vec::new();
    for moment in history.interventions().chunk_by(|one, next| one.time == next.time) {
        let mut before = None;
        for done in moment {
            let is_harm = done.action.is_fault() || matches!(done.action, Action::Call(_, Command::ShutDown));
            if is_harm && let [node] = done.action.nodes()[..] {
                let replay = before.get_or_insert_with(|| Replay::before(history, done.event));
                victims.push(Victim { time: done.time, node, role: Role::of(replay.sim(), node, partition) });
            }
        }
    }
    victims
}
