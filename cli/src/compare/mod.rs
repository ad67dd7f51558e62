//! `kraftscope compare`: runs the same script and seed on several cluster variants and prints their metrics.

pub(crate) mod markdown;
mod phases;

use crate::arguments::{mode, pair, read, release};
use crate::progress;
use clap::ArgAction;
use kraftscope_core::account::Phase;
use kraftscope_core::compare::{
    Dimension, Figure, MAX_RUN_EVENTS, Script, Unit, Variant, VariantResult, assign_roles, longest_wait, play,
};
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_core::time::Span;
use serde_json::{Map, Value, json};
use std::path::PathBuf;

/// The cell of a duration that has not ended with the run.
const NOT_ENDED: &str = "not ended";

/// Runs scenarios in every combination of modes, releases and settings, and compares the metrics
///
/// By default, the variants come from the comments at the top of the file (# compare modes kraft zookeeper). Anything
/// that does not apply to a variant is skipped and reported.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Scenario files, such as web/compare/leader-crash.txt
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Modes to compare
    #[arg(long, value_name = "LIST", value_delimiter = ',', action = ArgAction::Set, value_parser = mode())]
    modes: Vec<Mode>,
    /// Kafka releases to compare
    #[arg(long, value_name = "LIST", value_delimiter = ',', action = ArgAction::Set, value_parser = release())]
    releases: Vec<Release>,
    /// Values of a setting to compare, such as min.insync.replicas=1,2
    #[arg(long = "set", value_name = "KEY=LIST", value_parser = pair)]
    settings: Vec<(String, String)>,
    /// Runs N seeds, starting with the file's seed, and reports the median and range
    #[arg(long, value_name = "N", default_value_t = 1)]
    seeds: u64,
    /// Overrides the partition count of the first topic
    #[arg(long, value_name = "N")]
    partitions: Option<u16>,
    /// Also prints the phases of each run's longest wait for a response
    #[arg(long)]
    pub(crate) phases: bool,
    /// Prints JSON
    #[arg(long)]
    json: bool,
    /// Prints Markdown tables
    #[arg(long)]
    markdown: bool,
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let mut all = Vec::new();
    for file in &options.files {
        let path = file.display().to_string();
        let text = read(file)?;
        let mut script = Script::parse(&text).map_err(|error| format!("{path}: {error}"))?;
        let variants = variants(&text, options);
        let runs = options.seeds.max(1).saturating_mul(variants.len() as u64);
        progress::begin_counted(&format!("comparing runs of {path}"), runs);
        assign_roles(&mut script, MAX_RUN_EVENTS).map_err(|error| format!("{path}: {error}"))?;
        let columns = run(&script, &variants, options)?;
        if options.json {
            all.push(as_json(&path, options, &columns));
        } else if options.markdown {
            outln!("{}", markdown::table(&path, &text, &columns));
        } else {
            print(&path, &columns);
        }
        if options.phases && !options.json {
            phases::print(&columns, script.base.seed, options.markdown);
        }
    }
    if options.json {
        outln!("{}", Value::Array(all));
    }
    Ok(())
}

/// A variant's name and its outcome for each seed, or the reason it cannot run.
type Column = (String, Result<Vec<Run>, String>);

/// One variant with one seed.
#[derive(Debug, serde::Serialize)]
struct Run {
    #[serde(flatten)]
    outcome: VariantResult,
    /// The phases of the longest wait, if they were requested.
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "phases::serialize")]
    phases: Option<Vec<Phase>>,
}

/// The variants given on the command line or, failing that, in the file.
fn variants(text: &str, options: &Options) -> Vec<Variant> {
    let values = |list: &String| -> Vec<String> { list.split(',').map(String::from).collect() };
    let settings: Vec<_> = options.settings.iter().map(|(key, list)| (key.clone(), values(list))).collect();
    let asked = Variant::all(&options.modes, &options.releases, &settings);
    match Dimension::of_text(text) {
        Some(differ) if asked == [Variant::default()] => differ.variants(),
        _ => asked,
    }
}

fn run(script: &Script, variants: &[Variant], options: &Options) -> Result<Vec<Column>, String> {
    let mut script = script.clone();
    if let Some(partitions) = options.partitions {
        let topic = script.base.topics.first_mut().ok_or("--partitions: the scenario has no topic")?;
        topic.partitions = partitions;
    }
    let first = script.base.seed;
    let columns = variants.iter().map(|variant| {
        let name = variant.name(&script.base);
        let seeds = (0..options.seeds.max(1)).map(|number| first.wrapping_add(number));
        let outcomes = seeds.map(|seed| {
            script.base.seed = seed;
            let (outcome, history) = play(&script, variant, MAX_RUN_EVENTS)?;
            Ok::<_, String>(Run { outcome, phases: options.phases.then(|| longest_wait(&history)) })
        });
        (name, outcomes.inspect(|_| progress::advance()).collect())
    });
    Ok(columns.collect())
}

/// The row label of a metric.
const fn label(figure: Figure) -> &'static str {
    match figure {
        Figure::WithoutLeader => "longest time without a leader",
        Figure::Leaderless => "partitions without a leader",
        Figure::WithoutLeaderInAll => "total time without a leader",
        Figure::LedAgain => "time to restore all leaders",
        Figure::AnsweredAgain => "time to first acknowledgement",
        Figure::ControllerFailover => "controller failover",
        Figure::LongestWait => "longest wait for a response",
        Figure::Sent => "records sent",
        Figure::Acknowledged => "records acknowledged",
        Figure::Lost => "acknowledged records lost",
        Figure::Failed => "records failed",
        Figure::Retried => "errors retried",
        Figure::Background => "background messages",
        Figure::BackgroundBytes => "background bytes",
        Figure::PerRecord => "messages per record",
        Figure::PerRecordBytes => "bytes per record",
    }
}

fn amount(n: u64) -> String {
    match n {
        0..10_000 => n.to_string(),
        10_000..10_000_000 => format!("{} k", n / 1000),
        _ => format!("{} M", n / 1_000_000),
    }
}

/// Formats a value with its unit.
pub(crate) fn show(value: u64, unit: Unit) -> String {
    match unit {
        Unit::Time => match value {
            10_000_000.. => format!("{:.1} s", value as f64 / 1e6),
            1_000_000.. => format!("{:.2} s", value as f64 / 1e6),
            _ => Span(value).to_string(),
        },
        Unit::Count => value.to_string(),
        Unit::Tenths => format!("{}.{}", value / 10, value % 10),
        Unit::PerSecond => format!("{}/s", amount(value)),
        Unit::Bytes => format!("{} B", amount(value)),
        Unit::BytesPerSecond => format!("{} B/s", amount(value)),
    }
}

fn values(outcomes: &[Run], figure: Figure) -> Vec<u64> {
    let mut values: Vec<u64> = outcomes.iter().filter_map(|run| figure.of(&run.outcome.summary)).collect();
    values.sort_unstable();
    values
}

/// The number of runs in which a duration has not ended.
fn count_open(outcomes: &[Run], figure: Figure) -> usize {
    outcomes.iter().filter(|run| figure.is_open(&run.outcome.summary)).count()
}

fn cell(outcomes: &[Run], figure: Figure) -> String {
    let values = values(outcomes, figure);
    let unit = figure.unit();
    let open = count_open(outcomes, figure);
    let never = outcomes.len() - values.len() - open;
    let missing = |mark: &str, n: usize| match n {
        0 => String::new(),
        _ if n == outcomes.len() => String::from(mark),
        _ => format!(" ({mark} in {n})"),
    };
    let text = match values.as_slice() {
        [] => String::new(),
        [first, .., last] if first != last => {
            let median = show(values[values.len() / 2], unit);
            format!("{median} ({} .. {})", show(*first, unit), show(*last, unit))
        }
        [only, ..] => show(*only, unit),
    };
    text + &missing(NOT_ENDED, open) + &missing("-", never)
}

/// The variants that ran successfully.
fn played(columns: &[Column]) -> Vec<(&str, &[Run])> {
    columns
        .iter()
        .filter_map(|(name, outcomes)| Some((name.as_str(), outcomes.as_ref().ok()?.as_slice())))
        .collect()
}

fn print(path: &str, columns: &[Column]) {
    let played = played(columns);
    outln!("{path}");
    let mut rows =
        vec![(String::new(), played.iter().map(|(name, _)| String::from(*name)).collect::<Vec<_>>())];
    for figure in Figure::ALL {
        let cells = played.iter().map(|(_, outcomes)| cell(outcomes, figure)).collect();
        rows.push((String::from(label(figure)), cells));
    }
    let widths: Vec<usize> = (0..played.len())
        .map(|at| rows.iter().map(|(_, cells)| cells[at].chars().count()).max().unwrap_or(0))
        .collect();
    for (label, cells) in &rows {
        let cells: Vec<String> =
            cells.iter().zip(&widths).map(|(cell, &width)| format!("{cell:>width$}")).collect();
        outln!("  {label:<33}{}", cells.join("   "));
    }
    for (name, outcomes) in columns {
        match outcomes {
            Err(why) => outln!("  {name}: not run: {why}"),
            Ok(outcomes) => {
                for left in outcomes.first().map_or(&[][..], |run| &run.outcome.unmet) {
                    let place = left.line.map(|number| format!("line {number}, ")).unwrap_or_default();
                    outln!("  {name}: {place}'{}': {}", left.text, left.why);
                }
                for (error, n) in outcomes.first().map_or(&[][..], |run| &run.outcome.summary.errors) {
                    outln!("  {name}: {} for {n} batches", error.name());
                }
            }
        }
    }
    outln!("");
}

fn as_json(path: &str, options: &Options, columns: &[Column]) -> Value {
    let columns: Vec<Value> = columns
        .iter()
        .map(|(name, outcomes)| match outcomes {
            Err(why) => json!({ "variant": name, "not_played": why }),
            Ok(outcomes) => {
                let figures: Map<String, Value> = Figure::ALL
                    .into_iter()
                    .map(|figure| {
                        let by_seed: Vec<Option<u64>> =
                            outcomes.iter().map(|run| figure.of(&run.outcome.summary)).collect();
                        (figure.key().into(), json!({ "unit": figure.unit(), "by_seed": by_seed }))
                    })
                    .collect();
                json!({ "variant": name, "figures": figures, "runs": outcomes })
            }
        })
        .collect();
    json!({ "script": path, "seeds": options.seeds, "partitions": options.partitions, "variants": columns })
}
