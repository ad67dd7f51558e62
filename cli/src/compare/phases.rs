//! The output of `--phases`.

use super::{Column, played, show};
use kraftscope_core::account::Phase;
use kraftscope_core::compare::{Figure, Unit};
use serde::Serializer;
use serde_json::json;

/// Prints a block for each run.
pub(super) fn print(columns: &[Column], first_seed: u64, is_markdown: bool) {
    let indent = if is_markdown { "" } else { "  " };
    for (variant, runs) in played(columns) {
        for (index, run) in runs.iter().enumerate() {
            let seed = first_seed.wrapping_add(index as u64);
            let phases = run.phases.as_deref().unwrap_or_default();
            if phases.is_empty() {
                outln!("{indent}{variant}, seed {seed}: no write waited for a response\n");
                continue;
            }
            let total = show(phases.iter().map(|phase| phase.span().0).sum(), Unit::Time);
            let is_open = phases.last().is_some_and(|last| last.end == run.outcome.end)
                && Figure::LongestWait.is_open(&run.outcome.summary);
            let verb = if is_open { "has not ended after" } else { "is" };
            outln!("{indent}{variant}, seed {seed}: the longest wait {verb} {total}");
            if is_markdown {
                outln!("\n| Phase | Time |\n|---|---|");
            }
            for phase in phases {
                outln!("{}", line(phase, is_markdown));
            }
            outln!("");
        }
    }
}

fn line(phase: &Phase, is_markdown: bool) -> String {
    let node = phase.kind.node().map(|node| format!(" ({node})")).unwrap_or_default();
    let name = format!("{}{node}", phase.kind.name());
    let span = show(phase.span().0, Unit::Time);
    if is_markdown { format!("| {name} | {span} |") } else { format!("    {name:<31}{span:>10}") }
}

/// Times are in microseconds since the start of the run.
pub(super) fn serialize<S: Serializer>(
    phases: &Option<Vec<Phase>>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let entry =
        |phase: &Phase| json!({ "name": phase.kind.name(), "start": phase.start.0, "end": phase.end.0 });
    serializer.collect_seq(phases.iter().flatten().map(entry))
}
