//! Helpers for long computations: parallel work, searches and scenarios that report their progress.

use crate::memory::Forecast;
use crate::progress;
use kraftscope_core::history::{History, Retention, ScriptRunner};
use kraftscope_core::scenario::ScenarioError;
use kraftscope_models::explore::{Cut, Limits};
use std::sync::atomic::{AtomicU64, Ordering};

/// The maximum number of threads.
const MAX_JOBS: usize = 256;
/// The number of events between updates of a scenario's progress.
const SLICE_EVENTS: u64 = 5_000;
/// A run keeps everything until it has this many events and notes, about 200 MB, because that saves a replay.
const MAX_COMPLETE_ENTRIES: u64 = 1_000_000;

/// The number of threads this machine can run in parallel.
pub(crate) fn processors() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// Calls `work` for each index in `0..pieces` on `jobs` threads. Each thread takes the next index as soon as it is
/// free. `stage` names the work in progress reports.
pub(crate) fn parallel_for(stage: &str, jobs: usize, pieces: u64, work: impl Fn(u64) + Sync) {
    progress::begin_counted(stage, pieces);
    let next = AtomicU64::new(0);
    let each = || {
        loop {
            let piece = next.fetch_add(1, Ordering::Relaxed);
            if piece >= pieces {
                return;
            }
            work(piece);
            progress::advance();
        }
    };
    std::thread::scope(|scope| {
        for _ in 1..jobs.clamp(1, MAX_JOBS) {
            scope.spawn(each);
        }
        each();
    });
}

/// Runs a search to completion. `position` describes it for progress reports.
pub(crate) fn finish<S>(search: &mut S, advance: fn(&mut S) -> bool, position: fn(&S) -> String) {
    progress::begin("exploring");
    while advance(search) {
        progress::detail(position(search));
    }
}

/// Like [`History::from_text`], with progress reports.
pub(crate) fn simulate(text: &str) -> Result<History, ScenarioError> {
    let (mut history, script) = ScriptRunner::begin(text)?;
    finish_script(script, &mut history, Retention::Everything)?;
    Ok(history)
}

/// Runs a script to its end or its first error. A long run keeps only `retention` of its old events.
pub(crate) fn finish_script(
    mut script: ScriptRunner,
    history: &mut History,
    retention: Retention,
) -> Result<(), ScenarioError> {
    progress::begin("simulating");
    let mut forecast = Forecast::default();
    let mut previous = history.end();
    while !script.go_on(history, SLICE_EVENTS)? {
        let until = script.undisturbed_until();
        let is_long = history.end().0 + history.note_count() > MAX_COMPLETE_ENTRIES;
        let kept = history.kept_bytes_after(previous, retention);
        forecast.observe(history, until, kept, is_long);
        if is_long {
            history.set_retention(retention);
        }
        previous = history.end();
        let now = history.now();
        let end = script.earliest_end(now);
        let share = if now < end { format!(" of {end} ({}%)", 100 * now.0 / end.0) } else { String::new() };
        progress::detail(format!("event {}, at {now}{share}", history.event()));
    }
    Ok(())
}

/// Explains why a search is incomplete and how many states it visited.
pub(crate) fn cut_short(cut: Option<Cut>, limits: Limits, states: u64) -> String {
    let why = match cut {
        Some(Cut::States) => format!("--max-states {} was reached", limits.states),
        Some(Cut::Depth) => format!("--max-depth {} was reached", limits.depth),
        Some(Cut::Memory) => "out of memory".into(),
        Some(Cut::Broken) => "an invariant was violated".into(),
        None => "some states have more messages in flight than the search can store".into(),
    };
    format!("SEARCH INCOMPLETE: {why}. Only {states} states were visited")
}
