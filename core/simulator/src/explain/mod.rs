//! Explanations: a note's decision and causal chain, the source of its rule, and what a stalled cluster is waiting for.
//!
//! This module only reads notes, steps and the world, and returns data. The text is in the page's language files, under
//! the key of each note ([`key`]) and each reason for waiting ([`Stuck::key`]).

pub mod chain;
mod clue;
mod decisions;
mod readers;
pub mod states;
pub mod stuck;

pub use chain::Link;
pub(crate) use chain::{StepRef, chain, chain_of};
pub use clue::Clue;
pub use decisions::DecisionFinder;
pub use stuck::{Stuck, stuck};

pub use kraftscope_protocol::note::KEYS;

use crate::history::History;
use alloc::vec::Vec;
use kraftscope_protocol::id::{StepId, TopicPartition};
use kraftscope_protocol::mode::Mode;
use kraftscope_protocol::note::{Note, NoteLane, Value};

/// The note's key in the language files.
pub const fn key(note: &Note) -> &'static str {
    note.row().key
}

/// The note's timeline lane, if any.
pub const fn lane(note: &Note) -> Option<NoteLane> {
    note.row().lane
}

/// Whether stepping to the next notable event stops at this note.
pub const fn is_notable(note: &Note) -> bool {
    note.row().notable
}

/// The partition that the note is about.
pub fn partition_of(note: &Note) -> Option<TopicPartition> {
    note.fields().into_iter().find_map(|(_, value)| match value {
        Value::Partition(partition) => Some(partition),
        _ => None,
    })
}

/// The source of the rule that the note demonstrates in this mode.
pub const fn source(note: &Note, mode: Mode) -> &'static str {
    note.row().source(mode)
}

/// The step of a run with this event number, in the form needed to build a chain.
pub(crate) fn step_of(history: &History, event: StepId) -> Option<StepRef> {
    let log = history.step_log(event)?;
    Some(StepRef {
        event,
        time: log.time,
        action: Some(log.action),
        node: log.node,
        cause: log.cause,
        delivered: log.delivered,
        notes: history.notes_of(event).copied().collect(),
    })
}

/// The causal chain for one note of an event, or for its most significant note if `note` is `None`.
pub fn why(history: &History, event: StepId, note: Option<u32>) -> Vec<Link> {
    let lookup = |event| step_of(history, event);
    match note {
        Some(note) => chain_of(event, note, lookup),
        None => chain(event, lookup),
    }
}
