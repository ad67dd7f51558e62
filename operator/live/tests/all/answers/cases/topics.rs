//! Describing, creating, expanding and deleting topics.
//!
//! Source: MetadataRequestTest, CreateTopicsRequestTest, CreatePartitionsRequestTest, DeleteTopicsRequestTest.

use crate::answers::kafka::{Kafka, topic, word};
use kafka_protocol::messages::create_partitions_request::{
    CreatePartitionsAssignment, CreatePartitionsTopic,
};
use kafka_protocol::messages::create_topics_request::{
    CreatableReplicaAssignment, CreatableTopic, CreatableTopicConfig,
};
use kafka_protocol::messages::delete_topics_request::DeleteTopicState;
use kafka_protocol::messages::describe_topic_partitions_request::TopicRequest;
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::{
    BrokerId, CreatePartitionsRequest, CreateTopicsRequest, DeleteTopicsRequest,
    DescribeTopicPartitionsRequest, MetadataRequest,
};

/// A topic with a manual replica assignment.
pub(crate) fn placed(name: &str, replicas: &[&[i32]]) -> CreatableTopic {
    let assigned = (0..).zip(replicas).map(|(index, ids)| {
        CreatableReplicaAssignment::default()
            .with_partition_index(index)
            .with_broker_ids(ids.iter().copied().map(BrokerId).collect())
    });
    counted(name, -1, -1).with_assignments(assigned.collect())
}

pub(super) fn counted(name: &str, partitions: i32, replicas: i16) -> CreatableTopic {
    CreatableTopic::default()
        .with_name(topic(name))
        .with_num_partitions(partitions)
        .with_replication_factor(replicas)
}

pub(crate) fn set(topic: CreatableTopic, key: &str, value: &str) -> CreatableTopic {
    let config = CreatableTopicConfig::default().with_name(word(key)).with_value(Some(word(value)));
    topic.with_configs(vec![config])
}

pub(crate) fn create(topics: Vec<CreatableTopic>) -> CreateTopicsRequest {
    CreateTopicsRequest::default().with_topics(topics).with_timeout_ms(20_000)
}

pub(super) fn describe(names: &[&str]) -> MetadataRequest {
    let topics = names.iter().map(|name| MetadataRequestTopic::default().with_name(Some(topic(name))));
    MetadataRequest::default().with_topics(Some(topics.collect())).with_allow_auto_topic_creation(false)
}

#[test]
fn topics_are_described_created_enlarged_and_deleted() {
    let mut kafka = Kafka::start("topics");
    let request = create(vec![placed("orders", &[&[1, 2, 3], &[2, 3, 1]])]);
    kafka.ask(1, "with chosen replicas", 4, &request);
    kafka.settle(&["orders"]);
    for version in kafka.versions::<MetadataRequest>(4..=12) {
        kafka.ask(1, "a topic and one that is not there", version, &describe(&["orders", "nothing"]));
        kafka.ask(2, "no topics", version, &describe(&[]));
    }
    let names = ["orders", "nothing"].map(|name| TopicRequest::default().with_name(topic(name)));
    let request = DescribeTopicPartitionsRequest::default().with_topics(names.to_vec());
    for version in kafka.versions::<DescribeTopicPartitionsRequest>(0..=0) {
        kafka.ask(1, "a topic and one that is not there", version, &request);
        kafka.ask(1, "one partition at a time", version, &request.clone().with_response_partition_limit(1));
    }
    kafka.ask(1, "names that are not allowed", 8, &describe(&["", "..", "two words", &"x".repeat(250)]));
    refusals(&mut kafka);
    for version in kafka.versions::<CreateTopicsRequest>(2..=7) {
        let name = format!("made-{version}");
        kafka.ask(1, "by numbers", version, &create(vec![counted(&name, 2, 3)]));
        kafka.settle(&[&name]);
    }
    enlarge(&mut kafka);
    for version in kafka.versions::<DeleteTopicsRequest>(1..=5) {
        let names = vec![topic(&format!("made-{}", version + 1)), topic("nothing")];
        let request = DeleteTopicsRequest::default().with_topic_names(names).with_timeout_ms(20_000);
        kafka.ask(2, "a topic and one that is not there", version, &request);
    }
    for version in kafka.versions::<DeleteTopicsRequest>(6..=6) {
        let state = |name| DeleteTopicState::default().with_name(Some(topic(name)));
        let request = DeleteTopicsRequest::default().with_topics(vec![state("made-7"), state("nothing")]);
        kafka.ask(2, "a topic and one that is not there", version, &request.with_timeout_ms(20_000));
    }
    kafka.end();
}

/// Topics that the controller refuses to create.
fn refusals(kafka: &mut Kafka) {
    let refused = [
        ("one that exists", counted("orders", 1, 1)),
        ("a name with a blank", counted("two words", 1, 1)),
        ("an empty name", counted("", 1, 1)),
        ("no partitions", counted("a", 0, 1)),
        ("fewer than no partitions", counted("a", -2, 1)),
        ("no replicas", counted("a", 1, 0)),
        ("more replicas than brokers", counted("a", 1, 4)),
        ("a broker that is not there", placed("a", &[&[1, 9]])),
        ("a broker twice", placed("a", &[&[1, 1]])),
        ("lists of different length", placed("a", &[&[1, 2], &[1]])),
        ("a partition without replicas", placed("a", &[&[]])),
        ("replicas and numbers", placed("a", &[&[1]]).with_num_partitions(1)),
        ("an unknown setting", set(counted("a", 1, 1), "colour", "blue")),
        ("a setting with a wrong value", set(counted("a", 1, 1), "min.insync.replicas", "many")),
        ("a setting that is too small", set(counted("a", 1, 1), "min.insync.replicas", "0")),
    ];
    for (what, topic) in refused {
        kafka.ask(1, what, 4, &create(vec![topic]));
    }
    let twice = create(vec![counted("twice", 1, 1), counted("twice", 1, 1)]);
    kafka.ask(1, "one twice", 4, &twice);
    kafka.ask(1, "only looked at", 4, &create(vec![counted("seen", 1, 1)]).with_validate_only(true));
    kafka.ask(1, "what was only looked at", 8, &describe(&["seen"]));
    kafka.ask(1, "a name with a dot", 4, &create(vec![counted("a.b", 1, 1)]));
    kafka.settle(&["a.b"]);
    kafka.ask(1, "a name with an underscore in the place of the dot", 4, &create(vec![counted("a_b", 1, 1)]));
}

fn enlarge(kafka: &mut Kafka) {
    let more = |name: &str, count| {
        CreatePartitionsTopic::default().with_name(topic(name)).with_count(count).with_assignments(None)
    };
    let request = |topic| CreatePartitionsRequest::default().with_topics(vec![topic]).with_timeout_ms(20_000);
    for version in kafka.versions::<CreatePartitionsRequest>(0..=3) {
        kafka.ask(3, "one more", version, &request(more("orders", i32::from(version) + 3)));
    }
    let on = |ids: &[i32]| {
        CreatePartitionsAssignment::default().with_broker_ids(ids.iter().copied().map(BrokerId).collect())
    };
    let refused = [
        ("an unknown topic", more("nothing", 3)),
        ("as many as there are", more("made-2", 2)),
        ("fewer than there are", more("made-2", 1)),
        ("none", more("made-2", 0)),
        ("replicas for none", more("made-2", 3).with_assignments(Some(Vec::new()))),
        ("replicas for too few", more("made-2", 4).with_assignments(Some(vec![on(&[1, 2, 3])]))),
        ("a broker that is not there", more("made-2", 3).with_assignments(Some(vec![on(&[1, 2, 9])]))),
        ("another number of replicas", more("made-2", 3).with_assignments(Some(vec![on(&[1])]))),
    ];
    for (what, topic) in refused {
        kafka.ask(1, what, 1, &request(topic));
    }
    let chosen = more("made-2", 3).with_assignments(Some(vec![on(&[3, 1, 2])]));
    kafka.ask(1, "on chosen brokers", 1, &request(chosen));
}
