//! Converts the chart of a result to its stored form, and back.

use kraftscope_core::time::Span;
use kraftscope_messages::demonstration::{
    Frame, LaneHeader, LaneMark, LaneSegment, LedgerEntry, Timeline, TimelineLane, TimelineLedger,
};
use kraftscope_scenes::Paint;
use kraftscope_scenes::chart::{Bar, Chart, Entry, Header, LedgerLine, Segment};

const TONES: [(&str, Paint); 6] = [
    ("works", Paint::OkBed),
    ("neutral", Paint::Bed),
    ("failover", Paint::Heart),
    ("replication", Paint::Consumer),
    ("blocked", Paint::Bad),
    ("client", Paint::Producer),
];
/// A stored chart takes no clicks, so it has no links.
const ENTRIES: [(&str, Entry); 4] =
    [("counts", Entry::Counts), ("intact", Entry::Intact), ("harm", Entry::Harm), ("record", Entry::Record)];

pub(super) fn of(chart: Chart) -> Timeline {
    let mark = |(at, label): (Span, String)| LaneMark { at: at.0, label };
    let header = |it: Header| LaneHeader { title: it.title, marks: it.marks.into_iter().map(mark).collect() };
    let segment = |it: Segment| LaneSegment {
        length: it.span.0,
        tone: name_of(&TONES, it.paint).unwrap_or_default(),
        labels: it.labels,
    };
    let lane = |bar: Bar| TimelineLane {
        header: bar.header.map(header),
        name: bar.name,
        segments: bar.segments.into_iter().map(segment).collect(),
    };
    let entry = |(kind, text)| Some(LedgerEntry { kind: name_of(&ENTRIES, kind)?, text });
    let line = |line: LedgerLine| TimelineLedger {
        name: line.name,
        entries: line.entries.into_iter().filter_map(entry).collect(),
    };
    Timeline {
        axis: chart.axis.0,
        lanes: chart.bars.into_iter().map(lane).collect(),
        ledger: chart.ledger.into_iter().map(line).collect(),
        remarks: chart.remarks,
    }
}

pub(super) fn chart(frame: &Frame) -> Option<Chart> {
    let Timeline { axis, lanes, ledger, remarks } = frame.timeline.clone()?;
    let mut chart = Chart {
        title: frame.verdict.clone(),
        reason: frame.reason.clone(),
        axis: Span(axis),
        is_slide: true,
        remarks,
        ..Chart::default()
    };
    for TimelineLane { header, name, segments } in lanes {
        let header = header.map(|LaneHeader { title, marks }| Header {
            title,
            marks: marks.into_iter().map(|LaneMark { at, label }| (Span(at), label)).collect(),
        });
        let segments = segments.into_iter().map(|LaneSegment { length, tone, labels }| Segment {
            span: Span(length),
            paint: named(&TONES, &tone).unwrap_or(Paint::None),
            labels,
        });
        chart.bars.push(Bar { header, name, segments: segments.collect(), ..Bar::default() });
    }
    for TimelineLedger { name, entries } in ledger {
        let entries = entries
            .into_iter()
            .filter_map(|LedgerEntry { kind, text }| Some((named(&ENTRIES, &kind)?, text)));
        chart.ledger.push(LedgerLine { name, entries: entries.collect() });
    }
    Some(chart)
}

fn name_of<T: PartialEq>(table: &[(&str, T)], value: T) -> Option<String> {
    table.iter().find(|(_, other)| *other == value).map(|(name, _)| (*name).to_owned())
}

fn named<T: Copy>(table: &[(&str, T)], name: &str) -> Option<T> {
    table.iter().find(|(other, _)| *other == name).map(|(_, value)| *value)
}
