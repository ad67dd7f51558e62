//! Follows the producers: which records they accept, and what they report to their applications.

use super::contents::Contents;
use super::partition::Partitions;
use super::status::{Delivery, Origin, Status, ids_from, ids_of, record_id};
use super::transit::{Transit, produce_request};
use super::{HarmCause, HarmKind};
use crate::account::Track;
use crate::account::state::producer;
use crate::history::Position;
use crate::sim::Sim;
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::client::Producer;
use kraftscope_protocol::client::producer::Target;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NodeId, TopicId};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::wire::ErrorCode;

/// One producer, as of its last event.
#[derive(Clone, Debug, Default)]
pub(super) struct Sender {
    /// The topic and the number of records of each send that waits for metadata or memory.
    pub(super) blocked: Vec<(Option<TopicId>, u32)>,
    pub(super) unbatched: Vec<Unbatched>,
    /// The first serial number that can belong to the running process.
    first_serial: u32,
    next_serial: u32,
    /// The failures that the running process has reported.
    failed: u32,
}

/// A send that ended before its records had serial numbers.
#[derive(Clone, Copy, Debug)]
pub(super) struct Unbatched {
    pub(super) kind: HarmKind,
    pub(super) topic: Option<TopicId>,
    pub(super) count: u32,
    pub(super) origin: Origin,
}

impl Sender {
    /// Starts with the records that a running producer has.
    pub(super) fn new(producer: &Producer, partitions: &mut Partitions) -> Sender {
        let requests = producer.in_flight.iter().flat_map(|request| &request.batches);
        let in_flight = requests.filter_map(|sent| Some((sent.batch.as_ref()?, 1)));
        let queued = producer.accumulator.queues.values().flatten().map(|batch| (batch, 0));
        for (batch, open_attempts) in in_flight.chain(queued) {
            let status = Status {
                awaits_replicas: producer.acks == Acks::All,
                was_resent: batch.attempts + open_attempts > 1,
                ..Status::default()
            };
            let records = &mut partitions.entry(batch.partition).contents.records;
            batch.records.iter().for_each(|series| records.set(ids_of(series), status));
        }
        let mut sender = Sender::default();
        sender.remember(producer);
        sender
    }

    /// Applies an event of this producer.
    pub(super) fn observe(
        &mut self,
        sim: &Sim,
        step: &Step,
        partitions: &mut Partitions,
        transit: &mut Transit,
    ) {
        let Some(node) = step.node else { return };
        let at = Position { event: step.event, time: step.time };
        let running = producer(sim, node);
        if let Some(producer) = running.filter(|producer| producer.next_value != self.next_serial) {
            self.add_queued(producer, partitions);
        }
        if step.notes.iter().any(|note| matches!(note, Note::BatchSent { .. })) {
            for (_, id, packet) in sim.queue().packets().filter(|(.., packet)| packet.cause == step.event) {
                let Some(request) = produce_request(packet) else { continue };
                if request.acks == Acks::Zero {
                    transit.add(sim, id, packet, partitions);
                    continue;
                }
                // A real client does not say when it gives up.
                let delivery = if running.is_some() { Delivery::Pending } else { Delivery::Unknown };
                let status = Status { delivery, ..Status::default() };
                for batch in &request.batches {
                    let records = &mut partitions.entry(batch.partition).contents.records;
                    batch.records.iter().for_each(|series| records.fill(ids_of(series), status));
                }
            }
        }
        for note in &step.notes {
            self.on_note(node, note, at, partitions);
        }
        if let Some(producer) = running {
            // A send that gets no metadata fails without a note.
            let count = producer.failed.saturating_sub(self.failed);
            let topic = self.blocked.first().and_then(|(topic, _)| *topic);
            self.fail_unbatched(topic, count, Origin::new(at, HarmCause::BlockTimeout { producer: node }));
            self.remember(producer);
        } else if step.notes.iter().any(|note| matches!(note, Note::Crashed { .. })) {
            for (id, packet) in sim.packets().filter(|(_, packet)| packet.from == node) {
                transit.add(sim, id, packet, partitions);
            }
            self.abandon(node, at, partitions);
        } else {
            self.blocked.clear();
        }
    }

    fn remember(&mut self, producer: &Producer) {
        self.next_serial = producer.next_value;
        self.failed = producer.failed;
        self.blocked.clear();
        self.blocked.extend(producer.blocked.iter().map(|send| match send.target {
            Target::Id(topic) => (Some(topic), send.count),
            Target::Name(name) => (producer.network.metadata.topic_named(name), send.count),
        }));
    }

    fn add_queued(&self, producer: &Producer, partitions: &mut Partitions) {
        for (&partition, queue) in &producer.accumulator.queues {
            let newest_first = queue.iter().flat_map(|batch| &batch.records).rev();
            for series in newest_first.take_while(|series| series.value >= self.next_serial) {
                partitions.entry(partition).contents.records.fill(ids_of(series), Status::default());
            }
        }
    }

    fn on_note(&mut self, producer: NodeId, note: &Note, at: Position, partitions: &mut Partitions) {
        match *note {
            Note::BatchSent { partition, first, count, attempt, acks, .. } => {
                partitions.entry(partition).contents.update_batch(producer, first, count, &|status| {
                    status.awaits_replicas = acks == Acks::All;
                    status.was_resent |= attempt > 1;
                });
            }
            Note::ProduceAcknowledged { partition, first, count, .. } => {
                let contents = &mut partitions.entry(partition).contents;
                contents.update_batch(producer, first, count, &|it| it.complete(Delivery::Acknowledged, at));
            }
            Note::ProduceFailed { partition, first, count, .. }
            | Note::DeliveryTimedOut { partition, first, count, .. } => {
                let cause = match *note {
                    Note::ProduceFailed { error, .. } => HarmCause::Error { producer, error },
                    _ => HarmCause::DeliveryTimeout { producer },
                };
                self.add_unseen(Track { producer, value: first, partition }, count, partitions);
                let contents = &mut partitions.entry(partition).contents;
                let delivery = Delivery::Failed(Origin::new(at, cause));
                contents.update_batch(producer, first, count, &|status| status.delivery = delivery);
                self.failed = self.failed.saturating_add(count);
            }
            Note::RecordTooLarge { topic, count, .. } => {
                let cause = HarmCause::Error { producer, error: ErrorCode::MessageTooLarge };
                self.fail_unbatched(Some(topic), count, Origin::new(at, cause));
            }
            Note::BufferExhausted { topic, count, .. } => {
                self.fail_unbatched(
                    Some(topic),
                    count,
                    Origin::new(at, HarmCause::BlockTimeout { producer }),
                );
            }
            _ => {}
        }
    }

    /// Adds the records that joined a batch in the event in which it failed, and so were never seen in a queue.
    fn add_unseen(&self, first: Track, count: u32, partitions: &mut Partitions) {
        let earlier = record_id(first.producer, first.value)..record_id(first.producer, self.next_serial);
        let records = &partitions.entry(first.partition).contents.records;
        let seen = records.within(earlier).flat_map(|(ids, _)| ids).take(count as usize).count();
        let unseen: Vec<u64> = ids_from(first.producer, first.value.max(self.next_serial))
            .filter(|id| partitions.0.iter().all(|partition| partition.contents.records.get(*id).is_none()))
            .take(count as usize - seen)
            .collect();
        for id in unseen {
            partitions.entry(first.partition).contents.records.set(id..id + 1, Status::default());
        }
    }

    fn fail_unbatched(&mut self, topic: Option<TopicId>, count: u32, origin: Origin) {
        if count > 0 {
            self.failed = self.failed.saturating_add(count);
            self.unbatched.push(Unbatched { kind: HarmKind::Failed, topic, count, origin });
        }
    }

    /// Gives up the records that were only in the memory of a crashed producer.
    fn abandon(&mut self, producer: NodeId, at: Position, partitions: &mut Partitions) {
        let origin = Origin::new(at, HarmCause::ProducerCrashed { producer });
        for (topic, count) in self.blocked.drain(..) {
            self.unbatched.push(Unbatched { kind: HarmKind::LostUnacknowledged, topic, count, origin });
        }
        for partition in &mut partitions.0 {
            partition.contents.records.update(ids_from(producer, self.first_serial), &|status| {
                if status.delivery == Delivery::Pending {
                    status.delivery = Delivery::Abandoned(origin);
                }
            });
        }
        self.first_serial = self.next_serial;
    }
}

impl Contents {
    /// Changes the records of a batch. Its serial numbers have gaps where records went to other partitions.
    pub(super) fn update_batch(
        &mut self,
        producer: NodeId,
        first: u32,
        count: u32,
        change: &dyn Fn(&mut Status),
    ) {
        let mut batch = ids_from(producer, first);
        let mut remaining = u64::from(count);
        for (ids, _) in self.records.within(batch.clone()) {
            if ids.end - ids.start >= remaining {
                batch.end = ids.start + remaining;
                break;
            }
            remaining -= ids.end - ids.start;
        }
        self.records.update(batch, change);
    }
}
