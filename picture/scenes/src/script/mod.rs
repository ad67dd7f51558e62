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
mod message;
mod metadata;
mod read_check;
mod records;
mod tier;
mod viewpoint;
mod writer;

pub(crate) use message::{Load, Message, Token, Track, Trip};

use crate::arrow::ArrowId;
use crate::picture::Paint;
use crate::picture::place::{CELLS, Place, Records, Replica};
use crate::state::metadata::{Metadata, NamedRecord};
use kraftscope_core::id::{NodeId, NodeList, Offset, TopicPartition};
use kraftscope_core::sort::Order;
use kraftscope_core::view::CellView;
use std::sync::Arc;

/// The description of one beat.
#[derive(Clone, Debug, Default)]
pub(crate) struct Script {
    /// What happens to things. A message has its own words.
    pub(crate) callouts: Vec<Callout>,
    /// The label of a beat that splits the network, for a scene that draws no tear. Its links have none of their own.
    pub(crate) split: Option<Callout>,
    pub(crate) messages: Vec<Message>,
    pub(crate) replacements: Vec<Replacement>,
    pub(crate) highlights: Vec<Highlight>,
    /// The logs that lose their ends.
    pub(crate) truncated: Vec<Replica>,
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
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
    /// Its place among the labels of the beat, of which the first is the most important.
    rank: usize,
    /// The key of the note that it reports, and that note's partition.
    fact: Option<(&'static str, TopicPartition)>,
}

/// An arrow from a record that the cleaner removes to the newer one with its key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Replacement {
    pub(crate) replica: Replica,
    pub(crate) old: Offset,
    pub(crate) new: Offset,
}

/// A glow or a heavier record that draws the eye.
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

    /// The callouts and the words of the messages, the most important first.
    pub(crate) fn labels(&self) -> Vec<&Callout> {
        let words = self.messages.iter().filter_map(|message| message.label.as_ref());
        let mut labels: Vec<&Callout> = words.chain(&self.callouts).collect();
        labels.order_by(|label| label.rank);
        labels
    }

    /// The first of the `count` offsets that a partition's logs show. It is before the `usual` one if the beat is about
    /// an older record. Where not all of the beat's records fit, the newest stay in view.
    pub(crate) fn first_in_view(&self, partition: TopicPartition, usual: u64, count: u64) -> u64 {
        let marked = self.highlights.iter().filter_map(|highlight| match highlight.target {
            Target::Records(records) if records.replica.partition == partition => Some(records.last().0),
            _ => None,
        });
        let Some((oldest, newest)) = marked.clone().min().zip(marked.max()) else { return usual };
        let first = oldest.max((newest + 1).saturating_sub(count));
        // A snapshot has only the last records of a log.
        if first + u64::from(CELLS) < usual + count { usual } else { first.min(usual) }
    }

    /// The texts of the callouts that stay until the end, without repetitions.
    pub(crate) fn texts(&self) -> Vec<String> {
        let mut kept: Vec<&Callout> = Vec::new();
        let lasting = self.labels().into_iter().filter(|callout| callout.phase != Phase::Warning);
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
            Phase::Request => (0.02, 0.32),
            Phase::Response => (0.36, 0.78),
            Phase::Warning | Phase::Incoming => (0.08, 0.68),
            Phase::Result | Phase::Outgoing => (0.35, 0.95),
            Phase::Question => (0.12, 0.52),
            Phase::Answer => (0.55, 0.95),
        }
    }

    /// Whether a message of this phase is the second half of an exchange.
    pub(crate) const fn is_reply(self) -> bool {
        matches!(self, Phase::Response | Phase::Answer)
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
            rank: usize::MAX,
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

impl Replacement {
    /// The look and the timing of its arrow.
    pub(crate) fn arrow(self) -> Message {
        Message::new(self.replica, self.replica, Phase::Incoming, Paint::Blue, "")
    }
}
