//! Fetching and committing a group member's offsets.
//!
//! Source: `ConsumerCoordinator.refreshCommittedOffsetsIfNeeded`, `maybeAutoCommitOffsetsAsync`,
//! `CommitRequestManager`.

use super::{Consumer, GroupRequest, Membership};
use crate::client::subscription::Position;
use crate::config::{GroupProtocol, Settings};
use crate::id::{Offset, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::short::ShortMap;
use crate::time::Time;
use crate::wire::{
    CommittedEpochs, ErrorCode, GroupMessage, OffsetCommitRequest, OffsetFetchRequest, OffsetFetchResponse,
};
use alloc::vec::Vec;

impl Consumer {
    /// Fetches committed offsets for partitions without a position, and commits every `auto.commit.interval.ms`.
    pub(super) fn poll_offsets(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        if now < membership.retry_at || membership.coordinator.is_none() {
            return;
        }
        let asks = membership.waits_for(|question| matches!(question, GroupRequest::Offsets(_)));
        let missing: Vec<TopicPartition> =
            membership.owned.iter().copied().filter(|at| !self.positions.contains_key(at)).collect();
        if !asks && !missing.is_empty() {
            let checked = settings.group_protocol == GroupProtocol::Consumer;
            let member = checked.then_some((membership.member, membership.epoch));
            let request = OffsetFetchRequest { group: membership.group, member, partitions: missing.clone() };
            let message = GroupMessage::OffsetFetchRequest(request);
            let within = settings.request_timeout;
            self.ask_group(membership, (GroupRequest::Offsets(missing), message), within, now, out);
        }
        let commits = membership.waits_for(|question| matches!(question, GroupRequest::Commit(_)));
        if settings.enable_auto_commit && !commits && now >= membership.commit_at {
            membership.commit_at = now + settings.auto_commit_interval;
            self.commit(membership, settings, now, out);
        }
    }

    /// Commits the positions that have changed since the last commit. Returns false if there are none.
    fn commit(&mut self, membership: &mut Membership, settings: &Settings, now: Time, out: &mut Out) -> bool {
        let read = |&at: &TopicPartition| {
            let offset = self.positions.get(&at)?.offset?;
            (membership.committed.get(&at) != Some(&offset)).then_some((at, offset))
        };
        let offsets: Vec<(TopicPartition, Offset)> = membership.owned.iter().filter_map(read).collect();
        if offsets.is_empty() {
            return false;
        }
        let epochs = if settings.commit_leader_epoch { self.epochs_of(&offsets) } else { ShortMap::new() };
        self.send_commit(membership, (offsets, epochs), settings, now, out);
        true
    }

    pub(super) fn send_commit(
        &mut self,
        membership: &mut Membership,
        (offsets, epochs): (Vec<(TopicPartition, Offset)>, CommittedEpochs),
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        let request = OffsetCommitRequest {
            group: membership.group,
            generation: Some(membership.epoch),
            member: membership.member,
            instance: self.spec.instance,
            epochs,
            offsets: offsets.clone(),
            metadata: Default::default(),
        };
        let message = GroupMessage::OffsetCommitRequest(request);
        let within = settings.request_timeout;
        self.ask_group(membership, (GroupRequest::Commit(offsets), message), within, now, out);
    }

    fn epochs_of(&self, offsets: &[(TopicPartition, Offset)]) -> CommittedEpochs {
        offsets.iter().filter_map(|&(at, _)| Some((at, self.positions.get(&at)?.offset_epoch?))).collect()
    }

    /// Commits before partitions are revoked. Returns whether there is a commit to wait for.
    pub(super) fn commit_before_revoking(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> bool {
        membership.has_committed = true;
        settings.enable_auto_commit && self.commit(membership, settings, now, out)
    }

    pub(super) fn on_committed(
        &mut self,
        membership: &mut Membership,
        offsets: Vec<(TopicPartition, Offset)>,
        error: ErrorCode,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        membership.complete_manual_commit(&offsets, error, out);
        match error {
            ErrorCode::None => {
                for (partition, offset) in offsets {
                    membership.committed.insert(partition, offset);
                    out.note(Note::OffsetCommitted { group: membership.group, partition, offset });
                }
            }
            // The next heartbeat response carries the new epoch.
            ErrorCode::StaleMemberEpoch => membership.heartbeat_at = now,
            error => self.on_group_error(membership, error, settings, now, out),
        }
    }

    pub(super) fn on_offsets(
        &mut self,
        membership: &mut Membership,
        fetched: OffsetFetchResponse,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        if fetched.error == ErrorCode::StaleMemberEpoch {
            membership.heartbeat_at = now;
            return membership.back_off(settings, now, out);
        }
        if !fetched.error.is_none() {
            return self.on_group_error(membership, fetched.error, settings, now, out);
        }
        for (partition, offset) in fetched.offsets {
            if !membership.owned.contains(&partition) || self.positions.contains_key(&partition) {
                continue;
            }
            let mut position = Position::default();
            match offset {
                Some(offset) => {
                    membership.committed.insert(partition, offset);
                    position.seek(offset, fetched.epochs.get(&partition).copied());
                    position.resumed_without_epoch = position.offset_epoch.is_none();
                    if let Some(epoch) = position.offset_epoch {
                        self.network.metadata.require_epoch(partition, epoch, out);
                    }
                    // An offset committed with a leader epoch is validated with the leader first (`seekUnvalidated`).
                    match self.network.metadata.partitions.get(&partition) {
                        Some(&leader) if position.offset_epoch.is_some() => {
                            position.maybe_validate(leader, settings.features.consumer_detects_truncation);
                        }
                        leader => position.current_leader = leader.copied(),
                    }
                }
                None => {
                    membership.committed.remove(&partition);
                    position = Consumer::first_position(partition, settings.first_offset_reset(true), out);
                }
            }
            self.positions.insert(partition, position);
        }
    }
}
