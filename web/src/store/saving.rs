//! Saves the page's state to browser storage and the URL.

use super::Store;
use super::startup::{SCENE_FORMAT, is_fresh};
use crate::model::Model;
use crate::model::coursework::homework::Homework;
use crate::platform::storage;
use crate::platform::storage::run::{HOMEWORK, SaveResult};
use crate::screens::Input;
use std::rc::Rc;

/// The interval between saves, in milliseconds.
const SAVE_EVERY: f64 = 1500.0;

impl Store {
    /// Restores the homework that the student was working on.
    pub(super) fn restore_homework(&self) {
        let text = if is_fresh() { None } else { storage::load(HOMEWORK) };
        self.model.borrow_mut().coursework.homework = text.and_then(|text| Homework::read(&text));
    }

    /// Whether the run is stored. A live cluster keeps its own, and an untouched welcome screen has none to keep.
    pub(super) fn keeps_run(&self) -> bool {
        let model = self.model.borrow();
        !model.is_live() && !model.is_untouched_welcome()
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
        let (text, outcome) = self.save_state();
        self.router.keep(&text, self.model().view_name());
        let is_at_stake =
            |model: &Model| model.is_guided() || !model.session.shown_interventions().is_empty();
        if outcome.is_refused && is_at_stake(&self.model()) && self.screens.borrow_mut().backup.take_warning()
        {
            self.with(Model::warn_not_stored);
        }
    }

    /// Saves the run, the open lesson and the user's suspended run. Returns the run's text too.
    fn save_state(&self) -> (String, SaveResult) {
        self.has_unsaved_changes.set(false);
        let model = self.model.borrow();
        let text = model.stored_text();
        let own = model.own_text().map(|text| text.to_string());
        let lesson = model.bookmark();
        let homework = model.coursework.homework.as_ref().map(|homework| homework.text.to_string());
        let scene = format!("{SCENE_FORMAT}{}", model.view_name().as_deref().unwrap_or("cluster"));
        let texts = [Some(text.clone()), Some(scene), own, lesson, homework];
        (text, self.run_slot.borrow_mut().save(&texts))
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
        let (_, outcome) = self.save_state();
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
