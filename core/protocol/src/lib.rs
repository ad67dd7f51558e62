//! Kafka's brokers, controllers and clients as pure state machines.
//!
//! Start with [`process::Process`], which is one node, and [`node::Out`], which collects its effects. A node is a
//! function from (state, now, input) to effects ([`node`]). It has no clock, randomness or network; the driver provides
//! them.
//!
//! ```
//! use kraftscope_protocol::client::consumer::{Consumer, ConsumerSpec};
//! use kraftscope_protocol::config::Settings;
//! use kraftscope_protocol::id::{NodeId, NodeList};
//! use kraftscope_protocol::node::{Effect, Input, Out};
//! use kraftscope_protocol::process::Process;
//! use kraftscope_protocol::time::Time;
//! use std::sync::Arc;
//!
//! let settings = Arc::new(Settings::default());
//! let bootstrap = NodeList::brokers(&[1]);
//! let consumer = Consumer::new(NodeId::consumer(1), settings, ConsumerSpec::default(), bootstrap);
//! let mut process = Process::Consumer(Box::new(consumer));
//!
//! // On startup, the consumer contacts its bootstrap server.
//! let mut out = Out::new(1);
//! process.on(Time::ZERO, Input::Boot, &mut out);
//! assert!(out.effects.iter().any(|e| matches!(e, Effect::Send { to, .. } if *to == NodeId::broker(1))));
//! ```
//!
//! # Global state
//!
//! An [`id::Text`] longer than 23 bytes is interned in a global table (`values/id/text.rs`) that all simulations in the
//! program share. Entries are never freed, so memory use grows with the number of distinct long texts. Comparison,
//! hashing and serialization depend only on the text, so the table does not affect determinism.
//!
//! The messages behind [`node::RequestHandle`] are in a second table, which frees those that nothing owns. A
//! [`rule::Rule`] is interned like a text.
//!
//! [`decision::collect`] keeps its reports in a thread-local variable until it returns.
//!
//! # Layers
//!
//! Each folder is a layer, and may use only the layers declared before it in this file: first basic values, settings
//! and stored data, then the contract between nodes, then the cluster's components under their Kafka names, and finally
//! the processes built from them.
//!
//! The modules of four folders are re-exported at the root, so their paths omit the folder. For example, `crate::id`
//! is in `values`, `crate::config` in `settings`, `crate::log` in `stored`, and `crate::node` in `contract`.

#![no_std]
#![warn(missing_docs)]
extern crate alloc;
extern crate std;

mod values;

pub mod rule;

mod settings;

mod stored;

mod contract;

pub mod decision;

pub mod kraft;

pub mod metadata;

pub mod raft;

pub mod replication;

pub mod group;

pub mod transaction;

pub mod client;

pub mod zookeeper;

pub mod zk_controller;

pub mod process;

pub use contract::{alarms, node, note, wire};
pub use settings::{config, release, switches};
pub use stored::{directories, epochs, gaps, log, log_config, record, segments, sizes, voters, znode};
pub(crate) use values::hint;
pub use values::{digest, id, mode, normalise, partition_map, quorum, rng, sequence, short, sort, time};
