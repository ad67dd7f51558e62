//! A real Kafka cluster on loopback: its processes, the links between them, and what they report.

pub(crate) mod cluster;
pub(crate) mod conditions;
pub(crate) mod config;
mod disk;
pub(crate) mod install;
pub(crate) mod links;
mod process;
pub(crate) mod report;
pub(crate) mod state;
pub(crate) mod tiers;
