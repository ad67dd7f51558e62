//! The commands that control a live cluster: pause, resume, change the pace, step, inspect, wait, or perform any action.

use crate::cluster::{Cluster, State};
use crate::fault::selector;
use crate::reply::{Expectations, Failure, FailureKind, Output, Reply};
use crate::wait::{self, Wait};
use kraftscope_core::explain;
use kraftscope_core::scenario::{Condition, parts, value};
use kraftscope_core::time::Span;
use kraftscope_core::world::words;
use std::str::FromStr;

/// The timeout of a `wait` that does not specify one, and of an `expect` that is undecided.
pub(crate) const DEFAULT_TIMEOUT: Span = Span::secs(30);
/// The maximum number of events that one step processes while looking for a match.
const MAX_STEP_EVENTS: u32 = 100_000;

/// The kind of event at which a step stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Event,
    Message,
    Notable,
}

/// A parsed control command.
#[derive(Clone, Debug, PartialEq)]
enum ControlCommand<'a> {
    Nothing,
    Hold,
    Go,
    Pace(f64),
    Step(Step),
    Until(&'a str),
    Show(&'a str),
    Get(&'a str),
    Clients,
    Expect(&'a str),
    Wait(&'a str, Span),
    Run(Span),
    Do(&'a str),
}

/// The state that commands keep between lines.
#[derive(Debug, Default)]
pub(crate) struct ControlState {
    /// The cluster pauses as soon as this condition is true.
    until: Option<String>,
    pub(crate) waits: Vec<Wait>,
    /// The number of the first note that `show notes` has not printed.
    next_note: u64,
    failed_expectations: usize,
    /// The typed expectations that are waiting to be decided.
    pub(crate) undecided_expectations: usize,
}

fn uncomment(line: &str) -> &str {
    line.split('#').next().unwrap_or_default().trim()
}

/// Parses a control command.
fn read(line: &str) -> Result<ControlCommand<'_>, String> {
    let line = uncomment(line);
    let (verb, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    Ok(match (verb, rest.trim()) {
        ("", _) => ControlCommand::Nothing,
        ("hold", "") => ControlCommand::Hold,
        ("go", "") => ControlCommand::Go,
        ("clients", "") => ControlCommand::Clients,
        ("hold" | "go" | "clients", _) => return Err(format!("'{verb}' takes no arguments")),
        ("pace", pace) => {
            let known = f64::from_str(pace).ok().filter(|pace| (1e-6..=1.0).contains(pace));
            ControlCommand::Pace(
                known
                    .ok_or("the pace must be between 0.000001 and 1 (real time), for example 'pace 0.01'")?,
            )
        }
        ("step", "") => ControlCommand::Step(Step::Event),
        ("step", "message") => ControlCommand::Step(Step::Message),
        ("step", "notable") => ControlCommand::Step(Step::Notable),
        ("step", _) => return Err("expected 'step', 'step message' or 'step notable'".into()),
        ("until", condition) => ControlCommand::Until(condition),
        ("show", what) => ControlCommand::Show(what),
        ("get", what) => ControlCommand::Get(what),
        ("expect", condition) => ControlCommand::Expect(condition),
        ("wait", rest) if words::span(rest).is_ok() => {
            return Err(format!("'wait' needs a condition; to let time pass, use 'run {rest}'"));
        }
        ("wait", rest) => match rest.rsplit_once(" within ") {
            Some((condition, timeout)) => {
                ControlCommand::Wait(condition.trim(), words::span(timeout.trim())?)
            }
            None => ControlCommand::Wait(rest, DEFAULT_TIMEOUT),
        },
        ("run", span) => ControlCommand::Run(words::span(span)?),
        _ => ControlCommand::Do(line),
    })
}

/// Executes one line. Only `wait`, `run` and `expect` block, and they do not hold the cluster's lock meanwhile.
pub(crate) fn execute(cluster: &Cluster, line: &str) -> Result<Reply, Failure> {
    let typed = uncomment(line);
    let folded = words::fold_line(typed);
    let command = match read(&folded)? {
        // An action may name a client by its bare ID, which must not be folded.
        ControlCommand::Do(_) => ControlCommand::Do(typed),
        command => command,
    };
    let reply = cluster.with(|state| state.execute(&command))?;
    match command {
        ControlCommand::Wait(condition, timeout) => wait::for_condition(cluster, condition, timeout),
        ControlCommand::Run(span) => wait::for_span(cluster, span),
        ControlCommand::Expect(condition) => wait::for_decision(cluster, condition, DEFAULT_TIMEOUT),
        _ => Ok(reply),
    }
}

impl State {
    /// Executes the part of a command that takes no time.
    fn execute(&mut self, command: &ControlCommand<'_>) -> Result<Reply, Failure> {
        if self.over {
            return Err(Failure::ended());
        }
        let mut output = Output::None;
        match *command {
            ControlCommand::Nothing | ControlCommand::Wait(..) | ControlCommand::Run(_) => {}
            ControlCommand::Expect(_) => self.control.undecided_expectations += 1,
            ControlCommand::Hold => self.hold(true),
            ControlCommand::Go => self.hold(false),
            ControlCommand::Pace(pace) => self.clock.run_at(pace, self.time()),
            ControlCommand::Step(step) => self.step(step),
            ControlCommand::Until(text) => {
                Condition::parse(text, &self.history.names())?;
                self.control.until = Some(text.into());
                self.hold(false);
            }
            ControlCommand::Show(what) => {
                let text = parts::show(&self.history, what, &mut self.control.next_note)?;
                output = Output::Lines(text.lines().map(String::from).collect());
            }
            ControlCommand::Get(what) => {
                let found = value(what, &self.history.names(), self.history.sim())?;
                let is_undecided = what == "lost" && self.undecided_loss().is_some();
                output = Output::Value(if is_undecided { None } else { found });
            }
            ControlCommand::Clients => {
                let clients = self.client_slots.clients();
                output =
                    Output::Lines(clients.map(|(node, id)| format!("{node} {}", selector(id))).collect());
            }
            ControlCommand::Do(line) => return self.perform(line),
        }
        Ok(self.reply(output))
    }

    /// A reply at the current time.
    pub(crate) fn reply(&self, output: Output) -> Reply {
        Reply { time: self.time(), output, warnings: Vec::new() }
    }

    /// Checks an expectation. An invalid or undecided one also counts as failed, so that no test passes by mistake.
    pub(crate) fn expect(&mut self, condition: Result<Condition, String>, text: &str) -> Result<(), Failure> {
        let failure = match condition {
            Ok(condition) if let Some(why) = self.undecided(&condition) => {
                let remedy =
                    if self.clock.is_held() { "; the cluster is paused: resume it with 'go'" } else { "" };
                let message = format!("expectation '{text}' is undecided: {why}{remedy}");
                Failure { kind: FailureKind::Expectation, message }
            }
            Ok(condition) if self.history.holds(&condition) => return Ok(()),
            Ok(_) => {
                let message = format!("expectation '{text}' failed{}", self.actual_values(text));
                Failure { kind: FailureKind::Expectation, message }
            }
            Err(error) => error.into(),
        };
        self.control.failed_expectations += 1;
        Err(failure)
    }

    /// The end of the message for a condition that does not hold, such as `: it is broker-2`. It may be empty.
    pub(crate) fn actual_values(&self, text: &str) -> String {
        let found = self.history.mismatch(text);
        if self.history.sim().checker().is_none() && text.contains("lost ") {
            return found + ": lost records are not counted; remove 'checks off' from the scenario";
        }
        found
    }

    pub(crate) fn expectations(&self) -> Expectations {
        let pending = self.script.pending_expectations() + self.control.undecided_expectations;
        Expectations { failed: self.control.failed_expectations, pending }
    }

    /// Pauses or resumes the cluster.
    fn hold(&mut self, is_held: bool) {
        self.clock.hold(is_held, self.time());
        if is_held {
            self.control.until = None;
        }
    }

    fn step(&mut self, step: Step) {
        self.hold(true);
        for _ in 0..MAX_STEP_EVENTS {
            if self.history.step().is_none() {
                break;
            }
            self.deliver_responses();
            self.check_waits();
            let event = self.history.event();
            let is_there = match step {
                Step::Event => true,
                Step::Message => self.history.step_log(event).is_some_and(|log| log.delivered.is_some()),
                Step::Notable => self.history.notes_of(event).any(explain::is_notable),
            };
            if is_there {
                break;
            }
        }
        self.clock.set(self.history.now());
    }

    /// Ends the waits whose conditions are true, and pauses the cluster if the `until` condition is true.
    pub(crate) fn check_conditions(&mut self) {
        self.check_waits();
        let Some(text) = &self.control.until else { return };
        let condition = Condition::parse(text, &self.history.names());
        // Parsing fails if the condition refers to a deleted topic.
        if condition.is_ok_and(|condition| self.holds(&condition)) {
            self.control.until = None;
            self.clock.hold(true, self.history.now());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_other_than_clock_commands_are_actions() {
        assert_eq!(read("hold"), Ok(ControlCommand::Hold));
        assert_eq!(read("pace 0.01"), Ok(ControlCommand::Pace(0.01)));
        assert_eq!(read("step notable"), Ok(ControlCommand::Step(Step::Notable)));
        assert_eq!(read("until leader orders-0 = none"), Ok(ControlCommand::Until("leader orders-0 = none")));
        assert_eq!(read("pause broker-2 40s"), Ok(ControlCommand::Do("pause broker-2 40s")));
        assert!(read("pace 0").is_err() && read("pace -1").is_err() && read("pace NaN").is_err());
        assert!(read("step 5").is_err());
        assert_eq!(read("  # a comment"), Ok(ControlCommand::Nothing));
        assert_eq!(read("wait ready # soon"), Ok(ControlCommand::Wait("ready", DEFAULT_TIMEOUT)));
        assert_eq!(read("wait\tlost = 0 within 2s"), Ok(ControlCommand::Wait("lost = 0", Span::secs(2))));
    }
}
