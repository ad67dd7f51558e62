//! Histories of a Kafka partition: plans on paper, and their execution in the simulator.

mod execute;
mod fetches;
mod plan;

pub(crate) use execute::{execute, prefer};
pub(crate) use plan::plans;
