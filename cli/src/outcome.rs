//! `kraftscope run --outcome`: what a run's actions led to, in the page's form or as JSON.

use crate::progress;
use kraftscope_core::account::{Account, HORIZON, Interval, Lane, PartitionTimeline, Timeline};
use kraftscope_core::beats::{self, Position, Subject};
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use kraftscope_words::Lang;
use kraftscope_words::outcome::{self, LaneKind, Run, RunReport};
use kraftscope_words::words::Words;
use serde_json::{Value, json};

pub(crate) fn print(mut history: History, subject: Subject, is_json: bool) -> Result<(), String> {
    let actions = history.interventions();
    let (&first, last_effect) = actions
        .first()
        .zip(actions.iter().map(beats::end_of).max())
        .ok_or("--outcome needs a script with an action, such as 'crash broker-1'")?;
    let start = Position { event: StepId(first.event.0 - 1), time: first.time };
    // Running on, settling and the account each take about one pass over the run.
    progress::begin_counted("finding the outcome", 3);
    let end = history.now().max(last_effect + HORIZON);
    let has_ended = history.run_to(end, MAX_EVENTS_PER_LINE);
    progress::advance();
    let is_final = has_ended && is_final(history.clone());
    progress::advance();
    if is_json {
        outln!("{}", to_json(&history, start, subject, is_final));
        return Ok(());
    }
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let outcome = outcome::of_run(&words, subject, Run::new(&history, start));
    outln!("{}", outcome.headline);
    outcome.reasons.iter().for_each(|reason| outln!("{reason}"));
    outcome.sheets.iter().for_each(print_report);
    if !is_final {
        outln!("The run ends before the cluster has settled. To see more, add a 'run' line.");
    }
    Ok(())
}

/// Whether the timeouts that are still pending harm no record, and change no state or role.
fn is_final(mut history: History) -> bool {
    let end = Position::of(&history);
    if !beats::settle(&mut history, MAX_EVENTS_PER_LINE) {
        return false;
    }
    let rest = Account::replayed(&history, end);
    let is_steady = |own: &PartitionTimeline| {
        let mut lanes = own.writes.iter().map(|(_, lane)| lane).chain(own.reads.iter().map(|(_, lane)| lane));
        own.leader.len() <= 1 && own.isr.len() <= 1 && lanes.all(|lane| lane.outline().len() <= 1)
    };
    let timeline = rest.timeline();
    timeline.controller.len() <= 1
        && timeline.partitions.values().all(is_steady)
        && rest.ledger().harms.is_empty()
}

fn seconds(time: Time) -> String {
    format!("{:.1} s", time.0 as f64 / 1e6)
}

fn print_report(report: &RunReport) {
    outln!("\nFrom {} to {}:", seconds(report.start.time), seconds(report.end));
    for mark in &report.marks {
        outln!("{:>9}  {}", seconds(mark.at.time), mark.label);
    }
    for lane in &report.lanes {
        let name =
            if lane.scope.is_empty() { lane.name.clone() } else { format!("{} ({})", lane.name, lane.scope) };
        if matches!(lane.kind, LaneKind::Writes | LaneKind::Reads) {
            outln!("{name}:");
            for segment in
                lane.segments.iter().filter(|segment| seconds(segment.start.time) != seconds(segment.end))
            {
                outln!("{:>9}  {}", seconds(segment.start.time), segment.labels[0]);
            }
        } else if let [first, later @ ..] = &lane.segments[..] {
            let changes =
                later.iter().map(|it| format!(" → {} (at {})", it.labels[0], seconds(it.start.time)));
            outln!("{name}: {}{}", first.labels[0], changes.collect::<Vec<_>>().concat());
        }
    }
    if !report.counts.is_empty() {
        let harms = report.harms.iter().map(|harm| {
            let mut values = Vec::from_iter(harm.records.iter().map(|(value, _)| value.as_str()));
            if values.is_empty() {
                return harm.label.clone();
            }
            values.extend((harm.count > values.len() as u64).then_some("…"));
            format!("{} ({})", harm.label, values.join(", "))
        });
        let parts =
            Vec::from_iter([report.counts.clone()].into_iter().chain(harms).chain(report.intact.clone()));
        outln!("Records: {}", parts.join(" · "));
    }
    report.notes.iter().for_each(|note| outln!("{note}"));
}

/// Each list begins with the interval in which the first action falls.
fn to_json(history: &History, start: Position, subject: Subject, is_final: bool) -> Value {
    let entry =
        |it: &Interval| json!({ "state": it.state.name(), "start": it.start.time.0, "end": it.end.0 });
    let intervals = |lanes: Vec<&Lane>| {
        let worst = Lane::worst_of(&lanes);
        Vec::from_iter(worst.intervals.iter().filter(|it| it.end >= start.time).map(entry))
    };
    let names = history.names();
    let timeline = Timeline::between(history, Position::default(), Position::of(history));
    let shown =
        timeline.partitions.iter().filter(|(id, _)| subject.partition().is_none_or(|own| own == **id));
    let partitions = shown.map(|(id, own)| {
        json!({
            "name": names.show(*id),
            "writes": intervals(own.writes.iter().map(|(_, lane)| lane).collect()),
            "reads": intervals(own.reads.iter().map(|(_, lane)| lane).collect()),
        })
    });
    let account = Account::new(history, Position::default());
    json!({ "partitions": Vec::from_iter(partitions), "records": account.ledger(), "final": is_final })
}
