//! Histories of a Raft group: a plan on paper, and its execution in the simulator.

mod execute;
mod plan;

pub(crate) use execute::{execute, voters};
pub(crate) use plan::plans;
