//! A classic-protocol group: members join, the leader assigns the partitions, and every member fetches its assignment.
//!
//! The states are Kafka's: Empty, PreparingRebalance (members join), CompletingRebalance (members fetch their
//! assignment), Stable. Invariants: a generation has one leader and one protocol; a member of an earlier generation
//! gets `ILLEGAL_GENERATION`; an absent static member stays in the group until its session expires.
//!
//! Reading order: this file (state and queries), `join`, `rebalance`, `sync`.
//! Source: `ClassicGroup`, `ClassicGroupMember`, and their handling in `GroupMetadataManager`.
//!
//! Left out: protocol types other than `consumer`; the empty-group record that Kafka writes when the first member
//! joins; the Dead state, which is never observable because the coordinator drops a dead group.

mod join;
mod rebalance;
mod sync;

use super::Requester;
use crate::config::Settings;
use crate::id::{Text, TopicPartition};
use crate::short::ShortMap;
use crate::short::ShortSet;
use crate::time::{Span, Time};
use crate::wire::{ErrorCode, Strategy, Subscription};
use alloc::vec::Vec;
use serde::Serialize;

/// How long a new member may wait in its first JoinGroup (`classicGroupNewMemberJoinTimeoutMs`).
const NEW_MEMBER_JOIN_TIMEOUT: Span = Span::secs(300);

/// The state of a group (`ClassicGroupState`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum State {
    /// No members.
    #[default]
    Empty,
    /// Members are joining or rejoining.
    PreparingRebalance(Preparing),
    /// Members are fetching their assignment, which the leader must supply.
    CompletingRebalance,
    /// Every member has its assignment.
    Stable,
}

impl State {
    /// The name that Kafka uses.
    pub const fn name(&self) -> &'static str {
        match self {
            State::Empty => "Empty",
            State::PreparingRebalance(_) => "PreparingRebalance",
            State::CompletingRebalance => "CompletingRebalance",
            State::Stable => "Stable",
        }
    }
}

/// The timing of a join phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Preparing {
    /// When the phase is next checked.
    pub deadline: Time,
    /// Set if the group was empty. It then waits for more members even after all known members have joined.
    pub initial: Option<InitialDelay>,
}

/// The time an empty group waits for its first members (`group.initial.rebalance.delay.ms`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct InitialDelay {
    /// The length of the current wait.
    pub delay: Span,
    /// The time left for further waits. The total never exceeds the rebalance timeout.
    pub remaining: Span,
    /// Whether a member joined during this wait, which triggers another wait.
    pub new_member: bool,
}

/// The response that a member is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Awaiting {
    /// A JoinGroup response.
    Join(Requester),
    /// A SyncGroup response.
    Sync(Requester),
}

/// A member (`ClassicGroupMember`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Member {
    /// The `group.instance.id` of a static member.
    pub instance: Option<Text>,
    /// The member's `session.timeout.ms`.
    pub session_timeout: Span,
    /// The member's `max.poll.interval.ms`.
    pub rebalance_timeout: Span,
    /// The supported protocols, in order of preference.
    pub protocols: Vec<(Strategy, Subscription)>,
    /// The assigned partitions.
    pub assignment: Vec<TopicPartition>,
    /// The response that the member is waiting for. It needs no heartbeats in the meantime.
    pub awaiting: Option<Awaiting>,
    /// Whether the member's first JoinGroup is still pending.
    pub is_new: bool,
    /// Whether the member has yet to fetch its assignment in this generation.
    pub pending_sync: bool,
    /// When the session expires; `None` while the member waits for a response.
    pub session_ends: Option<Time>,
}

/// A group of the classic protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ClassicGroup {
    /// The group id.
    pub id: Text,
    /// The current state.
    pub state: State,
    /// The number of completed rebalances.
    pub generation: u32,
    /// The assignment strategy that the leader uses.
    pub protocol: Option<Strategy>,
    /// The member that computes the assignment.
    pub leader: Option<Text>,
    /// The members by id.
    pub members: ShortMap<Text, Member>,
    /// Member ids that were issued but have not rejoined yet, with their deadlines.
    pub pending: ShortMap<Text, Time>,
    /// When members that have not fetched their assignment are removed.
    pub sync_deadline: Option<Time>,
    /// Whether the leader has sent this generation's assignment and it is not yet committed.
    pub storing: bool,
}

impl ClassicGroup {
    /// An empty group.
    pub fn new(id: Text) -> ClassicGroup {
        ClassicGroup { id, ..ClassicGroup::default() }
    }

    /// The longest rebalance timeout of its members.
    fn rebalance_timeout(&self) -> Span {
        self.members.values().map(|member| member.rebalance_timeout).max().unwrap_or(Span::ZERO)
    }

    /// Whether all known members have joined and none is pending (`hasAllMembersJoined`).
    fn all_have_joined(&self) -> bool {
        self.pending.is_empty() && self.members.values().all(Member::awaits_join)
    }

    const fn is_preparing(&self) -> bool {
        matches!(self.state, State::PreparingRebalance(_))
    }

    /// The member with this instance id.
    pub(crate) fn static_member(&self, instance: Text) -> Option<Text> {
        let mut members = self.members.iter();
        members.find(|(_, member)| member.instance == Some(instance)).map(|(&id, _)| id)
    }

    /// Checks that the member is known and has not been replaced by another process (`validateMember`).
    pub(super) fn check_member(&self, member: Text, instance: Option<Text>) -> Result<(), ErrorCode> {
        if let Some(instance) = instance {
            return match self.static_member(instance) {
                None => Err(ErrorCode::UnknownMemberId),
                Some(known) if known != member => Err(ErrorCode::FencedInstanceId),
                Some(_) => Ok(()),
            };
        }
        if self.members.contains_key(&member) { Ok(()) } else { Err(ErrorCode::UnknownMemberId) }
    }

    /// Whether at least one of these protocols is supported by every member (`supportsProtocols`).
    fn supports(&self, protocols: &[(Strategy, Subscription)]) -> bool {
        if self.members.is_empty() {
            return !protocols.is_empty();
        }
        let common = self.common_protocols();
        protocols.iter().any(|(strategy, _)| common.contains(strategy))
    }

    fn common_protocols(&self) -> ShortSet<Strategy> {
        let all = |strategy: &Strategy| self.members.values().all(|member| member.supports(*strategy));
        Strategy::ALL.into_iter().filter(all).collect()
    }

    /// The protocol with the most votes. Each member votes for its most preferred protocol that all members support
    /// (`selectProtocol`). Ties are broken by name, whereas Kafka relies on map order.
    fn select_protocol(&self) -> Option<Strategy> {
        let common = self.common_protocols();
        let vote = |member: &Member| {
            member.protocols.iter().map(|(strategy, _)| *strategy).find(|one| common.contains(one))
        };
        let votes: Vec<Strategy> = self.members.values().filter_map(vote).collect();
        let count = |strategy: &Strategy| votes.iter().filter(|vote| *vote == strategy).count();
        common.iter().copied().rev().max_by_key(count)
    }

    /// The group's earliest deadline.
    pub fn next_deadline(&self) -> Option<Time> {
        let phase = match &self.state {
            State::PreparingRebalance(preparing) => Some(preparing.deadline),
            State::Empty | State::CompletingRebalance | State::Stable => None,
        };
        let sessions = self.members.values().filter_map(|member| member.session_ends);
        let others = self.pending.values().copied().chain(phase).chain(self.sync_deadline);
        sessions.chain(others).min()
    }

    /// Whether the group has capacity for this member's JoinGroup (`acceptJoiningMember`).
    fn accepts(&self, member: Text, settings: &Settings) -> bool {
        let known = self.members.get(&member);
        let max = settings.group_max_size as usize;
        if self.is_preparing() {
            let waiting = self.members.values().filter(|member| member.awaits_join()).count();
            known.is_some_and(Member::awaits_join) || waiting < max
        } else {
            matches!(self.state, State::Empty) || known.is_some() || self.members.len() < max
        }
    }
}

impl Member {
    /// Whether the member is waiting for a JoinGroup response.
    pub(crate) const fn awaits_join(&self) -> bool {
        matches!(self.awaiting, Some(Awaiting::Join(_)))
    }

    /// `joins` or `syncs` while the member is waiting, otherwise empty.
    pub const fn waits_for(&self) -> &'static str {
        match self.awaiting {
            Some(Awaiting::Join(_)) => "joins",
            Some(Awaiting::Sync(_)) => "syncs",
            None => "",
        }
    }

    /// Whether it supports this protocol.
    fn supports(&self, strategy: Strategy) -> bool {
        self.protocols.iter().any(|(one, _)| *one == strategy)
    }

    /// The subscription that the member sent for this protocol.
    pub(crate) fn subscription(&self, strategy: Strategy) -> Option<&Subscription> {
        self.protocols.iter().find(|(one, _)| *one == strategy).map(|(_, subscription)| subscription)
    }

    /// Restarts the session timeout.
    fn touch(&mut self, now: Time) {
        self.session_ends = Some(now + self.session_timeout);
    }
}
