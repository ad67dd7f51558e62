//! Writes an incident and its solution as a scenario.
//!
//! The twin cannot limit a broker's hardware or follow thousands of records a second. The incident is therefore played
//! without those limits, and with one record for each of its producers' bursts.

use anyhow::{Context, Result, ensure};
use kraftscope_core::config::Semantics;
use kraftscope_core::history::History;
use kraftscope_core::scenario::{Condition, print_genesis};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::show_span;
use kraftscope_oncall::{Incident, Shift, builtin};
use kraftscope_tutorials::MARK;
use kraftscope_words::Lang;

const SEED: u64 = 1;
/// The time that the cluster gets to recover after the solution's last command.
const RECOVERY: &str = "wait 90s";
/// The most time that one `run` line takes.
const LONGEST_RUN: Span = Span::secs(300);

/// The scenario of a built-in incident. Its last line states the outcome.
pub(crate) fn solution(name: &str) -> Result<String> {
    let source = builtin(name, Lang::English).context("no such incident")?;
    // An offset in a command means the same record on both sides only if no count depends on the clock.
    let is_steady = !source.contains("--reset-offsets");
    let lighter: Vec<String> = source.lines().map(|line| lighten(line, is_steady)).collect();
    let mut shift = Shift::start(Incident::read(&lighter.join("\n"), SEED)?)?;
    for command in shift.solution() {
        let entry = shift.enter(&command);
        ensure!(!entry.failed, "'{command}' failed: {}", entry.output);
    }
    shift.enter(RECOVERY);
    let history = shift.history();
    let mut genesis = history.genesis().clone();
    genesis.settings.set_semantics(Semantics::Current);
    let mut ready = History::new(genesis)?;
    crate::compare::act(&mut ready, "until ready").map_err(anyhow::Error::msg)?;
    let mut text = format!("{}----\nuntil ready\n", print_genesis(ready.genesis()));
    let mut now = ready.now();
    let mut wait_until = |text: &mut String, time: Time| {
        while time.since(now) >= Span::millis(1) {
            let span = Span::millis(time.since(now).min(LONGEST_RUN).as_millis());
            *text += &format!("run {}\n", show_span(span));
            now += span;
        }
    };
    for step in history.interventions().iter().filter(|step| step.action != Action::Baseline) {
        wait_until(&mut text, step.time);
        text += &format!("{}\n", action::show(&step.action, &history.names()));
    }
    wait_until(&mut text, history.now());
    Ok(format!("{text}{MARK}\nexpect {}\n", outcome(&shift).join(" and ")))
}

fn lighten(line: &str, is_steady: bool) -> String {
    let words: Vec<&str> = line.split(' ').collect();
    let keep = |head: usize, is_kept: &dyn Fn(&str) -> bool| {
        [
            words[..head].to_vec(),
            words[head..].chunks(2).filter(|pair| is_kept(pair[0])).flatten().copied().collect(),
        ]
    };
    match words[..] {
        ["producer", "topics", ..] => {
            keep(1, &|key| key != "burst" && (is_steady || key != "interval")).concat().join(" ")
        }
        ["limit", "brokers", ..] => match keep(2, &|key| key == "log-dirs") {
            [_, limits] if limits.is_empty() => String::new(),
            line => line.concat().join(" "),
        },
        _ => line.to_owned(),
    }
}

/// The incident's goals for lag, the size of each ISR, and whether acknowledged records were lost.
fn outcome(shift: &Shift) -> Vec<String> {
    let history = shift.history();
    let lags = shift.screen().goals.into_iter().filter(|goal| goal.metric == "kafka_consumergroup_lag_sum");
    let mut conditions: Vec<String> =
        lags.filter_map(|goal| Some(format!("lag {} <= {}", goal.series?, goal.bound))).collect();
    let holds = |text: &String| {
        Condition::parse(text, &history.names()).is_ok_and(|condition| history.holds(&condition))
    };
    for line in crate::recording::simulated_partitions(history) {
        let name = crate::recording::partition_of(&line);
        let sizes =
            (1..=history.genesis().broker_ids().count()).map(|size| format!("isr {name} size = {size}"));
        conditions.extend([format!("leader {name} exists")].into_iter().chain(sizes.filter(holds)));
    }
    conditions.extend(["lost = 0", "lost > 0"].map(String::from).into_iter().filter(holds));
    conditions
}
