//! The whiteboard: the user draws logs, and learns whether they can happen, how, and what follows from them.
//!
//! The page's address always names the current `Contents`. The `Solver` has the worker's verdict on it, and
//! `activities/drawn` plays the runs that continue it.

pub mod cells;
pub mod contents;
pub mod edit;
pub mod keys;
pub mod pen;
pub mod questions;
pub mod sentences;
mod snapshot;
mod solver;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;
pub mod tour;
mod undo;

use super::drafts::{self, DraftMsg};
use super::view_state::ViewState;
use super::{Command, Context};
use crate::activities::drawn::{DrawnMsg, DrawnState};
use crate::address::{Continuation, Page};
use crate::i18n::t;
use crate::i18n::words::Words;
use crate::model::{Effect, Notice};
use contents::Contents;
use edit::Edit;
use kraftscope_messages::Response;
use kraftscope_scenes::Palette;
use kraftscope_whiteboard::{Drawing, Kind, Step, Verdict};
use pen::{Pen, PenMsg};
use questions::{Answer, Question};
use snapshot::Snapshot;
use solver::Solver;
use tour::{Tour, TourMsg};
use undo::{Gesture, Transition, UndoStack};

/// The element id of the text box.
pub const FIELD: &str = "board-text";
/// The key of the notice that an edit was refused.
const UNCHANGED: &str = "board.unchanged";

/// Messages for the whiteboard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BoardMsg {
    /// Draw with a pointer or the keyboard.
    Pen(PenMsg),
    /// Change the drawing.
    Edit(Edit),
    /// The high watermark is being dragged to this offset.
    Slide(usize),
    /// The text box now has this text.
    Type(String),
    /// Typing or sliding has ended, so the next change is undone separately.
    EndGesture,
    /// Select the line with the error.
    ShowError,
    /// Show the same logs under this protocol.
    Kind(Kind),
    /// Open the example or the text with this address.
    Load(String),
    /// Delete or restore a drawing.
    Drafts(DraftMsg),
    /// Undo the last change.
    Undo,
    /// Repeat the change that was undone.
    Redo,
    /// Open an answer, or move through the history.
    Tour(TourMsg),
    /// Do this as soon as the worker has replied.
    Request(Errand),
    /// Save the text as a file.
    Download,
    /// The request with this number has kept a newer drawing waiting for too long.
    Overdue(u32),
    /// Ask again after the worker has failed.
    Retry,
}

/// Something that needs the worker's results.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Errand {
    /// Leave for this run.
    Run(Continuation),
    /// Play the history.
    History,
    /// Print the questions and their key.
    Print,
}

/// The state of the whiteboard.
#[derive(Debug, Default)]
pub struct Whiteboard {
    pub contents: Contents,
    /// The value of the contents' link; empty until the whiteboard has been opened.
    pub address: String,
    pub undo: UndoStack,
    pub pen: Pen,
    pub solver: Solver,
    pub tour: Tour,
    errand: Option<Errand>,
    /// A printout shows the questions and their key instead of the screen.
    pub has_paper: bool,
    pub snapshot: ViewState<Snapshot>,
    /// The snapshot lacks a change.
    is_changed: bool,
}

impl Whiteboard {
    pub(super) fn update(&mut self, msg: BoardMsg, cx: &mut Context<'_>) {
        self.is_changed = true;
        match msg {
            BoardMsg::Pen(msg) => self.draw(msg, cx),
            BoardMsg::Edit(edit) => self.edit(edit, None, cx),
            BoardMsg::Slide(offset) => self.edit(Edit::HighWatermark(Some(offset)), Some(Gesture::Slide), cx),
            BoardMsg::Type(text) => {
                self.replace(self.contents.with_text(text), Some(Gesture::Typing), cx);
                self.pen = Pen::suiting(&self.contents.drawing);
            }
            BoardMsg::EndGesture => self.undo.end_gesture(),
            BoardMsg::ShowError => {
                let line = self.contents.error_range().unwrap_or_default();
                cx.run(Command::Select(FIELD, line.start, line.end));
            }
            BoardMsg::Kind(kind) => self.switch_kind(kind, cx),
            BoardMsg::Load(address) => self.load(&address, cx),
            BoardMsg::Drafts(msg) => {
                self.snapshot.draft.update(drafts::Kind::Drawing, msg);
                let contents = Contents::of_address(self.snapshot.draft.text());
                self.switch_to(contents.unwrap_or_default(), cx);
            }
            BoardMsg::Undo => {
                if let Some(transition) = self.undo.undo(&mut self.contents) {
                    self.on_change(transition, cx);
                }
            }
            BoardMsg::Redo => {
                if let Some(transition) = self.undo.redo(&mut self.contents) {
                    self.on_change(transition, cx);
                }
            }
            BoardMsg::Tour(msg) => self.tour.update(msg, self.steps().len(), cx),
            BoardMsg::Request(errand) => {
                self.follow_address(cx);
                self.errand = Some(errand);
            }
            BoardMsg::Download => {
                cx.run(Command::Download("drawing.txt".into(), self.contents.stored_text().into_bytes()))
            }
            BoardMsg::Overdue(number) => self.solver.abandon(number, cx),
            BoardMsg::Retry => self.solver.failure = None,
        }
    }

    pub(super) fn receive(&mut self, response: Response) {
        self.solver.receive(response);
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if cx.model.shows_whiteboard() {
            self.follow_address(cx);
            self.follow_solver(cx);
        } else {
            self.errand = None;
            self.tour.is_playing = false;
            if cx.model.activity.drawn().is_none() {
                self.solver.stop(cx);
            }
        }
        if std::mem::take(&mut self.is_changed) && !self.address.is_empty() {
            self.take_snapshot();
        }
        self.snapshot.save();
    }

    /// Requests what is missing, and runs the errand once nothing is.
    fn follow_solver(&mut self, cx: &mut Context<'_>) {
        let errand_needs_answers = self.errand.is_some_and(|errand| match errand {
            Errand::Run(continuation) => continuation.is_answer(),
            Errand::History => false,
            Errand::Print => true,
        });
        let shows_answers = self.has_paper || !self.tour.open.is_empty() || cx.model.presentation.is_on;
        self.solver.ask(errand_needs_answers || shows_answers, cx);
        let errand = self.errand.take_if(|_| !self.solver.lacks_result(errand_needs_answers));
        self.is_changed |= errand.is_some();
        match errand {
            Some(Errand::Run(continuation)) => self.run(continuation, cx),
            Some(Errand::History) => self.tour.update(TourMsg::Begin, self.steps().len(), cx),
            Some(Errand::Print) if self.solver.failure.is_none() => {
                self.has_paper = true;
                cx.run(Command::Print);
            }
            Some(Errand::Print) | None => {}
        }
    }

    /// The drawing, with the values that are assumed where it states none.
    pub fn state(&self) -> Drawing {
        let drawing = &self.contents.drawing;
        self.solver.state_of(drawing).cloned().unwrap_or_else(|| drawing.completed())
    }

    /// The colours of the drawn epochs, and then of those that only the history has.
    pub fn colours(&self) -> Palette {
        Palette::default()
            .with(self.contents.drawing.epochs())
            .with(self.steps().iter().map(|step| step.epoch))
    }

    pub const fn lacks_history(&self) -> bool {
        matches!(self.solver.verdict, Some(Verdict::NotFound(_)))
    }

    /// The questions to offer. Only the election needs no history.
    pub fn questions(&self) -> Vec<Question> {
        if self.lacks_history() { vec![Question::Election] } else { Question::about(&self.state()) }
    }

    /// The answer, unless it has yet to be simulated.
    pub fn answer(&self, question: Question, words: &Words<'_>) -> Option<Answer> {
        if self.lacks_history() && question == Question::Election {
            return Some(questions::election_without_history(&self.state(), words));
        }
        Some(question.answer(&self.state(), self.solver.answers.as_ref()?, words))
    }

    pub fn steps(&self) -> &[Step] {
        self.solver.solution().map_or(&[], |solution| &solution.steps)
    }

    /// Opens what the page's address names. Without a name, that is the tab's latest drawing.
    fn follow_address(&mut self, cx: &mut Context<'_>) {
        let Some(Page::Whiteboard(address)) = cx.model.page.clone() else { return };
        if self.address.is_empty() {
            if !self.maybe_restore() {
                self.contents = Contents::of_address(&address).unwrap_or_default();
                self.pen = Pen::suiting(&self.contents.drawing);
            }
            self.publish(Transition::Switch, cx);
            if address.is_empty() || address == self.address {
                return;
            }
        } else if address == self.address {
            return;
        }
        self.load(&address, cx);
    }

    fn load(&mut self, address: &str, cx: &mut Context<'_>) {
        let contents = Contents::of_address(address);
        if contents.is_none() && !address.is_empty() {
            cx.model.report_unknown(address);
        }
        self.switch_to(contents.unwrap_or_else(|| self.contents.clone()), cx);
    }

    /// Shows another drawing. The previous one stays among the drafts.
    fn switch_to(&mut self, contents: Contents, cx: &mut Context<'_>) {
        self.tour.close();
        if contents.address() != self.address {
            self.undo.record(std::mem::replace(&mut self.contents, contents), Transition::Switch, None);
        }
        self.on_change(Transition::Switch, cx);
        self.pen = Pen::suiting(&self.contents.drawing);
    }

    fn edit(&mut self, edit: Edit, gesture: Option<Gesture>, cx: &mut Context<'_>) {
        // An edit rewrites the text from the picture, which lacks what was typed since the text was last valid.
        if let Some(error) = &self.contents.error {
            let why = t(cx.model.lang, "board.error.blocks", &[("line", error.line.to_string())]);
            return refuse(why, cx);
        }
        let mut drawing = self.contents.drawing.clone();
        edit.apply(&mut drawing);
        match drawing.check_limits() {
            Ok(()) if drawing == self.contents.drawing => {}
            Ok(()) => self.replace(Contents::of(drawing), gesture, cx),
            Err(limit) => refuse(sentences::limit(cx.model.lang, limit), cx),
        }
    }

    fn switch_kind(&mut self, kind: Kind, cx: &mut Context<'_>) {
        // A switch drops what the other kind lacks, so switching straight back restores it.
        let original = self.undo.latest().filter(|earlier| {
            earlier.drawing.kind == kind
                && earlier.to_kind(self.contents.drawing.kind).as_ref() == Ok(&self.contents)
        });
        match original.cloned().map_or_else(|| self.contents.to_kind(kind), Ok) {
            Ok(contents) => self.replace(contents, None, cx),
            Err(limit) => refuse(sentences::limit(cx.model.lang, limit), cx),
        }
        self.pen = Pen::suiting(&self.contents.drawing);
    }

    fn replace(&mut self, contents: Contents, gesture: Option<Gesture>, cx: &mut Context<'_>) {
        if contents != self.contents {
            self.undo.record(std::mem::replace(&mut self.contents, contents), Transition::Edit, gesture);
        }
        self.on_change(Transition::Edit, cx);
    }

    /// Stores the contents, and drops everything that was about the previous ones.
    fn on_change(&mut self, transition: Transition, cx: &mut Context<'_>) {
        self.errand = None;
        self.has_paper = false;
        self.tour.step = None;
        cx.model.take_notice_if(|notice| notice.key == UNCHANGED);
        self.publish(transition, cx);
    }

    /// Passes the contents on to the solver, the drafts and the page's address.
    fn publish(&mut self, transition: Transition, cx: &mut Context<'_>) {
        self.is_changed = true;
        self.solver.set_drawing(self.contents.error.is_none().then_some(&self.contents.drawing), cx);
        self.address = self.contents.address();
        let draft = &mut self.snapshot.draft;
        if transition == Transition::Edit && draft.text() != self.address {
            // Undoing all changes leaves nothing of the user's own to keep.
            let is_own = self.contents.example.is_none() && self.contents != Contents::default();
            draft.edit(drafts::Kind::Drawing, if is_own { self.address.clone() } else { String::new() });
        }
        draft.open(drafts::Kind::Drawing, self.address.clone());
        if let Some(Page::Whiteboard(address)) = &mut cx.model.page {
            address.clone_from(&self.address);
        }
        cx.run(Command::Effect(Effect::Save));
    }

    fn run(&self, continuation: Continuation, cx: &mut Context<'_>) {
        if let Some(run) = self.solver.run(continuation) {
            cx.send(DrawnMsg::Open(DrawnState { address: self.address.clone(), continuation }, run));
        } else if self.solver.answers.is_some() {
            cx.model.report_unknown(&continuation.to_string());
        }
    }
}

fn refuse(why: String, cx: &mut Context<'_>) {
    cx.model.notify(Notice::bad(UNCHANGED, vec![("why", why)]));
}

/// The text of the drawing that a link names.
pub(super) fn drawing_text(address: &str) -> Option<String> {
    Contents::of_address(address).map(|contents| contents.stored_text())
}
