//! Measures the figures used to compare runs.
//!
//! Like the checker, [`Meter`] is ghost state. It observes every step without changing anything, and is cloned with the
//! simulator, so rewinding also rewinds the counts. Start with [`size`] (message sizes), then the counters in
//! [`traffic`], [`leaders`], [`controller_downtime`] and [`producer_stats`], then [`Meter`].
//!
//! Invariant: the cost of measuring a step is proportional to what it touches. Only a node going down or coming back
//! requires a scan of all partitions.

pub mod controller_downtime;
pub mod leaders;
mod meter;
pub mod producer_stats;
pub mod size;
pub mod traffic;

pub use meter::Meter;
