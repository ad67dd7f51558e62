//! Conformance tests for data partition replication, on manually driven replicas with no controller or network.

mod chaos;
mod cleaner;
mod control;
mod disk;
mod follower;
mod isr;
mod leader;
mod log_start;
mod metadata;
mod network;
mod produce;
mod producer_state;
mod purgatory;
mod rafts;
mod retention;
mod truncation;
mod watermark;
