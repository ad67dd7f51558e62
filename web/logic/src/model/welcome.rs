//! Continues the first screen where its keyframes are (`static/welcome.js`), so that nothing jumps when the simulator
//! starts.

use super::{ActMsg, Model};
use crate::run::reel::Timing;
use kraftscope_scenes::welcome::Suggestion;

/// How far the keyframes have played.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Playback {
    /// The number of beats that have begun.
    pub beats: u32,
    /// The number of beats after which the visitor crashed the leader.
    pub crash_after: Option<u32>,
    /// The time since the current beat began, in milliseconds.
    pub millis: f64,
    /// Whether the visitor has left them playing.
    pub is_playing: bool,
}

impl Model {
    /// Replays the first screen up to this point. Does nothing if a link has opened something else.
    pub fn continue_welcome(&mut self, playback: Playback) {
        if !self.is_untouched_welcome() {
            return;
        }
        for played in 0..playback.beats {
            self.finish_beat();
            match Suggestion::of(&self.session.view(), self.subject()) {
                Some(crash) if playback.crash_after == Some(played) => {
                    drop(self.on_act(ActMsg::Do(vec![crash.action()])))
                }
                _ => drop(self.start_beat(|| true)),
            }
        }
        if let Some(time) = self.reel.advance(&mut self.session, playback.millis, || true) {
            self.player.jump(time);
            if !self.reel.is_moving() {
                self.playback.end_step();
            }
        }
        let motion = self.reel.shot().map_or(0.0, |shot| Timing::of(&shot.beat).motion);
        self.reel.hold((playback.millis - motion).max(0.0));
        self.session.arrive();
        if playback.is_playing { self.playback.play() } else { self.playback.interrupt() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::Lang;
    use crate::model::Theme;
    use kraftscope_core::beats::Kind;
    use kraftscope_scenes::keyframes::Footage;
    use kraftscope_scenes::welcome::Recording;

    fn continued(beats: usize, crash_after: Option<usize>, millis: f64) -> Model {
        let mut model = Model::welcoming(Lang::English, Theme::Auto);
        let crash_after = crash_after.map(|beats| beats as u32);
        model.continue_welcome(Playback { beats: beats as u32, crash_after, millis, is_playing: true });
        model
    }

    #[test]
    fn the_page_continues_every_recorded_beat_with_the_same_caption_and_cluster() {
        let recording = Recording::new().unwrap();
        let stage = recording.stage(Lang::English, (1366.0, 514.0));
        let check = |footage: &Footage, beats, crash_after| {
            let model = continued(beats, crash_after, 5000.0);
            assert_eq!(*model.reel.shot().unwrap().beat, footage.beat);
            assert_eq!(model.caption(), Some(stage.caption(&footage.beat)));
            assert_eq!(model.session.snapshot(model.subject()), *footage.end());
        };
        for (before, (footage, failover)) in (1..).zip(recording.beats.iter().zip(&recording.failovers)) {
            check(footage, before, None);
            for (beats, footage) in (before + 1..).zip(failover) {
                check(footage, beats, Some(before));
            }
            assert_eq!(failover.last().map(|footage| footage.beat.kind), Some(Kind::Leader));
        }
    }

    #[test]
    fn a_beat_continues_in_its_motion_or_in_its_hold() {
        let timing = Timing::of(&continued(2, None, 0.0).reel.shot().unwrap().beat);
        assert_eq!(continued(2, None, timing.motion / 4.0).reel.shot().unwrap().progress, 0.25);
        let mut model = continued(2, None, timing.motion + timing.hold - 30.0);
        assert_eq!([model.reel.hold(20.0), model.reel.hold(20.0)], [false, true]);
    }

    #[test]
    fn a_link_that_was_followed_meanwhile_is_left_alone() {
        let mut model = Model::sample();
        let before = model.text();
        model.continue_welcome(Playback { beats: 3, crash_after: Some(1), millis: 0.0, is_playing: true });
        assert_eq!(model.text(), before);
    }
}
