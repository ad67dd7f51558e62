//! Stores the attempts at each incident, or at each task that sets one. Damaged parts are ignored.

use crate::platform;
use crate::platform::storage::{self, ReadError, Work};
use crate::screens::homework::{Form, read_form, write_form};
use crate::screens::json::{self, object};
use kraftscope_messages::incident::{Damage, Debrief, IncidentResult};
use kraftscope_tutorials::incidents::INCIDENT_SEEDS;
use serde_json::Value;

const FORMAT: u64 = 1;
/// The results, best first. `replayed` means solved in a branch, after the debrief had shown the cause.
const RESULTS: [&str; 4] = ["solved", "replayed", "costly", "time-up"];

/// The current attempt.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    /// The incident's seed.
    pub seed: u32,
    /// The commands entered.
    pub commands: Vec<String>,
    /// The attempt continues an earlier one whose debrief was shown.
    pub branched: bool,
    /// The incident is over.
    pub ended: bool,
}

impl Progress {
    /// An attempt without commands.
    pub(super) fn new(seed: Option<u32>) -> Progress {
        let random = || INCIDENT_SEEDS.start + platform::random(INCIDENT_SEEDS.end - INCIDENT_SEEDS.start);
        Progress { seed: seed.unwrap_or_else(random), ..Progress::default() }
    }
}

/// How a finished attempt went.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Summary {
    /// The result's name in text keys.
    pub result: &'static str,
    /// The seconds from the alert to the end.
    pub elapsed: u64,
    pub(super) damage: Damage,
    pub(super) decisions: Vec<String>,
}

impl Summary {
    pub(super) fn of(debrief: &Debrief) -> Summary {
        let result = match debrief.outcome {
            IncidentResult::Solved => "solved",
            IncidentResult::Costly => "costly",
            IncidentResult::TimeUp => "time-up",
        };
        let decisions = debrief.decisions.iter().map(|decision| decision.command.clone()).collect();
        Summary { result, elapsed: debrief.elapsed, damage: debrief.damage.clone(), decisions }
    }

    /// Lower is better.
    fn rank(&self) -> (Option<usize>, u64) {
        (RESULTS.iter().position(|result| *result == self.result), self.elapsed)
    }

    fn read(value: &Value) -> Option<Summary> {
        let number = |at: usize| value["damage"][at].as_u64().unwrap_or(0);
        Some(Summary {
            result: RESULTS.into_iter().find(|result| value["result"] == *result)?,
            elapsed: value["elapsed"].as_u64()?,
            damage: Damage { down: number(0), degraded: number(1), records: [2, 3, 4, 5].map(number) },
            decisions: json::texts(&value["decisions"]).unwrap_or_default(),
        })
    }

    fn write(&self) -> Value {
        let Damage { down, degraded, records } = self.damage;
        object(vec![
            ("result", self.result.into()),
            ("elapsed", self.elapsed.into()),
            ("damage", [down, degraded].into_iter().chain(records).collect()),
            ("decisions", self.decisions.clone().into()),
        ])
    }
}

/// Everything that is stored about one incident.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Logbook {
    /// The current attempt.
    pub progress: Option<Progress>,
    /// The best result.
    pub best: Option<Summary>,
    /// The current attempt once it has ended, and the last finished one before it.
    pub(super) last: Option<Summary>,
    pub(super) earlier: Option<Summary>,
    /// The student's name and replies, in a task.
    pub(super) form: Form,
}

impl Work for Logbook {
    fn read(text: &str) -> Result<Logbook, ReadError> {
        let entry = storage::json_entry(text, FORMAT)?;
        let progress = |it: &Value| {
            let seed = json::index(&it["seed"])? as u32;
            let commands = json::texts(&it["commands"])?;
            Some(Progress { seed, commands, branched: it["branched"] == true, ended: it["ended"] == true })
        };
        let [best, last, earlier] = ["best", "last", "earlier"].map(|name| Summary::read(&entry[name]));
        Ok(Logbook {
            progress: progress(&entry["progress"]),
            best,
            last,
            earlier,
            form: read_form(&entry["form"]).unwrap_or_default(),
        })
    }

    fn write(&self) -> String {
        let progress = self.progress.clone().map(|Progress { seed, commands, branched, ended }| {
            object(vec![
                ("seed", seed.into()),
                ("commands", commands.into()),
                ("branched", branched.into()),
                ("ended", ended.into()),
            ])
        });
        let summaries = [("best", &self.best), ("last", &self.last), ("earlier", &self.earlier)];
        let mut fields = vec![
            ("format", FORMAT.into()),
            ("progress", progress.into()),
            ("form", object(write_form(&self.form))),
        ];
        fields.extend(summaries.map(|(name, summary)| (name, summary.as_ref().map(Summary::write).into())));
        object(fields).to_string()
    }

    fn merge(&mut self, copy: Logbook) {
        let own = self.progress.clone().unwrap_or_default();
        let continues =
            |other: &Progress| other.seed == own.seed && other.commands.starts_with(&own.commands);
        if copy.progress.as_ref().is_some_and(|other| own.commands.is_empty() || continues(other)) {
            self.take_attempt(&copy);
        }
        self.keep_best(copy.best);
        self.form.merge(&copy.form);
    }
}

impl Logbook {
    /// The logbook stored under an incident's name or a task's key.
    pub(crate) fn load(key: &str) -> Logbook {
        storage::read(&format!("oncall.{key}"))
    }

    /// Discards everything that is stored under this key.
    pub(crate) fn erase(key: &str) {
        storage::discard(&format!("oncall.{key}"), Logbook::default());
    }

    /// Stores what has changed since the logbook was `known`, and returns the stored logbook. Two lists of commands
    /// cannot be merged, so an attempt that another tab has changed stays as it is.
    pub(super) fn save_changes(self, known: Logbook, key: &str) -> Logbook {
        storage::update(&format!("oncall.{key}"), move |stored: &mut Logbook| {
            if stored.progress == known.progress {
                stored.take_attempt(&self);
            }
            if self.best != known.best {
                stored.keep_best(self.best.clone());
            }
            stored.form.apply(&known.form, &self.form);
        })
    }

    fn take_attempt(&mut self, other: &Logbook) {
        self.progress.clone_from(&other.progress);
        self.last.clone_from(&other.last);
        self.earlier.clone_from(&other.earlier);
    }

    fn keep_best(&mut self, other: Option<Summary>) {
        self.best = self.best.take().into_iter().chain(other).min_by_key(Summary::rank);
    }

    /// Starts another attempt or a branch.
    pub(super) fn begin(&mut self, progress: Progress) {
        self.earlier = self.last.take().or(self.earlier.take());
        self.progress = Some(progress);
    }

    /// Records the end of the current attempt.
    pub(super) fn finish(&mut self, debrief: &Debrief) {
        let mut summary = self.last.insert(Summary::of(debrief)).clone();
        if summary.result == "solved" && self.progress.as_ref().is_some_and(|progress| progress.branched) {
            summary.result = "replayed";
        }
        self.keep_best(Some(summary));
    }
}
