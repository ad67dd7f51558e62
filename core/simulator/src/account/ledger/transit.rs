//! Follows the produce requests that nobody waits for: those with `acks=0`, and those of a crashed producer.

use super::HarmCause;
use super::partition::Partitions;
use super::status::{Delivery, Origin, Status, ids_of};
use crate::account::state::log_of;
use crate::history::Position;
use crate::sim::Sim;
use crate::world::Health;
use crate::world::action::Action;
use crate::world::net::Link;
use crate::world::queue::{InFlight, Parcel};
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NodeId, PacketId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::Record;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::wire::{Api, Message, ProduceRequest};

/// The batches that are on their way to a log.
#[derive(Clone, Debug, Default)]
pub(super) struct Transit {
    in_network: ShortMap<PacketId, Vec<Batch>>,
    /// Received, but queued behind an earlier request of the same producer.
    in_brokers: Vec<Batch>,
    /// [`Sim::handled`] before the event.
    handled: u64,
    /// The number of messages at cut links before the event.
    held: usize,
}

#[derive(Clone, Copy, Debug)]
struct Batch {
    producer: NodeId,
    broker: NodeId,
    partition: TopicPartition,
    first: u32,
    count: u32,
    acks: Acks,
}

pub(super) const fn produce_request(packet: &InFlight) -> Option<&ProduceRequest> {
    match &packet.parcel {
        Parcel::Message(_, Message::ProduceRequest(request)) => Some(request),
        _ => None,
    }
}

impl Transit {
    pub(super) fn new(sim: &Sim, partitions: &mut Partitions) -> Transit {
        let mut transit = Transit { handled: sim.handled(), held: sim.held().len(), ..Transit::default() };
        for (id, packet) in sim.packets() {
            if produce_request(packet).is_some_and(|request| request.acks == Acks::Zero) {
                transit.add(sim, id, packet, partitions);
            }
        }
        transit
    }

    /// Follows a packet, if it is a produce request.
    pub(super) fn add(&mut self, sim: &Sim, id: PacketId, packet: &InFlight, partitions: &mut Partitions) {
        let Some(request) = produce_request(packet) else { return };
        let mut batches = Vec::new();
        for batch in &request.batches {
            let records = &mut partitions.entry(batch.partition).contents.records;
            for ids in batch.records.iter().map(ids_of) {
                records.fill(ids.clone(), Status::default());
                records.update(ids, &|status| {
                    if status.delivery == Delivery::Pending {
                        status.delivery = Delivery::InTransit;
                    }
                });
            }
            batches.extend(batch.records.first().map(|first| Batch {
                producer: first.producer,
                broker: packet.to,
                partition: batch.partition,
                first: first.value,
                count: Record::count_of(&batch.records),
                acks: request.acks,
            }));
        }
        batches.retain(|batch| !batch.maybe_give_up(sim, partitions));
        if !batches.is_empty() {
            self.in_network.insert(id, batches);
        }
    }

    /// Stops waiting for the batches that have no prospect of being stored.
    pub(super) fn give_up_stranded(&mut self, sim: &Sim, partitions: &mut Partitions) {
        self.in_network.retain(|_, batches| {
            batches.retain(|batch| !batch.maybe_give_up(sim, partitions));
            !batches.is_empty()
        });
    }

    /// Applies an event, after the partitions have seen it.
    pub(super) fn observe(&mut self, sim: &Sim, step: &Step, partitions: &mut Partitions) {
        let at = Position { event: step.event, time: step.time };
        if !self.in_network.is_empty() {
            for batch in self.take_undelivered(sim, step) {
                batch.end(Some(HarmCause::NotDelivered { broker: batch.broker }), at, partitions);
            }
            if step.action.is_some_and(|action| action.is_fault())
                || step.notes.iter().any(|note| matches!(note, Note::BecameLeader { .. }))
            {
                self.give_up_stranded(sim, partitions);
            }
        }
        let received = if sim.handled() > self.handled { step.delivered } else { None };
        let disconnected = received.filter(|message| message.is(Api::Disconnect)).map(|message| message.from);
        self.in_brokers.retain(|batch| {
            step.node != Some(batch.broker) || !batch.maybe_end(sim, step, disconnected, partitions)
        });
        self.handled = sim.handled();
        self.held = sim.held().len();
    }

    /// Passes a delivered request to its broker, and returns the batches that the network has lost in this event.
    fn take_undelivered(&mut self, sim: &Sim, step: &Step) -> Vec<Batch> {
        let mut suspects = Vec::new();
        match step.action {
            Some(Action::Deliver(id)) if sim.handled() > self.handled => {
                self.in_brokers.extend(self.in_network.remove(&id).unwrap_or_default());
            }
            Some(Action::Deliver(id) | Action::Drop(id)) if self.in_network.contains_key(&id) => {
                suspects.push(id)
            }
            _ => {}
        }
        let is_blocked = step.notes.iter().any(|note| matches!(note, Note::MessageBlocked { .. }));
        if sim.held().len() < self.held + usize::from(is_blocked)
            || step.action.is_some_and(|it| it.is_fault())
        {
            suspects = self.in_network.keys().copied().collect();
        }
        if suspects.is_empty() {
            return Vec::new();
        }
        let mut is_gone = alloc::vec![true; suspects.len()];
        for index in sim.packets().filter_map(|(id, _)| suspects.binary_search(&id).ok()) {
            is_gone[index] = false;
        }
        let gone = suspects.iter().zip(is_gone).filter(|(_, is_gone)| *is_gone);
        gone.filter_map(|(id, _)| self.in_network.remove(id)).flatten().collect()
    }
}

impl Batch {
    /// Ends the send if its broker is down, or is out of reach and has been replaced as the leader.
    fn maybe_give_up(&self, sim: &Sim, partitions: &mut Partitions) -> bool {
        let broker = self.broker;
        let is_replaced = partitions.entry(self.partition).leader.is_some_and(|leader| leader != broker);
        let is_stranded = match sim.world().health(broker) {
            Health::Down => true,
            Health::Paused => is_replaced,
            Health::Up => is_replaced && sim.net().is_cut(Link { from: self.producer, to: broker }),
        };
        if is_stranded {
            let at = Position { event: sim.event(), time: sim.now() };
            self.end(Some(HarmCause::NotDelivered { broker }), at, partitions);
        }
        is_stranded
    }

    /// Ends the send if the broker has appended or rejected the batch in this event, or has lost its connection.
    fn maybe_end(
        &self,
        sim: &Sim,
        step: &Step,
        disconnected: Option<NodeId>,
        partitions: &mut Partitions,
    ) -> bool {
        let broker = self.broker;
        let is_appended = step.notes.iter().any(|note| match *note {
            Note::RecordsAppended { partition, base, .. } | Note::DuplicateBatch { partition, base, .. } => {
                let first = log_of(sim, broker, partition).and_then(|log| log.record(base));
                first.is_some_and(|first| {
                    first.body.producer == self.producer && first.body.value == self.first
                })
            }
            _ => false,
        });
        let rejection = step.notes.iter().find_map(|note| match *note {
            Note::ProduceRefused { partition, producer, error } => {
                (partition == self.partition && producer == self.producer).then_some(error)
            }
            _ => None,
        });
        let cause = match rejection {
            _ if is_appended => None,
            Some(error) => Some(HarmCause::Rejected { broker, error }),
            None if disconnected == Some(self.producer) || sim.world().process(broker).is_none() => {
                Some(HarmCause::NotDelivered { broker })
            }
            None => return false,
        };
        self.end(cause, Position { event: step.event, time: step.time }, partitions);
        true
    }

    /// Ends the send. `failure` says why the broker has not appended the batch.
    fn end(&self, failure: Option<HarmCause>, at: Position, partitions: &mut Partitions) {
        let delivery = if self.acks == Acks::Zero {
            Delivery::Unanswered
        } else {
            Delivery::Abandoned(Origin::new(at, HarmCause::ProducerCrashed { producer: self.producer }))
        };
        partitions.entry(self.partition).contents.update_batch(
            self.producer,
            self.first,
            self.count,
            &|status| {
                if status.delivery == Delivery::InTransit {
                    status.complete(delivery, at);
                    if let Some(cause) = failure {
                        status.set_absent(Origin::new(at, cause));
                    }
                }
            },
        );
    }
}
