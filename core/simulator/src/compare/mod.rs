//! Runs one script in several variants and compares the results.
//!
//! Start with [`Summary`] (the figures derived from [`crate::measure`]), then [`variant`] and [`play()`] (running the
//! script in another variant).

pub mod play;
mod summary;
pub mod variant;

pub use crate::measure::{Meter, controller_downtime, leaders, producer_stats, size, traffic};
pub use crate::scenario::target::{self, Inapplicable};
pub use play::{Unmet, VariantResult, play, play_with_phases};
pub use summary::{Figure, Summary, Unit, lost};
pub use variant::{Dimension, Variant};

#[allow(deprecated)]
pub use crate::deprecated::measure::{answers, office};

#[allow(deprecated)]
pub use crate::deprecated::compare::{Differ, Outcome};
#[allow(deprecated)]
pub use crate::deprecated::scenario::Nowhere;
