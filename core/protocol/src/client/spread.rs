//! How a producer's workload chooses partitions.

use core::hash::{Hash, Hasher};
use serde::Serialize;

/// The partitions that get a workload's records in each interval.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub enum Spread {
    /// The one that the partitioner chooses.
    #[default]
    One,
    /// All partitions of the topic, which the application names one by one.
    All,
}

impl Spread {
    /// Whether the partitioner chooses.
    pub const fn is_one(&self) -> bool {
        matches!(self, Spread::One)
    }
}

/// The default adds nothing to a run's digest.
impl Hash for Spread {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if !self.is_one() {
            state.write_u8(1);
        }
    }
}
