//! A development dependency of every crate that uses the core. Its manifest says why.
pub use launch::{find_program, is_ci, is_full, python_in, sample};
