//! Draws a [`Stage`] without lesson marks, by delegating each method to [`AnnotatedStage`].

use super::Backdrop;
use super::description::Section;
use crate::{Animation, AnnotatedStage, Landmarks, Picture, Snapshot, Stage};
use kraftscope_core::beats::Beat;
use kraftscope_core::history::History;
use kraftscope_core::time::Time;

impl Stage<'_> {
    /// The picture of a moment between beats.
    pub fn still(&self, snapshot: &Snapshot, time: Time) -> Picture {
        AnnotatedStage::of(self).still(snapshot, time)
    }

    /// See [`AnnotatedStage::landmarks`].
    pub fn landmarks(&self, lapse: Option<&Beat>, snapshot: &Snapshot, time: Time) -> Landmarks {
        AnnotatedStage::of(self).landmarks(lapse, snapshot, time)
    }

    /// See [`AnnotatedStage::lapse`].
    pub fn lapse(&self, beat: &Beat, now: &Snapshot, progress: f64) -> Picture {
        AnnotatedStage::of(self).lapse(beat, now, progress)
    }

    /// See [`AnnotatedStage::lapse_still`].
    #[doc(hidden)]
    pub fn lapse_still(&self, beat: &Beat, now: &Snapshot, progress: f64) -> Picture {
        AnnotatedStage::of(self).lapse_still(beat, now, progress)
    }

    /// See [`AnnotatedStage::backdrop`].
    #[doc(hidden)]
    pub fn backdrop(&self, beat: &Beat, now: &Snapshot, progress: f64) -> Backdrop {
        AnnotatedStage::of(self).backdrop(beat, now, progress)
    }

    /// See [`AnnotatedStage::lapse_over`].
    #[doc(hidden)]
    pub fn lapse_over(&self, backdrop: Backdrop, beat: &Beat, now: &Snapshot, progress: f64) -> Picture {
        AnnotatedStage::of(self).lapse_over(backdrop, beat, now, progress)
    }

    /// See [`AnnotatedStage::animate`].
    pub fn animate(&self, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Animation {
        AnnotatedStage::of(self).animate(beat, before, after)
    }

    /// See [`AnnotatedStage::animate_folded`].
    pub fn animate_folded(
        &self,
        step: &Beat,
        origin: &Snapshot,
        before: &Snapshot,
        after: &Snapshot,
    ) -> Animation {
        AnnotatedStage::of(self).animate_folded(step, origin, before, after)
    }

    /// The frames of a beat at each of these ascending progresses. Leaves the cursor of `history` at the beat's end.
    pub fn sample(
        &self,
        history: &mut History,
        beat: &Beat,
        progress: impl Iterator<Item = f64>,
    ) -> Vec<Picture> {
        let snapshot = |history: &History| Snapshot::of(history.sim(), self.subject);
        AnnotatedStage::of(self).sample_with(history, beat, progress, snapshot)
    }

    /// See [`AnnotatedStage::describe`].
    pub fn describe(&self, wait: Option<&Beat>, snapshot: &Snapshot, time: Time) -> Vec<Section> {
        AnnotatedStage::of(self).describe(wait, snapshot, time)
    }

    /// See [`AnnotatedStage::describe_beat`].
    pub fn describe_beat(&self, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Vec<Section> {
        AnnotatedStage::of(self).describe_beat(beat, before, after)
    }
}
