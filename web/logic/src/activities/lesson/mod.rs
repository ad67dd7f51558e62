//! The active lesson. It shows one card at a time, asks for a prediction before each outcome, and sets goals that the
//! student reaches by acting.
//!
//! A card starts where the previous cards end. Its script is computed in full, then played beat by beat from the start
//! of the card, so the student sees the prediction play out. Returning to a card replays it. Invariant: apart from its
//! premise, a script runs only after its question has been answered.

mod activity;
mod buttons;
#[cfg(test)]
mod course_tests;
mod goal;
mod pacing;
#[cfg(test)]
mod pacing_tests;
pub mod passage;
mod path;
pub mod pointing;
mod result;
pub mod resume;
pub mod saved;
mod state;
pub mod stops;
pub mod stories;
mod storyboard;
#[cfg(test)]
mod storyboard_tests;
#[cfg(test)]
mod tests;
pub mod time;
#[cfg(test)]
mod wrong_move_tests;

pub use buttons::{Button, Buttons};
pub use state::{Attempt, LessonState, PartProgress, Progress};

use crate::activities::answer_story::{self, OpenStory};
use crate::address::card::find_chapter;
use crate::i18n::Lang;
use crate::model::activity::MAIN_BUTTON;
use crate::model::coursework::glossary_file;
use crate::model::coursework::homework::Work;
use crate::model::opening::OpenError;
use crate::model::{ActivityMsg, Effect, Model, Msg, Notice, Overlay};
use crate::run::playback::Report;
use crate::run::session::Session;
use crate::run::variant::beside::Beside;
use goal::parts;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::StepId;
use kraftscope_scenes::Query;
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
        let mut focus = None;
        let mut story = None;
        model.overlay.take_if(|overlay| matches!(overlay, Overlay::Popup(..)));
        if matches!(self, LessonMsg::Open(_)) {
            model.job = None;
        }
        if matches!(
            self,
            LessonMsg::Skip | LessonMsg::Next | LessonMsg::Previous | LessonMsg::Card(_) | LessonMsg::Open(_)
        ) {
            result::skip_to_result(model);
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
            LessonMsg::Answer(number) => {
                story = answer(model, number);
                // The answer's button disappears while the beats play.
                focus = Some(Effect::Focus(MAIN_BUTTON));
            }
            LessonMsg::Click(number) => focus = click(model, number),
            LessonMsg::Run => run_script(model),
            LessonMsg::Skip => {
                if model.activity.get::<LessonState>().is_some_and(|state| state.open_act().is_some()) {
                    run_script(model);
                }
                model.skip();
            }
            LessonMsg::Next => turn_page(model, path::distance(model, 1)),
            LessonMsg::Previous => turn_page(model, path::distance(model, -1)),
            LessonMsg::Again => turn_page(model, 0),
            LessonMsg::Card(card) => {
                let step = model.activity.get::<LessonState>().map_or(card, |state| state.index);
                turn_page(model, card.cast_signed() - step.cast_signed());
            }
            LessonMsg::Retry => goal::retry(model),
            LessonMsg::Solve => solve(model),
            LessonMsg::Hint => {
                if let Some(state) = model.activity.get_mut::<LessonState>() {
                    state.progress_mut().hints += 1;
                }
            }
            LessonMsg::PlayOn => {
                model.assets.forget();
                model.adopt_run();
                let back = Notice::good("notice.played-on", Vec::new());
                model.notify(back.with_way_back());
            }
        }
        let record = progress_record(model).or(finished);
        let opened = story.map(|story| answer_story::open(model, story, Some(LessonMsg::Run.into())));
        let effects = record.map(Effect::Progress).into_iter().chain(focus).chain(opened.unwrap_or_default());
        effects.chain([Effect::Save]).collect()
    }

    fn waits_for_job(&self, model: &Model) -> bool {
        // The user need not wait for a recording that they are leaving.
        !(matches!(self, LessonMsg::Open(_)) && model.permissions().abandon_job)
    }
}

/// The open lesson's progress. A passage has none.
fn progress_record(model: &Model) -> Option<String> {
    model.activity.get::<LessonState>().filter(|state| state.passage.is_none()).map(LessonState::record)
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
    // Keep the author on the card that is being edited.
    if let Some(open) =
        model.activity.get::<LessonState>().filter(|open| open.lesson.title == state.lesson.title)
    {
        state.index = open.index.min(state.cards.len() - 1);
    }
    begin_lesson(model, state);
    Ok(())
}

pub(crate) fn begin_lesson(model: &mut Model, state: LessonState) {
    match state.lesson.opening(state.index) {
        Ok(history) => {
            model.enter(state, Session::of(history));
            begin_card(model);
            model.dismiss_notice();
        }
        Err(what) => model.notify(Notice::refusal(what)),
    }
}

/// The text of the open lesson.
pub fn lesson_text(model: &Model) -> Option<Rc<str>> {
    let state = model.activity.get::<LessonState>()?;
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

/// Reloads the lesson after a change of language.
fn translate(model: &mut Model) {
    passage::translate(model);
    let lang = model.lang;
    let terms = model.terms();
    if let Some(state) = model.activity.get_mut::<LessonState>().filter(|state| state.own.is_none())
        && let Some(text) = model.assets.text(&state.chapter.file(lang))
    {
        state.translate(&text, terms);
        if model.reel.playlist.is_some() {
            storyboard::load_storyboard(model);
        }
    }
}

/// Moves by this many cards, and replays the run to the start of the new card.
fn turn_page(model: &mut Model, by: isize) {
    let Some(state) = model.activity.get_mut::<LessonState>() else { return };
    let last = state.cards.len().saturating_sub(1);
    // The next card starts where this one ended, unless it rests earlier or the student departed from the script.
    let straight = state.now().goal.is_none()
        && state.script_end == Some(Position::of(model.stage.session.history()))
        && model.stage.session.end() == state.ends;
    let onward = by == 1 && straight && state.progress().ran && model.stage.playback.end().is_none();
    state.index = state.index.saturating_add_signed(by).min(last);
    // A summary shows the cluster as the student left it, unless it has its own.
    let onward = onward || (by > 0 && state.now().sums_up() && model.stage.playback.end().is_none());
    if !(onward && state.now().genesis.is_empty() && state.now().premise().is_empty()) {
        match state.lesson.opening(state.index) {
            Ok(history) => {
                model.session = Session::of(history);
                model.reset_view();
            }
            Err(what) => model.notify(Notice::refusal(what)),
        }
    } else if let Some(until) = state.payoff_until {
        // The student has moved on before the brokers heard of the task's result.
        model.session.seek_time(until);
    }
    begin_card(model);
}

/// Opens the current card, paused. The run is at the card's beginning.
fn begin_card(model: &mut Model) {
    let Some(state) = model.activity.get_mut::<LessonState>() else { return };
    let Progress { answer, is_waived, solved, .. } = *state.progress();
    // Outside a presentation, a card that starts again asks its unanswered question.
    let is_waived = is_waived && model.presentation.is_on;
    *state.progress_mut() = Progress { answer, is_waived, solved, ..Progress::default() };
    state.payoff_until = None;
    state.met_since = None;
    state.script_end = None;
    state.pending_result = None;
    state.start = Position::of(model.stage.session.history());
    state.parts = parts(state.now().goal.as_ref(), &model.stage.session);
    state.look(&model.stage.session);
    model.reel.playlist = None;
    model.presentation.lecture.open_card();
    model.playback.lift_limit();
    model.playback.pause();
    model.selected = None;
    stage_card(model);
    model.follow();
}

/// Shows the scene of the current card.
fn stage_card(model: &mut Model) {
    let Some(state) = model.activity.get_mut::<LessonState>() else { return };
    let (subject, hidden) = state
        .lesson
        .scene(state.index, &model.stage.session.names())
        .unwrap_or((Subject::Cluster, Vec::new()));
    state.hidden = Rc::new(hidden);
    state.update_syllabus();
    let sends = state.now().script.iter().any(|line| line.starts_with("send "));
    let variant = state.lesson.compared(state.index);
    let start = state.start.time;
    model.stage.viewpoint = state.lesson.viewpoint(state.index);
    // A class sees both, the sequence first.
    let prefers_picture = state.lesson.chart(state.index).is_some() || state.now().sums_up();
    model.sequence_view.is_open =
        state.lesson.shows_sequence(state.index) && (model.presentation.is_on || !prefers_picture);
    model.set_lesson_question(card_query(model));
    model.beside = variant.and_then(|variant| Beside::of(&model.session, variant, start, subject));
    if sends && let Some(beside) = &mut model.stage.beside {
        beside.add_bars(&model.stage.session);
    }
    model.show_scene(subject);
    model.zoomed = false;
}

/// The question whose deciding values the card shows. With a key beat it waits for that beat, because until then the
/// question would find an earlier decision, or none.
fn card_query(model: &Model) -> Option<Query> {
    let state = model.activity.get::<LessonState>()?;
    let awaits_key_beat = !state.now().beats.is_empty() && !state.progress().ran;
    if awaits_key_beat {
        return None;
    }
    state.lesson.why(state.index, &model.session.names())
}

/// Records an answer. Returns its story, if that plays before the card's script.
fn answer(model: &mut Model, number: usize) -> Option<OpenStory> {
    let state = model.activity.get_mut::<LessonState>()?;
    state.open_question()?.answers.get(number)?;
    state.progress_mut().answer = Some(number);
    let card = state.card_label();
    let awaits_act = state.open_act().is_some();
    model.report_work(Work { chose: vec![(card, number)], ..Work::default() });
    let story = stories::of_answer(model);
    if story.is_none() && !awaits_act {
        run_script(model);
    }
    story
}

/// The right target of an act starts the card's script.
fn click(model: &mut Model, number: usize) -> Option<Effect> {
    let state = model.activity.get_mut::<LessonState>()?;
    let is_right = state.open_act()?.targets.get(number)?.is_right;
    state.progress_mut().clicked = Some(number);
    (is_right && !state.now().script.is_empty()).then(|| {
        run_script(model);
        Effect::Focus(MAIN_BUTTON)
    })
}

fn run_script(model: &mut Model) {
    let Some(state) = model.activity.get_mut::<LessonState>() else { return };
    if state.open_question().is_some() || state.progress().ran {
        return;
    }
    let script = state.now().played_lines().to_vec();
    // The script belongs to the card's start, which the student may have left with the sandbox's tools.
    if Position::of(model.stage.session.history()) != state.start
        || model.stage.session.end() != state.start.event
    {
        turn_page(model, 0);
    }
    if let Some(state) = model.activity.get_mut::<LessonState>() {
        state.progress_mut().ran = true;
    }
    model.watch(&script, find_end);
}

fn solve(model: &mut Model) {
    let solution = model.activity.get::<LessonState>().and_then(|state| state.now().goal.as_ref());
    let Some(solution) = solution.map(|goal| goal.solution.clone()) else { return };
    turn_page(model, 0);
    if let Some(state) = model.activity.get_mut::<LessonState>() {
        let progress = state.progress_mut();
        progress.ran = true;
        progress.shown = true;
    }
    let script = model
        .activity
        .get::<LessonState>()
        .map(|state| state.now().played_lines().to_vec())
        .unwrap_or_default();
    model.watch(&[script, solution].concat(), find_end);
}

/// Playback ends with the card's key beat, or else with the script that has just been computed.
fn find_end(model: &mut Model) -> StepId {
    storyboard::load_storyboard(model);
    let last = model.session.event();
    let ends = model.key_beat().map_or(last, |key| key.to.event.min(last));
    if let Some(state) = model.activity.get_mut::<LessonState>() {
        state.ends = ends;
        state.script_end = Some(Position::of(model.stage.session.history()));
    }
    if let Some(script) = model.reel.playlist.as_mut().and_then(|playlist| playlist.script.as_mut()) {
        script.end = ends;
    }
    ends
}

fn on_report(model: &mut Model, report: Report) {
    match report {
        Report::Finished => conclude_card(model),
        Report::Moved => {
            goal::check_goal(model);
            pacing::time_shown_beat(model);
        }
        Report::BeatFound => pacing::admit_beat(model),
        Report::Held => pacing::limit_hold(model),
        Report::Recalled if is_card_concluded(model) && ends_with_idle_wait(model) => {
            model.stage.reel.clear(&mut model.stage.playback);
        }
        _ => {}
    }
}

/// Shows the card's conclusion.
fn conclude_card(model: &mut Model) {
    // Playback stops at an event, but a final `run` lasts until its time is up.
    let script_end = model.activity.get::<LessonState>().and_then(|state| state.script_end);
    if let Some(end) = script_end.filter(|end| end.event == model.session.event()) {
        model.session.wait(end.time);
        model.stage.player.jump(model.position().time);
    }
    let has_storyboard = model.reel.playlist.is_some();
    if ends_with_idle_wait(model) {
        model.stage.reel.clear(&mut model.stage.playback);
    }
    if has_storyboard && let Some(query) = card_query(model) {
        model.set_lesson_question(Some(query));
    }
    // The conclusion quotes the figures of the script's end, which were computed when the card opened.
    let keeps_figures = is_card_concluded(model) && has_storyboard;
    if let Some(state) = model.activity.get_mut::<LessonState>() {
        state.parts = parts(state.now().goal.as_ref(), &model.stage.session);
        if !keeps_figures {
            state.look(&model.stage.session);
        }
    }
    goal::check_goal(model);
}

/// Whether a card has ended in a wait that it is not about. The last frame of such a wait has heartbeats frozen in
/// mid-air, and a duration or a timer that is not the card's.
fn ends_with_idle_wait(model: &Model) -> bool {
    let Some((state, shot)) = model.activity.get::<LessonState>().zip(model.reel.shot()) else {
        return false;
    };
    let only_waits = matches!(state.now().played_lines(), [line] if line.starts_with("run "));
    let is_timed =
        shot.beat.countdown.is_some_and(|it| model.session.now().since(it.since).0 * 20 >= it.limit.0);
    // A second pane has no frame of its own, and would seem to have no traffic.
    shot.beat.is_lapse() && (!only_waits || model.beside.is_some()) && !is_timed
}

/// Whether a lesson's card has no more to play.
pub fn is_card_concluded(model: &Model) -> bool {
    model.playback.end().is_none() && model.activity.get::<LessonState>().is_some_and(|it| !it.is_acting())
}
