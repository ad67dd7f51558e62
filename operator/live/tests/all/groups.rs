//! Consumer groups with real clients: KIP-848, and static membership in the classic protocol.
//!
//! Source: ConsumerGroupHeartbeatRequestTest, ConsumerGroupDescribeRequestTest, OffsetCommitRequestTest, KIP-345.

use crate::client::{Client, assert_replays, named, start, topic, wait_for, word};
use crate::coordinator::coordinator;
use bytes::Bytes;
use kafka_protocol::messages::consumer_group_heartbeat_request::TopicPartitions;
use kafka_protocol::messages::join_group_request::JoinGroupRequestProtocol;
use kafka_protocol::messages::offset_commit_request::{
    OffsetCommitRequestPartition, OffsetCommitRequestTopic,
};
use kafka_protocol::messages::offset_fetch_request::{OffsetFetchRequestGroup, OffsetFetchRequestTopics};
use kafka_protocol::messages::sync_group_request::SyncGroupRequestAssignment;
use kafka_protocol::messages::*;

/// Before 4.3, a new member's assignment is not delayed (KIP-1263).
const THREE: &str = "release 4.2\nbrokers 3\ntopic orders partitions 2 replicas 3\n";
const LOADS: i16 = 14;
const GROUP_ID_NOT_FOUND: i16 = 69;
const FENCED_INSTANCE_ID: i16 = 82;
const STALE_MEMBER_EPOCH: i16 = 113;

/// A full heartbeat, as sent by a joining member.
fn joins(member: &str, topics: &[&str]) -> ConsumerGroupHeartbeatRequest {
    ConsumerGroupHeartbeatRequest::default()
        .with_group_id(GroupId(word("billing")))
        .with_member_id(word(member))
        .with_rebalance_timeout_ms(45_000)
        .with_subscribed_topic_names(Some(topics.iter().map(|topic| named(topic)).collect()))
        .with_topic_partitions(Some(Vec::new()))
}

/// A minimal heartbeat that only keeps the member alive.
fn lives(member: &str, epoch: i32) -> ConsumerGroupHeartbeatRequest {
    ConsumerGroupHeartbeatRequest::default()
        .with_group_id(GroupId(word("billing")))
        .with_member_id(word(member))
        .with_member_epoch(epoch)
}

fn beat(client: &mut Client, request: &ConsumerGroupHeartbeatRequest) -> ConsumerGroupHeartbeatResponse {
    wait_for(|| {
        let response: ConsumerGroupHeartbeatResponse = client.ask(ApiKey::ConsumerGroupHeartbeat, 1, request);
        // A new coordinator has to load its log first.
        (response.error_code != LOADS).then_some(response)
    })
}

/// The partitions assigned in a response, or `None` if the assignment is unchanged.
fn given(response: &ConsumerGroupHeartbeatResponse) -> Option<Vec<i32>> {
    let topics = &response.assignment.as_ref()?.topic_partitions;
    Some(topics.iter().flat_map(|topic| topic.partitions.clone()).collect())
}

fn commit(client: &mut Client, (member, epoch): (&str, i32), offset: i64) -> i16 {
    let partition = OffsetCommitRequestPartition::default().with_committed_offset(offset);
    let topic =
        OffsetCommitRequestTopic::default().with_name(named("orders")).with_partitions(vec![partition]);
    let request = OffsetCommitRequest::default()
        .with_group_id(GroupId(word("billing")))
        .with_generation_id_or_member_epoch(epoch)
        .with_member_id(word(member))
        .with_topics(vec![topic]);
    let response: OffsetCommitResponse = client.ask(ApiKey::OffsetCommit, 9, &request);
    response.topics[0].partitions[0].error_code
}

#[test]
fn members_with_their_own_ids_share_a_topic_and_survive_a_coordinator_failover() {
    let (live, addresses) = start(THREE);
    let orders = topic(&addresses, "orders");
    let mut client = coordinator(&addresses, 0, "billing", "first");
    let one = "3XkaQ-_8TvKq0example7A";
    let two = "9aabQ-_8TvKq0example7B";
    let response = beat(&mut client, &joins(one, &["orders"]));
    assert_eq!((response.error_code, response.member_epoch, given(&response)), (0, 1, Some(vec![0, 1])));
    let assigned = response.assignment.expect("the response has an assignment").topic_partitions;
    assert_eq!(assigned[0].topic_id, orders.topic_id, "the same as in Metadata");
    assert_eq!(given(&beat(&mut client, &lives(one, 1))), None, "nothing has changed");

    // The second member waits for the first to revoke a partition.
    let response = beat(&mut client, &joins(two, &["orders"]));
    assert_eq!((response.member_epoch, given(&response)), (2, Some(Vec::new())));
    let response = beat(&mut client, &lives(one, 1));
    let kept = given(&response).expect("a reduced assignment");
    assert_eq!((response.member_epoch, kept.len()), (1, 1));
    let owned = TopicPartitions::default().with_topic_id(orders.topic_id).with_partitions(kept.clone());
    let response = beat(&mut client, &lives(one, 1).with_topic_partitions(Some(vec![owned])));
    assert_eq!(response.member_epoch, 2);
    let other =
        given(&beat(&mut client, &lives(two, 2))).expect("the partitions that the first member gave up");
    assert!(other.len() == 1 && other != kept);

    assert_eq!(commit(&mut client, (one, 2), 5), 0);
    assert_eq!(commit(&mut client, (one, 1), 6), STALE_MEMBER_EPOCH);
    let place = addresses.iter().position(|&address| Some(address) == client.peer()).expect("a broker");
    live.act(&format!("crash broker-{}", place + 1)).expect("the action is enabled");
    let mut client = wait_for(|| {
        let mut client = coordinator(&addresses, 0, "billing", "first");
        client.try_ask::<ConsumerGroupHeartbeatResponse>(
            ApiKey::ConsumerGroupHeartbeat,
            1,
            &lives(one, 2),
        )?;
        Some(client)
    });
    let response = beat(&mut client, &lives(one, 2));
    assert_eq!(
        (response.error_code, response.member_epoch),
        (0, 2),
        "the member id was restored from the log"
    );

    let describe = ConsumerGroupDescribeRequest::default().with_group_ids(vec![GroupId(word("billing"))]);
    let response: ConsumerGroupDescribeResponse = client.ask(ApiKey::ConsumerGroupDescribe, 1, &describe);
    let ids: Vec<&str> = response.groups[0].members.iter().map(|member| member.member_id.as_str()).collect();
    assert_eq!((response.groups[0].group_state.as_str(), ids), ("Stable", vec![one, two]));

    let asked =
        OffsetFetchRequestTopics::default().with_name(named("orders")).with_partition_indexes(vec![0, 1]);
    let group = OffsetFetchRequestGroup::default()
        .with_group_id(GroupId(word("billing")))
        .with_member_id(Some(word(one)))
        .with_member_epoch(2)
        .with_topics(Some(vec![asked]));
    let fetch = OffsetFetchRequest::default().with_groups(vec![group]);
    let response: OffsetFetchResponse = client.ask(ApiKey::OffsetFetch, 9, &fetch);
    let offsets = response.groups[0].topics[0].partitions.iter().map(|partition| partition.committed_offset);
    assert_eq!(offsets.collect::<Vec<_>>(), [5, -1]);
    assert_eq!(beat(&mut client, &lives(one, -1)).member_epoch, -1);
    assert_replays(&live.stop());
}

#[test]
fn a_new_topic_is_assigned_to_existing_subscribers() {
    let (live, addresses) = start("brokers 1\n");
    let mut client = coordinator(&addresses, 0, "billing", "waits");
    let response = beat(&mut client, &joins("3XkaQ", &["later"]));
    assert_eq!(given(&response), Some(Vec::new()));
    live.act("create-topic later 1 1").expect("the topic does not exist yet");
    topic(&addresses, "later");
    let mut epoch = response.member_epoch;
    let partitions = wait_for(|| {
        let response = beat(&mut client, &lives("3XkaQ", epoch));
        epoch = response.member_epoch;
        given(&response).filter(|given| !given.is_empty())
    });
    assert_eq!(partitions, [0]);
    assert_replays(&live.stop());
}

/// Source: ConsumerGroupHeartbeatRequestTest.testConsumerGroupHeartbeatWithRegularExpression.
#[test]
fn a_regex_subscription_gets_the_matching_topics() {
    let (live, addresses) = start(
        "release 4.2\nbrokers 1\ntopic orders-1 partitions 1 replicas 1\n\
        topic orders-2 partitions 1 replicas 1\ntopic letters partitions 1 replicas 1\n",
    );
    let mut client = coordinator(&addresses, 0, "billing", "matches");
    let of = |pattern| joins("3XkaQ", &[]).with_subscribed_topic_regex(Some(word(pattern)));
    assert_eq!(beat(&mut client, &of("(")).error_code, 128, "INVALID_REGULAR_EXPRESSION");
    assert_eq!(given(&beat(&mut client, &of("^orders-[0-9]+"))), Some(vec![0, 0]));
    assert_replays(&live.stop());
}

/// Clients can choose arbitrary ids, and a coordinator must be able to read back any id that it writes.
#[test]
fn members_with_unusual_ids_survive_a_coordinator_failover_or_are_rejected() {
    let (live, addresses) = start(THREE);
    let mut client = coordinator(&addresses, 0, "billing", "strange");
    let long = "m".repeat(249);
    let ids = ["a:m1", "consumer-1-2", "x=y", "100%3A", "+", "::", long.as_str()];
    for id in ids {
        let response =
            beat(&mut client, &joins(id, &["orders"]).with_instance_id(Some(word(&format!("{id}=1")))));
        let is_long = id.len() > 200;
        assert_eq!(response.error_code, if is_long { 24 } else { 0 }, "{id}");
    }
    for id in ["", "two words", "#"] {
        assert_ne!(beat(&mut client, &joins(id, &["orders"])).error_code, 0);
    }
    let place = addresses.iter().position(|&address| Some(address) == client.peer()).expect("a broker");
    live.act(&format!("crash broker-{}", place + 1)).expect("the action is enabled");
    let describe = ConsumerGroupDescribeRequest::default().with_group_ids(vec![GroupId(word("billing"))]);
    let members = wait_for(|| {
        let mut client = coordinator(&addresses, 0, "billing", "strange");
        let response: ConsumerGroupDescribeResponse =
            client.try_ask(ApiKey::ConsumerGroupDescribe, 1, &describe)?;
        Some(response.groups[0].members.clone()).filter(|members| !members.is_empty())
    });
    for id in &ids[..6] {
        let found = members.iter().find(|member| member.member_id.as_str() == *id);
        assert_eq!(
            found.and_then(|candidate| candidate.instance_id.clone()),
            Some(word(&format!("{id}=1"))),
            "{id}"
        );
    }
    assert_replays(&live.stop());
}

/// Joins as a static member without a member id.
fn join(client: &mut Client, instance: &str, version: i16) -> JoinGroupResponse {
    let protocol =
        JoinGroupRequestProtocol::default().with_name(word("range")).with_metadata(Bytes::from("told"));
    let request = JoinGroupRequest::default()
        .with_group_id(GroupId(word("billing")))
        .with_session_timeout_ms(10_000)
        .with_rebalance_timeout_ms(10_000)
        .with_group_instance_id(Some(word(instance)))
        .with_protocol_type(word("consumer"))
        .with_protocols(vec![protocol]);
    wait_for(|| {
        let response: JoinGroupResponse = client.ask(ApiKey::JoinGroup, version, &request);
        (response.error_code != LOADS).then_some(response)
    })
}

fn sync(client: &mut Client, joined: &JoinGroupResponse, assignment: &'static str) -> Bytes {
    let given = SyncGroupRequestAssignment::default()
        .with_member_id(joined.member_id.clone())
        .with_assignment(Bytes::from(assignment));
    let request = SyncGroupRequest::default()
        .with_group_id(GroupId(word("billing")))
        .with_generation_id(joined.generation_id)
        .with_member_id(joined.member_id.clone())
        .with_group_instance_id(Some(word("shop-1")))
        .with_assignments(vec![given]);
    let response: SyncGroupResponse = client.ask(ApiKey::SyncGroup, 5, &request);
    assert_eq!(response.error_code, 0);
    response.assignment
}

/// Source: KIP-345, GroupMetadataManagerTest.testStaticMemberRejoinWithUnknownMemberIdAndNoProtocolChange.
#[test]
fn a_rejoining_static_member_keeps_its_assignment_and_fences_its_old_id() {
    let (live, addresses) = start(THREE);
    let mut client = coordinator(&addresses, 0, "billing", "static");
    let first = join(&mut client, "shop-1", 9);
    assert_eq!((first.error_code, first.generation_id), (0, 1));
    assert_eq!(first.members[0].group_instance_id, Some(word("shop-1")));
    assert_eq!(first.members[0].metadata, Bytes::from("told"));
    assert_eq!(sync(&mut client, &first, "yours"), Bytes::from("yours"));

    let again = join(&mut client, "shop-1", 9);
    assert_eq!((again.error_code, again.generation_id), (0, 1), "no rebalance");
    assert_ne!(again.member_id, first.member_id);
    assert_eq!(sync(&mut client, &again, "another's"), Bytes::from("yours"));
    assert!(again.skip_assignment && !first.skip_assignment, "KIP-814");
    assert_eq!((&again.leader, &again.members[0].metadata), (&again.member_id, &Bytes::from("told")));
    let older = join(&mut client, "shop-1", 8);
    assert_eq!((&older.leader, older.members.len()), (&again.member_id, 0));
    let beat = HeartbeatRequest::default()
        .with_group_id(GroupId(word("billing")))
        .with_generation_id(1)
        .with_member_id(first.member_id)
        .with_group_instance_id(Some(word("shop-1")));
    let response: HeartbeatResponse = client.ask(ApiKey::Heartbeat, 4, &beat);
    assert_eq!(response.error_code, FENCED_INSTANCE_ID);

    // An administrator identifies the member only by its instance id.
    let member = leave_group_request::MemberIdentity::default().with_group_instance_id(Some(word("shop-1")));
    let leave =
        LeaveGroupRequest::default().with_group_id(GroupId(word("billing"))).with_members(vec![member]);
    let response: LeaveGroupResponse = client.ask(ApiKey::LeaveGroup, 5, &leave);
    assert_eq!((response.error_code, response.members[0].error_code), (0, 0));
    assert_replays(&live.stop());
}

/// Source: KIP-848 is available from 4.0; `ApiKeys` in 2.8.
#[test]
fn an_old_broker_offers_only_the_apis_of_its_release() {
    let (live, addresses) = start("release 2.8\nbrokers 1\n");
    let mut client = Client::to(addresses[0], "old");
    let response: ApiVersionsResponse = client.ask(
        ApiKey::ApiVersions,
        3,
        &ApiVersionsRequest::default().with_client_software_name(word("x")),
    );
    let newest = |key: ApiKey| {
        response.api_keys.iter().find(|api| api.api_key == key as i16).map(|api| api.max_version)
    };
    assert_eq!((newest(ApiKey::Produce), newest(ApiKey::Fetch)), (Some(9), Some(12)));
    assert_eq!(newest(ApiKey::ConsumerGroupHeartbeat), None);
    let refused: Option<ConsumerGroupHeartbeatResponse> =
        client.try_ask(ApiKey::ConsumerGroupHeartbeat, 1, &joins("3XkaQ", &[]));
    assert_eq!(refused, None, "the connection is closed");
    live.stop();
}

/// Source: `GroupMetadataManager.describeGroups`, KIP-1043.
#[test]
fn describe_groups_does_not_find_a_group_of_the_consumer_protocol() {
    let (_live, addresses) = start(THREE);
    topic(&addresses, "orders");
    let mut client = coordinator(&addresses, 0, "billing", "first");
    assert_eq!(beat(&mut client, &joins("3XkaQ-_8TvKq0example7A", &["orders"])).error_code, 0);
    let request = DescribeGroupsRequest::default().with_groups(vec![GroupId(word("billing"))]);
    let not_classic = Some("Group billing is not a classic group.");
    for (version, error) in [(5, (0, None)), (6, (GROUP_ID_NOT_FOUND, not_classic))] {
        let response: DescribeGroupsResponse = client.ask(ApiKey::DescribeGroups, version, &request);
        let group = &response.groups[0];
        assert_eq!((group.group_state.as_str(), group.protocol_type.as_str()), ("Dead", ""));
        assert_eq!((group.error_code, group.error_message.as_deref()), error);
    }
}
