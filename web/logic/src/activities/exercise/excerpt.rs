//! The part of a run that a round of questions shows: the picture of a lesson's card, or a story up to its next decision.
//!
//! The student can play it, but cannot change it, inspect it or look beyond its end.

use crate::model::activity::OpenActivity;
use crate::model::excursion::Excursion;
use crate::model::{Model, StepSize};
use crate::run::session::Session;
use crate::run::variant::beside::Beside;
use kraftscope_core::beats::Subject;
use kraftscope_core::compare::Variant;
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;

/// Shows the start of an excerpt of this run, paused, with the `compared` variant of the cluster beside it.
pub fn show_excerpt(
    model: &mut Model,
    history: History,
    subject: Subject,
    excerpt: Excursion,
    compared: Option<Variant>,
) {
    let start = excerpt.bounds.start.unwrap_or_default();
    let OpenActivity::Exercise(exercise) = &mut model.activity else { return };
    exercise.replace_recording(&mut model.context, Session::of(history), false);
    model.session.seek(start.event);
    model.reel.subject = subject;
    model.step = StepSize::Beat;
    model.beside = compared.and_then(|it| Beside::of(&model.session, it, start.time, subject));
    model.excursion = Some(excerpt);
    model.follow();
}

/// Adds these script lines to the excerpt, and plays them.
pub fn continue_excerpt(model: &mut Model, script: &[String]) {
    model.watch(script);
    model.excursion.get_or_insert_default().bounds.end = Some(model.session.end());
}

/// Moves the end of the excerpt, and the cursor, to this event.
pub fn extend_excerpt(model: &mut Model, end: StepId) {
    model.excursion.get_or_insert_default().bounds.end = Some(end);
    model.session.seek(end);
    model.follow();
}

/// Hides the stage, for a question that has its own figure.
pub fn hide_excerpt(model: &mut Model) {
    model.freeze();
    if let OpenActivity::Exercise(exercise) = &mut model.activity {
        exercise.covered = true;
    }
}
