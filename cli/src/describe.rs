//! `kraftscope describe`: prints a cluster in the format of Kafka's own tools, at any point in a run.

use crate::progress;
use crate::{arguments, output};
use clap::ValueEnum;
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE};
use kraftscope_core::id::StepId;
use kraftscope_core::scenario::Condition;
use kraftscope_core::world::words;
use kraftscope_tools::print::{self, Answer, Filter, Query};
use std::path::PathBuf;

const ONLY: &str = "Partition filters, as in kafka-topics";
const INSTEAD: &str = "Other things to describe";

/// Describes a scenario's cluster in the format of Kafka's own tools
///
/// Prints topics and partitions exactly as kafka-topics --describe does in the simulated release. By default it shows
/// the state at the end of the scenario; use --at or --until to choose another point. Values that the simulation lacks,
/// such as UUIDs, are generated deterministically. Dedicated controllers get the IDs 3001, 3002 and so on.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// A scenario file, such as one exported from the page
    file: PathBuf,
    /// Shows the state at this time, such as 12.5s; the run continues past the end of the scenario if necessary
    #[arg(long, value_name = "TIME", conflicts_with = "until")]
    at: Option<String>,
    /// Shows the state when this condition first holds after startup, such as 'isr orders-0 lacks broker-1'
    #[arg(long, value_name = "CONDITION")]
    until: Option<String>,
    /// Only partitions with replicas that are out of sync
    #[arg(long, help_heading = ONLY)]
    under_replicated_partitions: bool,
    /// Only partitions with fewer in-sync replicas than min.insync.replicas, or without a leader
    #[arg(long, help_heading = ONLY)]
    under_min_isr_partitions: bool,
    /// Only partitions with exactly min.insync.replicas in-sync replicas
    #[arg(long, help_heading = ONLY)]
    at_min_isr_partitions: bool,
    /// Only partitions without a leader
    #[arg(long, help_heading = ONLY)]
    unavailable_partitions: bool,
    /// The metadata quorum, like kafka-metadata-quorum describe
    #[arg(long, value_name = "WHAT", help_heading = INSTEAD, conflicts_with_all = PARTITIONS)]
    quorum: Option<Quorum>,
    /// All consumer groups, like kafka-consumer-groups --describe --all-groups
    #[arg(long, help_heading = INSTEAD, conflicts_with_all = PARTITIONS, conflicts_with = "quorum")]
    groups: bool,
    /// One consumer group
    #[arg(long, value_name = "NAME", help_heading = INSTEAD, conflicts_with_all = PARTITIONS,
          conflicts_with = "quorum")]
    group: Option<String>,
    /// If the cluster cannot respond, waits as the real tool does: continues the run until it can, for up to 60 s
    #[arg(long)]
    wait: bool,
}

const PARTITIONS: [&str; 4] = [
    "under_replicated_partitions",
    "under_min_isr_partitions",
    "at_min_isr_partitions",
    "unavailable_partitions",
];

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Quorum {
    /// The leader, follower lag and quorum membership
    Status,
    /// One line per replica of the metadata log
    Replication,
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let text = arguments::read(&options.file)?;
    let named = |error: &dyn std::fmt::Display| format!("{}: {error}", options.file.display());
    let mut history = crate::work::simulate(&text).map_err(|error| named(&error))?;
    crate::run::warn(&options.file, &history);
    for error in history.unplayed() {
        errln!("{}; continuing with the remaining actions", named(error));
    }
    progress::begin("running to the requested point");
    go(&mut history, options)?;
    let sim = history.sim();
    let question = question(options);
    let answer = print::ask(sim, &question).map_err(|untold| named(&untold))?;
    if options.wait || answer.waited.0 == 0 {
        return show(&answer);
    }
    // The brokers' cached state is more useful than no output. What the real tool would do goes to standard error.
    show(&print::known(sim, &question).map_err(|untold| named(&untold))?)?;
    let end = if answer.failed { answer.aside.trim() } else { "it would print the state at that time" };
    errln!(
        "The cluster cannot respond at this point. Kafka's own tool would wait for {}, and then: \
            {end}. The output above is the brokers' current view; use --wait to wait like the real tool.",
        answer.waited
    );
    Ok(())
}

fn show(answer: &Answer) -> Result<(), String> {
    output::write(answer.printed.as_bytes());
    if answer.failed {
        return Err(answer.aside.trim().to_owned());
    }
    if !answer.aside.is_empty() {
        errln!("{}", answer.aside.trim_end());
    }
    Ok(())
}

fn question(options: &Options) -> Query {
    match options.quorum {
        Some(Quorum::Status) => return Query::Status,
        Some(Quorum::Replication) => return Query::Replication,
        None => {}
    }
    if options.groups || options.group.is_some() {
        return Query::Groups(options.group.clone());
    }
    let filters = [
        (options.under_replicated_partitions, Filter::UnderReplicated),
        (options.under_min_isr_partitions, Filter::UnderMinIsr),
        (options.at_min_isr_partitions, Filter::AtMinIsr),
        (options.unavailable_partitions, Filter::Unavailable),
    ];
    Query::Topics(filters.into_iter().filter_map(|(wanted, filter)| wanted.then_some(filter)).collect())
}

/// Seeks to the point given by `--at` or `--until`.
fn go(history: &mut History, options: &Options) -> Result<(), String> {
    if let Some(text) = &options.at {
        let time = words::time(text).map_err(|error| format!("--at: {error}"))?;
        if !history.run_to(time, MAX_EVENTS_PER_LINE) {
            return Err(format!(
                "--at: {text} is more than {MAX_EVENTS_PER_LINE} events past the end of the scenario: choose an earlier time"
            ));
        }
    }
    let Some(text) = &options.until else { return Ok(()) };
    let condition = Condition::parse(text, &history.names()).map_err(|error| format!("--until: {error}"))?;
    let end = history.now();
    let nobody = condition.waits_for_nobody(history.genesis());
    if nobody.is_none() && find(history, &condition)? {
        return Ok(());
    }
    let looked = || format!("searched until {}; the scenario ends at {end}", history.now());
    Err(format!(
        "--until: '{text}' never holds in this run ({}): use 'kraftscope run FILE' to see what \
            happens, and choose another condition",
        nobody.map_or_else(looked, Into::into)
    ))
}

/// Seeks to the first point where the condition holds. During startup every broker is down and then fenced, so startup
/// is searched after the rest of the scenario, but before the run is extended past its end.
fn find(history: &mut History, condition: &Condition) -> Result<bool, String> {
    let start = StepId(0);
    let end = history.end();
    let ready = Condition::parse("ready", &history.names())?;
    history.seek(start);
    let up = if history.until(&ready, end.0) { history.event() } else { start };
    let mut holds_between = |from: StepId, to: StepId| {
        history.seek(from);
        history.holds(condition) || history.until(condition, to.0 - from.0)
    };
    Ok(holds_between(up, end)
        || holds_between(start, up)
        || holds_between(end, StepId(end.0 + MAX_EVENTS_PER_LINE)))
}
