//! The timeline and the ledger of a result, worded and ready to be drawn or printed.

use super::finding::{Notice, Study, Topic};
use super::stops::{self, Service};
use super::{harms, state_label, states};
use crate::caption::ActionGroup;
use kraftscope_core::account::{Flow, HarmKind, Interval, Reader, SHORT_WAIT, State, Tenure, Track};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::id::{NodeList, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::sim::action::Action;
use kraftscope_core::time::{Span, Time};

/// One run of a result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sheet {
    /// Where the timeline starts, usually just before the first action.
    pub start: Position,
    /// Where it ends.
    pub end: Time,
    /// The user's actions, with one mark for each instant. Sending a record is not marked.
    pub marks: Vec<Mark>,
    /// The lanes that matter, from the top.
    pub lanes: Vec<Lane>,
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
#[non_exhaustive]
pub struct Mark {
    /// After the last of them.
    pub at: Position,
    /// Such as "brokers 2 and 3 crash".
    pub label: String,
}

/// One row of the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Lane {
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
#[non_exhaustive]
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
#[non_exhaustive]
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
#[non_exhaustive]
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

/// A sheet for each run, with the lanes that matter in any of them.
pub(super) fn of(studies: &[&Study<'_>]) -> Vec<Sheet> {
    let mut sheets = Vec::from_iter(studies.iter().map(|study| whole(study)));
    let mut shown = Vec::new();
    for (study, sheet) in studies.iter().zip(&sheets) {
        shown.extend(sheet.lanes.iter().filter(|lane| matters(study, lane)).map(|lane| lane.kind));
    }
    for sheet in &mut sheets {
        sheet.lanes.retain(|lane| shown.contains(&lane.kind));
    }
    sheets
}

fn matters(study: &Study<'_>, lane: &Lane) -> bool {
    let has_changed = lane.segments.len() > 1;
    let is_group = matches!(study.subject, Subject::Group(_));
    match lane.kind {
        LaneKind::Writes => {
            study.find(Topic::Writes).is_some() || (!is_group && !study.view.producers.is_empty())
        }
        LaneKind::Reads => {
            let has_harm = study.account.ledger().harms.iter().any(|harm| harm.reader.is_some());
            let has_gap = !study.view.consumers.is_empty()
                && lane.segments.iter().any(|segment| segment.tone == Tone::Neutral);
            is_group || has_harm || has_gap || study.find(Topic::Reads).is_some()
        }
        LaneKind::Owner => is_group || lane.segments.iter().filter(|it| it.tone == Tone::Neutral).count() > 1,
        LaneKind::Leader => has_changed || study.lanes().is_some_and(|own| own.isr.len() > 1),
        LaneKind::Isr => has_changed,
        LaneKind::Controller => has_changed || matches!(study.subject, Subject::Quorum | Subject::METADATA),
    }
}

fn whole(study: &Study<'_>) -> Sheet {
    let listed = study.findings.iter().filter(|it| it.topic > Topic::Reads && it.notice <= Notice::Listed);
    Sheet {
        start: study.run.start,
        end: study.view.now,
        marks: marks(study),
        lanes: KINDS.into_iter().filter_map(|(kind, name)| lane(study, kind, name)).collect(),
        counts: if study.account.ledger().sent > 0 { harms::counts(study) } else { String::new() },
        harms: harms::entries(study),
        intact: harms::is_intact(study).then(|| study.phrase("ledger.intact", &[])),
        notes: stops::extent(study).into_iter().chain(listed.map(|finding| finding.text.clone())).collect(),
    }
}

fn marks(study: &Study<'_>) -> Vec<Mark> {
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
    for instant in study.account.actions().chunk_by(|one, next| one.time == next.time) {
        let actions =
            Vec::from_iter(instant.iter().map(|done| done.action).filter(|action| !is_send(action)));
        let phrases =
            Vec::from_iter(ActionGroup::all(&actions).iter().map(|group| group.phrase(&study.words)));
        if let (Some(last), false) = (instant.last(), phrases.is_empty()) {
            let label = phrases.join(&study.phrase("word.comma", &[]));
            marks.push(Mark { at: Position { event: last.event, time: last.time }, label });
        }
    }
    marks
}

fn lane(study: &Study<'_>, kind: LaneKind, name: &str) -> Option<Lane> {
    let worst = |topic| stops::services(study, topic).into_iter();
    let service = match kind {
        LaneKind::Writes => Some(worst(Topic::Writes).next()?),
        LaneKind::Reads => Some(worst(Topic::Reads).next()?),
        LaneKind::Owner => Some(worst(Topic::Reads).find(|it| matches!(it.reader, Some(Reader::Group(_))))?),
        LaneKind::Leader | LaneKind::Isr | LaneKind::Controller => None,
    };
    let tenures = |all: &[Tenure]| roles(study, kind, all.iter().map(|tenure| (tenure.start, tenure.nodes)));
    let (partition, segments) = match (&service, kind) {
        (Some(Service { partition, lane, .. }), LaneKind::Owner) => {
            let known = lane.intervals.iter().filter(|it| it.state != State::Coordinator);
            let owners = known.map(|it| (it.start, NodeList::from_iter(it.client)));
            (Some(*partition), roles(study, kind, owners))
        }
        (Some(service), _) => {
            (Some(service.partition), service.outline.iter().map(|it| segment(study, it)).collect())
        }
        (None, LaneKind::Leader) => (study.partition, tenures(&study.lanes()?.leader)),
        (None, LaneKind::Isr) => (study.partition, tenures(&study.lanes()?.isr)),
        (None, _) => (None, tenures(&study.account.timeline().controller)),
    };
    segments.first()?;
    let scope = Vec::from_iter(
        partition.and_then(|own| study.place(own)).into_iter().chain(service.and_then(|it| it.name)),
    );
    Some(Lane {
        kind,
        name: study.phrase(&format!("lane.{name}"), &[]),
        scope: scope.join(" · "),
        partition,
        segments,
    })
}

fn segment(study: &Study<'_>, interval: &Interval) -> Segment {
    let Interval { state, remedy, start, end, .. } = *interval;
    let label = state_label(&study.words, state, remedy);
    let mut labels = Vec::new();
    if state.flow() == Flow::Normal || interval.span() == Span::ZERO {
        labels.push(label);
    } else {
        let (_, span) = study.span(interval.span());
        let timed = format!("{label} · {span}");
        labels.extend(states::with_expiry(&study.words, &timed, interval));
        labels.extend([timed, label, span]);
    }
    Segment { start, end, tone: states::tone(state, remedy), labels }
}

/// The holders of a role, without those that had it only for a moment.
fn roles(
    study: &Study<'_>,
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
    let ends = holders.iter().skip(1).map(|(start, _)| start.time).chain([study.view.now]);
    let segment = |(&(start, nodes), end): (&(Position, NodeList), Time)| {
        let labels = match kind {
            _ if nodes.is_empty() => vec![study.phrase("word.none", &[])],
            LaneKind::Isr => vec![study.words.nodes(&nodes)],
            _ => vec![study.words.list(nodes.as_slice()), study.words.nodes(&nodes)],
        };
        Segment { start, end, tone: if nodes.is_empty() { Tone::Failover } else { Tone::Neutral }, labels }
    };
    holders.iter().zip(ends).map(segment).collect()
}
