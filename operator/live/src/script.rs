//! Runs a scenario's script in real time while clients are connected.
//!
//! `run`, `until`, `expect`, all actions and the `@TIME ACTION` lines of a recorded run have their usual meaning. Lines
//! that move the cursor (`seek`, `step`) are ignored. The script waits for an `expect` that is undecided.

use crate::cluster::State;
use crate::control::DEFAULT_TIMEOUT;
use kraftscope_core::scenario::{Condition, Line};
use kraftscope_core::time::Time;
use std::collections::VecDeque;

/// The script lines that have not run yet.
#[derive(Debug, Default)]
pub(crate) struct Script {
    pub(crate) lines: VecDeque<(u32, Line)>,
    pub(crate) started_at: Option<Time>,
}

impl Script {
    /// The number of `expect` lines that have not run yet.
    pub(crate) fn pending_expectations(&self) -> usize {
        self.lines.iter().filter(|(_, line)| matches!(line, Line::Expect(..))).count()
    }
}

impl State {
    /// Runs the lines that are due and returns their errors.
    pub(crate) fn run_due_lines(&mut self) -> Vec<String> {
        let mut wrong = Vec::new();
        while let Some((number, line)) = self.script.lines.front().cloned() {
            let now = self.time();
            let started_at = *self.script.started_at.get_or_insert(now);
            let as_of_now = |state: &State, condition: Condition, text: &str| {
                Condition::parse(text, &state.history.names()).unwrap_or(condition)
            };
            let done = match line {
                Line::Run(span) if now < started_at + span => return wrong,
                Line::Until(condition, text) => {
                    if !self.holds(&as_of_now(self, condition, &text)) {
                        return wrong;
                    }
                    Ok(())
                }
                Line::Expect(condition, text) => {
                    let condition = as_of_now(self, condition, &text);
                    if now < started_at + DEFAULT_TIMEOUT && self.undecided(&condition).is_some() {
                        return wrong;
                    }
                    self.expect(Ok(condition), &text).map_err(|failure| failure.message)
                }
                Line::At(place, _) if place.time().is_some_and(|time| now < time) => return wrong,
                Line::At(_, text) | Line::Act(text) => {
                    self.perform(&text).map(drop).map_err(|failure| failure.message)
                }
                Line::Run(_) | Line::Step(_) | Line::Seek(_) | Line::Show | Line::End => Ok(()),
            };
            wrong.extend(done.err().map(|error| format!("line {number}: {error}")));
            self.script.lines.pop_front();
            self.script.started_at = None;
        }
        wrong
    }
}
