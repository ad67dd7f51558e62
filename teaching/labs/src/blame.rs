//! Replays a counterexample to find the call that went wrong, and the historical mistake that the rule repeats.

use crate::attack::{Failure, failure_at_cursor};
use crate::lab::Lab;
use kraftscope_core::history::{History, write};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::rule::{Point, Program, RuleCall};
use kraftscope_core::time::Time;

#[derive(Clone, Debug)]
pub(crate) struct TimedCall {
    pub(crate) event: StepId,
    pub(crate) time: Time,
    pub(crate) node: Option<NodeId>,
    pub(crate) call: RuleCall,
}

/// A run up to its first harm or evaluation error, or else to its end.
#[derive(Debug)]
pub(crate) struct Replay {
    pub(crate) text: String,
    pub(crate) end: StepId,
    pub(crate) failure: Option<Failure>,
    calls: Vec<TimedCall>,
}

/// What the node does with the rule's answer.
fn effect(call: &RuleCall) -> Option<u64> {
    call.answer.as_ref().ok().map(|answer| call.effect(answer))
}

/// What the node would do with another rule's answer.
fn effect_of(other: &Program, call: &RuleCall) -> Option<u64> {
    other.evaluate(&call.inputs).ok().map(|answer| call.effect(&answer))
}

impl Replay {
    pub(crate) fn of(lab: Lab, text: &str) -> Result<Replay, String> {
        let mut history = History::from_text(text).map_err(|error| error.to_string())?;
        let last = history.event();
        let mut moment = history.moment();
        let mut calls = Vec::new();
        let mut failure = None;
        history.seek(StepId(0));
        while failure.is_none() && history.event() < last && history.step().is_some() {
            let event = history.event();
            let time = history.now();
            let node = history.step_log(event).and_then(|step| step.node);
            calls.extend(history.rule_calls().iter().map(|call| TimedCall {
                event,
                time,
                node,
                call: call.clone(),
            }));
            failure = failure_at_cursor(&history, lab);
        }
        if failure.is_some() {
            moment = history.moment();
        }
        let end = history.event();
        let done = history.interventions().iter().filter(|done| done.event <= end);
        Ok(Replay { text: write(history.genesis(), &history.names(), done, moment), end, failure, calls })
    }

    /// The call that failed to evaluate, or else the last one in which the rule and Kafka's disagree. If the rule
    /// repeated that answer, this is the first time that it gave it.
    pub(crate) fn culprit(&self, lab: Lab) -> Option<&TimedCall> {
        if let Some(failed) = self.calls.iter().find(|call| call.call.answer.is_err()) {
            return Some(failed);
        }
        let kafka = Program::parse(lab.point, lab.value("solution")).ok()?;
        let effects = |timed: &TimedCall| (effect(&timed.call), effect_of(&kafka, &timed.call));
        let mut wrong: Vec<&TimedCall> =
            self.calls.iter().filter(|call| effects(call).0 != effects(call).1).collect();
        // Except where both directions are unsafe, harm comes from a bold answer and a stall from a timid one.
        let is_suspect = |timed: &&TimedCall| (effects(timed).0 > effects(timed).1) == self.failure.is_some();
        if !matches!(lab.point, Point::Truncation | Point::Duplicate) && wrong.iter().any(is_suspect) {
            wrong.retain(is_suspect);
        }
        let last = *wrong.last()?;
        let repeats = |timed: &&TimedCall| {
            let is_same_question = self.failure.is_none() || timed.call.inputs == last.call.inputs;
            timed.node == last.node && effects(timed) == effects(last) && is_same_question
        };
        wrong.into_iter().rev().take_while(repeats).last()
    }
}

/// The keys and rules of Kafka's historical mistakes that have given the same answers as the student's rule so far.
#[derive(Debug)]
pub(crate) struct Suspects(Vec<(&'static str, Program)>);

impl Suspects {
    /// The mistakes in the lab's lines that start with `kind`.
    pub(crate) fn of(lab: Lab, kind: &'static str) -> Suspects {
        let parse = |line: &'static str| {
            let (key, source) = line.split_once(' ')?;
            Some((key, Program::parse(lab.point, source).ok()?))
        };
        Suspects(lab.values(kind).filter_map(parse).collect())
    }

    pub(crate) fn narrow(&mut self, calls: &[RuleCall]) {
        self.0.retain(|(_, mistake)| calls.iter().all(|call| effect(call) == effect_of(mistake, call)));
    }

    pub(crate) fn first(&self) -> Option<&'static str> {
        self.0.first().map(|(key, _)| *key)
    }
}
