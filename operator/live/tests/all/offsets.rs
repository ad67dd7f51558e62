//! Committed offsets with real clients: metadata, leader epochs and OffsetDelete.

use crate::client::{Client, assert_replays, named, start, topic, wait_for, word};
use crate::coordinator::coordinator;
use bytes::{BufMut, BytesMut};
use kafka_protocol::messages::join_group_request::JoinGroupRequestProtocol;
use kafka_protocol::messages::offset_commit_request::{
    OffsetCommitRequestPartition, OffsetCommitRequestTopic,
};
use kafka_protocol::messages::offset_delete_request::{
    OffsetDeleteRequestPartition, OffsetDeleteRequestTopic,
};
use kafka_protocol::messages::offset_fetch_request::OffsetFetchRequestTopic;
use kafka_protocol::messages::txn_offset_commit_request::{
    TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic,
};
use kafka_protocol::messages::*;
use kafka_protocol::protocol::Encodable;
use kraftscope_live::Live;
use std::net::SocketAddr;

const CLUSTER: &str = "brokers 3\ntopic orders partitions 2 replicas 3\ntopic old partitions 1 replicas 3\n";
const UNKNOWN_TOPIC_OR_PARTITION: i16 = 3;
const OFFSET_METADATA_TOO_LARGE: i16 = 12;
const INVALID_GROUP_ID: i16 = 24;
const NON_EMPTY_GROUP: i16 = 68;
const GROUP_ID_NOT_FOUND: i16 = 69;
const GROUP_SUBSCRIBED_TO_TOPIC: i16 = 86;
/// The coordinator is loading, unavailable or elsewhere, or a transaction is still ending.
const RETRIABLE: [i16; 5] = [14, 15, 16, 51, 88];

/// An offset with its leader epoch and metadata.
type Commit<'a> = (i64, i32, &'a str);
const NO_OFFSET: Commit<'_> = (-1, -1, "");

/// A cluster with a connection to the coordinator of the group `billing`.
struct Billing {
    live: Live,
    addresses: Vec<SocketAddr>,
    client: Client,
}

fn billing() -> GroupId {
    GroupId(word("billing"))
}

fn retry(mut request: impl FnMut() -> i16) {
    assert_eq!(wait_for(|| Some(request()).filter(|error| !RETRIABLE.contains(error))), 0);
}

impl Billing {
    fn start() -> Billing {
        let (live, addresses) = start(CLUSTER);
        topic(&addresses, "orders");
        let client = coordinator(&addresses, 0, "billing", "app");
        let mut group = Billing { live, addresses, client };
        group.expect("orders", 0, NO_OFFSET);
        group
    }

    /// Commits for the partitions of a topic in order, and returns their error codes.
    fn commit(&mut self, topic: &str, commits: &[Commit<'_>]) -> Vec<i16> {
        let partitions = (0..).zip(commits).map(|(index, &(offset, epoch, metadata))| {
            OffsetCommitRequestPartition::default()
                .with_partition_index(index)
                .with_committed_offset(offset)
                .with_committed_leader_epoch(epoch)
                .with_committed_metadata(Some(word(metadata)))
        });
        let topic = OffsetCommitRequestTopic::default().with_name(named(topic));
        let topics = vec![topic.with_partitions(partitions.collect())];
        let request = OffsetCommitRequest::default().with_group_id(billing()).with_topics(topics);
        let response: OffsetCommitResponse = self.client.ask(ApiKey::OffsetCommit, 8, &request);
        response.topics[0].partitions.iter().map(|partition| partition.error_code).collect()
    }

    #[track_caller]
    fn expect(&mut self, topic: &str, index: i32, expected: Commit<'_>) {
        let topic = OffsetFetchRequestTopic::default().with_name(named(topic));
        let topics = Some(vec![topic.with_partition_indexes(vec![index])]);
        let request = OffsetFetchRequest::default().with_group_id(billing()).with_topics(topics);
        let found = wait_for(|| {
            self.client = coordinator(&self.addresses, 0, "billing", "app");
            let response: OffsetFetchResponse = self.client.try_ask(ApiKey::OffsetFetch, 7, &request)?;
            (response.error_code == 0).then(|| response.topics[0].partitions[0].clone())
        });
        let metadata = found.metadata.expect("metadata is never null");
        assert_eq!((found.committed_offset, found.committed_leader_epoch, metadata.as_str()), expected);
    }

    /// Deletes the offsets of partition 0 of these topics. Returns the top-level error code and those of the topics.
    fn delete(&mut self, group: &str, topics: &[&str]) -> (i16, Vec<i16>) {
        let topics = topics.iter().map(|topic| {
            let partitions = vec![OffsetDeleteRequestPartition::default()];
            OffsetDeleteRequestTopic::default().with_name(named(topic)).with_partitions(partitions)
        });
        let request = OffsetDeleteRequest::default().with_group_id(GroupId(word(group)));
        let response: OffsetDeleteResponse =
            self.client.ask(ApiKey::OffsetDelete, 0, &request.with_topics(topics.collect()));
        (response.error_code, response.topics.iter().map(|topic| topic.partitions[0].error_code).collect())
    }

    /// Commits an offset for orders-0 in a transaction, calls `before_end`, and commits or aborts.
    fn transact(
        &mut self,
        (offset, epoch, metadata): Commit<'_>,
        commit: bool,
        before_end: fn(&mut Billing),
    ) {
        let id = || TransactionalId(word("shop"));
        let mut client = coordinator(&self.addresses, 1, "shop", "app");
        let init = InitProducerIdRequest::default().with_transactional_id(Some(id()));
        let init = init.with_transaction_timeout_ms(60_000);
        let mut producer = InitProducerIdResponse::default();
        retry(|| {
            producer = client.ask(ApiKey::InitProducerId, 4, &init);
            producer.error_code
        });
        let partition = TxnOffsetCommitRequestPartition::default()
            .with_committed_offset(offset)
            .with_committed_leader_epoch(epoch)
            .with_committed_metadata(Some(word(metadata)));
        let topic = TxnOffsetCommitRequestTopic::default().with_name(named("orders"));
        let request = TxnOffsetCommitRequest::default()
            .with_transactional_id(id())
            .with_group_id(billing())
            .with_producer_id(producer.producer_id)
            .with_producer_epoch(producer.producer_epoch)
            .with_topics(vec![topic.with_partitions(vec![partition])]);
        retry(|| {
            let response: TxnOffsetCommitResponse = self.client.ask(ApiKey::TxnOffsetCommit, 5, &request);
            response.topics[0].partitions[0].error_code
        });
        before_end(self);
        let end = EndTxnRequest::default()
            .with_transactional_id(id())
            .with_producer_id(producer.producer_id)
            .with_producer_epoch(producer.producer_epoch)
            .with_committed(commit);
        retry(|| client.ask::<EndTxnResponse>(ApiKey::EndTxn, 5, &end).error_code);
    }

    /// Joins with the classic protocol and a subscription to `orders`.
    fn join(&mut self, protocol_type: &str) -> JoinGroupResponse {
        let mut metadata = BytesMut::new();
        metadata.put_i16(0);
        let subscription = ConsumerProtocolSubscription::default().with_topics(vec![word("orders")]);
        subscription.encode(&mut metadata, 0).expect("a subscription");
        let protocol = JoinGroupRequestProtocol::default().with_name(word("range"));
        let request = JoinGroupRequest::default()
            .with_group_id(billing())
            .with_session_timeout_ms(60_000)
            .with_rebalance_timeout_ms(60_000)
            .with_protocol_type(word(protocol_type))
            .with_protocols(vec![protocol.with_metadata(metadata.freeze())]);
        let response: JoinGroupResponse = self.client.ask(ApiKey::JoinGroup, 3, &request);
        assert_eq!(response.error_code, 0);
        response
    }

    fn leave(&mut self, member: JoinGroupResponse) {
        let request = LeaveGroupRequest::default().with_group_id(billing()).with_member_id(member.member_id);
        assert_eq!(self.client.ask::<LeaveGroupResponse>(ApiKey::LeaveGroup, 2, &request).error_code, 0);
    }

    fn crash_coordinator(&self) {
        let index =
            self.addresses.iter().position(|&address| Some(address) == self.client.peer()).expect("a broker");
        self.live.act(&format!("crash broker-{}", index + 1)).expect("the broker is running");
    }
}

/// Source: `OffsetMetadataManager.commitOffset`, `fetchOffsets`, `replay`.
#[test]
fn offset_metadata_and_leader_epochs_are_returned_even_after_a_coordinator_failover() {
    let mut group = Billing::start();
    assert_eq!(group.commit("orders", &[(1, 0, "first"), (2, 0, "second")]), [0, 0]);
    assert_eq!(group.commit("orders", &[(5, 3, "my note # 订单"), (6, -1, "")]), [0, 0]);
    let long = "x".repeat(4097);
    let errors = group.commit("orders", &[(9, 4, &long), (7, -1, ""), (9, 4, &long)]);
    assert_eq!(errors, [OFFSET_METADATA_TOO_LARGE, 0, UNKNOWN_TOPIC_OR_PARTITION]);
    group.expect("orders", 0, (5, 3, "my note # 订单"));
    group.crash_coordinator();
    group.expect("orders", 0, (5, 3, "my note # 订单"));
    group.expect("orders", 1, (7, -1, ""));
    let session = group.live.stop();
    assert!(!session.text.contains("note"));
    assert_replays(&session);
}

/// Source: `OffsetMetadataManager.commitTransactionalOffset`, `replayEndTransactionMarker`.
#[test]
fn metadata_in_a_transaction_counts_only_if_it_commits() {
    let mut group = Billing::start();
    group.transact((5, 1, "committed"), true, |_| {});
    group.expect("orders", 0, (5, 1, "committed"));
    group.transact((6, 2, "aborted"), false, |_| {});
    group.expect("orders", 0, (5, 1, "committed"));
    group.crash_coordinator();
    group.expect("orders", 0, (5, 1, "committed"));
    assert_replays(&group.live.stop());
}

/// Source: KIP-496; OffsetMetadataManagerTest.testGenericGroupOffsetDeleteWithErrors.
#[test]
fn offsets_can_be_deleted_unless_a_member_subscribes_to_their_topic() {
    let mut group = Billing::start();
    assert_eq!(group.delete("billing", &["orders"]), (GROUP_ID_NOT_FOUND, vec![]));
    assert_eq!(group.delete("", &["orders"]), (INVALID_GROUP_ID, vec![]));
    group.commit("orders", &[(5, 1, "deleted"), (6, 1, "kept")]);
    group.commit("old", &[(7, 1, "")]);
    let member = group.join("consumer");
    let errors = vec![GROUP_SUBSCRIBED_TO_TOPIC, 0, UNKNOWN_TOPIC_OR_PARTITION];
    assert_eq!(group.delete("billing", &["orders", "old", "nothing"]), (0, errors));
    group.expect("orders", 0, (5, 1, "deleted"));
    group.expect("old", 0, NO_OFFSET);
    group.leave(member);
    assert_eq!(group.delete("billing", &["orders", "old"]), (0, vec![0, 0]));
    group.crash_coordinator();
    group.expect("orders", 0, NO_OFFSET);
    group.expect("orders", 1, (6, 1, "kept"));
    assert_replays(&group.live.stop());
}

/// Source: `ClassicGroup.validateOffsetDelete`, `ConsumerGroup.isSubscribedToTopic`.
#[test]
fn other_protocol_types_must_be_empty_and_kip_848_members_protect_their_topics() {
    let mut group = Billing::start();
    let member = group.join("connect");
    assert_eq!(group.delete("billing", &["old"]), (NON_EMPTY_GROUP, vec![]));
    group.leave(member);
    assert_eq!(group.delete("billing", &["old"]), (0, vec![0]));
    let join = ConsumerGroupHeartbeatRequest::default()
        .with_group_id(billing())
        .with_member_id(word("3XkaQ"))
        .with_rebalance_timeout_ms(45_000)
        .with_subscribed_topic_names(Some(vec![named("orders")]))
        .with_topic_partitions(Some(Vec::new()));
    let _: ConsumerGroupHeartbeatResponse = group.client.ask(ApiKey::ConsumerGroupHeartbeat, 1, &join);
    assert_eq!(group.delete("billing", &["orders", "old"]), (0, vec![GROUP_SUBSCRIBED_TO_TOPIC, 0]));
    assert_replays(&group.live.stop());
}

/// Source: `OffsetMetadataManager.deleteOffsets`, and `replay` of a tombstone.
#[test]
fn a_deletion_cancels_the_offset_of_an_open_transaction() {
    let mut group = Billing::start();
    group.transact((5, 1, "pending"), true, |group| {
        assert_eq!(group.delete("billing", &["orders"]), (0, vec![0]))
    });
    group.expect("orders", 0, NO_OFFSET);
    group.crash_coordinator();
    group.expect("orders", 0, NO_OFFSET);
    assert_replays(&group.live.stop());
}

/// Source: `ClassicGroup.validateOffsetCommit`. aiokafka sends TxnOffsetCommit v0, which has no member id.
#[test]
fn a_transaction_may_commit_for_a_group_with_members_without_naming_one() {
    let mut billing = Billing::start();
    billing.join("consumer");
    billing.transact((7, 0, "note"), true, |_| {});
    billing.expect("orders", 0, (7, 0, "note"));
}
