//! Tests of the twin and its recordings.
//!
//! They share one binary, which compiles faster than many.

mod recordings;
mod twin;
