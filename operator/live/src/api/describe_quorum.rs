//! DescribeQuorum: the leader, voters and observers of the metadata quorum.
//!
//! It reads the current state and is not recorded in the run.
//! Source: `KafkaRaftClient.handleDescribeQuorumRequest`.

use super::metadata::number;
use super::{Answer, Call, Caller, read, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::describe_quorum_response::{PartitionData, ReplicaState, TopicData};
use kafka_protocol::messages::{BrokerId, DescribeQuorumRequest, DescribeQuorumResponse};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::kraft::ReplicaState as Known;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::genesis::Genesis;
use std::time::SystemTime;

/// How long an observer is listed after its last fetch (`OBSERVER_SESSION_TIMEOUT_MS`).
const OBSERVER_TIMEOUT: Span = Span::secs(300);
const METADATA_TOPIC: &str = "__cluster_metadata";

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DescribeQuorumRequest = read(&call)?;
    let found = caller.cluster.with(|state| quorum_state(state));
    let about = found.as_ref().map_or(-1, |found| found.leader_id.0);
    let topics = request.topics.into_iter().map(|topic| {
        let is_metadata = topic.topic_name.as_str() == METADATA_TOPIC;
        let partitions = topic.partitions.iter().map(|asked| {
            let refuse = |code| PartitionData::default().with_error_code(code);
            let found = match &found {
                _ if !is_metadata || asked.partition_index != 0 => {
                    refuse(ResponseError::UnknownTopicOrPartition.code())
                }
                Some(found) => found.clone(),
                None => refuse(ResponseError::NotLeaderOrFollower.code()).with_leader_id(BrokerId(-1)),
            };
            found.with_partition_index(asked.partition_index)
        });
        let partitions = partitions.collect();
        TopicData::default().with_topic_name(topic.topic_name).with_partitions(partitions)
    });
    let answer = DescribeQuorumResponse::default().with_topics(topics.collect());
    write(&answer, call.version, format!("leader is controller {about}"))
}

/// The leader's view of the quorum, or `None` if there is no leader.
fn quorum_state(state: &State) -> Option<PartitionData> {
    let world = state.history.sim().world();
    let now = state.time();
    let me = world.active_controller()?;
    let quorum = world.process(me)?.quorum()?;
    let leader = quorum.role().as_leader()?;
    let wall = SystemTime::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_millis() as i64);
    let replica = |found: &Known| {
        let is_me = found.key.id == me;
        // The leader reports the current time for itself.
        let then = |time: Option<Time>| match time {
            _ if is_me => wall,
            Some(time) => wall - (now.since(time).0 / 1000) as i64,
            None => -1,
        };
        let end = if is_me { Some(quorum.log().end()) } else { found.end };
        ReplicaState::default()
            .with_replica_id(node_id(&world.genesis, found.key.id))
            .with_log_end_offset(end.map_or(-1, |end| end.0 as i64))
            .with_last_fetch_timestamp(then(found.last_fetch))
            .with_last_caught_up_timestamp(then(found.last_caught_up))
    };
    // The broker on a combined node shares its controller's log, so it is not an observer.
    let observes = |found: &&Known| {
        let id = found.key.id;
        let is_remembered = found.last_fetch.is_some_and(|last| now.since(last) < OBSERVER_TIMEOUT);
        let is_replica = id.kind() == NodeKind::Controller || world.genesis.other_role(id).is_none();
        id != me && is_remembered && is_replica
    };
    Some(
        PartitionData::default()
            .with_leader_id(node_id(&world.genesis, me))
            .with_leader_epoch(quorum.epoch().0 as i32)
            .with_high_watermark(quorum.high_watermark().map_or(-1, |offset| offset.0 as i64))
            .with_current_voters(leader.voters().iter().map(replica).collect())
            .with_observers(leader.observers().iter().filter(observes).map(replica).collect()),
    )
}

/// The `node.id`. The simulation numbers both brokers and controllers from 1, so dedicated controllers are reported as
/// 3001, 3002 and so on, or in the next block of a thousand that contains no broker id.
fn node_id(genesis: &Genesis, node: NodeId) -> BrokerId {
    if node.kind() == NodeKind::Broker {
        return number(node);
    }
    if let Some(broker) = genesis.other_role(node) {
        return number(broker);
    }
    let is_free = |thousand: &i32| genesis.broker_ids().all(|id| number(id).0 / 1000 != *thousand);
    BrokerId((3..).find(is_free).unwrap_or(3) * 1000 + i32::from(node.number()))
}
