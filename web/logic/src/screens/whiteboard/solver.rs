//! The worker's results for the current drawing.
//!
//! At most one request is under way, so a burst of edits builds no queue. The answers take longer than the verdict, and
//! are requested only when they are needed.

use super::BoardMsg;
use crate::address::Continuation;
use crate::screens::{Client, Command, Context};
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_whiteboard::{Answers, Drawing, Solution, Verdict};

/// How long a drawing waits for the request about an earlier one before the worker is replaced, in milliseconds.
const MAX_WAIT_MS: u32 = 250;

#[derive(Debug, Default)]
pub struct Solver {
    /// The drawing that the results are about; `None` while the text has an error.
    drawing: Option<Drawing>,
    pub verdict: Option<Verdict>,
    pub answers: Option<Box<Answers>>,
    /// The drawing that was solved last, and its state. It outlasts an error in the text.
    solved: Option<(Drawing, Drawing)>,
    /// Why the worker gave no result.
    pub failure: Option<String>,
    /// The drawing that the worker is busy with.
    pending: Option<Drawing>,
    /// The number of requests so far.
    requests: u32,
}

impl Solver {
    pub(super) fn set_drawing(&mut self, drawing: Option<&Drawing>, cx: &mut Context<'_>) {
        if self.drawing.as_ref() == drawing {
            return;
        }
        self.drawing = drawing.cloned();
        self.verdict = drawing.and_then(Drawing::violation).map(Verdict::Impossible);
        self.answers = None;
        self.failure = None;
        if self.pending.is_some() {
            cx.run(Command::After(MAX_WAIT_MS, BoardMsg::Overdue(self.requests).into()));
        }
    }

    /// Whether the worker has yet to give the verdict or, if they are wanted, the answers.
    pub fn lacks_result(&self, wants_answers: bool) -> bool {
        let lacks_answers = wants_answers && self.solution().is_some() && self.answers.is_none();
        self.drawing.is_some() && self.failure.is_none() && (self.verdict.is_none() || lacks_answers)
    }

    pub(super) fn ask(&mut self, wants_answers: bool, cx: &mut Context<'_>) {
        if self.pending.is_none()
            && self.lacks_result(wants_answers)
            && let Some(drawing) = &self.drawing
        {
            let request = match self.solution() {
                Some(solution) => Request::DrawingAnswers(Box::new(solution.clone())),
                None => Request::Solve(drawing.to_string()),
            };
            cx.ask(Client::Solve, request);
            self.pending = Some(drawing.clone());
            self.requests += 1;
        }
    }

    pub(super) fn receive(&mut self, response: Response) {
        if self.pending.take() != self.drawing {
            return;
        }
        match response {
            Ok(Reply::Solved(verdict)) => {
                self.verdict = Some(*verdict);
                self.solved =
                    self.drawing.clone().zip(self.solution().map(|solution| solution.state.clone()));
            }
            // An edit that was undone in the meantime has dropped the verdict.
            Ok(Reply::DrawingAnswers(answers)) => self.answers = self.solution().map(|_| answers),
            other => self.failure = other.err(),
        }
    }

    /// Ends the request with this number, if it is still busy with an earlier drawing.
    pub(super) fn abandon(&mut self, request: u32, cx: &mut Context<'_>) {
        if request == self.requests && self.pending.is_some() && self.pending != self.drawing {
            self.stop(cx);
        }
    }

    pub(super) fn stop(&mut self, cx: &mut Context<'_>) {
        self.pending = None;
        cx.cancel(Client::Solve);
    }

    pub const fn solution(&self) -> Option<&Solution> {
        match &self.verdict {
            Some(Verdict::Possible(solution)) => Some(solution),
            _ => None,
        }
    }

    /// The state in which the history of this drawing ends, if that is known.
    pub(super) fn state_of(&self, drawing: &Drawing) -> Option<&Drawing> {
        self.solved.as_ref().filter(|(solved, _)| solved == drawing).map(|(_, state)| state)
    }

    /// The scenario of a run from the drawn state, if the drawing has that run.
    pub(super) fn run(&self, continuation: Continuation) -> Option<String> {
        let scenario = self.solution()?.scenario.clone();
        let answers = self.answers.as_deref();
        let watch = match continuation {
            Continuation::Start | Continuation::Why => return Some(scenario),
            Continuation::Next => &answers?.continuation.watch,
            Continuation::Crash => &answers?.leader_crash.as_ref()?.watch,
            Continuation::Loss => answers?.commitment.threat.as_ref()?.watch.as_ref()?,
            Continuation::Candidate(row) => {
                &answers?.candidates.iter().find(|it| it.row == row)?.outcome.watch
            }
        };
        Some(scenario + &watch.script())
    }
}
