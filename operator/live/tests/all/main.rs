//! Tests that talk to a live cluster over sockets.
//!
//! They share one binary, which compiles faster than many.

mod admin;
mod answers;
mod bad_input;
mod batches;
mod client;
mod clients;
mod cluster;
mod coordinator;
mod faults;
mod groups;
mod offsets;
mod pause;
mod reads;
mod records;
mod replay;
mod stock;
mod tiering;
mod timeouts;
mod transactions;
