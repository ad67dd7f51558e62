//! When a stop for a choice is due. The conditions look at the next beat, which is on the reel but has not moved yet.

use super::follow_up::has_follow_up;
use super::forecast::{advances_by_waiting, is_task_finishing};
use super::moves::last_move;
use super::results::{is_recovering, rests_until};
use super::stops::Choice;
use super::{Scope, may_stop_for_choice, scope};
use crate::model::Model;
use crate::run::deadline::Expiry;
use crate::run::sending;
use kraftscope_core::account::{State, partition_status, write_status};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::action::Action;

/// A wait ends this long before the event that it leads to, at most.
const WAIT_MARGIN: Span = Span::millis(500);

/// The reason to stop before the next beat. There is none in the middle of an action.
pub(super) fn due_choice(model: &mut Model) -> Option<Choice> {
    if has_follow_up(model) {
        return None;
    }
    choice(model).or_else(|| closing_window(model))
}

/// The choice that the beat would take away by skipping time.
fn choice(model: &mut Model) -> Option<Choice> {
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
        let is_same = |choice| matches!(choice, Choice::Deadline(it) if it.expiry == deadline.expiry);
        return (!recent_choices(model).any(is_same)).then_some(Choice::Deadline(deadline));
    }
    // A goal can depend on any timer, even on one that has no countdown.
    let timeout = model.reel.shot()?.beat.countdown.map(|countdown| countdown.timeout);
    let is_known = match timeout {
        Some(_) => recent_choices(model).any(|choice| choice == Choice::Turn(timeout)),
        None => has_stopped(model),
    };
    let is_new = last_move(model).is_some() && !is_known;
    (is_new && scope != Scope::Free && !advances_by_waiting(model)).then_some(Choice::Turn(timeout))
}

/// A chance to act that ends without a countdown, in a challenge that needs another action: before a consumer commits its
/// offset, and during a timed pause.
fn closing_window(model: &mut Model) -> Option<Choice> {
    if !may_stop_for_choice(model) || !matches!(scope(model)?, Scope::Challenge(_)) {
        return None;
    }
    last_move(model)?;
    let beat = &model.reel.shot()?.beat;
    let is_first_commit =
        !has_stopped(model) && beat.notes().any(|(_, note)| matches!(note, Note::OffsetCommitted { .. }));
    let skipped = beat.from.time..beat.to.time + WAIT_MARGIN;
    let ends_pause = beat.is_lapse()
        && model.session.interventions().iter().any(
            |done| matches!(done.action, Action::PauseFor(_, span) if skipped.contains(&(done.time + span))),
        );
    ((is_first_commit || ends_pause) && !advances_by_waiting(model)).then_some(Choice::Turn(None))
}

/// The first partition of the scene where something is in the way of the producer's writes.
pub(super) fn impaired_partition(model: &Model) -> Option<TopicPartition> {
    impaired_partition_in(model.session.history().sim(), &model.session.view(), model.subject())
}

/// The same in any state of the run.
pub(super) fn impaired_partition_in(
    sim: &Sim,
    view: &ClusterView,
    subject: Subject,
) -> Option<TopicPartition> {
    let producer = sending::producer(view)?.id;
    let mut partitions = subject.partitions(view).map(|row| row.partition);
    partitions.find(|&it| {
        [partition_status(sim, it), write_status(sim, producer, it)]
            .iter()
            .any(|status| status.state != State::Works)
    })
}

/// The choices that playback has offered since the user's last move.
fn recent_choices(model: &Model) -> impl Iterator<Item = Choice> {
    let since = last_move(model).map(|last| last.event).unwrap_or_default();
    model.experiment.stops.iter().filter(move |stop| stop.at().event >= since).map(|stop| stop.choice)
}

/// Whether there has been a choice or a result since that move.
fn has_stopped(model: &Model) -> bool {
    recent_choices(model).next().is_some() || !rests_until(model, model.position()).is_empty()
}

/// Whether playback has stopped at a deadline since the user's last move, or they have pressed Play in the pause after it.
fn has_had_choice(model: &Model) -> bool {
    let is_resumed = model.playback.is_playing() && model.experiment.was_paused;
    is_resumed || recent_choices(model).any(|choice| matches!(choice, Choice::Deadline(_)))
}
