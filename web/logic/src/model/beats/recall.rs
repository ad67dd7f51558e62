//! Shows the beat at the cursor again after a reload, a link or a change of scene.

use super::{SLICES_AT_ONCE, story};
use crate::model::Model;
use crate::model::experiment;
use crate::run::playback::Report;
use crate::run::reel::SavedBeat;
use crate::run::reel::playlist::Step;
use crate::run::reel::{Latest, Recall, SLICES};
use kraftscope_core::beats::{Position, Stretch, Subject};
use kraftscope_scenes::sequence::Horizon;

impl Model {
    /// Shows another scene at the user's request. If a beat was paused, that scene's latest beat takes its place.
    pub(in crate::model) fn switch_scene(&mut self, subject: Subject) {
        if subject == self.subject() {
            return;
        }
        let has_beat = self.reel.shot().is_some() || self.reel.recall.is_some();
        if has_beat && self.playback.is_stepping() {
            self.finish_beat();
        }
        self.show_scene(subject);
        if has_beat {
            self.recall_beat(false);
        }
    }

    /// Shows the scene of a run that was opened, and the beat that ends at its cursor, as soon as the run has loaded. An
    /// unknown scene is ignored, because a link can be cut off within its name.
    pub fn restore_view(&mut self, scene: Option<&str>) {
        if let Some(scene) = scene {
            let _ = self.show_named_scene(scene);
        }
        self.reel.is_recall_due = self.job.is_some();
        self.recall_beat(true);
    }

    /// Starts the search for the latest beat, which with `is_exact` must end at the cursor. In a small cluster it usually
    /// ends at once.
    pub fn recall_beat(&mut self, is_exact: bool) {
        // An activity may have another playlist for a new scene.
        self.deliver_reports();
        if self.maybe_recall_step() {
            return;
        }
        // A card that has concluded was narrated like a script, and nothing follows it.
        let has_concluded =
            self.playback.end().is_none() && matches!(self.permissions().horizon, Horizon::Event(_));
        let stretch = if has_concluded {
            Stretch { until: Some(self.position()), workload: false }
        } else {
            self.stretch()
        };
        self.start_recall(stretch, is_exact);
    }

    /// Starts a stored beat, and returns whether the run has it. The caller puts the cursor back.
    pub(in crate::model) fn restore_beat(&mut self, saved: &SavedBeat) -> bool {
        self.find_key_records();
        let steps =
            self.playlist().into_iter().flat_map(|playlist| playlist.detail.iter().chain(&playlist.steps));
        let prepared = steps.filter_map(Step::beat).find(|beat| saved.is(beat)).cloned();
        let records = self.session.key_records();
        let found = || story::find_beat(&saved.search, self.session.history(), self.subject(), records);
        let Some(beat) = prepared.or_else(found) else { return false };
        self.context.stage.reel.start_known(&mut self.context.stage.session, beat);
        self.fold_shot();
        true
    }

    fn new_recall(&self, stretch: Stretch) -> Recall {
        let session = &self.session;
        let floor = self.permissions().floor.filter(|start| *start <= self.position());
        let cursor = Position { event: session.event(), time: self.player.time().max(session.now()) };
        // Playback begins a beat at each result.
        let floor = floor.max(session.prepared_start()).max(experiment::latest_rest(self, cursor));
        Recall::new(self.beat_finder(), stretch, floor.unwrap_or_default(), cursor)
    }

    /// Whether a still picture lacks the beat for its caption.
    pub fn lacks_latest_beat(&self) -> bool {
        let is_busy = self.is_moving() || self.job.is_some() || self.reel.recall.is_some();
        let is_known = self.reel.shot().is_some() || matches!(self.reel.latest, Latest::Found(_));
        !is_busy && !is_known && self.page.is_none() && !self.shows_events() && !self.profile().is_narrated
    }

    /// Searches for that beat while `has_time` allows. Returns whether the search has just ended.
    pub(in crate::model) fn find_latest_beat(&mut self, has_time: impl Fn() -> bool) -> bool {
        if !self.lacks_latest_beat() {
            return false;
        }
        self.find_key_records();
        let mut recall = match std::mem::take(&mut self.reel.latest) {
            Latest::Searching(recall) => recall,
            Latest::Unknown | Latest::Found(_) => self.new_recall(self.stretch()),
        };
        while !recall.advance(self.session.history(), (self.session.slice_events() / SLICES).max(1)) {
            if !has_time() {
                self.reel.latest = Latest::Searching(recall);
                return false;
            }
        }
        self.reel.latest = Latest::Found(recall.into_shot(&self.session).map(|shot| shot.beat));
        self.playback.report(Report::Jumped);
        true
    }

    fn start_recall(&mut self, stretch: Stretch, is_exact: bool) {
        self.find_key_records();
        self.reel.recall = Some(self.new_recall(stretch));
        self.reel.is_recall_exact = is_exact;
        let mut slices = if self.session.is_large() { 0..0 } else { 0..SLICES_AT_ONCE };
        self.continue_recall(|| slices.next().is_some());
    }

    /// Continues the search while `has_time` allows. Returns whether it has just ended.
    pub(in crate::model) fn continue_recall(&mut self, mut has_time: impl FnMut() -> bool) -> bool {
        let Some(mut recall) = self.reel.recall.take() else { return false };
        // Playback finds its own beats.
        if !self.playback.is_still() || self.job.is_some() {
            return false;
        }
        let events = (self.session.slice_events() / SLICES).max(1);
        while !recall.advance(self.session.history(), events) {
            if !has_time() {
                self.reel.recall = Some(recall);
                return false;
            }
        }
        let is_exact = self.reel.is_recall_exact;
        let (finder, stretch) = recall.options();
        let shot = recall.into_shot(&self.session);
        let next = self.session.event().next();
        if shot.as_ref().is_some_and(|shot| experiment::maybe_show_short_lapse(self, shot.beat.to, next)) {
            return true;
        }
        if let Some(shot) = shot
            && (!is_exact || shot.beat.to.event == self.session.event())
        {
            let from = shot.beat.from;
            self.context.stage.reel.show_past(&mut self.context.stage.playback, shot);
            self.reel.record_search((from, finder, stretch));
        }
        self.announce(Report::Recalled);
        if is_exact && let Some(shot) = self.context.stage.reel.shot() {
            // A run's text lacks the time that playback has added since its last event.
            self.context.stage.player.jump(shot.beat.to.time.max(self.context.stage.session.now()));
        }
        true
    }
}
