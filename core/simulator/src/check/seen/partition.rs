//! The checker's ghost state for one data partition.

use super::super::findings::VoidReason;
use super::super::logs::LogGhost;
use super::hosted::HostedReplica;
use super::replica::{ReplicaSummary, replica_log};
use super::truth::Incarnations;
use crate::world::World;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::epochs::EpochEntry;
use kraftscope_protocol::gaps::Gaps;
use kraftscope_protocol::id::{
    Incarnation, LeaderEpoch, NodeId, NodeList, Offset, PartitionEpoch, StepId, TopicId, TopicPartition,
};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::record::Record;
use kraftscope_protocol::replication::IsrState;
use kraftscope_protocol::sequence::{ProducerEpoch, ProducerId};
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Time;

/// The last observed state of one replica.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReplicaGhost {
    pub(crate) summary: ReplicaSummary,
    pub(crate) log: LogGhost,
    /// Whether it lost records in a crash and no leader has found it caught up since.
    pub(crate) lost_records: bool,
    /// The incarnation in which it lost them.
    pub(crate) lost_in: Incarnation,
    /// The partition epoch in which the controller removed it from the replicas, or 0 if it never did.
    pub(crate) dropped: PartitionEpoch,
    /// The last epoch in which it was seen to become leader, in any incarnation.
    pub(crate) led: Option<LeaderEpoch>,
    /// A proposal that it made as leader in this partition epoch and no longer tracks.
    pub(crate) forgotten: Option<IsrState>,
    /// The partition epoch in which a leader last proposed it for the ISR without a broker epoch.
    pub(crate) proposed_without_epoch: Option<PartitionEpoch>,
}

/// The replicas of a partition, by their brokers' slot indexes. Brokers that never hosted one have no entry.
#[derive(Clone, Debug, Default)]
pub(crate) struct ReplicaGhosts(Vec<(usize, ReplicaGhost)>);

impl ReplicaGhosts {
    pub(crate) fn get(&self, place: usize) -> Option<&ReplicaGhost> {
        self.0.iter().find(|(at, _)| *at == place).map(|(_, copy)| copy)
    }

    pub(crate) fn get_mut(&mut self, place: usize) -> Option<&mut ReplicaGhost> {
        self.0.iter_mut().find(|(at, _)| *at == place).map(|(_, copy)| copy)
    }

    /// The replica at this slot index, created if necessary.
    pub(crate) fn at(&mut self, place: usize) -> &mut ReplicaGhost {
        let known = self.0.iter().position(|(at, _)| *at == place);
        let at = known.unwrap_or_else(|| {
            self.0.push((place, ReplicaGhost::default()));
            self.0.len() - 1
        });
        &mut self.0[at].1
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &ReplicaGhost> + '_ {
        self.0.iter().map(|(_, copy)| copy)
    }
}

/// A record or a series that was acknowledged to its producer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Acknowledged {
    /// The acknowledged offset.
    pub offset: Offset,
    /// The acknowledged record.
    pub record: Record,
    /// Whether it was produced with acks=all.
    pub by_all: bool,
}

/// Ghost state for one partition.
#[derive(Clone, Debug)]
pub(crate) struct PartitionGhost {
    pub(crate) id: TopicPartition,
    pub(crate) committed: Log<Record>,
    /// The leader epochs in which the records were committed, each with its first offset. Entries are in commit order,
    /// so epochs are not necessarily ascending.
    pub(crate) committed_in: Vec<EpochEntry>,
    /// The reason why the partition's guarantees are void.
    pub(crate) void: Option<VoidReason>,
    /// Whether a leader kept leading an epoch after losing records from it, so that two entries from that epoch may
    /// share an offset.
    pub(crate) led_after_loss: bool,
    /// The reason why the partition no longer tolerates a disk loss.
    pub(crate) losses: Option<VoidReason>,
    /// The smallest number of replicas that held any record when it was committed.
    pub(crate) promised: u32,
    /// The ISR as of the last change that was handled.
    pub(crate) isr: NodeList,
    /// The ELR as of the last change that was handled.
    pub(crate) elr: NodeList,
    /// The epoch and leader of the last election from the ELR.
    pub(crate) eligible_leader: Option<(LeaderEpoch, NodeId)>,
    pub(crate) copies: ReplicaGhosts,
    /// The time and end offset of each commit. Tracked only when partitions are Raft groups.
    pub(crate) commits: Vec<(Time, Offset)>,
    /// The last consumer that received a stale response, and the high watermark in that response.
    pub(crate) stale: Option<(NodeId, Offset)>,
    /// The last ISR that was written in each leader epoch.
    pub(crate) isrs: Vec<(LeaderEpoch, NodeList)>,
    /// The leader of each epoch, as chosen by the controller or elected by the Raft group.
    pub(crate) leaders: Vec<(LeaderEpoch, NodeId)>,
    /// The offset up to which consumers have read.
    pub(crate) consumed: Offset,
    /// Ordered by acknowledgement. Each entry has the epoch of the acknowledged log entry.
    pub(crate) acknowledged: Log<Acknowledged>,
    /// Acknowledged records that a later leader is missing.
    pub(crate) lost: Vec<Acknowledged>,
    /// The part of `lost` that had already been deleted on purpose.
    pub(crate) expired: Vec<Acknowledged>,
    /// The offset before which a leader has deleted the records.
    pub(crate) deleted_before: Offset,
    /// One entry per producer id, ordered by first record.
    pub(crate) newest: Vec<LastRecord>,
    /// Records that compaction has removed from at least one replica.
    pub(crate) removed: Gaps,
    /// Whether group coordinators write to this partition.
    pub(crate) of_groups: bool,
    /// Every transaction below this offset has a committed marker.
    pub(crate) stable: Offset,
    /// The highest log start offset that any replica has had, if the cluster has tiered storage.
    pub(crate) tiered_start: Option<Offset>,
    /// The offsets of each leader epoch that were ever uploaded.
    pub(crate) uploaded: ShortMap<LeaderEpoch, Gaps>,
    /// The remote tier is known to have all readable records up to the end of this segment.
    pub(crate) covered_through: Option<ListedSegment>,
}

/// A remote segment, and its index among the segments of its partition.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ListedSegment {
    pub(crate) id: u32,
    pub(crate) index: usize,
}

/// The newest committed record of one producer id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LastRecord {
    pub(crate) producer_id: ProducerId,
    pub(crate) epoch: ProducerEpoch,
    pub(crate) value: u32,
}

impl PartitionGhost {
    pub(crate) fn new(id: TopicPartition) -> PartitionGhost {
        PartitionGhost {
            id,
            committed: Log::new(),
            committed_in: Vec::new(),
            void: None,
            led_after_loss: false,
            losses: None,
            promised: u32::MAX,
            isr: NodeList::EMPTY,
            elr: NodeList::EMPTY,
            eligible_leader: None,
            copies: ReplicaGhosts::default(),
            commits: Vec::new(),
            stale: None,
            isrs: Vec::new(),
            leaders: Vec::new(),
            consumed: Offset(0),
            acknowledged: Log::new(),
            lost: Vec::new(),
            newest: Vec::new(),
            removed: Gaps::default(),
            of_groups: false,
            stable: Offset(0),
            expired: Vec::new(),
            deleted_before: Offset(0),
            tiered_start: None,
            uploaded: ShortMap::new(),
            covered_through: None,
        }
    }

    /// Records that a leader in this epoch commits the records starting at `from`.
    pub(crate) fn note_committed(&mut self, from: Offset, epoch: LeaderEpoch) {
        if self.committed_in.last().is_none_or(|run| run.epoch != epoch) {
            self.committed_in.push(EpochEntry { epoch, start: from });
        }
    }

    /// The leader epoch in which the record at `offset` was committed.
    pub(crate) fn committing_epoch(&self, offset: Offset) -> Option<LeaderEpoch> {
        let after = self.committed_in.partition_point(|run| run.start <= offset);
        self.committed_in[..after].last().map(|run| run.epoch)
    }

    /// The offset below which consumers may find no records. Tiered records stay readable when they leave a disk.
    pub(crate) fn readable_from(&self) -> Offset {
        self.tiered_start.unwrap_or_else(|| self.log_start())
    }

    /// The highest local start offset among the replicas. Records below it may be deleted on any replica.
    pub(crate) fn log_start(&self) -> Offset {
        self.copies.iter().map(|copy| copy.log.start).max().unwrap_or_default()
    }

    /// Whether the controller removed this replica after partition epoch `known`, so that its log has been or will be
    /// deleted.
    pub(crate) fn is_dropped(&self, world: &World, broker: NodeId, known: PartitionEpoch) -> bool {
        self.copies.get(world.place(broker)).is_some_and(|copy| copy.dropped > known)
    }

    /// Whether this broker's replica lost records and has not caught up since.
    pub(crate) fn lost_records(&self, world: &World, broker: NodeId) -> bool {
        self.copies.get(world.place(broker)).is_some_and(|copy| copy.lost_records)
    }

    /// The first committed record in `from .. to` that is missing from the replica on `broker`.
    pub(crate) fn missing(&self, world: &World, broker: NodeId, from: Offset, to: Offset) -> Option<Offset> {
        let log = world.slot(broker).and_then(|slot| replica_log(slot, self.id));
        // Earlier records are deleted on the next fetch, and no leader reports a divergence there.
        let from = from.max(self.readable_from());
        match log {
            Some(replica) => self.committed.diverges_at(&replica.log, from, to),
            None => (from < to.min(self.committed.end())).then_some(from),
        }
    }

    /// Whether this broker's replica lost records and a new incarnation of the broker has registered since.
    pub(crate) fn came_back(&self, world: &World, incarnations: &Incarnations, broker: NodeId) -> bool {
        let copy = self.copies.get(world.place(broker)).filter(|copy| copy.lost_records);
        copy.zip(incarnations.of(broker)).is_some_and(|(copy, registered)| registered > copy.lost_in)
    }
}

/// Whether the log has these records at their acknowledged offsets, or has since deleted them.
pub(crate) fn holds(log: &Log<Record>, acknowledged: &Acknowledged) -> bool {
    let Acknowledged { offset, record, .. } = *acknowledged;
    let deleted = log.start().saturating_sub(offset).min(u64::from(record.count)) as u32;
    deleted == record.count
        || log.holds(offset.plus(u64::from(deleted)), &record.slice(deleted, record.count - deleted))
}

/// The ghost state of all partitions, sorted. Clones share each entry until it changes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Partitions {
    pub(crate) ghosts: Vec<Arc<PartitionGhost>>,
    /// The replicas of each broker in order, by slot index. `None` unless the broker hosted exactly the logs on its disk
    /// when it was last observed.
    pub(crate) hosted: Vec<Option<Vec<HostedReplica>>>,
}

impl Partitions {
    /// Voids the guarantees of the topic's partitions.
    pub(crate) fn on_topic_deleted(&mut self, topic: TopicId, event: StepId) {
        for ghost in self.ghosts.iter_mut().filter(|ghost| ghost.id.topic == topic).map(Arc::make_mut) {
            ghost.void.get_or_insert(VoidReason::TopicDeleted { event });
            ghost.losses.get_or_insert(VoidReason::TopicDeleted { event });
        }
    }

    /// The ghost state of this partition, created if necessary.
    pub(crate) fn ghost(&mut self, id: TopicPartition) -> &mut PartitionGhost {
        let place = match self.ghosts.binary_search_by_key(&id, |ghost| ghost.id) {
            Ok(place) => place,
            Err(place) => {
                self.ghosts.insert(place, Arc::new(PartitionGhost::new(id)));
                place
            }
        };
        Arc::make_mut(&mut self.ghosts[place])
    }
}
