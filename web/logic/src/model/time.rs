//! The playback controls: play, step, seek and wait for a condition.

use super::experiment::{self, Prompt, Scope};
use super::job::Job;
use super::{Context, Effect, Model, Notice, Overlay, StepSize};
use crate::run::player::Pace;
use crate::run::reel::Skip;
use kraftscope_core::beats::Position;
use kraftscope_core::history::MAX_EVENTS_PER_LINE;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use kraftscope_scenes::Query;

/// Messages for playback.
#[derive(Clone, Debug, PartialEq)]
pub enum TimeMsg {
    /// Play or pause.
    Toggle,
    /// Play.
    Play,
    /// Pause.
    Pause,
    /// One step of the chosen size.
    Forward,
    /// One beat back, or one event if steps are not beats.
    Back,
    /// Forward to the next notable note.
    ForwardNotable,
    /// Back to the latest notable note.
    BackNotable,
    /// Seek to the first event.
    ToStart,
    /// Seek to the last computed event.
    ToEnd,
    /// Set the step size.
    SetStep(StepSize),
    /// Set the pace.
    SetPace(Pace),
    /// Turn the stops in experiments on or off.
    ToggleStops,
    /// Switch to the next faster pace.
    Faster,
    /// Switch to the next slower pace.
    Slower,
    /// Run until this condition holds.
    Until(String),
    /// Seek to this event.
    Seek(StepId),
    /// Seek to this event and explain the note with this number.
    SeekNote(StepId, u64),
    /// Seek to this time.
    SeekTime(Time),
    /// Loop over this time range.
    Loop(Option<(Time, Time)>),
    /// Start or stop playing the beats of the followed record.
    Replay,
}

impl Model {
    pub fn update_time(&mut self, msg: TimeMsg) -> Vec<Effect> {
        self.reel.unattended = 0.0;
        // On a phone, any notice but Undo has the caption's place, so it gives way to the next caption.
        let is_step = matches!(msg, TimeMsg::Toggle | TimeMsg::Forward | TimeMsg::Back);
        if is_step {
            self.is_pointing_at_message = false;
            self.experiment.take_control();
        }
        if is_step && self.panels.width == super::WidthClass::Narrow {
            self.notice.take_if(|notice| notice.key != "notice.done");
        }
        if self.maybe_move_by_rows(&msg) {
            return vec![Effect::Save];
        }
        self.drive(|activity, cx| activity.on_time(cx, msg))
    }

    pub fn on_time(&mut self, msg: TimeMsg) -> Vec<Effect> {
        match msg {
            TimeMsg::Toggle => self.playback.toggle(),
            TimeMsg::Play => self.playback.play(),
            TimeMsg::Pause => self.playback.pause(),
            TimeMsg::Forward => self.forward(),
            TimeMsg::Back if self.step == StepSize::Beat => self.previous_beat(),
            TimeMsg::Back => self.hold(|model| {
                model.session.back();
                model.session.skip_preparation();
            }),
            TimeMsg::ForwardNotable if self.step == StepSize::Beat => {
                if !self.jump_to_notable_beat() {
                    self.notify(Notice::good("notice.nothing-notable", Vec::new()));
                }
            }
            TimeMsg::ForwardNotable => self.hold(|model| {
                if !model.session.step_notable() {
                    model.notify(Notice::good("notice.nothing-notable", Vec::new()));
                }
            }),
            TimeMsg::BackNotable => self.hold(|model| model.session.back_notable()),
            TimeMsg::ToStart => {
                self.hold(|model| model.stage.session.seek(model.stage.session.first_event()))
            }
            TimeMsg::ToEnd if let Some(result) = self.result_ahead() => {
                self.hold(|model| model.session.seek(result.event));
            }
            TimeMsg::ToEnd => self.hold(|model| {
                let now = model.session.now();
                model.stage.session.seek(model.stage.session.end());
                model.session.wait(now);
            }),
            TimeMsg::SetStep(step) => self.step = step,
            TimeMsg::SetPace(pace) => self.player.pace = pace,
            TimeMsg::ToggleStops => self.player.has_stops = !self.player.has_stops,
            TimeMsg::Faster => self.player.pace = self.player.pace.shifted(true, false),
            TimeMsg::Slower => self.player.pace = self.player.pace.shifted(false, false),
            TimeMsg::Until(condition) => self.until(&condition),
            TimeMsg::Seek(event) => self.hold(|model| model.session.seek(event)),
            TimeMsg::SeekNote(event, note) => self.seek_note(event, note),
            TimeMsg::SeekTime(time) => {
                self.session.seek_time(time);
                self.session.wait(time);
                self.session.skip_preparation();
                self.follow();
            }
            TimeMsg::Replay => self.toggle_replay(),
            TimeMsg::Loop(loop_range) => {
                self.player.loop_range = loop_range;
                if let Some((from, _)) = loop_range {
                    self.session.seek_time(from);
                    self.follow();
                    self.player.jump(from);
                    self.playback.play();
                }
            }
        }
        if self.playback.is_playing() { Vec::new() } else { vec![Effect::Save] }
    }

    /// The last result of the user's own experiment, if it is after the cursor.
    fn result_ahead(&self) -> Option<Position> {
        let is_offered = experiment::scope(self) == Some(Scope::Free)
            && self.player.has_stops
            && self.moves_by_beats()
            && !self.session.is_large();
        if !is_offered {
            return None;
        }
        experiment::last_result(self).filter(|result| result.event > self.session.event())
    }

    /// Computes these lines, rewinds, and plays them.
    pub fn watch(&mut self, lines: &[String]) {
        if !self.play_script(lines, |cx| cx.session.event()) {
            self.watched();
        }
    }

    /// Goes to the end of the script that is playing.
    pub fn skip(&mut self) {
        let Some(end) = self.playback.end() else { return };
        self.session.seek(end);
        self.follow();
        self.show_skipped(end);
        self.watched();
    }

    /// Ends the playback of a script.
    pub(crate) fn watched(&mut self) {
        self.playback.finish();
        self.deliver_reports();
    }

    fn forward(&mut self) {
        if self.step == StepSize::Beat {
            return self.next_beat();
        }
        self.playback.pause();
        self.context.stage.reel.clear(&mut self.context.stage.playback);
        match self.step {
            // Animate the message's arrival. A second press, or having nothing left to animate, ends the step
            // immediately.
            StepSize::Action => {
                if !self.player.glide() || self.session.next_due() == Some(self.player.time()) {
                    self.session.step();
                    self.follow();
                }
            }
            StepSize::Message => self.hold(|model| {
                model.session.step_message();
            }),
            StepSize::Beat | StepSize::Notable => {
                self.update_time(TimeMsg::ForwardNotable);
            }
        }
    }

    fn until(&mut self, condition: &str) {
        match self.session.condition(condition) {
            Ok(_) => {
                let to_end = self.bounds().end.map(|end| end.0.saturating_sub(self.session.event().0));
                self.begin_job(Job::Wait(condition.to_owned(), 0..to_end.unwrap_or(MAX_EVENTS_PER_LINE)));
                // Close the overlay so that a long wait can be stopped.
                if self.job.is_some() {
                    self.overlay = None;
                }
            }
            Err(error) => self.notify(Notice::refusal(error)),
        }
    }

    /// Runs until the condition holds, and plays the beat of that event.
    pub(super) fn skip_until(&mut self, condition: &str) {
        let start = self.session.event();
        let resumes = self.playback.resumes_at(self.position())
            && matches!(experiment::prompt(self), Some(Prompt::UncleanElection(_)));
        self.overlay = None;
        self.update_time(TimeMsg::Until(condition.to_owned()));
        if self.job.is_some() {
            self.reel.skip = Some(Skip { resumes });
        } else if self.session.event() > start && self.session.holds(condition) {
            self.replay_last_event(Skip { resumes });
        }
    }

    fn replay_last_event(&mut self, skip: Skip) {
        let time = self.session.now();
        self.session.back();
        self.follow();
        self.player.jump(time);
        self.next_beat();
        if skip.resumes {
            self.playback.play();
        }
    }

    /// Finishes a wait, because the condition holds or the limit was reached.
    pub(crate) fn waited(&mut self, condition: &str, came: bool, limit: u64) {
        if came {
            self.overlay = self.overlay.take().filter(|overlay| *overlay != Overlay::Until);
        } else {
            let args = vec![("condition", condition.to_owned()), ("n", limit.to_string())];
            self.notify(Notice::bad("notice.not-reached", args));
        }
        if came && let Some(skip) = self.reel.skip {
            self.replay_last_event(skip);
        } else {
            self.follow();
        }
    }

    /// Whether the model changes as time passes, without any message.
    pub fn is_in_motion(&self) -> bool {
        self.is_moving()
            || self.reel.recall.is_some()
            || self.lacks_latest_beat()
            || experiment::is_searching(self)
            || self.job.is_some()
            || self.session.has_deferred_checks()
            || self.has_fading_notice()
            || self.session.follows()
            || (self.presentation.is_on && self.presentation.lecture.notes)
    }

    /// Advances by `wall` milliseconds. `go_on` returns whether the frame has time for another event. Returns whether
    /// an event happened.
    pub fn pass(&mut self, wall: f64, go_on: impl Fn() -> bool) -> bool {
        if self.plays_rows() {
            return self.pass_rows(wall);
        }
        let has_moved =
            if self.session.is_fed() { self.pass_feed(wall, &go_on) } else { self.pass_run(wall, &go_on) };
        let has_caption = self.find_latest_beat(go_on);
        self.maybe_refresh_sequence(wall) || has_moved || has_caption
    }

    pub(super) fn pass_run(&mut self, wall: f64, go_on: &dyn Fn() -> bool) -> bool {
        self.context.stage.player.measure(wall, self.context.stage.playback.is_playing());
        if self.job.is_none() && self.plays_beats() {
            return self.pass_beats(wall, go_on);
        }
        if self.job.is_none() && self.flows() {
            return self.pass_flow(wall, go_on);
        }
        if !self.clock_moves() || self.job.is_some() {
            return false;
        }
        self.context.stage.reel.clear(&mut self.context.stage.playback);
        let before = self.session.event();
        let mut left = Some(wall);
        while let Some(wall) = left {
            let ahead = self.session.outlook();
            left = self.player.advance(wall, &ahead);
            if left.is_some() {
                if !self.session.roll() {
                    break;
                }
                if self.playback.end().is_some_and(|end| self.session.event() >= end) {
                    self.session.arrive();
                    self.watched();
                }
                if left.is_some() && !(go_on() && self.clock_moves()) {
                    left = None;
                }
            }
        }
        self.repeat_loop();
        self.session.arrive();
        self.report_move();
        self.session.event() != before
    }
}

impl Context {
    /// Returns to the start of a loop whose end has been passed.
    pub(super) fn repeat_loop(&mut self) {
        if let Some((from, to)) = self.player.loop_range
            && self.player.time() > to
        {
            self.session.seek_time(from);
            self.player.jump(from);
        }
    }

    /// Computes these lines, rewinds, and plays them up to the event that `find_end` chooses. Returns whether there is
    /// anything to play.
    pub(crate) fn play_script(
        &mut self,
        lines: &[String],
        find_end: impl FnOnce(&mut Context) -> StepId,
    ) -> bool {
        let began = self.session.event();
        let start_time = self.session.now();
        if let Err(what) = self.session.play(lines) {
            self.notify(Notice::refusal(what));
        }
        let end = find_end(self);
        if end <= began {
            return false;
        }
        self.session.seek(began);
        self.session.wait(start_time);
        self.follow();
        self.playback.play_until(end);
        true
    }

    /// Pauses, moves the cursor and updates the clock to match.
    pub fn hold(&mut self, travel: impl FnOnce(&mut Context)) {
        self.playback.pause();
        travel(self);
        self.follow();
    }

    /// Goes to a row of the list of events, which the Why card then explains.
    fn seek_note(&mut self, event: StepId, note: u64) {
        self.asked = Some((event, note));
        self.hold(|model| model.session.seek(event));
        if self.why.is_some() {
            self.set_why(Some(Query::STEP));
        }
    }

    /// Pauses at once, even in the middle of a beat. A live cluster keeps running for its clients.
    pub fn freeze(&mut self) {
        if !self.session.follows() {
            self.playback.interrupt();
        }
    }

    /// Whether the picture is moving, or about to.
    pub fn is_moving(&self) -> bool {
        !self.playback.is_still() || self.player.is_gliding()
    }

    /// Whether the clock advances, through playback or a step of one event.
    fn clock_moves(&self) -> bool {
        self.playback.is_playing() || self.player.is_gliding()
    }
}
