//! Finds the beat at the cursor again after a reload, a link or a change of scene.

use crate::model::Model;
use kraftscope_core::beats::{self, Beat, Subject};

impl Model {
    /// Shows another scene at the user's request. If a beat was paused, that scene's latest beat takes its place.
    pub(in crate::model) fn switch_scene(&mut self, subject: Subject) {
        let has_beat = self.reel.shot().is_some() && subject != self.subject();
        if has_beat && self.reel.stepping {
            self.finish_beat();
        }
        self.show_scene(subject);
        if has_beat && let Some(beat) = self.latest_beat() {
            self.reel.show_past(&mut self.session, beat);
        }
    }

    /// Shows the scene of a run that was opened, and the beat that ends at its cursor, as soon as the run has loaded. An
    /// unknown scene is ignored, because a link can be cut off within its name.
    pub fn restore_view(&mut self, scene: Option<&str>) {
        if let Some(scene) = scene {
            let _ = self.show_named_scene(scene);
        }
        self.reel.is_recall_due = self.job.is_some();
        let Some(beat) = self.latest_beat().filter(|beat| beat.to.event == self.session.event()) else {
            return;
        };
        // A run's text has its last event, but not the time that passed after it.
        self.player.jump(beat.to.time);
        self.reel.show_past(&mut self.session, beat);
    }

    /// `None` during playback, which finds its own beats, and where searching the past would stall the page.
    fn latest_beat(&self) -> Option<Beat> {
        if self.player.playing || self.job.is_some() || self.session.is_large() || self.session.is_fed() {
            return None;
        }
        let workload = self.stretch().workload && self.activity.comparison().is_none();
        beats::latest(self.session.history(), self.subject(), self.position(), workload)
    }
}
