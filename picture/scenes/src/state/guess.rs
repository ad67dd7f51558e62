//! The options of a question that are marked in the picture.

use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use std::ops::RangeInclusive;

/// Something that a student can point at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Spot {
    /// `broker-2`: a process.
    Node(NodeId),
    /// `orders-0@3..5 on broker-2`: offsets, whether or not they have records yet.
    Offsets {
        /// Their partition.
        partition: TopicPartition,
        /// The first and the last.
        offsets: RangeInclusive<Offset>,
        /// The replica, unless every replica is meant.
        broker: Option<NodeId>,
    },
}

impl Spot {
    /// The process that it is or belongs to.
    pub const fn node(&self) -> Option<NodeId> {
        match *self {
            Spot::Node(node) => Some(node),
            Spot::Offsets { broker, .. } => broker,
        }
    }
}

/// One such option.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guess {
    /// Its index among the question's options.
    pub option: usize,
    /// What it stands for.
    pub spots: Vec<Spot>,
    /// How it is marked.
    pub status: GuessStatus,
}

impl Guess {
    /// Whether it can be chosen, and stands for this process.
    pub(crate) fn offers(&self, node: NodeId) -> bool {
        self.status == GuessStatus::Open && self.spots.contains(&Spot::Node(node))
    }
}

/// How far an option has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuessStatus {
    /// It can be chosen.
    Open,
    /// It was chosen, and the run has yet to show the answer.
    Chosen,
    /// The run has confirmed it.
    Right,
    /// It was chosen, and the run has refuted it.
    Wrong,
}

/// What the marks of a card are for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum MarkStyle {
    /// A choice, in which each option has a letter.
    #[default]
    Options,
    /// The one thing that the student is asked to click.
    Action,
    /// The numbered points of a summary.
    Pins,
}

/// The letter that links an option in a list to its mark. A digit would look like a broker or an offset.
pub fn letter(option: usize) -> String {
    ('A'..='Z').nth(option).map(String::from).unwrap_or_default()
}
