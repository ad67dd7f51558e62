//! Searches for a run of the simulator that does what Kafka did.
//!
//! Kafka's timers have unknown phases, and its elections and placements are random. The search therefore tries several
//! seeds and phases. It also lengthens or shortens the wait before each observation a little, which changes the random
//! choices that follow, and goes back to an earlier wait if a stage cannot be matched.

use crate::known::KnownDifference;
use crate::recording::{Entry, Mismatch, Recording, Stage};
use anyhow::{Result, ensure};
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE, play_line};
use kraftscope_core::mode::Mode;
use kraftscope_core::rng::Rng;
use kraftscope_core::scenario::{Condition, Line, check};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::genesis::Genesis;
use std::fmt;
use std::ops::RangeInclusive;

/// The number of seeds and phases that are tried.
const STARTS: u64 = 200;
/// The number of those from which the time that a condition can take is measured first. It is enough for most.
const TIMED_STARTS: u64 = 30;
/// The most stages that are played from one start, as a multiple of their number.
const ATTEMPTS: usize = 6;
/// The changes to a wait that are tried, in milliseconds.
const SHIFTS: [i64; 7] = [0, 130, -170, 310, -390, 560, 900];
/// How much earlier and later than in the simulator Kafka may reach a condition. The twin samples its processes, and
/// the machine may be busy.
pub(crate) const EARLY: Span = Span::millis(1000);
pub(crate) const LATE: Span = Span::millis(2500);
/// How much longer than Kafka the simulator may take to reach a condition before the search gives up.
const PATIENCE: Span = Span::secs(60);

/// How a simulated run begins, before the script.
#[derive(Clone, Debug)]
pub(crate) struct Start {
    pub(crate) genesis: Genesis,
    pub(crate) lines: Vec<String>,
}

/// The result of a comparison.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// One paragraph for each difference. Stages after the first that differs are not compared.
    pub differences: Vec<String>,
    /// One paragraph for each condition that Kafka reached earlier or later than the settings allow the simulator to.
    pub timing: Vec<String>,
    /// A case file with Kafka's observations as its expectations. It passes if there are no differences.
    pub case: String,
    /// The number of observations that agree.
    pub agreements: usize,
}

impl Comparison {
    /// Whether some run of the simulator does what Kafka did, in the time that Kafka took.
    pub fn agrees(&self) -> bool {
        self.differences.is_empty() && self.timing.is_empty()
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.agrees() {
            return writeln!(f, "Kafka and the simulator agree in all {} observations.", self.agreements);
        }
        self.timing.iter().chain(&self.differences).try_for_each(|difference| writeln!(f, "{difference}"))
    }
}

/// The run that came closest to the recording.
#[derive(Clone, Debug)]
pub(crate) struct Match {
    pub(crate) start: Start,
    /// The length of the final wait of each stage that agrees.
    pub(crate) waits: Vec<Span>,
    /// How the next stage differs.
    differences: Vec<String>,
    /// What explains all of those differences, if anything does.
    known: Option<KnownDifference>,
}

/// Compares a recording with the simulator's runs of this cluster. `title` names the case file.
///
/// # Errors
/// Fails if the simulated cluster cannot be set up.
pub fn compare(genesis: &Genesis, recording: &Recording, title: &str) -> Result<Comparison> {
    Ok(diagnose(genesis, recording, title)?.0)
}

/// Like [`compare`], and also returns the documented difference that explains everything that differs, if there is one.
///
/// # Errors
/// Fails if the simulated cluster cannot be set up.
pub fn diagnose(
    genesis: &Genesis,
    recording: &Recording,
    title: &str,
) -> Result<(Comparison, Option<KnownDifference>)> {
    let stages = &recording.stages[..];
    let mut best =
        Match { start: start(genesis, 0), waits: Vec::new(), differences: Vec::new(), known: None };
    for number in 0..STARTS {
        let start = start(genesis, number);
        let history = start.play()?;
        let mut search =
            Search { start, stages, waits: Vec::new(), attempts: ATTEMPTS * stages.len(), best: &mut best };
        if search.extend(&history) {
            break;
        }
    }
    let mut windows = windows(genesis, &best, stages, TIMED_STARTS)?;
    if !timing(&stages[..best.waits.len()], &windows).is_empty() {
        windows = self::windows(genesis, &best, stages, STARTS)?;
    }
    let timing = timing(&stages[..best.waits.len()], &windows);
    let differences = best.differences.iter().chain(&recording.interruption).cloned().collect();
    let agreements = stages[..best.waits.len()].iter().map(|stage| stage.facts.len()).sum();
    let case = crate::case::write(recording, &best, &windows, title)?;
    let comparison = Comparison { differences, timing, case, agreements };
    let is_replayed = !comparison.agrees() || check(&comparison.case).is_ok_and(|report| report.passed());
    ensure!(is_replayed, "the case file does not replay the matching run:\n{}", comparison.case);
    let has_other_faults = !comparison.timing.is_empty() || recording.interruption.is_some();
    Ok((comparison, if has_other_faults { None } else { best.known }))
}

/// Describes each `until` of these stages that Kafka reached outside its window.
fn timing(stages: &[Stage], windows: &[RangeInclusive<Span>]) -> Vec<String> {
    let untils = stages.iter().flat_map(|stage| &stage.entries).filter_map(until).zip(windows);
    let outside = untils.filter(|((_, _, took), window)| {
        took.0 + EARLY.0 < window.start().0 || took.0 > window.end().0 + LATE.0
    });
    let describe = |((line, condition, took), window): ((u32, &str, Span), &RangeInclusive<Span>)| {
        let took = seconds(took);
        let min = seconds(*window.start());
        let max = seconds(*window.end());
        format!("line {line}: '{condition}'\n  Kafka:     after {took}\n  simulator: after {min} to {max}")
    };
    outside.map(describe).collect()
}

pub(crate) fn seconds(span: Span) -> String {
    format!("{:.1} s", span.0 as f64 / 1e6)
}

fn until(entry: &Entry) -> Option<(u32, &str, Span)> {
    match entry {
        Entry::Until(line, condition, took) => Some((*line, condition, *took)),
        _ => None,
    }
}

/// Half of the starts keep the scenario's seed, with which the real cluster's internal topics were placed.
fn start(genesis: &Genesis, number: u64) -> Start {
    let mut rng = Rng::new(number);
    let mut lines = vec!["until ready".to_owned()];
    let seed = if number.is_multiple_of(2) { genesis.seed } else { number };
    if number > 0 && genesis.mode == Mode::KRaft {
        // Simulated brokers start together, so their heartbeats are otherwise in step.
        lines.push("run 100ms".to_owned());
        let interval = genesis.settings.broker_heartbeat_interval.as_millis().max(1) as u32;
        let shift = |broker| format!("set-timer {broker} Heartbeat {}ms", 1 + rng.below(interval));
        lines.extend(genesis.first_broker_ids().map(shift));
    }
    // The script starts once the groups have formed, which may be before or after their first commit.
    let has_groups = genesis.consumers.iter().any(|consumer| consumer.group.is_some());
    let (min, spread) = match (has_groups, number % 4) {
        (true, 0 | 1) => (12_000, 15_000),
        (true, _) => (500, 4000),
        (false, _) => (2000, 15_000),
    };
    lines.push(format!("run {}ms", min + if number > 0 { rng.below(spread) } else { 0 }));
    Start { genesis: Genesis { seed, ..genesis.clone() }, lines }
}

impl Start {
    pub(crate) fn play(&self) -> Result<History> {
        let mut history = History::new(self.genesis.clone())?;
        history.stay_small();
        for line in &self.lines {
            act(&mut history, line).map_err(anyhow::Error::msg)?;
        }
        Ok(history)
    }
}

pub(crate) fn act(history: &mut History, line: &str) -> Result<(), String> {
    play_line(history, &Line::parse(line, &history.names())?)
}

pub(crate) fn run(history: &mut History, span: Span) -> Result<(), String> {
    play_line(history, &Line::Run(span))
}

/// Plays one entry, and returns how long it took.
pub(crate) fn play(history: &mut History, entry: &Entry) -> Result<Span, String> {
    let began = history.now();
    match entry {
        Entry::Run(span) => run(history, *span)?,
        Entry::Act(line) => act(history, line)?,
        Entry::Until(_, text, took) => {
            let condition = Condition::parse(text, &history.names())?;
            let deadline = Time(began.0 + took.0 + PATIENCE.0);
            while !history.holds(&condition) {
                if history.now() > deadline || history.step().is_none() {
                    return Err(format!(
                        "'{text}' does not become true, which took Kafka {}",
                        seconds(*took)
                    ));
                }
            }
        }
        Entry::Comment(_) => {}
    }
    Ok(history.now().since(began))
}

/// A depth-first search from one start.
struct Search<'s> {
    start: Start,
    stages: &'s [Stage],
    waits: Vec<Span>,
    attempts: usize,
    best: &'s mut Match,
}

impl Search<'_> {
    /// Whether the remaining stages can be matched from here.
    fn extend(&mut self, history: &History) -> bool {
        let Some(stage) = self.stages.get(self.waits.len()) else {
            self.keep(Vec::new(), None);
            return true;
        };
        self.attempts = self.attempts.saturating_sub(1);
        let mut history = history.clone();
        let played = stage.entries.iter().try_for_each(|entry| play(&mut history, entry).map(drop));
        let intended = Span::millis(stage.wait.as_millis());
        let shortest = Span(intended.0.saturating_sub(Span::millis(400).0).max(intended.0 / 2));
        let began = history.now();
        if let Err(error) = played.and_then(|()| run(&mut history, shortest)) {
            self.keep(vec![format!("line {}: in the simulator, {error}", stage.line)], None);
            return false;
        }
        for shift in SHIFTS {
            let mut history = history.clone();
            let wait = Span(intended.0.saturating_add_signed(shift * 1000).max(shortest.0));
            if self.attempts == 0 || !history.run_to(began + wait, MAX_EVENTS_PER_LINE) {
                break;
            }
            let mismatches = stage.mismatches(&history);
            if !mismatches.is_empty() {
                let paragraph = |Mismatch { real, simulated, .. }: &Mismatch| {
                    format!("after line {}:\n  Kafka:     {real}\n  simulator: {simulated}", stage.line)
                };
                let known = KnownDifference::explaining(&self.stages[..=self.waits.len()], &mismatches);
                self.keep(mismatches.iter().map(paragraph).collect(), known);
                continue;
            }
            self.waits.push(wait);
            if self.extend(&history) {
                return true;
            }
            self.waits.pop();
        }
        false
    }

    /// Keeps this run if it came further than the best one, or as far with known or fewer differences.
    fn keep(&mut self, differences: Vec<String>, known: Option<KnownDifference>) {
        let is_closer = self.best.differences.is_empty()
            || (known.is_none(), differences.len())
                < (self.best.known.is_none(), self.best.differences.len());
        if self.waits.len() > self.best.waits.len()
            || (self.waits.len() == self.best.waits.len() && is_closer)
        {
            *self.best = Match { start: self.start.clone(), waits: self.waits.clone(), differences, known };
        }
    }
}

/// For each `until`, the shortest and the longest time that it takes in the simulator.
fn windows(
    genesis: &Genesis,
    best: &Match,
    stages: &[Stage],
    starts: u64,
) -> Result<Vec<RangeInclusive<Span>>> {
    let mut windows: Vec<RangeInclusive<Span>> = Vec::new();
    let Some(last) =
        stages.iter().rposition(|stage| stage.entries.iter().any(|entry| until(entry).is_some()))
    else {
        return Ok(windows);
    };
    for number in 0..starts {
        let start = if number == 0 { best.start.clone() } else { start(genesis, number) };
        let mut history = start.play()?;
        let mut index = 0;
        let mut rng = Rng::new(number);
        // A restart or an `until` puts timers in step with the script, so some runs also wait longer between stages.
        let mut extra =
            || if number % 3 == 1 { rng.within(&(Span::ZERO..=Span::secs(2))) } else { Span::ZERO };
        let entries = stages[..=last].iter().enumerate().flat_map(|(number, stage)| {
            let wait = Span(best.waits.get(number).unwrap_or(&stage.wait).0 + extra().0);
            stage.entries.iter().cloned().chain([Entry::Run(wait)])
        });
        for entry in entries {
            let Ok(took) = play(&mut history, &entry) else { break };
            if until(&entry).is_some() {
                match windows.get_mut(index) {
                    Some(window) => *window = took.min(*window.start())..=took.max(*window.end()),
                    None => windows.push(took..=took),
                }
                index += 1;
            }
        }
    }
    Ok(windows)
}
