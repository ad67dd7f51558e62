//! `kraftscope run --outcome`: what a run's actions led to, in the page's form or as JSON.

use crate::progress;
use kraftscope_core::account::{Account, Interval, Lane, Timeline};
use kraftscope_core::beats::{self, Position, Subject};
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE};
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use kraftscope_words::outcome::{self, LaneKind, Run, Sheet};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, tr};
use serde_json::{Value, json};

pub(crate) fn print(mut history: History, subject: Subject, is_json: bool) -> Result<(), String> {
    let first = *history
        .interventions()
        .first()
        .ok_or("--outcome needs a script with an action, such as 'crash broker-1'")?;
    let start = Position { event: StepId(first.event.0 - 1), time: first.time };
    progress::begin("finding the outcome");
    let is_final = beats::settle(&mut history, MAX_EVENTS_PER_LINE);
    if is_json {
        outln!("{}", to_json(&history, start, subject, is_final));
        return Ok(());
    }
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let outcome = outcome::of_run(&words, subject, Run::new(&history, start));
    outln!("{}", outcome.headline);
    outcome.reasons.iter().for_each(|reason| outln!("{reason}"));
    outcome.sheets.iter().for_each(print_sheet);
    if !is_final {
        outln!("{}", tr(Lang::English, "outcome.early"));
    }
    Ok(())
}

fn seconds(time: Time) -> String {
    format!("{:.1} s", time.0 as f64 / 1e6)
}

fn print_sheet(sheet: &Sheet) {
    outln!("\nFrom {} to {}:", seconds(sheet.start.time), seconds(sheet.end));
    for mark in &sheet.marks {
        outln!("{:>9}  {}", seconds(mark.at.time), mark.label);
    }
    for lane in &sheet.lanes {
        let name =
            if lane.scope.is_empty() { lane.name.clone() } else { format!("{} ({})", lane.name, lane.scope) };
        if matches!(lane.kind, LaneKind::Writes | LaneKind::Reads) {
            outln!("{name}:");
            for segment in lane.segments.iter().filter(|segment| segment.start.time < segment.end) {
                outln!("{:>9}  {}", seconds(segment.start.time), segment.labels[0]);
            }
        } else if let [first, later @ ..] = &lane.segments[..] {
            let changes =
                later.iter().map(|it| format!(" → {} (at {})", it.labels[0], seconds(it.start.time)));
            outln!("{name}: {}{}", first.labels[0], changes.collect::<Vec<_>>().concat());
        }
    }
    if !sheet.counts.is_empty() {
        let harms = sheet.harms.iter().map(|harm| {
            let mut values = Vec::from_iter(harm.records.iter().map(|(value, _)| value.as_str()));
            if values.is_empty() {
                return harm.label.clone();
            }
            values.extend((harm.count > values.len() as u64).then_some("…"));
            format!("{} ({})", harm.label, values.join(", "))
        });
        let parts =
            Vec::from_iter([sheet.counts.clone()].into_iter().chain(harms).chain(sheet.intact.clone()));
        outln!("Records: {}", parts.join(" · "));
    }
    sheet.notes.iter().for_each(|note| outln!("{note}"));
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
