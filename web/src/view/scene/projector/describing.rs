//! Keeps the description of a scene current.

use super::{Inputs, Projector, SceneProps};
use crate::platform::frame::{Layout, Tick};
use crate::run::reel::Shot;
use kraftscope_scenes::Stage;

/// A description costs a layout, so a moving picture gets one only after this many milliseconds.
const INTERVAL_MS: f64 = 2_000.0;

impl Projector {
    pub(super) fn describe(&mut self, props: &SceneProps, stage: &Stage<'_>, inputs: &Inputs, tick: &Tick) {
        let wall = tick.wall;
        // A running cluster is described in a frame that has no other layout.
        let is_busy = self.running.is_some() && tick.layout != Layout::Kept;
        if !inputs.is_paused && self.described_at.is_some_and(|last| is_busy || wall - last < INTERVAL_MS) {
            return;
        }
        self.described_at = Some(wall);
        self.on_description.emit(match &inputs.shot {
            Some(Shot { beat, ends: Some(ends), .. }) => {
                stage.describe_beat(beat, &props.visible(&ends.0), &props.visible(&ends.1))
            }
            shot => stage.describe(
                shot.as_ref().map(|shot| &*shot.beat),
                &props.visible(&inputs.now),
                inputs.time,
            ),
        });
    }
}
