//! The commands that need a real browser: `cargo xtask test`, `shots`, `manual`, `picture` and `browser-bench`.
//!
//! Each one builds the page, serves it locally and opens it in headless Chromium; see [`stage`]. To add a test, see
//! [`cases`].
mod bench;
mod cards;
mod cases;
mod chrome;
mod engine;
mod firefox;
mod host;
mod lecture;
mod link;
mod loading;
mod manual;
mod menus;
mod nginx;
mod page;
mod picture;
mod process;
mod shots;
mod sizes;
mod stage;
mod webdriver;
mod webkit;

use anyhow::Result;
use clap::Parser;

#[derive(Debug, Parser)]
#[command(bin_name = "cargo xtask")]
enum Command {
    Test(cases::Args),
    Shots(shots::Args),
    Picture,
    Manual {
        /// The pictures to retake; by default all
        names: Vec<String>,
    },
    Animation,
    BrowserBench(bench::Args),
}

fn main() {
    if let Err(error) = run(Command::parse()) {
        eprintln!("error: {error:#}");
        std::process::exit(1);
    }
}

fn run(command: Command) -> Result<()> {
    match command {
        Command::Test(args) => cases::run(args),
        Command::Shots(args) => shots::run(args),
        Command::Picture => picture::run(),
        Command::Manual { names } => manual::retake(&names),
        Command::Animation => manual::retake(&[manual::ANIMATION.into()]),
        Command::BrowserBench(args) => bench::run(args),
    }
}
