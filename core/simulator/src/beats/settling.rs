//! When a cluster has finished reacting to what was done to it.
//!
//! Periodic housekeeping, such as retention, compaction and the check for preferred leaders, is no reaction, so nothing
//! here waits for it.

use super::Position;
use super::aftermath::Aftermath;
use crate::account::{HORIZON, notes_after};
use crate::history::{History, Intervention, Retention};
use crate::sim::Sim;
use crate::view::ClusterView;
use crate::world::action::Action;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::{ChangeReason, Note};
use kraftscope_protocol::time::{Span, Time};

/// How often [`settle`] looks at the cluster.
const SAMPLE_INTERVAL: Span = Span::secs(1);
/// The time for a timeout to begin, to be noticed and to take effect.
const TIMEOUT_MARGIN: Span = Span::secs(8);
/// Nothing waits for longer than this.
pub(super) const MAX_WAIT: Span = Span::secs(3600);

/// Runs on from the cursor until no pending timeout can change the result, and leaves the cursor a few seconds after the
/// last thing that mattered. A steady producer that is stuck for good matters until its first waiting write has failed.
///
/// To be sure of the end, it simulates a copy past it, for as long as the cluster's longest timeout.
///
/// Returns `false` if it had to stop early: it needs more than `max_events` events or an hour, faults are random, the
/// cluster keeps going through the same states, or a producer keeps losing records to a deposed leader.
pub fn settle(history: &mut History, max_events: u64) -> bool {
    // Seeking back would start from a snapshot, which in a large cluster can be long before the cursor.
    let mut ahead = history.clone();
    ahead.defer_checks();
    ahead.set_retention(Retention::Everything);
    let (end, is_final) = find_end(&mut ahead, max_events);
    history.run_to(end, max_events);
    is_final
}

/// Simulates until the time at which the run can end is certain. Returns that time, and whether the run has settled.
fn find_end(history: &mut History, max_events: u64) -> (Time, bool) {
    let start = Position::of(history);
    let done = history.interventions().iter().filter(|done| done.event <= start.event);
    let delays = done.filter(|done| matches!(done.action, Action::Delay(..)));
    let mut aftermath = Aftermath::new(history.sim(), delays.map(end_of).fold(start.time, Time::max));
    let is_random = has_random_faults(history.sim());
    let deadline = start.time + if is_random { HORIZON } else { MAX_WAIT };
    let mut last_pending = start.time;
    let mut is_final = false;
    while !is_final && history.now() < deadline && !aftermath.is_endless(history.sim()) {
        let previous = Position::of(history);
        let budget = max_events.saturating_sub(previous.event.0 - start.event.0);
        if !history.run_to(previous.time + SAMPLE_INTERVAL, budget) {
            break;
        }
        let sim = history.sim();
        let view = sim.view(0);
        let is_balancing = notes_after(history, previous.event).any(|log| is_preferred_election(&log.note));
        if is_balancing && previous.time >= aftermath.end() + SAMPLE_INTERVAL {
            aftermath.begin_housekeeping(sim.now());
        }
        aftermath.observe(sim, &view, notes_after(history, previous.event));
        let is_quiet = sim.now() >= aftermath.end() + longest_timeout(sim, &view);
        if is_random || !is_quiet || aftermath.may_continue(sim, &view) {
            last_pending = sim.now();
        }
        is_final = sim.now() >= last_pending + TIMEOUT_MARGIN;
    }
    let has_passed_end = !is_random && aftermath.end() + SAMPLE_INTERVAL <= history.now();
    (if has_passed_end { lull(history, start.event, aftermath.end()) } else { history.now() }, is_final)
}

/// When an action stops acting.
pub fn end_of(done: &Intervention) -> Time {
    match done.action {
        Action::PauseFor(_, span) | Action::Delay(_, span) | Action::Call(_, Command::Busy(span)) => {
            done.time + span
        }
        _ => done.time,
    }
}

fn has_random_faults(sim: &Sim) -> bool {
    sim.rates().values().any(|rate| *rate > 0)
        || sim.net().links.values().any(|link| !link.cut && (1..1_000_000).contains(&link.loss))
}

const fn is_preferred_election(note: &Note) -> bool {
    matches!(note, Note::LeaderElected { reason: ChangeReason::PreferredElection, .. })
}

/// The longest timeout that can run without a visible sign. One of more than a minute is left to [`Pending`](super::pending::Pending).
fn longest_timeout(sim: &Sim, view: &ClusterView) -> Span {
    let settings = &sim.world().genesis.settings;
    let timeouts = [
        settings.replica_lag_time_max * 3 / 2,
        settings.replica_socket_timeout,
        settings.request_timeout,
        settings.socket_connection_setup_timeout_max,
        settings.broker_session_timeout,
        settings.zookeeper_session_timeout,
        settings.controller_quorum_fetch_timeout * 3 / 2,
        settings.kafkaraft_election_timeout * 2,
    ];
    let sessions = view.groups.iter().flat_map(|group| &group.members).map(|member| member.session_timeout);
    sessions.chain(timeouts).fold(Span::ZERO, Span::max).min(Span::secs(60))
}

/// The middle of the longest gap between notes in the second after `earliest`, so that no ordinary write is under way.
fn lull(history: &History, since: StepId, earliest: Time) -> Time {
    let latest = earliest + SAMPLE_INTERVAL;
    let times =
        notes_after(history, since).map(|log| log.time).filter(|time| (earliest..latest).contains(time));
    let mut previous = earliest;
    let mut longest = Span::ZERO;
    let mut middle = earliest;
    for time in times.chain([latest]) {
        if time.since(previous) > longest {
            longest = time.since(previous);
            middle = previous + longest / 2;
        }
        previous = time;
    }
    middle
}
