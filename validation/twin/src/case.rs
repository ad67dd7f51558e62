//! Writes a recording as a case file, which `kraftscope check` replays without Kafka.

use crate::compare::{EARLY, LATE, Match, play, run, seconds};
use crate::recording::{Entry, Fact, Recording, partition_of, simulated_segments};
use anyhow::Result;
use kraftscope_core::history::History;
use kraftscope_core::scenario::print_genesis;
use kraftscope_core::time::Span;
use kraftscope_core::world::words::show_span;
use std::ops::RangeInclusive;

/// The width up to which conditions share an `expect` line.
const WIDTH: usize = 110;

/// The case file. Its waits come from `best`, the closest run of the simulator.
pub(crate) fn write(
    recording: &Recording,
    best: &Match,
    windows: &[RangeInclusive<Span>],
    title: &str,
) -> Result<String> {
    let mut lines = vec![
        format!(
            "# Recorded on Apache Kafka {} by `cargo xtask twin`. Every expectation is what Kafka did.",
            recording.version
        ),
        recording.preamble.join("\n"),
        format!("scenario: {title}"),
        format!("{}----", print_genesis(&best.start.genesis)),
    ];
    lines.extend(best.start.lines.iter().cloned());
    let mut history = best.start.play()?;
    let mut windows = windows.iter();
    let mut before = &[][..];
    for (number, stage) in recording.stages.iter().enumerate() {
        for entry in &stage.entries {
            let began = history.now().0;
            // After a difference, the simulator may refuse a line. The case fails earlier anyway.
            let _ = play(&mut history, entry);
            lines.push(match entry {
                Entry::Run(span) => format!("run {}", show_span(*span)),
                Entry::Act(line) => line.clone(),
                Entry::Comment(text) => format!("# {text}"),
                Entry::Until(_, condition, took) => {
                    let width = windows.next().map_or(0, |window| window.end().0 - window.start().0);
                    let min = (began + took.0.saturating_sub(width + LATE.0)) / 1000;
                    let max = (began + took.0 + width + EARLY.0).div_ceil(1000);
                    let took = seconds(*took);
                    format!(
                        "until {condition}  # Kafka took {took}\nexpect time >= {min}ms and time <= {max}ms"
                    )
                }
            });
        }
        let wait = *best.waits.get(number).unwrap_or(&stage.wait);
        let _ = run(&mut history, wait);
        lines.push(format!("run {}", show_span(wait)));
        lines.extend(expectations(&stage.facts, before, &history));
        before = &stage.facts;
    }
    Ok(lines.join("\n").trim_end().to_owned() + "\n")
}

/// The lines that state these facts. A fact that no condition can state is a comment, once it has changed.
fn expectations(facts: &[Fact], before: &[Fact], history: &History) -> Vec<String> {
    let mut lines = Vec::<String>::new();
    let mut partitions = Vec::new();
    for fact in facts {
        match (fact, lines.last_mut()) {
            (Fact::Holds(condition, true), Some(line))
                if line.starts_with("expect") && line.len() + condition.len() < WIDTH =>
            {
                line.push_str(&format!(" and {condition}"));
            }
            (Fact::Holds(condition, true), _) => lines.push(format!("expect {condition}")),
            (Fact::Partitions(all), _) => partitions.clone_from(all),
            (Fact::Duplicates(_, 0), _) => {}
            // `show remote` also lists unfinished uploads, which the twin does not compare.
            (Fact::Remote(name, segments), _)
                if !segments.is_empty()
                    && simulated_segments(history, name)
                        .iter()
                        .all(|segment| segment.contains(" finished")) =>
            {
                let block = format!("show remote {name}\n----\n{}\n", segments.join("\n"));
                lines.extend((!before.contains(fact)).then_some(block));
            }
            _ => lines.extend((!before.contains(fact)).then(|| format!("# {}", fact.describe()))),
        }
    }
    // `show` lists partitions in the order in which their topics were created.
    partitions.sort_by_key(|line| history.names().partition(partition_of(line)).ok());
    if !partitions.is_empty() {
        let names: Vec<&str> = partitions.iter().map(|line| partition_of(line)).collect();
        lines.push(format!("show partitions {}\n----", names.join(" ")));
        lines.extend(partitions);
    }
    lines.push(String::new());
    lines
}
