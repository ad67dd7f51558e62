//! `kraftscope models`: visits every state of an abstract model of Kafka's replication.
//!
//! The figures in the last line of text and in the JSON fields are comparable with TLC's. If a limit cuts the search
//! short, the command reports this on standard error and exits with status 1.

use crate::work::{cut_short, finish};
use clap::builder::PossibleValuesParser;
use cpu_time::ProcessTime;
use kraftscope_models::explore::Limits;
use kraftscope_models::rules::Rules;
use kraftscope_models::run::{Search, Subject, Verdict};
use kraftscope_models::spec::{Rule, Size, Spec};
use serde_json::{Value, json};

/// The only model that is not a partition model.
const ASYNC_ISR: &str = "async-isr";
/// The only rule of `async-isr`.
const PENDING_ISR: &str = "pending-isr";

/// Visits every state of an abstract model of Kafka's replication
///
/// Prints the number of states, the search depth, and the shortest traces that violate WeakIsr and StrongIsr.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The model to check
    #[arg(long, value_parser = PossibleValuesParser::new(Spec::ALL.iter().map(|spec| spec.name()).chain([ASYNC_ISR])))]
    spec: String,
    /// Number of replicas
    #[arg(long, value_name = "N", default_value_t = 3)]
    replicas: u32,
    /// Maximum number of records in a log; for async-isr, the highest offset
    #[arg(long, value_name = "N", default_value_t = 2)]
    log: u32,
    /// Number of records to write
    #[arg(long, value_name = "N", default_value_t = 2)]
    records: u32,
    /// The highest epoch (default 2); for async-isr, the highest version (default 3)
    #[arg(long, value_name = "N")]
    max_epoch: Option<u32>,
    /// Disables a rule of kip320 (fetch-epoch, hw-epoch, expand-epoch, epoch-start, truncate-epoch) or of async-isr
    /// (pending-isr)
    #[arg(long, value_name = "RULE")]
    without: Vec<String>,
    /// Stops the search after this many states, with exit status 1. The default needs about 1 GB of memory
    #[arg(long, value_name = "N", default_value_t = Limits::default().states)]
    max_states: u64,
    /// Prints JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn command(options: &Options) -> Result<(), String> {
    let subject = subject(&options.spec, &options.without)?;
    let default_epoch = if matches!(subject, Subject::AsyncIsr { .. }) { 3 } else { 2 };
    let &Options { replicas, log, records, .. } = options;
    let size = Size { replicas, log, records, max_epoch: options.max_epoch.unwrap_or(default_epoch) };
    let limits = Limits { states: options.max_states.max(1), ..Limits::default() };
    let started = ProcessTime::now();
    let mut search = Search::new(subject, size, limits)?;
    let word = |search: &Search| format!("{} states, depth {}", search.states(), search.depth());
    finish(&mut search, |search| search.advance(1 << 16), word);
    let seconds = started.elapsed().as_secs_f64();
    let verdicts = search.verdicts();
    if options.json {
        outln!("{}", report(&search, &verdicts, seconds));
    } else {
        outln!("{}", text(&search, &verdicts, seconds));
    }
    search.cut().map_or(Ok(()), |cut| {
        let cut = cut_short(Some(cut), limits, search.states());
        Err(format!("{cut}, and the rest were not checked. Increase --max-states or use a smaller model"))
    })
}

fn subject(spec: &str, without: &[String]) -> Result<Subject, String> {
    if spec == ASYNC_ISR {
        let unknown = without.iter().find(|name| *name != PENDING_ISR);
        return match unknown {
            Some(name) => Err(format!("--without {name}: the only rule of async-isr is {PENDING_ISR}")),
            None => Ok(Subject::AsyncIsr { pending_counts: without.is_empty() }),
        };
    }
    let known = Spec::named(spec).ok_or_else(|| format!("--spec {spec}: no such model"))?;
    let mut rules = Rules::of(known);
    for name in without {
        let rule = Rule::named(name).ok_or_else(|| unknown_rule(name))?;
        if known != Spec::Kip320 {
            return Err(format!(
                "--without {name}: among the partition models, only kip320 has rules that can be disabled"
            ));
        }
        rules = rules.without(rule);
    }
    Ok(Subject::Partition(rules))
}

fn unknown_rule(name: &str) -> String {
    let rules = Rule::ALL.map(|rule| format!("    {:<15} {}", rule.name(), rule.meaning()));
    format!("--without {name}: no such rule; the rules are\n{}", rules.join("\n"))
}

fn report(search: &Search, verdicts: &[Verdict], seconds: f64) -> Value {
    let mut report = json!({
        "states": search.states(),
        "generated": search.generated(),
        "depth": search.depth(),
        "complete": search.cut().is_none(),
        "weak_isr": null,
        "strong_isr": null,
        "seconds": seconds,
        "states_per_cpu_s": (search.states() as f64 / seconds).round(),
    });
    for verdict in verdicts {
        report[verdict.promise] = json!(verdict.length);
    }
    report
}

fn text(search: &Search, verdicts: &[Verdict], seconds: f64) -> String {
    let mut text = String::new();
    if verdicts.iter().any(|verdict| verdict.length.is_some()) {
        text += &format!("{}\n\n", search.legend());
    }
    for Verdict { promise, length, steps } in verdicts {
        let Some(length) = length else {
            let known =
                if search.cut().is_none() { "holds in every state" } else { "holds in the states visited" };
            text += &format!("{promise}: {known}\n\n");
            continue;
        };
        text += &format!("{promise}: violated; the shortest trace has {length} states\n");
        for (number, (done, state)) in steps.iter().enumerate() {
            text += &format!("{:>3}  {done:<72} {state}\n", number + 1);
        }
        text.push('\n');
    }
    let states = search.states();
    let depth = search.depth();
    let generated = search.generated();
    text + &format!("{states} states, depth {depth}, {generated} generated, {seconds:.2} CPU-seconds")
}
