//! Finds out when the timer of a wait really runs out, by playing a copy of the cluster ahead.
//!
//! A countdown alone cannot tell: Kafka checks some timers only periodically, and a message can still reset others.

use kraftscope_core::beats::{Beat, Countdown, Timeout};
use kraftscope_core::explain::partition_of;
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::member_node;
use serde::{Deserialize, Serialize};
use std::task::Poll;

/// A timeout that changes leadership, the ISR or membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Expiry {
    /// A voter gives up on its leader. The timers of one election count as one.
    Election,
    /// The quorum's leader resigns.
    Resignation,
    /// This broker's session ends.
    Session(NodeId),
    /// This follower leaves the ISR.
    Lag(NodeId),
    /// This consumer leaves its group.
    Membership(NodeId),
}

/// A timeout that will happen unless the user acts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deadline {
    /// What it changes.
    pub expiry: Expiry,
    /// Its timer.
    pub countdown: Countdown,
    /// When it takes effect.
    pub time: Time,
}

/// A search for the deadline of a wait, which can be spread over several frames.
#[derive(Debug)]
pub(super) struct DeadlineSearch {
    /// Its time is the latest at which it can take effect.
    latest: Deadline,
    partition: Option<TopicPartition>,
    replay: Replay,
}

impl Expiry {
    const fn of(countdown: Countdown) -> Option<Expiry> {
        let node = countdown.node;
        Some(match countdown.timeout {
            Timeout::QuorumFetch | Timeout::Election | Timeout::RaftElection => Expiry::Election,
            Timeout::CheckQuorum => Expiry::Resignation,
            Timeout::BrokerSession | Timeout::ZooKeeperSession => Expiry::Session(node),
            Timeout::ReplicaLag => Expiry::Lag(node),
            Timeout::MemberSession | Timeout::ConsumerSession | Timeout::Poll => Expiry::Membership(node),
            _ => return None,
        })
    }

    /// The name used in text keys.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Expiry::Election => "election",
            Expiry::Resignation => "resignation",
            Expiry::Session(_) => "session",
            Expiry::Lag(_) => "lag",
            Expiry::Membership(_) => "membership",
        }
    }
}

impl DeadlineSearch {
    /// `None` unless this beat, which starts at the cursor, waits for an [`Expiry`].
    pub(super) fn new(history: &History, beat: &Beat) -> Option<DeadlineSearch> {
        let countdown = beat.countdown?;
        // A session decides nothing about a Raft group's leader.
        if countdown.timeout == Timeout::BrokerSession && beat.subject.is_raft_group(history.genesis().mode) {
            return None;
        }
        // Kafka detects some expiries late, by up to half the timeout.
        let time = beat.to.time.max(countdown.due()) + Span(countdown.limit.0 / 2);
        Some(DeadlineSearch {
            latest: Deadline { expiry: Expiry::of(countdown)?, countdown, time },
            partition: beat.subject.partition(),
            replay: Replay::new(history.sim().clone()),
        })
    }

    /// Examines up to `events` more events.
    pub(super) fn advance(&mut self, history: &History, events: u64) -> Poll<Option<Deadline>> {
        for _ in 0..events {
            if !self.replay.advance_or_simulate(history) || self.replay.step().time > self.latest.time {
                return Poll::Ready(None);
            }
            let step = self.replay.step();
            if step.notes.iter().any(|note| self.is_effect(step.node, note)) {
                return Poll::Ready(Some(Deadline { time: step.time, ..self.latest }));
            }
        }
        Poll::Pending
    }

    fn is_effect(&self, at: Option<NodeId>, note: &Note) -> bool {
        let node = self.latest.countdown.node;
        let is_effect = match (self.latest.expiry, *note) {
            (Expiry::Election, Note::FetchTimedOut { .. } | Note::ElectionTimedOut { .. })
            | (Expiry::Election, Note::RaftElectionStarted { .. })
            | (Expiry::Resignation, Note::BecameResigned { .. })
            | (Expiry::Membership(_), Note::PollTimedOut { .. }) => at == Some(node),
            (
                Expiry::Session(_),
                Note::BrokerFenced { broker, .. } | Note::SessionExpired { client: broker, .. },
            ) => broker == node,
            (Expiry::Lag(_), Note::IsrChanged { new: isr, .. } | Note::IsrChangeAccepted { isr, .. }) => {
                !isr.contains(node)
            }
            (Expiry::Membership(_), Note::GroupMemberExpired { member, .. }) => {
                member_node(member) == Some(node)
            }
            _ => false,
        };
        is_effect && self.partition.zip(partition_of(note)).is_none_or(|(own, other)| own == other)
    }
}
