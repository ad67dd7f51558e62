//! Integration tests for the search crate.

mod actions;
mod catalogue;
mod cluster_explore;
mod converge;
mod errors;
mod faults;
mod heal;
mod history;
mod quorum_explore;
mod refine;
mod support;
mod zoo;
