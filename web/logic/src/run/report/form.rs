//! Arranges a report as a chart, and knows where each of its parts leads.

use super::{Period, Report, ReportedRun};
use crate::i18n::outcome::{self, LabelledLane, LaneKind, Tone};
use crate::i18n::{Lang, t, tr};
use kraftscope_core::account::{HarmKind, Track};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::short::ShortMap;
use kraftscope_core::sort::Order;
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::Paint;
use kraftscope_scenes::chart::{Bar, Chart, Entry, Header, LedgerLine, Part, Segment};

/// The axis is this many times as long as the lead-in, which shows the state before the first action.
const LEAD_INS_PER_AXIS: u64 = 10;
/// The actions of two variants share their marks if they are at most one of this many steps of the axis apart.
const STEPS_PER_AXIS: u64 = 100;
const MIN_TAIL: Span = Span::secs(1);

/// A report as a chart.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Form {
    /// What is drawn.
    pub chart: Chart,
    /// Where a click leads.
    pub destinations: ShortMap<Part, Destination>,
    /// The part of each run that is drawn.
    length: Span,
}

/// A moment of a reported run.
#[derive(Clone, Debug, PartialEq)]
pub struct Destination {
    /// The index of the run.
    pub run: usize,
    /// The moment; for a record, that of its harm.
    pub at: Position,
    /// The caption of that moment.
    pub label: String,
    /// What there is to see.
    pub sight: Sight,
}

/// What a destination is about.
#[derive(Clone, Debug, PartialEq)]
pub enum Sight {
    /// An action.
    Action,
    /// A state, with the close-up that shows it.
    State(Option<Subject>),
    /// A record with this value.
    Record(String, Track),
}

impl From<Chart> for Form {
    fn from(chart: Chart) -> Form {
        Form { chart, ..Form::default() }
    }
}

impl Form {
    /// The axis covers at least `min_length`.
    pub fn of(report: &Report, lang: Lang, min_length: Span) -> Form {
        Form::with_lanes(&|_| true, report, lang, min_length)
    }

    /// The form for a projector, with only the lanes that the verdict needs.
    pub fn projected(report: &Report, lang: Lang) -> Form {
        Form::with_lanes(&|kind| report.needs_lane(kind), report, lang, Span::ZERO)
    }

    fn with_lanes(
        is_shown: &dyn Fn(LaneKind) -> bool,
        report: &Report,
        lang: Lang,
        min_length: Span,
    ) -> Form {
        let chart = Chart {
            title: report.verdict.clone(),
            reason: report.reason.clone(),
            is_slide: true,
            ..Chart::default()
        };
        let length = report.runs.iter().map(ReportedRun::eventful_length).fold(min_length, Span::max);
        let mut form = Form { chart, length, ..Form::default() };
        form.chart.axis = length;
        let mut kinds =
            Vec::from_iter(report.runs.iter().flat_map(|run| &run.sheet.lanes).map(|lane| lane.kind));
        kinds.order_by(|kind| *kind as u8);
        kinds.dedup();
        kinds.retain(|kind| is_shown(*kind));
        for kind in kinds {
            form.add_lanes(lang, &report.runs, kind);
        }
        for (index, run) in report.runs.iter().enumerate() {
            let name = if report.runs.len() > 1 { run.name.clone() } else { tr(lang, "result.records") };
            form.add_ledger(lang, name, index, run);
            for note in &run.sheet.notes {
                if !report.runs.iter().all(|other| other.sheet.notes.contains(note)) {
                    form.chart.remarks.push(labelled(lang, &run.name, note));
                } else if index == 0 {
                    form.chart.remarks.push(note.clone());
                }
            }
        }
        form.chart.remarks.extend(report.remarks.iter().cloned());
        form
    }

    /// The distance of a moment from the start of the axis.
    fn offset(&self, run: &ReportedRun, time: Time) -> Span {
        Span(self.length.0 / LEAD_INS_PER_AXIS) + time.max(run.origin()).since(run.origin()).min(self.length)
    }

    /// Adds the lane of this kind of each run. A role that passes the same way in all variants is left out.
    fn add_lanes(&mut self, lang: Lang, runs: &[ReportedRun], kind: LaneKind) {
        let lanes = Vec::from_iter(
            runs.iter().enumerate().filter_map(|(index, run)| Some((index, run, run.lane(kind)?))),
        );
        let is_first = self.chart.bars.is_empty();
        let has_variants = runs.len() > 1;
        let labels = |lane: &LabelledLane| Vec::from_iter(lane.segments.iter().map(|it| it.labels.clone()));
        let is_alike = lanes.windows(2).all(|pair| labels(pair[0].2) == labels(pair[1].2));
        if has_variants && is_alike && !is_first && matches!(kind, LaneKind::Leader | LaneKind::Isr) {
            return;
        }
        let mut above: Option<(&ReportedRun, &LabelledLane)> = None;
        for (index, run, lane) in lanes {
            let title = if lane.scope.is_empty() {
                lane.name.clone()
            } else {
                format!("{} · {}", lane.name, lane.scope)
            };
            let mut header = None;
            if has_variants && above.is_none_or(|(_, other)| other.scope != lane.scope) {
                header = Some(Header { title: title.clone(), marks: Vec::new() });
            }
            if is_first && above.is_none_or(|(other, _)| !self.share_marks(run, other)) {
                header.get_or_insert_default().marks = self.add_marks(index, run);
            }
            let segments = self.add_segments(&labelled(lang, &title, ""), index, run, lane);
            let name = if has_variants { run.name.clone() } else { title };
            self.chart.bars.push(Bar { header, name, segments, ..Bar::default() });
            above = Some((run, lane));
        }
    }

    fn share_marks(&self, run: &ReportedRun, other: &ReportedRun) -> bool {
        run.sheet.marks.len() == other.sheet.marks.len()
            && run.sheet.marks.iter().zip(&other.sheet.marks).all(|(own, others)| {
                let distance = self.offset(run, own.at.time).0.abs_diff(self.offset(other, others.at.time).0);
                own.label == others.label && distance <= self.length.0 / STEPS_PER_AXIS
            })
    }

    /// The marks of the next bar.
    fn add_marks(&mut self, index: usize, run: &ReportedRun) -> Vec<(Span, String)> {
        let mut marks = Vec::new();
        for mark in &run.sheet.marks {
            let destination =
                Destination { run: index, at: mark.at, label: mark.label.clone(), sight: Sight::Action };
            self.destinations.insert(Part::Mark(self.chart.bars.len(), marks.len()), destination);
            marks.push((self.offset(run, mark.at.time), mark.label.clone()));
        }
        marks
    }

    /// The segments of the next bar. The first includes the lead-in, unless its client or partition came later.
    fn add_segments(
        &mut self,
        prefix: &str,
        index: usize,
        run: &ReportedRun,
        lane: &LabelledLane,
    ) -> Vec<Segment> {
        let scene = match lane.kind {
            LaneKind::Controller => Some(Subject::Quorum),
            _ => lane.partition.map(Subject::Partition),
        };
        let mut segments = Vec::new();
        let mut drawn = Span::ZERO;
        if let Some(first) = lane.segments.first().filter(|first| first.start.time > run.origin()) {
            drawn = self.offset(run, first.start.time);
            segments.push(Segment { span: drawn, paint: Paint::None, labels: Vec::new() });
        }
        let mut periods = run.periods(lane).into_iter().peekable();
        while let Some(Period { start, shown, segment }) = periods.next() {
            let label = format!("{prefix}{}", segment.labels.first().map_or("", String::as_str));
            let destination = Destination { run: index, at: shown, label, sight: Sight::State(scene) };
            self.destinations.insert(Part::Segment(self.chart.bars.len(), segments.len()), destination);
            let mut end = start + segment.span;
            // A result comes as soon as the cluster has settled, which would leave no room for its final state.
            if periods.peek().is_none() {
                end += self.length;
            }
            let end = self.offset(run, end).max(drawn);
            segments.push(Segment { span: Span(end.0 - drawn.0), ..segment });
            drawn = end;
        }
        segments
    }

    fn add_ledger(
        &mut self,
        lang: Lang,
        name: String,
        index: usize,
        ReportedRun { sheet, .. }: &ReportedRun,
    ) {
        if sheet.counts.is_empty() {
            return;
        }
        let separator = if sheet.intact.is_some() || !sheet.harms.is_empty() { " ·" } else { "" };
        let mut entries = vec![(Entry::Counts, format!("{}{separator}", sheet.counts))];
        for harm in &sheet.harms {
            entries.push((Entry::Harm, harm.label.clone()));
            let chips = harm.records.iter().map(|record| (Entry::Record, record.0.clone(), record));
            let link = harm.records.first().map(|record| (Entry::Link, tr(lang, "result.show-me"), record));
            for (entry, text, (value, track)) in chips.chain(link) {
                let sight = Sight::Record(value.clone(), *track);
                let label = t(lang, ending(harm.kind), &[("value", value.clone())]);
                let destination = Destination { run: index, at: harm.at, label, sight };
                self.destinations.insert(Part::Entry(self.chart.ledger.len(), entries.len()), destination);
                entries.push((entry, text));
            }
        }
        entries.extend(sheet.intact.clone().map(|text| (Entry::Intact, text)));
        self.chart.ledger.push(LedgerLine { name, entries });
    }
}

impl Report {
    /// Whether a lane says what the others do not: reads that fare differently from writes, or the role that has changed.
    fn needs_lane(&self, kind: LaneKind) -> bool {
        let changes =
            |kind| self.runs.iter().filter_map(|run| run.lane(kind)).any(|lane| lane.segments.len() > 1);
        match kind {
            LaneKind::Reads => self.runs.iter().any(|run| {
                let [reads, writes] = [LaneKind::Reads, LaneKind::Writes].map(|kind| run.stopped_for(kind));
                run.lane(LaneKind::Writes).is_none()
                    || reads.0 > 0 && reads.0.abs_diff(writes.0) > reads.max(writes).0 / 5
            }),
            LaneKind::Leader => changes(LaneKind::Leader),
            LaneKind::Isr => !changes(LaneKind::Leader) && !changes(LaneKind::Controller),
            _ => true,
        }
    }
}

impl ReportedRun {
    fn lane(&self, kind: LaneKind) -> Option<&LabelledLane> {
        self.sheet.lanes.iter().find(|lane| lane.kind == kind)
    }

    /// For how long the service of this lane did not work.
    fn stopped_for(&self, kind: LaneKind) -> Span {
        let segments = self.lane(kind).into_iter().flat_map(|lane| &lane.segments);
        let stops = segments.filter(|it| !matches!(it.tone, Tone::Works | Tone::Neutral));
        Span(stops.map(|it| it.end.max(it.start.time).since(it.start.time).0).sum())
    }

    /// The times of its actions, and of the changes in its lanes.
    fn changes(&self) -> impl Iterator<Item = Time> {
        let later = self.sheet.lanes.iter().flat_map(|lane| lane.segments.iter().skip(1));
        let details = self.details.iter().flat_map(|(_, periods)| periods).map(|period| period.start);
        later.map(|it| it.start.time).chain(self.sheet.marks.iter().map(|mark| mark.at.time)).chain(details)
    }

    /// The time at the end of the lead-in.
    const fn origin(&self) -> Time {
        self.sheet.start.time
    }

    /// Its length, with only a short part of a final period in which everything works.
    pub fn eventful_length(&self) -> Span {
        let eventful = self.changes().fold(self.origin(), Time::max).since(self.origin());
        let length = eventful + Span(eventful.0 / 4).max(MIN_TAIL);
        let mut last = self.sheet.lanes.iter().filter_map(|lane| lane.segments.last());
        let is_obstructed = last.any(|segment| !matches!(segment.tone, Tone::Works | Tone::Neutral));
        if is_obstructed { length.max(self.sheet.end.since(self.origin())) } else { length }
    }

    /// The parts of a lane, with the finer steps in their place.
    fn periods(&self, lane: &LabelledLane) -> Vec<Period> {
        let details = self.details.iter().find(|(kind, _)| *kind == lane.kind).map_or(&[][..], |(_, it)| it);
        let Some((first, last)) = details.first().zip(details.last()) else {
            return lane.segments.iter().map(|it| period(it, it.start.time, it.end)).collect();
        };
        let end = last.start + last.segment.span;
        let count = lane.segments.partition_point(|it| it.start.time < first.start).max(1);
        let before =
            lane.segments[..count].iter().map(|it| period(it, it.start.time, it.end.min(first.start)));
        let after = lane
            .segments
            .iter()
            .filter(|it| it.end > end)
            .map(|it| period(it, it.start.time.max(end), it.end));
        before.chain(details.iter().cloned()).chain(after).collect()
    }
}

/// A segment, or a part of it, which then has no label with the length of the whole.
fn period(whole: &outcome::Segment, start: Time, end: Time) -> Period {
    let labels = match &whole.labels[..] {
        [_, .., plain, _] if (start, end) != (whole.start.time, whole.end) => vec![plain.clone()],
        all => all.to_vec(),
    };
    let paint = match whole.tone {
        Tone::Works => Paint::OkBed,
        Tone::Neutral => Paint::Bed,
        Tone::Failover => Paint::Heart,
        Tone::Replication => Paint::Consumer,
        Tone::Blocked => Paint::Bad,
        Tone::Client => Paint::Producer,
    };
    Period {
        start,
        shown: whole.start,
        segment: Segment { span: end.max(start).since(start), paint, labels },
    }
}

/// The key of the last sentence in a record's story.
const fn ending(harm: HarmKind) -> &'static str {
    match harm {
        HarmKind::Lost | HarmKind::LostUnacknowledged => "result.story.lost",
        HarmKind::Skipped => "result.story.skipped",
        HarmKind::StoredTwice => "result.story.twice",
        HarmKind::Reordered => "result.story.reordered",
        HarmKind::ReadTwice => "result.story.reread",
        _ => "result.story.failed",
    }
}

fn labelled(lang: Lang, name: &str, text: &str) -> String {
    t(lang, "compare.caption", &[("pane", name.to_owned())]) + text
}
