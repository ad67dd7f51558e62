//! A message: its wire, its token and its words.

use super::{Callout, Phase};
use crate::arrow::Arrow;
use crate::picture::Paint;
use crate::picture::place::{Place, Records};
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::view::CellView;

#[derive(Clone, Debug)]
pub(crate) struct Message {
    pub(crate) trip: Trip,
    pub(crate) token: Token,
    /// Its words. They are beside its wire or, where a scene has no room there, in their subject's slot.
    pub(crate) label: Option<Callout>,
    pub(crate) phase: Phase,
    pub(crate) tone: Paint,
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

/// Which of the parallel tracks between two places is meant. A scene with one wire between them ignores it.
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

/// What travels along the wire.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Token {
    Plain,
    Question,
    Yes,
    No,
    /// A number of at most two digits.
    Number(u64),
    Icon(&'static str),
    Load(Load),
}

/// The data in a message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Load {
    /// The last of `count` records, which travel as one pile.
    Record { cell: CellView, count: usize, is_committed: bool },
    /// Records on their way to or from the remote tier.
    Segment(Records),
    /// The ownership of a partition, on its way to or from a member of a group.
    Partition(TopicPartition),
}

impl Message {
    pub(crate) fn new(
        from: impl Into<Place>,
        to: impl Into<Place>,
        phase: Phase,
        tone: Paint,
        api: &'static str,
    ) -> Message {
        let track = if phase.is_reply() { Track::Response } else { Track::Request };
        Message {
            trip: Trip { from: from.into(), to: to.into(), track },
            token: Token::Plain,
            label: None,
            phase,
            tone,
            is_lost: false,
            is_delayed: false,
            has_left: false,
            api,
            arrow: None,
        }
    }

    pub(super) fn with(self, token: Token) -> Message {
        Message { token, ..self }
    }

    /// The same as a response to a request of an earlier beat.
    pub(super) const fn responding(mut self) -> Message {
        self.trip.track = Track::Response;
        self
    }

    pub(crate) const fn load(&self) -> Option<Load> {
        match self.token {
            Token::Load(load) => Some(load),
            _ => None,
        }
    }
}

impl Token {
    /// A longer number is only in the label.
    pub(crate) const fn number(number: u64) -> Token {
        if number < 100 { Token::Number(number) } else { Token::Plain }
    }
}

impl Load {
    /// The offset at which it is drawn in a log, if it has records.
    pub(crate) const fn offset(&self) -> Option<Offset> {
        match self {
            Load::Record { cell, .. } => Some(cell.offset),
            Load::Segment(records) => Some(records.from),
            Load::Partition(_) => None,
        }
    }
}
