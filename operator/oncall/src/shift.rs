//! One attempt at an incident: the cluster, the clock, and the commands that the player has entered.

use crate::damage::{Damage, Ledger, Tally};
use crate::incident::{Budget, Goal, Incident};
use crate::logs::Logs;
use crate::metrics::{Dashboard, INTERVAL, Metric};
use crate::safeguards::Safeguard;
use crate::terminal::{self, Workstation};
use kraftscope_core::account::Position;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeKind, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::Names;
use kraftscope_tutorials::LessonError;
use serde::Serialize;

/// How long the service has to be healthy before the incident is over.
pub(crate) const HOLD: Span = Span::secs(60);
/// How long the goals may be met with an application stopped before the incident ends anyway. It leaves time to stop an
/// application, fix the cause and start it again.
pub(crate) const MAX_STOPPED_HOLD: Span = Span::secs(5 * 60);
/// The number of events after which a shift ends, however much time is left. A normal shift has about a tenth.
const MAX_EVENTS: u64 = 3_000_000;

/// How an incident ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum IncidentResult {
    /// The service is healthy, and the damage is within the incident's budget.
    Solved,
    /// The service is healthy, but more records were lost than necessary, a safeguard was given up, or an application
    /// was left stopped.
    Costly,
    /// Time ran out.
    TimeUp,
}

/// A command line and its result.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Entry {
    /// What the player typed.
    pub command: String,
    /// What the terminal printed.
    pub output: String,
    /// When it was entered, in seconds after the alert.
    pub at: u64,
    /// The seconds that it took.
    pub took: u64,
    /// Whether it changed the cluster, and so counts as a decision.
    pub acted: bool,
    /// Whether it was rejected.
    pub failed: bool,
    /// The damage before it.
    #[serde(skip)]
    pub(crate) before: Tally,
    /// The last event before it.
    #[serde(skip)]
    pub(crate) event: StepId,
}

/// An attempt at an incident.
#[derive(Debug)]
pub struct Shift {
    pub(crate) incident: Incident,
    pub(crate) history: History,
    pub(crate) names: Names,
    /// The player's clock, which is at or after the last event.
    pub(crate) now: Time,
    /// When the alert fired; `None` during the setup.
    pub(crate) alerted: Option<Time>,
    pub(crate) dashboard: Dashboard,
    pub(crate) logs: Logs,
    pub(crate) ledger: Ledger,
    pub(crate) workstation: Workstation,
    pub(crate) entries: Vec<Entry>,
    /// The named moments of the setup.
    pub(crate) marks: Vec<(String, StepId, Time)>,
    /// The values that the setup has recorded with `let` and `mark`.
    pub(crate) variables: Vec<(String, String)>,
    /// For each job, its next step and when that is due; `None` while it is stopped.
    pub(crate) jobs: Vec<(usize, Option<Time>)>,
    /// The errors with which nodes have rejected commands since this was last cleared.
    pub(crate) refusals: Vec<ErrorCode>,
    /// Since when all goals have been met.
    healthy_since: Option<Time>,
    /// The last sample at which the player had an application stopped.
    last_stopped: Time,
    /// The safeguards at the alert.
    pub(crate) first_safeguards: Vec<Safeguard>,
    next_sample: Option<Time>,
    outcome: Option<IncidentResult>,
}

impl Shift {
    /// Plays the incident up to its alert.
    ///
    /// # Errors
    /// Names the line of the incident's file that cannot be played.
    pub fn start(incident: Incident) -> Result<Shift, LessonError> {
        Shift::start_on(crate::setup::cluster(&incident)?, incident)
    }

    /// Like [`Shift::start`], on the incident's own cluster before its first event.
    pub(crate) fn start_on(history: History, incident: Incident) -> Result<Shift, LessonError> {
        let mut shift = Shift {
            names: history.names(),
            ledger: Ledger::new(history.sim()),
            history,
            now: Time::ZERO,
            alerted: None,
            dashboard: Dashboard::default(),
            logs: Logs::default(),
            workstation: Workstation::default(),
            entries: Vec::new(),
            marks: Vec::new(),
            variables: Vec::new(),
            jobs: vec![(0, None); incident.jobs.len()],
            refusals: Vec::new(),
            healthy_since: None,
            last_stopped: Time::ZERO,
            first_safeguards: Vec::new(),
            next_sample: None,
            outcome: None,
            incident,
        };
        for (line, text) in shift.incident.scenario.clone() {
            let job = text.strip_prefix("start-job ").and_then(|name| shift.job_named(name));
            match job {
                Some(job) => shift.jobs[job].1 = Some(shift.now),
                None => shift.set_up(&text).map_err(|message| LessonError { line, message })?,
            }
        }
        let unsampled = LessonError {
            line: 1,
            message: "the scenario needs a 'dashboard' line, where sampling starts".into(),
        };
        let alert = shift.next_sample.ok_or(unsampled)?;
        shift.pass(alert.since(shift.now));
        shift.alerted = Some(alert);
        shift.ledger.reset(Position::of(&shift.history));
        shift.first_safeguards = shift.safeguards();
        shift.workstation = Workstation::of(&shift);
        Ok(shift)
    }

    /// Plays the incident and enters these command lines.
    ///
    /// # Errors
    /// As for [`Shift::start`].
    pub fn replay<S: AsRef<str>>(incident: Incident, commands: &[S]) -> Result<Shift, LessonError> {
        let mut shift = Shift::start(incident)?;
        for command in commands {
            shift.enter(command.as_ref());
        }
        Ok(shift)
    }

    /// Runs a command line, which takes simulated time. After the end of the incident, it is rejected.
    pub fn enter(&mut self, command: &str) -> Entry {
        let at = self.elapsed();
        let before = self.ledger.tally.clone();
        let event = self.history.event();
        let entry = Entry { command: command.trim().to_owned(), at, before, event, ..Entry::default() };
        if self.outcome.is_some() {
            return Entry { output: "The incident is over.\n".to_owned(), failed: true, ..entry };
        }
        let actions = self.workstation.actions;
        let (output, failed) = terminal::run(self, &entry.command);
        self.ledger.update(self.history.sim());
        let took = self.elapsed() - at;
        let acted = self.workstation.actions > actions;
        self.entries.push(Entry { output, failed, took, acted, ..entry });
        self.entries[self.entries.len() - 1].clone()
    }

    /// The command lines that lead to this many seconds after the alert. Replaying them starts a branch there. A
    /// command that was running at that time is left out, and the branch starts before it.
    pub fn commands_until(&self, seconds: u64) -> Vec<String> {
        let done =
            self.entries.iter().take_while(|entry| entry.at < seconds && entry.at + entry.took <= seconds);
        let mut commands: Vec<String> = done.map(|entry| entry.command.clone()).collect();
        let cut = self.entries.get(commands.len()).filter(|entry| entry.at < seconds && !entry.acted);
        commands.extend(cut.map(|entry| format!("wait {}s", seconds - entry.at)));
        commands
    }

    /// The incident.
    pub const fn incident(&self) -> &Incident {
        &self.incident
    }

    /// The cluster's run so far.
    pub const fn history(&self) -> &History {
        &self.history
    }

    /// The command lines so far.
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// How the incident ended, once it has.
    pub const fn outcome(&self) -> Option<IncidentResult> {
        self.outcome
    }

    /// The seconds since the alert.
    pub fn elapsed(&self) -> u64 {
        self.alerted.map_or(0, |alert| self.now.since(alert).as_millis() / 1000)
    }

    /// The damage since the alert.
    pub fn damage(&self) -> Damage {
        self.ledger.tally.total()
    }

    pub(crate) const fn sim(&self) -> &Sim {
        self.history.sim()
    }

    pub(crate) fn job_named(&self, name: &str) -> Option<usize> {
        self.incident.jobs.iter().position(|job| job.name == name)
    }

    /// Performs an action now.
    pub(crate) fn act(&mut self, action: Action) -> Result<(), String> {
        self.history.act(self.now, action).map_err(|refusal| refusal.to_string())?;
        self.observe();
        Ok(())
    }

    pub(crate) fn begin_sampling(&mut self) {
        let start = Time(self.now.0.next_multiple_of(INTERVAL.0));
        self.pass(start.since(self.now));
        self.dashboard.begin(self.history.sim(), &self.incident);
        self.next_sample = Some(start + INTERVAL);
    }

    /// Lets time pass, unless the incident ends first.
    pub(crate) fn pass(&mut self, span: Span) {
        let end = self.now + span;
        while self.outcome.is_none() && self.run_one(end) {}
    }

    /// Runs the next event, job step or sample if it is due by `end`. Otherwise moves the clock to `end`.
    pub(crate) fn run_one(&mut self, end: Time) -> bool {
        let job = (0..self.jobs.len()).filter_map(|job| Some((self.jobs[job].1?, job))).min();
        let own = job.map(|(due, _)| due).into_iter().chain(self.next_sample).min().filter(|&due| due <= end);
        if self.history.next_due().is_some_and(|due| due <= own.unwrap_or(end))
            && self.history.step().is_some()
        {
            self.now = self.now.max(self.history.now());
            self.observe();
            if self.history.event().0 > MAX_EVENTS {
                self.outcome = Some(IncidentResult::TimeUp);
            }
            return true;
        }
        self.now = own.unwrap_or(end).max(self.now);
        match job.filter(|&(due, _)| Some(due) == own) {
            Some((_, job)) => self.run_job(job),
            None if own.is_some() => self.sample(),
            None => return false,
        }
        true
    }

    fn observe(&mut self) {
        let sim = self.history.sim();
        let step = self.history.latest_step();
        self.ledger.observe(sim, step);
        let Some(node) = step.node else { return };
        let requests = &mut self.dashboard.requests;
        let notes = step.notes.iter();
        match (node.kind(), step.cause) {
            (NodeKind::Broker, _) => requests.on_broker(sim, (node, step.event), notes),
            (NodeKind::Producer, Some(cause)) => requests.on_response(cause, notes),
            _ => {}
        }
        if node.kind() == NodeKind::Producer {
            let is_response = step.delivered.is_some_and(|flight| flight.api == "Produce");
            self.dashboard.time_requests(sim, (node, is_response), step.notes.iter());
        }
        for note in &step.notes {
            self.dashboard.observe(sim, node, note);
            self.logs.observe((sim, &self.names, &self.incident.apps), node, note);
            if let Note::CommandRefused { error, .. } = *note {
                self.refusals.push(error);
            }
        }
    }

    fn run_job(&mut self, index: usize) {
        let job = self.incident.jobs[index].clone();
        let step = self.jobs[index].0;
        self.jobs[index] = (step + 1, Some(self.now + job.every));
        let Some((script, logged)) = job.steps.get(step % job.steps.len().max(1)) else { return };
        self.logs.write(&job.name, self.now, &format!("INFO {logged}"));
        self.try_actions(script);
    }

    /// Performs the actions that are possible. The player may have stopped or started the same process already.
    fn try_actions(&mut self, script: &str) {
        for line in script.split(", ") {
            for action in kraftscope_core::history::read(&self.history, line).unwrap_or_default() {
                let _ = self.act(action);
            }
        }
    }

    fn sample(&mut self) {
        self.next_sample = Some(self.now + INTERVAL);
        self.dashboard.sample(self.history.sim(), &self.incident.apps, self.now);
        let Some(elapsed) = self.alerted.map(|alert| self.now.since(alert)) else { return };
        self.ledger.update(self.history.sim());
        if self.incident.goals.iter().all(|goal| self.measure(goal).1) {
            self.healthy_since.get_or_insert(self.now);
        } else {
            self.healthy_since = None;
        }
        if !self.stopped().is_empty() {
            self.last_stopped = self.now;
        }
        if self.held().is_none() {
            let down = self.down();
            self.ledger.tally.add_time(INTERVAL.as_millis() / 1000, down);
        }
        self.outcome = self.outcome.or(self.verdict(elapsed >= self.incident.limit));
        let due = self.incident.later.iter().filter(|(at, _)| *at <= elapsed && elapsed < *at + INTERVAL);
        for script in due.map(|(_, script)| script.clone()).collect::<Vec<_>>() {
            self.try_actions(&script);
        }
    }

    /// The outcome, if the incident ends at this sample.
    fn verdict(&self, is_late: bool) -> Option<IncidentResult> {
        let Some(since) = self.healthy_since else { return is_late.then_some(IncidentResult::TimeUp) };
        let Some(held) = self.held() else {
            let hold = if is_late { HOLD } else { MAX_STOPPED_HOLD };
            return (self.now.since(since) >= hold).then_some(IncidentResult::Costly);
        };
        (held >= HOLD).then(|| {
            let is_kept = |budget: &Budget| self.spent(budget) <= budget.records;
            let is_clean = self.incident.budgets.iter().all(is_kept) && self.weakened().is_empty();
            if is_clean { IncidentResult::Solved } else { IncidentResult::Costly }
        })
    }

    /// How long all goals have been met with every application running, if they are.
    ///
    /// The time counts from the last sample with a stopped application, so that the hold can end within the minute that
    /// `app start` takes. Stored answers that end with that command depend on this.
    pub(crate) fn held(&self) -> Option<Span> {
        let since = self.healthy_since?;
        if !self.stopped().is_empty() {
            return None;
        }
        Some(self.now.since(since.max(self.last_stopped)))
    }

    /// The applications and needed jobs that were running at the alert, and that the player has stopped and not started again.
    pub(crate) fn stopped(&self) -> Vec<String> {
        self.workstation.stopped.intersection(&self.workstation.needed).cloned().collect()
    }

    /// The damage that counts against a budget.
    pub(crate) fn spent(&self, budget: &Budget) -> u64 {
        self.names.topic(&budget.topic).map_or(0, |topic| self.ledger.tally.in_topic(budget.harm, topic))
    }

    /// The worst current value for a goal, or the total of a partition count, and whether the goal is met. It is not met
    /// without data.
    pub(crate) fn measure(&self, goal: &Goal) -> (Option<f64>, bool) {
        let combine: fn(f64, f64) -> f64 = match goal.metric {
            Metric::UnderReplicated | Metric::UnderMinIsr | Metric::Offline => |sum, more| sum + more,
            _ if goal.at_least => f64::min,
            _ => f64::max,
        };
        let all = self
            .dashboard
            .latest(goal.metric)
            .filter(|(name, _)| goal.series.as_deref().is_none_or(|series| series == *name));
        let worst = all.filter_map(|(_, value)| value).reduce(combine);
        (
            worst,
            worst.is_some_and(|worst| if goal.at_least { worst >= goal.bound } else { worst <= goal.bound }),
        )
    }

    /// Ends the incident now, as a failure.
    pub(crate) fn give_up(&mut self) {
        self.outcome.get_or_insert(IncidentResult::TimeUp);
    }
}
