//! Beats: a run divided into the steps that matter to one [`Subject`].
//!
//! A beat is a short sequence of real events that one sentence can describe: two followers replicate a record, a
//! session times out, a vote is rejected. Beats can be derived from the history of any run. Consecutive beats share a
//! boundary, so together they cover the run. Routine traffic never ends a beat; it is listed as [`Pulse`]s.
//!
//! `classify` decides what each note means for a subject, `countdown` finds the pending timers, and `search` turns
//! both into beats by the rules of `grouping`. This module does not deal with text or rendering.
//!
//! Idle time before a timeout becomes a waiting beat. Steady background traffic produces beats only when there is no
//! script or failure to follow. A beat also carries the background that its caption needs, such as the count of a vote
//! (`background.rs`).

mod aftermath;
mod background;
mod classify;
mod countdown;
mod finder;
mod grouping;
mod hops;
mod key_records;
mod kind;
mod metadata;
mod obstacle;
mod past;
mod pending;
mod pulse;
mod raft;
mod recovery;
mod repeats;
mod search;
mod settling;
mod sites;
mod subject;
mod watermarks;

pub use crate::history::Position;
pub use background::{Background, Tally};
pub use countdown::{Countdown, Timeout, countdowns};
pub use finder::Finder;
pub use hops::{Content, Hop, Meaning, Scout, Sighting, Sign, Urgency};
pub use key_records::{KeyRecords, RecordCopy, typed_record, typed_value};
pub use kind::Kind;
pub use metadata::Cause;
pub use obstacle::Obstacle;
pub use past::{before, between};
pub use recovery::{ONSET, Recovery, Unsettled};
pub use search::{Progress, Search, Stretch};
pub use settling::{end_of, settle};
pub use subject::{METADATA_PARTITION, Subject};

use crate::world::action::Action;
use crate::world::step::Delivered;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, Text, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::Api;

/// One step of the story.
#[derive(Clone, Debug, PartialEq)]
pub struct Beat {
    /// The subject that the beat belongs to. A wait for a replica belongs to its partition, even in a wider scene.
    pub subject: Subject,
    /// The kind of beat.
    pub kind: Kind,
    /// The start position.
    pub from: Position,
    /// The end position. A wait ends just before the event that it waits for, at that event's time.
    pub to: Position,
    /// The beat's facts in chronological order. A [`Kind::Wait`] and a [`Kind::Idle`] have none.
    pub parts: Vec<Part>,
    /// What methods such as [`Beat::tally`] know about those facts.
    pub background: Vec<Background>,
    /// The timer that runs during a [`Kind::Wait`].
    pub countdown: Option<Countdown>,
    /// A sample of the routine traffic before the first part, in chronological order.
    pub pulses: Vec<Pulse>,
    /// The sites that the beat affects as a whole: those that lose power or start, the two ends of a link between
    /// sites, or the one site that is cut off from all others or reconnected.
    pub sites: Vec<Text>,
}

/// A fact within a beat.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Part {
    /// The kind of beat that this fact would form on its own, or `None` for a detail of another fact.
    pub kind: Option<Kind>,
    /// The position of the event.
    pub at: Position,
    /// The process that handled the event.
    pub node: Option<NodeId>,
    /// What happened.
    pub fact: Fact,
    /// The message that triggered the event, or that an action dropped, delayed or duplicated. `node` is its receiver.
    pub via: Option<Delivered>,
}

/// What a [`Part`] reports.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Fact {
    /// The cluster did something.
    Note(Note),
    /// A user or a script did something.
    Action(Action),
}

/// A routine message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pulse {
    /// The time at which it was delivered or blocked.
    pub time: Time,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The type of payload.
    pub cargo: Cargo,
    /// The Kafka API name.
    pub api: &'static str,
}

/// The payload type of a routine message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cargo {
    /// A heartbeat, or a ZooKeeper ping.
    Heartbeat,
    /// A controller's Fetch of the metadata log, which also confirms that the leader is alive.
    Fetch,
    /// Records from the workload.
    Records,
    /// Any message blocked by a cut link; see [`Pulse::api`] for its type.
    Blocked,
}

impl Pulse {
    /// Whether a Raft leader sends it to restart a follower's election timer. Other heartbeats renew a session.
    pub fn is_raft_heartbeat(&self) -> bool {
        self.cargo == Cargo::Heartbeat && self.api == Api::AppendEntries.name()
    }
}

impl Part {
    /// Whether a producer sends a batch that it has sent before.
    pub const fn is_resend(&self) -> bool {
        matches!(self.note(), Some(Note::BatchSent { attempt: 2.., .. }))
    }

    /// The partition that the note is about.
    pub fn partition(&self) -> Option<TopicPartition> {
        crate::explain::partition_of(&self.note()?)
    }

    /// The note, or `None` for an action.
    pub const fn note(&self) -> Option<Note> {
        match self.fact {
            Fact::Note(note) => Some(note),
            Fact::Action(_) => None,
        }
    }
}

impl Beat {
    /// The parts that determine the beat's kind.
    pub fn main(&self) -> impl Iterator<Item = &Part> + Clone {
        self.parts.iter().filter(|part| part.kind == Some(self.kind))
    }

    /// All notes in the beat, each with the process that emitted it.
    pub fn notes(&self) -> impl Iterator<Item = (NodeId, Note)> + Clone + '_ {
        self.parts.iter().filter_map(|part| Some((part.node?, part.note()?)))
    }

    /// The position after which its turning points lie. Those of a [`Kind::Loss`] precede it.
    pub fn news_start(&self) -> Position {
        let (Kind::Loss, Some(first)) = (self.kind, self.parts.first()) else { return self.from };
        Position { event: self.to.event, time: Time(first.at.time.0.saturating_sub(1)) }
    }

    /// Whether nothing happens in the beat except that time passes.
    pub const fn is_lapse(&self) -> bool {
        matches!(self.kind, Kind::Wait | Kind::Idle)
    }
}
