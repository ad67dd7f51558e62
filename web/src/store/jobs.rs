//! Runs the model's job in the frame loop.
//!
//! Rendering a large cluster takes several times a frame's budget, so only the progress indicator is rendered until the
//! job ends. The page catches up whenever it is rendered for another reason, such as a click.

use super::Store;
use crate::platform::clock;
use yew::Callback;

/// The time budget for a job, in milliseconds per frame. Playback is paused meanwhile.
pub(super) const WORK_PER_FRAME: f64 = 40.0;

impl Store {
    /// Registers the callback that renders the progress indicator.
    pub fn on_progress(&self, draw: Callback<()>) {
        self.draw_progress.replace(draw);
    }

    /// Updates the view that a job has left behind. Called before the page is rendered.
    pub fn catch_up(&self) {
        if let Ok(mut model) = self.model.try_borrow_mut() {
            model.catch_up();
        }
        self.is_rendered.set(true);
    }

    /// Spends this frame on a job that does not show partial results. Returns whether there was one.
    pub(super) fn job_frame(&self, wall: f64) -> bool {
        if !self.model().has_hidden_job() {
            return false;
        }
        // Canvases and close-up scenes are empty after a render until they get a frame.
        if self.is_rendered.take() {
            let tick = self.tick(wall);
            self.frames.show(&tick);
            self.show_panes(&tick);
        }
        self.model.borrow_mut().work(|| clock() - wall < WORK_PER_FRAME);
        self.frame_ended.set(clock());
        self.has_unsaved_changes.set(true);
        if self.model().has_hidden_job() {
            let draw = self.draw_progress.borrow().clone();
            draw.emit(());
        } else {
            self.redraw();
        }
        true
    }
}
