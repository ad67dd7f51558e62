//! Tests of the labs and their rule language.
//!
//! They share one binary, which compiles faster than many.

mod labs;
mod language;
mod overrides;
