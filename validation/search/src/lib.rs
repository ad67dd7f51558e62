//! Searches for simulator runs that violate an invariant.
//!
//! Start with [`run::Run`] to run one random scenario, or [`hunt::Hunt`] to try many seeds until one fails.
//! The simulator's types, such as `Sim` and `Genesis`, are documented in `kraftscope-core`.
//!
//! ```
//! use kraftscope_search::preset::Preset;
//! use kraftscope_search::run::Run;
//! use kraftscope_search::swarm::draw;
//!
//! // Generate a cluster and a fault plan from seed 3, and run it to the end.
//! let preset = Preset::find("one-partition")?;
//! let run = Run::play(draw(3, preset)).map_err(|error| error.to_string())?;
//! if let Some(violation) = run.violation() {
//!     println!("{}: {}", violation.rule, violation.statement);
//! }
//! # Ok::<(), String>(())
//! ```
//!
//! A search generates random clusters and faults, runs them under the checker, then heals them and requires them to
//! converge. Any failing run can be shrunk to a short scenario. The crate has no clock or threads of its own: the
//! caller (the command line or a web worker) advances it a given number of events at a time.
//!
//! Reading order:
//!
//! - generating a run from a seed: [`fault`], [`preset`], [`swarm`], [`plan`];
//! - executing it: `script`, `driver`, `heal`, `manual_recovery`, `converge`, `deadlines`, `history`,
//!   [`violation`], [`run`];
//! - checking it against the abstract model: `refine`;
//! - finding and minimizing failures: [`hunt`], [`shrink`], and [`zoo`] for historical Kafka bugs.
//!
//! `explore` takes a different approach: instead of sampling runs of a whole cluster, it visits every state of a
//! small part.

#![warn(missing_docs)]

#[macro_use]
mod rows;

pub mod converge;
pub mod deadlines;
pub mod driver;
pub mod explore;
pub mod fault;
pub mod heal;
pub mod history;
pub mod hunt;
mod limits;
mod manual_recovery;
mod members;
pub mod plan;
pub mod preset;
pub mod refine;
mod retention;
pub mod rng;
pub mod run;
pub mod script;
pub mod shrink;
mod sites;
mod sizes;
pub mod swarm;
pub mod tally;
pub mod violation;
pub mod zoo;

#[cfg(test)]
#[path = "../tests/all/support.rs"]
mod support;
