//! Leader elections, reassignments, the metadata quorum and log directories.
//!
//! Source: PlaintextAdminIntegrationTest.testElectPreferredLeaders,
//! testListReassignmentsDoesNotShowNonReassigningPartitions, DescribeQuorumRequestTest, DescribeLogDirsRequestTest.

use super::topics::{create, placed};
use crate::answers::kafka::{Kafka, topic};
use kafka_protocol::messages::alter_partition_reassignments_request::{
    ReassignablePartition, ReassignableTopic,
};
use kafka_protocol::messages::describe_log_dirs_request::DescribableLogDirTopic;
use kafka_protocol::messages::describe_quorum_request::{PartitionData, TopicData};
use kafka_protocol::messages::elect_leaders_request::TopicPartitions;
use kafka_protocol::messages::list_partition_reassignments_request::ListPartitionReassignmentsTopics;
use kafka_protocol::messages::{
    AlterPartitionReassignmentsRequest, BrokerId, DescribeLogDirsRequest, DescribeQuorumRequest,
    ElectLeadersRequest, ListPartitionReassignmentsRequest,
};

fn elect(name: &str, partitions: &[i32]) -> ElectLeadersRequest {
    let topic = TopicPartitions::default().with_topic(topic(name)).with_partitions(partitions.to_vec());
    ElectLeadersRequest::default().with_topic_partitions(Some(vec![topic])).with_timeout_ms(20_000)
}

fn move_to(name: &str, index: i32, brokers: Option<&[i32]>) -> AlterPartitionReassignmentsRequest {
    let brokers = brokers.map(|brokers| brokers.iter().copied().map(BrokerId).collect());
    let partition = ReassignablePartition::default().with_partition_index(index).with_replicas(brokers);
    let topic = ReassignableTopic::default().with_name(topic(name)).with_partitions(vec![partition]);
    AlterPartitionReassignmentsRequest::default().with_topics(vec![topic]).with_timeout_ms(20_000)
}

#[test]
fn leaders_are_elected_and_partitions_move() {
    let mut kafka = Kafka::start("changes");
    kafka.look(1, 4, &create(vec![placed("moving", &[&[1, 2], &[2, 3]])]));
    kafka.settle(&["moving"]);
    for version in kafka.versions::<ElectLeadersRequest>(0..=2) {
        kafka.ask(1, "who leads already, and what is not there", version, &elect("moving", &[0, 9]));
    }
    kafka.ask(1, "an unknown topic", 1, &elect("nothing", &[0]));
    kafka.ask(1, "every one that needs it", 1, &ElectLeadersRequest::default().with_topic_partitions(None));
    kafka.ask(1, "an unclean one that is not needed", 1, &elect("moving", &[0]).with_election_type(1));

    let each = [
        ("an unknown topic", move_to("nothing", 0, Some(&[1]))),
        ("an unknown partition", move_to("moving", 9, Some(&[1]))),
        ("a broker that is not there", move_to("moving", 0, Some(&[1, 9]))),
        ("the largest id that there could be", move_to("moving", 0, Some(&[65_535]))),
        ("to nobody", move_to("moving", 0, Some(&[]))),
        ("a broker twice", move_to("moving", 0, Some(&[1, 1]))),
        ("nothing to take back", move_to("moving", 0, None)),
        ("where it is", move_to("moving", 0, Some(&[1, 2]))),
        ("to another broker", move_to("moving", 1, Some(&[2, 1]))),
    ];
    for (what, request) in each {
        kafka.ask(1, what, 0, &request);
    }
    let none = ListPartitionReassignmentsRequest::default();
    kafka.until(1, 0, &none, |response| response.topics.is_empty());
    kafka.ask(1, "when all have moved", 0, &none);
    let asked = |name: &str| {
        let topic = ListPartitionReassignmentsTopics::default()
            .with_name(topic(name))
            .with_partition_indexes(vec![0]);
        ListPartitionReassignmentsRequest::default().with_topics(Some(vec![topic]))
    };
    kafka.ask(1, "one that does not move", 0, &asked("moving"));
    kafka.ask(1, "an unknown topic", 0, &asked("nothing"));
    looked_at(&mut kafka);
    kafka.end();
}

fn looked_at(kafka: &mut Kafka) {
    let quorum = |name: &str| {
        let partition = PartitionData::default().with_partition_index(0);
        let topic = TopicData::default().with_topic_name(topic(name)).with_partitions(vec![partition]);
        DescribeQuorumRequest::default().with_topics(vec![topic])
    };
    for version in kafka.versions::<DescribeQuorumRequest>(0..=2) {
        kafka.ask(1, "the metadata", version, &quorum("__cluster_metadata"));
    }
    kafka.ask(1, "another topic", 1, &quorum("moving"));
    let logs = |name: &str| {
        let topic = DescribableLogDirTopic::default().with_topic(topic(name)).with_partitions(vec![0, 9]);
        DescribeLogDirsRequest::default().with_topics(Some(vec![topic]))
    };
    for version in kafka.versions::<DescribeLogDirsRequest>(1..=4) {
        kafka.ask(1, "a topic", version, &logs("moving"));
    }
    kafka.ask(1, "an unknown topic", 1, &logs("nothing"));
}
