//! The reasons that need more than one state: why a client is stopped, and why a fault has done no harm.

use super::finding::{Analysis, count};
use super::{state_label, state_reason};
use kraftscope_core::account::{
    self, Access, Flow, Interval, NOTICEABLE, Reader, Service, State, Turn, notes_after,
};
use kraftscope_core::config::Acks;
use kraftscope_core::history::Replay;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::short::ShortMap;
use kraftscope_core::world::action::Action;

/// Explains the state that has taken the most time.
pub(super) fn of_states(analysis: &Analysis<'_>, service: Service, intervals: &[Interval]) -> Option<String> {
    let mut totals = ShortMap::<&str, u64>::new();
    for interval in intervals {
        *totals.entry(interval.state.name()).or_default() += interval.span().0;
    }
    let main = intervals.iter().max_by_key(|it| (totals[it.state.name()], it.span()))?;
    if main.remedy.is_none()
        && matches!(main.state, State::LeaderDown(_) | State::LeaderFrozen(_) | State::LeaderCutOff(_))
    {
        return Some(analysis.say("why.no-successor", &[analysis.node(main.state.nodes().first()?)]));
    }
    let mut unclean = analysis
        .view
        .partitions
        .iter()
        .filter(|row| row.partition == service.partition && row.unclean_election);
    if main.remedy.is_none() && unclean.any(|row| main.state == State::Leaderless(row.replicas.sorted())) {
        return Some(analysis.say("why.unclean-check", &[]));
    }
    let is_active = |node| analysis.sim().world().truth().is_some_and(|image| image.is_active(node));
    if let State::Leaderless(candidates) = main.state
        && main.remedy.is_none()
        && main.end == analysis.view.now
        && !candidates.is_empty()
        && candidates.iter().all(is_active)
    {
        return Some(analysis.say("why.distrusted", &[]));
    }
    let is_open = main.end == analysis.run.history.now() && main.state.flow() == Flow::Stopped;
    let usual = || state_reason(&analysis.words, main.state, main.effective_remedy(is_open), main.client);
    let special =
        missing_coordinator(analysis, service, main).or_else(|| unreachable_minimum(analysis, service, main));
    Some(special.or_else(|| busy_member(analysis, main)).unwrap_or_else(usual))
}

/// Why waiting does not help, if the minimum ISR is larger than the replication factor.
fn unreachable_minimum(analysis: &Analysis<'_>, service: Service, interval: &Interval) -> Option<String> {
    let State::SmallIsr(minimum) = interval.state else { return None };
    let replicas = analysis.sim().world().registration(service.partition)?.replicas.len();
    let args = [count(replicas), ("min", minimum.to_string())];
    (replicas < minimum).then(|| analysis.say("why.few-replicas", &args))
}

/// The member that holds up a rebalance, because its application is busy for most of it.
fn busy_member(analysis: &Analysis<'_>, interval: &Interval) -> Option<String> {
    if interval.state != State::Rebalance {
        return None;
    }
    let middle = interval.start.time + interval.span() / 2;
    let actions = analysis.run.history.interventions();
    actions.iter().find_map(|done| match done.action {
        Action::Call(node, Command::Busy(span))
            if (done.time..done.time + span).contains(&middle)
                && done.time + span <= interval.end + NOTICEABLE =>
        {
            Some(analysis.say("why.busy-member", &[analysis.node(node)]))
        }
        _ => None,
    })
}

/// Why a group has no coordinator, if its partition of `__consumer_offsets` is the cause.
fn missing_coordinator(analysis: &Analysis<'_>, service: Service, interval: &Interval) -> Option<String> {
    let (Access::Reads(Some(Reader::Group(group))), State::Coordinator) = (service.access, interval.state)
    else {
        return None;
    };
    let history = analysis.run.history;
    let middle = interval.start.time + interval.span() / 2;
    let mut replay = Replay::after(history, interval.start.event);
    while replay.sim().now() < middle && replay.advance(history) {}
    let sim = if interval.end == history.now() { history.sim() } else { replay.sim() };
    let Some(partition) = account::coordinator_partition(sim, group) else {
        let needed = history.genesis().settings.offsets_topic_replication_factor;
        let brokers = u32::from(history.genesis().brokers);
        return (brokers < needed)
            .then(|| analysis.say("why.offsets.missing", &[count(brokers), ("min", needed.to_string())]));
    };
    let status = Some(account::partition_status(sim, partition)).filter(|status| status.is_stopped())?;
    let replicas = sim.world().registration(partition)?.replicas.len();
    let args = [
        ("group", group.to_string()),
        ("partition", analysis.words.partition(partition)),
        ("state", state_label(&analysis.words, status.state, None)),
    ];
    Some(analysis.say(if replicas == 1 { "why.offsets.single" } else { "why.offsets" }, &args))
}

/// What waits for a group that has no running member.
pub(super) fn unread(analysis: &Analysis<'_>, service: Service) -> Option<String> {
    let readers = &analysis.account.ledger().readers;
    let reading = readers.iter().find(|it| Access::Reads(Some(it.reader)) == service.access)?;
    Some(analysis.say("why.unread", &[count(reading.unread)]))
}

/// What has saved the records of a run without harm, if a student would expect some.
pub(super) fn safeguard(analysis: &Analysis<'_>) -> Option<String> {
    let ledger = analysis.account.ledger();
    if ledger.sent == 0 || ledger.lost > 0 {
        return None;
    }
    let notes = || notes_after(analysis.run.history, analysis.run.start.event).map(|log| log.note);
    let has_lost_reply =
        notes().any(|note| matches!(note, Note::MessageDropped { to, .. } if to.is_client()));
    if has_lost_reply && notes().any(|note| matches!(note, Note::DuplicateBatch { .. })) {
        return Some(analysis.say("rule.idempotence", &[]));
    }
    let partition = analysis.partition?;
    if let Some(reason) = power_failure(analysis, partition) {
        return Some(reason);
    }
    let election =
        notes().rfind(|note| matches!(note, Note::LeaderElected { partition: own, .. } if *own == partition));
    let is_clean = matches!(
        election,
        Some(Note::LeaderElected { choice: LeaderChoice::InSync | LeaderChoice::Preferred, .. })
    );
    // With fewer acks, an acknowledged record need not be committed, so the ISR does not explain why it survived.
    let waits_for_isr = analysis.view.producers.iter().all(|producer| producer.acks == Acks::All);
    let has_changed = analysis
        .points
        .iter()
        .any(|it| matches!(it.turn, Turn::Leader { partition: own, .. } if own == partition));
    let leader = account::leader(analysis.sim(), partition)?;
    // A handover and a stop that goes on have reasons of their own.
    let is_failover = !analysis.stops.is_empty() && analysis.stops.iter().all(|stop| !stop.is_open);
    (is_clean && waits_for_isr && has_changed && is_failover)
        .then(|| analysis.say("saved.in-sync", &[analysis.node(leader)]))
}

/// Why the partition's replicas have lost power without harm, if any has.
fn power_failure(analysis: &Analysis<'_>, partition: TopicPartition) -> Option<String> {
    let history = analysis.run.history;
    let mut has_failure = false;
    for done in analysis.account.actions() {
        let Action::Crash(node, Loss::Unflushed) = done.action else { continue };
        let mut replay = Replay::before(history, done.event);
        let end = |replay: &Replay| account::log_of(replay.sim(), node, partition).map(|log| log.end());
        let Some(before) = end(&replay) else { continue };
        replay.advance(history);
        if end(&replay) < Some(before) {
            return Some(analysis.say("saved.copied", &[analysis.node(node)]));
        }
        has_failure = true;
    }
    has_failure.then(|| analysis.say("saved.flushed", &[]))
}

/// Why clients have carried on while no controller could act.
pub(super) fn independence(analysis: &Analysis<'_>) -> Option<String> {
    let has_vacancy =
        analysis.points.iter().any(|it| matches!(it.turn, Turn::Vacancy { lacks_majority: true }));
    let has_service = analysis.stops.is_empty() && !analysis.is_offline() && !analysis.has_lost_clients();
    (has_vacancy && has_service).then(|| analysis.say("rule.data-plane", &[]))
}
