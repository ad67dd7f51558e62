//! The journey of one record: from the producer's batch through the leader's log, the followers' fetches, the high
//! watermark and the acknowledgement, to the consumers that read it.
//!
//! [`Trace`] replays the run independently of the cursor, so the record can be of any age. A stage that has not
//! happened yet is a [`Wait`]. Nothing is inferred: a replica counts only if its log contains the record, and a read
//! only if the consumer received that exact record.

mod trace;
mod waits;

use alloc::vec::Vec;
pub use trace::{Trace, fate, next_value};

use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeList, Offset, PacketId, StepId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Time;

/// Identifies a record independently of its offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Track {
    /// The producer that created it.
    pub producer: NodeId,
    /// Its serial number among that producer's records.
    pub value: u32,
    /// Its partition.
    pub partition: TopicPartition,
}

/// The stages of a journey, from left to right.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Picture {
    /// The producer's batch.
    Sent,
    /// The leader's log.
    Appended,
    /// The followers' logs.
    Copied,
    /// The high watermark and, usually, the acknowledgement.
    Committed,
    /// The consumers.
    Read,
}

impl Picture {
    /// All stages.
    pub const ALL: [Picture; 5] =
        [Picture::Sent, Picture::Appended, Picture::Copied, Picture::Committed, Picture::Read];
}

/// Something that happened to the record.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Moment {
    /// The stage that it belongs to.
    pub picture: Picture,
    /// The event.
    pub event: StepId,
    /// The time of the event.
    pub time: Time,
    /// The node that handled the event.
    pub node: NodeId,
    /// The note that describes it.
    pub note: Note,
    /// The record's offset.
    pub offset: Option<Offset>,
    /// Whether the same thing had already happened on this node.
    pub again: bool,
    /// The message that triggered it.
    pub carrier: Option<Carrier>,
}

/// A delivered message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Carrier {
    /// The packet id.
    pub packet: PacketId,
    /// The sender.
    pub from: NodeId,
    /// The event that sent it and its time, unless that was too long ago.
    pub left: Option<(StepId, Time)>,
}

/// The reason why a stage has not completed, and possibly never will.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wait {
    /// The incomplete stage.
    pub picture: Picture,
    /// The key in the language files, under `journey.wait.`.
    pub key: &'static str,
    /// The nodes being waited for.
    pub nodes: NodeList,
}

/// Everything known about a record's journey.
#[derive(Clone, Debug, PartialEq)]
pub struct Journey {
    /// The record being followed.
    pub track: Track,
    /// The offset and leader epoch of the record's latest append.
    pub place: Option<(Offset, LeaderEpoch)>,
    /// The events, in chronological order.
    pub moments: Vec<Moment>,
    /// The stages that had not completed by the end of the run.
    pub waits: Vec<Wait>,
}

impl Journey {
    /// The advance of the high watermark past the record.
    pub fn committed(&self) -> Option<&Moment> {
        self.moments.iter().find(|moment| trace::is_commit(&moment.note))
    }

    /// The acknowledgement's arrival at the producer.
    pub fn acknowledged(&self) -> Option<&Moment> {
        self.moments.iter().find(|moment| matches!(moment.note, Note::ProduceAcknowledged { .. }))
    }

    /// The first append by a leader.
    pub fn appended(&self) -> Option<&Moment> {
        self.moments.iter().find(|moment| matches!(moment.note, Note::RecordsAppended { .. }))
    }

    /// The copies that followers made.
    pub fn copies(&self) -> impl Iterator<Item = &Moment> {
        self.moments.iter().filter(|moment| matches!(moment.note, Note::RecordsReplicated { .. }))
    }

    /// Whether something of this kind happened.
    fn has(&self, kind: impl Fn(&Note) -> bool) -> bool {
        self.moments.iter().any(|moment| kind(&moment.note))
    }
}
