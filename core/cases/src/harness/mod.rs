//! Drives one component without a simulator: each harness owns its component, its clock and its timers.
//!
//! Case files print what a harness records, and Rust tests inspect it. Prefer a case file. Write a Rust test for what the
//! text cannot show, such as notes, a sweep over inputs, or several brokers.

mod broker;
mod clock;
mod controller;
mod quorum;

pub use broker::BrokerHarness;
pub use clock::{Advance, Clock};
pub use controller::ControllerHarness;
pub use quorum::{QuorumHarness, disk, entries, key};
