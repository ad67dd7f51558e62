//! The bytes of the batches that clients sent, keyed by producer and serial number.
//!
//! The simulation has each record's key, size and timestamp, and decides everything from those. This store only
//! supplies the bytes when a consumer fetches them.
//!
//! Invariants: a batch retried by an idempotent producer keeps its serial numbers, so the simulation sees one batch
//! rather than two. A batch is kept while its request is unanswered or any disk has one of its records.

use crate::batch::Header;
use bytes::Bytes;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::process::Process;
use kraftscope_core::record::Record;
use kraftscope_core::replication::ReplicaLog;
use kraftscope_core::sequence::{ProducerIdAndEpoch, Sequence};
use kraftscope_core::world::World;
use std::collections::{BTreeMap, BTreeSet};

/// The maximum total size of the stored batches. Further batches are rejected.
const MAX_STORED_BYTES: usize = 256 << 20;

/// Identifies a batch by its simulated producer and first serial number.
pub(crate) type BatchKey = (NodeId, u32);

/// The key of the batch that a record belongs to.
pub(crate) fn key_of(record: &Record) -> BatchKey {
    (record.producer, record.value.wrapping_sub(u32::from(record.stamp.index)))
}

/// The producer id, epoch, partition, base sequence number and record count, which identify a retry.
type Identity = (u32, u16, TopicPartition, u32, u32);

/// All batches sent by clients.
#[derive(Debug, Default)]
pub(crate) struct BatchStore {
    batches: BTreeMap<BatchKey, Bytes>,
    known: BTreeMap<Identity, BatchKey>,
    /// The batches whose request has not been answered, and which may therefore still be appended.
    unanswered: BTreeSet<BatchKey>,
    bytes: usize,
}

fn identity(header: &Header, partition: TopicPartition) -> Option<Identity> {
    let Header { producer: ProducerIdAndEpoch { producer_id, epoch }, sequence: Sequence(first), .. } =
        *header;
    header.producer.is_some().then_some((producer_id.0, epoch.0, partition, first, header.count))
}

impl BatchStore {
    /// The key of this batch if it was sent before.
    pub(crate) fn known(&self, header: &Header, partition: TopicPartition) -> Option<BatchKey> {
        self.known.get(&identity(header, partition)?).copied()
    }

    /// Stores a batch. Returns `false` if the store is full even without the batches that have left every log.
    pub(crate) fn keep(
        &mut self,
        world: &World,
        key: BatchKey,
        (header, partition): (&Header, TopicPartition),
        batch: &Bytes,
    ) -> bool {
        if self.bytes + batch.len() > MAX_STORED_BYTES {
            self.drop_unused(world);
        }
        if self.bytes + batch.len() > MAX_STORED_BYTES {
            return false;
        }
        self.unanswered.insert(key);
        if let Some(identity) = identity(header, partition) {
            self.known.insert(identity, key);
        }
        self.bytes += batch.len();
        // Copy the batch, because a slice would keep the whole frame in memory.
        if let Some(before) = self.batches.insert(key, Bytes::copy_from_slice(batch)) {
            self.bytes -= before.len();
        }
        true
    }

    /// Records that a broker has answered the request with this batch.
    pub(crate) fn answered(&mut self, key: BatchKey) {
        self.unanswered.remove(&key);
    }

    /// Removes the batches that were rejected, truncated, deleted or compacted away on every replica.
    fn drop_unused(&mut self, world: &World) {
        let mut used = BTreeSet::new();
        let mut keep = |replica: &ReplicaLog| {
            used.extend(
                replica.remaining(replica.log.start(), replica.leo()).map(|(_, record)| key_of(&record)),
            );
        };
        for slot in &world.slots {
            let running = slot.process.as_ref().and_then(Process::broker);
            for replica in
                running.map_or(&slot.disk.replicas, |broker| &broker.replicas.disk).replicas.values()
            {
                keep(replica);
            }
        }
        world.remote.iter().flat_map(|tier| tier.all_segments()).for_each(|segment| keep(&segment.files));
        // A batch with acks=0 gets no answer, but has arrived once it is in a log.
        self.unanswered.retain(|key| !used.contains(key));
        self.batches.retain(|key, _| used.contains(key) || self.unanswered.contains(key));
        self.bytes = self.batches.values().map(Bytes::len).sum();
    }

    pub(crate) fn get(&self, key: BatchKey) -> Option<&Bytes> {
        self.batches.get(&key)
    }
}
