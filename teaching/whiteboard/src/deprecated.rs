//! Former names of public items.
//!
//! Each is re-exported from the crate's root, so existing programs still compile.

/// The former name of [`SettledRun`](crate::SettledRun).
#[deprecated(note = "renamed to SettledRun")]
pub type Outcome = crate::SettledRun;
