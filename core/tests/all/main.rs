//! Tests for the core, with one module per layer: the tests for `kraft` are in `kraft`, and so on.
//!
//! `cargo test -p kraftscope-core --test all kraft::` runs the tests for one layer. Conformance cases that need no Rust
//! are text files in `core/tests/scenarios/`, which [`scenario`] runs.
#![allow(clippy::unwrap_used, reason = "helpers of tests may unwrap as tests do")]
#![allow(unreachable_pub, reason = "a program has no users, and `pub` is short")]

mod check;
mod client;
mod cluster;
mod errors;
mod explain;
mod kraft;
mod metadata;
mod raft;
mod reference;
mod replication;
mod results;
mod scenario;
mod settings;
mod sim;
mod tour;
mod typing;
mod zk_controller;
mod zookeeper;
