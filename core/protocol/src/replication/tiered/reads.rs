//! Serves consumers from the remote tier.
//!
//! Invariant: the broker looks up the fetch offset's epoch in its own cache, and reads only a segment that has the
//! offset in that epoch. A fetch that needs the remote tier waits for the object store, at most
//! `remote.fetch.max.wait.ms` (before 3.8, `fetch.max.wait.ms`), and then returns its other partitions too.
//! Source: `RemoteLogManager.read`, `findOffsetByTimestamp`, `DelayedRemoteFetch`.
//!
//! Left out: the transaction indexes of remote segments. Kafka looks up aborted transactions in them; here a
//! `read_committed` fetch stops at the first transaction whose marker this replica lacks.

use super::store::{RemoteSegment, StoreCondition};
use crate::id::{NodeId, Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::record::{Entry, Record};
use crate::replication::{ReplicaLog, ReplicaManager};
use crate::time::{Span, Timestamp};
use crate::wire::{ErrorCode, FetchPartition, FetchRequest, Fetcher};
use alloc::vec::Vec;

impl ReplicaManager {
    /// How long this fetch waits for the object store; `None` if none of its partitions `is_remote`.
    pub(in crate::replication) fn store_wait(
        &self,
        request: &FetchRequest,
        is_remote: impl Fn(&FetchPartition) -> bool,
    ) -> Option<Span> {
        let tier = self.remote.tier.as_ref()?;
        if matches!(request.fetcher, Fetcher::Replica(..)) {
            return None;
        }
        let wait = tier.condition.latency().min(self.remote_timeout(request));
        request.partitions.iter().any(is_remote).then_some(wait)
    }

    fn remote_timeout(&self, request: &FetchRequest) -> Span {
        if self.settings.features.remote_fetch_timeout {
            self.settings.remote_fetch_max_wait
        } else {
            request.max_wait
        }
    }

    pub(in crate::replication) fn store_condition(&self) -> StoreCondition {
        self.remote.tier.as_ref().map(|tier| tier.condition).unwrap_or_default()
    }

    /// The remote segment that holds this replica's record at `offset`.
    pub(in crate::replication) fn remote_segment(
        &self,
        id: TopicPartition,
        replica: &ReplicaLog,
        offset: Offset,
    ) -> Option<&RemoteSegment> {
        self.remote.tier.as_ref()?.find(id, replica.epochs.epoch_at(offset)?, offset)
    }

    /// Reads up to `max_bytes` of one remote segment. As in Kafka, only the first record's epoch is checked, so the read
    /// can continue into records that this replica lost in an unclean election.
    pub(in crate::replication) fn read_remote(
        &self,
        request: &FetchRequest,
        fetch: &FetchPartition,
        replica: &ReplicaLog,
        max_bytes: u64,
        consumer: NodeId,
        out: &mut Out,
    ) -> Result<Vec<Entry<Record>>, ErrorCode> {
        let partition = fetch.partition;
        let from = fetch.fetch_offset;
        let wait = self.remote_timeout(request);
        let segment = self.remote_segment(partition, replica, from).ok_or(ErrorCode::OffsetOutOfRange)?;
        let condition = self.store_condition();
        if condition.latency() > wait {
            out.note(Note::RemoteReadTimedOut { partition, consumer, offset: from, wait });
            return Ok(Vec::new());
        }
        if condition == StoreCondition::Down {
            return Err(ErrorCode::UnknownServerError);
        }
        let mut end = segment.offsets().end;
        if request.fetcher == Fetcher::ReadCommitted {
            // A lagging follower cannot list a transaction as aborted before it has the marker.
            end = end.min(replica.last_stable_offset(replica.leo()));
        }
        if from >= end {
            return Ok(Vec::new());
        }
        let records = segment.files.read(from, end, max_bytes);
        let to = from.plus(u64::from(Record::count_of(records.iter().map(|entry| &entry.body))));
        if let Some(first) = records.first() {
            out.note(Note::RemoteSegmentRead { partition, consumer, from, to, epoch: first.epoch });
        }
        Ok(records)
    }

    /// The first record that is only remote and whose timestamp is at least `wanted`.
    pub(in crate::replication) fn first_remote_since(
        &self,
        id: TopicPartition,
        replica: &ReplicaLog,
        wanted: Timestamp,
    ) -> Option<(Offset, Timestamp)> {
        let mut from = replica.log_start();
        while from < replica.log.start() {
            let segment = self.remote_segment(id, replica, from)?;
            let mut records = segment.files.remaining(from, replica.log.start());
            if let Some((offset, record)) = records.find(|(_, record)| record.timestamp >= wanted) {
                return Some((offset, record.timestamp));
            }
            from = segment.offsets().end;
        }
        None
    }
}
