//! The facts about one variant's run, taken from its account.

use crate::i18n::Lang;
use crate::i18n::words::Words;
use crate::run::session::Session;
use crate::run::variant::bars::has_bar;
use crate::run::variant::script::is_wait;
use kraftscope_core::account::{
    Account, Breakdown, PartitionTimeline, Phase, PhaseKind, State, log_of, position_after,
};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::compare::{Step, Summary};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, NodeKind, StepId, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::words::Names;
use kraftscope_scenes::choice;
use std::rc::Rc;

/// A script without actions opens this long after its last wait, when every design has elected its leaders.
const SETTLING: Span = Span::secs(3);

/// How long the last messages of a write can take, during which its obstacle is already gone.
const LAST_MESSAGES: Span = Span::millis(50);

/// What happened in one variant.
#[derive(Debug)]
pub struct Findings {
    pub(super) genesis: Genesis,
    pub(super) names: Rc<Names>,
    /// Just before the first disturbance.
    pub(super) start: Position,
    /// The end of the script.
    pub(super) end: Position,
    /// The scene that shows the wait.
    pub(super) subject: Subject,
    /// What the bar shows: the slowest write, or the failover if the faults hit only the controller.
    pub(super) wait: Option<Breakdown>,
    pub(super) write: Option<Breakdown>,
    pub(super) failover: Option<Breakdown>,
    /// The lanes of the partition that the faults or the slowest write concern.
    pub(super) timeline: PartitionTimeline,
    pub(super) victims: Vec<Victim>,
    /// The same, with their roles in the partition that the script aims at. That one is the same in every variant.
    pub targets: Vec<Victim>,
    pub summary: Summary,
}

/// A process that a fault has hit.
#[derive(Clone, Copy, Debug)]
pub struct Victim {
    pub time: Time,
    pub(super) node: NodeId,
    pub role: Role,
}

/// What a process was to the cluster and to the partition of the slowest write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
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

/// The position whose picture shows a phase: the winner of an election, and otherwise the obstacle, still in place.
pub(super) fn picture_of(history: &History, wait: &Breakdown, phase: &Phase) -> Position {
    match phase.kind {
        PhaseKind::Election(_) | PhaseKind::ControllerElection => position_after(history, phase.end),
        _ if wait.is_open && phase.end == wait.end.time => before(history, phase.end),
        _ => before(history, Time(phase.end.0 - LAST_MESSAGES.0.min(phase.span().0 / 2))),
    }
}

impl Findings {
    /// Reads a run whose cursor is at the end of its script.
    pub fn of(session: &Session, steps: &[Step]) -> Findings {
        let history = session.history();
        let actions = history.interventions();
        let start = match actions.iter().find(|done| !is_send(done.action)).or(actions.first()) {
            Some(first) => Position { event: StepId(first.event.0.saturating_sub(1)), time: first.time },
            None => {
                let waited = steps.iter().rfind(|step| !is_wait(step)).map_or(Time::ZERO, |step| step.end);
                before(history, history.now().min(waited + SETTLING))
            }
        };
        let account = Account::new(history, start);
        let mut write = account.slowest_write();
        let delayed = write.as_ref().filter(|wait| has_bar(wait)).and_then(|wait| wait.write.as_ref());
        let of_faults = || choice::for_faults(history, &account.before().view(0))?.partition();
        let partition = delayed.map(|it| it.partition).or_else(of_faults).unwrap_or_default();
        let subject = Subject::Partition(partition);
        let timeline = account.timeline().partitions.get(&partition).cloned().unwrap_or_default();
        // An election that its candidate does not win is only a state, and not a step of a failover.
        for phase in write.iter_mut().flat_map(|wait| &mut wait.phases) {
            let leader = timeline.leader.iter().rfind(|tenure| tenure.start.time <= phase.end);
            if let PhaseKind::Election(node) = phase.kind
                && leader.is_none_or(|it| !it.nodes.contains(node))
            {
                phase.kind = PhaseKind::Other(State::Election(node));
            }
        }
        let hit = victims(history, partition);
        let aimed = aimed_partition(steps, &session.names()).filter(|aimed| *aimed != partition);
        Findings {
            genesis: session.genesis().clone(),
            names: session.names(),
            start,
            end: Position::of(history),
            subject: if subject.exists(&session.view()) { subject } else { Subject::Cluster },
            wait: write.clone(),
            write,
            failover: account.controller_failover(),
            timeline,
            targets: aimed.map_or_else(|| hit.clone(), |aimed| victims(history, aimed)),
            victims: hit,
            summary: Summary::with_ledger(history.sim(), account.ledger()).unwrap_or_default(),
        }
    }

    /// The phases of the bar.
    pub(super) fn phases(&self) -> &[Phase] {
        self.wait.as_ref().filter(|wait| has_bar(wait)).map_or(&[], |wait| wait.phases.as_slice())
    }

    pub(super) fn words(&self, lang: Lang) -> Words<'_> {
        Words { lang, mode: self.genesis.mode, topics: &self.names }
    }

    /// Whether the cluster has lost its controller, and no fault has hit another process.
    pub(super) fn is_about_controller(&self) -> bool {
        let is_controller = |it: &Victim| !matches!(it.role, Role::Leader | Role::Follower | Role::Other);
        self.failover.is_some() && !self.victims.is_empty() && self.victims.iter().all(is_controller)
    }

    /// Makes the failover the wait that is told.
    pub(super) fn focus_on_controller(&mut self) {
        self.wait = self.failover.clone();
        self.subject = Subject::Quorum;
    }

    /// Whether the write of the bar waits for the broker of this phase as a follower.
    pub(super) fn waits_for_follower(&self, phase: &Phase) -> bool {
        let Some(write) = self.wait.as_ref().and_then(|wait| wait.write.as_ref()) else { return false };
        let own = self.timeline.writes.iter().filter(|(client, _)| *client == Some(write.producer));
        own.filter_map(|(_, lane)| lane.at(phase.start + Span(phase.span().0 / 2))).any(|interval| {
            let (State::Followers(nodes) | State::SlowFollowers(nodes)) = interval.state else {
                return false;
            };
            phase.kind.node().is_some_and(|node| nodes.contains(node))
        })
    }
}

impl Role {
    pub fn of(sim: &Sim, node: NodeId, partition: TopicPartition) -> Role {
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

/// The partition of the first role that names one, such as `leader:orders-0`.
fn aimed_partition(steps: &[Step], names: &Names) -> Option<TopicPartition> {
    steps.iter().find_map(|step| {
        let roles = step.roles.iter().map(|(_, role)| role.as_str());
        let mut words = roles.chain(step.action()?.split(' '));
        words.find_map(|word| names.partition(word.split_once(':')?.1).ok())
    })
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
