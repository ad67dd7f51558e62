//! The twin plays a scenario on a real Apache Kafka cluster and compares the result with the simulator's.
//!
//! A [`Script`] is a scenario that has been checked against what Kafka can play. [`record`] plays it on a new cluster,
//! and [`compare`] searches for a run of the simulator that matches the [`Recording`]. See `validation/twin/README.md`.

mod case;
mod compare;
pub mod course;
mod incident;
mod kafka;
mod known;
mod operation;
mod player;
pub mod random;
mod recording;
mod script;
mod selectors;

pub use compare::{Comparison, compare, diagnose};
pub use kafka::install::Kafka;
pub use known::KnownDifference;
pub use player::record;
pub use recording::Recording;
pub use script::{Script, fingerprint};
