//! Restores the progress in a lesson, after a reload or from another tab.

use super::goal::{self, parts};
use super::{
    LessonState, is_card_concluded, load_lesson, recall, run_script, stage_card, storyboard, turn_page,
};
use crate::model::coursework::homework::Work;
use crate::model::coursework::name_of;
use crate::model::coursework::record::Record;
use crate::model::opening::OpenError;
use crate::model::{Model, Msg};
use kraftscope_core::beats::Position;
use kraftscope_core::history::History;
use kraftscope_tutorials::Chapter;
use kraftscope_tutorials::card_names::CardNames;

/// Gives the open lesson the answers and goals that its `stored` record has gained since it was `known`.
pub(crate) fn catch_up_lesson(model: &mut Model, stored: &str, known: Option<&str>) {
    // Homework and a class ask every question again.
    if model.presentation.is_on || model.homework_item().is_some() {
        return;
    }
    let Some(lesson_state) = model.activity.get_mut::<LessonState>() else { return };
    if lesson_state.own.is_none() && lesson_state.chapter.name == name_of(stored) {
        let mut record = Record::read(&lesson_state.record());
        record.catch_up(stored, known);
        lesson_state.take_results(&record);
    }
}

/// Resumes a lesson that was open on the displayed run.
pub(crate) fn resume_lesson(model: &mut Model, name: &str, state: &str, again: Msg) -> Result<(), OpenError> {
    let (mut lesson_state, state) = if name == Chapter::OWN.name {
        let (state, text) = state.split_once(' ').unwrap_or_default();
        (LessonState::open(Chapter::OWN, text, model.terms()).map_err(OpenError::Invalid)?, state)
    } else {
        let Some(chapter) = Chapter::named(name) else { return Ok(()) };
        (load_lesson(model, chapter, again)?, state)
    };
    recall(model, &mut lesson_state);
    lesson_state.progress_mut().reached = state == "reached";
    lesson_state.progress_mut().ran = state == "ran" || state == "reached";
    // Only the text of the run was stored, so the card's start is found by playing the lesson.
    let start = if lesson_state.is_acting() {
        lesson_state.lesson.history_before(lesson_state.index, model.session.history())
    } else {
        lesson_state.lesson.opening(lesson_state.index)
    };
    // A summary can show the student's own solution.
    let is_outdated = !lesson_state.now().sums_up()
        && start.as_ref().is_ok_and(|start| !continues(model.session.history(), start));
    lesson_state.progress_mut().solved |= state == "reached" && !is_outdated;
    if let Ok(history) = start {
        lesson_state.start = Position::of(&history);
    }
    lesson_state.ends = model.session.event();
    lesson_state.parts = parts(lesson_state.now().goal.as_ref(), &model.session);
    lesson_state.look(&model.session);
    let has_own_episode = lesson_state.lesson.has_recap(lesson_state.index);
    model.reenter(lesson_state);
    stage_card(model);
    match state {
        _ if is_outdated => turn_page(model, 0),
        "watched" => resume_script(model),
        "ran" => resume_conclusion(model),
        // The stored run ends at the row that was current.
        _ if has_own_episode => turn_page(model, 0),
        _ => {}
    }
    goal::check_goal(model);
    model.recall_beat(!is_card_concluded(model));
    Ok(())
}

/// Whether a stored run has the cluster and the actions of a card's `start`. The lesson may have been rewritten since.
fn continues(run: &History, start: &History) -> bool {
    let actions = |history: &History| Vec::from_iter(history.interventions().iter().map(|done| done.action));
    let mut cluster = run.genesis().clone();
    cluster.settings.set_semantics(start.genesis().settings.semantics);
    cluster == *start.genesis() && actions(run).starts_with(&actions(start))
}

/// A run that was stored at a key beat lacks the rest of the script, which the next card builds on.
fn resume_conclusion(model: &mut Model) {
    storyboard::load_storyboard(model);
    if model.rests_on_key_beat() {
        turn_page(model, 0);
        run_script(model);
        model.skip();
    } else if let Some(lesson_state) = model.activity.get_mut::<LessonState>()
        && model.reel.playlist.take().is_some()
        && model.playback.end().is_none()
        && !lesson_state.is_acting()
    {
        // The cursor is elsewhere, so the next card must not continue from it.
        lesson_state.ends = lesson_state.start.event;
    }
}

/// The stored run lacks the end of a script that was still playing, so this runs the script again and pauses at the
/// stored cursor. If the cursor is not within the script, the card restarts.
fn resume_script(model: &mut Model) {
    let cursor = model.session.event();
    turn_page(model, 0);
    let start = model.session.event();
    run_script(model);
    if model.playback.end().is_some_and(|end| (start..=end).contains(&cursor)) {
        model.playback.pause();
        model.session.seek(cursor);
        model.follow();
    } else {
        turn_page(model, 0);
    }
}

/// Makes the open lesson show only the options that count, whatever was chosen in this tab or outside the homework.
pub(crate) fn show_first_choices(model: &mut Model, work: Option<&Work>) {
    let Some(lesson_state) = model.activity.get_mut::<LessonState>() else { return };
    let names = CardNames::of(lesson_state.chapter.name);
    for (card, progress) in lesson_state.cards.iter_mut().enumerate() {
        progress.answer = work.and_then(|work| work.choice(&names, card));
    }
}
