//! The active lesson. It shows one card at a time, asks for a prediction before each outcome, and sets goals that the
//! student reaches by acting.
//!
//! A card starts where the previous cards end. Its script is computed in full, then played beat by beat from the start
//! of the card, so the student sees the prediction play out. Returning to a card replays it. Invariant: a script runs
//! only after its question has been answered.

pub mod beside;
mod buttons;
mod context;
#[cfg(test)]
mod course_tests;
mod goal;
pub mod menu;
mod pacing;
#[cfg(test)]
mod pacing_tests;
mod record;
mod resume;
mod state;
mod storyboard;
#[cfg(test)]
mod storyboard_tests;
#[cfg(test)]
mod tests;
mod time;
pub mod view;

pub use buttons::{Button, Buttons};
pub use context::LessonContext;
pub(super) use record::{merged_record, record_of};
pub use state::{Attempt, LessonState, PartProgress, Progress};

use crate::i18n::Lang;
use crate::model::activity::StoredRun;
use crate::model::opening::OpenError;
use crate::model::{Activity, Effect, Model, Notice, Overlay, RunMsg, WidthClass};
use crate::run::session::Session;
use beside::Beside;
use goal::parts;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_tutorials::Query;
use kraftscope_tutorials::{CHAPTERS, Chapter, Lesson, Term, course, read_glossary};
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
    /// Play the card's script.
    Run,
    /// Skip to the end of the script.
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
    /// Resume the activity described by this bookmark after a reload.
    Resume(String),
}

/// The id of a lesson's primary button.
pub const MAIN_BUTTON: &str = "lesson-main";

/// The maximum total number of events in a user-written lesson, which the page computes while the user waits.
const MAX_LESSON_EVENTS: u64 = 100_000;

/// The asset path of the glossary in this language.
pub fn glossary_file(lang: Lang) -> String {
    format!("glossary/{}.md", lang.of_lessons().tag())
}

/// The chapter with this name, or else the first whose name contains it.
fn find(name: &str) -> Option<&'static Chapter> {
    Chapter::named(name).or_else(|| CHAPTERS.iter().find(|chapter| chapter.name.contains(name)))
}

/// The name and title of every chapter, in the order of the course.
pub fn titles(lang: Lang) -> impl Iterator<Item = (&'static str, &'static str)> {
    course().map(move |chapter| (chapter.name, chapter.title(lang)))
}

impl Model {
    pub(crate) fn update_lesson(&mut self, msg: LessonMsg) -> Vec<Effect> {
        let mut focus = None;
        self.overlay.take_if(|overlay| matches!(overlay, Overlay::Popup(..)));
        let finished = self.activity.lesson().map(LessonState::record);
        match msg {
            LessonMsg::Open(name) if name.is_empty() => {
                self.presentation.plan = None;
                self.leave_guided();
            }
            LessonMsg::Open(name) => {
                if let Err(error) = self.open_lesson(&name, None) {
                    return self.on_open_error(error);
                }
            }
            LessonMsg::OpenAt(name, card) => {
                if let Err(error) = self.open_lesson(&name, Some(card)) {
                    return self.on_open_error(error);
                }
            }
            LessonMsg::Resume(bookmark) => {
                if let Err(error) = self.resume(&bookmark) {
                    return self.on_open_error(error);
                }
                self.resume_view();
                return vec![Effect::Save];
            }
            LessonMsg::Read(text) => {
                if let Err(error) = self.read_lesson(&text) {
                    return self.on_open_error(error);
                }
            }
            LessonMsg::Answer(number) => {
                self.answer(number);
                // The answer's button disappears while the beats play.
                focus = Some(Effect::Focus(MAIN_BUTTON));
            }
            LessonMsg::Run => self.run_script(),
            LessonMsg::Skip => self.skip(),
            LessonMsg::Next => self.turn_page(1),
            LessonMsg::Previous => self.turn_page(-1),
            LessonMsg::Again => self.turn_page(0),
            LessonMsg::Card(card) => {
                let step = self.activity.lesson().map_or(card, |lesson_state| lesson_state.step);
                self.turn_page(card.cast_signed() - step.cast_signed());
            }
            LessonMsg::Retry => self.retry(),
            LessonMsg::Solve => self.solve(),
            LessonMsg::Hint => {
                if let Some(lesson_state) = self.activity.lesson_mut() {
                    lesson_state.progress_mut().hints += 1;
                }
            }
            LessonMsg::PlayOn => {
                self.assets.forget();
                self.previous = self.adopt_run().and_then(StoredRun::into_session);
                let back = Notice::good("notice.played-on", Vec::new());
                self.notify(back.with_button("notice.previous.back", RunMsg::Swap));
            }
        }
        let record = self.activity.lesson().map(LessonState::record).or(finished);
        record.map(Effect::Progress).into_iter().chain(focus).chain([Effect::Save]).collect()
    }

    /// Opens a lesson at this card, or where the user left it.
    fn open_lesson(&mut self, name: &str, card: Option<usize>) -> Result<(), OpenError> {
        let Some(chapter) = find(name) else { return Err(OpenError::Unknown(name.to_owned())) };
        let again = card.map_or_else(
            || LessonMsg::Open(name.to_owned()),
            |card| LessonMsg::OpenAt(name.to_owned(), card),
        );
        let mut lesson_state = self.load_lesson(chapter, again)?;
        // The audience has not seen the speaker's earlier answers.
        if !self.presentation.is_on {
            self.recall(&mut lesson_state);
        }
        if let Some(card) = card {
            lesson_state.step = card.min(lesson_state.steps.len().saturating_sub(1));
        }
        self.begin_lesson(lesson_state);
        Ok(())
    }

    /// Opens a user-written lesson.
    fn read_lesson(&mut self, text: &str) -> Result<(), OpenError> {
        let lesson_state = LessonState::open(Chapter::OWN, text, self.terms());
        let lesson_state = lesson_state.and_then(|lesson_state| {
            Lesson::rehearse(text, MAX_LESSON_EVENTS).map_err(|error| error.to_string())?;
            Ok(lesson_state)
        });
        let mut lesson_state = lesson_state.map_err(OpenError::InvalidLesson)?;
        // Keep the author on the card that is being edited.
        if let Some(open) =
            self.activity.lesson().filter(|open| open.lesson.title == lesson_state.lesson.title)
        {
            lesson_state.step = open.step.min(lesson_state.steps.len() - 1);
        }
        self.begin_lesson(lesson_state);
        Ok(())
    }

    pub(super) fn begin_lesson(&mut self, lesson_state: LessonState) {
        match lesson_state.lesson.history(lesson_state.step) {
            Ok(history) => {
                self.enter(Activity::Lesson(Box::new(lesson_state)), Session::of(history));
                self.begin_card();
                self.notice = None;
            }
            Err(what) => self.notify(Notice::refusal(what)),
        }
    }

    /// The text of the open lesson.
    pub fn lesson_text(&self) -> Option<Rc<str>> {
        let lesson_state = self.activity.lesson()?;
        lesson_state.own.clone().or_else(|| self.assets.text(&lesson_state.chapter.file(self.lang)))
    }

    /// Loads the lesson in the page's language. If its files are not loaded yet, `retry` is deferred and the error holds
    /// the effects that fetch them.
    fn load_lesson(&mut self, chapter: &'static Chapter, retry: LessonMsg) -> Result<LessonState, OpenError> {
        let file = chapter.file(self.lang);
        let words = glossary_file(self.lang);
        if let Some(asking) = self.fetch(vec![file.clone(), words], retry) {
            return Err(OpenError::AssetsMissing(asking));
        }
        let text = self.assets.text(&file).unwrap_or_default();
        LessonState::open(chapter, &text, self.terms()).map_err(OpenError::Invalid)
    }

    /// The glossary in the page's language, once it is loaded.
    pub(crate) fn terms(&self) -> Vec<Term> {
        let text = self.assets.text(&glossary_file(self.lang));
        text.and_then(|text| read_glossary(&text).ok()).unwrap_or_default()
    }

    /// The option chosen on each card of a lesson, as far as its stored progress has any.
    pub fn stored_answers(&self, chapter: &Chapter) -> Vec<Option<usize>> {
        let line =
            self.coursework.records.iter().find(|record| record.split(' ').next() == Some(chapter.name));
        line.map(|line| record::Record::read(line).answers).unwrap_or_default()
    }

    /// Restores a lesson's stored progress.
    fn recall(&self, lesson_state: &mut LessonState) {
        let name = lesson_state.chapter.name;
        let kept = self.coursework.records.iter().find(|record| record.split(' ').next() == Some(name));
        if let Some(record) = kept {
            lesson_state.recall(record);
        }
    }

    /// Reloads the lesson after a change of language.
    pub(crate) fn translate_lesson(&mut self) {
        let lang = self.lang;
        let terms = self.terms();
        if let Some(lesson_state) =
            self.activity.lesson_mut().filter(|lesson_state| lesson_state.own.is_none())
            && let Some(text) = self.assets.text(&lesson_state.chapter.file(lang))
        {
            lesson_state.translate(&text, terms);
            if self.lesson_context.storyboard.is_some() {
                self.load_storyboard();
            }
        }
    }

    /// Moves by this many cards, and replays the run to the start of the new card.
    fn turn_page(&mut self, by: isize) {
        let Some(lesson_state) = self.activity.lesson_mut() else { return };
        let last = lesson_state.steps.len().saturating_sub(1);
        // The next card starts where this one ended, unless it rests earlier or the student departed from the script.
        let straight = lesson_state.now().goal.is_none()
            && self.session.event() == lesson_state.ends
            && self.session.end() == lesson_state.ends;
        let onward = by == 1 && straight && lesson_state.progress().ran && self.player.stop_at.is_none();
        lesson_state.step = lesson_state.step.saturating_add_signed(by).min(last);
        // A summary shows the cluster as the student left it.
        let onward = onward || (by > 0 && lesson_state.now().sums_up() && self.player.stop_at.is_none());
        if !(onward && lesson_state.now().genesis.is_empty()) {
            match lesson_state.lesson.history(lesson_state.step) {
                Ok(history) => {
                    self.session = Session::of(history);
                    self.reset_view();
                }
                Err(what) => self.notify(Notice::refusal(what)),
            }
        }
        self.begin_card();
    }

    /// Opens the current card, paused. The run is at the card's beginning.
    fn begin_card(&mut self) {
        let Some(lesson_state) = self.activity.lesson_mut() else { return };
        let Progress { answer, is_waived, solved, .. } = *lesson_state.progress();
        // Outside a presentation, a card that starts again asks its unanswered question.
        let is_waived = is_waived && self.presentation.is_on;
        *lesson_state.progress_mut() = Progress { answer, is_waived, solved, ..Progress::default() };
        lesson_state.payoff_until = None;
        lesson_state.start = Position::of(self.session.history());
        lesson_state.parts = parts(lesson_state.now().goal.as_ref(), &self.session);
        lesson_state.look(&self.session);
        self.lesson_context.storyboard = None;
        self.presentation.lecture.open_card();
        self.player.stop_at = None;
        self.player.playing = false;
        self.selected = None;
        self.stage_card();
        self.follow();
    }

    /// Shows the scene of the current card.
    fn stage_card(&mut self) {
        let Some(lesson_state) = self.activity.lesson_mut() else { return };
        let (subject, hidden) = lesson_state
            .lesson
            .scene(lesson_state.step, &self.session.names())
            .unwrap_or((Subject::Cluster, Vec::new()));
        lesson_state.hidden = Rc::new(hidden);
        lesson_state.update_syllabus();
        let variant = lesson_state.lesson.compared(lesson_state.step);
        let start = lesson_state.start.time;
        self.viewpoint = lesson_state.lesson.viewpoint(lesson_state.step);
        self.set_why(self.card_query());
        self.lesson_context.beside =
            variant.and_then(|variant| Beside::of(&self.session, variant, start, subject));
        self.show_scene(subject);
        self.zoomed = false;
    }

    /// The question that the card opens in the Why card. With a key beat it waits for that beat, because until then the
    /// question would find an earlier decision, or none.
    fn card_query(&self) -> Option<Query> {
        let lesson_state = self.activity.lesson()?;
        let awaits_key_beat = !lesson_state.now().beat_lines().is_empty() && !lesson_state.progress().ran;
        // A phone has no space for the picture, the text and the Why card at once.
        if awaits_key_beat || self.panels.width == WidthClass::Narrow {
            return None;
        }
        lesson_state.lesson.why(lesson_state.step, &self.session.names())
    }

    fn answer(&mut self, number: usize) {
        let Some(lesson_state) = self.activity.lesson_mut() else { return };
        if lesson_state.open_question().is_some_and(|predict| number < predict.answers.len()) {
            lesson_state.progress_mut().answer = Some(number);
            let card = lesson_state.step;
            self.report_choice(card, number);
            self.run_script();
        }
    }

    fn run_script(&mut self) {
        let Some(lesson_state) = self.activity.lesson_mut() else { return };
        if lesson_state.open_question().is_some() || lesson_state.progress().ran {
            return;
        }
        let script = lesson_state.now().script.clone();
        // The script belongs to the card's start, which the student may have left with the sandbox's tools.
        if self.session.event() != lesson_state.start.event || self.session.end() != lesson_state.start.event
        {
            self.turn_page(0);
        }
        if let Some(lesson_state) = self.activity.lesson_mut() {
            lesson_state.progress_mut().ran = true;
        }
        self.watch(&script);
    }

    fn solve(&mut self) {
        let solution = self.activity.lesson().and_then(|lesson_state| lesson_state.now().goal.as_ref());
        let Some(solution) = solution.map(|goal| goal.solution.clone()) else { return };
        self.turn_page(0);
        if let Some(lesson_state) = self.activity.lesson_mut() {
            let progress = lesson_state.progress_mut();
            progress.ran = true;
            progress.shown = true;
        }
        let script =
            self.activity.lesson().map(|lesson_state| lesson_state.now().script.clone()).unwrap_or_default();
        self.watch(&[script, solution].concat());
    }

    /// Computes these lines, rewinds, and plays to their end or to the card's key beat.
    pub(super) fn watch(&mut self, lines: &[String]) {
        let began = self.session.event();
        if let Err(what) = self.session.play(lines) {
            self.notify(Notice::refusal(what));
        }
        self.load_storyboard();
        let ends = self.key_beat().map_or(self.session.event(), |key| key.to.event.min(self.session.event()));
        if let Some(lesson_state) = self.activity.lesson_mut() {
            lesson_state.ends = ends;
        }
        if ends > began {
            self.session.seek(began);
            self.follow();
            self.player.stop_at = Some(ends);
            self.player.playing = true;
        } else {
            self.watched();
        }
    }

    pub(crate) fn skip(&mut self) {
        if let Some(ends) = self.player.stop_at {
            self.session.seek(ends);
            self.follow();
            if self.activity.lesson().is_some() {
                self.show_beat_before(Position::of(self.session.history()));
                self.session.seek(ends);
                self.player.jump(self.position().time);
                self.reel.extend(&self.session);
            }
            self.watched();
        }
    }

    /// Ends the playback of a script, so that the card shows its conclusion.
    pub(crate) fn watched(&mut self) {
        self.player.stop_at = None;
        self.player.playing = false;
        if self.ends_with_idle_wait() {
            self.reel.clear();
        }
        if self.lesson_context.storyboard.is_some()
            && let Some(query) = self.card_query()
        {
            self.set_why(Some(query));
        }
        // The conclusion quotes the figures of the script's end, which were computed when the card opened.
        let keeps_figures = self.is_card_concluded() && self.lesson_context.storyboard.is_some();
        if let Some(lesson_state) = self.activity.lesson_mut() {
            lesson_state.parts = parts(lesson_state.now().goal.as_ref(), &self.session);
            if !keeps_figures {
                lesson_state.look(&self.session);
            }
        }
        self.check_goal();
    }

    /// Whether a card has ended in a wait that it is not about. The last frame of such a wait has heartbeats frozen in
    /// mid-air, and a duration or a timer that is not the card's.
    pub(crate) fn ends_with_idle_wait(&self) -> bool {
        let Some((lesson_state, shot)) = self.activity.lesson().zip(self.reel.shot()) else { return false };
        let only_waits = matches!(lesson_state.now().script.as_slice(), [line] if line.starts_with("run "));
        let is_timed =
            shot.beat.countdown.is_some_and(|it| self.session.now().since(it.since).0 * 20 >= it.limit.0);
        // A second pane has no frame of its own, and would seem to have no traffic.
        shot.beat.is_lapse() && (!only_waits || self.lesson_context.beside.is_some()) && !is_timed
    }
}
