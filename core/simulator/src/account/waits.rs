//! The wait of each batch, from the application's first record to the acknowledgement or the failure.

use super::phases::{self, Phase};
use super::state::producer;
use super::{Timeline, position_after};
use crate::history::{History, Position};
use crate::sim::{Sim, Step};
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use kraftscope_protocol::client::Producer;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::ErrorCode;

/// The time for which a producer waited for one batch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wait {
    /// The producer.
    pub producer: NodeId,
    /// The batch's partition.
    pub partition: TopicPartition,
    /// The serial number of its first record.
    pub first: u32,
    /// The producer's setting at the start.
    pub acks: Acks,
    /// The partition's leader at the start, which may have stopped.
    pub leader: Option<NodeId>,
    /// When the application sent the first record, and the event at which the batch was first seen.
    pub start: Position,
    /// The event that ended it, or the cursor if it is open.
    pub end: Position,
    /// How it ended.
    pub ending: Ending,
}

/// The end of a wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The batch is still waiting.
    Open,
    /// It was acknowledged at this offset.
    Acknowledged(Offset),
    /// This many records failed with this error.
    Failed(u32, ErrorCode),
    /// `delivery.timeout.ms` ran out for this many records.
    TimedOut(u32),
}

impl Wait {
    /// Its length.
    pub fn span(&self) -> Span {
        self.end.time.since(self.start.time)
    }

    /// Whether the write succeeded.
    pub const fn is_acknowledged(&self) -> bool {
        matches!(self.ending, Ending::Acknowledged(_))
    }

    /// Where the time went. Each phase starts where the previous one ends, and together they cover the wait.
    pub fn phases(&self, history: &History) -> Vec<Phase> {
        let start = position_after(history, self.start.time);
        phases::of(self, &Timeline::between(history, start, self.end), history.genesis())
    }
}

/// The partition, first serial number and creation time of each batch that a producer has not completed.
pub(super) fn open_batches(producer: &Producer) -> impl Iterator<Item = (TopicPartition, u32, Time)> {
    let sent =
        producer.in_flight.iter().flat_map(|request| &request.batches).filter_map(|sent| sent.batch.as_ref());
    let all = sent.chain(producer.accumulator.queues.values().flatten());
    all.map(|batch| (batch.partition, batch.first(), batch.created))
}

/// The serial number of the first record in each of a producer's open batches, and the batch's creation time.
pub(crate) fn open_serials(sim: &Sim, id: NodeId) -> impl Iterator<Item = (u32, Time)> {
    producer(sim, id).into_iter().flat_map(open_batches).map(|(_, first, created)| (first, created))
}

/// The creation time of the oldest batch that awaits an acknowledgement, even if it has never been sent.
pub(crate) fn oldest_open_batch(sim: &Sim) -> Option<Time> {
    let producers = sim.world().of_kind(NodeKind::Producer).filter_map(|slot| producer(sim, slot.id));
    let batches = producers.filter(|producer| producer.acks != Acks::Zero).flat_map(open_batches);
    batches.map(|(.., created)| created).min()
}

/// Follows the batches of all producers through a replay.
#[derive(Default)]
pub(super) struct WaitTracker {
    /// The open waits of each producer, by their first serial number.
    open: BTreeMap<NodeId, BTreeMap<u32, Wait>>,
    /// Since when each producer's `send` has been blocked. Its records have no batch yet.
    blocked: BTreeMap<NodeId, Option<Time>>,
    ended: Vec<Wait>,
}

impl WaitTracker {
    pub(super) fn new(sim: &Sim) -> WaitTracker {
        let mut tracker = WaitTracker::default();
        sim.world().of_kind(NodeKind::Producer).for_each(|slot| tracker.update(sim, slot.id));
        tracker
    }

    pub(super) fn observe(&mut self, sim: &Sim, step: &Step) {
        let Some(node) = step.node.filter(|node| node.kind() == NodeKind::Producer) else { return };
        for note in &step.notes {
            let (first, ending) = match *note {
                Note::ProduceAcknowledged { first, base, .. } => (first, Ending::Acknowledged(base)),
                Note::ProduceFailed { first, count, error, .. } => (first, Ending::Failed(count, error)),
                Note::DeliveryTimedOut { first, count, .. } => (first, Ending::TimedOut(count)),
                _ => continue,
            };
            let wait = self.open.get_mut(&node).and_then(|waits| waits.remove(&first));
            let end = Position { event: step.event, time: step.time };
            self.ended.extend(wait.map(|wait| Wait { end, ending, ..wait }));
        }
        self.update(sim, node);
    }

    pub(super) fn finish(mut self, end: Position) -> Vec<Wait> {
        let open = self.open.into_values().flat_map(BTreeMap::into_values);
        self.ended.extend(open.map(|wait| Wait { end, ..wait }));
        self.ended
    }

    fn update(&mut self, sim: &Sim, id: NodeId) {
        let mut known = self.open.remove(&id).unwrap_or_default();
        let blocked_since = self.blocked.remove(&id).flatten();
        let Some(producer) = producer(sim, id) else { return };
        let open = self.open.entry(id).or_default();
        for (partition, first, created) in open_batches(producer) {
            let start = Position { event: sim.event(), time: blocked_since.unwrap_or(created) };
            let wait = known.remove(&first).unwrap_or_else(|| begin(sim, producer, partition, first, start));
            open.insert(first, wait);
        }
        self.blocked.insert(id, producer.blocked.first().map(|send| send.since));
    }
}

fn begin(sim: &Sim, producer: &Producer, partition: TopicPartition, first: u32, start: Position) -> Wait {
    Wait {
        producer: producer.id,
        partition,
        first,
        acks: producer.acks,
        leader: sim.world().leader_of(partition).and_then(|(leader, _)| leader),
        start,
        end: start,
        ending: Ending::Open,
    }
}
