//! Collects the requests that one event produces for each broker and sends them when the event ends.
//!
//! Invariants: a broker receives its leadership changes before the metadata it serves to clients. A broker that is no
//! longer live receives nothing.
//! Source: `AbstractControllerBrokerRequestBatch`.
//!
//! `full` marks a request that lists all of the recipient's partitions, which happens after a broker or a controller
//! starts. Real ZooKeeper-mode controllers send the same request without the flag.

use super::context::ControllerContext;
use crate::id::{LeaderEpoch, NodeId, Text, TopicId, TopicPartition};
use crate::short::{ShortMap, ShortSet};
use crate::switches::Features;
use crate::wire::{
    ControlMessage, ControllerStamp, LeaderAndIsrRequest, PartitionInfo, StopReplicaRequest,
    UpdateMetadataRequest,
};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem;
use serde::Serialize;

/// The pending LeaderAndIsr, StopReplica and UpdateMetadata requests, by broker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct ControllerBrokerRequestBatch {
    leader_and_isr: ShortMap<NodeId, ShortMap<TopicPartition, PartitionInfo>>,
    stop_replica: ShortMap<NodeId, ShortMap<TopicPartition, (Option<LeaderEpoch>, bool)>>,
    update_brokers: ShortSet<NodeId>,
    update_partitions: ShortMap<TopicPartition, PartitionInfo>,
    full: bool,
    deleted: ShortSet<TopicPartition>,
}

impl ControllerBrokerRequestBatch {
    /// Queues a LeaderAndIsr entry for `brokers` and a metadata update for all brokers.
    pub(crate) fn add_leader_and_isr(
        &mut self,
        context: &ControllerContext,
        brokers: impl IntoIterator<Item = NodeId>,
        partition: TopicPartition,
        is_new: bool,
    ) {
        let Some(info) = context.info(partition) else { return };
        for broker in brokers {
            let of_broker = self.leader_and_isr.entry(broker).or_default();
            let already_new = of_broker.get(&partition).is_some_and(|known| known.is_new);
            of_broker.insert(partition, PartitionInfo { is_new: is_new || already_new, ..info });
        }
        self.add_update_metadata(context, context.live_or_shutting_down(), [partition]);
    }

    /// Queues a StopReplica entry for a broker.
    pub(crate) fn add_stop_replica(
        &mut self,
        context: &ControllerContext,
        broker: NodeId,
        partition: TopicPartition,
        deletes: bool,
    ) {
        let epoch = context.info(partition).map(|info| info.state.leader_epoch);
        let of_broker = self.stop_replica.entry(broker).or_default();
        let already = of_broker.get(&partition).is_some_and(|&(_, deletes)| deletes);
        of_broker.insert(partition, (epoch, deletes || already));
    }

    /// Queues an UpdateMetadata request for `brokers`, with these partitions and the live brokers.
    pub(crate) fn add_update_metadata(
        &mut self,
        context: &ControllerContext,
        brokers: impl IntoIterator<Item = NodeId>,
        partitions: impl IntoIterator<Item = TopicPartition>,
    ) {
        self.update_brokers.extend(brokers);
        let known = partitions.into_iter().filter_map(|id| context.info(id).map(|info| (id, info)));
        self.update_partitions.extend(known);
    }

    /// Queues an UpdateMetadata request for `brokers` that marks these partitions as deleted.
    pub(crate) fn add_deleted(
        &mut self,
        brokers: impl IntoIterator<Item = NodeId>,
        partitions: impl IntoIterator<Item = TopicPartition>,
    ) {
        self.update_brokers.extend(brokers);
        self.deleted.extend(partitions);
    }

    /// Marks the pending requests as listing all of their recipients' partitions.
    pub(crate) const fn set_full(&mut self) {
        self.full = true;
    }

    /// Drains the batch and returns the requests in the order each broker receives them.
    pub(crate) fn take(
        &mut self,
        me: NodeId,
        context: &ControllerContext,
        features: &Features,
    ) -> Vec<(NodeId, ControlMessage)> {
        let batch = mem::take(self);
        let stamp = |broker: NodeId| {
            let epoch = context.live_brokers.get(&broker)?.epoch;
            let broker_epoch = features.broker_epoch_in_requests.then_some(epoch);
            Some(ControllerStamp { controller: me, controller_epoch: context.epoch, broker_epoch })
        };
        let mut requests = Vec::new();
        for (broker, partitions) in batch.leader_and_isr {
            let Some(stamp) = stamp(broker) else { continue };
            let partitions = partitions.into_values().collect();
            let request = LeaderAndIsrRequest { stamp, full: batch.full, partitions };
            requests.push((broker, ControlMessage::LeaderAndIsrRequest(request)));
        }
        let partitions: Arc<Vec<PartitionInfo>> = Arc::new(batch.update_partitions.into_values().collect());
        let topics = topics_of(context, &partitions);
        let live_brokers: Vec<_> =
            context.live_brokers.iter().map(|(&id, broker)| (id, broker.rack, broker.epoch)).collect();
        for broker in batch.update_brokers {
            let Some(stamp) = stamp(broker) else { continue };
            requests.push((
                broker,
                ControlMessage::UpdateMetadataRequest(UpdateMetadataRequest {
                    stamp,
                    partitions: partitions.clone(),
                    deleted: batch.deleted.iter().copied().collect(),
                    topics: topics.clone(),
                    live_brokers: live_brokers.clone(),
                }),
            ));
        }
        for (broker, partitions) in batch.stop_replica {
            let Some(stamp) = stamp(broker) else { continue };
            let epoch_of =
                |epoch: Option<LeaderEpoch>| if features.stop_replica_epoch { epoch } else { None };
            let partitions =
                partitions.into_iter().map(|(id, (epoch, deletes))| (id, epoch_of(epoch), deletes)).collect();
            let request = StopReplicaRequest { stamp, partitions };
            requests.push((broker, ControlMessage::StopReplicaRequest(request)));
        }
        requests
    }
}

/// The topic names for `partitions`, which must be sorted.
fn topics_of(context: &ControllerContext, partitions: &[PartitionInfo]) -> Vec<(TopicId, Text)> {
    let mut topics: Vec<TopicId> = partitions.iter().map(|info| info.partition.topic).collect();
    topics.dedup();
    topics.into_iter().filter_map(|id| context.topics.get(&id).map(|&name| (id, name))).collect()
}
