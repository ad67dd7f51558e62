//! Tests of the abstract models.
//!
//! They share one binary, which compiles faster than many.

mod counterexamples;
mod counts;
