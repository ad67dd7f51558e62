//! The user's own runs that another has replaced.
//!
//! A run from a link or a file is *borrowed* until the user acts in it. Until then, *Sandbox* returns to their own.

use super::Change;
use crate::model::navigation::sandbox_genesis;
use crate::model::saved::SavedStage;
use crate::model::{Context, Model, Notice, RunMsg};
use crate::run::session::Session;

impl Model {
    /// Keeps the user's own run, which is about to be replaced. The stack must have no other frame.
    pub(in crate::model) fn set_own_run_aside(&mut self) {
        let stage = self.save_own_stage();
        let is_untouched_welcome = self.is_untouched_welcome();
        if !stage.is_borrowed {
            self.shelf.tab.own = (!is_untouched_welcome).then(|| stage.clone());
        }
        self.keep_run(stage);
    }

    /// Makes the displayed run the previous one, although it is not the user's work.
    pub(in crate::model) fn set_shown_run_aside(&mut self) {
        let stage = self.save_stage();
        if !stage.run.is_empty() {
            self.shelf.tab.previous = Some(stage);
        }
    }

    /// Keeps the open activity's run as it ends, if the user has built something there.
    pub(in crate::model) fn keep_abandoned_run(&mut self) {
        if self.activity.leaves_run(self) {
            let run_id = self.shelf.new_run_id();
            self.context.keep_run(SavedStage { run_id, ..self.save_stage() });
            self.notify(
                Notice::good("board.kept", Vec::new()).with_button("notice.previous.back", RunMsg::Previous),
            );
        }
    }

    /// Lets `replace` put another run in the place of the displayed one, which is then only the previous run.
    pub(in crate::model) fn instead_of_shown_run(&mut self, replace: impl FnOnce(&mut Model)) {
        self.shelf.is_superseding = self.suspended.is_empty();
        replace(self);
        self.shelf.is_superseding = false;
    }

    /// Marks the displayed run as a link's, on a page that had the user's `own` run. A warning about the link stays.
    pub fn borrow_instead_of(&mut self, own: Option<SavedStage>) {
        self.borrow_run();
        let Some(own) = own.filter(|own| !own.is_borrowed).or_else(|| self.shelf.tab.own.take()) else {
            return;
        };
        self.shelf.tab.own = Some(own.clone());
        if own.is_work() && own.run != self.text() {
            let notice = self.notice.take().unwrap_or_else(|| self.loaded_notice());
            self.notify(notice.with_way_back());
        }
        self.keep_run(own);
    }

    /// Shows the user's own run instead of a borrowed one, if they had built anything in it.
    pub(in crate::model) fn return_from_borrowed_run(&mut self) {
        let own = self.shelf.tab.own.clone().filter(|own| own.is_work() && self.own_stage().is_borrowed);
        if let Some(own) = own {
            self.show_stored_run(own);
        }
    }

    /// The runs that the user has built and left, the latest first. One that the own run continues is not among them.
    pub fn earlier_runs(&self) -> Vec<&SavedStage> {
        if self.shelf.kept.runs.is_empty() {
            return Vec::new();
        }
        let own = self.save_own_stage();
        self.shelf.kept.runs.iter().rev().filter(|run| !own.contains(run)).collect()
    }

    /// Reports that a run has been loaded, and where the user finds the one that they had built.
    pub(in crate::model) fn loaded_notice(&self) -> Notice {
        let own = self.shelf.tab.own.as_ref().filter(|own| self.is_borrowed && own.is_work());
        let is_kept = own.is_some_and(|own| !self.save_own_stage().contains(own));
        Notice::good(if is_kept { "notice.loaded.kept" } else { "notice.loaded" }, Vec::new())
    }

    pub(in crate::model) fn show_previous_run(&mut self) {
        if let Some(previous) = self.shelf.tab.previous.clone() {
            self.show_stored_run(previous);
            self.notify(Notice::good("notice.previous", Vec::new()).with_way_back());
        }
    }

    pub(in crate::model) fn show_kept_run(&mut self, text: &str) {
        if let Some(run) = self.shelf.kept.runs.iter().find(|run| run.run == text).cloned() {
            let run_id = self.shelf.new_run_id();
            self.show_stored_run(SavedStage { run_id, ..run });
            self.notify(Notice::good("notice.loaded", Vec::new()).with_way_back());
        }
    }

    /// Shows the own run with this number, as the browser's history asks. Returns whether the tab still has it.
    pub fn show_run_with_id(&mut self, id: u32) -> bool {
        if self.own_stage().run_id == id {
            return true;
        }
        let known = [&self.shelf.tab.previous, &self.shelf.tab.own]
            .into_iter()
            .flatten()
            .find(|run| run.run_id == id);
        known.cloned().map(|run| self.show_stored_run(run)).is_some()
    }

    /// Returns to the previous run, because the displayed one has failed to load.
    pub(in crate::model) fn discard_for_previous_run(&mut self) {
        self.is_borrowed = true;
        match self.shelf.tab.previous.clone() {
            Some(previous) => self.show_stored_run(previous),
            None => self.begin(sandbox_genesis()),
        }
        self.shelf.tab.previous = None;
    }

    /// Makes a stored run the user's own.
    pub fn show_stored_run(&mut self, stage: SavedStage) {
        let session = match Session::begin(&stage.run) {
            Ok((session, _)) => session,
            Err(what) => return drop(self.not_loaded(what)),
        };
        self.leave_all();
        self.replace_session(session);
        self.overlay = None;
        self.defer_stage(stage);
        self.load_stored_run();
    }
}

impl Context {
    /// Makes a stored run the previous one, and keeps it for good if the user has built it.
    pub fn keep_run(&mut self, stage: SavedStage) {
        if stage.is_work() && !self.shelf.is_superseding {
            self.shelf.change(Change::KeepRun(stage.clone()));
        }
        self.shelf.tab.previous = Some(stage);
    }

    /// Marks the displayed run as one from a link or a file.
    pub(in crate::model) fn borrow_run(&mut self) {
        self.is_borrowed = true;
        self.run_id = self.shelf.new_run_id();
    }

    /// Whether there is a previous run.
    pub fn has_previous(&self) -> bool {
        self.shelf.tab.previous.is_some()
    }
}
