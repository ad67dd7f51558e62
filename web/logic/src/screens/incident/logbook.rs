//! Stores the attempts at each incident, or at each task that sets one. Damaged parts are ignored.
//!
//! Format 2 adds the attempts that a link or a backup has set aside.

use super::desk::Desk;
use crate::screens::homework::Form;
use crate::screens::json;
use crate::screens::view_state::View;
use crate::storage::{ReadError, Work};
use crate::{browser, storage};
use kraftscope_messages::incident::{Damage, Debrief, IncidentResult};
use kraftscope_tutorials::incidents::INCIDENT_SEEDS;
use serde::{Deserialize, Serialize};

const FORMAT: u64 = 2;
/// Beyond this, the oldest attempt that was set aside is dropped, a finished one first. The screen says so.
pub const MAX_SET_ASIDE: usize = 8;
/// The results, best first. `replayed` means solved in a branch, after the debrief had shown the cause.
const RESULTS: [&str; 4] = ["solved", "replayed", "costly", "time-up"];

/// One of [`RESULTS`]. The alias keeps serde from borrowing it from the stored text.
type ResultName = &'static str;

/// An attempt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The incident's seed.
    pub seed: u32,
    /// The commands entered.
    pub commands: Vec<String>,
    /// The attempt continues an earlier one whose debrief was shown.
    #[serde(default)]
    pub branched: bool,
    /// The incident is over.
    #[serde(default)]
    pub ended: bool,
}

impl Progress {
    /// An attempt without commands.
    pub(super) fn new(seed: Option<u32>) -> Progress {
        let random = || INCIDENT_SEEDS.start + browser::random(INCIDENT_SEEDS.end - INCIDENT_SEEDS.start);
        Progress { seed: seed.unwrap_or_else(random), ..Progress::default() }
    }

    /// Whether this is the attempt `earlier`, possibly with more commands.
    fn continues(&self, earlier: &Progress) -> bool {
        (self.seed, self.branched) == (earlier.seed, earlier.branched)
            && self.commands.starts_with(&earlier.commands)
    }
}

/// How a finished attempt went.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "StoredSummary", into = "StoredSummary")]
pub struct Summary {
    /// The result's name in text keys.
    pub result: ResultName,
    /// The seconds from the alert to the end.
    pub elapsed: u64,
    pub damage: Damage,
    pub decisions: Vec<String>,
}

impl Summary {
    pub fn of(debrief: &Debrief) -> Summary {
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
}

#[derive(Serialize, Deserialize)]
struct StoredSummary {
    result: String,
    elapsed: u64,
    /// The seconds down and degraded, and then the records.
    #[serde(default, deserialize_with = "json::lenient")]
    damage: Vec<u64>,
    #[serde(default, deserialize_with = "json::lenient")]
    decisions: Vec<String>,
}

impl TryFrom<StoredSummary> for Summary {
    type Error = &'static str;

    fn try_from(stored: StoredSummary) -> Result<Summary, &'static str> {
        let number = |at: usize| stored.damage.get(at).copied().unwrap_or(0);
        Ok(Summary {
            result: RESULTS.into_iter().find(|result| *result == stored.result).ok_or("unknown result")?,
            elapsed: stored.elapsed,
            damage: Damage { down: number(0), degraded: number(1), records: [2, 3, 4, 5].map(number) },
            decisions: stored.decisions,
        })
    }
}

impl From<Summary> for StoredSummary {
    fn from(Summary { result, elapsed, damage, decisions }: Summary) -> StoredSummary {
        let damage = [damage.down, damage.degraded].into_iter().chain(damage.records).collect();
        StoredSummary { result: result.to_owned(), elapsed, damage, decisions }
    }
}

/// An attempt that is not the current one, with the summaries that [`Logbook`] had for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct OtherAttempt {
    progress: Progress,
    last: Option<Summary>,
    earlier: Option<Summary>,
}

/// Everything that is stored about one incident.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct Logbook {
    /// The current attempt.
    #[serde(deserialize_with = "json::lenient")]
    pub progress: Option<Progress>,
    /// The best result.
    #[serde(deserialize_with = "json::lenient")]
    pub best: Option<Summary>,
    /// The current attempt, once it has ended.
    #[serde(deserialize_with = "json::lenient")]
    pub(super) last: Option<Summary>,
    /// The last finished attempt before it.
    #[serde(deserialize_with = "json::lenient")]
    pub earlier: Option<Summary>,
    /// The attempts that a link or a backup has replaced, oldest first. Each has commands.
    #[serde(deserialize_with = "json::lenient_list")]
    pub(super) set_aside: Vec<OtherAttempt>,
    /// The student's name and replies, in a task.
    #[serde(deserialize_with = "json::lenient")]
    pub form: Form,
}

impl Work for Logbook {
    fn read(text: &str) -> Result<Logbook, ReadError> {
        json::read(text, FORMAT)
    }

    fn write(&self) -> String {
        json::write(self, FORMAT)
    }

    /// The attempt that is further on becomes the current one, and the others are set aside while there is room.
    fn merge(&mut self, copy: Logbook) {
        if let Some(other) = copy.current()
            && (self.progress.is_none() || !self.has(&other.progress))
            && self.is_behind(&other.progress)
        {
            self.set_aside.retain(|own| !other.progress.continues(&own.progress));
            self.progress.take_if(|own| other.progress.continues(own));
            self.switch_to(other);
        }
        for other in copy.set_aside.iter().cloned().chain(copy.current()) {
            if !self.has(&other.progress) && self.set_aside.len() < MAX_SET_ASIDE {
                self.keep_aside(Some(other));
            }
        }
        self.keep_best(copy.best);
        self.form.merge(&copy.form);
    }

    fn lacks(&self, other: &Logbook) -> bool {
        self.form.lacks(&other.form) || other.attempts().any(|progress| !self.has(progress))
    }
}

impl Logbook {
    /// The logbook stored under an incident's name or a task's key.
    pub fn load(key: &str) -> Logbook {
        storage::read(&format!("oncall.{key}"))
    }

    /// Discards everything that is stored under this key.
    pub(crate) fn erase(key: &str) {
        storage::discard(&format!("oncall.{key}"), Logbook::default());
        storage::forget(&Desk::key_of(key));
    }

    /// Stores what has changed since the logbook was `known`, and returns the stored logbook. Two lists of commands
    /// cannot be merged, so an attempt that another tab has changed stays as it is.
    pub(super) fn save_changes(self, known: Logbook, key: &str) -> Logbook {
        storage::update(&format!("oncall.{key}"), move |stored: &mut Logbook| {
            if stored.progress == known.progress {
                stored.take_attempt(&self);
                stored
                    .set_aside
                    .retain(|other| !known.set_aside.contains(other) || self.set_aside.contains(other));
                for other in self.set_aside.iter().filter(|other| !known.set_aside.contains(other)) {
                    stored.keep_aside(Some(other.clone()));
                }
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

    /// The attempts with commands that were set aside before their end, each with its index.
    pub fn unfinished(&self) -> impl Iterator<Item = (usize, &Progress)> {
        self.set_aside.iter().map(|other| &other.progress).enumerate().filter(|(_, progress)| !progress.ended)
    }

    /// Sets the current attempt aside, and continues or starts the one with a link's seed.
    pub(super) fn follow_link(&mut self, seed: u32) {
        match self.set_aside.iter().rposition(|other| other.progress.seed == seed) {
            Some(index) => self.resume(index),
            None => {
                self.keep_aside(self.current());
                self.begin(Progress::new(Some(seed)));
            }
        }
    }

    /// Exchanges the current attempt for the one that was set aside at this index.
    pub(super) fn resume(&mut self, index: usize) {
        if index < self.set_aside.len() {
            let other = self.set_aside.remove(index);
            self.switch_to(other);
        }
    }

    fn current(&self) -> Option<OtherAttempt> {
        Some(OtherAttempt {
            progress: self.progress.clone()?,
            last: self.last.clone(),
            earlier: self.earlier.clone(),
        })
    }

    fn switch_to(&mut self, other: OtherAttempt) {
        let current = self.current();
        self.progress = Some(other.progress);
        self.last = other.last;
        self.earlier = other.earlier;
        self.keep_aside(current);
    }

    fn attempts(&self) -> impl Iterator<Item = &Progress> {
        self.progress.iter().chain(self.set_aside.iter().map(|other| &other.progress))
    }

    /// Whether this attempt has no command that the logbook lacks.
    fn has(&self, progress: &Progress) -> bool {
        progress.commands.is_empty() || self.attempts().any(|own| own.continues(progress))
    }

    fn keep_aside(&mut self, attempt: Option<OtherAttempt>) {
        let Some(attempt) = attempt else { return };
        // The current attempt does not count, because it may be about to be replaced.
        let is_kept = self.set_aside.iter().any(|other| other.progress.continues(&attempt.progress));
        if is_kept || attempt.progress.commands.is_empty() {
            return;
        }
        self.set_aside.retain(|other| !attempt.progress.continues(&other.progress));
        if self.set_aside.len() >= MAX_SET_ASIDE {
            let oldest = self.set_aside.iter().position(|other| other.progress.ended);
            self.set_aside.remove(oldest.unwrap_or(0));
        }
        self.set_aside.push(attempt);
    }

    /// Whether an attempt from a backup is further on than the current one. A finished one is not if this browser has
    /// also finished the incident.
    fn is_behind(&self, other: &Progress) -> bool {
        match &self.progress {
            None => true,
            Some(own) if other.ended => other.continues(own) || self.best.is_none(),
            Some(own) => !own.ended && other.commands.len() > own.commands.len(),
        }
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
