//! An application that is busy processing records and does not poll, while heartbeats continue.
//!
//! Invariant: a consumer that does not poll for `max.poll.interval.ms` leaves the group, and rejoins on its next poll.
//! A static member only stops sending heartbeats, and keeps its partitions until its session expires (KAFKA-8636).
//! Source: `AbstractCoordinator.HeartbeatThread`, `AbstractHeartbeatRequestManager.pollTimer`, KIP-62.
//!
//! Records that arrive in the meantime count as consumed, unless the consumer has a [pace](crate::client::pace).

use super::{Consumer, GroupRequest, Membership, Phase};
use crate::config::{GroupProtocol, Settings};
use crate::id::{CallId, Text};
use crate::node::{CommandResult, Out, Timer};
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::{ConsumerGroupHeartbeatRequest, GroupMessage, LeaveGroupRequest, MemberEpoch, Message};
use core::mem;
use serde::Serialize;

/// A period in which the application processes records without polling.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Work {
    /// The end of the period; zero while the application is polling.
    pub until: Time,
    /// When the application last polled.
    pub since: Time,
    /// Whether the consumer has left the group because of the delay.
    left: bool,
}

impl Work {
    /// Starts a period of this length.
    pub(in super::super) fn begin(&mut self, takes: Span, now: Time) {
        *self = Work { until: now + takes, since: now, left: false };
    }
}

impl Consumer {
    /// Stops the application from polling for `takes`.
    pub(in super::super) fn begin_work(&mut self, call: CallId, takes: Span, now: Time, out: &mut Out) {
        self.work.begin(takes, now);
        out.note(Note::ApplicationBusy { takes });
        out.reply(call, CommandResult::Done);
    }

    /// Whether the application is busy, in which case only heartbeats are sent.
    pub(in super::super) fn is_busy(&mut self, settings: &Settings, now: Time, out: &mut Out) -> bool {
        if now >= self.work.until {
            let work = mem::take(&mut self.work);
            if work.left
                && let Some(mut membership) = self.membership.take()
            {
                self.prepare_rejoin(&mut membership, settings, out);
                self.membership = Some(membership);
            }
            return false;
        }
        let gives_up = self.work.since + settings.max_poll_interval;
        let mut next = self.work.until;
        if !self.work.left
            && let Some(mut membership) = self.membership.take()
        {
            if now >= gives_up {
                self.leave_on_poll_timeout(&mut membership, settings, now, out);
            } else {
                self.maybe_heartbeat(&mut membership, settings, now, out);
                // A paced consumer is nearly always busy, so it checks an overdue heartbeat less often.
                let again = now + Span::millis(if self.is_paced() { 250 } else { 1 });
                next = next.min(gives_up).min(membership.heartbeat_at.max(again));
            }
            self.membership = Some(membership);
        }
        self.network.arm(settings, now, out);
        self.network.alarms.set(Timer::ConsumerPoll, Some(next), now, out);
        true
    }

    /// Sends a heartbeat if one is due. Heartbeats continue during a rebalance, while the coordinator waits for the
    /// next poll.
    fn maybe_heartbeat(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        let joined = membership.epoch > 0 && !matches!(membership.phase, Phase::Joining | Phase::Syncing);
        let in_flight = membership.waits_for(|question| *question == GroupRequest::Heartbeat);
        let reachable =
            membership.coordinator.is_some_and(|node| self.network.ready(node, settings, now, out));
        if !joined || in_flight || !reachable || now < membership.heartbeat_at {
            return;
        }
        match settings.group_protocol {
            GroupProtocol::Classic => self.send_classic_heartbeat(membership, settings, now, out),
            GroupProtocol::Consumer => {
                let epoch = MemberEpoch::At(membership.epoch);
                self.send_heartbeat(membership, epoch, settings, now, out);
            }
        }
    }

    /// Leaves the group without waiting for a response.
    fn leave_on_poll_timeout(
        &mut self,
        membership: &mut Membership,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) {
        self.work.left = true;
        let group = membership.group;
        let member = membership.member;
        let instance = self.spec.instance;
        let interval = settings.max_poll_interval;
        out.note(match instance {
            Some(instance) => Note::StaticPollTimedOut { group, instance, interval },
            None => Note::PollTimedOut { group, interval },
        });
        let Some(coordinator) = membership.coordinator else { return };
        let message = match settings.group_protocol {
            GroupProtocol::Classic if instance.is_some() => return,
            GroupProtocol::Classic => {
                GroupMessage::LeaveGroupRequest(LeaveGroupRequest { group, member, instance: None })
            }
            GroupProtocol::Consumer => {
                GroupMessage::ConsumerGroupHeartbeatRequest(ConsumerGroupHeartbeatRequest {
                    group,
                    member,
                    epoch: self.leave_epoch(),
                    instance,
                    rebalance_timeout: None,
                    topics: None,
                    assignor: None,
                    owned: None,
                })
            }
        };
        let within = settings.request_timeout;
        self.network.send_within(coordinator, Message::Group(message.into()), within, now, out);
    }

    /// Drops the assignment so that the next poll rejoins the group.
    fn prepare_rejoin(&mut self, membership: &mut Membership, settings: &Settings, out: &mut Out) {
        membership.in_flight.retain(|(_, question)| *question == GroupRequest::Find);
        if settings.group_protocol == GroupProtocol::Classic {
            membership.member = Text::EMPTY;
        }
        self.lose_membership(membership, out);
    }
}
