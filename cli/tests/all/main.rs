//! Tests that run the `kraftscope` command.
//!
//! They share one binary, which compiles faster than many.

mod advise;
mod calls;
mod decisions;
mod draw;
mod drill;
mod grade;
mod lab;
mod lesson;
mod live;
mod long_runs;
mod oncall;
mod progress;
mod reference;
mod run;
mod stock;
mod typing;

/// The command, with progress reports a day apart, so that its standard error does not depend on the machine's speed.
fn kraftscope() -> std::process::Command {
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_kraftscope"));
    command.env("KRAFTSCOPE_PROGRESS", "86400");
    command
}
