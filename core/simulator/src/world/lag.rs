//! Consumer lag, as `kafka-consumer-groups --describe` computes it: the high watermark minus the committed offset.

use crate::world::World;
use crate::world::adapt::coordinator;
use alloc::vec::Vec;
use kraftscope_protocol::group::record::{GroupRecord, Kind};
use kraftscope_protocol::id::{Offset, Text, TopicPartition};

/// The number of records of `__consumer_offsets` that are searched first for an earlier commit.
const NEAR: u64 = 256;

/// A group's progress in one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lag {
    /// The partition.
    pub partition: TopicPartition,
    /// The group's committed offset.
    pub committed: Offset,
    /// The leader's high watermark; `None` while the partition has no running leader.
    pub end: Option<Offset>,
}

impl Lag {
    /// The number of offsets that the group is behind, or 0 if that is unknown.
    pub fn records(&self) -> u64 {
        self.end.map_or(0, |end| end.saturating_sub(self.committed))
    }
}

impl World {
    /// The high watermark of a partition at its leader, if that is running.
    pub fn high_watermark(&self, partition: TopicPartition) -> Option<Offset> {
        let leader = self.process(self.leader_of(partition)?.0?)?.broker()?;
        Some(leader.replicas.partition(partition)?.hw)
    }

    /// The group's lag in each partition for which it has committed an offset; `None` while it has no coordinator.
    pub fn lags(&self, group: Text) -> Option<Vec<Lag>> {
        let broker = self.process(coordinator(self, group)?)?.broker()?;
        let (id, found) =
            broker.groups.shards.iter().find_map(|(id, shard)| Some((id, shard.groups.get(&group)?)))?;
        let replica = broker.replicas.disk.replicas.get(id)?;
        let hw = broker.replicas.partition(*id)?.hw;
        let last_commit = |at: TopicPartition, from: Offset, to: Offset| {
            let records = replica
                .records(from, to)
                .filter(|(_, record)| !record.is_transactional() && !record.is_control());
            let facts = records.filter_map(|(_, record)| GroupRecord::decode(record));
            let last = facts.filter(|(name, fact)| *name == group && fact.kind == Kind::Offset(at)).last();
            last.map(|(_, fact)| Offset(u64::from(fact.value)))
        };
        let lag = |(&partition, &latest): (&TopicPartition, &Offset)| {
            // The coordinator reports a commit only once it is replicated. Until then the one before it counts, which
            // is usually near the end of the log.
            let committed = if last_commit(partition, hw, replica.log.end()).is_some() {
                let near = Offset(hw.0.saturating_sub(NEAR)).max(replica.log.start());
                last_commit(partition, near, hw)
                    .or_else(|| last_commit(partition, replica.log.start(), near))?
            } else {
                latest
            };
            Some(Lag { partition, committed, end: self.high_watermark(partition) })
        };
        Some(found.offsets.iter().filter_map(lag).collect())
    }
}
