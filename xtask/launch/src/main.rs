//! The entry point of `cargo xtask`.
//!
//! It has no dependencies, so it prints its first output within a second even on a fresh clone. It then estimates the
//! build time, builds what the command needs, and hands over to that program. Only `test` runs here, because it just
//! schedules other programs.
mod cargo;
mod plan;
mod screen;
mod summary;
mod test;
mod tools;

use std::process::ExitCode;

const USAGE: &str = "usage: cargo xtask COMMAND

  serve [--port N] [--no-open] [--release]   build the page, serve it locally and rebuild on change
  dist                                       build dist/: the page and the articles for a static host, and a single-file
                                             build; KRAFTSCOPE_URL is their public URL, for share links and the sitemap
  package [--verify]                         build the npm package and the library crates in target/package/; --verify
                                             then compiles those crates outside the clone
  page FILE                                  write only the single-file build
  test [--full] [--strict] [--native | --rust | --kafka | --tidy | --browser [FILTER] | --dist [FILTER]]
                                             run the quick tests, or one suite. --kafka (or --clients) runs kcat,
                                             kafka-python and Kafka's Java client and tools against a simulated cluster;
                                             --rust runs all else that needs no browser, and --native runs both; --dist
                                             builds and smoke-tests dist/. --full runs every suite and samples nothing.
                                             CI=true runs every suite but --dist, on samples drawn from the commit or
                                             KRAFTSCOPE_SAMPLE; --strict is --full without any skip or retry
  mutants [FILTER] [--minutes N] [--fuzz-only] [--json]
                                             remove guards from the core one at a time and check that a test fails
  twin [SCENARIO...] [--lesson NAME] [--random N]
                                             play scenarios on a real Apache Kafka cluster and print the differences;
                                             `twin --help` lists its options
  lockstep [--component NAME] [--steps N] [--seed N]
                                             give Kafka's own classes and the simulator's components the same random
                                             inputs, and compare every step; `lockstep --help` lists its options
  tidy                                       check the project rules that the compiler cannot
  docs                                       document every crate, and fail on a broken link
  scripts [--write]                          check the types, lints and format of the JavaScript
  licenses                                   regenerate static/LICENSES.txt, the notices of the dependencies
  clients                                    install any missing Kafka clients that the tests use
  shots DIR [FILTER]                         take screenshots at fixed moments; FILTER is comma-separated name parts
  shots DIR --lesson NAME [SIZE-LANGUAGE]    capture every card of a lesson, before and after, such as at 390x844-zh
  shots DIR --challenge NAME[,NAME]          capture a challenge at the start, with its hints, and solved
  shots DIR --film MOMENT [--frames N]       capture consecutive frames during playback
  picture                                    regenerate the placeholder that index.html shows while the page loads
  manual [NAME...]                           retake the pictures in docs/pictures/list.txt, or the named ones
  animation                                  retake only the README's animation
  speed [--against COMMIT]                   compare the simulator's speed with raft-rs and with an earlier commit
  speed --instructions [--write]             count instructions with Valgrind, and fail on a loss of more than 5 %;
                                             --write records the counts
  browser-bench [ONLY] [--dev] [--sizes SECONDS] [--dist DIR]
                                             benchmark the page in a browser, as JSON; `browser-bench --help` lists the
                                             measurements";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let done = match args.iter().find(|arg| !arg.starts_with("--")).map(String::as_str) {
        Some("help") | None => {
            println!("{USAGE}");
            Ok(())
        }
        Some("test") => test::run(&args),
        Some(command) => match tools::Tool::of(command, &args) {
            Some(tool) => tool.build_and_run(&args),
            None => Err(format!("unknown command `{command}`\n{USAGE}")),
        },
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}
