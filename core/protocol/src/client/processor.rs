//! A consume-transform-produce application. It produces one record for each record it consumes, and commits its offsets
//! in the same transaction (KIP-447).
//!
//! One process runs two clients. The [`Consumer`] is a full group member with its own connections, but never commits by
//! itself. Invariants: an offset is committed atomically with the output of all earlier records; after an abort, the
//! consumer rewinds to where the transaction started; records consumed in an earlier generation are discarded, because
//! another member may now own them.
//! Source: `KafkaProducer.sendOffsetsToTransaction`, `TransactionManager.AddOffsetsToTxnHandler`,
//! `TxnOffsetCommitHandler`.
//!
//! Left out: the transformation itself; the output record keeps the input's key.

use super::consumer::{Consumer, ConsumerSpec};
use super::producer::{BlockedSend, Producer, Target};
use super::subscription::Consumed;
use super::transactional::Phase;
use crate::config::Settings;
use crate::id::{NodeId, NodeList, Offset, Text, TopicPartition};
use crate::node::{Effect, Input, Out, Timer};
use crate::short::ShortMap;
use crate::time::Time;
use crate::wire::{Envelope, OffsetCommitRequest};
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem;
use serde::Serialize;

/// The progress of sending a transaction's offsets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) enum OffsetsProgress {
    /// No coordinator knows about the offsets yet.
    #[default]
    Nobody,
    /// The transaction coordinator has added the group's offsets partition to the transaction.
    Transaction,
    /// The group coordinator has the offsets.
    Group,
}

/// The consuming side of the application.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Processor {
    /// The consumer, which is a group member.
    pub consumer: Consumer,
    /// The consumer's timers, which share a single process timer.
    timers: ShortMap<Timer, Time>,
    /// Consumed records that are not in a transaction yet.
    waiting: VecDeque<Consumed>,
    /// The start and end offsets of the transaction's input in each partition.
    range: ShortMap<TopicPartition, (Offset, Offset)>,
    /// The member id and generation under which the input was consumed.
    member: (Text, u32),
    pub(super) offsets_progress: OffsetsProgress,
}

impl Processor {
    pub(super) fn new(id: NodeId, settings: &Settings, spec: ConsumerSpec, bootstrap: NodeList) -> Processor {
        let settings = Settings { enable_auto_commit: false, ..*settings };
        let mut consumer = Consumer::new(id, Arc::new(settings), spec, bootstrap);
        consumer.network.set_apart();
        Processor {
            consumer,
            timers: ShortMap::new(),
            waiting: VecDeque::new(),
            range: ShortMap::new(),
            member: (Text::EMPTY, 0),
            offsets_progress: OffsetsProgress::Nobody,
        }
    }

    /// Whether a message is a response for the consumer.
    pub(super) fn waits_for(&self, envelope: &Envelope) -> bool {
        self.consumer.network.waits_for(envelope)
    }

    fn generation(&self) -> (Text, u32) {
        self.consumer
            .membership
            .as_ref()
            .map(|membership| (membership.member, membership.epoch))
            .unwrap_or_default()
    }

    /// The offsets to commit with the transaction.
    pub(super) fn offsets(&self) -> Option<OffsetCommitRequest> {
        if self.range.is_empty() {
            return None;
        }
        let group = self.consumer.spec.group?;
        let offsets = self.range.iter().map(|(&at, &(_, to))| (at, to)).collect();
        let (member, generation) = self.member;
        Some(OffsetCommitRequest {
            group,
            generation: Some(generation),
            member,
            instance: self.consumer.spec.instance,
            offsets,
            ..OffsetCommitRequest::default()
        })
    }

    /// The group coordinator, if known.
    pub(super) fn group_coordinator(&self) -> Option<NodeId> {
        self.consumer.membership.as_ref()?.coordinator
    }

    /// Rewinds so that the current owner of each partition consumes the pending records again, along with the records
    /// in `range` after an abort.
    fn rewind(&mut self) {
        let mut from: ShortMap<TopicPartition, Offset> =
            mem::take(&mut self.range).iter().map(|(&at, &(from, _))| (at, from)).collect();
        for consumed in self.waiting.drain(..) {
            from.entry(consumed.partition).or_insert(consumed.offset);
        }
        for (at, from) in from {
            if let Some(position) = self.consumer.positions.get_mut(&at)
                && position.offset > Some(from)
            {
                position.seek(from, None);
            }
        }
    }
}

impl Producer {
    /// Passes an input to the consumer, unless an earlier one has ended the process.
    pub(super) fn read(&mut self, now: Time, input: Input, out: &mut Out) {
        if out.exits() {
            return;
        }
        let Some(processor) = self.processor.as_mut() else { return };
        let mut inner = Out { dice: mem::take(&mut out.dice), ..Out::default() };
        processor.consumer.on(now, input, &mut inner);
        out.dice = inner.dice;
        for effect in inner.effects {
            match effect {
                Effect::Arm(timer, range) => {
                    processor.timers.insert(timer, now + *range.start());
                }
                Effect::Disarm(timer) => {
                    processor.timers.remove(&timer);
                }
                other => out.effects.push(other),
            }
        }
        processor.waiting.extend(processor.consumer.last_step.iter().copied());
        let next = processor.timers.values().copied().min();
        self.network.alarms.set(Timer::ConsumerPoll, next, now, out);
    }

    /// Fires the consumer's timers that are due.
    pub(super) fn wake_reader(&mut self, now: Time, out: &mut Out) {
        self.network.alarms.fired(Timer::ConsumerPoll);
        while let Some(processor) = self.processor.as_mut()
            && let Some((&timer, _)) = processor.timers.iter().find(|(_, due)| **due <= now)
        {
            processor.timers.remove(&timer);
            self.read(now, Input::Fire(timer), out);
        }
        // Timers that are not due yet still need the process timer to be rearmed.
        let next = self.processor.as_ref().and_then(|processor| processor.timers.values().copied().min());
        self.network.alarms.set(Timer::ConsumerPoll, next, now, out);
    }

    /// Processes the consumed records in a transaction.
    pub(super) fn process(&mut self, now: Time, out: &mut Out) {
        let Some(processor) = self.processor.as_mut() else { return };
        let generation = processor.generation();
        if processor.range.is_empty() && processor.member != generation {
            processor.member = generation;
            let has_older = !processor.waiting.is_empty();
            if has_older {
                processor.rewind();
                return self.read(now, Input::Fire(Timer::ConsumerPoll), out);
            }
        }
        if processor.waiting.is_empty() || !self.begin_for_reader(out) {
            return;
        }
        let (Some(processor), Some(transaction)) = (self.processor.as_mut(), self.transaction.as_mut())
        else {
            return;
        };
        let mut taken = 0;
        let mut records = Vec::new();
        while let left @ 1.. = transaction.spec.records.max(1) - taken
            && let Some(next) = processor.waiting.pop_front()
        {
            let count = next.record.count.min(left);
            if count < next.record.count {
                processor.waiting.push_front(next.slice(count, next.record.count - count));
            }
            records.push(next.slice(0, count));
            taken += count;
        }
        for consumed in &records {
            let range =
                processor.range.entry(consumed.partition).or_insert((consumed.offset, consumed.offset));
            range.1 = consumed.end();
        }
        transaction.phase = Phase::Committing;
        transaction.records = taken;
        for consumed in records {
            let topics = self.spec.topics.len().max(1);
            let Some(&name) = self.spec.topics.get(self.turn as usize % topics) else { continue };
            self.turn = self.turn.wrapping_add(1);
            let key = consumed.record.key;
            let count = consumed.record.count;
            self.send(BlockedSend { count, ..BlockedSend::one(Target::Name(name), key, now) });
        }
    }

    /// Finishes a transaction. A commit advances the group's offsets, and an abort rewinds the consumer.
    pub(super) fn finish_reading(&mut self, commit: bool, now: Time, out: &mut Out) {
        let Some(processor) = self.processor.as_mut() else { return };
        processor.offsets_progress = OffsetsProgress::Nobody;
        if commit {
            for (at, (_, to)) in mem::take(&mut processor.range) {
                if let Some(membership) = &mut processor.consumer.membership {
                    membership.committed.insert(at, to);
                }
            }
        } else {
            processor.rewind();
            self.read(now, Input::Fire(Timer::ConsumerPoll), out);
        }
    }
}
