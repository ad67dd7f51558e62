//! A development dependency of every crate that uses the core. Its manifest says why.
pub use launch::{is_ci, is_full, sample};
