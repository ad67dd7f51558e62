//! What has left the stack, and can return to it: the user's earlier runs, their unfinished attempts, and the places in
//! the browser's history.
//!
//! Runs and attempts are [`KeptWork`], which all tabs share. The model only queues its changes, and a screen stores them.
//! The rest belongs to the tab, and is stored with its frames.

mod kept;
mod places;
mod runs;

pub use kept::{Change, KeptAttempt, KeptWork};
pub use places::EntryKind;

use super::activity::Attempt;
use super::saved::{SavedFrame, SavedStage};
use super::{Context, Model};
use kraftscope_grading::Task;
use serde::{Deserialize, Serialize};

/// The frames that are not on the stack.
#[derive(Debug, Default)]
pub struct Shelf {
    /// The shared work as this tab last read it, with its own changes since.
    pub kept: KeptWork,
    /// The changes that are yet to be stored.
    changes: Vec<Change>,
    /// The open activity's attempt, as [`Model::keep_attempt`] last saw it.
    open_attempt: Option<KeptAttempt>,
    tab: SavedShelf,
    /// The displayed run is being replaced at the user's request, or by one that repeats its actions.
    is_superseding: bool,
}

/// The part of the shelf that belongs to one tab.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub struct SavedShelf {
    /// The run that the user's own run has replaced.
    pub previous: Option<SavedStage>,
    /// The user's own run, while a borrowed one is in its place.
    pub own: Option<SavedStage>,
    /// The history entries that were left last: the name of each, and its `SavedPlace` as JSON. The latest is last.
    pub places: Vec<(String, String)>,
    last_run_id: u32,
}

impl Shelf {
    pub(super) fn save(&self) -> SavedShelf {
        let Shelf { tab, kept: _, changes: _, open_attempt: _, is_superseding: _ } = self;
        tab.clone()
    }

    pub(super) fn restore(&mut self, saved: SavedShelf) {
        self.tab = saved;
    }

    pub(super) const fn new_run_id(&mut self) -> u32 {
        self.tab.last_run_id += 1;
        self.tab.last_run_id
    }

    /// Makes the next attempt count as just opened.
    pub fn close_attempt(&mut self) {
        self.open_attempt = None;
    }

    /// Changes the shared work.
    pub fn change(&mut self, change: Change) {
        self.kept.apply(&change);
        self.changes.push(change);
    }

    /// The changes to store.
    pub fn take_changes(&mut self) -> Vec<Change> {
        std::mem::take(&mut self.changes)
    }

    /// The frame of the unfinished attempt with this key.
    pub fn attempt(&self, key: &str) -> Option<&SavedFrame> {
        self.kept.attempts.iter().find(|attempt| attempt.key == key).map(|attempt| &attempt.frame)
    }
}

impl Model {
    /// Puts the open activity's attempt on the shelf, if it has changed. One that has started again is removed.
    ///
    /// Returns the frame to continue instead, if the activity has just opened and the shelf has a further attempt at it.
    #[must_use]
    pub fn keep_attempt(&mut self) -> Option<SavedFrame> {
        if self.restoring.is_some() || self.job.is_some() {
            return None;
        }
        let Some(Attempt { key, progress }) = self.activity.attempt(self) else {
            self.shelf.close_attempt();
            return None;
        };
        let frame = self.save_frame();
        let kept = self.context.shelf.kept.attempts.iter().find(|kept| kept.key == key);
        let known = self.context.shelf.open_attempt.replace(KeptAttempt {
            key: key.clone(),
            progress,
            frame: frame.clone(),
        });
        let is_changed = match known.filter(|known| known.key == key) {
            // If another tab has continued it, only an edit in this one takes it back.
            Some(known) if kept.is_some_and(|kept| *kept != known) => {
                known.progress != progress || known.frame.stage.edits() != frame.stage.edits()
            }
            Some(known) => known.frame != frame,
            None if let Some(kept) = kept.filter(|kept| kept.progress > progress) => {
                return Some(kept.frame.clone());
            }
            None => true,
        };
        if is_changed && progress > 0 {
            self.shelf.change(Change::KeepAttempt(KeptAttempt { key, progress, frame }));
        } else if is_changed && kept.is_some() {
            self.shelf.change(Change::ForgetAttempt(key));
        }
        None
    }

    /// Discards the open attempt, because the user starts it again.
    pub fn forget_attempt(&mut self) {
        if let Some(attempt) = self.activity.attempt(self).filter(|it| self.shelf.attempt(&it.key).is_some())
        {
            self.shelf.change(Change::ForgetAttempt(attempt.key));
        }
    }
}

impl Context {
    /// Discards every attempt within this homework, and the Back button's way to them.
    pub fn erase_attempts(&mut self, task: &Task) {
        self.shelf.change(Change::ForgetAttempts(Attempt::prefix(task)));
        self.shelf.tab.places.clear();
    }
}
