//! What a front end shows: the list entry, the operator's screen and the debrief. Prose is HTML with its text escaped.

use crate::builtin;
use crate::damage::{Breakdown, Damage, Harm, Tally};
use crate::incident::{Incident, fill};
use crate::logs::clock;
use crate::metrics::METRICS;
use crate::metrics::name_of;
use crate::shift::{Entry, HOLD, IncidentResult, Shift};
use kraftscope_core::time::{Span, Time};
use kraftscope_tutorials::incidents::ReplayedShift;
use kraftscope_tutorials::{html, read_prose};
use kraftscope_words::Lang;
use serde::Serialize;

/// An incident in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Summary {
    /// The title.
    pub title: String,
    /// The difficulty, from 1 to 3.
    pub level: u32,
    /// The time limit in minutes.
    pub minutes: u64,
}

/// Everything that the operator can see without a command. Times are seconds since midnight.
#[derive(Clone, Debug, Serialize)]
#[allow(missing_docs, reason = "the fields are named after the parts of the screen")]
pub struct Screen {
    pub title: String,
    pub brief: String,
    pub alert: String,
    /// The name of the chart whose metric fired the alert.
    pub alert_metric: String,
    pub alerted: u64,
    pub now: u64,
    pub deadline: u64,
    pub goals: Vec<GoalState>,
    /// How long all goals have been met with nothing stopped, if they are, and how long they have to be, in seconds.
    pub healthy_for: Option<u64>,
    pub hold: u64,
    pub times: Vec<u64>,
    pub charts: Vec<Chart>,
    /// The names that `logs` accepts.
    pub logs: Vec<String>,
    pub entries: Vec<Entry>,
    pub outcome: Option<IncidentResult>,
    /// The applications and jobs that the player has stopped and must start again to solve the incident.
    pub stopped: Vec<String>,
}

/// A health goal and its current value.
#[derive(Clone, Debug, Serialize)]
pub struct GoalState {
    pub metric: &'static str,
    pub series: Option<String>,
    pub unit: &'static str,
    pub at_least: bool,
    pub bound: f64,
    pub value: Option<f64>,
    pub met: bool,
}

/// One metric, with a value per sample for each series.
#[derive(Clone, Debug, Serialize)]
pub struct Chart {
    pub section: &'static str,
    pub name: &'static str,
    pub unit: &'static str,
    pub source: &'static str,
    pub series: Vec<(String, Vec<Option<f64>>)>,
}

/// The review of an incident that has ended.
#[derive(Clone, Debug, Serialize)]
pub struct Debrief {
    /// How it ended.
    pub outcome: IncidentResult,
    /// The seconds from the alert to the end.
    pub elapsed: u64,
    /// The damage since the alert.
    pub damage: Damage,
    /// The budgets that were exceeded: the kind of damage, the topic, the records and the allowed number.
    pub exceeded: Vec<(Harm, String, u64, u64)>,
    /// The safeguards that were left weaker than they were.
    pub weakened: Vec<crate::Safeguard>,
    /// The applications and needed jobs that were running at the alert and were left stopped.
    pub stopped: Vec<String>,
    /// The explanation of the cause and the fix.
    pub story: Vec<Chapter>,
    /// The commands that changed the cluster.
    pub decisions: Vec<Decision>,
    /// The damage before the first decision.
    pub before_first: Damage,
    /// What that damage affected.
    pub before_first_breakdown: Breakdown,
    /// Command lines that solve the incident.
    pub solution: Vec<String>,
    /// The whole run as scenario text, which the page can open.
    pub run: String,
}

/// A piece of the explanation.
#[derive(Clone, Debug, Serialize)]
pub struct Chapter {
    /// The heading above it, if it starts a section.
    pub heading: Option<String>,
    /// The prose as HTML.
    pub html: String,
    /// The prose as Markdown.
    #[serde(skip)]
    pub text: String,
    /// Links for further reading, as their text and `https` address.
    pub links: Vec<(String, String)>,
    /// The moment that it describes.
    pub moment: Option<Moment>,
}

/// A point in the run, and the scene that shows it.
#[derive(Clone, Debug, Serialize)]
pub struct Moment {
    pub clock: String,
    pub event: u64,
    pub micros: u64,
    pub scene: String,
    /// The id and the name of each client.
    pub applications: Vec<(u16, String)>,
}

/// A command that changed the cluster.
#[derive(Clone, Debug, Serialize)]
pub struct Decision {
    /// The command line.
    pub command: String,
    /// Seconds after the alert.
    pub at: u64,
    /// The damage from then until the next decision or the end.
    pub damage: Damage,
    /// What that damage affected, and whether it exceeded a limit.
    pub breakdown: Breakdown,
    /// The point just before it.
    pub moment: Moment,
}

/// Parses a line of the form `- [text](https://…)`.
fn link(line: &str) -> Option<(String, String)> {
    let (text, address) = line.strip_prefix("- [")?.strip_suffix(')')?.split_once("](")?;
    address.starts_with("https://").then(|| (text.to_owned(), address.to_owned()))
}

const fn seconds(time: Time) -> u64 {
    time.0 / 1_000_000
}

impl Incident {
    /// The entry in a list of incidents.
    pub fn summary(&self) -> Summary {
        Summary { title: self.title.clone(), level: self.level, minutes: self.limit.as_millis() / 60_000 }
    }
}

impl Shift {
    /// What the operator sees.
    pub fn screen(&self) -> Screen {
        let alerted = self.alerted.unwrap_or(self.now);
        let goals = self.incident.goals.iter().map(|goal| {
            let (value, met) = self.measure(goal);
            let definition = goal.metric.definition();
            let metric = definition.name;
            let unit = definition.unit;
            let series = goal.series.clone();
            GoalState { metric, series, unit, at_least: goal.at_least, bound: goal.bound, value, met }
        });
        let has_goal = |metric| self.incident.goals.iter().any(|goal| goal.metric == metric);
        let charts = METRICS
            .iter()
            .filter(|definition| definition.metric.is_listed() || has_goal(definition.metric))
            .map(|definition| {
                let series = self
                    .dashboard
                    .all(definition.metric)
                    .map(|(name, values)| (name.to_owned(), values.to_vec()));
                Chart {
                    section: definition.section,
                    name: definition.name,
                    unit: definition.unit,
                    source: definition.source,
                    series: series.collect(),
                }
            });
        Screen {
            title: self.incident.title.clone(),
            brief: html(&read_prose(&self.incident.brief)),
            alert: self.incident.alert.clone(),
            alert_metric: self
                .incident
                .alert_metric()
                .map_or("", |metric| metric.definition().name)
                .to_owned(),
            alerted: seconds(alerted),
            now: seconds(self.now),
            deadline: seconds(alerted + self.incident.limit),
            goals: goals.collect(),
            healthy_for: self.held().map(|held| held.as_millis() / 1000),
            hold: HOLD.as_millis() / 1000,
            times: self.dashboard.times.iter().map(|&time| seconds(time)).collect(),
            charts: charts.filter(|chart| !chart.series.is_empty()).collect(),
            logs: self.log_sources(),
            entries: self.entries.clone(),
            outcome: self.outcome(),
            stopped: self.stopped(),
        }
    }

    /// The names of what the picture marks in this chapter of [`Debrief::story`]: `broker-1`, `orders-0` or `site:east`.
    pub fn causes(&self, chapter: usize) -> &[String] {
        self.incident.story.get(chapter).map_or(&[], |passage| &passage.causes)
    }

    /// The debrief, once the incident has ended.
    pub fn debrief(&self) -> Option<Debrief> {
        let outcome = self.outcome()?;
        let alerted = self.alerted?;
        let apps = &self.incident.apps;
        let clients = apps.iter().flat_map(|app| &app.nodes);
        let moment = |event: u64, time: Time, scene: &str| Moment {
            clock: clock(time),
            event,
            micros: time.0,
            scene: scene.to_owned(),
            applications: clients.clone().map(|node| (node.0, name_of(apps, *node))).collect(),
        };
        let story = self.incident.story.iter().map(|passage| {
            let text = fill(&passage.prose, &self.variables);
            let moment = passage.moment.as_ref().and_then(|(name, scene)| {
                self.marks
                    .iter()
                    .find(|mark| mark.0 == *name)
                    .map(|&(_, event, time)| moment(event.0, time, scene))
            });
            let links = text.lines().filter_map(link).collect();
            let prose: Vec<&str> = text.lines().filter(|line| link(line).is_none()).collect();
            Chapter {
                heading: passage.heading.clone(),
                html: html(&read_prose(&prose.join("\n"))),
                text,
                links,
                moment,
            }
        });
        let acted: Vec<&Entry> = self.entries.iter().filter(|entry| entry.acted).collect();
        let until = |index: usize| acted.get(index).map_or(&self.ledger.tally, |next| &next.before);
        let breakdown = |index, from: &Tally| until(index).since(from, &self.names, &self.incident.budgets);
        let decisions = acted.iter().enumerate().map(|(index, entry)| Decision {
            command: entry.command.clone(),
            at: entry.at,
            damage: until(index + 1).total().since(entry.before.total()),
            breakdown: breakdown(index + 1, &entry.before),
            moment: moment(entry.event.0, alerted + Span::secs(entry.at), "cluster"),
        });
        let budgets = self
            .incident
            .budgets
            .iter()
            .map(|budget| (budget.harm, budget.topic.clone(), self.spent(budget), budget.records));
        Some(Debrief {
            outcome,
            elapsed: self.elapsed(),
            damage: self.damage(),
            exceeded: budgets.filter(|budget| budget.2 > budget.3).collect(),
            weakened: self.weakened(),
            stopped: self.stopped(),
            story: story.collect(),
            decisions: decisions.collect(),
            before_first: until(0).total(),
            before_first_breakdown: breakdown(0, &Tally::default()),
            solution: self.solution(),
            run: self.history.to_text(),
        })
    }

    /// Replays a student's commands in a built-in incident, for a task's `Grader`.
    ///
    /// # Errors
    /// If there is no such incident.
    pub fn grade(name: &str, seed: u64, commands: &[String]) -> Result<ReplayedShift, String> {
        let source = builtin(name, Lang::English).ok_or_else(|| format!("there is no incident '{name}'"))?;
        let start = |incident| {
            let mut history = crate::setup::cluster(&incident)?;
            // The verdict does not depend on the checker.
            history.defer_checks();
            Shift::start_on(history, incident)
        };
        let mut shift = Incident::read(source, seed).and_then(start).map_err(|error| error.to_string())?;
        for command in commands {
            shift.enter(command);
        }
        let failure = match shift.outcome() {
            Some(IncidentResult::Solved) => None,
            Some(IncidentResult::Costly) | None if !shift.stopped().is_empty() => {
                Some("an application was left stopped")
            }
            Some(IncidentResult::Costly) => Some("the service recovered, but at an avoidable cost"),
            Some(IncidentResult::TimeUp) | None => Some("the service did not recover"),
        };
        Ok(ReplayedShift {
            failure: failure.map(str::to_owned),
            decisions: shift.entries.iter().filter(|entry| entry.acted).count() as u32,
            run: shift.history.to_text(),
        })
    }

    /// Command lines that solve this incident, from its alert on.
    pub fn solution(&self) -> Vec<String> {
        self.incident.solution.iter().map(|(_, line)| fill(line, &self.variables)).collect()
    }
}
