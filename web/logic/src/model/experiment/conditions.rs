//! When each kind of stop is due. The conditions look at the next beat, which is on the reel but has not moved yet.

use super::forecast::{advances_by_waiting, is_task_finishing};
use super::moves::{awaits_result, folds_workload, is_recovering, moves, unreported_start};
use super::{Prompt, Scope, may_stop_for_choice, scope};
use crate::model::Model;
use crate::run::deadline::Expiry;
use crate::run::sending;
use kraftscope_core::account::{State, partition_status, write_status};
use kraftscope_core::beats::has_settled;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;

/// A wait ends this long before the event that it leads to, at most.
const WAIT_MARGIN: Span = Span::millis(500);

/// The reason to stop before the next beat. A chance to act comes before a result, which it could still change.
pub(super) fn due_prompt(model: &mut Model) -> Option<Prompt> {
    choice(model).or_else(|| closing_window(model)).or_else(|| result(model))
}

/// The choice that the beat would take away by skipping time.
fn choice(model: &mut Model) -> Option<Prompt> {
    let scope = scope(model)?;
    if !may_stop_for_choice(model)
        || scope == Scope::Solved
        || !model.reel.shot()?.beat.is_lapse()
        || is_task_finishing(model)
    {
        return None;
    }
    if scope == Scope::Free && (is_recovering(model) || has_had_choice(model)) {
        return None;
    }
    if let Some(deadline) = model.reel.deadline() {
        // The next record comes long before the timeout, and raises the stakes.
        let wait = &model.reel.shot()?.beat;
        let is_early = wait.to.time + Span(deadline.countdown.limit.0 / 2) < deadline.time;
        if is_early && matches!(deadline.expiry, Expiry::Lag(_)) && scope == Scope::Free {
            return None;
        }
        let is_same =
            |prompt: &Prompt| matches!(prompt, Prompt::Deadline(it) if it.expiry == deadline.expiry);
        return (!recent_prompts(model).any(is_same)).then_some(Prompt::Deadline(deadline));
    }
    // A goal can depend on any timer, even on one that has no countdown.
    let timeout = model.reel.shot()?.beat.countdown.map(|countdown| countdown.timeout);
    let is_known =
        |prompt: &Prompt| timeout.is_none() || matches!(prompt, Prompt::Turn(it) if *it == timeout);
    let is_new = moves(model).next().is_some() && !recent_prompts(model).any(is_known);
    (is_new && scope != Scope::Free && !advances_by_waiting(model)).then_some(Prompt::Turn(timeout))
}

/// A chance to act that ends without a countdown, in a challenge that needs another action: before a consumer commits its
/// offset, and during a timed pause.
fn closing_window(model: &mut Model) -> Option<Prompt> {
    if !may_stop_for_choice(model) || !matches!(scope(model)?, Scope::Challenge(_)) {
        return None;
    }
    moves(model).next()?;
    let beat = &model.reel.shot()?.beat;
    let is_first_commit = recent_prompts(model).next().is_none()
        && beat.notes().any(|(_, note)| matches!(note, Note::OffsetCommitted { .. }));
    let skipped = beat.from.time..beat.to.time + WAIT_MARGIN;
    let ends_pause = beat.is_lapse()
        && model.session.interventions().iter().any(
            |done| matches!(done.action, Action::PauseFor(_, span) if skipped.contains(&(done.time + span))),
        );
    ((is_first_commit || ends_pause) && !advances_by_waiting(model)).then_some(Prompt::Turn(None))
}

/// The result of the user's latest moves, if the beat on the reel is routine. At the end of a step, that beat has played.
pub(super) fn result(model: &mut Model) -> Option<Prompt> {
    let beat = &model.reel.shot()?.beat;
    let is_routine = beat.is_lapse() || (beat.kind.is_traffic() && !folds_workload(model));
    if !is_routine || !awaits_result(model) || model.has_resumption(beat) {
        return None;
    }
    let start = unreported_start(model)?;
    let is_over = !advances_by_waiting(model) && has_settled(model.session.history(), start);
    if is_over && let Some(partition) = pending_unclean_election(model) {
        let is_new = !recent_prompts(model).any(|prompt| matches!(prompt, Prompt::UncleanElection(_)));
        return is_new.then_some(Prompt::UncleanElection(partition));
    }
    is_over.then(|| Prompt::result(start))
}

/// The first partition of the scene where something is in the way of the producer's writes.
pub(super) fn impaired_partition(model: &Model) -> Option<TopicPartition> {
    let view = model.session.view();
    let sim = model.session.history().sim();
    let producer = sending::producer(&view)?.id;
    let mut partitions = model.subject().partitions(&view).map(|row| row.partition);
    partitions.find(|&it| {
        [partition_status(sim, it), write_status(sim, producer, it)]
            .iter()
            .any(|status| status.state != State::Works)
    })
}

/// The prompts since the user's last move.
fn recent_prompts(model: &Model) -> impl Iterator<Item = &Prompt> {
    let since = moves(model).next_back().map(|last| last.event).unwrap_or_default();
    model.experiment.stops.iter().filter(move |stop| stop.at.event >= since).map(|stop| &stop.prompt)
}

/// Whether playback has stopped at a deadline since the user's last move, or they have pressed Play in the pause after it.
fn has_had_choice(model: &Model) -> bool {
    let is_resumed =
        model.playback.is_playing() && moves(model).next_back().is_some_and(|last| last.was_paused);
    is_resumed || recent_prompts(model).any(|prompt| matches!(prompt, Prompt::Deadline(_)))
}

/// A partition that only waits for the controller's periodic check, which is minutes away.
fn pending_unclean_election(model: &Model) -> Option<TopicPartition> {
    let view = model.session.view();
    let row = view.partitions.iter().find(|row| row.leader.is_none() && row.unclean_election)?;
    let is_pending = crate::why::awaits_unclean_election(model.session.history().sim(), row.partition);
    (is_pending && scope(model)? == Scope::Free).then_some(row.partition)
}
