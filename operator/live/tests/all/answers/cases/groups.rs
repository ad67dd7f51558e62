//! Classic groups: joining, leaving, describing, deleting and committing offsets.
//!
//! Source: JoinGroupRequestTest, SyncGroupRequestTest, HeartbeatRequestTest, LeaveGroupRequestTest,
//! OffsetCommitRequestTest, OffsetFetchRequestTest, DescribeGroupsRequestTest, DeleteGroupsRequestTest.

use super::topics::{create, placed};
use crate::answers::kafka::{Kafka, topic, word};
use bytes::Bytes;
use kafka_protocol::messages::join_group_request::JoinGroupRequestProtocol;
use kafka_protocol::messages::offset_commit_request::{
    OffsetCommitRequestPartition, OffsetCommitRequestTopic,
};
use kafka_protocol::messages::offset_fetch_request::OffsetFetchRequestTopic;
use kafka_protocol::messages::sync_group_request::SyncGroupRequestAssignment;
use kafka_protocol::messages::{
    ConsumerGroupDescribeRequest, ConsumerGroupHeartbeatRequest, DeleteGroupsRequest, DescribeGroupsRequest,
    FindCoordinatorRequest, GroupId, HeartbeatRequest, JoinGroupRequest, LeaveGroupRequest,
    ListGroupsRequest, OffsetCommitRequest, OffsetFetchRequest, SyncGroupRequest,
};
use kafka_protocol::protocol::StrBytes;

fn id(name: &str) -> GroupId {
    GroupId(word(name))
}

fn join(group: &str, member: &str) -> JoinGroupRequest {
    let protocol =
        JoinGroupRequestProtocol::default().with_name(word("range")).with_metadata(Bytes::from("told"));
    JoinGroupRequest::default()
        .with_group_id(id(group))
        .with_member_id(word(member))
        .with_session_timeout_ms(30_000)
        .with_rebalance_timeout_ms(30_000)
        .with_protocol_type(word("consumer"))
        .with_protocols(vec![protocol])
}

fn sync(group: &str, member: &StrBytes, generation: i32) -> SyncGroupRequest {
    let given = SyncGroupRequestAssignment::default()
        .with_member_id(member.clone())
        .with_assignment(Bytes::from("yours"));
    SyncGroupRequest::default()
        .with_group_id(id(group))
        .with_member_id(member.clone())
        .with_generation_id(generation)
        .with_assignments(vec![given])
}

fn heartbeat(group: &str, member: &StrBytes, generation: i32) -> HeartbeatRequest {
    HeartbeatRequest::default()
        .with_group_id(id(group))
        .with_member_id(member.clone())
        .with_generation_id(generation)
}

fn commit(group: &str, member: &StrBytes, generation: i32, index: i32, offset: i64) -> OffsetCommitRequest {
    let partition =
        OffsetCommitRequestPartition::default().with_partition_index(index).with_committed_offset(offset);
    let partition = partition.with_committed_metadata(Some(word("")));
    let topic =
        OffsetCommitRequestTopic::default().with_name(topic("offsets")).with_partitions(vec![partition]);
    OffsetCommitRequest::default()
        .with_group_id(id(group))
        .with_member_id(member.clone())
        .with_generation_id_or_member_epoch(generation)
        .with_topics(vec![topic])
}

fn committed(group: &str, partitions: &[i32]) -> OffsetFetchRequest {
    let topic = OffsetFetchRequestTopic::default()
        .with_name(topic("offsets"))
        .with_partition_indexes(partitions.to_vec());
    OffsetFetchRequest::default().with_group_id(id(group)).with_topics(Some(vec![topic]))
}

/// Waits until the group's coordinator is ready and returns its broker id.
fn coordinator(kafka: &mut Kafka, group: &str) -> usize {
    let request = FindCoordinatorRequest::default().with_key(word(group));
    let found = kafka.until(1, 2, &request, |response| response.error_code == 0).node_id.0 as usize;
    let request = DescribeGroupsRequest::default().with_groups(vec![id(group)]);
    kafka.until(found, 0, &request, |response| ![14, 15, 16].contains(&response.groups[0].error_code));
    found
}

#[test]
fn members_join_commit_leave_and_are_described() {
    let mut kafka = Kafka::start("groups");
    kafka.look(1, 4, &create(vec![placed("offsets", &[&[1, 2], &[1, 2]])]));
    kafka.settle(&["offsets"]);
    let at = coordinator(&mut kafka, "readers");
    let elsewhere = coordinator(&mut kafka, "nobody");
    for version in kafka.versions::<FindCoordinatorRequest>(0..=3) {
        kafka.ask(1, "a group", version, &FindCoordinatorRequest::default().with_key(word("readers")));
    }
    // Older versions join without first requesting a member id (KIP-394).
    for version in kafka.versions::<JoinGroupRequest>(2..=3) {
        let group = format!("old-{version}");
        let at = coordinator(&mut kafka, &group);
        kafka.ask(at, "the first time", version, &join(&group, ""));
    }
    let mut member = StrBytes::default();
    for version in kafka.versions::<JoinGroupRequest>(4..=9) {
        member = kafka.ask(at, "the first time", version, &join("readers", "")).member_id;
    }
    let joined = kafka.ask(at, "with the id that it was given", 5, &join("readers", member.as_str()));
    let generation = joined.generation_id;
    for version in kafka.versions::<SyncGroupRequest>(0..=4) {
        kafka.ask(at, "the leader", version, &sync("readers", &member, generation));
    }
    wrong(&mut kafka, at, &member, generation);
    offsets(&mut kafka, at, &member, generation);
    for version in kafka.versions::<DescribeGroupsRequest>(0..=6) {
        let request = |name| DescribeGroupsRequest::default().with_groups(vec![id(name)]);
        kafka.ask(at, "a group", version, &request("readers"));
        kafka.ask(elsewhere, "one that is not there", version, &request("nobody"));
    }
    for version in kafka.versions::<ConsumerGroupDescribeRequest>(0..=1) {
        let request = |name| ConsumerGroupDescribeRequest::default().with_group_ids(vec![id(name)]);
        kafka.ask(at, "a classic group", version, &request("readers"));
        kafka.ask(elsewhere, "one that is not there", version, &request("nobody"));
    }
    let delete = |name: &str| DeleteGroupsRequest::default().with_groups_names(vec![id(name)]);
    kafka.ask(at, "one with members", 1, &delete("readers"));
    for version in kafka.versions::<LeaveGroupRequest>(0..=2) {
        let request =
            LeaveGroupRequest::default().with_group_id(id("readers")).with_member_id(member.clone());
        kafka.ask(at, if version == 0 { "the only member" } else { "once more" }, version, &request);
    }
    let request = DescribeGroupsRequest::default().with_groups(vec![id("readers")]);
    kafka.ask(at, "without members", 4, &request);
    for version in kafka.versions::<ListGroupsRequest>(0..=4) {
        let mut response = kafka.look(at, version, &ListGroupsRequest::default());
        // Ignore the other groups.
        response.groups.retain(|group| group.group_id == id("readers"));
        kafka.note("one group of them", version, &ListGroupsRequest::default(), &response);
    }
    kafka.ask(at, "without members", 1, &delete("readers"));
    kafka.ask(elsewhere, "one that is not there", 1, &delete("nobody"));
    kafka.ask(at, "what was deleted", 5, &committed("readers", &[0]));
    kafka.end();
}

fn wrong(kafka: &mut Kafka, at: usize, member: &StrBytes, generation: i32) {
    let stranger = word("somebody");
    for version in kafka.versions::<HeartbeatRequest>(0..=4) {
        kafka.ask(at, "a member", version, &heartbeat("readers", member, generation));
    }
    kafka.ask(at, "a wrong generation", 3, &heartbeat("readers", member, generation + 1));
    kafka.ask(at, "a stranger", 3, &heartbeat("readers", &stranger, generation));
    let elsewhere = coordinator(kafka, "nobody");
    kafka.ask(elsewhere, "an unknown group", 3, &heartbeat("nobody", member, generation));
    kafka.ask(at, "an empty group", 3, &heartbeat("", member, generation));
    kafka.ask(at, "a wrong generation", 3, &sync("readers", member, generation + 1));
    kafka.ask(at, "a stranger", 3, &sync("readers", &stranger, generation));
    kafka.ask(at, "a stranger", 5, &join("readers", "somebody"));
    kafka.ask(at, "a session that is too short", 5, &join("readers", "").with_session_timeout_ms(10));
    kafka.ask(at, "a session that is too long", 5, &join("readers", "").with_session_timeout_ms(i32::MAX));
    kafka.ask(at, "no protocols", 5, &join("readers", "").with_protocols(Vec::new()));
    kafka.ask(at, "an empty group", 5, &join("", ""));
    let other = JoinGroupRequestProtocol::default().with_name(word("other"));
    kafka.ask(at, "another protocol", 5, &join("readers", "").with_protocols(vec![other]));
    kafka.ask(at, "another type", 5, &join("readers", "").with_protocol_type(word("connect")));
    let leave = |member: &StrBytes| {
        LeaveGroupRequest::default().with_group_id(id("readers")).with_member_id(member.clone())
    };
    kafka.ask(at, "a stranger", 1, &leave(&stranger));
    let other = if at == 1 { 2 } else { 1 };
    // A broker that coordinates other groups does not know this group.
    kafka.ask(other, "another broker", 3, &heartbeat("readers", member, generation));
    kafka.ask(other, "another broker", 4, &DescribeGroupsRequest::default().with_groups(vec![id("readers")]));
}

fn offsets(kafka: &mut Kafka, at: usize, member: &StrBytes, generation: i32) {
    for version in kafka.versions::<OffsetCommitRequest>(2..=9) {
        kafka.ask(at, "a member", version, &commit("readers", member, generation, 0, 5));
    }
    let nobody = StrBytes::default();
    let stranger = word("somebody");
    kafka.ask(at, "a wrong generation", 7, &commit("readers", member, generation + 1, 0, 9));
    kafka.ask(at, "a stranger", 7, &commit("readers", &stranger, generation, 0, 9));
    kafka.ask(at, "an unknown partition", 7, &commit("readers", member, generation, 9, 9));
    kafka.ask(at, "nobody, while there are members", 7, &commit("readers", &nobody, -1, 0, 9));
    let elsewhere = coordinator(kafka, "loners");
    kafka.ask(elsewhere, "nobody, for a new group", 7, &commit("loners", &nobody, -1, 0, 9));
    for version in kafka.versions::<OffsetFetchRequest>(1..=7) {
        kafka.ask(at, "one committed, one not, one unknown", version, &committed("readers", &[0, 1, 9]));
    }
    let all = OffsetFetchRequest::default().with_group_id(id("readers")).with_topics(None);
    kafka.ask(at, "everything", 5, &all);
    let elsewhere = coordinator(kafka, "nobody");
    kafka.ask(elsewhere, "an unknown group", 5, &committed("nobody", &[0]));
}

/// Source: KIP-848, ConsumerGroupHeartbeatRequestTest.
#[test]
fn a_member_of_the_new_protocol_is_given_partitions() {
    let mut kafka = Kafka::start("members");
    kafka.look(1, 4, &create(vec![placed("given", &[&[1, 2], &[1, 2]])]));
    kafka.settle(&["given"]);
    let at = coordinator(&mut kafka, "modern");
    let beat = |epoch: i32| {
        ConsumerGroupHeartbeatRequest::default()
            .with_group_id(id("modern"))
            .with_member_id(word("AAAAAAAAAAAAAAAAAAAAAQ"))
            .with_member_epoch(epoch)
    };
    let join = beat(0)
        .with_rebalance_timeout_ms(30_000)
        .with_subscribed_topic_names(Some(vec![topic("given")]))
        .with_topic_partitions(Some(Vec::new()));
    kafka.ask(at, "without topics", 1, &beat(0));
    kafka.ask(at, "no group", 1, &join.clone().with_group_id(id("")));
    let epoch = kafka.ask(at, "the first time", 1, &join).member_epoch;
    kafka.ask(at, "nothing new", 1, &beat(epoch));
    kafka.ask(at, "an epoch that has not come", 1, &beat(epoch + 1));
    kafka.ask(at, "a stranger", 1, &beat(epoch).with_member_id(word("AAAAAAAAAAAAAAAAAAAAAg")));
    kafka.ask(at, "who leaves", 1, &beat(-1));
    kafka.ask(at, "who has left", 1, &beat(epoch));
    kafka.end();
}
