//! Presentation mode. The audience sees the stage and a strip of text, and the speaker's remote steps from stop to
//! stop.
//!
//! The open activity may define the stops. Otherwise the same keys move through the run, and in a teaching plan they
//! also lead from one cue to the next.

use crate::address::{Page, Place};
use crate::i18n::caption::{self, Caption};
use crate::model::experiment;
use crate::model::{Context, Effect, Model, Notice, PageMsg, PhonePanel, Tab, TimeMsg};
use kraftscope_messages::demonstration::Demonstration;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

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
    /// Toggle between a card's headline and its full text, in a plan.
    Text,
    /// Toggle the speaker's window.
    Notes,
    /// The browser blocked the speaker's window.
    NotesRefused,
    /// The speaker closed the window.
    NotesClosed,
}

/// Presentation mode, and the plan that it follows.
#[derive(Debug, Default)]
pub struct Presentation {
    /// The mode is on: large type and no side panels.
    pub is_on: bool,
    /// The state of the presentation.
    pub lecture: Lecture,
    /// In a plan, the audience sees a card's paragraphs instead of its headline.
    pub shows_text: bool,
    /// The teaching plan that is being presented.
    pub plan: Option<PlanState>,
    /// Where the last presentation ended.
    pub(super) ended_at: Option<Place>,
}

/// The state of a presentation.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct Lecture {
    /// The screen is black.
    pub black: bool,
    /// The 0-based answer that the audience voted for.
    pub vote: Option<usize>,
    /// The speaker's window is open.
    pub notes: bool,
    /// The card has moved past its opening sentence to its goal.
    pub is_past_opening: bool,
    /// The card has moved past its answer to the outcome.
    pub is_past_answer: bool,
    /// The last row of a summary's sequence that the class has seen. Any later index means all of them.
    pub row: usize,
    /// The page's state before the presentation.
    before: Option<SavedPanels>,
}

/// The page state to restore when the presentation ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
struct SavedPanels {
    left: bool,
    right: bool,
    dock: bool,
    tab: Tab,
    sheet: Option<PhonePanel>,
    plain: bool,
}

impl Lecture {
    /// Resets the stop and the vote for a new card.
    pub const fn open_card(&mut self) {
        self.is_past_opening = false;
        self.is_past_answer = false;
        self.vote = None;
        self.row = 0;
    }
}

/// One thing that the audience sees.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cue {
    /// A lesson's name and text, and its first and last 0-based card. A lesson with a renamed topic has no name.
    Lesson(String, String, usize, usize),
    /// The text of a challenge.
    Challenge(String),
    /// The text of a comparison.
    Comparison(String),
    /// A rehearsal, or a saved run.
    Demonstration(Rc<Demonstration>),
    /// An incident and its seed.
    Incident(String, u32),
    /// A slide, which the plan's screen draws.
    Slide,
}

/// The plan that is being presented.
#[derive(Debug)]
pub struct PlanState {
    /// The value of the plan's link.
    pub address: String,
    /// Empty after a reload, until the plan has loaded.
    pub cues: Vec<Cue>,
    /// The index of the current cue.
    pub index: usize,
    /// An answer from *Search* has taken the place of that cue.
    pub is_suspended: bool,
    /// Opens the activity of a cue, with the flag at its end.
    pub open_cue: fn(&mut Model, Cue, bool),
}

impl Model {
    /// Whether the page is still at the address at which a presentation ended.
    pub fn is_interrupted(&self) -> bool {
        let Presentation { is_on, ended_at, .. } = &self.presentation;
        !is_on && ended_at.is_some() && *ended_at == self.place()
    }

    pub(crate) fn update_present(&mut self, msg: PresentMsg) -> Vec<Effect> {
        if matches!(msg, PresentMsg::Toggle) && self.maybe_refuse_presenting() {
            return Vec::new();
        }
        // Any other command ends the black screen.
        if !matches!(msg, PresentMsg::Black | PresentMsg::Notes | PresentMsg::NotesClosed)
            && std::mem::take(&mut self.presentation.lecture.black)
        {
            return Vec::new();
        }
        self.drive(|activity, cx| activity.on_present(cx, msg))
    }

    pub fn on_present(&mut self, msg: PresentMsg) -> Vec<Effect> {
        match msg {
            PresentMsg::Toggle if self.presentation.is_on => {
                self.shelf.forget_presented();
                self.end_lecture()
            }
            PresentMsg::Toggle => self.begin_lecture(),
            PresentMsg::Advance(pressed) if self.turns_cue(&pressed) => self.turn_cue(false),
            PresentMsg::Back(pressed) if self.turns_cue(&pressed) => self.turn_cue(true),
            PresentMsg::Advance(pressed) | PresentMsg::Back(pressed) => self.update_time(pressed),
            PresentMsg::Begin => self.update_time(TimeMsg::ToStart),
            PresentMsg::Vote(0) | PresentMsg::Light => Vec::new(),
            PresentMsg::Vote(number) => self.update_page(PageMsg::SelectBroker(number)),
            PresentMsg::Black => {
                self.presentation.lecture.black = !self.presentation.lecture.black;
                if self.presentation.lecture.black {
                    self.playback.pause();
                }
                Vec::new()
            }
            PresentMsg::Text => {
                self.presentation.shows_text = !self.presentation.shows_text;
                Vec::new()
            }
            PresentMsg::Notes => {
                self.presentation.lecture.notes = !self.presentation.lecture.notes;
                vec![if self.presentation.lecture.notes { Effect::OpenNotes } else { Effect::CloseNotes }]
            }
            PresentMsg::NotesRefused => {
                self.presentation.lecture.notes = false;
                self.notify(Notice::bad("notice.no-notes", Vec::new()));
                Vec::new()
            }
            PresentMsg::NotesClosed => {
                self.presentation.lecture.notes = false;
                vec![Effect::CloseNotes]
            }
        }
    }

    pub fn end_lecture(&mut self) -> Vec<Effect> {
        let lecture = std::mem::take(&mut self.presentation.lecture);
        self.presentation.is_on = false;
        self.end_class();
        self.presentation.ended_at = self.place();
        if let Some(before) = lecture.before {
            // Keep the card of a challenge or claim visible if one was opened during the presentation.
            self.panels.left_open = before.left || (self.is_guided() && !self.profile().is_narrated);
            self.panels.right_open = before.right;
            self.panels.dock_open = before.dock;
            self.panels.tab = before.tab;
            self.panels.phone_panel = before.sheet;
            self.plain = before.plain;
        }
        let close = lecture.notes.then_some(Effect::CloseNotes);
        close.into_iter().chain([Effect::ApplyAppearance]).collect()
    }

    /// The caption of a stop before a timeout. The usual one would tell the audience what is about to happen.
    pub fn question_for_room(&self) -> Caption {
        let question = self.words(|words| caption::from_key(words, "prompt.ask", &[], &[]));
        Caption { why: experiment::records_at_stake(self).unwrap_or(question.why), ..question }
    }

    /// Shows the next or the previous cue, if there is one.
    pub fn turn_cue(&mut self, back: bool) -> Vec<Effect> {
        let index = self.cue_index().and_then(|index| index.checked_add_signed(if back { -1 } else { 1 }));
        let Some(index) = index else { return Vec::new() };
        self.show_cue(index, back);
        vec![Effect::Save]
    }

    pub fn show_cue(&mut self, index: usize, at_end: bool) {
        let Some(plan) = &mut self.presentation.plan else { return };
        let Some(cue) = plan.cues.get(index).cloned() else { return };
        let open_cue = plan.open_cue;
        plan.index = index;
        plan.is_suspended = false;
        self.skip();
        self.job = None;
        self.notice = None;
        self.selected = None;
        self.playback.pause();
        open_cue(self, cue, at_end);
    }
}

impl Context {
    pub fn cue(&self) -> Option<&Cue> {
        self.presentation
            .plan
            .as_ref()
            .filter(|plan| !plan.is_suspended)
            .and_then(|plan| plan.cues.get(plan.index))
    }

    /// Whether a slide covers the current activity.
    pub fn shows_slide(&self) -> bool {
        self.cue() == Some(&Cue::Slide)
    }

    /// Whether this key of the remote leads through the plan. The space bar plays, unless a slide is shown.
    pub fn turns_cue(&self, pressed: &TimeMsg) -> bool {
        self.cue().is_some() && (*pressed != TimeMsg::Toggle || self.shows_slide())
    }

    /// Returns whether a presentation must not start, and if so tells the user. It would suspend graded homework.
    pub fn maybe_refuse_presenting(&mut self) -> bool {
        let is_refused = self.coursework.is_in_course_system && !self.presentation.is_on;
        if is_refused {
            self.notify(Notice::bad("scorm.no-presenting", Vec::new()));
        }
        is_refused
    }

    pub fn begin_lecture(&mut self) -> Vec<Effect> {
        let before = SavedPanels {
            left: self.panels.left_open,
            right: self.panels.right_open,
            dock: self.panels.dock_open,
            tab: self.panels.tab,
            sheet: self.panels.phone_panel,
            plain: self.plain,
        };
        self.presentation.lecture = Lecture { before: Some(before), ..Lecture::default() };
        self.presentation.is_on = true;
        self.welcome = false;
        self.overlay = None;
        self.panels.phone_panel = None;
        self.notice = None;
        vec![Effect::ApplyAppearance]
    }

    /// The index of the cue that is being presented.
    pub fn cue_index(&self) -> Option<usize> {
        self.presentation.plan.as_ref().map(|plan| plan.index)
    }

    /// Whether a class waits for its plan after a reload.
    pub fn awaits_plan(&self) -> bool {
        self.presentation.plan.as_ref().is_some_and(|plan| plan.cues.is_empty())
    }

    /// Returns to the plan's editor when the presentation ends.
    pub(crate) fn end_class(&mut self) {
        if let Some(plan) = self.presentation.plan.take() {
            self.page = Some(Page::Plan(plan.address));
            self.playback.pause();
        }
    }
}
