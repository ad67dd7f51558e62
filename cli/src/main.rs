//! `kraftscope`: opens the page, and runs scenarios, searches and measurements without a browser.

#[macro_use]
mod output;

mod advise;
mod arguments;
mod bench;
mod check;
mod claims;
mod commands;
mod compare;
mod decisions;
mod describe;
mod draw;
mod drill;
mod explore;
mod fuzz;
mod grade;
mod import;
mod lab;
mod lesson;
mod live;
mod measure;
mod memory;
mod models;
mod normalise;
mod oncall;
mod open;
mod outcome;
mod page;
mod progress;
mod run;
mod sequence;
mod work;
mod zoo;

use clap::error::{ContextKind, ContextValue};
use clap::{ArgMatches, CommandFactory, FromArgMatches, Parser, Subcommand};
use memory::Reserve;
use std::error::Error;
use std::num::ParseIntError;
use std::process::ExitCode;

/// A Kafka simulator: view a cluster in the browser, or run scenarios, searches and measurements
#[derive(Debug, Parser)]
#[command(name = "kraftscope", bin_name = "kraftscope", version, args_override_self = true)]
struct Cli {
    #[command(subcommand)]
    verb: CliCommand,
}

#[derive(Debug, Subcommand)]
enum CliCommand {
    Open(open::Options),
    Run(run::Options),
    Live(live::Options),
    Describe(describe::Options),
    Import(import::Options),
    Draw(draw::Options),
    Advise(advise::Options),
    Commands(commands::Options),
    Check(check::Options),
    Claims(claims::Options),
    Lesson(lesson::Options),
    Drill(drill::Options),
    Lab(lab::Options),
    Oncall(oncall::Options),
    Grade(grade::Options),
    Compare(compare::Options),
    /// Measures failover times and fault tolerance
    Measure {
        #[command(subcommand)]
        what: measure::Measurement,
    },
    Fuzz(fuzz::Options),
    Zoo(zoo::Options),
    Explore(explore::Options),
    Models(models::Options),
    Bench(bench::Options),
    /// Prints a shell completion script
    Completions {
        /// The shell to generate completions for
        shell: clap_complete::Shell,
    },
}

impl CliCommand {
    /// The memory to keep free, if it runs the user's scenario, which can be of any length, on one thread.
    const fn reserve(&self) -> Option<Reserve> {
        match self {
            CliCommand::Run(options) if options.needs_account() => Some(Reserve::Large),
            CliCommand::Compare(options) if options.phases => Some(Reserve::Large),
            CliCommand::Run(_)
            | CliCommand::Compare(_)
            | CliCommand::Check(_)
            | CliCommand::Describe(_)
            | CliCommand::Commands(_) => Some(Reserve::Small),
            _ => None,
        }
    }
}

fn main() -> ExitCode {
    // cmd and PowerShell leave wildcards to the program.
    let arguments = normalise::fold_arguments(Cli::command(), wild::args_os().collect());
    let given = Cli::command().try_get_matches_from(arguments);
    let call = given.and_then(|given| Ok((Cli::from_arg_matches(&given)?, given)));
    match call {
        Ok((call, given)) => dispatch(call.verb, &given).unwrap_or_else(|message| {
            errln!("kraftscope: {message}");
            ExitCode::FAILURE
        }),
        Err(error) => status(answer(error)),
    }
}

const fn status(succeeded: bool) -> ExitCode {
    if succeeded { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Prints the requested help or a usage error. Returns `true` if help was requested.
fn answer(mut error: clap::Error) -> bool {
    if error.source().is_some_and(|cause| cause.is::<ParseIntError>()) {
        let remedy = "use a whole number within range".into();
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![remedy]));
    }
    // Ignore write errors: the reader may have closed the pipe.
    let _ = error.print();
    !error.use_stderr()
}

/// Runs the subcommand and returns the exit status.
fn dispatch(verb: CliCommand, given: &ArgMatches) -> Result<ExitCode, String> {
    let given = given.subcommand().map_or(given, |(_, given)| given);
    progress::start()?;
    if let Some(reserve) = verb.reserve() {
        memory::watch(reserve);
    }
    let succeeded = match verb {
        CliCommand::Lab(options) => return Ok(lab::command(&options)),
        CliCommand::Drill(options) => drill::command(&options).map(|()| true),
        CliCommand::Oncall(options) => oncall::command(&options),
        CliCommand::Open(options) => open::command(&options).map(|()| true),
        CliCommand::Run(options) => run::command(&options).map(|()| true),
        CliCommand::Live(options) => live::command(&options).map(|()| true),
        CliCommand::Describe(options) => describe::command(&options).map(|()| true),
        CliCommand::Commands(options) => commands::command(&options).map(|()| true),
        CliCommand::Advise(options) => advise::command(&options).map(|()| true),
        CliCommand::Import(options) => import::command(&options).map(|()| true),
        CliCommand::Draw(options) => draw::command(&options).map(|()| true),
        CliCommand::Check(options) => check::command(&options),
        CliCommand::Claims(options) => claims::command(&options),
        CliCommand::Lesson(options) => lesson::command(&options),
        CliCommand::Grade(options) => grade::command(&options).map(|()| true),
        CliCommand::Compare(options) => compare::command(&options).map(|()| true),
        CliCommand::Measure { what } => measure::command(&what).map(|()| true),
        CliCommand::Fuzz(options) => fuzz::command(options, given),
        CliCommand::Zoo(options) => zoo::command(&options),
        CliCommand::Explore(options) => explore::command(&options, given),
        CliCommand::Models(options) => models::command(&options).map(|()| true),
        CliCommand::Bench(options) => bench::command(&options).map(|()| true),
        CliCommand::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut Cli::command(), "kraftscope", &mut script);
            outln!("{}", String::from_utf8_lossy(&script).trim_end());
            Ok(true)
        }
    };
    progress::stop();
    succeeded.map(status)
}
