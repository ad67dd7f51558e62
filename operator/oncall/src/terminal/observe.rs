//! Logs, metrics and the change log as text, and waiting.

use super::args::Args;
use super::{Printed, TOOLS, Tool, shell, short, table};
use crate::incident::fill;
use crate::logs::clock;
use crate::metrics::{Metric, name_of};
use crate::shift::{HOLD, Shift};
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;
use kraftscope_core::world::words;

const DEFAULT_LINES: usize = 25;
/// The number of columns in the history of a metric.
const COLUMNS: usize = 12;

pub(super) const LOGS: Tool = Tool {
    name: "logs",
    about: "Prints the end of a log: logs broker-1, logs controller-1, logs APP. Without a name, lists the logs.",
    options: &[("-n LINES", "The number of lines. The default is 25, or all of them in a pipe.")],
    run: logs,
};

pub(super) const METRICS: Tool = Tool {
    name: "metrics",
    about: "Prints the dashboard's current values, or the history of one metric: metrics BytesInPerSec.",
    options: &[],
    run: metrics,
};

pub(super) const CHANGES: Tool = Tool {
    name: "changes",
    about: "Lists recent deployments and other recorded changes.",
    options: &[],
    run: |shift, _| {
        shift.look();
        Ok(shift.incident.changes.iter().map(|(_, line)| fill(line, &shift.variables) + "\n").collect())
    },
};

pub(super) const STATUS: Tool = Tool {
    name: "status",
    about: "Shows the time left and the health goals.",
    options: &[],
    run: |shift, _| Ok(shift.status()),
};

pub(super) const HINT: Tool = Tool {
    name: "hint",
    about: "Names the commands that can repair this incident.",
    options: &[],
    run: hint,
};

pub(super) const WAIT: Tool = Tool {
    name: "wait",
    about: "Lets a minute pass, or the given time: wait 30s, wait 5m. wait +9m waits until 9 minutes after the alert.",
    options: &[],
    run: wait,
};

pub(super) const GIVE_UP: Tool = Tool {
    name: "give-up",
    about: "Ends the incident and shows the debrief.",
    options: &[],
    run: |shift, _| {
        shift.give_up();
        Ok(String::new())
    },
};

impl Shift {
    /// The names that `logs` accepts.
    pub(crate) fn log_sources(&self) -> Vec<String> {
        let genesis = self.history.genesis();
        let servers = genesis.broker_ids().chain(genesis.controller_ids()).map(|id| id.to_string());
        let apps = self.incident.apps.iter().map(|app| app.name.clone());
        servers.chain(apps).chain(self.incident.jobs.iter().map(|job| job.name.clone())).collect()
    }

    /// The clock and the health goals, as text.
    pub fn status(&self) -> String {
        let rows = self.incident.goals.iter().map(|goal| {
            let (value, met) = self.measure(goal);
            let definition = goal.metric.definition();
            [
                if met { "ok" } else { "FAILING" }.to_owned(),
                format!("{} {}", definition.name, goal.series.as_deref().unwrap_or_default()),
                value.map_or_else(|| "no data".to_owned(), short),
                format!(
                    "{} {} {}",
                    if goal.at_least { ">=" } else { "<=" },
                    short(goal.bound),
                    definition.unit
                ),
            ]
        });
        let left = (self.incident.limit.as_millis() / 1000).saturating_sub(self.elapsed());
        let now = clock(self.now);
        let hold = HOLD.as_millis() / 1000;
        let goals = table(["", "METRIC", "NOW", "GOAL"], rows);
        let remind = |name: &String| format!("{name} is stopped. To solve the incident, start it again.\n");
        let stopped: String = self.stopped().iter().map(remind).collect();
        format!(
            "{now}, {}:{:02} left. The incident ends when all goals have been met for {hold} s.\n{goals}{stopped}",
            left / 60,
            left % 60
        )
    }
}

fn logs(shift: &mut Shift, args: &Args) -> Printed {
    let known = shift.log_sources().join(", ");
    let Some(name) = args.words.first() else { return Ok(format!("Logs: {known}\n")) };
    let apps = &shift.incident.apps;
    let instances =
        apps.iter().flat_map(|app| app.nodes.iter().map(move |&node| (&app.name, name_of(apps, node))));
    let mut sources: Vec<String> =
        instances.filter(|(app, own)| *app == name || own == name).map(|(_, own)| own).collect();
    if sources.is_empty() {
        let found = shift.broker(name).map(|id| id.to_string()).ok();
        let found = found
            .or_else(|| shift.log_sources().into_iter().find(|source| source.starts_with(name.as_str())));
        sources.push(found.ok_or_else(|| format!("There is no log '{name}'. The logs are {known}."))?);
    }
    let count = args.number_or("-n", if args.is_piped { usize::MAX } else { DEFAULT_LINES })?;
    shift.look();
    let mut lines: Vec<(&String, &str)> =
        sources.iter().flat_map(|source| shift.logs.lines(source).map(move |line| (source, line))).collect();
    lines.order_by(|(_, line)| line.split_once(']').map(|(time, _)| time));
    // Instances share a client id, so a merged log names the instance before each line.
    let show = |(source, line): &(&String, &str)| {
        if sources.len() > 1 { format!("{source} | {line}\n") } else { format!("{line}\n") }
    };
    Ok(lines[lines.len().saturating_sub(count)..].iter().map(show).collect())
}

fn metrics(shift: &mut Shift, args: &Args) -> Printed {
    let dashboard = &shift.dashboard;
    let show = |value: Option<f64>| value.map_or_else(|| "-".to_owned(), short);
    let Some(name) = args.words.first() else {
        let rows = Metric::listed().map(|definition| {
            let values: Vec<String> = dashboard
                .latest(definition.metric)
                .map(|(name, value)| format!("{name}={}", show(value)))
                .collect();
            [definition.name.to_owned(), definition.unit.to_owned(), values.join(" ")]
        });
        return Ok(table(["METRIC", "UNIT", "NOW"], rows.filter(|row| !row[2].is_empty())));
    };
    let metric = Metric::parse(name)?;
    let last = dashboard.times.len() - 1;
    let stride = last.div_ceil(COLUMNS - 1).max(1);
    let index = |column: usize| last.checked_sub((COLUMNS - column) * stride);
    let row = |name: &str, cell: &dyn Fn(usize) -> String| -> [String; COLUMNS + 1] {
        std::array::from_fn(|column| {
            if column == 0 { name.to_owned() } else { index(column).map(cell).unwrap_or_default() }
        })
    };
    let header = row(&format!("{} {}", metric.definition().name, metric.definition().unit), &|at| {
        clock(dashboard.times[at])
    });
    let rows = dashboard.all(metric).map(|(name, values)| row(name, &|at| show(values[at])));
    Ok(table(header.each_ref().map(String::as_str), rows))
}

fn wait(shift: &mut Shift, args: &Args) -> Printed {
    let text = args.words.first().map_or("1m", String::as_str);
    let (text, passed) = text.strip_prefix('+').map_or((text, 0), |text| (text, shift.elapsed()));
    let span = words::span(text)
        .or_else(|_| words::span(&format!("{text}s")))
        .map_err(|_| "Usage: wait 30s, or wait 5m")?;
    // Whole seconds keep the times of the commands exact, so that a branch can start at any of them.
    shift.pass(Span::secs(
        span.min(shift.incident.limit + HOLD).as_millis().div_ceil(1000).saturating_sub(passed),
    ));
    Ok(shift.status())
}

/// Names the tools of the incident's solution, without their arguments.
fn hint(shift: &mut Shift, _: &Args) -> Printed {
    let first_words = shift.incident.solution.iter().filter_map(|(_, line)| line.split_whitespace().next());
    let mut used: Vec<&str> = first_words.map(|word| word.trim_end_matches(".sh")).collect();
    used.retain(|name| ![WAIT.name, shell::CAT.name].contains(name));
    let mut text = "Find the cause with status, changes, logs and metrics.\n".to_owned();
    for tool in TOOLS.iter().filter(|tool| used.contains(&tool.name.trim_end_matches(".sh"))) {
        text += &format!("For the repair, see '{} --help'. {}\n", tool.name, tool.about);
    }
    Ok(text)
}
