//! Keeps a run that a live cluster feeds in step with that cluster.

use super::{Context, Effect, Handover, Model};

impl Model {
    /// Advances time in step with the cluster, if the page shows the present. Returns whether an event happened.
    pub(super) fn pass_feed(&mut self, wall: f64, go_on: &dyn Fn() -> bool) -> bool {
        if !self.session.follows() {
            // Playing the past to its end rejoins the present.
            if self.session.event() == self.session.end() && self.playback.is_playing() {
                self.rejoin_feed();
            }
            return self.pass_run(wall, go_on);
        }
        let before = self.session.event();
        match self.session.keep_up(wall, go_on) {
            Some(time) => self.player.jump(time),
            // The replay failed, so request the run again from its start.
            None => self.outbox.push(Effect::Handover(Handover::SendToCluster("hello".into()))),
        }
        self.session.arrive();
        self.session.event() != before
    }
}

impl Context {
    /// Returns to the cluster's present. Returns whether the displayed run is the cluster's.
    pub fn rejoin_feed(&mut self) -> bool {
        let Some(feed) = self.session.feed() else { return false };
        feed.follows = true;
        if feed.is_held() {
            self.playback.pause()
        } else {
            self.playback.play()
        }
        true
    }
}
