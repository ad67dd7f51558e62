//! Old Metadata versions, DescribeCluster, ACLs without an authorizer, DeleteRecords, AlterConfigs and config values.
//!
//! Source: MetadataRequestTest, DescribeClusterRequestTest, DeleteRecordsRequestTest, LogConfigTest,
//! PlaintextAdminIntegrationTest.testAclOperations, testInvalidAlterConfigs.

use super::configs::{self, BROKER, SET, TOPIC};
use super::records::{list, produce};
use super::topics::{self, counted, create, placed, set};
use crate::answers::kafka::{Kafka, topic, word};
use crate::batches::{NO_PRODUCER, batch};
use kafka_protocol::messages::alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::create_acls_request::AclCreation;
use kafka_protocol::messages::create_topics_request::CreatableTopicConfig;
use kafka_protocol::messages::delete_acls_request::DeleteAclsFilter;
use kafka_protocol::messages::delete_records_request::{DeleteRecordsPartition, DeleteRecordsTopic};
use kafka_protocol::messages::{
    AlterConfigsRequest, CreateAclsRequest, DeleteAclsRequest, DeleteRecordsRequest, DescribeAclsRequest,
    DescribeClusterRequest,
};

#[test]
fn admin_requests_are_answered() {
    let mut kafka = Kafka::start("admin");
    let compact = set(placed("compact", &[&[1]]), "cleanup.policy", "compact");
    let others = ["orders", "plain", "__mine", "-"].map(|name| placed(name, &[&[1, 2]]));
    kafka.ask(1, "unusual names", 4, &create([&others[..], &[compact]].concat()));
    kafka.settle(&["orders", "plain", "__mine", "-", "compact"]);
    cluster(&mut kafka);
    acls(&mut kafka);
    delete_records(&mut kafka);
    alter_configs(&mut kafka);
    values(&mut kafka);
    kafka.end();
}

fn cluster(kafka: &mut Kafka) {
    for version in 0..=3 {
        let request = topics::describe(&["orders", "two words"]).with_allow_auto_topic_creation(true);
        kafka.ask(1, "a topic and a name that is not allowed", version, &request);
        kafka.ask(1, "an empty list", version, &topics::describe(&[]).with_allow_auto_topic_creation(true));
    }
    kafka.ask(1, "unusual names, one of them twice", 8, &topics::describe(&["__mine", "-", "-"]));
    let request = topics::describe(&["orders", "nothing", "two words"])
        .with_include_cluster_authorized_operations(true)
        .with_include_topic_authorized_operations(true);
    kafka.ask(1, "authorized operations", 9, &request);
    let request = DescribeClusterRequest::default();
    for version in 0..=2 {
        kafka.ask(
            1,
            "the brokers",
            version,
            &request.clone().with_include_cluster_authorized_operations(version > 0),
        );
    }
    kafka.ask(1, "the controllers", 1, &request.clone().with_endpoint_type(2));
    kafka.ask(1, "an unknown endpoint type", 1, &request.with_endpoint_type(9));
}

fn acls(kafka: &mut Kafka) {
    // 1 means "any" in a filter.
    let describe = DescribeAclsRequest::default()
        .with_resource_type_filter(1)
        .with_pattern_type_filter(1)
        .with_operation(1)
        .with_permission_type(1);
    let filter = DeleteAclsFilter::default()
        .with_resource_type_filter(1)
        .with_pattern_type_filter(1)
        .with_operation(1)
        .with_permission_type(1);
    let allow_read = AclCreation::default()
        .with_resource_type(TOPIC)
        .with_resource_name(word("orders"))
        .with_principal(word("User:ada"))
        .with_host(word("*"))
        .with_operation(3)
        .with_permission_type(3);
    for version in 1..=3 {
        kafka.ask(1, "all", version, &describe);
        kafka.ask(
            1,
            "two",
            version,
            &CreateAclsRequest::default().with_creations(vec![allow_read.clone(); 2]),
        );
        kafka.ask(1, "all", version, &DeleteAclsRequest::default().with_filters(vec![filter.clone()]));
    }
}

fn delete_records(kafka: &mut Kafka) {
    let delete = |name: &str, index, offset| {
        let partition = DeleteRecordsPartition::default().with_partition_index(index).with_offset(offset);
        let topic = DeleteRecordsTopic::default().with_name(topic(name)).with_partitions(vec![partition]);
        DeleteRecordsRequest::default().with_topics(vec![topic]).with_timeout_ms(20_000)
    };
    kafka.look(1, 8, &produce("orders", 0, Some(batch(NO_PRODUCER, &["a", "b", "c", "d", "e"]))));
    for version in 0..=2 {
        kafka.ask(1, "one more record", version, &delete("orders", 0, i64::from(version) + 1));
    }
    kafka.ask(1, "the start after deleting", 5, &list("orders", 0, -2));
    kafka.ask(2, "on a follower", 1, &delete("orders", 0, 4));
    kafka.ask(3, "on a broker without a replica", 1, &delete("orders", 0, 4));
    let each = [
        ("below the start", delete("orders", 0, 1)),
        ("beyond the high watermark", delete("orders", 0, 6)),
        ("a negative offset", delete("orders", 0, -2)),
        ("an unknown partition", delete("orders", 7, 0)),
        ("an unknown topic", delete("nothing", 0, 0)),
        ("a compacted topic", delete("compact", 0, 0)),
        ("up to the high watermark", delete("orders", 0, -1)),
    ];
    for (what, request) in each {
        kafka.ask(1, what, 1, &request);
    }
}

fn replace(kind: i8, name: &str, configs: &[(&str, Option<&str>)]) -> AlterConfigsRequest {
    let config = |&(key, value): &(&str, Option<&str>)| {
        AlterableConfig::default().with_name(word(key)).with_value(value.map(word))
    };
    let resource = AlterConfigsResource::default().with_resource_type(kind).with_resource_name(word(name));
    AlterConfigsRequest::default()
        .with_resources(vec![resource.with_configs(configs.iter().map(config).collect())])
}

fn alter_configs(kafka: &mut Kafka) {
    let first = [
        ("retention.ms", Some("60000")),
        ("delete.retention.ms", Some("5")),
        ("min.insync.replicas", Some("2")),
    ];
    let second = [("segment.ms", Some("70000")), ("cleanup.policy", Some("compact"))];
    let keys = ["retention.ms", "delete.retention.ms", "min.insync.replicas", "segment.ms", "cleanup.policy"];
    let read = configs::describe(TOPIC, "plain", Some(&keys));
    for (version, configs) in [(0, &first[..]), (1, &second[..]), (2, &first[..])] {
        kafka.ask(1, "replace all", version, &replace(TOPIC, "plain", configs));
        kafka.until(1, 2, &read, |response| {
            response.results[0].configs.iter().any(|config| config.value.as_deref() == configs[0].1)
        });
        kafka.ask(1, &format!("after AlterConfigs {version}"), 2, &read);
    }
    let each = [
        ("an unknown topic", replace(TOPIC, "nothing", &first)),
        ("an unknown setting", replace(TOPIC, "plain", &[("colour", Some("blue"))])),
        ("a wrong value", replace(TOPIC, "plain", &[("retention.ms", Some("long"))])),
        ("no value", replace(TOPIC, "plain", &[("retention.ms", None)])),
        ("a key twice", replace(TOPIC, "plain", &[first[0], first[0]])),
        ("an unknown resource type", replace(77, "plain", &[])),
        ("another broker", replace(BROKER, "2", &[])),
        ("a broker that is no number", replace(BROKER, "one", &[])),
        ("a static setting", replace(BROKER, "1", &[("auto.create.topics.enable", Some("false"))])),
        ("a dynamic setting", replace(BROKER, "1", &[("leader.replication.throttled.rate", Some("20000"))])),
        ("only validated", replace(TOPIC, "plain", &second).with_validate_only(true)),
    ];
    for (what, request) in each {
        kafka.ask(1, what, 1, &request);
    }
    kafka.ask(1, "after the refused changes", 2, &read);
    kafka.ask(1, "an empty list of keys", 2, &configs::describe(TOPIC, "orders", Some(&[])));
    let keys = ["auto.create.topics.enable", "delete.topic.enable", "group.max.size"];
    kafka.ask(1, "topic creation and group size", 4, &configs::describe(BROKER, "1", Some(&keys)));
}

fn values(kafka: &mut Kafka) {
    let each = [
        ("compression.type", "foo"),
        ("compression.type", "zstd"),
        ("compression.gzip.level", "0"),
        ("compression.lz4.level", "18"),
        ("compression.zstd.level", "-131073"),
        ("message.timestamp.type", "Foo"),
        ("segment.bytes", "100"),
        ("segment.bytes", "1048576"),
        ("segment.index.bytes", "3"),
        ("cleanup.policy", "compact, shred"),
        ("cleanup.policy", "compact,compact"),
        ("min.cleanable.dirty.ratio", "-0.5"),
        ("leader.replication.throttled.replicas", "0:1,x"),
        ("follower.replication.throttled.replicas", "*"),
        ("remote.storage.enable", "true"),
    ];
    let validate = |topic| create(vec![topic]).with_validate_only(true);
    for (key, value) in each {
        kafka.ask(1, &format!("{key}={value}"), 4, &validate(set(counted("a", 1, 1), key, value)));
    }
    let null = CreatableTopicConfig::default().with_name(word("retention.ms")).with_value(None);
    kafka.ask(1, "a setting without a value", 4, &validate(counted("a", 1, 1).with_configs(vec![null])));
    let lags = [("min.compaction.lag.ms", SET, Some("9")), ("max.compaction.lag.ms", SET, Some("8"))];
    kafka.ask(1, "conflicting compaction lags", 1, &configs::alter(TOPIC, "plain", &lags));
}
