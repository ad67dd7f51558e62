//! Gives [`motion`](crate::motion) a stage's scene, to make the frames of a beat.

use crate::{Animation, Picture, Snapshot, Stage, time_at};
use kraftscope_core::beats::{Beat, Position};
use kraftscope_core::history::History;

impl Stage<'_> {
    /// Prepares a beat in which something happens.
    pub fn animate(&self, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Animation {
        Animation::new(self, beat, [before, after], |shown, framing, time, cues| {
            self.lay_out(shown, framing, time, cues)
        })
    }

    /// Prepares a folded step, which starts at `origin`. Its messages and labels belong to its last beat, so they wait
    /// until the picture has reached the state `before` that beat.
    pub fn animate_folded(
        &self,
        step: &Beat,
        origin: &Snapshot,
        before: &Snapshot,
        after: &Snapshot,
    ) -> Animation {
        let last =
            Beat { from: Position { event: before.view.event, time: before.view.now }, ..step.clone() };
        let origin = self.lay_out_at_rest(None, origin, step.from.time).picture;
        // A wait that has been folded away is not explained, so its timer is left out too.
        let before = Snapshot { countdowns: Vec::new(), ..before.clone() };
        self.animate(&last, &before, after).after_fold(origin)
    }

    /// The frames of a beat at each of these ascending progresses. Leaves the cursor of `history` at the beat's end.
    pub fn sample(
        &self,
        history: &mut History,
        beat: &Beat,
        progress: impl Iterator<Item = f64>,
    ) -> Vec<Picture> {
        self.sample_with(history, beat, progress, |history| Snapshot::of(history.sim(), self.subject))
    }

    /// Like [`Stage::sample`], where `snapshot` decides how the cluster at the cursor is seen.
    pub(crate) fn sample_with(
        &self,
        history: &mut History,
        beat: &Beat,
        progress: impl Iterator<Item = f64>,
        snapshot: impl Fn(&History) -> Snapshot,
    ) -> Vec<Picture> {
        history.seek(beat.from.event);
        let before = snapshot(history);
        if !beat.is_lapse() {
            history.seek(beat.to.event);
            let animation = self.animate(beat, &before, &snapshot(history));
            return progress.map(|progress| animation.frame(progress)).collect();
        }
        let frame = |progress| {
            while history.event() < beat.to.event
                && history.next_due().is_some_and(|due| due <= time_at(beat, progress))
            {
                history.step();
            }
            self.lapse(beat, &snapshot(history), progress)
        };
        let frames = progress.map(frame).collect();
        history.seek(beat.to.event);
        frames
    }
}
