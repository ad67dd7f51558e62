//! Admin requests to a coordinator, and offset cleanup after topic deletion.
//!
//! Both requests require an empty group: an active group manages its own offsets.
//! Source: `GroupCoordinatorService.deleteGroups`, `GroupMetadataManager.validateDeleteGroup`,
//! `OffsetMetadataManager.commitOffset`, `onPartitionsDeleted`.
//!
//! Left out: the response does not wait for the write to commit.

use super::requests::append_error;
use super::{GroupCoordinator, Host};
use crate::group::record::{GroupRecord, Kind};
use crate::id::{CallId, Offset, Text, TopicPartition};
use crate::node::{CommandResult, Out};
use crate::note::Note;
use crate::time::Time;
use crate::wire::{ErrorCode, OffsetCommitRequest};
use alloc::vec::Vec;

impl GroupCoordinator {
    /// Handles `DeleteGroups`.
    pub(crate) fn on_delete(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        call: CallId,
        group: Text,
        out: &mut Out,
    ) {
        let done = self.delete(now, host, group, out);
        out.reply(call, done.map_or_else(CommandResult::Refused, |()| CommandResult::Done));
    }

    fn delete(&mut self, now: Time, host: &mut Host<'_>, name: Text, out: &mut Out) -> Result<(), ErrorCode> {
        let id = self.shard_of(host.image, name)?;
        let group = self.group(id, name).ok_or(ErrorCode::GroupIdNotFound)?;
        if !group.has_no_members() {
            return Err(ErrorCode::NonEmptyGroup);
        }
        let partitions = group.offsets.len() as u32;
        let records = Vec::from([GroupRecord::new(Kind::Deleted, 0).encode(name, self.me)]);
        host.replicas.append_as_leader(now, host.image, id, records, out).map_err(append_error)?;
        if let Some(shard) = self.shards.get_mut(&id) {
            shard.groups.remove(&name);
        }
        out.note(Note::GroupDeleted { group: name, partitions });
        Ok(())
    }

    /// Handles an `OffsetCommit` from a non-member.
    pub(crate) fn on_reset(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        call: CallId,
        (group, partition, offset): (Text, TopicPartition, Offset),
        out: &mut Out,
    ) {
        let done = self.reset(now, host, group, (partition, offset), out);
        out.reply(call, done.map_or_else(CommandResult::Refused, |()| CommandResult::Done));
    }

    fn reset(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        name: Text,
        (partition, offset): (TopicPartition, Offset),
        out: &mut Out,
    ) -> Result<(), ErrorCode> {
        let id = self.shard_of(host.image, name)?;
        if !host.image.partitions.contains_key(&partition) {
            return Err(ErrorCode::UnknownTopicOrPartition);
        }
        let Some(shard) = self.shards.get_mut(&id) else { return Err(ErrorCode::NotCoordinator) };
        let before = shard.groups.get(&name).cloned();
        let request = OffsetCommitRequest {
            group: name,
            offsets: Vec::from([(partition, offset)]),
            ..OffsetCommitRequest::default()
        };
        let taken = shard.groups.entry(name).or_default().commit(now, &request, host.image);
        let written = taken.and_then(|()| self.write(now, id, name, host, out).map_err(append_error));
        if let Err(error) = written {
            if let Some(shard) = self.shards.get_mut(&id) {
                match before {
                    Some(before) => shard.groups.insert(name, before),
                    None => shard.groups.remove(&name),
                };
            }
            return Err(error);
        }
        out.note(Note::OffsetsReset { group: name, partition, offset });
        Ok(())
    }

    /// Removes the committed offsets of deleted topics. A coordinator that is still loading its partition keeps them
    /// until they expire.
    pub(crate) fn forget_deleted(&mut self, now: Time, host: &mut Host<'_>, out: &mut Out) {
        let image = host.image;
        let mut touched = Vec::new();
        for (&id, shard) in self.shards.iter_mut().filter(|(_, shard)| shard.loading.is_none()) {
            for (&name, group) in &mut shard.groups {
                let gone: Vec<TopicPartition> =
                    group.offsets.keys().copied().filter(|at| image.is_deleted(at.topic)).collect();
                for &at in &gone {
                    group.forget(at);
                    group.ages.forget(at);
                }
                if !gone.is_empty() {
                    touched.push((id, name));
                }
            }
        }
        for (id, name) in touched {
            // If the write fails, the next one includes these changes.
            self.write(now, id, name, host, out).ok();
        }
    }
}
