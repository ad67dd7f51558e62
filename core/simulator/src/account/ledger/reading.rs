//! Follows the consumers: what they receive, and how their positions move.

use super::partition::Partitions;
use super::status::Origin;
use super::{HarmCause, Reader};
use crate::account::NOTICEABLE;
use crate::history::Position;
use crate::sim::Sim;
use alloc::vec::Vec;
use kraftscope_protocol::client::Consumer;
use kraftscope_protocol::config::OffsetReset;
use kraftscope_protocol::id::{NodeId, NodeKind, Offset, Text, TopicId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Time;

/// All readers that have started.
#[derive(Clone, Debug, Default)]
pub(super) struct Readers {
    pub(super) subscriptions: ShortMap<Reader, Subscription>,
    cursors: ShortMap<NodeId, ShortMap<TopicPartition, Cursor>>,
}

/// What a reader asks for.
#[derive(Clone, Debug, Default)]
pub(super) struct Subscription {
    pub(super) topics: Vec<Text>,
    pub(super) reads_committed: bool,
    /// Whether it commits its offsets with its output, so that an abort undoes a read.
    pub(super) is_transactional: bool,
    /// When it first had a position.
    pub(super) joined: Option<Time>,
}

/// A consumer's position in a partition, as of its last event.
#[derive(Clone, Copy, Debug, Default)]
struct Cursor {
    offset: Option<Offset>,
    /// How it got its position. `None` for an ordinary committed offset.
    source: Option<HarmCause>,
}

impl Readers {
    /// Starts from the consumers' positions, and from the committed offsets of partitions that have no owner.
    pub(super) fn new(sim: &Sim, at: Position, partitions: &mut Partitions) -> Readers {
        let mut readers = Readers::default();
        for slot in &sim.world().slots {
            let process = slot.process.as_ref().or(slot.disk.client.as_deref());
            let Some(consumer) = process.and_then(consumer_in) else { continue };
            let reader = readers.subscribe(consumer);
            for lag in consumer.spec.group.and_then(|group| sim.world().lags(group)).unwrap_or_default() {
                readers.subscriptions.entry(reader).or_default().join(reader, Time::ZERO, partitions);
                let progress = partitions.entry(lag.partition).readers.entry(reader).or_default();
                if progress.owner.is_none() {
                    progress.begin_at(lag.committed.0);
                }
            }
            for (&id, position) in &consumer.positions {
                let Some(offset) = position.offset else { continue };
                readers.subscriptions.entry(reader).or_default().join(reader, Time::ZERO, partitions);
                let partition = partitions.entry(id);
                let progress = partition.readers.entry(reader).or_default();
                progress.begin_at(offset.0);
                progress.seed(&partition.contents, slot.id, position.consumed);
            }
            readers.follow_positions(sim, consumer, at, partitions);
        }
        readers
    }

    /// Applies an event of a client.
    pub(super) fn observe(
        &mut self,
        sim: &Sim,
        node: NodeId,
        notes: &[Note],
        at: Position,
        partitions: &mut Partitions,
    ) {
        let Some(consumer) = sim.world().process(node).and_then(consumer_in) else {
            self.cursors.remove(&node);
            return;
        };
        let reader = self.subscribe(consumer);
        self.follow_positions(sim, consumer, at, partitions);
        if notes.iter().any(|note| matches!(note, Note::RecordsConsumed { .. })) {
            let cursors = self.cursors.entry(node).or_default();
            for series in &consumer.last_step {
                let cause = cursors.get(&series.partition).and_then(|cursor| cursor.source);
                let partition = partitions.entry(series.partition);
                let progress = partition.readers.entry(reader).or_default();
                progress.receive(&partition.contents, node, series, Origin { at, cause });
            }
        }
    }

    /// Applies a note that chooses a group's offset.
    pub(super) fn on_note(&mut self, node: NodeId, note: &Note, at: Position, partitions: &mut Partitions) {
        match *note {
            Note::OffsetsReset { group, partition, offset } => {
                let progress = partitions.entry(partition).readers.entry(Reader::Group(group)).or_default();
                progress.chosen = Some((offset.0, HarmCause::OffsetsReset));
                if self.subscriptions.get(&Reader::Group(group)).is_some_and(|it| it.joined.is_some()) {
                    progress.seek(offset.0, Origin::new(at, HarmCause::OffsetsReset));
                }
            }
            Note::ManualCommitRequested { group, partition, offset } => {
                let progress = partitions.entry(partition).readers.entry(Reader::Group(group)).or_default();
                // Committing the offset that it has reached is what every application does.
                let cursor = self.cursors.get(&node).and_then(|cursors| cursors.get(&partition));
                let is_arbitrary = cursor.is_none_or(|cursor| cursor.offset != Some(offset));
                progress.chosen =
                    is_arbitrary.then_some((offset.0, HarmCause::ManualCommit { consumer: node }));
            }
            _ => {}
        }
    }

    fn subscribe(&mut self, consumer: &Consumer) -> Reader {
        let reader = reader_of(consumer);
        let subscription = self.subscriptions.entry(reader).or_default();
        if !self.cursors.contains_key(&consumer.id) {
            subscription.topics.retain(|topic| !consumer.spec.topics.contains(topic));
            subscription.topics.extend(&consumer.spec.topics);
            subscription.reads_committed |= consumer.reads_committed();
            subscription.is_transactional |= consumer.id.kind() == NodeKind::Producer;
        }
        reader
    }

    fn follow_positions(&mut self, sim: &Sim, client: &Consumer, at: Position, partitions: &mut Partitions) {
        let consumer = client.id;
        let reader = reader_of(client);
        let subscription = self.subscriptions.entry(reader).or_default();
        let cursors = self.cursors.entry(consumer).or_default();
        cursors.retain(|partition, _| client.positions.contains_key(partition));
        for (&partition, position) in &client.positions {
            let cursor = cursors.entry(partition).or_default();
            let previous = core::mem::replace(&mut cursor.offset, position.offset);
            let Some(offset) = position.offset else {
                cursor.source = Some(match reader {
                    _ if position.reset_from.is_some() => HarmCause::OutOfRange { consumer },
                    Reader::Group(_) => HarmCause::NoCommittedOffset { consumer },
                    _ if position.reset_to == Some(OffsetReset::Latest) => {
                        HarmCause::NoCommittedOffset { consumer }
                    }
                    Reader::Consumer(_) => HarmCause::ConsumerRestarted { consumer },
                });
                continue;
            };
            if previous == Some(offset) {
                continue;
            }
            let joined = subscription.join(reader, at.time, partitions);
            let own = partitions.entry(partition);
            let progress = own.readers.entry(reader).or_default();
            if let Some(previous) = previous.filter(|previous| *previous < offset) {
                progress.advance(previous.0..offset.0, at);
                // The response may have been on its way while the log was truncated.
                progress.truncate(own.contents.end);
                continue;
            }
            let is_first = progress.owner.replace(consumer).is_none();
            if is_first && at.time <= joined + NOTICEABLE {
                progress.begin_at(offset.0);
            }
            let chosen = progress.chosen.filter(|(chosen, _)| *chosen == offset.0);
            cursor.source = cursor.source.or(chosen.map(|(_, cause)| cause));
            let cause = match cursor.source {
                Some(HarmCause::ConsumerRestarted { .. }) => None,
                Some(HarmCause::NoCommittedOffset { .. })
                    if is_first && is_recreated(sim, partition.topic) =>
                {
                    Some(HarmCause::TopicRecreated { consumer })
                }
                source => source,
            };
            progress.seek(offset.0, Origin { at, cause });
        }
    }
}

impl Subscription {
    /// Makes the reader responsible for everything that is written from now on. Returns when it first joined.
    fn join(&mut self, reader: Reader, now: Time, partitions: &mut Partitions) -> Time {
        *self.joined.get_or_insert_with(|| {
            for partition in &mut partitions.0 {
                partition.readers.entry(reader).or_default().begin_at(partition.contents.end);
            }
            now
        })
    }
}

fn reader_of(consumer: &Consumer) -> Reader {
    consumer.spec.group.map_or(Reader::Consumer(consumer.id), Reader::Group)
}

fn consumer_in(process: &Process) -> Option<&Consumer> {
    match process {
        Process::Consumer(consumer) => Some(consumer),
        Process::Producer(producer) => producer.processor.as_ref().map(|processor| &processor.consumer),
        _ => None,
    }
}

/// Whether an earlier topic had the same name.
fn is_recreated(sim: &Sim, topic: TopicId) -> bool {
    let names = sim.world().names();
    (0..topic.0).any(|earlier| names.name(TopicId(earlier)) == names.name(topic))
}
