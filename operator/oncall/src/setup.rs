//! Plays what happened before the alert.

use crate::incident::{Incident, fill};
use crate::logs::clock;
use crate::shift::Shift;
use kraftscope_core::config::Semantics;
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::scenario::{self, Line, genesis};
use kraftscope_core::world::limits::{CLIENT_ID, parse_setting};
use kraftscope_tutorials::LessonError;
use kraftscope_tutorials::incidents::INCIDENT_SEEDS;

/// The number of events that an `until` line may take.
const MAX_WAIT_EVENTS: u32 = 300_000;

/// Creates the incident's cluster.
pub(crate) fn cluster(incident: &Incident) -> Result<History, LessonError> {
    let lines: Vec<(u32, &str)> =
        incident.genesis.iter().map(|(number, line)| (*number, line.as_str())).collect();
    let mut genesis =
        genesis::parse(&lines).map_err(|error| LessonError { line: error.line, message: error.message })?;
    genesis.seed = incident.seed;
    if incident.seed < INCIDENT_SEEDS.start.into() {
        genesis.settings.set_semantics(Semantics::V0_1);
    }
    // The instances of an application share its name as their client id, and so its quotas.
    let clients: Vec<NodeId> = genesis.producer_ids().chain(genesis.consumer_ids()).collect();
    for app in &incident.apps {
        for &node in app.nodes.iter().filter(|node| clients.contains(node)) {
            let (key, value) = parse_setting(node.kind(), CLIENT_ID, &app.name)
                .map_err(|message| LessonError { line: 1, message })?;
            genesis.nodes.set(node, key, value);
        }
    }
    let mut history = History::new(genesis).map_err(|error| LessonError { line: 1, message: error.0 })?;
    history.stay_small();
    Ok(history)
}

impl Shift {
    /// Runs a line of the `scenario` block: a script line, or `dashboard`, `mark NAME`, `let NAME VALUE` or
    /// `log NAME TEXT`.
    pub(crate) fn set_up(&mut self, line: &str) -> Result<(), String> {
        let line = fill(line, &self.variables);
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["dashboard"] => self.begin_sampling(),
            ["mark", name] => {
                self.marks.push((name.to_owned(), self.history.event(), self.now));
                self.variables.push((name.to_owned(), clock(self.now)));
            }
            ["let", name, ref what @ ..] => {
                let what = what.join(" ");
                let value = scenario::value(&what, &self.names, self.history.sim())?;
                self.variables
                    .push((name.to_owned(), value.ok_or_else(|| format!("'{what}' has no value yet"))?));
            }
            ["log", name, ref text @ ..] => {
                if self.log_sources().iter().all(|source| source != name) {
                    return Err(format!(
                        "there is no log '{name}'; the logs are {}",
                        self.log_sources().join(", ")
                    ));
                }
                self.logs.write(name, self.now, &text.join(" "));
            }
            ["repeat", count, ref rest @ ..] => {
                let count: u16 = kraftscope_core::world::words::number(count)?;
                let rest = rest.join(" ");
                (0..count).try_for_each(|_| rest.split(", ").try_for_each(|line| self.script(line)))?;
            }
            _ => self.script(&line)?,
        }
        Ok(())
    }

    /// Runs a line of the scenario language.
    pub(crate) fn script(&mut self, line: &str) -> Result<(), String> {
        match Line::parse(line, &self.names)? {
            Line::Run(span) if span <= self.incident.limit => self.pass(span),
            Line::Run(_) => return Err(format!("'{line}' is longer than the incident; use a shorter time")),
            Line::Until(condition, text) => {
                let mut left = MAX_WAIT_EVENTS;
                while !self.history.holds(&condition) {
                    let due = if left > 0 { self.history.next_due() } else { None };
                    self.run_one(due.ok_or_else(|| format!("'{text}' did not become true"))?);
                    left -= 1;
                }
            }
            Line::Expect(condition, text) if !self.history.holds(&condition) => {
                return Err(format!("'{text}' does not hold: {}", condition.found(self.history.sim())));
            }
            Line::Expect(..) => {}
            _ => {
                for action in kraftscope_core::history::read(&self.history, line)? {
                    while self.history.sim().must_wait_for_client(action) && self.run_one(self.now) {}
                    self.act(action)?;
                }
            }
        }
        Ok(())
    }
}
