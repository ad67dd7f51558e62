//! Lookups by time that wait for the object store, because their record is only in the remote tier.
//!
//! Invariant: each lookup is answered once, from the state at that time. All share the timer
//! [`Timer::RemoteLookup`].
//! Source: `RemoteLogManager.asyncOffsetRead`, `DelayedRemoteListOffsets` (KIP-1075).
//!
//! Left out: a lookup is one request to the store, although Kafka also downloads indexes; a timeout in the request;
//! before 4.0, a lookup blocks a request handler thread.

use crate::id::{CallId, Correlation, NodeId, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::{Out, Timer};
use crate::replication::offsets::reply_to_admin;
use crate::replication::{Partition, ReplicaManager};
use crate::time::{Span, Time, Timestamp};
use crate::wire::{ErrorCode, Fetcher, ListOffsetsRequest, Message, OffsetSpec};
use serde::Serialize;

/// `remote.list.offsets.request.timeout.ms`.
const LOOKUP_TIMEOUT: Span = Span::secs(30);

/// The recipient of a lookup's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(in crate::replication) enum Requester {
    Admin(CallId),
    Client(NodeId, Correlation),
}

/// A lookup that is waiting for the object store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct DelayedLookup {
    requester: Requester,
    request: ListOffsetsRequest,
    due: Time,
    /// Whether the store takes longer than the broker waits.
    times_out: bool,
}

impl ReplicaManager {
    /// Answers an admin's offset query, at once unless it needs the object store.
    pub(crate) fn on_admin_lookup(
        &mut self,
        now: Time,
        image: &Image,
        call: CallId,
        partition: TopicPartition,
        offset: OffsetSpec,
        out: &mut Out,
    ) {
        let request =
            ListOffsetsRequest { fetcher: Fetcher::Consumer, partition, current_leader_epoch: None, offset };
        if !self.maybe_delay_lookup(now, Requester::Admin(call), request, out) {
            self.tell_offset(image, call, (partition, offset), out);
        }
    }

    /// Delays the request if it needs the object store. Returns whether it does.
    pub(in crate::replication) fn maybe_delay_lookup(
        &mut self,
        now: Time,
        requester: Requester,
        request: ListOffsetsRequest,
        out: &mut Out,
    ) -> bool {
        let id = request.partition;
        let OffsetSpec::At(timestamp) = request.offset else { return false };
        let Some(replica) = self.disk.replicas.get(&id) else { return false };
        let is_leader = self.partitions.get(&id).is_some_and(Partition::is_leader);
        if !is_leader || self.first_remote_since(id, replica, timestamp).is_none() {
            return false;
        }
        let latency = self.store_condition().latency();
        let times_out = latency > LOOKUP_TIMEOUT && self.settings.features.remote_lookup_timeout;
        let due = now + if times_out { LOOKUP_TIMEOUT } else { latency };
        let index = self.remote.lookups.partition_point(|other| other.due <= due);
        self.remote.lookups.insert(index, DelayedLookup { requester, request, due, times_out });
        self.schedule_next_lookup(now, out);
        true
    }

    /// Answers the lookup that is due first.
    pub(in crate::replication) fn complete_lookup(&mut self, now: Time, image: &Image, out: &mut Out) {
        if self.remote.lookups.is_empty() {
            return;
        }
        let lookup = self.remote.lookups.remove(0);
        let mut response = self.list_offsets(image, lookup.request);
        if lookup.times_out {
            response.error = ErrorCode::RequestTimedOut;
            response.offset = Offset::default();
            response.timestamp = Timestamp::default();
        }
        match lookup.requester {
            Requester::Admin(call) => {
                let result = if response.error.is_none() { Ok(response) } else { Err(response.error) };
                reply_to_admin(call, response.partition, result, out);
            }
            Requester::Client(client, correlation) => {
                out.respond(client, correlation, Message::ListOffsetsResponse(response))
            }
        }
        self.schedule_next_lookup(now, out);
    }

    fn schedule_next_lookup(&self, now: Time, out: &mut Out) {
        if let Some(next) = self.remote.lookups.first() {
            out.arm(Timer::RemoteLookup, next.due.since(now));
        }
    }
}
