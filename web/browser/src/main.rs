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

use anyhow::{Result, bail};
use xtask::shell;

fn main() {
    if let Err(error) = run() {
        eprintln!("error: {error:#}");
        std::process::exit(1);
    }
}

fn run() -> Result<()> {
    let mut args = shell::Args::from_env();
    match args.word().as_deref() {
        Some("test") => cases::run(args),
        Some("shots") => shots::run(args),
        Some("picture") => picture::run(args),
        Some("manual") => manual::run(args),
        Some("animation") => manual::run_animation(args),
        Some("browser-bench") => bench::run(args),
        other => bail!("unknown browser command {other:?}; see `cargo xtask help`"),
    }
}
