//! `OffsetDelete`: removes a group's committed offsets for topics that no member subscribes to (KIP-496).
//!
//! Invariant: each deletion is a tombstone in the group's log, which also cancels the partition's offsets in open
//! transactions. The response waits until it is committed.
//! Source: `OffsetMetadataManager.deleteOffsets`, `ClassicGroup.isSubscribedToTopic`,
//! `ConsumerGroup.isSubscribedToTopic`.
//!
//! Left out: `NON_EMPTY_GROUP` for a group whose protocol type is not `consumer`, because groups here have no protocol
//! type. During a rebalance, Kafka uses the subscriptions of the previous generation instead of the current members.

use super::groups::{Group, Members, Section};
use super::requests::append_error;
use super::{GroupCoordinator, Host};
use crate::group::Requester;
use crate::group::record::GroupRecord;
use crate::id::{Offset, TopicId, TopicPartition};
use crate::node::Out;
use crate::time::Time;
use crate::wire::{ErrorCode, GroupMessage, OffsetDeleteRequest, OffsetDeleteResponse};
use alloc::vec::Vec;

impl GroupCoordinator {
    /// Handles `OffsetDelete`. `id` is the partition that stores the group.
    pub(super) fn on_offset_delete(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        (id, asker): (TopicPartition, Requester),
        request: &OffsetDeleteRequest,
        out: &mut Out,
    ) {
        let (response, end) = match self.delete_offsets(now, host, id, request, out) {
            Ok((subscribed, end)) => (OffsetDeleteResponse { error: ErrorCode::None, subscribed }, end),
            Err(error) => (OffsetDeleteResponse { error, subscribed: Vec::new() }, None),
        };
        let mut inner = Out::default();
        asker.answer(GroupMessage::OffsetDeleteResponse(response), &mut inner);
        self.defer(now, id, end, inner, out);
    }

    /// Returns the partitions that were kept because of a subscription, and the end of the write, if there was one.
    fn delete_offsets(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        id: TopicPartition,
        request: &OffsetDeleteRequest,
        out: &mut Out,
    ) -> Result<(Vec<TopicPartition>, Option<Offset>), ErrorCode> {
        let name = request.group;
        let me = self.me;
        let group = self.shards.get_mut(&id).and_then(|shard| shard.groups.get_mut(&name));
        let group = group.ok_or(ErrorCode::GroupIdNotFound)?;
        let (subscribed, mut deleted): (Vec<_>, Vec<_>) =
            request.partitions.iter().partition(|at| group.is_subscribed(at.topic));
        deleted.retain(|at| group.offsets.contains_key(at) || group.is_unstable(&[*at]));
        if deleted.is_empty() {
            return Ok((subscribed, None));
        }
        let records = deleted.iter().map(|&at| GroupRecord::deleted_offset(at).encode(name, me)).collect();
        let end = host.replicas.append_as_leader(now, host.image, id, records, out).map_err(append_error)?;
        for at in deleted {
            group.apply(name, GroupRecord::deleted_offset(at));
            group.ages.forget(at);
            group.written.remove(&Section::Offset(at));
        }
        group.schedule_expiration(now, &self.settings);
        Ok((subscribed, Some(end)))
    }
}

impl Group {
    /// Whether a member subscribes to this topic. A classic group that has members but has not chosen a protocol yet
    /// counts as subscribed to every topic.
    fn is_subscribed(&self, topic: TopicId) -> bool {
        match &self.members {
            Members::Nobody => false,
            Members::Classic(group) => group.members.values().any(|member| {
                let subscription = group.protocol.and_then(|protocol| member.subscription(protocol));
                subscription.is_none_or(|subscription| subscription.topics.contains(&topic))
            }),
            Members::Consumer(group) => group.members.values().any(|member| member.topics.contains(&topic)),
        }
    }
}
