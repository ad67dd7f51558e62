//! Tests that run the `kraftscope` command.
//!
//! They share one binary, which compiles faster than many.

mod advise;
mod calls;
mod decisions;
mod drill;
mod grade;
mod lab;
mod live;
mod oncall;
mod reference;
mod run;
mod stock;
