//! A deterministic Kafka simulator.
//!
//! Start with [`Sim`](sim::Sim), a simulated cluster that advances one event at a time, and
//! [`History`](history::History), which runs a `Sim` from a scenario and records it so that you can step forward and
//! back.
//!
//! # Inject a fault and wait for a condition
//!
//! ```
#![doc = include_str!("../examples/inject_fault.rs")]
//! ```
//!
//! `examples/failover.rs` steps through a failover event by event, reads its notes and checks the invariants.
//!
//! # Read a run's result
//!
//! An [`Account`](account::Account) reports what happened to the records, and how long each write waited.
//!
//! ```
#![doc = include_str!("../examples/read_result.rs")]
//! ```
//!
//! # Drive one node without the simulator
//!
//! A [`Process`](process::Process) does no I/O. You pass it the time and an [`Input`](node::Input), and carry out its
//! [`Effect`](node::Effect)s. The parts that it is built from are [internals](#internals).
//!
//! ```
#![doc = include_str!("../examples/drive_node.rs")]
//! ```
//!
//! # Common tasks
//!
//! | To | Use |
//! |---|---|
//! | Describe a cluster | Scenario text (`docs/scenario-language.md`), or a [`Genesis`](world::genesis::Genesis) |
//! | Inject a fault or send a command | [`History::act`](history::History::act) with an [`Action`](world::action::Action), which [`history::read`] parses from text |
//! | Run until something is true | [`History::until`](history::History::until) with a [`Condition`](scenario::Condition) |
//! | Read leaders, logs and groups | [`Sim::view`](sim::Sim::view) |
//! | See what happened, and why | [`History::notes_of`](history::History::notes_of), [`History::decisions`](history::History::decisions) |
//! | Check invariants | [`Sim::checker`](sim::Sim::checker) |
//! | Rewind or save a run | [`History::seek`](history::History::seek), [`History::to_text`](history::History::to_text) |
//! | Search for bugs | The crate `kraftscope-search` |
//! | Connect real clients | The crate `kraftscope-live` |
//! | Import a real cluster | The crate `kraftscope-tools` |
//!
//! # Internals
//!
//! This crate is a facade over `kraftscope-protocol` (Kafka's logic), `kraftscope-simulator` (the environment that it
//! runs in) and `kraftscope-cases` (test drivers for individual components). Only the names on this page and in
//! `docs/library.md` are stable. The others serve the page and the command, and can change in any
//! release. `core/TOUR.md` is a tour of the implementation.

#![no_std]
#![warn(missing_docs)]

// Values, settings and stored data.
pub use kraftscope_protocol::{
    config, digest, directories, epochs, gaps, id, log, log_config, mode, normalise, quorum, record, release,
    rng, rule, segments, sequence, short, sizes, sort, switches, time, voters, znode,
};
// The contract between a node and its driver.
pub use kraftscope_protocol::{alarms, decision, node, note, process, wire};
// Kafka's components.
pub use kraftscope_protocol::{
    client, group, kraft, metadata, raft, replication, transaction, zk_controller, zookeeper,
};
// Runs, and what is derived from them.
pub use kraftscope_simulator::{
    account, beats, check, compare, explain, history, measure, metrics, sim, view, world,
};

/// The scenario text format, and the functions that run and check scenarios.
pub mod scenario {
    pub use kraftscope_cases::{Checked, Report, check, command, harness, parts, show_note};
    pub use kraftscope_simulator::scenario::*;
}

/// Runs the example in the manual.
#[cfg(doctest)]
#[doc = include_str!("../../docs/library.md")]
struct Manual;
