//! `kraftscope measure`: recovery times, how they scale with the partition count, and how many replicas can fail.
//!
//! Each measurement injects faults into fresh clusters ([`cluster`]) and prints one line per result, JSON or a table.
//! Some can also draw a chart ([`figure`]).

mod cluster;
mod figure;
mod known;
mod scale;
mod survive;

use crate::arguments::json;
use crate::progress;
use serde::Serialize;

/// The measurement to run.
#[derive(Debug, clap::Subcommand)]
pub(crate) enum Measurement {
    Known(known::Options),
    Scale(scale::Options),
    Survive(survive::Options),
}

/// The output format; one line per result by default.
#[derive(Clone, Copy, Debug, clap::Args)]
struct Output {
    /// Prints JSON
    #[arg(long)]
    json: bool,
    /// Prints a Markdown table
    #[arg(long)]
    markdown: bool,
}

pub(crate) fn command(what: &Measurement) -> Result<(), String> {
    match what {
        Measurement::Known(options) => known::command(options),
        Measurement::Scale(options) => scale::command(options),
        Measurement::Survive(options) => survive::command(options),
    }
}

impl Output {
    /// Prints the results and returns them. In the default format, each line is printed as soon as it is ready.
    fn print<T: Serialize>(
        self,
        results: impl Iterator<Item = Result<T, String>>,
        line: fn(&T) -> String,
        table: fn(&[T]) -> String,
    ) -> Result<Vec<T>, String> {
        let mut all = Vec::new();
        for result in results {
            let result = result?;
            progress::advance();
            if !self.json && !self.markdown {
                outln!("{}", line(&result));
            }
            all.push(result);
        }
        if self.json {
            outln!("{}", json(&all)?);
        }
        if self.markdown {
            outln!("{}", table(&all));
        }
        Ok(all)
    }
}
