//! Stepping and playing by rows. Where the rows end, the controls have the meaning that the activity gives them.

use crate::model::{Context, Model, Notice, TimeMsg};
use crate::run::reel::Reel;
use kraftscope_core::history::NoteLog;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Span;
use kraftscope_scenes::sequence::{self, Horizon};

/// How long playback shows a row at normal speed, in milliseconds.
pub const ROW_MS: f64 = 2200.0;
/// The interval at which the sequence catches up with a running clock, in milliseconds.
const REFRESH_MS: f64 = 1000.0;
/// The time that a step lets pass if no episode is coming.
const IDLE_STEP: Span = Span::secs(10);

impl Model {
    /// Handles a playback control by rows. Returns whether it has.
    pub(in crate::model) fn maybe_move_by_rows(&mut self, msg: &TimeMsg) -> bool {
        if !self.shows_sequence() {
            return false;
        }
        match msg {
            TimeMsg::Toggle | TimeMsg::Play if !self.playback.is_playing() && self.has_row_pace() => {
                self.sequence_view.held_ms = ROW_MS;
                let has_row = self.next_row().is_some();
                if has_row {
                    self.playback.play();
                }
                has_row
            }
            // A live cluster takes its own steps.
            TimeMsg::Forward | TimeMsg::ForwardNotable if self.session.follows() => false,
            TimeMsg::Forward => self.maybe_go_to_next_row() || self.maybe_go_past_rows(),
            TimeMsg::ForwardNotable => self.maybe_go_to_next_episode() || self.maybe_go_past_rows(),
            TimeMsg::Back | TimeMsg::BackNotable => {
                self.go_to_previous_row(*msg == TimeMsg::BackNotable);
                true
            }
            _ => false,
        }
    }

    /// Enables back, play and forward where they would lead to a row.
    pub fn with_row_controls(&self, [back, play, forward]: [bool; 3]) -> [bool; 3] {
        let has_previous = self.shows_sequence() && self.sequence_options().current > Some(0);
        let has_next = self.shows_sequence() && self.next_row().is_some();
        [back || has_previous, play || has_next, forward || has_next]
    }

    /// Whether playback moves by rows.
    pub(in crate::model) fn plays_rows(&self) -> bool {
        self.playback.is_playing() && self.job.is_none() && self.has_row_pace() && self.shows_sequence()
    }

    /// Whether the cursor moves in every frame, beneath the sequence.
    pub(super) fn sequence_follows_clock(&self) -> bool {
        self.shows_sequence()
            && (self.session.follows() || (self.playback.is_playing() && !self.has_row_pace()))
    }

    /// Lets `wall` milliseconds pass at a clock's pace. Returns whether the sequence is due to catch up.
    pub(in crate::model) fn maybe_refresh_sequence(&mut self, wall: f64) -> bool {
        if !self.sequence_follows_clock() {
            return false;
        }
        let view = &mut self.sequence_view;
        view.held_ms += wall;
        let is_due = view.held_ms >= REFRESH_MS;
        if is_due {
            view.held_ms = 0.0;
            view.cache.allow_refresh();
        }
        is_due
    }

    /// Plays for `wall` milliseconds. Returns whether the page must be redrawn.
    pub(in crate::model) fn pass_rows(&mut self, wall: f64) -> bool {
        self.sequence_view.held_ms += Reel::scaled(wall, self.player.pace.factor());
        if self.sequence_view.held_ms < ROW_MS {
            return false;
        }
        self.sequence_view.held_ms = 0.0;
        if self.maybe_go_to_next_row() {
            // Going to a row pauses.
            self.playback.play();
        } else {
            self.playback.pause();
            self.maybe_go_past_rows();
        }
        self.report_move();
        true
    }

    /// The first row after the cursor, in the current episode.
    pub fn next_row(&self) -> Option<usize> {
        self.first_row_after(self.session.event())
    }

    fn first_row_after(&self, event: StepId) -> Option<usize> {
        self.sequence()?.rows.iter().position(|row| row.at.event > event)
    }

    fn maybe_go_to_next_row(&mut self) -> bool {
        let Some(row) = self.next_row() else { return self.maybe_go_to_next_episode() };
        self.go_to_row(row);
        true
    }

    fn maybe_go_to_next_episode(&mut self) -> bool {
        let Some(episodes) = self.episodes() else { return false };
        let cursor = self.session.event();
        let after = episodes.current.map_or(cursor, |current| current.episode.start.event.max(cursor));
        let next = sequence::next_start(self.session.history(), episodes.subject, after, self.horizon());
        let Some(start) = next else { return false };
        self.go_to_episode(start);
        // A request may have waited since before the cursor, and time must not run backwards.
        if let Some(row) = self.first_row_after(cursor) {
            self.go_to_row(row);
        }
        true
    }

    /// Ends a script, or lets time pass in a run without an end.
    fn maybe_go_past_rows(&mut self) -> bool {
        if self.playback.end().is_some() {
            self.skip();
        } else if self.horizon() == Horizon::Future {
            self.hold(|model| model.stage.session.seek_time(model.stage.session.now() + IDLE_STEP));
            self.notify(Notice::good("sequence.settled", Vec::new()));
        } else {
            return false;
        }
        true
    }

    /// With `to_first`, it goes on to the first row of that row's episode.
    fn go_to_previous_row(&mut self, to_first: bool) {
        self.freeze();
        let mut previous = self.sequence_options().current.and_then(|row| row.checked_sub(1));
        if previous.is_none()
            && let Some(earlier) = self.earlier_episodes().last()
        {
            self.go_to_episode(earlier.start.event);
            previous = self.sequence().map(|sequence| sequence.rows.len() - 1);
        }
        if let Some(row) = previous {
            self.go_to_row(if to_first { 0 } else { row });
        }
    }

    pub(super) fn go_to_episode(&mut self, start: StepId) {
        self.pause_at(start);
        self.load_episodes(start);
    }

    pub(super) fn go_to_row(&mut self, index: usize) {
        let Some(sequence) = self.sequence() else { return };
        let Some(row) = sequence.rows.get(index) else { return };
        self.pause_at(row.at.event);
        self.choose_note(row.cells.iter().find_map(|cell| cell.reason));
    }

    fn pause_at(&mut self, event: StepId) {
        // A task's goal may have held before its card, and an action there would not count.
        let floor = self.profile().goal.and(self.permissions().floor).unwrap_or_default();
        let seek = TimeMsg::Seek(event.max(floor.event).max(self.session.first_event()));
        self.drive(|activity, cx| activity.on_time(cx, seek));
    }
}

impl Context {
    fn has_row_pace(&self) -> bool {
        self.player.pace.has_beats() && self.player.loop_range.is_none() && !self.session.is_fed()
    }

    /// Makes the Why card explain this note, for as long as the cursor stays here.
    pub(super) fn choose_note(&mut self, log: Option<NoteLog>) {
        let history = self.session.history();
        self.asked = log.and_then(|log| {
            let index = history.notes_of(log.event).position(|note| *note == log.note)?;
            Some((history.event(), history.first_note(log.event) + index as u64))
        });
    }
}
