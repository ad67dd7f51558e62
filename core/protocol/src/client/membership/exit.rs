//! Consumer shutdown, either because the application closes it or because the coordinator returns a fatal error.
//!
//! Invariant: once the application has called `close`, it receives no more records, and the process exits within the
//! close timeout.
//! Source: `KafkaConsumer.close`, KIP-102, KAFKA-18645; `AbstractCoordinator.JoinGroupResponseHandler` and
//! `ConsumerHeartbeatRequestManager.handleSpecificExceptionInResponse` for the errors that `poll` throws.
//!
//! Left out: closing fetch sessions, which can add to the time.

use super::{Consumer, Membership, Phase};
use crate::config::Settings;
use crate::node::{Effect, Out};
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::ErrorCode;

/// How long `close` waits for the coordinator, unless `request.timeout.ms` is shorter (`DEFAULT_CLOSE_TIMEOUT_MS`).
const CLOSE_TIMEOUT: Span = Span::secs(30);

impl Consumer {
    /// Closes the consumer. A group member first commits and leaves over the following polls. Returns whether a poll is
    /// needed now.
    pub(in super::super) fn close(&mut self, out: &mut Out) -> bool {
        match &mut self.membership {
            Some(membership) if membership.phase != Phase::Unjoined || !membership.owned.is_empty() => {
                let begins = !membership.leaving;
                if begins {
                    membership.leaving = true;
                    membership.has_committed = false;
                }
                begins
            }
            _ => {
                out.stop();
                false
            }
        }
    }

    /// Whether the application has been told to close this group member.
    pub(in super::super) fn is_closing(&self) -> bool {
        self.membership.as_ref().is_some_and(Membership::is_leaving)
    }

    /// Ends a close that has timed out, or that has no coordinator and nothing to commit: only a commit is worth finding
    /// a coordinator for (`ConsumerCoordinator.commitOffsetsSync`, `AbstractCoordinator.maybeLeaveGroup`). The timeout
    /// starts at the first poll, because a busy application has not called `close` yet.
    pub(super) fn maybe_abandon_group(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> bool {
        let timeout = CLOSE_TIMEOUT.min(settings.request_timeout);
        let deadline = *membership.close_deadline.get_or_insert(now + timeout);
        let has_position = self.positions.values().any(|position| position.offset.is_some());
        let commits = (settings.enable_auto_commit && has_position) || !membership.manual.is_empty();
        let abandons = now >= deadline || (membership.coordinator.is_none() && !commits);
        if abandons {
            self.leave_done(membership, out);
        }
        abandons
    }

    /// The last step of closing.
    pub(super) fn leave_done(&mut self, membership: &mut Membership, out: &mut Out) {
        self.revoke(membership, |_| true, out);
        out.stop();
    }

    /// `poll` throws an exception that the application cannot recover from, and the process exits.
    pub(super) fn fail(&mut self, membership: &mut Membership, error: ErrorCode, out: &mut Out) {
        out.note(Note::ConsumerFailed { group: membership.group, error });
        self.revoke(membership, |_| true, out);
        out.effects.push(Effect::Exit { clean: false });
    }
}
