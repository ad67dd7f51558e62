//! The timeline and the ledger of a result, worded and ready to be drawn or printed.

use super::finding::{Analysis, Notice, Topic};
use super::stops::{self, ServiceLane};
use super::{harms, state_label, states};
use crate::caption::ActionGroup;
use crate::story::services;
use kraftscope_core::account::{Access, Flow, HarmKind, Interval, Reader, SHORT_WAIT, State, Tenure, Track};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::{NodeList, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;

/// The timeline and the ledger of one run, which a result shows below its verdict.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunReport {
    /// Where the timeline starts, usually just before the first action.
    pub start: Position,
    /// Where it ends.
    pub end: Time,
    /// The user's actions, with one mark for each instant. Sending a record is not marked.
    pub marks: Vec<Mark>,
    /// The lanes that matter, from the top.
    pub lanes: Vec<LabelledLane>,
    /// The ledger's counts in one line. Empty if no record was sent.
    pub counts: String,
    /// The harmed records, the worst first.
    pub harms: Vec<HarmEntry>,
    /// "None lost", if that is so.
    pub intact: Option<String>,
    /// The sentences about the final state that neither a lane nor the verdict has.
    pub notes: Vec<String>,
}

/// The actions of one instant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// After the last of them.
    pub at: Position,
    /// Such as "brokers 2 and 3 crash".
    pub label: String,
}

/// One row of the timeline, with its texts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LabelledLane {
    /// What it shows.
    pub kind: LaneKind,
    /// Such as "Writes".
    pub name: String,
    /// The partition and the client, as far as the scene has several. Otherwise empty.
    pub scope: String,
    /// The partition that it is about.
    pub partition: Option<TopicPartition>,
    /// Each starts where the previous one ends. The first can have no length: it is the state before the first action.
    pub segments: Vec<Segment>,
}

/// What a lane shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LaneKind {
    /// The states of the writes.
    Writes,
    /// The states of the reads.
    Reads,
    /// The group member that has the partition.
    Owner,
    /// The partition's leader.
    Leader,
    /// Its ISR.
    Isr,
    /// The controller, while it can act.
    Controller,
}

/// A part of a lane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Segment {
    /// The event after which the cluster is in this state.
    pub start: Position,
    /// Its end.
    pub end: Time,
    /// Its colour.
    pub tone: Tone,
    /// From the longest, which says everything, to the shortest. Never empty.
    pub labels: Vec<String>,
}

/// The families of states that share a colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// Nothing is in the way.
    Works,
    /// A role, or the absence of a client.
    Neutral,
    /// A leader, an owner or a controller is being replaced.
    Failover,
    /// The leader waits for followers.
    Replication,
    /// Too few servers are left, or records are in danger.
    Blocked,
    /// The client or its connection is the obstacle.
    Client,
}

/// One kind of harm in the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HarmEntry {
    /// The kind.
    pub kind: HarmKind,
    /// The number of records.
    pub count: u64,
    /// Such as "1 lost".
    pub label: String,
    /// The first few records, with their values.
    pub records: Vec<(String, Track)>,
    /// When it came about.
    pub at: Position,
}

const KINDS: [(LaneKind, &str); 6] = [
    (LaneKind::Writes, "writes"),
    (LaneKind::Reads, "reads"),
    (LaneKind::Owner, "owner"),
    (LaneKind::Leader, "leader"),
    (LaneKind::Isr, "isr"),
    (LaneKind::Controller, "controller"),
];

/// A report for each run, with the lanes that matter in any of them.
pub(super) fn of(analyses: &[&Analysis<'_>]) -> Vec<RunReport> {
    let mut reports = Vec::from_iter(analyses.iter().map(|analysis| whole(analysis)));
    let mut shown = Vec::new();
    for (analysis, report) in analyses.iter().zip(&reports) {
        shown.extend(report.lanes.iter().filter(|lane| matters(analysis, lane)).map(|lane| lane.kind));
    }
    for report in &mut reports {
        report.lanes.retain(|lane| shown.contains(&lane.kind));
    }
    reports
}

fn matters(analysis: &Analysis<'_>, lane: &LabelledLane) -> bool {
    let has_changed = lane.segments.len() > 1;
    let is_group = matches!(analysis.subject, Subject::Group(_));
    match lane.kind {
        LaneKind::Writes => {
            analysis.find(Topic::Writes).is_some() || (!is_group && !analysis.view.producers.is_empty())
        }
        LaneKind::Reads => {
            let has_harm = analysis.account.ledger().harms.iter().any(|harm| harm.reader.is_some());
            let has_gap = !analysis.view.consumers.is_empty()
                && lane.segments.iter().any(|segment| segment.tone == Tone::Neutral);
            is_group || has_harm || has_gap || analysis.find(Topic::Reads).is_some()
        }
        LaneKind::Owner => is_group || lane.segments.iter().filter(|it| it.tone == Tone::Neutral).count() > 1,
        LaneKind::Leader => has_changed || analysis.lanes().is_some_and(|own| own.isr.len() > 1),
        LaneKind::Isr => has_changed,
        LaneKind::Controller => {
            has_changed || matches!(analysis.subject, Subject::Quorum | Subject::Metadata)
        }
    }
}

fn whole(analysis: &Analysis<'_>) -> RunReport {
    let listed = analysis.findings.iter().filter(|it| it.topic > Topic::Reads && it.notice <= Notice::Listed);
    RunReport {
        start: analysis.run.start,
        end: analysis.view.now,
        marks: marks(analysis),
        lanes: KINDS.into_iter().filter_map(|(kind, name)| lane(analysis, kind, name)).collect(),
        counts: if analysis.account.ledger().sent > 0 { harms::counts(analysis) } else { String::new() },
        harms: harms::entries(analysis),
        intact: harms::is_intact(analysis).then(|| analysis.phrase("ledger.intact", &[])),
        notes: stops::extent(analysis)
            .into_iter()
            .chain(listed.map(|finding| finding.text.clone()))
            .collect(),
    }
}

fn marks(analysis: &Analysis<'_>) -> Vec<Mark> {
    let is_send = |action: &Action| {
        matches!(
            action,
            Action::Baseline
                | Action::Call(
                    _,
                    Command::Send { .. }
                        | Command::SendValue { .. }
                        | Command::SendWith { .. }
                        | Command::SendTombstone { .. }
                )
        )
    };
    let mut marks = Vec::new();
    for instant in analysis.account.actions().chunk_by(|one, next| one.time == next.time) {
        let actions =
            Vec::from_iter(instant.iter().map(|done| done.action).filter(|action| !is_send(action)));
        let phrases =
            Vec::from_iter(ActionGroup::all(&actions).iter().map(|group| group.phrase(&analysis.words)));
        if let (Some(last), false) = (instant.last(), phrases.is_empty()) {
            let label = phrases.join(&analysis.phrase("word.comma", &[]));
            marks.push(Mark { at: Position { event: last.event, time: last.time }, label });
        }
    }
    marks
}

fn lane(analysis: &Analysis<'_>, kind: LaneKind, name: &str) -> Option<LabelledLane> {
    let service = match kind {
        LaneKind::Writes => Some(shown(analysis, Access::is_write)?),
        LaneKind::Reads => Some(shown(analysis, |access| !access.is_write())?),
        LaneKind::Owner => {
            Some(shown(analysis, |access| matches!(access, Access::Reads(Some(Reader::Group(_)))))?)
        }
        LaneKind::Leader | LaneKind::Isr | LaneKind::Controller => None,
    };
    let tenures =
        |all: &[Tenure]| roles(analysis, kind, all.iter().map(|tenure| (tenure.start, tenure.nodes)));
    let (partition, segments) = match (&service, kind) {
        (Some(ServiceLane { service, lane, .. }), LaneKind::Owner) => {
            let known = lane.intervals.iter().filter(|it| it.state != State::Coordinator);
            let owners = known.map(|it| (it.start, NodeList::from_iter(it.client)));
            (Some(service.partition), roles(analysis, kind, owners))
        }
        (Some(ServiceLane { service, lane, .. }), _) => {
            (Some(service.partition), lane.outline().iter().map(|it| segment(analysis, it)).collect())
        }
        (None, LaneKind::Leader) => (analysis.partition, tenures(&analysis.lanes()?.leader)),
        (None, LaneKind::Isr) => (analysis.partition, tenures(&analysis.lanes()?.isr)),
        (None, _) => (None, tenures(&analysis.account.timeline().controller)),
    };
    segments.first()?;
    let client = service
        .filter(|it| it.has_peers)
        .and_then(|it| services::client_name(&analysis.words, it.service.access));
    let scope = Vec::from_iter(partition.and_then(|own| analysis.place(own)).into_iter().chain(client));
    Some(LabelledLane {
        kind,
        name: analysis.phrase(&format!("lane.{name}"), &[]),
        scope: scope.join(" · "),
        partition,
        segments,
    })
}

/// The lane of the first such client that the verdict is about, or else of one that has stopped.
fn shown<'a>(analysis: &'a Analysis<'_>, is_wanted: fn(Access) -> bool) -> Option<ServiceLane<'a>> {
    let mut told = analysis.findings.iter().flat_map(|finding| &finding.services);
    let first = told.find(|service| is_wanted(service.access));
    let lanes = stops::lanes(analysis).into_iter().filter(|it| is_wanted(it.service.access));
    lanes.rev().max_by_key(|it| {
        let service = it.service;
        let has_stopped = analysis.stops.iter().any(|stop| stop.service == service);
        (
            Some(&service) == first,
            has_stopped,
            service.access.has_client(),
            Some(service.partition) == analysis.partition,
        )
    })
}

fn segment(analysis: &Analysis<'_>, interval: &Interval) -> Segment {
    let Interval { state, remedy, start, end, .. } = *interval;
    let label = state_label(&analysis.words, state, remedy);
    let mut labels = Vec::new();
    if state.flow() == Flow::Normal || interval.span() == Span::ZERO {
        labels.push(label);
    } else {
        // How long an open stop has lasted depends only on where the run ends.
        let is_open = end == analysis.view.now && state.flow() == Flow::Stopped;
        let span =
            if is_open { analysis.phrase("word.still", &[]) } else { analysis.span(interval.span()).1 };
        let timed = format!("{label} · {span}");
        labels.extend(states::with_expiry(&analysis.words, &timed, interval));
        labels.extend([timed, label, span]);
    }
    Segment { start, end, tone: states::tone(state, remedy), labels }
}

/// The holders of a role, without those that had it only for a moment.
fn roles(
    analysis: &Analysis<'_>,
    kind: LaneKind,
    changes: impl Iterator<Item = (Position, NodeList)>,
) -> Vec<Segment> {
    let mut holders: Vec<(Position, NodeList)> = Vec::new();
    for (start, nodes) in changes {
        if let [_, .., (since, last)] = holders[..]
            && last != nodes
            && start.time.since(since.time) < SHORT_WAIT
        {
            holders.pop();
        }
        if holders.last().is_none_or(|(_, last)| *last != nodes) {
            holders.push((start, nodes));
        }
    }
    let ends = holders.iter().skip(1).map(|(start, _)| start.time).chain([analysis.view.now]);
    let segment = |(&(start, nodes), end): (&(Position, NodeList), Time)| {
        let labels = match kind {
            _ if nodes.is_empty() => vec![analysis.phrase("word.none", &[])],
            LaneKind::Isr => vec![analysis.words.nodes(&nodes)],
            _ => vec![analysis.words.list(nodes.as_slice()), analysis.words.nodes(&nodes)],
        };
        Segment { start, end, tone: if nodes.is_empty() { Tone::Failover } else { Tone::Neutral }, labels }
    };
    holders.iter().zip(ends).map(segment).collect()
}
