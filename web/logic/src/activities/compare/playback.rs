//! Moves through a comparison: each variant's opening and steps in turn, and then the result.
//!
//! Each variant has a playlist for the shown scene. This module leads from one to the next.

use super::story::{Story, moment};
use super::{Compare, Cursor, Screen, VariantRun};
use crate::model::Context;
use crate::run::reel::playlist::{Playlist, Step};
use kraftscope_core::beats::{Beat, Position};

/// How long playback rests on a step, in milliseconds.
const HOLD_MILLIS: f64 = 3000.0;

impl Compare {
    /// Gives the reel the steps of the shown variant in the shown scene, unless it has them.
    pub(super) fn load_playlist(&mut self, cx: &mut Context) {
        let subject = cx.subject();
        if self.story.as_ref().is_some_and(|story| story.subject == subject) {
            return;
        }
        let Some(VariantRun { findings, .. }) = self.run() else { return };
        let story = Story::of(cx.session.history(), findings, subject);
        let detail_end = cx.reel.playlist.as_ref().and_then(|playlist| playlist.detail.last()).map(Step::end);
        let steps = story.steps.iter().map(|step| Step::of(step.beat.clone(), step.last_start));
        cx.reel.playlist = Some(Playlist {
            start: findings.start,
            steps: steps.map(|step| Step { hold: Some(HOLD_MILLIS), ..step }).collect(),
            detail: detail(&story, detail_end),
            opening_hold: Some(HOLD_MILLIS),
            is_continued: self.current + 1 < self.runs.len(),
            ..Playlist::default()
        });
        self.story = Some(story);
    }

    pub(super) fn show_next_variant(&mut self, cx: &mut Context) {
        if self.screen != Screen::Story {
            return;
        }
        let variant = self.current + 1;
        self.go_to(
            cx,
            if variant < self.runs.len() { Cursor { variant, ..Cursor::default() } } else { Cursor::RESULT },
        );
    }

    /// Whether nothing has happened yet in the shown variant.
    pub(super) fn is_at_opening(&self, cx: &Context) -> bool {
        self.run().is_none_or(|run| cx.shown_position() <= run.findings.start)
    }

    pub(super) fn cursor(&self, cx: &Context) -> Cursor {
        if self.screen != Screen::Story {
            return Cursor { screen: self.screen, ..Cursor::RESULT };
        }
        let time = (!self.is_at_opening(cx)).then(|| cx.shown_position().time);
        let later = cx.playlist().zip(cx.step_index()).map(|(playlist, index)| &playlist.steps[index + 1..]);
        let steps_before =
            later.into_iter().flatten().take_while(|step| Some(step.end().time) == time).count();
        Cursor { screen: Screen::Story, variant: self.current, time, steps_before }
    }

    pub(super) fn go_to(&mut self, cx: &mut Context, cursor: Cursor) {
        if cursor.screen != Screen::Story {
            self.show_end(cx, usize::MAX);
            self.screen = cursor.screen;
            self.is_revealed = true;
            return;
        }
        self.show_opening(cx, cursor.variant);
        if let Some(time) = cursor.time.filter(|time| *time >= cx.session.now()) {
            cx.session.seek_time(time);
            cx.session.wait(time);
            cx.follow();
            cx.request(move |model| {
                model.recall_beat(true);
                if cursor.steps_before > 0
                    && let Some(index) = model.step_index()
                {
                    model.show_step(index.saturating_sub(cursor.steps_before));
                }
            });
        }
    }

    /// Shows a variant before its first step. A scene that the user has chosen stays.
    fn show_opening(&mut self, cx: &mut Context, variant: usize) -> Option<()> {
        let variant = variant.min(self.runs.len().checked_sub(1)?);
        if let Some(session) = self.runs[variant].session.take() {
            let left = &mut self.runs[self.current];
            left.session = Some(std::mem::replace(&mut cx.stage.session, session));
            let subject = cx.reel.subject;
            if subject == left.findings.subject || !subject.exists(&cx.session.view()) {
                cx.reel.subject = self.runs[variant].findings.subject;
            }
            self.current = variant;
            self.story = None;
            cx.selected = None;
            cx.why = None;
        }
        self.screen = Screen::Story;
        let start = self.runs[variant].findings.start;
        self.load_playlist(cx);
        cx.reel.playlist.as_mut()?.detail.clear();
        cx.show_still(start);
        Some(())
    }

    fn show_end(&mut self, cx: &mut Context, variant: usize) {
        self.show_opening(cx, variant);
        show_last(cx, |_| true);
    }

    /// Pauses on the previous step, which can belong to the previous variant.
    pub(super) fn step_back(&mut self, cx: &mut Context) {
        cx.playback.pause();
        let until = cx.reel.shot().map_or_else(|| cx.position(), |shot| shot.beat.from);
        let Cursor { screen, variant, time, .. } = self.cursor(cx);
        match screen {
            Screen::Scale => self.go_to(cx, Cursor::RESULT),
            Screen::Result => self.show_end(cx, usize::MAX),
            Screen::Story if time.is_none() && variant > 0 => self.show_end(cx, variant - 1),
            Screen::Story => {
                self.show_opening(cx, variant);
                show_last(cx, |step| step.end() <= until);
            }
        }
    }

    /// Goes to a variant's opening, or plays the beats of one of its phases.
    pub(super) fn show_phase(&mut self, cx: &mut Context, variant: usize, phase: Option<usize>) {
        cx.playback.pause();
        self.show_opening(cx, variant);
        if let Some(phase) = phase {
            self.play_phase(cx, phase);
        }
    }

    fn play_phase(&self, cx: &mut Context, index: usize) -> Option<()> {
        let story = self.story.as_ref()?;
        let phase = *self.run()?.findings.phases().get(index)?;
        let is_inside = |beat: &&Beat| match beat.is_lapse() {
            true => beat.to.time > phase.start && beat.from.time < phase.end,
            false => beat.to.time >= phase.start && moment(beat) <= phase.end,
        };
        let start = story.beats.iter().find(is_inside)?.from;
        cx.reel.playlist.as_mut()?.detail =
            detail(story, story.beats.iter().rfind(is_inside).map(|beat| beat.to));
        cx.show_still(start);
        cx.playback.play();
        cx.request(|model| {
            model.start_beat(|| true);
        });
        Some(())
    }
}

/// The unfolded beats up to `end`.
fn detail(story: &Story, end: Option<Position>) -> Vec<Step> {
    let beats = story.beats.iter().filter(|beat| end.is_some_and(|end| beat.to <= end));
    beats.map(|beat| Step::of(beat.clone(), None)).collect()
}

/// Shows the final frame of the last step that fits, if there is one.
fn show_last(cx: &mut Context, fits: impl Fn(&Step) -> bool) {
    if let Some(index) = cx.playlist().and_then(|playlist| playlist.steps.iter().rposition(fits)) {
        cx.show_step(index);
    }
}

/// Lets playback start with the next step, because the user has already read the one on the screen.
pub(super) fn end_hold(cx: &mut Context) {
    if !cx.reel.is_moving() && cx.playlist().is_some_and(|playlist| playlist.detail.is_empty()) {
        cx.reel.hold(f64::INFINITY);
    }
}
