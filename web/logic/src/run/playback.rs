//! Whether the run is moving, how far it may go, and what has happened to it.
//!
//! The state is private, and changes only through the transitions of [`Playback`]. Code that depends on playback does
//! not watch that state: it reacts to a [`Report`], which `Model::deliver_reports` passes on.
//!
//! This module moves nothing itself. In each frame, the model asks it whether to advance the
//! [`Reel`](super::reel::Reel) or the [`Player`](super::player::Player).

use kraftscope_core::beats::Position;
use kraftscope_core::id::StepId;

/// Something that has happened to playback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Report {
    /// Playback has put the next beat on the screen. Until the next frame, an activity can time it or retract it.
    BeatFound,
    /// A beat has started to move.
    BeatStarted,
    /// The picture has come to rest, because its beat has played to the end.
    BeatEnded,
    /// The picture at rest has stayed for another frame of playback, and the next beat is not due yet.
    Held,
    /// The beat that has led to the cursor is on the screen again.
    Recalled,
    /// The next step is due, and the playlist has none.
    PlaylistEnded,
    /// A picture at rest has appeared without its motion, as after a seek.
    Jumped,
    /// The picture has gone back to the end of the previous beat.
    SteppedBack,
    /// A frame or a message may have moved the cursor. This comes in every frame of a motion.
    Moved,
    /// Playback has reached a stop, where the user has a choice or gets a result.
    Stopped,
    /// Playback has reached its [end](Playback::end).
    Finished,
    /// The user has given a command, which may have paused playback or changed the picture.
    Interrupted,
}

/// The state of playback.
#[derive(Debug)]
pub struct Playback {
    state: State,
    end: Option<StepId>,
    /// Where a stop has paused a playing run, so that an action there resumes it. This outlasts the stop, because the user
    /// can step away and come back.
    resumes_at: Option<Position>,
    /// The reports that are yet to be delivered, oldest first. None appears twice.
    reports: Vec<Report>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    /// Nothing moves. The picture can be in the middle of a beat.
    Paused,
    /// One beat plays to its end, and then playback pauses.
    Stepping,
    /// The run plays at the chosen pace.
    Playing,
    /// The run plays, and the user has asked for the current beat with a step or an action. So it is shown as a beat at any
    /// pace, and a pause waits for its end.
    PlayingStep,
}

impl Playback {
    /// Paused, without an end.
    pub(crate) const fn new() -> Playback {
        Playback { state: State::Paused, end: None, resumes_at: None, reports: Vec::new() }
    }

    /// Whether the run continues after the current beat.
    pub const fn is_playing(&self) -> bool {
        matches!(self.state, State::Playing | State::PlayingStep)
    }

    /// Whether the user has asked for the current beat, which then plays to its end even in a paused run.
    pub const fn is_stepping(&self) -> bool {
        matches!(self.state, State::Stepping | State::PlayingStep)
    }

    /// Whether the run neither plays nor finishes a step.
    pub(crate) const fn is_still(&self) -> bool {
        matches!(self.state, State::Paused)
    }

    /// The last event of the script that is being watched. `None` while the run is free to go on.
    pub const fn end(&self) -> Option<StepId> {
        self.end
    }

    /// Whether an action at this position would resume playback.
    pub(crate) fn resumes_at(&self, position: Position) -> bool {
        self.resumes_at == Some(position)
    }

    /// Plays until a pause, a stop or the end.
    pub const fn play(&mut self) {
        self.state = if self.is_stepping() { State::PlayingStep } else { State::Playing };
    }

    /// Plays until this event.
    pub(crate) const fn play_until(&mut self, end: StepId) {
        self.limit_to(end);
        self.play();
    }

    /// Pauses. A beat that the user has asked for still plays to its end.
    pub const fn pause(&mut self) {
        self.state = if self.is_stepping() { State::Stepping } else { State::Paused };
    }

    /// Pauses a playing run, and plays a paused one.
    pub(crate) const fn toggle(&mut self) {
        if self.is_playing() { self.pause() } else { self.play() }
    }

    /// Pauses at once, even in the middle of a step.
    pub const fn interrupt(&mut self) {
        self.state = State::Paused;
    }

    /// Plays the current beat to its end, or the next one if none is moving, and then pauses.
    pub const fn step(&mut self) {
        self.state = State::Stepping;
    }

    /// Like [`Playback::step`], but a playing run continues afterwards.
    pub const fn insert_step(&mut self) {
        self.state = if self.is_playing() { State::PlayingStep } else { State::Stepping };
    }

    /// Gives up the step, whose beat has ended or left the screen. A playing run continues.
    pub(crate) const fn end_step(&mut self) {
        self.state = if self.is_playing() { State::Playing } else { State::Paused };
    }

    /// The current beat has played to its end.
    pub(crate) fn end_beat(&mut self) {
        self.end_step();
        self.report(Report::BeatEnded);
    }

    /// A picture at rest replaces the current beat.
    pub(crate) fn jump(&mut self) {
        self.end_step();
        self.report(Report::Jumped);
    }

    /// Pauses to offer the user a choice. If the run was playing, an action at this position resumes it.
    pub(crate) fn stop(&mut self, at: Position) {
        self.resumes_at = self.is_playing().then_some(at);
        self.pause();
        self.report(Report::Stopped);
    }

    /// The user has gone back to an earlier stop, to try another action there.
    pub(crate) fn return_to_stop(&mut self, at: Position) {
        self.resumes_at = Some(at);
        self.pause();
        self.report(Report::Stopped);
    }

    /// The user has acted at this position, which answers a stop there.
    pub(crate) fn answer_stop(&mut self, at: Position) {
        if self.resumes_at.take() == Some(at) {
            self.play();
        }
    }

    /// Makes playing and stepping end at this event, without starting either.
    pub const fn limit_to(&mut self, end: StepId) {
        self.end = Some(end);
    }

    /// Lets the run go on beyond its end, which is then not reported.
    pub const fn lift_limit(&mut self) {
        self.end = None;
    }

    /// Pauses, because the end has been reached.
    pub(crate) fn finish(&mut self) {
        self.lift_limit();
        self.pause();
        self.report(Report::Finished);
    }

    /// Forgets the end and the stop, which belong to a run that has left the stage.
    pub(crate) const fn change_run(&mut self) {
        self.end = None;
        self.resumes_at = None;
    }

    /// Adds a report that goes with no change of state.
    pub(crate) fn report(&mut self, report: Report) {
        if !self.reports.contains(&report) {
            self.reports.push(report);
        }
    }

    /// Takes the oldest report.
    pub(crate) fn next_report(&mut self) -> Option<Report> {
        (!self.reports.is_empty()).then(|| self.reports.remove(0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::time::Time;

    const HERE: Position = Position { event: StepId(7), time: Time(1000) };
    const LATER: Position = Position { event: StepId(9), time: Time(2000) };

    fn playing() -> Playback {
        let mut playback = Playback::new();
        playback.play();
        playback
    }

    fn reports(playback: &mut Playback) -> Vec<Report> {
        std::iter::from_fn(|| playback.next_report()).collect()
    }

    #[test]
    fn a_step_pauses_when_its_beat_has_ended() {
        let mut playback = playing();
        playback.step();
        assert_eq!(playback.state, State::Stepping);
        playback.end_beat();
        assert_eq!((playback.state, reports(&mut playback)), (State::Paused, vec![Report::BeatEnded]));
    }

    #[test]
    fn a_pause_waits_for_the_beat_of_an_action_and_an_interruption_does_not() {
        let mut playback = playing();
        playback.insert_step();
        playback.pause();
        assert_eq!(playback.state, State::Stepping);
        playback.interrupt();
        assert_eq!(playback.state, State::Paused);
    }

    #[test]
    fn an_action_resumes_only_where_a_stop_has_paused_a_playing_run() {
        for (mut playback, at, resumes) in
            [(playing(), HERE, true), (playing(), LATER, false), (Playback::new(), HERE, false)]
        {
            playback.stop(HERE);
            assert_eq!((playback.state, reports(&mut playback)), (State::Paused, vec![Report::Stopped]));
            playback.answer_stop(at);
            assert_eq!(playback.is_playing(), resumes);
        }
    }

    #[test]
    fn an_end_outlasts_a_pause_and_is_reported_once() {
        let mut playback = Playback::new();
        playback.play_until(HERE.event);
        playback.toggle();
        assert_eq!((playback.state, playback.end()), (State::Paused, Some(HERE.event)));
        playback.finish();
        playback.finish();
        assert_eq!((playback.end(), reports(&mut playback)), (None, vec![Report::Finished]));
    }
}
