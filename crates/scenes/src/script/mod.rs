//! What a beat shows: who says what, which messages travel, and what is pointed out.
//!
//! A script has no coordinates, and is the same at every size. `writer` derives it from the facts of a beat, with one
//! module for each part of Kafka.

pub mod arrow;

mod election;
mod faults;
mod group;
mod log;
mod membership;
mod metadata;
mod read_check;
mod records;
mod tier;
mod viewpoint;
mod writer;

use crate::arrow::{Arrow, ArrowId};
use crate::metadata::{Metadata, NamedRecord};
use crate::picture::Paint;
use crate::place::{Place, Records, Replica};
use kraftscope_core::id::{NodeId, NodeList, Offset, TopicPartition};
use kraftscope_core::view::CellView;
use std::sync::Arc;

/// The description of one beat.
#[derive(Clone, Debug, Default)]
pub(crate) struct Script {
    /// The labels, the most important first.
    pub(crate) callouts: Vec<Callout>,
    /// The label of a beat that splits the network, for a scene that draws no tear. Its links have none of their own.
    pub(crate) split: Option<Callout>,
    pub(crate) messages: Vec<Message>,
    pub(crate) transfers: Vec<Transfer>,
    pub(crate) replacements: Vec<Replacement>,
    pub(crate) highlights: Vec<Highlight>,
    /// The highlights before the change, which disappear with it.
    pub(crate) warnings: Vec<Highlight>,
    /// The processes that take part, the most important first. A scene that cannot draw all prefers these.
    pub(crate) cast: Vec<NodeId>,
    /// The partitions that the beat is about, starting with the one that its caption names.
    pub(crate) partitions: Vec<TopicPartition>,
    /// The ballots that cause the beat, and those that are cast in it.
    pub(crate) decisive_ballots: Vec<Answer>,
    pub(crate) ballots: Vec<Answer>,
    /// The ballots that refuse a candidate because its log is behind.
    pub(crate) log_refusals: Vec<Answer>,
    /// The voters that ask for votes or pre-votes in the beat.
    pub(crate) candidates: Vec<NodeId>,
    /// The followers that confirm their leader before it serves a read.
    pub(crate) confirmers: NodeList,
    /// A follower that grants a pre-vote because its leader has not answered it yet.
    pub(crate) unanswered_follower: Option<NodeId>,
    /// Whether a request for a vote arrives after its election is over.
    pub(crate) has_late_request: bool,
    /// The metadata record that the beat appends, commits or removes.
    pub(crate) record: Option<NamedRecord>,
    /// The metadata before and after a beat of the Metadata scene.
    pub(crate) metadata: Option<(Arc<Metadata>, Arc<Metadata>)>,
}

/// When something is shown, relative to the beat's change of state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    /// Until the change.
    Warning,
    /// An exchange that causes the change.
    Request,
    Response,
    /// A single message that causes the change.
    Incoming,
    /// With the change.
    Result,
    /// A single message that the change causes.
    Outgoing,
    /// An exchange that the change causes.
    Question,
    Answer,
}

/// What something says, or what happens to it.
#[derive(Clone, Debug)]
pub(crate) struct Callout {
    pub(crate) subject: Place,
    pub(crate) text: String,
    pub(crate) tone: Paint,
    /// Facts, answers and commands are filled; questions are outlined.
    pub(crate) is_filled: bool,
    pub(crate) phase: Phase,
    /// The message that it speaks for.
    pub(crate) arrow: Option<ArrowId>,
    /// The key of the note that it reports, and that note's partition.
    fact: Option<(&'static str, TopicPartition)>,
}

/// An arrow. Its words are a callout of the sender.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Message {
    pub(crate) trip: Trip,
    pub(crate) phase: Phase,
    pub(crate) tone: Paint,
    pub(crate) badge: Badge,
    pub(crate) is_lost: bool,
    /// Whether it is still on its way when the beat ends.
    pub(crate) is_delayed: bool,
    /// Whether it was on the wire before the beat, because its sender has failed since.
    pub(crate) has_left: bool,
    /// Kafka's name for it.
    pub(crate) api: &'static str,
    /// How to find it in the run.
    pub(crate) arrow: Option<Arrow>,
}

/// The sign on a message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Badge {
    None,
    Yes,
    No,
    /// A number of at most two digits.
    Number(u64),
    Icon(&'static str),
}

/// Data that travels with a message.
#[derive(Clone, Debug)]
pub(crate) struct Transfer {
    pub(crate) trip: Trip,
    pub(crate) phase: Phase,
    pub(crate) tone: Paint,
    pub(crate) load: Load,
    /// The number of records that follow it in the same message.
    pub(crate) followers: usize,
}

/// What a transfer carries.
#[derive(Clone, Debug)]
pub(crate) enum Load {
    Record {
        cell: CellView,
        is_committed: bool,
    },
    /// Records on their way to or from the remote tier.
    Segment(Records),
    /// The ownership of a partition, on its way to or from a member of a group.
    Partition(TopicPartition),
}

/// An arrow from a record that the cleaner removes to the newer one with its key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Replacement {
    pub(crate) replica: Replica,
    pub(crate) old: Offset,
    pub(crate) new: Offset,
}

/// A frame that draws the eye.
#[derive(Clone, Debug)]
pub(crate) struct Highlight {
    pub(crate) target: Target,
    pub(crate) tone: Paint,
}

/// What a highlight points at.
#[derive(Clone, Debug)]
pub(crate) enum Target {
    Place(Place),
    Records(Records),
    /// A record that the beat removes. It stays visible until the next beat.
    Removed(Replica, CellView),
    /// The remote segments that have these records.
    RemoteSegments(Records),
    Link(NodeId, NodeId),
}

/// A ballot that is seen reaching its candidate in one beat, and is counted by the candidate in the next.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Answer {
    pub(crate) voter: NodeId,
    pub(crate) candidate: NodeId,
    pub(crate) is_yes: bool,
    pub(crate) is_pre_vote: bool,
}

/// The parts of a beat in which the picture changes, and in which the labels of that change appear.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Schedule {
    pub(crate) change: (f64, f64),
    pub(crate) reveal: (f64, f64),
    /// Whether each message's label appears when the message leaves.
    pub(crate) has_travel: bool,
}

impl Schedule {
    const AFTER_WARNING: Schedule = Schedule { change: (0.55, 0.85), reveal: (0.62, 0.9), has_travel: false };
    const AFTER_MESSAGE: Schedule = Schedule { change: (0.68, 0.98), reveal: (0.74, 0.98), has_travel: true };
    const AFTER_EXCHANGE: Schedule = Schedule { change: (0.76, 1.0), reveal: (0.8, 1.0), has_travel: true };
    const BEFORE_MESSAGE: Schedule = Schedule { change: (0.05, 0.35), reveal: (0.15, 0.4), has_travel: true };
    /// A label appears once the status next to it agrees with it.
    const ALONE: Schedule = Schedule { change: (0.15, 0.75), reveal: (0.3, 0.6), has_travel: false };
}

impl Script {
    /// The timing of the beat. `has_travel` is whether the scene shows any of its messages.
    pub(crate) fn schedule(&self, has_travel: bool) -> Schedule {
        let has_message = |phase| self.messages.iter().any(|message| message.phase == phase);
        if !self.warnings.is_empty() {
            Schedule::AFTER_WARNING
        } else if !has_travel {
            Schedule::ALONE
        } else if has_message(Phase::Response) {
            Schedule::AFTER_EXCHANGE
        } else if has_message(Phase::Incoming) || !self.replacements.is_empty() {
            Schedule::AFTER_MESSAGE
        } else {
            Schedule::BEFORE_MESSAGE
        }
    }

    /// The id of the first message on this trip, if it can be opened.
    pub(crate) fn arrow_on(&self, trip: Trip, phase: Phase) -> Option<ArrowId> {
        let is_same =
            |message: &Message| message.trip == trip && message.phase == phase && message.arrow.is_some();
        self.messages.iter().position(is_same).map(ArrowId::new)
    }

    /// Whether a highlight frames this place.
    pub(crate) fn frames(&self, place: Place) -> bool {
        self.highlights
            .iter()
            .any(|highlight| matches!(highlight.target, Target::Place(framed) if framed == place))
    }

    /// The texts of the callouts that stay until the end, without repetitions.
    pub(crate) fn texts(&self) -> Vec<String> {
        let mut kept: Vec<&Callout> = Vec::new();
        let lasting = self.callouts.iter().filter(|callout| callout.phase != Phase::Warning);
        for (index, callout) in lasting.clone().enumerate() {
            // A process's report about one more partition is only counted in its first label.
            let is_counted = || {
                lasting.clone().take(index).any(|other| other.text != callout.text && callout.repeats(other))
            };
            if kept.iter().all(|other| other.text != callout.text) && !is_counted() {
                kept.push(callout);
            }
        }
        kept.into_iter().map(|callout| callout.text.clone()).collect()
    }
}

impl Phase {
    /// The part of a beat in which a message of this phase travels.
    pub(crate) const fn span(self) -> (f64, f64) {
        match self {
            Phase::Request => (0.02, 0.3),
            Phase::Response => (0.3, 0.76),
            Phase::Warning | Phase::Incoming => (0.08, 0.68),
            Phase::Result | Phase::Outgoing => (0.35, 0.95),
            Phase::Question => (0.12, 0.52),
            Phase::Answer => (0.55, 0.95),
        }
    }

    /// Whether a message of this phase is sent in the beat, so that its fate is not yet known.
    pub(crate) const fn is_outgoing(self) -> bool {
        matches!(self, Phase::Outgoing | Phase::Question | Phase::Answer)
    }
}

impl Callout {
    pub(crate) fn new(subject: impl Into<Place>, text: String, tone: Paint) -> Callout {
        Callout {
            subject: subject.into(),
            text,
            tone,
            is_filled: true,
            phase: Phase::Result,
            arrow: None,
            fact: None,
        }
    }

    pub(crate) fn outlined(self) -> Callout {
        Callout { is_filled: false, ..self }
    }

    /// The partition of the note that it reports.
    pub(crate) fn partition(&self) -> Option<TopicPartition> {
        self.fact.map(|(_, partition)| partition)
    }

    /// Whether it has the same text as `other`, or is the same subject's report about one more partition.
    pub(crate) fn repeats(&self, other: &Callout) -> bool {
        let is_parallel = self.fact.zip(other.fact).is_some_and(|(a, b)| a.0 == b.0 && a.1 != b.1);
        let looks_alike = self.phase == other.phase && self.tone == other.tone;
        self.text == other.text || (is_parallel && looks_alike && self.subject.node() == other.subject.node())
    }
}

impl Message {
    fn new(
        from: impl Into<Place>,
        to: impl Into<Place>,
        phase: Phase,
        tone: Paint,
        api: &'static str,
    ) -> Message {
        let track =
            if matches!(phase, Phase::Response | Phase::Answer) { Track::Response } else { Track::Request };
        let trip = Trip { from: from.into(), to: to.into(), track };
        Message {
            trip,
            phase,
            tone,
            badge: Badge::None,
            is_lost: false,
            is_delayed: false,
            has_left: false,
            api,
            arrow: None,
        }
    }

    const fn with(self, badge: Badge) -> Message {
        Message { badge, ..self }
    }

    /// The same as a response to a request of an earlier beat.
    const fn responding(mut self) -> Message {
        self.trip.track = Track::Response;
        self
    }
}

impl Load {
    /// The offset of its first record, if it has records.
    pub(crate) const fn offset(&self) -> Option<Offset> {
        match self {
            Load::Record { cell, .. } => Some(cell.offset),
            Load::Segment(records) => Some(records.from),
            Load::Partition(_) => None,
        }
    }
}

impl Replacement {
    /// The look and the timing of its arrow.
    pub(crate) fn arrow(self) -> Message {
        Message::new(self.replica, self.replica, Phase::Incoming, Paint::Blue, "")
    }
}

impl Badge {
    /// A longer number is only in the sender's label.
    const fn number(number: u64) -> Badge {
        if number < 100 { Badge::Number(number) } else { Badge::None }
    }
}

/// Which of the parallel tracks between two places is meant. A response does not hide its request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Track {
    Request,
    Response,
    /// The connection itself, where it is drawn as cut.
    Link,
}

/// The two ends of a message, as a script names them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Trip {
    pub(crate) from: Place,
    pub(crate) to: Place,
    pub(crate) track: Track,
}
