//! Exhaustive search of small worlds built from the real protocol code.
//!
//! The fuzzer samples runs; this module explores all of them within given bounds: every message order, every timer that
//! can fire and every crash. A [`world`] is a few nodes and the actions that can be performed on them. [`quorum`] is
//! the world of the metadata quorum, [`cluster`] is one partition on complete processes, and [`depths`] lists the
//! historical bugs they find. States are compared in canonical form ([`canonical`]), symmetric nodes are
//! interchangeable, and each node transition is computed only once ([`global_state`], [`walk`], `network`). The
//! search algorithm comes from `kraftscope_models`. Every counterexample is replayed in the simulator ([`report`]),
//! whose checker has the final say.
//!
//! Time is not modelled: a timer can fire at any point where it could in some real run. Bounds keep a world finite, and
//! each world declares which of its [`report::Playable::WITNESSES`] must be reached, because a search that never elects
//! a leader proves nothing.

pub mod canonical;
pub mod cluster;
pub mod depths;
pub mod global_state;
mod network;
pub mod quorum;
mod replay;
pub mod report;
mod tables;
pub mod walk;
pub mod world;

pub use replay::Played;
