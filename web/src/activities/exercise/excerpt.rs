//! The part of a run that a round of questions shows: the picture of a lesson's card, or a story up to its next decision.
//!
//! The student can play it, but cannot change it, inspect it or look beyond its end.

use super::{ExerciseState, replace_recording};
use crate::model::excursion::Excursion;
use crate::model::{Model, StepSize};
use crate::run::reel::Next;
use crate::run::session::Session;
use crate::run::variant::beside::Beside;
use kraftscope_core::beats::{Beat, Kind, Stretch, Subject};
use kraftscope_core::compare::Variant;
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;

/// Shows the start of an excerpt of this run, paused, with the `compared` variant of the cluster beside it.
pub(crate) fn show_excerpt(
    model: &mut Model,
    history: History,
    subject: Subject,
    excerpt: Excursion,
    compared: Option<Variant>,
) {
    let start = excerpt.bounds.start.unwrap_or_default();
    replace_recording(model, Session::of(history), false);
    model.session.seek(start.event);
    model.reel.subject = subject;
    model.step = StepSize::Beat;
    model.beside = compared.and_then(|it| Beside::of(&model.session, it, start.time, subject));
    model.excursion = Some(excerpt);
    model.follow();
}

/// Adds these script lines to the excerpt, and plays them.
pub(crate) fn continue_excerpt(model: &mut Model, script: &[String]) {
    model.watch(script, |model| model.session.event());
    model.excursion.get_or_insert_default().bounds.end = Some(model.session.end());
}

/// Moves the end of the excerpt, and the cursor, to this event.
pub(crate) fn extend_excerpt(model: &mut Model, end: StepId) {
    model.excursion.get_or_insert_default().bounds.end = Some(end);
    model.session.seek(end);
    model.follow();
}

/// Whether a story leaves this beat out: other nodes' traffic, and their votes, whose caption has the final count.
pub(super) fn story_omits(model: &Model, beat: &Beat) -> bool {
    let Some(node) = model.excursion.as_ref().and_then(|excerpt| excerpt.viewpoint) else { return false };
    // A partition's leader takes part in all of its traffic.
    let leads = || model.subject().partitions(&model.session.view()).any(|row| row.leader == Some(node));
    ((beat.kind.is_traffic() && !leads()) || beat.kind == Kind::Ballot)
        && beat.main().all(|part| part.node != Some(node))
}

/// Hides the stage, for a question that has its own figure.
pub(crate) fn hide_excerpt(model: &mut Model) {
    model.freeze();
    if let Some(exercise) = model.activity.get_mut::<ExerciseState>() {
        exercise.covered = true;
    }
}

/// Starts the next beat that a story does not leave out.
pub(super) fn find_beat(model: &mut Model, stretch: Stretch, go_on: &mut dyn FnMut() -> bool) -> Next {
    let mut next = model.find_beat(stretch, go_on);
    while next == Next::Started && model.reel.shot().is_some_and(|shot| story_omits(model, &shot.beat)) {
        let is_stepping = model.playback.is_stepping();
        model.finish_beat();
        model.reel.clear(&mut model.playback);
        if is_stepping {
            model.playback.insert_step();
        }
        next = model.find_beat(stretch, go_on);
    }
    next
}
