//! The script of a comparison: a cluster and a timed list of actions.

use crate::run::session::Session;
use kraftscope_core::account::HORIZON;
use kraftscope_core::history::{Intervention, Replay};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::scenario::words::show_span;
use kraftscope_core::scenario::{Line, Scenario};
use kraftscope_core::sim::action::Action;
use kraftscope_core::sim::genesis::Genesis;
use kraftscope_core::time::{Span, Time};

/// The built-in scripts, by name.
pub const SCRIPTS: &[(&str, &str)] = &[
    ("leader-crash", include_str!("../../../../compare/page/leader-crash.txt")),
    ("controller-crash", include_str!("../../../../compare/page/controller-crash.txt")),
    ("both-crash", include_str!("../../../../compare/page/both-crash.txt")),
    ("follower-crash", include_str!("../../../../compare/page/follower-crash.txt")),
    ("follower-slow", include_str!("../../../../compare/page/follower-slow.txt")),
    ("majority-lost", include_str!("../../../../compare/page/majority-lost.txt")),
    ("metadata-majority-lost", include_str!("../../../../compare/page/metadata-majority-lost.txt")),
    ("leader-freeze", include_str!("../../../../compare/page/leader-freeze.txt")),
    ("controller-cut", include_str!("../../../../compare/page/controller-cut.txt")),
    ("leader-shutdown", include_str!("../../../../compare/page/leader-shutdown.txt")),
    ("kip-101", include_str!("../../../../compare/kip-101.txt")),
];

/// The maximum number of partitions per topic that the page can show.
const MAX_PARTITIONS: u16 = 3;
/// The shortest interval between a producer's records that a viewer can follow.
const MIN_INTERVAL: Span = Span::millis(400);

/// A step of a script. Its times are known once it has run.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// The time at which the step starts.
    pub at: Time,
    /// The time at which the step ends.
    pub then: Time,
    /// The delay after the previous step.
    pub after: Span,
    /// The scenario line: an action or `until …`.
    pub line: String,
    /// Its number in the text that it was read from.
    pub number: Option<u32>,
}

impl Step {
    /// Whether it does more than wait or send records.
    fn is_disturbance(&self) -> bool {
        !self.line.starts_with("until ") && !self.line.starts_with("send ")
    }
}

/// A cluster and the actions performed on it.
#[derive(Clone, Debug, PartialEq)]
pub struct Script {
    /// The initial cluster.
    pub base: Genesis,
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// How long the run continues after the last step.
    pub rest: Span,
}

/// The text of the script with this name.
pub fn find(name: &str) -> Option<&'static str> {
    SCRIPTS.iter().find(|(known, _)| *known == name).map(|(_, text)| *text)
}

/// The active controller, if this action takes it out and no other action has to find the same node.
fn faulted_controller(session: &Session, done: &Intervention) -> Option<NodeId> {
    let (Action::Crash(node, _) | Action::Pause(node) | Action::Isolate(node)) = done.action else {
        return None;
    };
    let mut later = session.interventions().iter().filter(|other| other.event > done.event);
    if node.kind() != NodeKind::Controller || later.any(|other| other.action.nodes().contains(&node)) {
        return None;
    }
    let sim = Replay::before(session.history(), done.event).into_sim();
    sim.view(0).controllers.iter().any(|it| it.id == node && it.active && it.broker.is_none()).then_some(node)
}

impl Script {
    /// Builds a script from the displayed run's cluster and its actions up to the cursor.
    pub fn of_run(session: &Session) -> Script {
        let mut script = Script::of_actions(session, session.now());
        // Another mode has other nodes, so a fault of the active controller goes to whichever node has that role.
        for done in session.interventions() {
            let Some(node) = faulted_controller(session, done) else { continue };
            let line = session.line(&done.action);
            if let Some(step) = script.steps.iter_mut().find(|step| step.at == done.time && step.line == line)
            {
                step.line = line.replace(&node.to_string(), "controller");
            }
        }
        if script.steps.is_empty() {
            script.add(session.now(), "until ready");
        }
        script.add_write();
        script
    }

    /// The same with the actions up to `until`.
    pub(crate) fn of_actions(session: &Session, until: Time) -> Script {
        let mut before = Time::ZERO;
        let mut steps = Vec::new();
        for done in session.interventions().iter().filter(|done| done.time <= until) {
            let in_one_run = matches!(
                done.action,
                Action::Deliver(_) | Action::Drop(_) | Action::Duplicate(_) | Action::Delay(..)
            );
            if !in_one_run {
                let after = done.time.since(before);
                before = done.time;
                steps.push(Step {
                    at: done.time,
                    then: done.time,
                    after,
                    line: session.line(&done.action),
                    number: None,
                });
            }
        }
        Script { base: session.genesis().clone(), steps, rest: HORIZON }
    }

    /// Parses a script, reducing the partition count and the record rate to what the page can show.
    pub fn of_text(text: &str) -> Result<Script, String> {
        let scenario = Scenario::parse(text).map_err(|error| error.to_string())?;
        let mut base = scenario.genesis;
        base.checks = true;
        for topic in &mut base.topics {
            topic.partitions = topic.partitions.min(MAX_PARTITIONS);
        }
        for producer in base.producers.iter_mut().filter(|producer| producer.interval != Span::ZERO) {
            producer.interval = producer.interval.max(MIN_INTERVAL);
        }
        let mut steps = Vec::new();
        let mut after = Span::ZERO;
        for (number, line) in scenario.lines {
            let line = match line {
                Line::Run(span) => {
                    after = after + span;
                    continue;
                }
                Line::Until(_, text) => format!("until {text}"),
                Line::Act(text) => text,
                Line::At(..) | Line::Step(_) | Line::Expect(..) | Line::Seek(_) | Line::Show | Line::End => {
                    continue;
                }
            };
            steps.push(Step { at: Time::ZERO, then: Time::ZERO, after, line, number: Some(number) });
            after = Span::ZERO;
        }
        Ok(Script { base, steps, rest: after })
    }

    /// The time at which the script ends.
    pub fn end(&self) -> Time {
        self.steps.last().map_or(Time::ZERO, |step| step.then) + self.rest
    }

    /// Adds a step at `at` and discards all later steps.
    pub fn add(&mut self, at: Time, line: &str) {
        self.steps.retain(|step| step.at <= at);
        let before = self.steps.last().map_or(Time::ZERO, |step| step.then);
        self.steps.push(Step { at, then: at, after: at.since(before), line: line.to_owned(), number: None });
        self.rest = HORIZON;
    }

    /// Sends a record after a final disturbance, if the first producer would otherwise be idle.
    pub fn add_write(&mut self) -> Option<()> {
        let last = self.steps.last().filter(|step| step.is_disturbance())?;
        let producer = self.base.producers.first().filter(|it| it.interval == Span::ZERO)?;
        let line = format!("send producer-1 {}-0", producer.topics.first()?);
        let write = Step { at: last.then, then: last.then, after: Span::ZERO, line, number: None };
        self.steps.push(write);
        Some(())
    }

    /// Keeps only the steps before the first disturbance.
    pub fn remove_disturbances(&mut self) {
        let count = self.steps.iter().take_while(|step| !step.is_disturbance()).count();
        self.steps.truncate(count);
    }

    /// Removes the last disturbance at or before `now`, and all steps after it. Returns its time.
    pub fn remove_last(&mut self, now: Time) -> Option<Time> {
        let place = self.steps.iter().rposition(|step| step.at <= now && step.is_disturbance())?;
        let at = self.steps[place].at;
        self.steps.truncate(place);
        self.rest = HORIZON;
        Some(at)
    }

    /// The scenario lines that follow the genesis.
    pub fn lines(&self) -> String {
        let mut text = String::new();
        for step in &self.steps {
            if step.after != Span::ZERO {
                text.push_str(&format!("run {}\n", show_span(step.after)));
            }
            text.push_str(&step.line);
            text.push('\n');
        }
        text + &format!("run {}\n", show_span(self.rest))
    }
}
