//! Transactional offset commits, which take effect when the transaction marker reaches the group's log (KIP-447).
//!
//! Invariants: a commit from an older generation is rejected, so a member cannot commit for partitions it has lost; the
//! group's offsets cannot be fetched until the transaction ends.
//! Source: `GroupCoordinatorService.commitTransactionalOffsets`, `OffsetMetadataManager.commitTransactionalOffset`,
//! `replayEndTransactionMarker`, `hasPendingTransactionalOffsets`.
//!
//! Left out: every offset fetch waits for the transaction to end (`RequireStable`), even from a read-uncommitted
//! consumer.

use super::groups::{Group, Section};
use super::requests::append_error;
use super::{GroupCoordinator, Host};
use crate::group::Requester;
use crate::group::record::{GroupRecord, Kind};
use crate::id::{Text, TopicPartition};
use crate::node::Out;
use crate::record::{Record, RecordAttributes};
use crate::replication::ReplicaManager;
use crate::sequence::{BatchHeader, ProducerId, Sequence};
use crate::time::Time;
use crate::wire::{ErrorCode, GroupMessage, TxnOffsetCommitRequest};
use alloc::vec::Vec;
use core::mem;

impl GroupCoordinator {
    /// Handles `TxnOffsetCommit`. `id` is the partition that stores the group.
    pub(super) fn on_transactional_commit(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        (id, asker): (TopicPartition, Requester),
        request: &TxnOffsetCommitRequest,
        out: &mut Out,
    ) {
        let mut inner = Out { dice: mem::take(&mut out.dice), ..Out::default() };
        let written = self.append_offsets(now, host, id, request, out);
        let error = written.err().unwrap_or(ErrorCode::None);
        asker.answer(GroupMessage::TxnOffsetCommitResponse(error), &mut inner);
        out.dice = mem::take(&mut inner.dice);
        self.defer(now, id, written.ok(), inner, out);
    }

    fn append_offsets(
        &mut self,
        now: Time,
        host: &mut Host<'_>,
        id: TopicPartition,
        request: &TxnOffsetCommitRequest,
        out: &mut Out,
    ) -> Result<crate::id::Offset, ErrorCode> {
        let TxnOffsetCommitRequest { commit, producer, .. } = request;
        let name = commit.group;
        let me = self.me;
        let Some(shard) = self.shards.get_mut(&id) else { return Err(ErrorCode::NotCoordinator) };
        match shard.groups.get(&name) {
            // Before KIP-447, a producer did not say on behalf of which member it commits.
            _ if commit.generation.is_none() && commit.member.is_empty() && commit.instance.is_none() => {}
            Some(group) => group.check_commit(commit)?,
            None => Group::default().check_commit(commit)?,
        }
        let facts: Vec<GroupRecord> = commit
            .offsets
            .iter()
            .flat_map(|&entry| GroupRecord::commit(entry, &commit.epochs, &commit.metadata))
            .collect();
        let stamp = BatchHeader::of(*producer, Sequence::NONE, 0);
        let record = |fact: &GroupRecord| Record {
            stamp,
            marks: RecordAttributes::TRANSACTIONAL,
            ..fact.encode(name, me)
        };
        let records = facts.iter().map(record).collect();
        let end = host.replicas.append_as_leader(now, host.image, id, records, out).map_err(append_error)?;
        if let Some(shard) = self.shards.get_mut(&id) {
            let group = shard.groups.entry(name).or_default();
            group.transactional.entry(producer.producer_id).or_default().extend(facts);
        }
        Ok(end)
    }

    /// Called after a transaction coordinator has had markers written to these partitions.
    pub(crate) fn on_transaction_ended(
        &mut self,
        now: Time,
        replicas: &ReplicaManager,
        partitions: &[TopicPartition],
        (producer, commit): (ProducerId, bool),
    ) {
        for id in partitions {
            let Some(shard) = self.shards.get_mut(id).filter(|shard| shard.loading.is_none()) else {
                continue;
            };
            let replica = replicas.disk.replicas.get(id);
            if replica.is_some_and(|replica| !replica.producers.transactions().open().contains_key(&producer))
            {
                shard
                    .groups
                    .iter_mut()
                    .for_each(|(&name, group)| group.end_transaction(now, name, producer, commit));
            }
        }
    }
}

impl Group {
    /// Applies this producer's pending offsets on commit, or discards them on abort.
    pub(super) fn end_transaction(&mut self, now: Time, name: Text, producer: ProducerId, commit: bool) {
        let Some(facts) = self.transactional.remove(&producer) else { return };
        if !commit {
            return;
        }
        for fact in facts {
            self.apply(name, fact);
            if let Kind::Offset(at) = fact.kind {
                self.ages.commit(now, at);
                self.written.insert(Section::Offset(at), Vec::from([fact]));
            } else if let Some(at) = fact.kind.offset_partition() {
                self.written.entry(Section::Offset(at)).or_default().push(fact);
            }
        }
    }

    /// Whether an open transaction has a pending offset for any of these partitions.
    pub(super) fn is_unstable(&self, partitions: &[TopicPartition]) -> bool {
        let mut facts = self.transactional.values().flatten();
        facts.any(|fact| matches!(fact.kind, Kind::Offset(at) if partitions.contains(&at)))
    }
}
