//! The leader's side of transaction verification (KIP-890): which partitions of a write need it, and whether it is still
//! valid at the append. [`crate::transaction`] asks the coordinator.
//!
//! Invariant: only a verified batch opens a transaction, whatever happens to its partition while the request waits.
//! Source: `ReplicaManager.maybeStartTransactionVerificationForPartition`,
//! `Partition.maybeStartTransactionVerification`, `UnifiedLog.batchMissingRequiredVerification`.
//!
//! Left out: Kafka reads a request only after it has answered the previous one on that connection. Here verification
//! starts on arrival.

use super::manager::ReplicaManager;
use super::partition::Partition;
use crate::id::{Offset, TopicPartition};
use crate::sequence::ProducerIdAndEpoch;
use crate::time::Time;
use crate::wire::{ErrorCode, ProduceRequest};
use alloc::vec::Vec;
use serde::Serialize;

/// The state of a write's partitions when its verification started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct Verification {
    producer: ProducerIdAndEpoch,
    /// The partitions that the broker did not lead (`preAppendErrors`).
    not_led: Vec<TopicPartition>,
    /// The partitions without an open transaction, each with the offset of the producer's last marker.
    guards: Vec<(TopicPartition, Option<Offset>)>,
}

impl Verification {
    /// Starts to verify this producer's write to these partitions.
    pub(crate) fn start(
        replicas: &ReplicaManager,
        producer: ProducerIdAndEpoch,
        partitions: impl IntoIterator<Item = TopicPartition>,
    ) -> Verification {
        let mut verification = Verification { producer, ..Verification::default() };
        for id in partitions {
            match replicas.disk.replicas.get(&id) {
                Some(replica) if leads(replicas, id) => {
                    if !replica.producers.is_in_transaction(producer) {
                        verification.guards.push((id, last_marker(replicas, id, producer)));
                    }
                }
                _ => verification.not_led.push(id),
            }
        }
        verification
    }

    /// Starts to verify a produce request, if it is transactional and the release verifies transactions.
    pub(super) fn of(replicas: &ReplicaManager, request: &ProduceRequest) -> Option<Verification> {
        if request.transactional_id.is_none() || !replicas.settings.features.transactions_verified {
            return None;
        }
        let producer = request.batches.first()?.records.first()?.stamp.producer();
        Some(Verification::start(replicas, producer, request.batches.iter().map(|batch| batch.partition)))
    }

    /// The partitions to ask the coordinator about.
    pub(crate) fn partitions(&self) -> impl Iterator<Item = TopicPartition> + '_ {
        self.guards.iter().map(|&(id, _)| id)
    }

    /// Tells each guarded partition which batch is waiting (`maybeCreateVerificationStateEntry`).
    pub(crate) fn track_sequences(&self, replicas: &mut ReplicaManager, request: &ProduceRequest, now: Time) {
        for batch in &request.batches {
            if self.partitions().any(|id| id == batch.partition)
                && let Some(first) = batch.records.first()
                && let Some(replica) = replicas.disk.replicas.get_mut(&batch.partition)
            {
                replica.producers.on_verification(first.stamp, now);
            }
        }
    }

    /// Takes new guards before the coordinator is asked again.
    pub(crate) fn renew(&mut self, replicas: &ReplicaManager) {
        for (id, marker) in &mut self.guards {
            *marker = last_marker(replicas, *id, self.producer);
        }
    }

    /// Whether a marker has been written to one of the guarded partitions.
    pub(crate) fn is_outdated(&self, replicas: &ReplicaManager) -> bool {
        self.guards.iter().any(|&(id, marker)| last_marker(replicas, id, self.producer) != marker)
    }

    /// Rejects a batch that would be appended unverified. A follower and a fenced epoch are left to the append, which
    /// has its own errors for them.
    pub(super) fn check(&self, replicas: &ReplicaManager, id: TopicPartition) -> Result<(), ErrorCode> {
        let Some(replica) = replicas.disk.replicas.get(&id) else { return Ok(()) };
        if !leads(replicas, id) {
            return Ok(());
        }
        if self.not_led.contains(&id) {
            return Err(ErrorCode::NotLeaderOrFollower);
        }
        let known = replica.producers.producers().get(&self.producer.producer_id);
        let is_fenced = known.is_some_and(|known| known.epoch > self.producer.epoch);
        let is_verified = self.guards.contains(&(id, last_marker(replicas, id, self.producer)));
        if is_fenced || is_verified || replica.producers.is_in_transaction(self.producer) {
            Ok(())
        } else {
            Err(ErrorCode::InvalidTxnState)
        }
    }
}

fn leads(replicas: &ReplicaManager, id: TopicPartition) -> bool {
    replicas.partition(id).is_some_and(Partition::is_leader)
}

fn last_marker(
    replicas: &ReplicaManager,
    id: TopicPartition,
    producer: ProducerIdAndEpoch,
) -> Option<Offset> {
    let replica = replicas.disk.replicas.get(&id)?;
    replica.producers.transactions().last_marker(producer.producer_id).map(|marker| marker.offset)
}
