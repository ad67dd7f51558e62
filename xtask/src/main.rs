//! The `cargo xtask` commands that need no browser: `serve`, `page`, `scripts`, `clients`, `tidy`, `docs`,
//! `licenses`, `mutants` and `speed`.
//!
//! `cargo xtask` starts `launch`, which builds this program and passes the command on to it.
mod clients;
mod licenses;
mod mutants;
mod scripts;
mod serve;
mod speed;
mod tidy;

use anyhow::Result;
use clap::Parser;
use std::path::PathBuf;
use xtask::{Parts, Profile, shell};

#[derive(Debug, Parser)]
#[command(bin_name = "cargo xtask")]
enum Command {
    Serve(serve::Args),
    Page {
        /// Where to write the single-file build
        file: PathBuf,
    },
    Mutants(mutants::Args),
    Docs,
    Speed(speed::Args),
    Licenses,
    Clients,
    Scripts {
        /// Format the files
        #[arg(long)]
        write: bool,
    },
    Tidy,
}

fn main() {
    if let Err(error) = run(Command::parse()) {
        eprintln!("error: {error:#}");
        std::process::exit(1);
    }
}

fn run(command: Command) -> Result<()> {
    match command {
        Command::Serve(args) => serve::run(&args),
        Command::Page { file } => shell::write(&file, Parts::build(Profile::Release)?.single_file()?),
        Command::Mutants(args) => mutants::run(args),
        Command::Docs => document(),
        Command::Speed(args) => speed::run(&args),
        Command::Licenses => licenses::run(),
        Command::Clients => clients::run(),
        Command::Scripts { write } => scripts::run(write),
        Command::Tidy => tidy::run(),
    }
}

/// Documents every library, and the programs that have none. Cargo ignores `doc = false` for selected targets.
fn document() -> Result<()> {
    let mut cargo = shell::cargo();
    cargo.args(["doc", "--workspace", "--no-deps", "--lib"]);
    cargo.args(["--bin=kraftscope", "--bin=browser-tests", "--bin=xtask-dist"]);
    shell::run(cargo.env("RUSTDOCFLAGS", "-D warnings"))
}
