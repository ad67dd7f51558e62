//! Consumer shutdown, either because the application closes it or because the coordinator returns a fatal error.
//!
//! Source: `KafkaConsumer.close`; `AbstractCoordinator.JoinGroupResponseHandler` and
//! `ConsumerHeartbeatRequestManager.handleSpecificExceptionInResponse` for the errors that `poll` throws.

use super::{Consumer, Membership, Phase};
use crate::node::{Effect, Out};
use crate::note::Note;
use crate::wire::ErrorCode;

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
