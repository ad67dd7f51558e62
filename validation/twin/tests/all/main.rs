//! Tests of the twin and its recordings.
//!
//! They share one binary, which compiles faster than many.

mod metadata;
mod recordings;
mod twin;
