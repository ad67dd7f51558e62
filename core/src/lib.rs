//! A deterministic Kafka simulator.
//!
//! Start with [`Sim`](sim::Sim), a simulated cluster that advances one event at a time, and
//! [`History`](history::History), which runs a `Sim` from a scenario and records it so that you can step forward and
//! back.
//!
//! ```
//! use kraftscope_core::history::History;
//!
//! let scenario = "\
//! brokers 3
//! topic orders partitions 1 replicas 3 min.insync.replicas 2 first-broker 1
//! producer topics orders interval 400ms
//! ----
//! until ready
//! run 5s
//! crash broker-1
//! ";
//! let mut history = History::from_text(scenario).expect("the scenario is valid");
//! let leader = |history: &History| history.sim().view(0).partitions[0].leader;
//!
//! // Step until another broker takes over.
//! let crashed = leader(&history);
//! while leader(&history).is_none() || leader(&history) == crashed {
//!     history.step().expect("a running cluster always has a next event");
//! }
//! println!("new leader at {}", history.now());
//! ```
//!
//! See `examples/failover.rs` for a longer version that also reads notes and checks invariants.
//!
//! This crate is a facade over `kraftscope-protocol` (Kafka's logic), `kraftscope-simulator` (the environment that it
//! runs in) and `kraftscope-cases` (test drivers for individual components).

#![no_std]

pub use kraftscope_protocol::{
    alarms, client, config, decision, digest, directories, epochs, gaps, group, id, kraft, log, log_config,
    metadata, mode, node, note, process, quorum, raft, rare, record, release, replication, rng, rule,
    segments, sequence, short, sizes, sort, switches, time, transaction, voters, wire, zk_controller, znode,
    zookeeper,
};
pub use kraftscope_simulator::world::net;
pub use kraftscope_simulator::{
    beats, check, compare, explain, history, journey, measure, metrics, sim, view, world,
};

#[allow(deprecated)]
pub use kraftscope_protocol::dice;

/// The scenario text format, and the functions that run and check scenarios.
pub mod scenario {
    pub use kraftscope_cases::{Checked, Report, check, command, parts, show_note};
    pub use kraftscope_simulator::history::{MAX_EVENTS_PER_LINE, is_whole, play_line, print};
    pub use kraftscope_simulator::scenario::*;

    #[allow(deprecated)]
    pub use kraftscope_simulator::history::MOST_EVENTS;
}
