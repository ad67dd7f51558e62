//! Validation of offset commits and fetches.
//!
//! Source: `ClassicGroup.validateOffsetCommit`, `ConsumerGroup.validateOffsetCommit`, `validateOffsetFetch`; KIP-848.
//!
//! See [`super::offset_expiration`] for expiration and [`super::coordinator`] for transactional offsets.

use super::classic::{ClassicGroup, State};
use super::consumer::ConsumerGroup;
use crate::id::{Offset, TopicPartition};
use crate::wire::{ErrorCode, OffsetCommitRequest, OffsetFetchRequest};
use alloc::collections::BTreeMap;

/// A group's committed offsets: the next offset to read from each partition.
pub type Offsets = BTreeMap<TopicPartition, Offset>;

impl ClassicGroup {
    /// Validates a commit. Commits are allowed while the group prepares a rebalance, because members commit before
    /// revoking their partitions.
    ///
    /// # Errors
    /// `UNKNOWN_MEMBER_ID`, `FENCED_INSTANCE_ID`, `ILLEGAL_GENERATION`, `REBALANCE_IN_PROGRESS`.
    pub fn check_commit(&self, request: &OffsetCommitRequest) -> Result<(), ErrorCode> {
        let Some(generation) = request.generation else {
            // A client that uses manual assignment may commit only if the group is empty.
            let alone = self.state == State::Empty && request.member.is_empty();
            return if alone { Ok(()) } else { Err(ErrorCode::UnknownMemberId) };
        };
        self.check_member(request.member, request.instance)?;
        if generation != self.generation {
            return Err(ErrorCode::IllegalGeneration);
        }
        match self.state {
            State::CompletingRebalance => Err(ErrorCode::RebalanceInProgress),
            State::Empty | State::PreparingRebalance(_) | State::Stable => Ok(()),
        }
    }
}

impl ConsumerGroup {
    /// Validates a commit. The member must send its current epoch.
    ///
    /// # Errors
    /// `UNKNOWN_MEMBER_ID`, `STALE_MEMBER_EPOCH`.
    pub fn check_commit(&self, request: &OffsetCommitRequest) -> Result<(), ErrorCode> {
        match request.generation {
            None if self.members.is_empty() => Ok(()),
            None => Err(ErrorCode::UnknownMemberId),
            Some(epoch) => self.check_epoch(request.member, epoch),
        }
    }

    /// Validates an offset fetch.
    ///
    /// # Errors
    /// `UNKNOWN_MEMBER_ID`, `STALE_MEMBER_EPOCH`.
    pub(crate) fn check_fetch(&self, request: &OffsetFetchRequest) -> Result<(), ErrorCode> {
        match request.member {
            None => Ok(()),
            Some((member, epoch)) => self.check_epoch(member, epoch),
        }
    }

    fn check_epoch(&self, member: crate::id::Text, epoch: u32) -> Result<(), ErrorCode> {
        match self.members.get(&member) {
            None => Err(ErrorCode::UnknownMemberId),
            Some(known) if known.away || known.epoch != epoch => Err(ErrorCode::StaleMemberEpoch),
            Some(_) => Ok(()),
        }
    }
}
