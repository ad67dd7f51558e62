//! What the deciding node knows: everything that a question shows.
//!
//! Stored answers contain situations, and are scored with [`Situation::solution`] if a later release simulates their
//! run differently. That function must therefore never change its result.

use super::{Choice, Rule};
use kraftscope_core::id::NodeId;
use std::ops::Range;

/// The number of records that a figure shows if the logs are longer, unless the question needs more.
pub(super) const WINDOW: u64 = 9;

/// The inputs of one decision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Situation {
    /// A controller is asked for its vote.
    Vote(Vote),
    /// The active controller has fenced a partition's leader.
    Leader(Election),
    /// A leader updates its high watermark.
    HighWatermark(Replication),
    /// A leader checks one follower.
    Isr(Membership),
    /// A leader checks a batch that was sent with `acks=all`.
    Acknowledgement(Acknowledgement),
    /// A follower learns where its log diverges from the leader's.
    Truncation(Truncation),
}

/// A request for a vote, in an epoch whose leader the voter does not know.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vote {
    /// The deciding controller.
    pub me: Voter,
    /// The sender of the request.
    pub candidate: Voter,
    /// The epoch of the election.
    pub epoch: u64,
    /// The vote already cast in that epoch.
    pub voted_for: Option<NodeId>,
}

/// The end of a controller's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Voter {
    /// The controller.
    pub id: NodeId,
    /// The epoch of its last record.
    pub last_epoch: u64,
    /// Its log end offset.
    pub log_end: u64,
}

/// A partition that needs a leader. Unclean elections are off.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Election {
    /// The active controller.
    pub me: NodeId,
    /// The leader until now.
    pub former: NodeId,
    /// The replicas, in the order of the assignment.
    pub replicas: Vec<Candidate>,
}

/// A replica, as the controller knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The broker.
    pub id: NodeId,
    /// Whether it is neither fenced nor shutting down.
    pub alive: bool,
    /// Whether it is in the ISR, from which the former leader has been removed.
    pub in_isr: bool,
    /// Whether it is an eligible leader replica.
    pub in_elr: bool,
}

/// A partition, as its leader knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replication {
    /// The leader.
    pub me: Replica,
    /// The high watermark before the decision.
    pub hw: u64,
    /// The other replicas.
    pub followers: Vec<Replica>,
}

/// A replica, as the leader knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Replica {
    /// The broker.
    pub id: NodeId,
    /// Its log end offset; for a follower, the offset of its last fetch.
    pub log_end: u64,
    /// Whether it is in the ISR.
    pub in_isr: bool,
}

/// A follower that may join or leave the ISR. Times are in tenths of a second.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Membership {
    /// The leader.
    pub me: Replica,
    /// The follower.
    pub follower: Replica,
    /// The leader's high watermark.
    pub hw: u64,
    /// The first offset of the leader's epoch.
    pub epoch_start: u64,
    /// The time since the follower's last fetch.
    pub since_fetch: u64,
    /// The time since it last had the leader's whole log, if it ever had.
    pub since_caught_up: Option<u64>,
    /// `replica.lag.time.max.ms`.
    pub max_lag: u64,
}

/// A batch that waits for its acknowledgement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Acknowledgement {
    /// The offsets of its records.
    pub batch: Range<u64>,
    /// `min.insync.replicas`.
    pub min_isr: u64,
    /// Whether the high watermark stops below that minimum, as it does from Kafka 3.7 on.
    pub is_strict: bool,
    /// The logs.
    pub partition: Replication,
}

/// A follower's log, and the leader's answer that it diverges.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Truncation {
    /// The follower.
    pub me: NodeId,
    /// The leader.
    pub leader: NodeId,
    /// The follower's high watermark.
    pub hw: u64,
    /// The leader's latest epoch that is not newer than the follower's last one.
    pub reply: Epoch,
    /// The epochs of the follower's log, oldest first. Each has at least one record.
    pub epochs: Vec<Epoch>,
}

/// A leader epoch in one log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Epoch {
    /// Its number.
    pub number: u64,
    /// The offset after its last record.
    pub end: u64,
}

impl Situation {
    /// The rule that applies.
    pub const fn rule(&self) -> Rule {
        match self {
            Situation::Vote(_) => Rule::Vote,
            Situation::Leader(_) => Rule::Leader,
            Situation::HighWatermark(_) => Rule::HighWatermark,
            Situation::Isr(_) => Rule::Isr,
            Situation::Acknowledgement(_) => Rule::Acknowledgement,
            Situation::Truncation(_) => Rule::Truncation,
        }
    }

    /// The deciding node.
    pub(crate) const fn node(&self) -> NodeId {
        match self {
            Situation::Vote(vote) => vote.me.id,
            Situation::Leader(election) => election.me,
            Situation::HighWatermark(partition) => partition.me.id,
            Situation::Isr(membership) => membership.me.id,
            Situation::Acknowledgement(write) => write.partition.me.id,
            Situation::Truncation(truncation) => truncation.me,
        }
    }

    /// The offsets of the records that a figure shows.
    pub fn window(&self) -> Range<u64> {
        let needed = match self {
            Situation::Vote(Vote { me, candidate, .. }) => {
                me.log_end.min(candidate.log_end).saturating_sub(1)..me.log_end.max(candidate.log_end)
            }
            Situation::Leader(_) => 0..0,
            Situation::HighWatermark(partition) => partition.hw..partition.me.log_end,
            Situation::Isr(membership) => membership.hw..membership.me.log_end,
            Situation::Acknowledgement(write) => {
                write.batch.start.min(write.partition.hw)..write.partition.me.log_end
            }
            Situation::Truncation(truncation) => {
                truncation.hw.min(truncation.shared_end().saturating_sub(1))..truncation.log_end()
            }
        };
        needed.start.min(needed.end.saturating_sub(WINDOW))..needed.end
    }

    /// The possible answers.
    pub fn choices(&self) -> Vec<Choice> {
        match self {
            Situation::Vote(_) | Situation::Isr(_) => vec![Choice::Yes, Choice::No],
            Situation::Acknowledgement(_) => vec![Choice::Yes, Choice::No, Choice::Fail],
            Situation::Leader(it) => {
                it.replicas.iter().map(|replica| Choice::Broker(replica.id)).chain([Choice::Nobody]).collect()
            }
            Situation::HighWatermark(_) | Situation::Truncation(_) => {
                let window = self.window();
                (window.start..=window.end).map(Choice::Offset).collect()
            }
        }
    }

    /// The answer that follows from the situation alone. A question is asked only if the node decided the same.
    pub fn solution(&self) -> Choice {
        match self {
            Situation::Vote(vote) => vote.vote_if(vote.is_up_to_date()),
            Situation::Leader(election) => election.first(|replica| election.is_eligible(replica)),
            Situation::HighWatermark(partition) => Choice::Offset(partition.isr_end().max(partition.hw)),
            Situation::Isr(membership) if membership.follower.in_isr => {
                let is_recent = membership.since_caught_up.is_some_and(|lag| lag <= membership.max_lag);
                (membership.follower.log_end == membership.me.log_end || is_recent).into()
            }
            Situation::Isr(membership) => {
                (membership.follower.log_end >= membership.hw.max(membership.epoch_start)).into()
            }
            Situation::Acknowledgement(write) => write.verdict(write.partition.hw >= write.batch.end),
            Situation::Truncation(truncation) => Choice::Offset(truncation.shared_end()),
        }
    }
}

impl Vote {
    pub(super) fn is_up_to_date(&self) -> bool {
        (self.candidate.last_epoch, self.candidate.log_end) >= (self.me.last_epoch, self.me.log_end)
    }

    pub(super) fn vote_if(&self, is_log_acceptable: bool) -> Choice {
        self.voted_for.map_or(is_log_acceptable, |voted| voted == self.candidate.id).into()
    }
}

impl Election {
    pub(super) fn has_isr(&self) -> bool {
        self.replicas.iter().any(|replica| replica.in_isr)
    }

    pub(super) fn is_member(&self, replica: &Candidate) -> bool {
        if self.has_isr() { replica.in_isr } else { replica.in_elr }
    }

    pub(super) fn is_eligible(&self, replica: &Candidate) -> bool {
        replica.alive && self.is_member(replica)
    }

    pub(super) fn first(&self, can_lead: impl Fn(&Candidate) -> bool) -> Choice {
        self.replicas
            .iter()
            .find(|replica| can_lead(replica))
            .map_or(Choice::Nobody, |replica| Choice::Broker(replica.id))
    }
}

impl Replication {
    /// The leader and its followers.
    pub(crate) fn replicas(&self) -> impl Iterator<Item = &Replica> {
        std::iter::once(&self.me).chain(&self.followers)
    }

    /// The members of the ISR.
    pub fn isr(&self) -> impl Iterator<Item = &Replica> {
        self.replicas().filter(|replica| replica.in_isr)
    }

    /// The smallest log end offset in the ISR.
    pub fn isr_end(&self) -> u64 {
        self.isr().map(|replica| replica.log_end).min().unwrap_or_default()
    }
}

impl Acknowledgement {
    /// Whether the high watermark has stopped because the ISR is smaller than `min.insync.replicas`.
    pub fn is_frozen(&self) -> bool {
        self.is_strict && (self.partition.isr().count() as u64) < self.min_isr
    }

    /// The answer of a student who sees the logs, but not the high watermark.
    pub(super) fn verdict_from_logs(&self) -> Choice {
        self.verdict(!self.is_frozen() && self.partition.isr_end() >= self.batch.end)
    }

    pub(super) fn verdict(&self, is_committed: bool) -> Choice {
        if is_committed && (self.partition.isr().count() as u64) < self.min_isr {
            return Choice::Fail;
        }
        is_committed.into()
    }
}

impl Truncation {
    /// The follower's log end offset.
    pub(crate) fn log_end(&self) -> u64 {
        self.epochs.last().map_or(0, |epoch| epoch.end)
    }

    /// Where the follower's records up to the leader's epoch end.
    pub(crate) fn own_end(&self) -> u64 {
        self.epochs.iter().rfind(|epoch| epoch.number <= self.reply.number).map_or(0, |epoch| epoch.end)
    }

    fn shared_end(&self) -> u64 {
        self.own_end().min(self.reply.end)
    }
}
