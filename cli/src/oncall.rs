//! `kraftscope oncall`: plays an incident in the terminal.

use crate::arguments::read;
use crate::progress;
use kraftscope_core::normalise::fold;
use kraftscope_oncall::{
    Breakdown, Damage, Debrief, INCIDENTS, Incident, IncidentResult, Shift, builtin, is_complete,
};
use kraftscope_tutorials::normalise::fold_shell;
use kraftscope_words::Lang;
use std::io::{BufRead, stdin};
use std::path::Path;

/// Plays an incident in the terminal
///
/// Prints the alert, then reads commands from standard input, one per line; start with `help`. The page offers the same
/// incidents with a dashboard. The exit status is 0 if the incident was solved, and 1 otherwise.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The number or name of a built-in incident, or a file; omit it to list the incidents
    incident: Option<String>,
    /// Varies which broker, partition or client is the cause
    #[arg(long, value_name = "N", default_value = "1")]
    seed: u64,
}

/// Returns whether the incident was solved.
pub(crate) fn command(options: &Options) -> Result<bool, String> {
    let Some(name) = &options.incident else {
        for name in INCIDENTS {
            let source = builtin(name, Lang::English).expect("every listed incident has a file");
            let incident = Incident::read(source, 1).map_err(|error| error.to_string())?;
            outln!("{name}: {} (level {} of 3)", incident.title, incident.level);
        }
        return Ok(true);
    };
    let source = match builtin(&fold(name), Lang::English) {
        Some(source) => source.to_owned(),
        None => read(Path::new(name))
            .map_err(|error| format!("{error}; run 'kraftscope oncall' to list the incidents"))?,
    };
    progress::begin("simulating the incident");
    let mut shift = Incident::read(&source, options.seed)
        .and_then(Shift::start)
        .map_err(|error| format!("{name}: {error}"))?;
    let incident = shift.incident();
    outln!("{}\n\n{}\n\n{}\n{}", incident.title, incident.brief.trim(), incident.alert, shift.status());
    let mut command = String::new();
    let mut lines = stdin().lock().lines();
    while let Some(line) = progress::wait_for_input(|| lines.next()) {
        command += &(line.map_err(|error| format!("standard input: {error}"))? + "\n");
        if !is_complete(&fold_shell(&command)) {
            continue;
        }
        let entry = shift.enter(&fold_shell(&std::mem::take(&mut command)));
        outln!("[+{}] $ {}\n{}", minutes(entry.at), entry.command, entry.output);
        if let Some(debrief) = shift.debrief() {
            print(&debrief);
            return Ok(debrief.outcome == IncidentResult::Solved);
        }
    }
    outln!("The incident is still open.\n{}", shift.status());
    Ok(false)
}

fn minutes(seconds: u64) -> String {
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

fn cost(damage: &Damage) -> String {
    let Damage { down, degraded, lost, skipped, duplicated, failed, .. } = *damage;
    format!(
        "downtime {}, degraded {}; records: {lost} lost, {skipped} skipped, {duplicated} duplicated, {failed} failed",
        minutes(down),
        minutes(degraded)
    )
}

fn print_breakdown(breakdown: &Breakdown) {
    for (name, seconds) in &breakdown.down {
        outln!("        {name} was down for {}", minutes(*seconds));
    }
    for damage in &breakdown.records {
        let limit = damage.exceeded_limit.map(|limit| format!(", over the limit of {limit}"));
        outln!(
            "        {} {} in {}{}",
            damage.records,
            damage.harm.name(),
            damage.topic,
            limit.unwrap_or_default()
        );
    }
}

fn print(debrief: &Debrief) {
    let outcome = match debrief.outcome {
        IncidentResult::Solved => "Solved",
        IncidentResult::Costly => "Recovered, with avoidable damage,",
        IncidentResult::TimeUp => "Not solved",
    };
    outln!("{outcome} after {}: {}", minutes(debrief.elapsed), cost(&debrief.damage));
    for (harm, topic, records, allowed) in &debrief.exceeded {
        let (initial, rest) = harm.name().split_at(1);
        outln!("{}{rest} records in {topic}: {records}. The limit was {allowed}.", initial.to_uppercase());
    }
    debrief
        .weakened
        .iter()
        .for_each(|change| outln!("You left {} of {} weaker than it was.", change.setting, change.of));
    for name in &debrief.stopped {
        outln!("You left {name} stopped. The incident is solved only if it is running again.");
    }
    if !debrief.decisions.is_empty() {
        outln!("Before your first change: {}", cost(&debrief.before_first));
    }
    print_breakdown(&debrief.before_first_breakdown);
    for decision in &debrief.decisions {
        outln!(
            "[+{}] {}\n    until the next decision: {}",
            minutes(decision.at),
            decision.command,
            cost(&decision.damage)
        );
        print_breakdown(&decision.breakdown);
    }
    for chapter in &debrief.story {
        chapter.heading.iter().for_each(|heading| outln!("\n## {heading}"));
        Some(chapter.text.trim())
            .into_iter()
            .filter(|text| !text.is_empty())
            .for_each(|text| outln!("\n{text}"));
    }
    outln!("\nOne solution:\n{}", debrief.solution.join("\n"));
}
