//! Former names of public items, with which existing programs still compile.

use crate::{Animation, AnnotatedStage, Snapshot, Stage};
use kraftscope_core::beats::Beat;

/// The former name of [`Animation`].
#[deprecated(note = "renamed to Animation")]
pub type Take = Animation;

impl Stage<'_> {
    /// The former name of [`Self::animate`].
    #[deprecated(note = "renamed to animate")]
    pub fn take(&self, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Animation {
        self.animate(beat, before, after)
    }

    /// The former name of [`Self::animate_folded`].
    #[deprecated(note = "renamed to animate_folded")]
    pub fn take_folded(
        &self,
        step: &Beat,
        origin: &Snapshot,
        before: &Snapshot,
        after: &Snapshot,
    ) -> Animation {
        self.animate_folded(step, origin, before, after)
    }
}

impl AnnotatedStage<'_> {
    /// The former name of [`Self::animate`].
    #[deprecated(note = "renamed to animate")]
    pub fn take(&self, beat: &Beat, before: &Snapshot, after: &Snapshot) -> Animation {
        self.animate(beat, before, after)
    }

    /// The former name of [`Self::animate_folded`].
    #[deprecated(note = "renamed to animate_folded")]
    pub fn take_folded(
        &self,
        step: &Beat,
        origin: &Snapshot,
        before: &Snapshot,
        after: &Snapshot,
    ) -> Animation {
        self.animate_folded(step, origin, before, after)
    }
}
