//! An application that commits an explicit offset with `commitSync(offsets)`.
//!
//! The coordinator checks the member and its generation, but not the offset or who owns the partition. The consumer's
//! position does not move, so with `enable.auto.commit` the next automatic commit overwrites the offset.
//!
//! Source: `ConsumerCoordinator.commitOffsetsSync`, `sendOffsetCommitRequest`, `CommitRequestManager.commitSync`.
//!
//! Left out: blocking; the application keeps polling while it waits for the response.

use super::{Consumer, GroupRequest, Membership, Phase};
use crate::config::Settings;
use crate::id::{CallId, Offset, TopicPartition};
use crate::node::{CommandResult, Out};
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::{CommittedEpochs, ErrorCode};
use alloc::vec::Vec;
use serde::Serialize;

/// `default.api.timeout.ms`.
const API_TIMEOUT: Span = Span::secs(60);

/// A commit that has neither succeeded nor failed yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) struct ManualCommit {
    call: CallId,
    offset: (TopicPartition, Offset),
    pub(super) deadline: Time,
}

impl Membership {
    pub(super) fn expire_manual_commits(&mut self, now: Time, out: &mut Out) {
        for commit in self.manual.extract_if(.., |commit| commit.deadline <= now) {
            out.reply(commit.call, CommandResult::Refused(ErrorCode::RequestTimedOut));
        }
    }

    /// Completes the oldest manual commit if this response is for its offset, unless the error is retriable.
    pub(super) fn complete_manual_commit(
        &mut self,
        offsets: &[(TopicPartition, Offset)],
        error: ErrorCode,
        out: &mut Out,
    ) {
        let outcome = match error {
            ErrorCode::None => CommandResult::Done,
            ErrorCode::NotCoordinator
            | ErrorCode::CoordinatorNotAvailable
            | ErrorCode::CoordinatorLoadInProgress
            | ErrorCode::RequestTimedOut => return,
            error => CommandResult::Refused(error),
        };
        if self.manual.first().is_some_and(|commit| offsets == [commit.offset]) {
            out.reply(self.manual.remove(0).call, outcome);
        }
    }
}

impl Consumer {
    /// Queues a commit for the application. A consumer without a group rejects it.
    pub(in super::super) fn begin_manual_commit(
        &mut self,
        call: CallId,
        (partition, offset): (TopicPartition, Offset),
        now: Time,
        out: &mut Out,
    ) {
        let Some(membership) = &mut self.membership else {
            return out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest));
        };
        out.note(Note::ManualCommitRequested { group: membership.group, partition, offset });
        membership.manual.push(ManualCommit {
            call,
            offset: (partition, offset),
            deadline: now + API_TIMEOUT,
        });
    }

    /// Sends the oldest manual commit when no other commit is in flight. Commits fail while the member is joining.
    pub(super) fn poll_manual_commits(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        let Some(commit) = membership.manual.first().copied() else { return };
        if membership.waits_for(|question| matches!(question, GroupRequest::Commit(_))) {
            return;
        }
        if membership.phase == Phase::Stable {
            return self.send_commit(
                membership,
                (Vec::from([commit.offset]), CommittedEpochs::new()),
                settings,
                now,
                out,
            );
        }
        for commit in membership.manual.drain(..) {
            out.reply(commit.call, CommandResult::Refused(ErrorCode::RebalanceInProgress));
        }
    }
}
