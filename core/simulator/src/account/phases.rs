//! The phases of a wait: the part of the timeline that it covers, with one name for each state and its remedy.

use super::timeline::{FLEETING, Interval, Timeline};
use super::waits::{Ending, Wait};
use crate::explain::states::{Remedy, State};
use crate::world::genesis::Genesis;
use alloc::vec::Vec;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::mode::MetadataPlane;
use kraftscope_protocol::time::{Span, Time};

/// A part of a wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Phase {
    /// What the write was waiting for.
    pub kind: PhaseKind,
    /// Its start.
    pub start: Time,
    /// Its end.
    pub end: Time,
}

/// What a write waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PhaseKind {
    /// The voters notice that the active controller is silent.
    ControllerTimeout,
    /// A controller is elected, and loads its state.
    ControllerElection,
    /// This broker's session runs out. It counts from the last heartbeat, and is checked periodically.
    Session(NodeId),
    /// The same, for a session that a new controller has started from zero.
    RestartedSession(NodeId),
    /// No replica may lead.
    Leaderless,
    /// This replica's Raft election timer runs out.
    ElectionTimeout(NodeId),
    /// This broker is elected, and takes over.
    Election(NodeId),
    /// The producer's request to the old leader times out.
    RequestTimeout,
    /// The producer finds the new leader.
    Discovery,
    /// This follower lags for longer than this limit.
    Lag(NodeId, Span),
    /// The ISR is too small until this follower rejoins it.
    MinIsr(NodeId),
    /// The record is sent, replicated and acknowledged at the usual speed.
    Write,
    /// No obstacle is known.
    Unexplained,
    /// Most controllers or ZooKeeper servers are down, so no leader and no ISR can change.
    NoQuorum,
    /// The running replicas are not a majority of their Raft group.
    NoMajority,
    /// The ISR is smaller than `min.insync.replicas`.
    SmallIsr,
    /// The leader waits for this member of the ISR, which is slow or unreachable.
    Follower(NodeId),
    /// Any other state, also that of a failed leader if no timeout ends it.
    Other(State),
}

impl PhaseKind {
    /// The name in language files and machine-readable output.
    pub const fn name(self) -> &'static str {
        match self {
            PhaseKind::ControllerTimeout => "controller-timeout",
            PhaseKind::ControllerElection => "controller-election",
            PhaseKind::Session(_) => "session",
            PhaseKind::RestartedSession(_) => "new-session",
            PhaseKind::Leaderless => "leaderless",
            PhaseKind::ElectionTimeout(_) => "election-timeout",
            PhaseKind::Election(_) => "election",
            PhaseKind::RequestTimeout => "request-timeout",
            PhaseKind::Discovery => "discovery",
            PhaseKind::Lag(..) => "lag",
            PhaseKind::MinIsr(_) | PhaseKind::SmallIsr => "min-isr",
            PhaseKind::Write => "write",
            PhaseKind::Unexplained => "wait",
            PhaseKind::NoQuorum => "no-quorum",
            PhaseKind::NoMajority => "no-majority",
            PhaseKind::Follower(_) => "follower",
            PhaseKind::Other(state) => state.name(),
        }
    }

    /// The broker that it concerns.
    pub const fn node(self) -> Option<NodeId> {
        match self {
            PhaseKind::Session(node)
            | PhaseKind::RestartedSession(node)
            | PhaseKind::ElectionTimeout(node)
            | PhaseKind::Election(node)
            | PhaseKind::Lag(node, _)
            | PhaseKind::MinIsr(node)
            | PhaseKind::Follower(node)
            | PhaseKind::Other(
                State::LeaderDown(node) | State::LeaderFrozen(node) | State::LeaderCutOff(node),
            ) => Some(node),
            _ => None,
        }
    }

    /// The value of the setting that determines its length, if it is a timeout.
    pub fn timeout(self, genesis: &Genesis) -> Option<Span> {
        let settings = &genesis.settings;
        Some(match self {
            PhaseKind::Session(_) | PhaseKind::RestartedSession(_) => match genesis.mode.metadata() {
                MetadataPlane::ZooKeeper => settings.zookeeper_session_timeout,
                MetadataPlane::KRaft => settings.broker_session_timeout,
            },
            PhaseKind::ControllerTimeout => settings.controller_quorum_fetch_timeout,
            PhaseKind::ElectionTimeout(_) => settings.kafkaraft_election_timeout,
            PhaseKind::RequestTimeout => settings.request_timeout,
            PhaseKind::Lag(_, limit) => limit,
            _ => return None,
        })
    }
}

impl Phase {
    /// Its length.
    pub fn span(&self) -> Span {
        self.end.since(self.start)
    }
}

pub(super) fn of(wait: &Wait, timeline: &Timeline, genesis: &Genesis) -> Vec<Phase> {
    let lanes = timeline.partitions.get(&wait.partition).into_iter().flat_map(|own| &own.writes);
    let own = lanes.filter(|(client, _)| client.is_none_or(|client| client == wait.producer));
    let changes = own.flat_map(|(_, lane)| &lane.intervals).map(|interval| {
        let is_open = wait.ending == Ending::Open && interval.end >= wait.end.time;
        (interval.start.time, of_interval(interval, is_open, genesis))
    });
    cover(changes, wait.start.time, wait.end.time)
}

/// The phases from the loss of a controller until its successor is `active`.
pub(super) fn of_controller(timeline: &Timeline, genesis: &Genesis, lost: Time, active: Time) -> Vec<Phase> {
    let changes =
        timeline.vacancy.iter().filter_map(|(time, remedy)| Some((*time, of_remedy((*remedy)?, genesis))));
    cover(changes, lost, active)
}

fn of_interval(interval: &Interval, is_open: bool, genesis: &Genesis) -> PhaseKind {
    if let Some(remedy) = interval.effective_remedy(is_open) {
        return of_remedy(remedy, genesis);
    }
    match interval.state {
        State::Works | State::LateAck => PhaseKind::Write,
        State::Leaderless(_) => PhaseKind::Leaderless,
        State::Election(node) => PhaseKind::Election(node),
        State::NoMajority => PhaseKind::NoMajority,
        State::SmallIsr(_) => PhaseKind::SmallIsr,
        State::Followers(nodes) | State::SlowFollowers(nodes) if let Some(node) = nodes.first() => {
            PhaseKind::Follower(node)
        }
        State::OldLeader(_) | State::EarlierWrite(_) if is_open || interval.expiry.is_some() => {
            PhaseKind::RequestTimeout
        }
        State::Discovery => PhaseKind::Discovery,
        State::Wait => PhaseKind::Unexplained,
        state => PhaseKind::Other(state),
    }
}

const fn of_remedy(remedy: Remedy, genesis: &Genesis) -> PhaseKind {
    match remedy {
        Remedy::Session(node) | Remedy::ControllerSession(node) => PhaseKind::Session(node),
        Remedy::NewSession(node) => PhaseKind::RestartedSession(node),
        Remedy::Lag(node) => PhaseKind::Lag(node, genesis.settings.replica_lag_time_max),
        Remedy::Backoff(node) => PhaseKind::Follower(node),
        Remedy::ElectionTimer(node) => PhaseKind::ElectionTimeout(node),
        Remedy::Quorum => PhaseKind::NoQuorum,
        Remedy::ControllerTimeout => PhaseKind::ControllerTimeout,
        Remedy::ControllerElection => PhaseKind::ControllerElection,
    }
}

/// Consecutive phases that cover a period. A fleeting one is part of its successor, unless it is a step of a failover.
fn cover(changes: impl Iterator<Item = (Time, PhaseKind)>, from: Time, to: Time) -> Vec<Phase> {
    let mut phases: Vec<Phase> = Vec::new();
    let mut kind = PhaseKind::Unexplained;
    let mut since = from;
    for (time, next) in changes.chain([(to, PhaseKind::Write)]) {
        let end = time.clamp(from, to);
        let start = phases.last().map_or(from, |last| last.end);
        let is_step =
            matches!(kind, PhaseKind::Election(_) | PhaseKind::ControllerElection | PhaseKind::Discovery);
        match phases.last_mut() {
            _ if end == since => {}
            Some(last) if last.kind == kind => last.end = end,
            _ if is_step || end == to || end.since(since) >= FLEETING => {
                phases.push(Phase { kind, start, end })
            }
            _ => {}
        }
        kind = next;
        since = end;
    }
    phases
}
