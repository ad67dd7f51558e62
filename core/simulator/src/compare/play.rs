//! Runs a script on a measured cluster without keeping its history, so it can be larger than the page can show.
//!
//! Lines that do not apply in a mode are skipped and reported. A failed expectation is reported and the run continues,
//! because differences between modes are the point of the comparison.

use super::{Summary, Variant};
use crate::account::{Account, LedgerTracker, Phase};
use crate::history::{History, Position, Retention};
use crate::scenario::target::{self, Inapplicable};
use crate::scenario::{Condition, Line, Scenario, actions};
use crate::sim::Sim;
use crate::world::action::Action;
use crate::world::step::Step;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, StepId};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Time;
use serde::Serialize;

#[allow(deprecated)]
pub use crate::deprecated::compare::Outcome;

/// A script line that could not be executed as written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Unmet {
    /// The line number.
    pub line: u32,
    /// The text of the line.
    pub text: String,
    /// The reason.
    pub why: Inapplicable,
}

/// The result of running a script in one variant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct VariantResult {
    /// The name of the variant.
    pub variant: String,
    /// The figures at the end.
    pub summary: Summary,
    /// The skipped lines and the reasons.
    pub unmet: Vec<Unmet>,
    /// Virtual time at the end.
    pub end: Time,
    /// The number of events in the run.
    pub events: u64,
}

/// Runs the script in a variant, for at most `max_events` events.
///
/// # Errors
/// Fails if the variant is invalid for this cluster or the script needs more events.
pub fn play(scenario: &Scenario, variant: &Variant, max_events: u64) -> Result<VariantResult, String> {
    run(scenario, variant, max_events).map(|(outcome, _)| outcome)
}

/// Like [`play()`], and also returns the phases of the longest wait. For those, it repeats the run with a history.
///
/// # Errors
/// The same as for [`play()`].
pub fn play_with_phases(
    scenario: &Scenario,
    variant: &Variant,
    max_events: u64,
) -> Result<(VariantResult, Vec<Phase>), String> {
    let (outcome, actions) = run(scenario, variant, max_events)?;
    let mut history = History::new(variant.of(&scenario.genesis)?).map_err(|error| error.0)?;
    history.set_retention(Retention::Changes);
    for (before, action) in actions {
        history.seek(before.event);
        history.act(before.time, action).map_err(|refusal| refusal.to_string())?;
    }
    history.seek(StepId(outcome.events));
    history.wait(outcome.end);
    // A write that only waits for the cluster's first election says nothing about a later fault.
    let fault = history.interventions().iter().find(|done| done.action.is_fault());
    let start = fault.map(|done| Position { event: StepId(done.event.0 - 1), time: done.time });
    let slowest = Account::new(&history, start.unwrap_or_default()).slowest_write();
    Ok((outcome, slowest.map(|wait| wait.phases).unwrap_or_default()))
}

/// The actions of a run, each with the position before it.
type Actions = Vec<(Position, Action)>;

fn run(scenario: &Scenario, variant: &Variant, max_events: u64) -> Result<(VariantResult, Actions), String> {
    let genesis = variant.of(&scenario.genesis)?;
    let mut sim = Sim::new(genesis).map_err(|error| error.0)?;
    sim.measure();
    let tracker = LedgerTracker::new(&sim);
    let mut player =
        Player { sim, tracker, step: Step::default(), unmet: Vec::new(), actions: Vec::new(), max_events };
    for (number, line) in &scenario.lines {
        player.line(*number, line)?;
    }
    let ledger = player.tracker.finish(&player.sim, Position::default());
    let outcome = VariantResult {
        variant: variant.name(&scenario.genesis),
        summary: Summary::with_ledger(&player.sim, &ledger).expect("the run is measured"),
        unmet: player.unmet,
        end: player.sim.now(),
        events: player.sim.event().0,
    };
    Ok((outcome, player.actions))
}

struct Player {
    sim: Sim,
    tracker: LedgerTracker,
    step: Step,
    unmet: Vec<Unmet>,
    actions: Actions,
    max_events: u64,
}

impl Player {
    fn line(&mut self, number: u32, line: &Line) -> Result<(), String> {
        match line {
            Line::Run(span) => self.run_to(Time(self.sim.now().0.saturating_add(span.0)))?,
            Line::Step(events) => {
                for _ in 0..*events {
                    self.forward()?;
                }
            }
            Line::Until(condition, text) => self.until(number, condition, text)?,
            Line::Expect(condition, text) => {
                if !condition.holds(&self.sim, self.notes()) {
                    self.leave(number, text, Inapplicable::NotNow(format!("'{text}' does not hold")));
                }
            }
            Line::Act(text) => self.act(number, text)?,
            // An exact line's position within its instant is specific to the recorded run, so only its time is used.
            Line::At(place, text) => {
                self.run_to(place.time().unwrap_or(self.sim.now()))?;
                self.act(number, text)?;
            }
            // Without a history there is no way back, so only a later time has an effect.
            Line::Seek(place) => self.run_to(place.time().unwrap_or_default())?,
            Line::Show | Line::End => {}
        }
        Ok(())
    }

    fn notes(&self) -> impl Iterator<Item = &Note> + Clone {
        self.step.notes.iter()
    }

    fn leave(&mut self, line: u32, text: &str, why: Inapplicable) {
        self.unmet.push(Unmet { line, text: text.to_string(), why });
    }

    fn forward(&mut self) -> Result<bool, String> {
        if self.sim.event().0 >= self.max_events {
            return Err(format!("this needs more than {} events; use a shorter time", self.max_events));
        }
        let has_stepped = self.sim.step_into(&mut self.step);
        if has_stepped {
            self.tracker.observe(&self.sim, &self.step);
        }
        Ok(has_stepped)
    }

    /// Runs all events up to this time, and advances the clock to it.
    fn run_to(&mut self, until: Time) -> Result<(), String> {
        while self.sim.next_due().is_some_and(|due| due <= until) {
            if !self.forward()? {
                break;
            }
        }
        self.sim.wait(until);
        Ok(())
    }

    /// Runs until the condition holds, and reports it if it never does in this variant.
    fn until(&mut self, line: u32, condition: &Condition, text: &str) -> Result<(), String> {
        /// One hour, which is longer than anything a script waits for.
        const MAX_WAIT: u64 = 3_600_000_000;
        let end = Time(self.sim.now().0.saturating_add(MAX_WAIT));
        while !condition.holds(&self.sim, self.notes()) {
            let over = self.sim.now() >= end || self.sim.event().0 >= self.max_events;
            if over || !self.forward()? {
                self.leave(line, text, Inapplicable::NotNow(format!("'{text}' never became true")));
                break;
            }
        }
        Ok(())
    }

    fn act(&mut self, line: u32, text: &str) -> Result<(), String> {
        let names = self.sim.world().names();
        let texts = match target::resolve(text, &self.sim, &names) {
            Ok(texts) => texts,
            Err(why) => {
                self.leave(line, text, why);
                return Ok(());
            }
        };
        let controller = self.sim.world().active_controller().unwrap_or(NodeId::controller(1));
        for concrete in texts {
            for action in actions::parse(&concrete, &names, controller)? {
                while self.sim.must_wait(action) && self.forward()? {}
                let done = target::here(action, self.sim.world()).and_then(|action| {
                    let event = self.sim.event();
                    let mut step = core::mem::take(&mut self.step);
                    let done = self.sim.apply_into(action, &mut step);
                    self.step = step;
                    if done.is_ok() {
                        self.tracker.observe(&self.sim, &self.step);
                        self.actions.push((Position { event, time: self.sim.now() }, action));
                    }
                    done.map_err(|refusal| Inapplicable::NotNow(refusal.to_string()))
                });
                if let Err(why) = done {
                    self.leave(line, &concrete, why);
                }
            }
        }
        Ok(())
    }
}
