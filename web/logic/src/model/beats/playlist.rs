//! Plays the reel's [`Playlist`]: forwards, backwards, and again after a change of view.

use crate::model::{Context, Model};
use crate::run::playback::Report;
use crate::run::reel::playlist::{Content, Playlist, Script, Step};
use crate::run::reel::{Next, Timing};
use kraftscope_core::beats::{Beat, Position};
use std::rc::Rc;

impl Model {
    /// Starts the first of those steps.
    pub(super) fn start_step(&mut self) -> Option<Next> {
        if self.maybe_end_detail() && self.playback.is_playing() {
            return Some(Next::End);
        }
        let next = self.coming_steps()?.next().map(|step| step.content.clone());
        let is_continued = self.playlist()?.is_continued;
        let Some(content) = next else {
            self.announce(Report::PlaylistEnded);
            return Some(if is_continued { Next::Started } else { Next::End });
        };
        self.start_content(content);
        Some(Next::Started)
    }

    /// Shows the step that ends at the cursor again. Returns whether that makes a search unnecessary.
    pub(super) fn maybe_recall_step(&mut self) -> bool {
        let Some(playlist) = self.playlist() else { return false };
        let mut steps = playlist.played().iter();
        if playlist.script.is_none() {
            // A step of another scene can end at the same time, but with another event.
            let shown = self.shown_position();
            let exact = steps.clone().rposition(|step| step.beat().is_some_and(|beat| beat.to == shown));
            let index = exact.or_else(|| {
                steps.rposition(|step| step.beat().is_some_and(|beat| beat.to.time == shown.time))
            });
            if shown > playlist.start
                && let Some(index) = index
            {
                self.show_step(index);
            }
            return true;
        }
        // A run's text lacks the time that playback has added since its last event.
        let Some(step) = steps.rfind(|step| step.end().event == self.session.event()) else { return false };
        self.show_before(step.end());
        self.announce(Report::Recalled);
        true
    }
}

impl Context {
    /// The playlist, if it applies to what is on the stage.
    pub fn playlist(&self) -> Option<&Playlist> {
        let playlist = self.reel.playlist.as_ref()?;
        playlist.script.as_ref().is_none_or(|script| self.shows_script(script)).then_some(playlist)
    }

    fn shows_script(&self, script: &Script) -> bool {
        let is_attempt = script.precedes_attempt && self.playback.end().is_none();
        !is_attempt
            && self.followed.is_none()
            && self.subject() == script.subject
            && script.interventions.starts_with(self.session.interventions())
    }

    /// Makes this step the whole playlist, and plays it once.
    pub fn play_step(&mut self, step: Step) {
        let start = step.beat().map_or(step.end(), |beat| beat.from);
        let content = step.content.clone();
        self.reel.playlist = Some(Playlist { start, steps: vec![step], ..Playlist::default() });
        self.start_content(content);
        self.player.jump(start.time);
        if self.reel.shot().is_some() {
            self.playback.step();
        }
    }

    fn start_content(&mut self, content: Content) {
        match content {
            Content::Beat { beat, .. } => {
                let has_captions_first = self.playlist().is_some_and(|playlist| playlist.has_captions_first);
                let timing = Timing { is_caption_last: false, ..Timing::of(&beat) };
                self.stage.reel.start_known(&mut self.stage.session, *beat);
                self.reel.timing = has_captions_first.then_some(timing);
                self.fold_shot();
            }
            Content::Still(at) => self.show_still(at),
        }
    }

    /// The end of what is on the screen.
    pub fn shown_position(&self) -> Position {
        self.reel.shot().map_or_else(|| self.position(), |shot| shot.beat.to)
    }

    /// The index of the latest step that has begun.
    pub fn step_index(&self) -> Option<usize> {
        let shown = self.shown_position();
        self.playlist()?.played().iter().rposition(|step| step.has_begun(shown))
    }

    /// Shows the last frame of the step with this index, if there is one.
    pub fn show_step(&mut self, index: usize) {
        let Some(step) = self.playlist().and_then(|playlist| playlist.played().get(index)) else { return };
        let Content::Beat { beat, .. } = &step.content else { return self.show_still(step.end()) };
        let time = beat.to.time;
        self.show_last_of(index + 1);
        self.fold_shot();
        self.session.wait(time);
    }

    /// Goes to a position, without a beat.
    pub fn show_still(&mut self, at: Position) {
        self.session.seek(at.event);
        self.session.wait(at.time);
        self.follow();
    }

    /// The beat on which the playlist rests.
    pub fn key_beat(&self) -> Option<&Beat> {
        let playlist = self.playlist()?;
        playlist.steps.get(playlist.key?)?.beat()
    }

    /// Whether the key beat is on the screen.
    pub fn shows_key_beat(&self) -> bool {
        self.reel.shot().is_some_and(|shot| self.key_beat() == Some(&shot.beat))
    }

    /// Shows the last of the first `count` steps, or else the playlist's start.
    fn show_last_of(&mut self, count: usize) {
        let Some(playlist) = self.playlist() else { return };
        let steps = &playlist.steps[..count];
        if let Some(&Step { content: Content::Still(at), .. }) = steps.last() {
            return self.show_still(at);
        }
        let beats = steps.iter().filter_map(Step::beat).cloned().map(Rc::new).collect();
        let floor = Some(playlist.start);
        let time = self.stage.reel.show_last(&mut self.stage.session, &mut self.stage.playback, beats, floor);
        self.player.jump(time);
    }

    /// Tells the reel if the beat that it has just put on the screen is a folded step.
    pub(super) fn fold_shot(&mut self) {
        let step = self.reel.shot().and_then(|shot| self.playlist()?.step_of(&shot.beat));
        if let Some(&Step { content: Content::Beat { last_start: Some(last_start), .. }, .. }) = step {
            self.stage.reel.fold(&mut self.stage.session, last_start);
        }
    }

    /// That step.
    pub fn current_step(&self) -> Option<&Step> {
        self.playlist()?.steps.get(self.step_index()?)
    }

    /// Whether playback has finished, and the cursor is still at the key beat.
    pub fn rests_on_key_beat(&self) -> bool {
        self.playback.end().is_none()
            && self.key_beat().is_some_and(|key| key.to.event == self.session.event())
    }

    /// The steps that playback has yet to show. `None` if the reel has to find the next beat instead.
    pub fn coming_steps(&self) -> Option<impl Iterator<Item = &Step>> {
        let playlist = self.playlist()?;
        let end = self.playback.end();
        if playlist.script.is_some() && end.is_none() {
            return None;
        }
        let shown = self.shown_position();
        let is_coming =
            move |step: &&Step| shown < step.end() && end.is_none_or(|end| step.end().event <= end);
        Some(playlist.detail.iter().chain(playlist.played()).filter(is_coming))
    }

    /// Removes a detail whose last beat has been shown. Returns whether there was one.
    fn maybe_end_detail(&mut self) -> bool {
        let shown = self.shown_position();
        let Some(Playlist { detail, .. }) = &mut self.reel.playlist else { return false };
        let is_over = detail.last().is_some_and(|last| last.end() <= shown);
        if is_over {
            detail.clear();
        }
        is_over
    }

    /// Holds the last frame for `wall` more milliseconds. Returns whether it is time for the next beat.
    pub(super) fn hold_step(&mut self, wall: f64) -> bool {
        let playlist = self.playlist().filter(|playlist| playlist.detail.is_empty());
        let hold = playlist.and_then(|it| self.current_step().map_or(it.opening_hold, |step| step.hold));
        // The key beat stays on the screen beside the conclusion, so it needs no hold of its own.
        self.reel.hold_for(hold, wall) || (self.shows_key_beat() && !self.presentation.is_on)
    }

    /// Shows the last frame of the last step that starts before `until`. Returns whether the playlist reaches that far.
    pub(super) fn maybe_show_step_before(&mut self, until: Position) -> bool {
        let Some(playlist) = self.playlist() else { return false };
        if playlist.script.as_ref().is_some_and(|script| until < playlist.start || until.event > script.end) {
            return false;
        }
        let is_earlier = |step: &&Step| step.beat().map_or(step.end(), |beat| beat.from) < until;
        let count = playlist.played().iter().take_while(is_earlier).count();
        self.show_last_of(count);
        true
    }
}
