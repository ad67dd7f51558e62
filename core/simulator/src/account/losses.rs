//! Why an acknowledged record was lost: how the first leader without it came to lack it.

use super::records::is_committed;
use super::state::log_of;
use super::{HarmCause, Ledger, Position, Track, notes_back_from};
use crate::check::Acknowledged;
use crate::history::{History, NoteLog, Replay};
use crate::sim::Sim;
use kraftscope_protocol::id::{NodeId, StepId, TopicPartition};
use kraftscope_protocol::note::Note;

/// How a record was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LossReport {
    /// The first broker that led without the record.
    pub successor: NodeId,
    /// Why it lacked the record, if that is established.
    pub cause: Option<LossCause>,
    /// Whether consumers could read the record before.
    pub was_visible: bool,
}

/// Why a leader lacks an acknowledged record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LossCause {
    /// It lost power before it had flushed the record.
    PowerFailure,
    /// Its disk was replaced.
    EmptyDisk,
    /// It deleted the record as a follower, as releases before 0.11 do above their high watermark.
    Truncation,
    /// It was elected from outside the ISR.
    UncleanElection,
    /// The record was acknowledged with `acks=1`, and never reached it.
    Unreplicated,
}

/// Explains one of the [`lost_records`](super::lost_records). `None` until a broker leads without it.
#[deprecated(note = "use Ledger::fate, which has the cause")]
pub fn explain_loss(history: &History, partition: TopicPartition, lost: &Acknowledged) -> Option<LossReport> {
    let is_lost =
        |sim: &Sim| sim.checker().is_some_and(|checker| checker.lost().any(|it| it == (partition, lost)));
    let mut replay = Replay::new(history.kept(|sim| sim.event() <= history.event() && !is_lost(sim)));
    let mut was_committed = false;
    while !is_lost(replay.sim()) {
        was_committed |= is_committed(replay.sim(), partition, lost.offset, &lost.record);
        if replay.event() >= history.event() || !replay.advance(history) {
            return None;
        }
    }
    let successor = replay.sim().world().leader_of(partition)?.0?;
    let inquiry = Inquiry { history, partition, lost };
    let ledger = Ledger::of(history, Position { event: replay.event(), time: replay.sim().now() });
    let fate = ledger.fate(Track { producer: lost.record.producer, value: lost.record.value, partition });
    Some(LossReport {
        successor,
        cause: fate.and_then(|fate| loss_cause(fate.cause?)),
        was_visible: was_committed
            || notes_back_from(history, history.event()).any(|log| inquiry.exposes(log)),
    })
}

const fn loss_cause(cause: HarmCause) -> Option<LossCause> {
    match cause {
        HarmCause::PowerFailure { .. } => Some(LossCause::PowerFailure),
        HarmCause::EmptyDisk { .. } | HarmCause::BrokenDisk { .. } => Some(LossCause::EmptyDisk),
        HarmCause::Truncation { .. } => Some(LossCause::Truncation),
        HarmCause::UncleanElection { .. } => Some(LossCause::UncleanElection),
        HarmCause::Unreplicated { .. } | HarmCause::StaleLeader { .. } => Some(LossCause::Unreplicated),
        _ => None,
    }
}

struct Inquiry<'a> {
    history: &'a History,
    partition: TopicPartition,
    lost: &'a Acknowledged,
}

impl Inquiry<'_> {
    /// Whether the note makes the record readable. A replaced leader can do that too.
    fn exposes(&self, log: &NoteLog) -> bool {
        let (partition, offsets) = match log.note {
            Note::HighWatermarkAdvanced { partition, from, to, .. }
            | Note::RaftCommitted { partition, from, to, .. } => (partition, from..to),
            Note::UncommittedReturned { partition, offset, .. } => (partition, offset..offset.next()),
            _ => return false,
        };
        partition == self.partition
            && offsets.contains(&self.lost.offset)
            && log.node.is_some_and(|node| self.held_before(log.event.next(), node))
    }

    fn held_before(&self, event: StepId, broker: NodeId) -> bool {
        log_of(Replay::before(self.history, event).sim(), broker, self.partition)
            .is_some_and(|log| log.holds(self.lost.offset, &self.lost.record))
    }
}
