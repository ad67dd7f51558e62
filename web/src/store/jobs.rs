//! Runs the model's job in the frame loop.
//!
//! Rendering a large cluster takes several times a frame's budget, so only the progress indicator is rendered until the
//! job ends. The page catches up whenever it is rendered for another reason, such as a click.

use super::Store;
use crate::browser::clock;
use gloo_timers::callback::Timeout;
use std::rc::Rc;
use yew::Callback;

/// The time budget for a job in milliseconds, in each frame and once between two frames. Playback is paused meanwhile.
pub(super) const WORK_PER_FRAME: f64 = 40.0;
/// The time budget for deferred checks, in milliseconds per frame. The page is in use meanwhile.
pub(super) const CHECKS_PER_FRAME: f64 = 10.0;

impl Store {
    /// Registers the callback that renders the progress indicator.
    pub(crate) fn on_progress(&self, draw: Callback<()>) {
        self.draw_progress.replace(draw);
    }

    /// Updates the view that a job has left behind. Called before the page is rendered.
    pub(crate) fn catch_up(&self) {
        if let Ok(mut model) = self.model.try_borrow_mut() {
            model.catch_up();
        }
        self.is_rendered.set(true);
    }

    /// Spends this frame on the job. Returns whether there was one.
    pub(super) fn job_frame(self: &Rc<Self>, wall: f64) -> bool {
        if self.model().job.is_none() {
            return false;
        }
        // Canvases and close-up scenes are empty after a render until they get a frame.
        if self.is_rendered.take() {
            self.show_frame(wall);
        }
        self.model.borrow_mut().defer_checks();
        self.continue_job(wall);
        self.frame_ended.set(clock());
        // The browser would be idle from painting this frame until the display is ready for the next.
        let store = Rc::clone(self);
        self.job_timer.replace(Some(Timeout::new(0, move || store.continue_job(clock()))));
        true
    }

    /// Works on the job, if it has not ended, for one budget that began at `wall`.
    fn continue_job(&self, wall: f64) {
        if self.model().job.is_none() {
            return;
        }
        self.model.borrow_mut().work(|| clock() - wall < WORK_PER_FRAME);
        self.has_unsaved_changes.set(true);
        if self.model().job.is_some() {
            let draw = self.draw_progress.borrow().clone();
            draw.emit(());
        } else {
            self.redraw();
        }
    }
}
