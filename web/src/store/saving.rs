//! Saves the page's state to browser storage and the URL.

use super::startup::DEPTH;
use super::{Store, router};
use crate::model::Model;
use crate::model::saved::SavedPage;
use crate::model::shelf::Change;
use crate::platform::history;
use crate::screens::{Input, shelf};
use crate::storage;
use crate::storage::run::SaveResult;
use std::rc::Rc;

/// The interval between saves, in milliseconds.
const SAVE_EVERY: f64 = 1500.0;

impl Store {
    pub(super) fn keeps_run(&self) -> bool {
        keeps_run(&self.model())
    }

    /// Saves the run to storage and the URL. Saves are rate-limited, and less frequent during playback.
    pub(super) fn save_if_due(&self, wall: f64) {
        if self.is_save_deferred.take() || wall < self.next_save_time.get() {
            return;
        }
        self.router.catch_up();
        if !self.has_unsaved_changes.get() || !self.keeps_run() {
            return;
        }
        let pause = if self.model.borrow().playback.is_playing() { SAVE_EVERY * 4.0 } else { SAVE_EVERY };
        self.next_save_time.set(wall + pause);
        self.router.keep(&self.model().text(), self.model().view_name());
        let outcome = self.save_state();
        let is_at_stake =
            |model: &Model| model.is_guided() || !model.session.shown_interventions().is_empty();
        if outcome.is_refused && is_at_stake(&self.model()) && self.screens.borrow_mut().backup.take_warning()
        {
            self.with(|model| model.warn_not_stored());
        }
    }

    fn save_state(&self) -> SaveResult {
        self.has_unsaved_changes.set(false);
        save(&mut self.model.borrow_mut(), &mut self.run_slot.borrow_mut())
    }

    /// Saves what is still waiting when the page is hidden. It then gets no frames, and a browser may discard it
    /// without unloading it.
    pub(super) fn save_on_hide(self: &Rc<Self>) {
        self.save_work();
        if self.has_unsaved_changes.get() && self.keeps_run() {
            self.save_state();
            // The URL is still behind.
            self.has_unsaved_changes.set(true);
        }
    }

    /// Saves any unsaved state when the page unloads.
    pub(super) fn save_on_leave(self: &Rc<Self>) {
        self.save_work();
        if !self.keeps_run() {
            return drop(self.speaker.take());
        }
        let outcome = self.save_state();
        self.router.leave(outcome.survives_reload);
        // The browser may restore this same page later.
        self.has_unsaved_changes.set(true);
        drop(self.speaker.take());
    }

    fn save_work(self: &Rc<Self>) {
        if self.feed(Input::Leave) {
            self.redraw();
        }
        storage::flush();
    }
}

/// Whether the page is stored. A live cluster keeps its own run, and an untouched first screen has nothing to keep.
pub(crate) fn keeps_run(model: &Model) -> bool {
    let is_untouched = model.is_untouched_welcome() && model.page.is_none() && model.overlay.is_none();
    !model.is_live() && !(is_untouched && !storage::run::exists())
}

/// Stores the frames and the shell.
pub(crate) fn save(model: &mut Model, slot: &mut storage::RunSlot) -> SaveResult {
    // Without this choice, a stored page means an experienced user.
    if storage::load(DEPTH).is_none() {
        storage::save(DEPTH, if model.plain { "plain" } else { "full" });
    }
    let address = router::is_written_by_page().then(history::fragment);
    let mut result = slot.save(SavedPage { address, ..model.save() });
    if let Some(run) = result.displaced.take() {
        model.shelf.change(Change::KeepRun(run));
        shelf::store(model);
    }
    result
}
