//! The messages of the controller quorum and of the other Raft groups.
//!
//! Kafka has no Raft group per partition, so those messages use the names in figure 2 of the Raft paper. Its indexes
//! start at 1, so the index of a record is the offset after it. The simulated ZooKeeper ensemble uses the same messages.

use super::Table;
use kraftscope_core::id::{LeaderEpoch, NodeId};
use kraftscope_core::raft::{RaftRecord, width_of};
use kraftscope_core::wire::{
    AppendOutcome, ErrorCode, Fetched, Message, PartitionRaftBody, PartitionRaftMessage, RaftMessage,
};

impl Table<'_> {
    pub(super) fn election(&mut self, message: &Message) {
        match message {
            Message::VoteRequest(request) => {
                self.add(
                    "ReplicaEpoch",
                    if request.pre_vote { "known-epoch" } else { "candidate-epoch" },
                    &request.replica_epoch,
                );
                self.add("LastOffsetEpoch", "last-epoch", &request.last_offset_epoch.unwrap_or_default());
                self.add("LastOffset", "log-end", &request.last_offset);
                self.flag("PreVote", "pre-vote", request.pre_vote);
            }
            Message::VoteResponse(response) => {
                self.flag("VoteGranted", "granted", response.vote_granted);
                self.quorum_response(response.leader, response.epoch, response.error);
            }
            Message::BeginQuorumEpochRequest(request) => {
                self.add("LeaderId", "i-lead", &request.leader);
                self.add("LeaderEpoch", "my-epoch", &request.leader_epoch);
            }
            Message::EndQuorumEpochRequest(request) => {
                self.add("LeaderEpoch", "my-epoch", &request.leader_epoch);
                self.add("PreferredCandidates", "successors", &request.preferred_candidates);
            }
            Message::BeginQuorumEpochResponse(response)
            | Message::EndQuorumEpochResponse(response)
            | Message::UpdateRaftVoterResponse(response) => {
                self.quorum_response(response.leader, response.epoch, response.error);
            }
            Message::AddRaftVoterRequest(request) => self.add("VoterId", "voter", &request.voter.key.id),
            Message::RemoveRaftVoterRequest(request) => self.add("VoterId", "voter", &request.voter.id),
            Message::UpdateRaftVoterRequest(request) => self.add("VoterId", "voter", &request.voter.key.id),
            Message::AddRaftVoterResponse(response) | Message::RemoveRaftVoterResponse(response) => {
                self.error(response.error)
            }
            Message::ApiVersionsResponse(response) => self.error(response.error),
            _ => {}
        }
    }

    pub(super) fn metadata_log(&mut self, message: &Message) {
        match message {
            Message::MetadataFetchRequest(request) => {
                self.add("FetchOffset", "metadata-fetch-offset", &request.fetch_offset);
                self.add("LastFetchedEpoch", "last-epoch", &request.last_fetched_epoch.unwrap_or_default());
                self.add("CurrentLeaderEpoch", "known-epoch", &request.current_leader_epoch);
                self.add("MaxWaitMs", "max-wait", &request.max_wait);
            }
            Message::MetadataFetchResponse(response) => {
                match &response.data {
                    Fetched::Records(entries) => self.add("Records", "metadata-records", &entries.len()),
                    Fetched::Diverging(end) => self.divergence(*end),
                }
                if let Some(snapshot) = response.snapshot {
                    self.add("SnapshotId.EndOffset", "snapshot", &snapshot.end);
                }
                self.add("HighWatermark", "high-watermark", &response.high_watermark);
                self.quorum_response(response.leader, response.epoch, response.error);
            }
            Message::FetchSnapshotRequest(request) => {
                self.add("SnapshotId.EndOffset", "snapshot", &request.snapshot.end);
                self.add("Position", "position", &request.position);
            }
            Message::FetchSnapshotResponse(response) => {
                self.add("UnalignedRecords", "metadata-records", &response.records.len());
                self.add("Position", "position", &response.position);
                self.error(response.error);
            }
            _ => {}
        }
    }

    pub(super) fn partition_raft(&mut self, message: &PartitionRaftMessage) {
        self.partition(message.partition);
        match &message.body {
            PartitionRaftBody::Raft(message) => self.raft(message),
            PartitionRaftBody::AskRecord(offset) => self.add("offset", "next-offset", offset),
            PartitionRaftBody::RecordAnswer(_, entry) => self.add("entries", "records", &entry.iter().len()),
        }
    }

    pub(super) fn raft<R: RaftRecord>(&mut self, message: &RaftMessage<R>) {
        match *message {
            RaftMessage::RequestVote { epoch, last_offset, last_epoch, pre_vote } => {
                self.add("term", "candidate-epoch", &epoch);
                self.add("lastLogTerm", "last-epoch", &last_epoch);
                self.add("lastLogIndex", "log-end", &last_offset);
                self.flag("preVote", "pre-vote", pre_vote);
            }
            RaftMessage::Vote { epoch, granted, pre_vote } => {
                self.flag("voteGranted", "granted", granted);
                self.add("term", "known-epoch", &epoch);
                self.flag("preVote", "pre-vote", pre_vote);
            }
            RaftMessage::Append(ref request) => {
                self.add("term", "my-epoch", &request.epoch);
                self.add("entries", "entries", &width_of(&request.entries));
                self.add("prevLogIndex", "previous-index", &request.from);
                self.add("prevLogTerm", "previous-epoch", &request.prev_epoch);
                self.add("leaderCommit", "high-watermark", &request.high_watermark);
            }
            RaftMessage::Appended(ref response) => {
                match response.outcome {
                    AppendOutcome::Matched(end) => {
                        self.add("success", "append.matched", &true);
                        self.add("matchIndex", "fetch-offset", &end);
                    }
                    AppendOutcome::Stale => self.add("success", "append.stale", &false),
                    AppendOutcome::Conflict { first, .. } => {
                        self.add("success", "append.conflict", &false);
                        self.add("conflictIndex", "conflict", &first);
                    }
                }
                self.add("term", "known-epoch", &response.epoch);
            }
        }
    }

    /// A field that has one meaning for each of its two values.
    fn flag(&mut self, name: &'static str, meaning_key: &str, value: bool) {
        self.add(name, &format!("{meaning_key}.{value}"), &value);
    }

    fn quorum_response(&mut self, leader: Option<NodeId>, epoch: LeaderEpoch, error: ErrorCode) {
        self.add("LeaderEpoch", "known-epoch", &epoch);
        self.add("LeaderId", "known-leader", &leader);
        self.error(error);
    }
}
