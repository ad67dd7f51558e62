//! `cargo xtask twin`: plays scenarios on a real Apache Kafka cluster and prints how the simulator differs.

use anyhow::{Context, Result};
use clap::Parser;
use kraftscope_core::mode::Mode;
use kraftscope_twin::course::Run;
use kraftscope_twin::{Comparison, Kafka, KnownDifference, Script, course, diagnose, random, record};
use std::path::PathBuf;
use std::process::ExitCode;

/// Plays scenarios on a real Apache Kafka cluster on loopback, and prints how the simulator differs
///
/// The exit status is 0 if both agree, 1 if they differ, and 2 if something could not be played. A random script
/// that shows only a known difference does not fail. See validation/twin/README.md.
#[derive(Debug, Parser)]
#[command(bin_name = "cargo xtask twin")]
struct Options {
    /// Scenario files
    #[arg(value_name = "SCENARIO", required_unless_present_any = ["random", "lesson", "claim", "incident"])]
    files: Vec<PathBuf>,
    /// Plays a lesson's runs, such as 03-leader-dies, or only the run that contains a card, such as 03-leader-dies:4
    #[arg(long, value_name = "NAME[:CARD]")]
    lesson: Vec<String>,
    /// Plays a claim's run, such as 05-stale-reads
    #[arg(long, value_name = "NAME")]
    claim: Vec<String>,
    /// Plays an incident and its solution, such as 07-rejected-orders
    #[arg(long, value_name = "NAME")]
    incident: Vec<String>,
    /// Plays N random scripts
    #[arg(long, value_name = "N")]
    random: Option<u64>,
    /// The seed of the first random script
    #[arg(long, value_name = "N", default_value = "1", requires = "random")]
    seed: u64,
    /// The mode of the random scripts
    #[arg(long, value_parser = ["kraft", "zookeeper"], default_value = "kraft", requires = "random")]
    mode: String,
    /// Shrinks each random script that differs, which plays it once more for each of its actions
    #[arg(long, requires = "random")]
    shrink: bool,
    /// Only reports the lines that cannot be played
    #[arg(long)]
    dry_run: bool,
    /// Also saves Kafka's metadata log or ZooKeeper tree as NAME.metadata, in the format of `show metadata`
    #[arg(long)]
    metadata: bool,
    /// The folder for the case files
    #[arg(long, value_name = "DIR", default_value = "target/twin/cases")]
    out: PathBuf,
}

/// The result of a scenario, from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ScenarioResult {
    Agrees,
    KnownDifference,
    Differs,
    Unplayable,
}

impl ScenarioResult {
    fn exit_status(self) -> u8 {
        match self {
            ScenarioResult::Agrees | ScenarioResult::KnownDifference => 0,
            ScenarioResult::Differs => 1,
            ScenarioResult::Unplayable => 2,
        }
    }
}

fn main() -> ExitCode {
    // `cargo xtask` passes its own command on.
    let arguments =
        std::env::args_os().enumerate().filter(|(index, argument)| *index != 1 || argument != "twin");
    let options = Options::parse_from(arguments.map(|(_, argument)| argument));
    let files = options.files.iter().map(|file| {
        let text = std::fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
        let text = kraftscope_core::scenario::decode(&text).map_err(anyhow::Error::msg)?;
        options.play(&file.file_stem().unwrap_or_default().to_string_lossy(), &text)
    });
    let selections = [("", &options.lesson), ("claim-", &options.claim), ("incident-", &options.incident)];
    let selections =
        selections.into_iter().flat_map(|(prefix, all)| all.iter().map(move |name| (prefix, name)));
    let runs = selections.flat_map(|(prefix, name)| match selected_runs(prefix, name) {
        Ok(runs) => runs.into_iter().map(Ok).collect(),
        Err(error) => vec![Err(error)],
    });
    let files = files.chain(runs.map(|run| run.and_then(|run| options.play(&run.name, &run.scenario))));
    // These runs are kept as tests, and a case file with a known difference fails like any other.
    let strict =
        |outcome| if outcome == ScenarioResult::KnownDifference { ScenarioResult::Differs } else { outcome };
    let files = files.map(|result| result.map(strict));
    let seeds = (0..options.random.unwrap_or(0)).map(|number| options.seed.wrapping_add(number));
    let report = |result: Result<ScenarioResult>| {
        result.inspect_err(|error| eprintln!("error: {error:#}")).unwrap_or(ScenarioResult::Unplayable)
    };
    let outcomes: Vec<ScenarioResult> =
        files.chain(seeds.map(|seed| options.play_random(seed))).map(report).collect();
    if outcomes.len() > 1 && !options.dry_run {
        let count = |outcome| outcomes.iter().filter(|other| **other == outcome).count();
        let [agree, differ, other] =
            [ScenarioResult::Agrees, ScenarioResult::Differs, ScenarioResult::Unplayable].map(count);
        println!("{agree} agree, {differ} differ, {other} could not be played");
        if let known @ 1.. = count(ScenarioResult::KnownDifference) {
            println!("{known} more showed only a known difference");
        }
    }
    ExitCode::from(outcomes.into_iter().max().unwrap_or(ScenarioResult::Agrees).exit_status())
}

/// The runs that `NAME[:CARD]` selects among the subjects whose names start with `prefix`.
fn selected_runs(prefix: &str, selection: &str) -> Result<Vec<Run>> {
    let (name, card) = selection.split_once(':').map_or((selection, None), |(name, card)| (name, Some(card)));
    let subject = course::subjects().into_iter().find(|subject| subject.name == format!("{prefix}{name}"));
    let unknown = || format!("there is no '{prefix}{name}'; tutorials/recordings/README.md lists the names");
    let runs = subject.with_context(unknown)?.runs()?;
    let Some(card) = card else { return Ok(runs) };
    let has_card = |run: &Run| run.cards.clone().any(|number| number.to_string() == card);
    let cards = runs.last().map_or(0, |run| *run.cards.end());
    let run = runs.into_iter().find(has_card);
    Ok(vec![run.with_context(|| format!("'{selection}': expected a card from 1 to {cards}"))?])
}

/// Plays a script on Kafka and compares the result. Returns the folder with Kafka's logs too.
fn twin(script: &Script, name: &str) -> Result<(Comparison, Option<KnownDifference>, PathBuf)> {
    let recording = record(&Kafka::install(script.genesis.mode)?, script, name)?;
    let (comparison, known) = diagnose(&script.genesis, &recording, name)?;
    Ok((comparison, known, recording.logs))
}

impl Options {
    fn play(&self, name: &str, text: &str) -> Result<ScenarioResult> {
        let script = Script::read(text).with_context(|| name.to_owned())?;
        println!("{name}: Apache Kafka {}", Kafka::version_for(script.genesis.mode));
        for remark in &script.remarks {
            println!("note: {remark}");
        }
        for line in &script.unplayable {
            println!("cannot be played: {line}");
        }
        let best =
            if script.unplayable.is_empty() { ScenarioResult::Agrees } else { ScenarioResult::Unplayable };
        if self.dry_run || (best == ScenarioResult::Unplayable && !script.has_actions()) {
            return Ok(best);
        }
        if best == ScenarioResult::Unplayable {
            println!("The twin stops before the first of these lines.");
        }
        let (comparison, known, logs) = twin(&script, name).with_context(|| name.to_owned())?;
        let file = self.out.join(format!("{name}.txt"));
        std::fs::create_dir_all(&self.out)
            .and_then(|()| std::fs::write(&file, &comparison.case))
            .with_context(|| format!("cannot write {}", file.display()))?;
        println!(
            "{comparison}The case is in {}, and Kafka's logs are in {}.\n",
            file.display(),
            logs.display()
        );
        if self.metadata {
            let file = file.with_extension("metadata");
            let metadata = Kafka::install(script.genesis.mode)?.stored_metadata(&logs)?;
            std::fs::write(&file, metadata).with_context(|| format!("cannot write {}", file.display()))?;
        }
        if let Some(known) = known {
            println!("{name} shows a known difference: {known}. See validation/twin/README.md.\n");
            return Ok(ScenarioResult::KnownDifference);
        }
        Ok(if comparison.agrees() { best } else { ScenarioResult::Differs })
    }

    fn play_random(&self, seed: u64) -> Result<ScenarioResult> {
        let mode = if self.mode == "zookeeper" { Mode::ZooKeeper } else { Mode::KRaft };
        let name = format!("{}-{seed}", self.mode);
        let text = random::script(mode, seed)?;
        let outcome = self.play(&name, &text)?;
        if outcome == ScenarioResult::Differs {
            let differs = |text: &str| {
                let played =
                    Script::read(text).and_then(|script| twin(&script, &format!("{name}-shrinking")));
                played.is_ok_and(|(comparison, known, _)| !comparison.agrees() && known.is_none())
            };
            let text = if self.shrink { random::shrink(&text, differs) } else { text };
            let file = self.out.join(format!("{name}.scenario"));
            std::fs::write(&file, text).with_context(|| format!("cannot write {}", file.display()))?;
            println!("The script is in {}.\n", file.display());
        }
        Ok(outcome)
    }
}
