//! Sends transaction markers to the partition leaders that must write them.
//!
//! Invariants: no marker is sent before the decision commits; a transaction is complete once each of its partitions has
//! a committed control record. Markers are sent again if a leader changes or does not respond.
//! Source: `TransactionMarkerChannelManager`, `TransactionMarkerRequestCompletionHandler`.

use super::coordinator::{Host, OnCommit, RETRY_BACKOFF, TransactionCoordinator};
use crate::group::Requester;
use crate::id::{Correlation, LeaderEpoch, NodeId, Text, TopicPartition};
use crate::node::Out;
use crate::short::ShortMap;
use crate::time::{Span, Time};
use crate::wire::{ErrorCode, Message, TransactionMessage, WriteTxnMarkersRequest};
use alloc::vec::Vec;
use serde::Serialize;

/// `request.timeout.ms` of a broker.
pub(super) const REQUEST_TIMEOUT: Span = Span::secs(30);

/// An outstanding marker request to a leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct MarkersInFlight {
    leader: NodeId,
    correlation: Correlation,
    /// When the request times out.
    pub(super) deadline: Time,
    /// The partition that stores the transactional id.
    pub(super) shard: TopicPartition,
    id: Text,
    partitions: Vec<TopicPartition>,
}

impl TransactionCoordinator {
    /// Sends pending markers, and completes the transactions whose markers are all written.
    pub(super) fn send_markers(&mut self, now: Time, host: &mut Host<'_>, out: &mut Out) {
        let mut decided: Vec<(TopicPartition, LeaderEpoch, Text)> = Vec::new();
        for (&shard, found) in &self.shards {
            let is_due = |id: &&Text| {
                found.transactions.get(*id).is_some_and(|transaction| {
                    transaction.pending.is_none()
                        && transaction.metadata.state.decision().is_some()
                        && transaction.not_before <= now
                })
            };
            decided.extend(found.transactions.keys().filter(is_due).map(|&id| (shard, found.epoch, id)));
        }
        for (shard, epoch, id) in decided {
            self.send_markers_for(now, host, (shard, epoch, id), out);
        }
    }

    fn send_markers_for(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        (shard, coordinator_epoch, id): (TopicPartition, LeaderEpoch, Text),
        out: &mut Out,
    ) {
        let asked: Vec<TopicPartition> = self
            .in_flight
            .iter()
            .filter(|request| request.id == id)
            .flat_map(|request| &request.partitions)
            .copied()
            .collect();
        let Some(transaction) = self.transaction(shard, id) else { return };
        let Some(commit) = transaction.metadata.state.decision() else { return };
        let producer = transaction.metadata.producer;
        let same_epoch = transaction.metadata.same_epoch;
        let mut by_leader: ShortMap<NodeId, Vec<TopicPartition>> = ShortMap::new();
        let mut gone = Vec::new();
        for &partition in transaction.unmarked.iter().filter(|partition| !asked.contains(partition)) {
            match host.image.partitions.get(&partition) {
                // The topic was deleted, so no marker is needed.
                None => gone.push(partition),
                Some(found) => match found.leader {
                    Some(leader) => by_leader.entry(leader).or_default().push(partition),
                    None => transaction.not_before = now + RETRY_BACKOFF,
                },
            }
        }
        for partition in &gone {
            transaction.unmarked.remove(partition);
        }
        if transaction.unmarked.is_empty() {
            let next = transaction.metadata.completed();
            if self.write(host, (now, shard, id), next, OnCommit::Nothing, out).is_err()
                && let Some(transaction) = self.transaction(shard, id)
            {
                transaction.not_before = now + RETRY_BACKOFF;
            }
            return;
        }
        for (leader, partitions) in by_leader {
            let correlation = self.take_correlation(now);
            let request = WriteTxnMarkersRequest {
                producer,
                commit,
                coordinator_epoch,
                partitions: partitions.clone(),
                same_epoch,
            };
            let message = TransactionMessage::WriteTxnMarkersRequest(request);
            out.send(leader, correlation, Message::Transaction(message.into()));
            let deadline = now + REQUEST_TIMEOUT;
            self.in_flight.push(MarkersInFlight { leader, correlation, deadline, shard, id, partitions });
        }
    }

    /// Handles a leader's response to a marker request.
    pub(super) fn on_markers_written(
        &mut self,
        now: Time,
        from: Requester,
        answers: &[(TopicPartition, ErrorCode)],
    ) {
        let is_it = |markers: &MarkersInFlight| {
            (markers.leader, markers.correlation) == (from.node, from.correlation)
        };
        let Some(place) = self.in_flight.iter().position(is_it) else { return };
        let MarkersInFlight { shard, id, .. } = self.in_flight.remove(place);
        let Some(transaction) = self.transaction(shard, id) else { return };
        for (partition, error) in answers {
            match error {
                ErrorCode::None => {
                    transaction.unmarked.remove(partition);
                }
                // Another coordinator has taken over or already ended the transaction, so stop retrying.
                ErrorCode::InvalidProducerEpoch | ErrorCode::TransactionCoordinatorFenced => {
                    transaction.not_before = Time(u64::MAX);
                }
                _ => transaction.not_before = transaction.not_before.max(now + RETRY_BACKOFF),
            }
        }
    }

    /// Handles a broken connection to `node`. Requests in both directions fail and are retried.
    pub(crate) fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        self.fail_requests(now, |asked| asked.leader == node);
        self.fail_verifications(node, out);
    }

    pub(super) fn expire_marker_requests(&mut self, now: Time) {
        self.fail_requests(now, |asked| asked.deadline <= now);
    }

    fn fail_requests(&mut self, now: Time, fails: impl Fn(&MarkersInFlight) -> bool) {
        let failed: Vec<MarkersInFlight> = self.in_flight.extract_if(.., |asked| fails(asked)).collect();
        for MarkersInFlight { shard, id, .. } in failed {
            if let Some(transaction) = self.transaction(shard, id) {
                transaction.not_before = transaction.not_before.max(now + RETRY_BACKOFF);
            }
        }
    }
}
