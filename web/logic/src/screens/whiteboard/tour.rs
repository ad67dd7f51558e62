//! What has been revealed: the open answers, and the step of the history.
//!
//! In a presentation, the remote shows each question and then its answer, and finally steps through the history.

use super::questions::Question;
use super::{BoardMsg, Whiteboard};
use crate::model::PresentMsg;
use crate::screens::{Command, Context};
use serde::{Deserialize, Serialize};

/// The element ids of the button that opens the history, and of its heading.
pub const HISTORY_BUTTON: &str = "board-history";
pub const HISTORY_HEADING: &str = "board-history-title";
/// How long a step of the history is shown while it plays, in milliseconds.
const STEP_MS: u32 = 2400;

/// Messages for the answers and the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TourMsg {
    /// Open or close an answer.
    Toggle(Question),
    /// Start the history.
    Begin,
    /// Pause at this step, if there is one.
    Step(usize),
    /// Play or pause.
    Play,
    /// The timer with this number has run out.
    Tick(u32),
    /// Return to the drawing.
    End,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Tour {
    pub open: Vec<Question>,
    /// The question that a presentation has reached.
    question: Option<Question>,
    /// The step of the history that replaces the drawing in the picture.
    pub step: Option<usize>,
    #[serde(skip)]
    pub is_playing: bool,
    /// The number of the only timer that counts.
    #[serde(skip)]
    timer: u32,
}

impl Tour {
    pub(super) fn close(&mut self) {
        *self = Tour { timer: self.timer, ..Tour::default() };
    }

    /// The index of the question that a presentation shows.
    pub fn position(&self, questions: &[Question]) -> usize {
        questions.iter().position(|&it| Some(it) == self.question).unwrap_or(0)
    }

    /// `steps` is the length of the history.
    pub(super) fn update(&mut self, msg: TourMsg, steps: usize, cx: &mut Context<'_>) {
        let next = self.step.map(|step| step + 1).filter(|&next| next < steps);
        match msg {
            TourMsg::Toggle(question) if self.open.contains(&question) => {
                self.open.retain(|&it| it != question)
            }
            TourMsg::Toggle(question) => {
                self.open.push(question);
                self.question = Some(question);
            }
            TourMsg::Begin => {
                self.show(0, steps, !cx.model.presentation.is_on, cx);
                cx.focus(HISTORY_HEADING);
                cx.run(Command::Scroll("main", false));
            }
            TourMsg::Step(step) => self.show(step, steps, false, cx),
            TourMsg::Play if self.is_playing => self.is_playing = false,
            TourMsg::Play => self.show(next.unwrap_or(0), steps, true, cx),
            TourMsg::Tick(timer) => {
                if self.is_playing
                    && timer == self.timer
                    && let Some(next) = next
                {
                    self.show(next, steps, true, cx);
                }
            }
            TourMsg::End => {
                self.step = None;
                cx.focus(HISTORY_BUTTON);
            }
        }
    }

    fn show(&mut self, step: usize, steps: usize, plays: bool, cx: &mut Context<'_>) {
        if step < steps {
            self.step = Some(step);
        }
        self.is_playing = plays && step + 1 < steps;
        if self.is_playing {
            self.timer += 1;
            cx.run(Command::After(STEP_MS, BoardMsg::Tour(TourMsg::Tick(self.timer)).into()));
        }
    }

    fn advance(&mut self, questions: &[Question], steps: usize) {
        let position = self.position(questions);
        if let Some(step) = self.step {
            self.step = Some(step + 1).filter(|&next| next < steps);
        } else if !self.open.contains(&questions[position]) {
            self.open.push(questions[position]);
        } else if let Some(&next) = questions.get(position + 1) {
            self.question = Some(next);
        } else {
            self.step = (steps > 0).then_some(0);
        }
    }

    fn go_back(&mut self, questions: &[Question]) {
        let position = self.position(questions);
        if let Some(step) = self.step {
            self.step = step.checked_sub(1);
        } else if self.open.contains(&questions[position]) {
            self.open.retain(|&it| it != questions[position]);
        } else {
            self.question = Some(questions[position.saturating_sub(1)]);
        }
    }
}

impl Whiteboard {
    /// Handles the remote, in place of the activity beneath the whiteboard.
    pub(in crate::screens) fn present(&mut self, msg: PresentMsg, cx: &mut Context<'_>) {
        let questions = self.questions();
        self.tour.is_playing = false;
        self.is_changed = true;
        match msg {
            PresentMsg::Toggle
            | PresentMsg::Black
            | PresentMsg::Text
            | PresentMsg::Notes
            | PresentMsg::NotesRefused
            | PresentMsg::NotesClosed => {
                if msg == PresentMsg::Toggle && !cx.model.presentation.is_on {
                    self.tour.close();
                }
                let effects = cx.model.on_present(msg);
                cx.perform(effects);
            }
            _ if cx.model.presentation.lecture.black => cx.model.presentation.lecture.black = false,
            _ if cx.model.overlay.is_some() => cx.model.overlay = None,
            PresentMsg::Advance(_) => self.tour.advance(&questions, self.steps().len()),
            PresentMsg::Back(_) => self.tour.go_back(&questions),
            PresentMsg::Begin => self.tour.close(),
            PresentMsg::Vote(_) | PresentMsg::Light => {}
        }
    }
}
