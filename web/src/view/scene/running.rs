//! The frames of a cluster that runs continuously. Its messages move in every frame, but its layout is renewed less often.

use crate::platform::frame::{Layout, Tick};
use kraftscope_core::id::{PacketId, StepId};
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::{Backdrop, Easing, Picture, Snapshot, Stage, Transit};

/// No ring or timer moves visibly within this simulated time, which lasts for seconds in slow motion.
const UNNOTICED_SPAN: Span = Span::millis(8);

/// What is kept from one frame to the next.
#[derive(Debug, Default)]
pub(super) struct Running {
    easing: Easing,
    layout: Option<KeptLayout>,
}

#[derive(Debug)]
struct KeptLayout {
    backdrop: Backdrop,
    event: StepId,
    time: Time,
    /// The messages that the clock waits for. An arrival must be drawn together with its effect.
    news: Vec<PacketId>,
}

impl Running {
    /// Forgets the layout, because the stage has changed.
    pub(super) fn forget_layout(&mut self) {
        self.layout = None;
    }

    pub(super) fn frame(
        &mut self,
        stage: &Stage<'_>,
        now: &Snapshot,
        transits: &[Transit],
        tick: &Tick,
    ) -> Picture {
        let Tick { time, wall, .. } = *tick;
        let event = now.view.event;
        let news = Vec::from_iter(transits.iter().filter(|it| !it.is_pulse).map(|it| it.hop.id));
        self.layout.take_if(|kept| {
            let is_current = kept.event == event && time.since(kept.time) < UNNOTICED_SPAN;
            kept.news != news || !(is_current || tick.layout == Layout::Kept)
        });
        let kept = self.layout.get_or_insert_with(|| KeptLayout {
            backdrop: stage.running_backdrop(now, time),
            event,
            time,
            news,
        });
        self.easing.follow(stage.running_over(kept.backdrop.clone(), now, time, transits), wall)
    }
}
