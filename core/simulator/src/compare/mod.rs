//! Runs one script in several variants and compares the results.
//!
//! A [`Script`] has the cluster and the steps, and a [`Variant`] changes that cluster. The [`Runner`] performs the
//! steps in one variant, for the page and the command alike, and a [`Cast`] aims each recorded fault at the same role.
//! The [`Summary`] has the figures, which come from [`crate::measure`].

mod cast;
mod play;
mod runner;
mod script;
mod summary;
pub mod variant;

pub use crate::measure::{Meter, controller_downtime, leaders, producer_stats, size, traffic};
pub use crate::scenario::target::{self, Inapplicable};
pub use cast::{Cast, Focus};
pub use play::{VariantResult, assign_roles, longest_wait, play};
pub use runner::{MAX_RUN_EVENTS, Runner, SkippedLine};
pub use script::{Script, Step};
pub use summary::{Figure, Summary, Unit, lost};
pub use variant::{Dimension, Variant};
