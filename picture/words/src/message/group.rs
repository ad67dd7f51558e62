//! The messages to and from the coordinators of groups and transactions.

use super::Table;
use super::value::{Value, list};
use kraftscope_core::id::{Text, TopicPartition};
use kraftscope_core::wire::{
    FindCoordinatorResponse, GroupMessage, MemberEpoch, OffsetCommitRequest, TransactionMessage,
};

impl Table<'_> {
    pub(super) fn group(&mut self, message: &GroupMessage) {
        match message {
            GroupMessage::FindCoordinatorRequest(group) => self.add("CoordinatorKeys", "group", group),
            GroupMessage::FindCoordinatorResponse(response) => self.coordinator(response),
            GroupMessage::OffsetCommitRequest(request) => self.offset_commit(request),
            GroupMessage::TxnOffsetCommitRequest(request) => {
                self.add("TransactionalId", "transactional-id", &request.id);
                self.offset_commit(&request.commit);
            }
            GroupMessage::OffsetFetchRequest(request) => {
                self.add("GroupId", "group", &request.group);
                self.add("Topics", "partitions", &request.partitions);
            }
            GroupMessage::OffsetFetchResponse(response) => {
                self.error(response.error);
                for &(partition, offset) in &response.offsets {
                    self.partition(partition);
                    self.add("CommittedOffset", "committed-offset", &offset);
                }
            }
            GroupMessage::OffsetDeleteRequest(request) => {
                self.add("GroupId", "group", &request.group);
                self.add("Topics", "partitions", &request.partitions);
            }
            GroupMessage::OffsetDeleteResponse(response) => self.error(response.error),
            GroupMessage::HeartbeatResponse(error)
            | GroupMessage::LeaveGroupResponse(error)
            | GroupMessage::OffsetCommitResponse(error)
            | GroupMessage::TxnOffsetCommitResponse(error) => self.error(*error),
            _ => self.membership(message),
        }
    }

    fn membership(&mut self, message: &GroupMessage) {
        match message {
            GroupMessage::JoinGroupRequest(request) => {
                self.member(request.group, request.member, request.instance);
                self.add("SessionTimeoutMs", "session-timeout", &request.session_timeout);
                self.add(
                    "Protocols",
                    "assignors",
                    &list(request.protocols.iter().map(|(strategy, _)| strategy.name())),
                );
            }
            GroupMessage::JoinGroupResponse(response) => {
                self.add("GenerationId", "generation", &response.generation);
                self.add("Leader", "group-leader", &response.leader);
                self.add("MemberId", "member", &response.member);
                if response.skip_assignment {
                    self.add("SkipAssignment", "skip-assignment", &true);
                }
                self.add("Members", "members", &list(response.members.iter().map(|(member, ..)| *member)));
                self.error(response.error);
            }
            GroupMessage::SyncGroupRequest(request) => {
                let shares = request
                    .assignments
                    .iter()
                    .map(|(member, own)| format!("{member}: {}", own.show(self.words)));
                self.add("Assignments", "assignments", &list(shares));
                self.add("GenerationId", "generation", &request.generation);
                self.member(request.group, request.member, request.instance);
            }
            GroupMessage::SyncGroupResponse(response) => {
                self.add("Assignment", "assignment", &response.assignment);
                self.error(response.error);
            }
            GroupMessage::HeartbeatRequest(request) => {
                self.add("GenerationId", "generation", &request.generation);
                self.member(request.group, request.member, request.instance);
            }
            GroupMessage::LeaveGroupRequest(request) => {
                self.member(request.group, request.member, request.instance)
            }
            GroupMessage::ConsumerGroupHeartbeatRequest(request) => {
                self.member_epoch(request.epoch);
                self.changed_partitions("TopicPartitions", "owned", request.owned.as_ref());
                self.member(request.group, request.member, None);
                if let Some(instance) = request.instance {
                    self.add("InstanceId", "instance", &instance);
                }
            }
            GroupMessage::ConsumerGroupHeartbeatResponse(response) => {
                self.member_epoch(response.epoch);
                self.changed_partitions("Assignment", "assignment", response.assignment.as_ref());
                self.error(response.error);
            }
            _ => {}
        }
    }

    pub(super) fn transaction(&mut self, message: &TransactionMessage) {
        match message {
            TransactionMessage::FindCoordinatorRequest(id) => {
                self.add("CoordinatorKeys", "transactional-id", id)
            }
            TransactionMessage::FindCoordinatorResponse(response) => self.coordinator(response),
            TransactionMessage::InitProducerIdRequest(request) => {
                self.add("TransactionalId", "transactional-id", &request.id);
                self.add("TransactionTimeoutMs", "transaction-timeout", &request.timeout);
            }
            TransactionMessage::InitProducerIdResponse(response)
            | TransactionMessage::EndTxnResponse(response) => {
                self.error(response.error);
                self.producer(response.producer);
            }
            TransactionMessage::AddPartitionsToTxnRequest(request) => {
                self.add("Topics", "partitions", &request.partitions);
                self.add("VerifyOnly", "verify-only", &request.verify_only);
                self.producer(request.producer);
            }
            TransactionMessage::AddOffsetsToTxnRequest(request) => {
                self.add("GroupId", "group", &request.group);
                self.producer(request.producer);
            }
            TransactionMessage::AddPartitionsToTxnResponse(error)
            | TransactionMessage::AddOffsetsToTxnResponse(error) => self.error(*error),
            TransactionMessage::EndTxnRequest(request) => {
                self.add("Committed", "commit", &request.commit);
                self.producer(request.producer);
            }
            TransactionMessage::WriteTxnMarkersRequest(request) => {
                self.add("TransactionResult", "commit", &request.commit);
                self.add("Topics", "partitions", &request.partitions);
                self.producer(request.producer);
            }
            TransactionMessage::WriteTxnMarkersResponse(errors) => self.partition_errors(errors),
        }
    }

    fn coordinator(&mut self, response: &FindCoordinatorResponse) {
        self.add("NodeId", "coordinator", &response.coordinator);
        self.error(response.error);
    }

    fn member(&mut self, group: Text, member: Text, instance: Option<Text>) {
        self.add("GroupId", "group", &group);
        self.add("MemberId", "member", &member);
        if let Some(instance) = instance {
            self.add("GroupInstanceId", "instance", &instance);
        }
    }

    fn member_epoch(&mut self, epoch: MemberEpoch) {
        let number = match epoch {
            MemberEpoch::At(epoch) => i64::from(epoch),
            MemberEpoch::Leave => -1,
            MemberEpoch::LeaveStatic => -2,
        };
        self.add("MemberEpoch", "member-epoch", &number);
    }

    fn changed_partitions(
        &mut self,
        name: &'static str,
        meaning_key: &str,
        partitions: Option<&Vec<TopicPartition>>,
    ) {
        match partitions {
            Some(partitions) => self.add(name, meaning_key, partitions),
            None => self.add(name, "unchanged", &"null"),
        }
    }

    fn offset_commit(&mut self, request: &OffsetCommitRequest) {
        self.add("GenerationIdOrMemberEpoch", "generation", &request.generation);
        self.member(request.group, request.member, request.instance);
        for &(partition, offset) in &request.offsets {
            self.partition(partition);
            self.add("CommittedOffset", "committed-offset", &offset);
        }
    }
}
