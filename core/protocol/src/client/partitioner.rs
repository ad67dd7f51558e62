//! Chooses a record's partition: explicitly, by the hash of its key, or with the built-in sticky partitioner.
//!
//! Invariant: a key always maps to the same partition as long as the partition count does not change.
//! Sources: `BuiltInPartitioner` (KIP-794, KIP-1123), `KafkaProducer.partition`.
//!
//! Left out: `partitioner.class`, `partitioner.availability.timeout.ms`.

use super::metadata::Metadata;
use crate::config::Settings;
use crate::id::{NodeId, TopicId, TopicPartition};
use crate::node::Out;
use alloc::vec::Vec;
use serde::Serialize;

/// The weights for choosing the next sticky partition. A partition with a shorter queue is more likely to be chosen.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LoadStats {
    /// The partitions that have a leader.
    pub partitions: Vec<u16>,
    /// The cumulative sum of `longest queue + 1 - queue`, with one entry per partition.
    pub cumulative: Vec<u32>,
}

impl LoadStats {
    /// Computes the weights from the index and queue length of each partition that has a leader. `all` is the number of
    /// partitions with a queue, including leaderless ones. Returns `None` if a uniform choice is equivalent
    /// (`updatePartitionLoadStats`).
    pub fn of(queues: impl Iterator<Item = (u16, u32)> + Clone, all: u32) -> Option<LoadStats> {
        let longest = queues.clone().map(|(_, length)| length).max()?;
        let longest_of_all = queues.clone().filter(|&(_, length)| length == longest).count() as u32;
        if all < 2 || longest_of_all == all {
            return None;
        }
        let mut sum = 0;
        let weights = queues.clone().map(|(_, length)| {
            sum += longest + 1 - length;
            sum
        });
        let cumulative = weights.collect();
        Some(LoadStats { partitions: queues.map(|(partition, _)| partition).collect(), cumulative })
    }

    /// The exclusive upper bound for the random number.
    pub(crate) fn range_end(&self) -> u32 {
        self.cumulative.last().copied().unwrap_or(0)
    }

    /// The weights for a subset of the partitions, relative to each other
    /// (`createPartitionLoadStatsForThisRackIfNeeded`). Returns `None` if the subset is empty.
    fn among(&self, holds: impl Fn(u16) -> bool) -> Option<LoadStats> {
        let before = core::iter::once(0).chain(self.cumulative.iter().copied());
        let weights = self.cumulative.iter().zip(before).map(|(sum, before)| sum - before);
        let (partitions, weights): (Vec<u16>, Vec<u32>) =
            self.partitions.iter().copied().zip(weights).filter(|&(partition, _)| holds(partition)).unzip();
        // The longest queue has weight 1.
        let surplus = weights.iter().min()? - 1;
        let mut sum = 0;
        let cumulative = weights.iter().map(|weight| {
            sum += weight - surplus;
            sum
        });
        Some(LoadStats { cumulative: cumulative.collect(), partitions })
    }

    /// The partition whose weight range contains `number`.
    pub fn partition_at(&self, number: u32) -> Option<u16> {
        let index = self.cumulative.partition_point(|&sum| sum <= number);
        self.partitions.get(index).copied()
    }
}

/// The inputs for choosing a partition.
#[derive(Clone, Copy, Debug)]
pub struct PartitionerContext<'a> {
    /// The record's topic.
    pub topic: TopicId,
    /// The metadata, for partition leaders.
    pub metadata: &'a Metadata,
    /// The settings, for broker racks and the producer's rack preference.
    pub settings: &'a Settings,
    /// The producer that sends the record.
    pub producer: NodeId,
}

impl PartitionerContext<'_> {
    /// Whether the partition's leader is in the producer's preferred rack.
    fn is_near(&self, partition: u16) -> bool {
        let Some(rack) = self.settings.preferred_rack(self.producer.number()) else { return false };
        let leader = self.metadata.leader(TopicPartition { topic: self.topic, partition });
        leader.is_some_and(|leader| self.settings.broker_rack.get(leader.number()) == Some(rack))
    }
}

/// The sticky partitioner for one topic's records that have no key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct BuiltInPartitioner {
    /// The current sticky partition.
    pub sticky: Option<u16>,
    /// The bytes appended since that partition was chosen.
    pub produced: u32,
    /// The weights for the next choice; `None` chooses uniformly among the available partitions.
    pub load: Option<LoadStats>,
}

impl BuiltInPartitioner {
    /// Returns the sticky partition, choosing one first if necessary (`peekCurrentPartitionInfo`).
    pub fn current(&mut self, choice: PartitionerContext<'_>, out: &mut Out) -> u16 {
        match self.sticky {
            Some(partition) => partition,
            None => self.switch(choice, out),
        }
    }

    /// Counts the appended bytes and switches partitions after a full batch's worth, or after twice as many if the
    /// last batch still has space (`may_switch` is false). Returns whether it switched (`updatePartitionInfo`).
    pub fn maybe_switch(
        &mut self,
        appended: u32,
        may_switch: bool,
        choice: PartitionerContext<'_>,
        out: &mut Out,
    ) -> bool {
        self.produced = self.produced.saturating_add(appended);
        let batch_size = choice.settings.batch_records;
        let twice = batch_size.saturating_mul(2);
        let due = (self.produced >= batch_size && may_switch) || self.produced >= twice;
        if due {
            self.switch(choice, out);
        }
        due
    }

    fn switch(&mut self, choice: PartitionerContext<'_>, out: &mut Out) -> u16 {
        let next = self.next_partition(choice, out);
        self.sticky = Some(next);
        self.produced = 0;
        next
    }

    /// Chooses by load if there are weights, otherwise uniformly among the partitions with a leader, or among all
    /// partitions if none has one. Partitions in the preferred rack take priority.
    fn next_partition(&self, choice: PartitionerContext<'_>, out: &mut Out) -> u16 {
        let PartitionerContext { topic, metadata, .. } = choice;
        let near = self.load.as_ref().and_then(|load| load.among(|partition| choice.is_near(partition)));
        if let Some(load) = near.as_ref().or(self.load.as_ref())
            && let Some(partition) = load.partition_at(out.pick(load.range_end()))
        {
            return partition;
        }
        let mut available: Vec<u16> = metadata
            .partitions_of(topic)
            .filter(|(_, known)| known.leader.is_some())
            .map(|(partition, _)| partition.partition)
            .collect();
        if available.iter().any(|&partition| choice.is_near(partition)) {
            available.retain(|&partition| choice.is_near(partition));
        }
        let pick = out.pick(available.len() as u32) as usize;
        match available.get(pick) {
            Some(&partition) => partition,
            None => out.pick(u32::from(metadata.partition_count(topic))) as u16,
        }
    }
}
