//! A deterministic simulator that runs the Kafka protocol implemented in `kraftscope-protocol`.
//!
//! Start with [`sim::Sim`], a cluster that advances one event at a time, and [`history::History`], which adds scripts,
//! rewinding and branches.
//!
//! ```
//! use kraftscope_simulator::history::History;
//!
//! let text = "brokers 3\ntopic orders partitions 1 replicas 3\n----\nuntil ready\ncrash broker-1\nrun 15s";
//! let mut history = History::from_text(text).expect("a valid scenario");
//! let digest = history.sim().digest();
//!
//! // Runs are deterministic, so replaying an event leads to the same state.
//! history.back();
//! history.step();
//! assert_eq!(history.sim().digest(), digest);
//! ```
//!
//! The modules are layers: each may use only the modules declared before it in this file.

#![no_std]
#![warn(missing_docs)]
extern crate alloc;
#[cfg(test)]
extern crate std;

pub mod world;

pub mod check;
pub mod measure;

pub mod sim;

pub mod scenario;

pub mod history;

pub mod view;

pub mod explain;

pub mod metrics;

pub mod account;

pub mod beats;

pub mod compare;
