//! Finds the beats of a stretch that has been simulated already.

use super::search::MAX_WAIT_EVENTS;
use super::{Beat, Finder, Position, Progress, Stretch, Subject};
use crate::history::{History, Replay};
use alloc::vec::Vec;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::time::Time;

/// How many events after a beat can still change its meaning.
const LOOK_AHEAD: u64 = 2000;

/// The beats between two positions of a run, which must have been simulated that far. A final stretch that is too short
/// and uneventful for a beat is omitted.
pub fn between(
    history: &History,
    subject: Subject,
    range: (Position, Position),
    workload: bool,
) -> Vec<Beat> {
    Finder::new(subject).between(history, range, workload)
}

/// The last few of the beats that [`between`] finds from the start of the run up to `until`.
pub fn before(history: &History, subject: Subject, until: Position, workload: bool) -> Vec<Beat> {
    Finder::new(subject).before(history, until, workload)
}

impl Finder {
    /// See [`between`].
    pub fn between(
        self,
        history: &History,
        (from, until): (Position, Position),
        workload: bool,
    ) -> Vec<Beat> {
        let stretch = Stretch { until: Some(until), workload };
        let mut replay = Replay::after(history, from.event);
        let mut time = from.time;
        let mut beats = Vec::new();
        while let Progress::Found(beat, _) =
            self.search(replay.sim().clone(), time, stretch).advance(history, u64::MAX)
        {
            replay.seek(history, beat.to.event);
            time = beat.to.time;
            beats.push(*beat);
        }
        beats
    }

    /// See [`before`].
    pub fn before(self, history: &History, until: Position, workload: bool) -> Vec<Beat> {
        let mut reach = 500;
        loop {
            let event = StepId(until.event.0.saturating_sub(reach));
            let from = Position { event, time: Time::ZERO };
            let mut beats = self.between(history, (from, until), workload);
            // The first two beats may have different boundaries than in a search from the start.
            let is_enough = beats.len() > 2;
            if is_enough || event.0 == 0 || reach > MAX_WAIT_EVENTS {
                if is_enough && event.0 > 0 {
                    beats.drain(..2);
                }
                if let Some(last) = beats.last_mut() {
                    self.look_ahead(history, last, workload);
                }
                return beats;
            }
            reach *= 4;
        }
    }

    /// Corrects a beat using later events, which show whether a send stalled and which timer a wait was for.
    fn look_ahead(self, history: &History, beat: &mut Beat, workload: bool) {
        let event = history.end().min(StepId(beat.to.event.0 + LOOK_AHEAD));
        if event <= beat.to.event {
            return;
        }
        let Some(time) = history.time_of(event) else { return };
        let stretch = Stretch { until: Some(Position { event, time }), workload };
        let start = Replay::after(history, beat.from.event).into_sim();
        let mut search = self.search(start, beat.from.time, stretch);
        if let Progress::Found(found, _) = search.advance(history, u64::MAX)
            && found.to == beat.to
        {
            *beat = *found;
        }
    }
}
