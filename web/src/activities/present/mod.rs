//! Presentation mode. The audience sees the stage and a strip of text, and the speaker's remote steps from stop to
//! stop.
//!
//! A lesson card has up to five stops: an opening sentence; the question, with time paused while the audience votes;
//! the script, beat by beat; the answer and its explanation; and the outcome. All of this uses the lesson's own
//! progress, so the lesson stays on the same card when the presentation ends. Without a lesson, the same keys move
//! through the run. In a [`plan`], they also lead from one step to the next.
//!
//! If the speaker injects a fault to answer a question, the presentation takes a [`detour`](super::detour).

pub(crate) mod place;
pub mod plan;
#[cfg(test)]
mod tests;
pub mod view;

use crate::activities::lesson::{LessonMsg, LessonState};
use crate::address::Place;
use crate::model::{Effect, Model, Notice, PageMsg, Sheet, Tab, TimeMsg};
use kraftscope_core::beats::{self, Beat, Position};

/// Messages for presentation mode.
#[derive(Clone, Debug, PartialEq)]
pub enum PresentMsg {
    /// Start or end the presentation.
    Toggle,
    /// Go to the lesson's next stop. Without a lesson, send this message instead.
    Advance(TimeMsg),
    /// Go to the previous stop. Without a lesson, send this message instead.
    Back(TimeMsg),
    /// Go to the lesson's first card, or to the start of the run if there is no lesson.
    Begin,
    /// The audience votes for this 1-based answer. Without a question, this selects a broker.
    Vote(u8),
    /// Toggle the black screen.
    Black,
    /// Turn the black screen off.
    Light,
    /// Toggle the speaker's window.
    Notes,
    /// The browser blocked the speaker's window.
    NotesRefused,
    /// The speaker closed the window.
    NotesClosed,
}

/// A point at which a presented lesson pauses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// The opening sentence, before anything happens.
    Opening,
    /// The question, while the audience votes.
    Asked,
    /// The script is playing.
    Watched,
    /// The answer and its explanation.
    Answered,
    /// The outcome of the script.
    Seen,
    /// A goal that the audience reaches by directing the speaker.
    Goal,
    /// The summary.
    Summary,
}

impl Stop {
    /// The name used in the page's markup.
    pub const fn name(self) -> &'static str {
        match self {
            Stop::Opening => "said",
            Stop::Asked => "asked",
            Stop::Answered => "answered",
            Stop::Watched => "watched",
            Stop::Seen => "seen",
            Stop::Goal => "sought",
            Stop::Summary => "learned",
        }
    }
}

/// Presentation mode, and the plan that it follows.
#[derive(Debug, Default)]
pub struct Presentation {
    /// The mode is on: large type and no side panels.
    pub is_on: bool,
    /// The state of the presentation.
    pub lecture: Lecture,
    /// The teaching plan that is being presented.
    pub plan: Option<plan::PlanState>,
    /// Where the last presentation ended.
    ended_at: Option<Place>,
}

/// The state of a presentation.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lecture {
    /// The screen is black.
    pub black: bool,
    /// The 0-based answer that the audience voted for.
    pub vote: Option<usize>,
    /// The speaker's window is open.
    pub notes: bool,
    /// The card has moved past its opening sentence to its question or goal.
    is_past_opening: bool,
    /// The card has moved past its answer to the outcome.
    is_past_answer: bool,
    /// The page's state before the presentation.
    before: Option<SavedPanels>,
}

/// The page state to restore when the presentation ends.
#[derive(Clone, Debug, PartialEq)]
struct SavedPanels {
    left: bool,
    right: bool,
    dock: bool,
    tab: Tab,
    sheet: Option<Sheet>,
    plain: bool,
}

impl Lecture {
    /// Resets the stop and the vote for a new card.
    pub(super) const fn open_card(&mut self) {
        self.is_past_opening = false;
        self.is_past_answer = false;
        self.vote = None;
    }
}

impl LessonState {
    /// The card's current stop. `watched` is true while its script plays.
    fn stop(&self, watched: bool, lecture: &Lecture) -> Stop {
        let card = self.now();
        let progress = self.progress();
        let asks = self.open_question().is_some();
        let scene_text = if progress.ran { &card.after } else { &card.before };
        let read = lecture.is_past_opening || scene_text.text.is_empty();
        if watched {
            Stop::Watched
        } else if card.sums_up() {
            Stop::Summary
        } else if asks && read {
            Stop::Asked
        } else if progress.ran && card.predict.is_some() && !asks && !lecture.is_past_answer {
            Stop::Answered
        } else if card.goal.is_some() && (progress.ran || card.script.is_empty()) && read {
            Stop::Goal
        } else if progress.ran {
            Stop::Seen
        } else {
            Stop::Opening
        }
    }
}

impl Model {
    /// The presentation's current stop in its lesson.
    pub fn stop(&self) -> Option<Stop> {
        if !self.presentation.is_on || self.shows_slide() {
            return None;
        }
        let lesson_state = self.activity.lesson()?;
        Some(lesson_state.stop(self.player.stop_at.is_some(), &self.presentation.lecture))
    }

    /// Whether the page is still at the address at which a presentation ended.
    pub fn is_interrupted(&self) -> bool {
        let Presentation { is_on, ended_at, .. } = &self.presentation;
        !is_on && ended_at.is_some() && *ended_at == self.place()
    }

    pub(crate) fn update_present(&mut self, msg: PresentMsg) -> Vec<Effect> {
        // Any other command ends the black screen.
        if !matches!(msg, PresentMsg::Black | PresentMsg::Notes | PresentMsg::NotesClosed)
            && std::mem::take(&mut self.presentation.lecture.black)
        {
            return Vec::new();
        }
        match msg {
            PresentMsg::Toggle if self.presentation.is_on => self.end_lecture(),
            PresentMsg::Toggle => self.begin_lecture(),
            PresentMsg::Advance(other) => match self.stop() {
                Some(stop) => self.next_stop(stop, &other),
                None => self.turn_without_lesson(other, false),
            },
            PresentMsg::Back(other) => match self.stop() {
                Some(stop) => self.previous_stop(stop),
                None => self.turn_without_lesson(other, true),
            },
            PresentMsg::Begin => self.begin_again(),
            PresentMsg::Vote(number) => self.vote(number),
            PresentMsg::Black => {
                self.presentation.lecture.black = !self.presentation.lecture.black;
                self.player.playing &= !self.presentation.lecture.black;
                Vec::new()
            }
            PresentMsg::Light => Vec::new(),
            PresentMsg::Notes => {
                self.presentation.lecture.notes = !self.presentation.lecture.notes;
                vec![if self.presentation.lecture.notes { Effect::OpenNotes } else { Effect::CloseNotes }]
            }
            PresentMsg::NotesRefused => {
                self.presentation.lecture.notes = false;
                self.notify(Notice { bad: true, ..Notice::good("notice.no-notes", Vec::new()) });
                Vec::new()
            }
            PresentMsg::NotesClosed => {
                self.presentation.lecture.notes = false;
                vec![Effect::CloseNotes]
            }
        }
    }

    pub(super) fn begin_lecture(&mut self) -> Vec<Effect> {
        let before = SavedPanels {
            left: self.panels.left_open,
            right: self.panels.right_open,
            dock: self.panels.dock_open,
            tab: self.panels.tab,
            sheet: self.panels.sheet,
            plain: self.plain,
        };
        self.presentation.lecture = Lecture { before: Some(before), ..Lecture::default() };
        if let Some(lesson_state) =
            self.activity.lesson_mut().filter(|lesson_state| !lesson_state.progress().ran)
        {
            lesson_state.progress_mut().reopen();
        }
        self.presentation.is_on = true;
        self.welcome = false;
        self.overlay = None;
        self.panels.sheet = None;
        self.notice = None;
        vec![Effect::ApplyAppearance]
    }

    pub(crate) fn end_lecture(&mut self) -> Vec<Effect> {
        let lecture = std::mem::take(&mut self.presentation.lecture);
        self.presentation.is_on = false;
        self.end_class();
        self.presentation.ended_at = self.place();
        if let Some(before) = lecture.before {
            // Keep the card of a challenge or claim visible if one was opened during the presentation.
            self.panels.left_open =
                before.left || (self.activity.is_guided() && self.activity.lesson().is_none());
            self.panels.right_open = before.right;
            self.panels.dock_open = before.dock;
            self.panels.tab = before.tab;
            self.panels.sheet = before.sheet;
            self.plain = before.plain;
        }
        let close = lecture.notes.then_some(Effect::CloseNotes);
        close.into_iter().chain([Effect::ApplyAppearance]).collect()
    }

    /// Goes to the lesson's next stop. `pressed` identifies the key, because the space bar plays and pauses.
    fn next_stop(&mut self, stop: Stop, pressed: &TimeMsg) -> Vec<Effect> {
        if *pressed == TimeMsg::Toggle && matches!(stop, Stop::Watched | Stop::Goal) {
            return self.update_time(TimeMsg::Toggle);
        }
        let Some(lesson_state) = self.activity.lesson() else { return Vec::new() };
        let asks = lesson_state.open_question().is_some();
        let seeks = lesson_state.now().goal.is_some();
        let reached = lesson_state.progress().reached;
        let plays = !lesson_state.now().script.is_empty();
        let shows = !lesson_state.now().after.text.is_empty() || seeks;
        let is_last = self.planned_cards().is_some_and(|(_, last)| lesson_state.step >= last);
        match stop {
            Stop::Opening if asks || (seeks && !plays) => self.turn(true),
            Stop::Opening if plays => self.run_card(pressed),
            Stop::Asked => [self.reveal(), self.run_card(pressed)].concat(),
            Stop::Answered if shows => self.pass_answer(true),
            Stop::Watched => self.update_time(TimeMsg::Forward),
            Stop::Seen if seeks => self.turn(true),
            Stop::Goal if !reached => {
                let effects = self.update_lesson(LessonMsg::Solve);
                self.presentation.lecture.is_past_opening = true;
                effects
            }
            Stop::Summary => self.turn_cue(false),
            _ if is_last => self.turn_cue(false),
            Stop::Opening | Stop::Answered | Stop::Seen | Stop::Goal => self.open_card(LessonMsg::Next),
        }
    }

    /// Goes to the previous stop, or to the previous card from a card's first stop.
    fn previous_stop(&mut self, stop: Stop) -> Vec<Effect> {
        let first = self.first_card();
        let Some(lesson_state) = self.activity.lesson() else { return Vec::new() };
        let ran = lesson_state.progress().ran;
        let asks = lesson_state.now().predict.is_some();
        let scene_text = if ran { &lesson_state.now().after } else { &lesson_state.now().before };
        match stop {
            Stop::Asked | Stop::Goal if !scene_text.text.is_empty() => self.turn(false),
            Stop::Seen | Stop::Goal if asks && !lesson_state.progress().reached => self.pass_answer(false),
            Stop::Watched if self.reel.shot().is_some() => {
                let effects = self.update_time(TimeMsg::Back);
                // Going forward, there is no stop between a question and the first beat.
                if self.reel.shot().is_none() && self.job.is_none() {
                    self.previous_stop(stop)
                } else {
                    effects
                }
            }
            Stop::Seen | Stop::Answered
                if self.reel.shot().is_some() && lesson_state.now().goal.is_none() =>
            {
                self.update_time(TimeMsg::Back)
            }
            Stop::Watched | Stop::Answered | Stop::Seen | Stop::Goal if ran => {
                let effects = self.open_card(LessonMsg::Again);
                self.presentation.lecture.is_past_opening = asks;
                effects
            }
            _ if lesson_state.step > first => self.turn_back(),
            _ => self.turn_cue(true),
        }
    }

    /// The 0-based card at which the presented lesson begins.
    fn first_card(&self) -> usize {
        self.planned_cards().map_or(0, |(first, _)| first)
    }

    fn begin_again(&mut self) -> Vec<Effect> {
        let first = self.first_card();
        let Some(lesson_state) = self.activity.lesson_mut() else {
            return self.update_time(TimeMsg::ToStart);
        };
        lesson_state.step = first;
        self.open_card(LessonMsg::Again)
    }

    fn turn(&mut self, is_past_opening: bool) -> Vec<Effect> {
        self.presentation.lecture.is_past_opening = is_past_opening;
        Vec::new()
    }

    fn pass_answer(&mut self, is_past_answer: bool) -> Vec<Effect> {
        self.presentation.lecture.is_past_answer = is_past_answer;
        self.turn(false)
    }

    /// The beat that the next press shows, while a script or a solution is stepped through.
    pub fn coming_beat(&self) -> Option<Beat> {
        if let Some(mut steps) = self.coming_steps() {
            return steps.next().map(|step| step.beat.clone());
        }
        let history = self.session.history();
        let end = self.player.stop_at?;
        let from = self.reel.shot().map_or_else(|| Position::of(history), |shot| shot.beat.to);
        let to = Position { event: end, time: history.time_of(end)? };
        beats::between(history, self.subject(), (from, to), false).into_iter().next()
    }

    /// Starts the card's script: the space bar plays it, and any other key shows its first beat.
    fn run_card(&mut self, pressed: &TimeMsg) -> Vec<Effect> {
        self.presentation.lecture.is_past_opening = false;
        let effects = self.update_lesson(LessonMsg::Run);
        if *pressed != TimeMsg::Toggle && self.player.stop_at.is_some() {
            self.next_beat();
        }
        effects
    }

    /// Opens a card with its answer cleared, because the audience has not seen the speaker's earlier answers.
    fn open_card(&mut self, msg: LessonMsg) -> Vec<Effect> {
        let effects = self.update_lesson(msg);
        if let Some(lesson_state) = self.activity.lesson_mut() {
            lesson_state.progress_mut().reopen();
        }
        effects
    }

    /// Goes to the previous card, and to its last stop if that only requires playing the script.
    fn turn_back(&mut self) -> Vec<Effect> {
        let mut effects = self.open_card(LessonMsg::Previous);
        let Some(lesson_state) = self.activity.lesson() else { return effects };
        if lesson_state.now().goal.is_none() && !lesson_state.now().script.is_empty() {
            self.presentation.lecture.is_past_answer = !lesson_state.now().after.text.is_empty();
            effects.extend(self.reveal());
            effects.extend(self.update_lesson(LessonMsg::Run));
            effects.extend(self.update_lesson(LessonMsg::Skip));
        }
        effects
    }

    /// Closes the vote. Without one, the card continues and no answer is recorded.
    fn reveal(&mut self) -> Vec<Effect> {
        let vote = self.presentation.lecture.vote;
        let Some(lesson_state) = self.activity.lesson_mut() else { return Vec::new() };
        let progress = lesson_state.progress_mut();
        progress.answer = vote;
        progress.is_waived = vote.is_none();
        vec![Effect::Progress(lesson_state.record()), Effect::Save]
    }

    fn vote(&mut self, number: u8) -> Vec<Effect> {
        let choice = usize::from(number).checked_sub(1);
        let question = self.activity.lesson().and_then(LessonState::open_question);
        match question.zip(choice) {
            Some((question, choice)) if choice < question.answers.len() => {
                self.presentation.lecture.is_past_opening = true;
                let vote = &mut self.presentation.lecture.vote;
                *vote = if *vote == Some(choice) { None } else { Some(choice) };
                Vec::new()
            }
            Some(_) => Vec::new(),
            None if number == 0 => Vec::new(),
            None => self.update_page(PageMsg::SelectBroker(number)),
        }
    }
}
