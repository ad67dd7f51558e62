//! Performs a script in one variant, in slices of any size.
//!
//! A line that does not apply, or an expectation that fails, is reported and the run continues, because differences
//! between variants are the point of a comparison.
//!
//! Invariant: the run does not depend on the size of the slices, and its clock never goes back.

use super::cast::{Cast, targets};
use super::{Script, Step};
use crate::history::{self, History, MAX_EVENTS_PER_LINE, Position};
use crate::scenario::moment::ScriptPosition;
use crate::scenario::target::{self, Inapplicable};
use crate::scenario::{Condition, Line};
use crate::world::action;
use crate::world::action::Action;
use crate::world::words::Names;
use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::time::{Span, Time};
use serde::Serialize;

/// The maximum number of events in one run of a comparison.
pub const MAX_RUN_EVENTS: u64 = 200_000_000;
/// `until` waits at least this long, because a large cluster uses up [`MAX_EVENTS_PER_LINE`] in seconds.
const MIN_PATIENCE: Span = Span::secs(300);

/// A script line that could not be executed as written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SkippedLine {
    /// The line number, if it was read from a text.
    pub line: Option<u32>,
    /// The text of the line.
    pub text: String,
    /// The reason.
    pub why: Inapplicable,
}

/// A run on its way through a script.
#[derive(Debug)]
pub struct Runner {
    /// The run so far.
    pub history: History,
    /// The steps. Those that have run have their times.
    pub steps: Vec<Step>,
    /// The lines that have not applied.
    pub skipped: Vec<SkippedLine>,
    max_events: u64,
    /// The index of the step that is not finished.
    next: usize,
    /// Where that step began.
    began: Option<Position>,
    /// The run before the current `until`, to return to if its condition never holds.
    before_wait: Option<Box<History>>,
    /// The roles before the first action of an instant, so that simultaneous faults do not shift each other's targets.
    cast: Option<(Time, Cast)>,
    /// The run is the recorded one, and gives each recorded fault its roles.
    is_original: bool,
}

impl Runner {
    /// Prepares to perform the steps on a run, which may have at most `max_events` events.
    pub fn new(mut history: History, steps: Vec<Step>, max_events: u64) -> Runner {
        history.stay_small();
        Runner {
            history,
            steps,
            skipped: Vec::new(),
            max_events,
            next: 0,
            began: None,
            before_wait: None,
            cast: None,
            is_original: false,
        }
    }

    /// A runner that repeats a script in its own cluster, to find the roles of the nodes in its recorded faults. Its
    /// steps then replace the script's first steps. `None` if every such fault already has roles.
    pub fn for_roles(script: &Script, max_events: u64) -> Option<Runner> {
        let names = Names::default();
        let lacks_roles = |step: &Step| {
            step.recorded_time().is_some() && step.roles.is_empty() && !targets(step, &names).is_empty()
        };
        let last = script.steps.iter().rposition(lacks_roles)?;
        let history = History::new(script.base.clone()).ok()?;
        Some(Runner { is_original: true, ..Runner::new(history, script.steps[..=last].to_vec(), max_events) })
    }

    /// Continues for about `events` events. Returns whether the script has ended.
    ///
    /// # Errors
    /// Fails if the script needs too many events.
    pub fn advance(&mut self, events: u64) -> Result<bool, String> {
        let slice_end = self.history.event().0.saturating_add(events).min(self.max_events);
        while let Some(step) = self.steps.get(self.next).cloned() {
            let began = *self.began.get_or_insert(Position::of(&self.history));
            if !self.perform(&step, began, slice_end)? {
                if self.history.event().0 >= self.max_events {
                    return Err(format!(
                        "this needs more than {} events; use a shorter time",
                        self.max_events
                    ));
                }
                return Ok(false);
            }
            let now = self.history.now();
            self.steps[self.next].start = if step.recorded_time().is_some() { now } else { began.time };
            self.steps[self.next].end = now;
            self.next += 1;
            self.began = None;
        }
        Ok(true)
    }

    /// Continues a step, but not beyond the event `slice_end`. Returns whether it has finished.
    fn perform(&mut self, step: &Step, began: Position, slice_end: u64) -> Result<bool, String> {
        Ok(match &step.line {
            Line::Run(span) => self.run_to(Time(began.time.0.saturating_add(span.0)), slice_end),
            Line::Step(events) if *events > MAX_EVENTS_PER_LINE => {
                let place = step.number.map(|number| format!("line {number}: ")).unwrap_or_default();
                return Err(format!("{place}'step' allows at most {MAX_EVENTS_PER_LINE} events; use 'run'"));
            }
            Line::Step(events) => self.step_to(began.event.0 + events, slice_end),
            Line::Until(condition, text) => {
                self.until(&self.as_of_now(condition, text), text, began, slice_end)
            }
            Line::Expect(condition, text) => {
                if !self.history.holds(&self.as_of_now(condition, text)) {
                    self.skip(&step.text(), Inapplicable::NotNow(format!("'{text}' does not hold")));
                }
                true
            }
            Line::Seek(place) => self.reach(*place, slice_end),
            Line::At(place, _) if !self.reach(*place, slice_end) => false,
            Line::At(_, text) | Line::Act(text) => {
                self.act(text);
                true
            }
            Line::Show | Line::End => true,
        })
    }

    /// Runs the events up to this time, and advances the clock to it. Returns whether it has been reached.
    fn run_to(&mut self, time: Time, slice_end: u64) -> bool {
        let limit = slice_end.saturating_sub(self.history.event().0);
        time < self.history.now() || self.history.run_to(time, limit)
    }

    /// Runs up to this event, or until no event is left. Returns whether that has happened.
    fn step_to(&mut self, event: u64, slice_end: u64) -> bool {
        while self.history.event().0 < event.min(slice_end) {
            if self.history.step().is_none() {
                return true;
            }
        }
        self.history.event().0 >= event
    }

    /// Runs up to a recorded position, unless that is in the past. An event's number means nothing in another variant.
    fn reach(&mut self, place: ScriptPosition, slice_end: u64) -> bool {
        let ScriptPosition::Moment(moment) = place else {
            return self.run_to(place.time().unwrap_or_default(), slice_end);
        };
        if self.history.now() < moment.time && !self.run_to(Time(moment.time.0 - 1), slice_end) {
            return false;
        }
        self.history.wait(moment.time.max(self.history.now()));
        while self.history.moment() < moment && self.history.next_due() == Some(moment.time) {
            self.history.step();
        }
        true
    }

    /// Runs until the condition holds. If it never does, the run returns to where it was. Returns `false` meanwhile.
    fn until(&mut self, condition: &Condition, text: &str, began: Position, slice_end: u64) -> bool {
        while !self.history.holds(condition) {
            let Position { event, time } = Position::of(&self.history);
            let has_waited_enough =
                event.0 - began.event.0 >= MAX_EVENTS_PER_LINE && time.since(began.time) >= MIN_PATIENCE;
            if event.0 >= slice_end && !has_waited_enough {
                return false;
            }
            let before = self.before_wait.get_or_insert_with(|| Box::new(self.history.clone()));
            if has_waited_enough || self.history.step().is_none() {
                core::mem::swap(&mut self.history, &mut **before);
                self.skip(
                    &format!("until {text}"),
                    Inapplicable::NotNow(format!("'{text}' never became true")),
                );
                break;
            }
        }
        self.before_wait = None;
        true
    }

    /// Reparses a condition, because it may name a topic that the script has created.
    fn as_of_now(&self, condition: &Condition, text: &str) -> Condition {
        Condition::parse(text, &self.history.names()).unwrap_or_else(|_| condition.clone())
    }

    /// Performs the current step's action on each node that it means here.
    fn act(&mut self, text: &str) {
        let aimed = self.aim(text).map_err(Inapplicable::NotNow);
        match aimed.and_then(|line| target::resolve(&line, self.history.sim(), &self.history.names())) {
            Ok(lines) => {
                // A message has another number in each variant, but its description can still fit one.
                let has_description = text.contains(" sent ");
                for line in lines {
                    if let Err(why) = self.apply(&line, has_description) {
                        self.skip(if has_description { text } else { &line }, why);
                    }
                }
            }
            Err(why) => self.skip(text, why),
        }
    }

    /// The current step's action, on the nodes that have its roles in this run.
    fn aim(&mut self, text: &str) -> Result<String, String> {
        let step = &self.steps[self.next];
        let recorded_time = if self.is_original { step.recorded_time() } else { None };
        let needs_roles = recorded_time.is_some() && !targets(step, &self.history.names()).is_empty();
        if step.roles.is_empty() && !needs_roles {
            return Ok(text.to_string());
        }
        let history = &self.history;
        self.cast.take_if(|(time, _)| *time != history.now());
        let (_, cast) = self
            .cast
            .get_or_insert_with(|| (history.now(), Cast::of(history.sim(), history.interventions())));
        if step.roles.is_empty() {
            let rest = &mut self.steps[self.next..];
            let count = rest.iter().take_while(|step| step.recorded_time() == recorded_time).count();
            cast.assign(&mut rest[..count], None);
        }
        cast.aim(text, &self.steps[self.next].roles)
    }

    /// Applies the actions of a line that names its nodes. It succeeds if any of them does, as when a link was
    /// already cut in one direction.
    fn apply(&mut self, line: &str, has_description: bool) -> Result<(), Inapplicable> {
        // A recording has a line for each half of a combined node, and repeats even what had no effect.
        let actions = match self.steps[self.next].line {
            Line::At(..) => action::parse(line, &self.history.names(), NodeId::controller(1)),
            _ => history::read(&self.history, line),
        };
        let actions = actions.map_err(Inapplicable::NotNow)?.into_iter();
        let results: Vec<_> = actions.map(|action| self.apply_action(action, has_description)).collect();
        results.into_iter().reduce(Result::or).unwrap_or(Ok(()))
    }

    fn apply_action(&mut self, action: Action, has_description: bool) -> Result<(), Inapplicable> {
        let action = if has_description { action } else { target::here(action, self.history.sim().world())? };
        while self.history.sim().must_wait(action) && self.history.step().is_some() {}
        let done = self.history.act(self.history.now(), action);
        done.map(drop).map_err(|refusal| Inapplicable::NotNow(refusal.to_string()))
    }

    fn skip(&mut self, text: &str, why: Inapplicable) {
        self.skipped.push(SkippedLine { line: self.steps[self.next].number, text: text.to_string(), why });
    }
}
