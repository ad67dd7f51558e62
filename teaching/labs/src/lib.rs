//! Labs: a student writes one rule of Kafka, and the simulator looks for a run that breaks it.
//!
//! Start with [`brief`], which describes a lab, and [`judge`], which returns a [`Verdict`]:
//!
//! ```
//! let verdict = kraftscope_labs::judge("high-watermark", "leader.logEnd", "en").unwrap();
//! assert!(!verdict.passed);
//! assert!(verdict.counterexample.unwrap().run.contains("rule high-watermark leader.logEnd"));
//! ```
//!
//! A verdict depends only on the lab and the rule: every budget counts events, never time. A rule is judged by what
//! happens to the cluster, not by comparing it with Kafka's. Kafka's rule is used only to explain a failure.
//!
//! [`consequence`] does the same for a single wrong answer in a given run.

mod attack;
mod blame;
mod brief;
mod catalog;
mod editor;
mod harm;
mod lab;
mod overrides;
mod verdict;

pub use brief::{Brief, Input, brief};
pub use catalog::NAMES;
pub use editor::{Problem, complete, preview};
pub use overrides::consequence;
pub use verdict::{Call, Counterexample, Verdict, judge, passes};
