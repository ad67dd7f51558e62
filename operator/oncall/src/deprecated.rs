//! Former names of public items.
//!
//! Each is re-exported from the crate's root, so existing programs still compile.

// Not a type alias, through which `use Outcome::*` would not work.
/// The former name of [`IncidentResult`](crate::IncidentResult).
pub use crate::shift::IncidentResult as Outcome;
