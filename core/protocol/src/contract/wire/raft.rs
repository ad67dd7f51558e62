//! Messages of classic, push-based Raft, used by partition groups (kafkaraft) and by ZooKeeper servers.
//!
//! Source: the Raft paper, figure 2; the thesis, section 9.6 (pre-vote).

use super::Api;
use crate::id::{LeaderEpoch, Offset, TopicPartition};
use crate::record::{Entry, Record};
use alloc::vec::Vec;
use serde::Serialize;

/// A message between the replicas of a Raft group. Raft's term is called the epoch here.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RaftMessage<R> {
    /// RequestVote.
    RequestVote {
        /// The candidate's epoch, or for a pre-vote the epoch that it would use.
        epoch: LeaderEpoch,
        /// The candidate's log end offset.
        last_offset: Offset,
        /// The epoch of the candidate's last entry; `None` for an empty log.
        last_epoch: Option<LeaderEpoch>,
        /// Whether this is a pre-vote.
        pre_vote: bool,
    },
    /// The response to RequestVote.
    Vote {
        /// The voter's epoch.
        epoch: LeaderEpoch,
        /// Whether the vote was granted.
        granted: bool,
        /// Whether the request was a pre-vote.
        pre_vote: bool,
    },
    /// AppendEntries, pushed by the leader.
    Append(AppendEntriesRequest<R>),
    /// The response to AppendEntries.
    Appended(AppendEntriesResponse),
}

/// An AppendEntries request. Without entries, it serves as a heartbeat.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AppendEntriesRequest<R> {
    /// The leader's epoch.
    pub epoch: LeaderEpoch,
    /// The offset of the first entry, even if there are no entries: Raft's prevLogIndex + 1.
    pub from: Offset,
    /// Epoch of the entry before `from`; `None` at the beginning of the log.
    pub prev_epoch: Option<LeaderEpoch>,
    /// The entries to append.
    pub entries: Vec<Entry<R>>,
    /// The leader's high watermark: Raft's leaderCommit + 1.
    pub high_watermark: Offset,
    /// The leader's round number. A response confirms that it was the leader in that round (read index, lease).
    pub round: u64,
}

/// The response to AppendEntries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct AppendEntriesResponse {
    /// The follower's epoch.
    pub epoch: LeaderEpoch,
    /// How far the logs match, or where they conflict.
    pub outcome: AppendOutcome,
    /// The round of the request.
    pub round: u64,
}

/// The result of an AppendEntries request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum AppendOutcome {
    /// The logs match up to this offset (exclusive).
    Matched(Offset),
    /// The follower is in a later epoch.
    Stale,
    /// The logs diverge before the new entries.
    Conflict {
        /// The follower's epoch at that position; `None` if its log is shorter.
        epoch: Option<LeaderEpoch>,
        /// The first offset of that epoch in the follower's log, or its log end offset.
        first: Offset,
    },
}

/// A message within one partition's Raft group (kafkaraft).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PartitionRaftMessage {
    /// The partition.
    pub partition: TopicPartition,
    /// The payload.
    pub body: PartitionRaftBody,
}

/// The payload of a message between a partition's replicas.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum PartitionRaftBody {
    /// A Raft protocol message.
    Raft(RaftMessage<Record>),
    /// Read mode `ask-followers`: the leader has no record at this offset and queries every follower.
    AskRecord(Offset),
    /// A follower's record at that offset, whether or not it is committed.
    RecordAnswer(Offset, Option<Entry<Record>>),
}

impl<R> RaftMessage<R> {
    /// Whether it is a request.
    pub(crate) const fn is_request(&self) -> bool {
        matches!(self, RaftMessage::RequestVote { .. } | RaftMessage::Append(_))
    }
}

impl PartitionRaftMessage {
    /// A display name for the message.
    pub(crate) const fn api(&self) -> &'static str {
        let api = match &self.body {
            PartitionRaftBody::Raft(RaftMessage::RequestVote { .. } | RaftMessage::Vote { .. }) => {
                Api::RequestVote
            }
            PartitionRaftBody::Raft(_) => Api::AppendEntries,
            PartitionRaftBody::AskRecord(_) | PartitionRaftBody::RecordAnswer(..) => Api::AskRecord,
        };
        api.name()
    }

    /// Whether it is a request.
    pub(crate) const fn is_request(&self) -> bool {
        match &self.body {
            PartitionRaftBody::Raft(message) => message.is_request(),
            PartitionRaftBody::AskRecord(_) => true,
            PartitionRaftBody::RecordAnswer(..) => false,
        }
    }
}
