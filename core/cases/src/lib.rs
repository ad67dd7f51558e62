//! Runs text-based test cases against individual Kafka components or whole simulated clusters.
//!
//! A case file contains commands and their expected output. Start with [`check()`], which runs a case file and returns
//! a [`Report`]. The file format is described in `core/tests/scenarios/README.md`.
//!
//! ```
//! let case = "scenario: two epochs
//! component: epoch-cache
//!
//! assign 2@10 4@15
//! show
//! ----
//! [2@10, 4@15]
//! ";
//! let report = kraftscope_cases::check(case).expect("the case file is valid");
//! assert!(report.passed(), "{}", report.diff(case));
//! ```

#![no_std]
#![warn(missing_docs)]
extern crate alloc;
#[cfg(test)]
extern crate std;

mod check;
pub mod command;
pub mod harness;
mod normalise;
pub mod parts;
mod plain;

pub use check::{Checked, Report, check};
pub use plain::note as show_note;
