//! On call: incidents with a hidden cause, solved with a dashboard, logs and a terminal.
//!
//! Start with [`Incident`], which parses an incident's file, and [`Shift`], which plays it:
//!
//! ```
//! use kraftscope_oncall::{Incident, Shift, builtin};
//! use kraftscope_words::Lang;
//!
//! let source = builtin("01-missing-copies", Lang::English).unwrap();
//! let mut shift = Shift::start(Incident::read(source, 7).unwrap()).unwrap();
//! let entry = shift.enter("kafka-topics.sh --describe --under-replicated-partitions");
//! assert!(entry.output.contains("Isr:"));
//! ```
//!
//! A shift is determined by its incident, its seed and the commands entered. Reloading, branching and grading all
//! replay those commands.

mod damage;
mod incident;
mod latency;
mod logs;
mod metrics;
mod outages;
mod report;
mod requests;
mod review;
mod safeguards;
mod setup;
mod shift;
mod terminal;
mod uploads;

pub use damage::{Breakdown, Damage, Harm, TopicDamage};
pub use incident::Incident;
pub use kraftscope_tutorials::incidents::{INCIDENTS, builtin};
pub use report::{Chapter, Chart, Debrief, Decision, GoalState, Moment, Screen, Summary};
pub use review::review;
pub use safeguards::Safeguard;
pub use shift::{Entry, IncidentResult, Shift};
pub use terminal::is_complete;
