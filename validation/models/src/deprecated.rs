//! Former names of public items.
//!
//! Each is re-exported from the module where it used to be, so existing programs still compile.

/// The former name of [`invariants`](crate::invariants).
#[deprecated(note = "renamed to invariants")]
pub mod promise {
    pub use crate::invariants::*;
}
