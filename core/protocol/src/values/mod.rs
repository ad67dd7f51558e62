//! Basic types used throughout the crate: ids, time, collections and reproducible randomness.

pub mod digest;
pub(crate) mod hint;
pub mod id;
pub mod mode;
pub mod normalise;
pub mod partition_map;
pub mod quorum;
pub mod rng;
pub mod sequence;
pub mod short;
pub mod sort;
pub mod time;
