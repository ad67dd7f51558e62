//! What the scenes need to draw a frame.

use super::Store;
use crate::activities::lesson::contrast;
use crate::browser::clock;
use crate::model::{Model, experiment};
use crate::platform::dom;
use crate::platform::frame::{Layout, Tick};

/// While a large cluster plays, a wait is laid out once in this many frames. Its clock and its messages move in every
/// frame, and its rings and timers only then.
const FRAMES_PER_LAYOUT: u32 = 8;
/// A running cluster is laid out in every second frame. If that frame has other work, it waits for up to this many.
const MAX_RUNNING_FRAMES_PER_LAYOUT: u32 = 4;

impl Store {
    /// Chooses the layout of this frame. A renewal is postponed while the frame `is_copying` a snapshot, because both
    /// are slow.
    pub(super) fn choose_layout(&self, model: &Model, is_copying: bool) -> Layout {
        let age = self.layout_age.get() + 1;
        let layout = if !(model.session.is_large() && model.playback.is_playing() && model.plays_beats()) {
            Layout::Exact
        } else if age >= FRAMES_PER_LAYOUT && !is_copying {
            Layout::Renewed
        } else {
            Layout::Kept
        };
        self.layout_age.set(if layout == Layout::Kept { age } else { 0 });
        layout
    }

    /// Chooses the layout of a running cluster's frame. The frames in between have time for renders and saves.
    pub(super) fn choose_running_layout(&self, is_busy: bool) -> Layout {
        let age = self.layout_age.get() + 1;
        let is_due = age >= if is_busy { MAX_RUNNING_FRAMES_PER_LAYOUT } else { 2 };
        self.layout_age.set(if is_due { 0 } else { age });
        if is_due {
            self.is_save_deferred.set(true);
        }
        if is_due { Layout::Exact } else { Layout::Kept }
    }

    /// Draws the scenes without advancing them.
    pub(crate) fn show_frame(&self, wall: f64) {
        let tick = self.tick(wall);
        self.frames.show(&tick);
        self.show_beside(&tick);
    }

    /// The input for drawing the current frame.
    pub(crate) fn tick(&self, wall: f64) -> Tick {
        let model = self.model.borrow();
        let now = if model.plays_beats() {
            model.session.recent_snapshot(model.subject())
        } else {
            model.session.snapshot(model.subject())
        };
        let tick = Tick {
            time: model.player.time(),
            now,
            shot: if experiment::is_between_beats(&model) { None } else { model.reel.shot().cloned() },
            transits: model.transits().map(Into::into),
            playing: model.is_moving(),
            layout: Layout::Exact,
            reduced_motion: dom::prefers_reduced_motion(),
            wall,
        };
        self.beliefs.borrow_mut().apply(&model, &tick).unwrap_or(tick)
    }

    /// In a large cluster, a render that was put off gets two frames to itself: one to build the view, and one to draw
    /// the page. Returns whether this is one of them.
    pub(super) fn catches_up(&self) -> bool {
        if !self.has_deferred_render.get() || !self.model().session.is_large() {
            return false;
        }
        let was_stale = self.model().session.update_view();
        self.layout_age.set(FRAMES_PER_LAYOUT);
        self.frame_ended.set(clock());
        if !was_stale {
            self.has_deferred_render.set(false);
            self.redraw();
        }
        true
    }

    /// Draws the second cluster of a lesson's card.
    pub(super) fn show_beside(&self, tick: &Tick) {
        self.model.borrow_mut().follow_beside();
        let model = self.model.borrow();
        let beside =
            model.beside.as_ref().map(|it| (it.session.snapshot(model.subject()), it.shot(tick.time)));
        let beside = beside.map(|(now, shot)| (now, shot, tick.time));
        let beside =
            beside.or_else(|| contrast::shown(&model).map(|it| (it.snapshot.clone(), None, it.time)));
        drop(model);
        if let Some((now, shot, time)) = beside {
            self.beside_frames.show(&Tick { now, shot, time, transits: None, ..*tick });
        }
    }
}
