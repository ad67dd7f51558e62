//! A development dependency of every crate that uses the core. Its manifest says why.
pub mod runs;
pub mod sentences;

use anstyle as _;
#[cfg(unix)]
use libc as _;

pub use launch::{
    Prerequisite, find_program, fixed_sample, is_ci, parallel, python_in, sample, sample_unless_ci,
};
