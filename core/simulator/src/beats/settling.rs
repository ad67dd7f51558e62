//! Whether a cluster has finished reacting to what was done to it.

use super::{Countdown, Position, Subject, Timeout, countdowns};
use crate::account::{self, HORIZON, are_connected, notes_after, working_controller};
use crate::history::History;
use crate::sim::Sim;
use crate::view::{ClusterView, Health, PartitionView};
use crate::world::action::Action;
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Span;

/// An action's effects, such as a lagging follower, show within this time.
const ONSET: Span = Span::millis(2500);
/// A change reaches every node within this time.
const PROPAGATION: Span = Span::millis(200);
/// Elections that have had no winner for this long lack a majority.
const FRUITLESS: Span = Span::secs(6);

/// Whether nothing that the actions since this position have set off is still pending at the cursor. A cluster that is
/// stuck has settled too, and so has any cluster [`HORIZON`] after the last action.
pub fn has_settled(history: &History, since: Position) -> bool {
    let actions = history
        .interventions()
        .iter()
        .filter(|done| since.event < done.event && done.event <= history.event());
    let ends = actions.map(|done| match done.action {
        Action::PauseFor(_, span) | Action::Delay(_, span) => done.time + span,
        _ => done.time,
    });
    let acted = ends.max().unwrap_or(since.time);
    let now = history.now();
    if now >= acted + HORIZON || now < acted + ONSET {
        return now >= acted + HORIZON;
    }
    let change = notes_after(history, since.event).rfind(|log| is_change(&log.note));
    let quiet = now.since(change.map_or(acted, |log| log.time.max(acted)));
    let sim = history.sim();
    let view = sim.view(0);
    let is_pending = |timer: &Countdown| match timer.timeout {
        Timeout::QuorumFetch | Timeout::Election | Timeout::RaftElection => quiet < FRUITLESS,
        Timeout::BrokerSession if view.mode.replication() == ReplicationPlane::Raft => false,
        Timeout::Request | Timeout::Delivery | Timeout::QueuedBatch => false,
        // Kafka checks these timers only periodically.
        _ => timer.is_trouble() && now < timer.due() + Span(timer.limit.0 / 2),
    };
    // A steady producer can have a new write open whenever a beat ends.
    let is_steady = quiet >= ONSET
        && account::oldest_open_batch(sim).is_some_and(|created| now.since(created) < PROPAGATION);
    quiet >= PROPAGATION
        && view.groups.iter().all(|group| ["Stable", "Empty", "Dead"].contains(&group.state))
        && !countdowns(sim, &view, Subject::Cluster).iter().any(is_pending)
        && !sim.world().slots.iter().any(|slot| sim.is_starting(slot.id))
        && !Subject::Cluster.partitions(&view).any(|row| is_recovering(sim, &view, row, is_steady))
}

const fn is_change(note: &Note) -> bool {
    matches!(
        note,
        Note::BecameLeader { .. }
            | Note::IsrShrinkProposed { .. }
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

/// Whether a replica is about to return, or a write that can succeed is still waiting.
fn is_recovering(sim: &Sim, view: &ClusterView, row: &PartitionView, is_steady: bool) -> bool {
    let is_admitted =
        |node| working_controller(sim).is_some_and(|controller| are_connected(sim, node, controller));
    let Some(leader) = account::leader(sim, row.partition) else {
        let mut fenced =
            view.brokers.iter().filter(|broker| broker.fenced && row.replicas.contains(broker.id));
        return row.leader.is_some_and(is_admitted) || fenced.any(|broker| is_admitted(broker.id));
    };
    let max_lag = sim.world().genesis.settings.replica_lag_time_max;
    let is_too_slow =
        |node| view.links.iter().any(|link| (link.from, link.to) == (node, leader) && link.delay > max_lag);
    let is_returning = |node| {
        !row.isr.contains(node) && are_connected(sim, node, leader) && is_admitted(node) && !is_too_slow(node)
    };
    let mut running = view.producers.iter().filter(|producer| producer.health == Health::Up);
    let has_open_writes = running.any(|producer| producer.queued > 0 || !producer.in_flight.is_empty());
    (view.mode.replication() == ReplicationPlane::Isr && row.replicas.iter().any(is_returning))
        || (row.accepts_acks_all && has_open_writes && !is_steady)
}
