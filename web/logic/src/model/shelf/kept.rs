//! The earlier runs and unfinished attempts, which all tabs share.

use crate::model::saved::{SavedFrame, SavedStage};
use serde::{Deserialize, Serialize};

/// The number of earlier runs that are kept.
const MAX_RUNS: usize = 20;
/// The number of attempts that are kept. It exceeds the number of built-in challenges and tasks.
const MAX_ATTEMPTS: usize = 120;

/// Work that the user has left. Both lists have the latest last.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct KeptWork {
    pub runs: Vec<SavedStage>,
    pub attempts: Vec<KeptAttempt>,
}

/// An attempt that continues when its activity is opened again.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct KeptAttempt {
    pub key: String,
    /// See [`Attempt::progress`](crate::model::activity::Attempt::progress).
    pub progress: u32,
    pub frame: SavedFrame,
}

/// A change to [`KeptWork`].
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    KeepRun(SavedStage),
    KeepAttempt(KeptAttempt),
    /// Remove the attempt with this key.
    ForgetAttempt(String),
    /// Remove every attempt whose key starts like this.
    ForgetAttempts(String),
    /// Remove the run or the attempt with this text of a run, to make room.
    Evict(String),
}

impl KeptWork {
    pub fn apply(&mut self, change: &Change) {
        match change {
            Change::KeepRun(run) => self.add_run(run.clone()),
            Change::KeepAttempt(attempt) => {
                self.attempts.retain(|other| other.key != attempt.key);
                self.attempts.push(attempt.clone());
            }
            Change::ForgetAttempt(key) => self.attempts.retain(|attempt| attempt.key != *key),
            Change::ForgetAttempts(start) => self.attempts.retain(|attempt| !attempt.key.starts_with(start)),
            Change::Evict(run) => {
                self.runs.retain(|kept| kept.run != *run);
                self.attempts.retain(|kept| kept.frame.stage.run != *run);
            }
        }
    }

    /// Adds a copy of unknown age. Of two attempts at the same thing, the one that is further on stays.
    pub fn merge(&mut self, copy: KeptWork) {
        for run in copy.runs {
            if !self.runs.iter().any(|kept| kept.contains(&run)) {
                self.add_run(run);
            }
        }
        for attempt in copy.attempts {
            if !self.attempts.iter().any(|kept| kept.key == attempt.key && kept.progress >= attempt.progress)
            {
                self.apply(&Change::KeepAttempt(attempt));
            }
        }
    }

    /// The text of the oldest run or attempt, if there are too many. The user has to be told before it is evicted.
    pub fn excess(&self) -> Option<&str> {
        if self.runs.len() > MAX_RUNS {
            Some(&self.runs[0].run)
        } else if self.attempts.len() > MAX_ATTEMPTS {
            Some(&self.attempts[0].frame.stage.run)
        } else {
            None
        }
    }

    /// A run replaces the earlier states of itself.
    fn add_run(&mut self, run: SavedStage) {
        self.runs.retain(|kept| !run.contains(kept));
        self.runs.push(run);
    }
}
