//! Tests of the incidents and their terminal.
//!
//! They share one binary, which compiles faster than many.

mod dashboard;
mod incidents;
mod score;
mod terminal;
