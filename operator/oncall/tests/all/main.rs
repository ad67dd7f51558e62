//! Tests of the incidents and their terminal.
//!
//! They share one binary, which compiles faster than many.

mod configs;
mod dashboard;
mod incidents;
mod logs;
mod score;
mod sites;
mod terminal;
mod tiering;
mod tools;
