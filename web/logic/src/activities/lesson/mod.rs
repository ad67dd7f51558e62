//! The active lesson. It shows one card at a time, asks for a prediction before each outcome, and sets goals that the
//! student reaches by acting.
//!
//! A card starts where the previous cards end. Its script is computed in full, then played beat by beat from the start
//! of the card, so the student sees the prediction play out. Returning to a card replays it. Invariant: apart from its
//! premise, a script runs only after its question has been answered.

mod activity;
mod buttons;
mod card;
pub mod contrast;
#[cfg(test)]
mod course_tests;
mod goal;
mod knob;
mod pacing;
#[cfg(test)]
mod pacing_tests;
pub mod passage;
mod path;
pub mod pointing;
mod remote;
mod result;
pub mod resume;
pub mod saved;
mod sequel;
mod state;
pub mod stops;
pub mod stories;
mod storyboard;
#[cfg(test)]
mod storyboard_tests;
#[cfg(test)]
mod tests;
mod time;
#[cfg(test)]
mod wrong_move_tests;

pub(crate) use activity::CardScript;
pub use buttons::{Button, Buttons};
pub use knob::GaugeReading;
pub(crate) use sequel::Sequel;
pub use state::{Attempt, LessonState, PartProgress, Progress};

use crate::activities::answer_story::{self};
use crate::address::card::find_chapter;
use crate::i18n::Lang;
use crate::model::activity::OpenActivity;
use crate::model::coursework::glossary_file;
use crate::model::opening::OpenError;
use crate::model::{ActivityMsg, Effect, Model, Msg, Notice, Overlay};
use crate::run::session::Session;
use kraftscope_tutorials::{Chapter, Lesson, course};
use std::rc::Rc;

/// Messages for lessons.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LessonMsg {
    /// Open the lesson with this full or partial name. An empty name closes the lesson.
    Open(String),
    /// Open the named lesson at this 0-based card.
    OpenAt(String, usize),
    /// Choose this answer to the card's question.
    Answer(usize),
    /// Click this target of the card's act.
    Click(usize),
    /// Move the card's knob to the position with this index.
    Turn(usize),
    /// Play the card's script.
    Run,
    /// Skip to the end of the script, or to the result of a task that needs no further action.
    Skip,
    /// Go to the next card.
    Next,
    /// Go to the previous card.
    Previous,
    /// Restart the card.
    Again,
    /// Go to this 0-based card.
    Card(usize),
    /// Start the card's goal again.
    Retry,
    /// Show how the goal is reached.
    Solve,
    /// Show the next hint.
    Hint,
    /// Leave the lesson and continue with its cluster in the sandbox.
    PlayOn,
    /// Open a user-written lesson from its text.
    Read(String),
}

/// The maximum total number of events in a user-written lesson, which the page computes while the user waits.
const MAX_LESSON_EVENTS: u64 = 100_000;

/// The name and title of every chapter, in the order of the course.
pub fn titles(lang: Lang) -> impl Iterator<Item = (&'static str, &'static str)> {
    course().map(move |chapter| (chapter.name, chapter.title(lang)))
}

impl ActivityMsg for LessonMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        let mut focus = Vec::new();
        let mut story = None;
        model.overlay.take_if(|overlay| matches!(overlay, Overlay::Popup(..)));
        if matches!(self, LessonMsg::Open(_)) {
            model.job = None;
        }
        if matches!(
            self,
            LessonMsg::Skip | LessonMsg::Next | LessonMsg::Previous | LessonMsg::Card(_) | LessonMsg::Open(_)
        ) {
            Sequel::SkipToResult.apply(model);
        }
        let finished = progress_record(model);
        match self {
            LessonMsg::Open(name) if name.is_empty() => {
                model.presentation.plan = None;
                model.leave_guided();
            }
            LessonMsg::Open(name) => {
                if let Err(error) = open_lesson(model, &name, None) {
                    return model.on_open_error(error);
                }
            }
            LessonMsg::OpenAt(name, card) => {
                if let Err(error) = open_lesson(model, &name, Some(card)) {
                    return model.on_open_error(error);
                }
            }
            LessonMsg::Read(text) => {
                if let Err(error) = read_lesson(model, &text) {
                    return model.on_open_error(error);
                }
            }
            LessonMsg::PlayOn => {
                model.assets.forget();
                model.adopt_run();
                let back = Notice::good("notice.played-on", Vec::new());
                model.notify(back.with_way_back());
            }
            msg => {
                // Homework has points for every question, and a lecturer chooses cards in a plan.
                let takes_all = model.presentation.is_on || model.homework_item().is_some();
                if let OpenActivity::Lesson(lesson) = &mut model.activity {
                    story = lesson.update(&mut model.context, &msg, takes_all);
                }
                focus = model.run_requests();
                if msg == LessonMsg::Skip {
                    model.skip();
                }
            }
        }
        let record = progress_record(model).or(finished);
        if story.is_some() {
            // A written lesson has no record, and the story is about to take its place.
            drop(model.keep_attempt());
        }
        let opened = story.map(|story| answer_story::open(model, story, Some(LessonMsg::Run.into())));
        let effects = record.map(Effect::Progress).into_iter().chain(focus).chain(opened.unwrap_or_default());
        effects.chain([Effect::Save]).collect()
    }

    fn waits_for_job(&self, model: &Model) -> bool {
        // The user need not wait for a recording that they are leaving.
        !(matches!(self, LessonMsg::Open(_)) && model.permissions().abandon_job)
    }
}

/// The open lesson's progress. A passage has none, and the shelf has a written lesson's.
fn progress_record(model: &Model) -> Option<String> {
    model
        .activity
        .lesson()
        .filter(|state| state.passage.is_none() && state.own.is_none())
        .map(LessonState::record)
}

/// Opens a lesson at this card, or where the user left it.
fn open_lesson(model: &mut Model, name: &str, card: Option<usize>) -> Result<(), OpenError> {
    let Some(chapter) = find_chapter(name) else { return Err(OpenError::Unknown(name.to_owned())) };
    let again = card
        .map_or_else(|| LessonMsg::Open(name.to_owned()), |card| LessonMsg::OpenAt(name.to_owned(), card));
    let mut state = load_lesson(model, chapter, again.into())?;
    // The audience has not seen the speaker's earlier answers.
    if !model.presentation.is_on {
        recall(model, &mut state);
    }
    if let Some(card) = card {
        state.index = card.min(state.cards.len().saturating_sub(1));
    }
    begin_lesson(model, state);
    Ok(())
}

/// Opens a user-written lesson.
fn read_lesson(model: &mut Model, text: &str) -> Result<(), OpenError> {
    let text = &model.with_histories(text, LessonMsg::Read(text.to_owned()))?;
    let mut state = LessonState::open(Chapter::OWN, text, model.terms()).map_err(OpenError::InvalidLesson)?;
    Lesson::rehearse(text, MAX_LESSON_EVENTS).map_err(|error| OpenError::InvalidLesson(error.to_string()))?;
    saved::recall_written(&mut state, model);
    // Keep the author on the card that is being edited.
    if let Some(open) = model.activity.lesson().filter(|open| open.lesson.title == state.lesson.title) {
        state.index = open.index.min(state.cards.len() - 1);
    }
    begin_lesson(model, state);
    Ok(())
}

pub(crate) fn begin_lesson(model: &mut Model, state: LessonState) {
    match state.opening() {
        Ok(history) => {
            model.enter(state, Session::of(history));
            Sequel::BeginCard.apply(model);
            model.dismiss_notice();
        }
        Err(what) => model.notify(Notice::refusal(what)),
    }
}

/// The text of the open lesson.
pub fn lesson_text(model: &Model) -> Option<Rc<str>> {
    let state = model.activity.lesson()?;
    state.own.clone().or_else(|| model.assets.text(&state.chapter.file(model.lang)))
}

/// Loads the lesson in the page's language. If its files are not loaded yet, `retry` is deferred and the error holds
/// the effects that fetch them.
fn load_lesson(model: &mut Model, chapter: &'static Chapter, retry: Msg) -> Result<LessonState, OpenError> {
    let file = chapter.file(model.lang);
    let words = glossary_file(model.lang);
    if let Some(asking) = model.fetch(vec![file.clone(), words], retry) {
        return Err(OpenError::AssetsMissing(asking));
    }
    let text = model.assets.text(&file).unwrap_or_default();
    LessonState::open(chapter, &text, model.terms()).map_err(OpenError::Invalid)
}

/// Restores a lesson's stored progress.
fn recall(model: &Model, state: &mut LessonState) {
    if let Some(record) = model.record(state.chapter.name) {
        state.recall(record);
    }
}
