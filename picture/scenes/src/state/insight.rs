//! What a scene shows of a process although the cluster's view leaves it out: its beliefs and its losses.

use crate::state::pin::Pin;
use crate::{Machine, Snapshot};
use kraftscope_core::account;
use kraftscope_core::beats::Subject;
use kraftscope_core::client::Producer;
use kraftscope_core::config::{Acks, long_limit};
use kraftscope_core::id::{NodeId, NodeKind, NodeList, Offset, Text, TopicPartition};
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use kraftscope_core::world::load::Load;
use kraftscope_core::world::{Health, Slot};
use std::ops::Range;

/// It is empty for most processes.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Insight {
    /// What a controller believes about the scene's partition.
    pub(crate) leadership: Option<Leadership>,
    /// The leader of that partition in a producer's metadata.
    pub(crate) cached_leader: Option<NodeId>,
    /// How many records a producer with `acks=0` has created. It has no acknowledgements to count.
    pub(crate) created: u32,
    /// The values of those that have left it and are in no log, while the logs are short enough to tell.
    pub(crate) unstored: Vec<Text>,
    /// How many records were acknowledged to a producer and are lost. Zero if that is unknown.
    pub(crate) lost: u32,
    /// Those of them that no broker's log has.
    pub(crate) erased: u32,
    /// Where each of them was.
    pub(crate) losses: Vec<Loss>,
    /// The offsets that a consumer never read, because it started after them.
    pub(crate) skipped: Vec<(TopicPartition, Range<Offset>)>,
    /// The unread offsets that a reset has moved a consumer's group past.
    pub(crate) reset_past: Vec<(TopicPartition, Range<Offset>)>,
    /// The time up to which a broker's records have left its page cache.
    pub(crate) evicted_until: Option<Time>,
    /// The `retention.bytes` of the Log scene's partition, if it has a limit.
    pub(crate) retention_bytes: Option<u64>,
    /// Whether a server has been started, and is not running yet.
    pub(crate) is_starting: bool,
    /// Whether a consumer has restarted, which resets its count of records.
    pub(crate) has_restarted: bool,
    /// A broker's copy of the record that stays in view.
    pub(crate) pin: Option<Box<Pin>>,
    /// The value of the first record for which a producer has no answer yet.
    pub(crate) waiting_value: Option<Text>,
    /// Whether a producer with `acks=all` has idempotence turned off.
    pub(crate) lacks_idempotence: bool,
    /// Whether a producer's card has the button *Send*.
    pub(crate) has_send_button: bool,
}

/// An acknowledged record that is lost.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Loss {
    pub(crate) partition: TopicPartition,
    pub(crate) offset: Offset,
    pub(crate) value: Text,
    /// Whether no broker's log has it.
    is_erased: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Leadership {
    pub(crate) leader: Option<NodeId>,
    pub(crate) isr: NodeList,
}

impl Snapshot {
    /// Gives a producer's card the button *Send*, unless the scene is drawn from a point of view.
    pub fn add_send_button(&mut self, producer: NodeId) {
        if self.belief().is_none() {
            self.insight_mut(producer).has_send_button = true;
        }
    }

    pub(crate) fn insight_mut(&mut self, node: NodeId) -> &mut Insight {
        let known = self.machines.iter().position(|machine| machine.node == node);
        if known.is_none() {
            self.machines.insert(0, Machine::unlimited(node));
        }
        &mut self.machines[known.unwrap_or(0)].insight
    }

    /// Counts a record as lost only once its last copy is gone, because an open question may be about that copy.
    pub fn withhold_losses(&mut self) {
        for machine in &mut self.machines {
            machine.insight.lost = machine.insight.erased;
            machine.insight.losses.retain(|loss| loss.is_erased);
        }
    }

    /// Leaves out the records that were written before the consumers first started.
    pub fn omit_initial_skips(&mut self) {
        for machine in &mut self.machines {
            machine.insight.skipped.clear();
        }
    }
}

impl Insight {
    /// How many records a consumer skipped in this partition, or else in all.
    pub(crate) fn skipped_count(&self, only: Option<TopicPartition>) -> u64 {
        let counted = self.skipped.iter().filter(|(partition, _)| only.is_none_or(|only| only == *partition));
        counted.map(|(_, offsets)| offsets.end.0 - offsets.start.0).sum()
    }

    pub(crate) fn of(sim: &Sim, slot: &Slot, subject: Subject) -> Insight {
        let partition = partition_of(subject);
        match &slot.process {
            _ if slot.id.kind() == NodeKind::Consumer => Insight {
                skipped: skipped_offsets(sim, slot.id),
                reset_past: reset_offsets(sim, slot.id),
                has_restarted: slot.incarnation.0 > 1,
                ..Insight::default()
            },
            Some(Process::Producer(producer)) => Insight {
                cached_leader: partition.and_then(|partition| producer.network.metadata.leader(partition)),
                created: if producer.acks == Acks::Zero { producer.next_value } else { 0 },
                unstored: unstored(sim, slot.id, producer),
                waiting_value: first_open(producer).map(|serial| sim.value_of(slot.id, serial)),
                lacks_idempotence: producer.acks == Acks::All
                    && !sim.settings_of(slot.id).enable_idempotence.is_on(),
                ..losses(sim, slot.id)
            },
            Some(process) => Insight {
                leadership: partition.and_then(|partition| leadership(process, partition)),
                retention_bytes: retention_bytes(sim, subject),
                evicted_until: sim.world().machines.loads.get(&slot.id).and_then(Load::evicted_until),
                ..Insight::default()
            },
            None => Insight { is_starting: sim.starts_at(slot.id).is_some(), ..Insight::default() },
        }
    }
}

/// The partition about which the processes' beliefs are shown. In the Cluster scene, it is the first.
pub(crate) fn partition_of(subject: Subject) -> Option<TopicPartition> {
    subject.partition().or((subject == Subject::Cluster).then(TopicPartition::default))
}

/// The least serial number in a producer's batches.
fn first_open(producer: &Producer) -> Option<u32> {
    let sent =
        producer.in_flight.iter().flat_map(|request| &request.batches).filter_map(|sent| sent.batch.as_ref());
    sent.chain(producer.accumulator.queues.values().flatten()).map(|batch| batch.first()).min()
}

fn unstored(sim: &Sim, id: NodeId, producer: &Producer) -> Vec<Text> {
    if producer.acks != Acks::Zero || producer.next_value > crate::CELLS {
        return Vec::new();
    }
    let mut serials = Vec::from_iter(0..first_open(producer).unwrap_or(producer.next_value));
    for (_, replica) in sim.world().slots.iter().flat_map(|slot| slot.logs().replicas.iter()) {
        let log = &replica.log;
        let mut stored = 0;
        for (_, entry) in log.series(log.start(), log.end()).take(crate::CELLS as usize) {
            let record = entry.body;
            stored += u64::from(record.count);
            let own = record.value..record.value.saturating_add(record.count);
            serials.retain(|serial| record.producer != id || !own.contains(serial));
        }
        // The rest is deleted, compacted or too far on.
        if stored < log.end().0 {
            return Vec::new();
        }
    }
    serials.into_iter().map(|serial| sim.value_of(id, serial)).collect()
}

fn retention_bytes(sim: &Sim, subject: Subject) -> Option<u64> {
    let Subject::Log(partition) = subject else { return None };
    let config = sim.world().truth()?.log_config(partition.topic, &sim.world().genesis.settings);
    Some(long_limit(config.retention_records)).filter(|limit| *limit < u64::MAX)
}

/// The offsets before a consumer's first positions, without the empty entries that a Raft log begins with.
fn skipped_offsets(sim: &Sim, consumer: NodeId) -> Vec<(TopicPartition, Range<Offset>)> {
    let mut skipped: Vec<_> = sim.skipped_at_start(consumer).collect();
    for (partition, offsets) in &mut skipped {
        let replicas = sim.world().slots.iter().filter_map(|slot| slot.logs().replicas.get(partition));
        let is_no_op = |offset| {
            replicas
                .clone()
                .find_map(|replica| replica.log.get(offset))
                .is_some_and(|entry| entry.body.is_no_op())
        };
        while offsets.start < offsets.end && is_no_op(offsets.start) {
            offsets.start = offsets.start.next();
        }
    }
    skipped.retain(|(_, offsets)| !offsets.is_empty());
    skipped
}

fn reset_offsets(sim: &Sim, consumer: NodeId) -> Vec<(TopicPartition, Range<Offset>)> {
    let index = usize::from(consumer.number()).saturating_sub(1);
    let group = sim.world().genesis.consumers.get(index).and_then(|spec| spec.group);
    group.into_iter().flat_map(|group| sim.skipped_by_reset(group)).collect()
}

pub(crate) fn leadership(process: &Process, partition: TopicPartition) -> Option<Leadership> {
    if let Some(control) = process.control() {
        let known = control.image().partitions.get(&partition)?;
        return control.is_active().then_some(Leadership { leader: known.leader, isr: known.isr });
    }
    let controller = &process.broker()?.zookeeper()?.controller;
    let known = controller.context().partitions.get(&partition)?;
    (controller.is_active() && known.leadership.is_some())
        .then(|| Leadership { leader: known.leader(), isr: known.isr() })
}

/// A producer's lost records, except for those that the picture still shows on a broker that acts as their leader.
fn losses(sim: &Sim, producer: NodeId) -> Insight {
    let mut insight = Insight::default();
    for (partition, lost) in account::lost_records(sim).filter(|(_, lost)| lost.record.producer == producer) {
        let holds = |slot: &&Slot| {
            account::log_of(sim, slot.id, partition).is_some_and(|log| log.holds(lost.offset, &lost.record))
        };
        let mut holders = sim.world().of_kind(NodeKind::Broker).filter(holds).peekable();
        let is_erased = holders.peek().is_none();
        if is_erased {
            insight.erased += lost.record.count;
        }
        if !holders.any(|slot| acts_as_leader(slot, partition)) {
            insight.lost += lost.record.count;
            // No lane has more cells.
            for index in 0..lost.record.count.min(crate::CELLS) {
                let value = sim.value_of(producer, lost.record.value + index);
                let offset = lost.offset.plus(index.into());
                insight.losses.push(Loss { partition, offset, value, is_erased });
            }
        }
    }
    insight
}

/// It also holds for a replaced leader that has not heard of its successor.
fn acts_as_leader(slot: &Slot, partition: TopicPartition) -> bool {
    let replica = slot.process.as_ref().and_then(|process| process.broker()?.replicas.partition(partition));
    slot.health == Health::Up && replica.is_some_and(|replica| replica.is_leader())
}
