//! Describing and altering topic and broker configs.
//!
//! Source: PlaintextAdminIntegrationTest.testDescribeAndAlterConfigs, testInvalidIncrementalAlterConfigs.

use super::topics::{create, placed, set};
use crate::answers::kafka::{Kafka, word};
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::{
    DescribeConfigsRequest, DescribeConfigsResponse, IncrementalAlterConfigsRequest,
};

pub(super) const TOPIC: i8 = 2;
pub(super) const BROKER: i8 = 4;
pub(super) const SET: i8 = 0;
const DELETE: i8 = 1;
const APPEND: i8 = 2;

/// A sample of the simulated broker configs, one of each kind.
const OF_BROKERS: [&str; 14] = [
    "auto.leader.rebalance.enable",
    "broker.heartbeat.interval.ms",
    "broker.rack",
    "broker.session.timeout.ms",
    "log.cleaner.backoff.ms",
    "log.cleanup.policy",
    "log.retention.bytes",
    "log.retention.ms",
    "log.segment.bytes",
    "min.insync.replicas",
    "node.id",
    "producer.id.expiration.ms",
    "replica.lag.time.max.ms",
    "unclean.leader.election.enable",
];

pub(super) fn describe(kind: i8, name: &str, keys: Option<&[&str]>) -> DescribeConfigsRequest {
    let resource = DescribeConfigsResource::default()
        .with_resource_type(kind)
        .with_resource_name(word(name))
        .with_configuration_keys(keys.map(|keys| keys.iter().map(|key| word(key)).collect()));
    DescribeConfigsRequest::default().with_resources(vec![resource])
}

pub(super) fn alter(
    kind: i8,
    name: &str,
    changes: &[(&str, i8, Option<&str>)],
) -> IncrementalAlterConfigsRequest {
    let change = |&(key, operation, value): &(&str, i8, Option<&str>)| {
        AlterableConfig::default()
            .with_name(word(key))
            .with_config_operation(operation)
            .with_value(value.map(word))
    };
    let resource = AlterConfigsResource::default()
        .with_resource_type(kind)
        .with_resource_name(word(name))
        .with_configs(changes.iter().map(change).collect());
    IncrementalAlterConfigsRequest::default().with_resources(vec![resource])
}

#[test]
fn settings_are_described_and_changed() {
    let mut kafka = Kafka::start("configs");
    let plain = placed("plain", &[&[1, 2, 3]]);
    kafka.look(1, 4, &create(vec![plain, set(placed("own", &[&[1, 2, 3]]), "min.insync.replicas", "2")]));
    kafka.settle(&["plain", "own"]);
    for version in kafka.versions::<DescribeConfigsRequest>(1..=4) {
        let keys: &[&str] = &["min.insync.replicas", "cleanup.policy", "retention.ms", "colour"];
        kafka.ask(1, "some of a topic", version, &describe(TOPIC, "own", Some(keys)));
        kafka.ask(
            1,
            "with what they override",
            version,
            &describe(TOPIC, "own", Some(keys)).with_include_synonyms(true),
        );
    }
    kafka.ask(1, "all of a topic", 2, &describe(TOPIC, "own", None));
    let synonyms = describe(TOPIC, "own", None).with_include_synonyms(true);
    kafka.ask(1, "all of a topic, with what they override", 2, &synonyms);
    kafka.ask(
        1,
        "some of a broker",
        2,
        &describe(BROKER, "1", Some(&OF_BROKERS)).with_include_synonyms(true),
    );
    let each = [
        ("an unknown topic", describe(TOPIC, "nothing", None)),
        ("a topic name that is not allowed", describe(TOPIC, "two words", None)),
        ("another broker", describe(BROKER, "2", Some(&["min.insync.replicas"]))),
        ("a broker that is no number", describe(BROKER, "one", None)),
        ("all brokers", describe(BROKER, "", None)),
        ("a kind that there is not", describe(77, "plain", None)),
    ];
    for (what, request) in each {
        kafka.ask(1, what, 2, &request);
    }
    for version in kafka.versions::<IncrementalAlterConfigsRequest>(0..=1) {
        kafka.ask(
            1,
            "a setting",
            version,
            &alter(TOPIC, "plain", &[("min.insync.replicas", SET, Some("2"))]),
        );
    }
    refused(&mut kafka);
    let read = describe(TOPIC, "plain", Some(&["min.insync.replicas", "cleanup.policy"]));
    let own = |value: &'static str| {
        move |response: &DescribeConfigsResponse| {
            response.results[0]
                .configs
                .iter()
                .any(|config| config.value.as_deref().is_some_and(|current| current.contains(value)))
        }
    };
    kafka.until(1, 2, &read, own("2"));
    kafka.ask(1, "after it was set", 2, &read);
    kafka.ask(
        1,
        "one more in a list",
        0,
        &alter(TOPIC, "plain", &[("cleanup.policy", APPEND, Some("compact"))]),
    );
    kafka.until(1, 2, &read, own("compact"));
    kafka.ask(1, "after a list grew", 2, &read);
    let back = [("min.insync.replicas", DELETE, None), ("cleanup.policy", DELETE, None)];
    kafka.ask(1, "back to the defaults", 0, &alter(TOPIC, "plain", &back));
    kafka.until(1, 2, &read, own("1"));
    kafka.ask(1, "after it was taken back", 2, &read);
    let throttles = [
        ("leader.replication.throttled.rate", SET, Some("1000")),
        ("follower.replication.throttled.rate", SET, Some("1000")),
    ];
    kafka.ask(1, "throttles", 0, &alter(BROKER, "1", &throttles));
    kafka.end();
}

fn refused(kafka: &mut Kafka) {
    let each = [
        ("an unknown topic", alter(TOPIC, "nothing", &[("min.insync.replicas", SET, Some("2"))])),
        ("an unknown setting", alter(TOPIC, "plain", &[("colour", SET, Some("blue"))])),
        ("a wrong value", alter(TOPIC, "plain", &[("min.insync.replicas", SET, Some("many"))])),
        ("a word that is no choice", alter(TOPIC, "plain", &[("cleanup.policy", SET, Some("shred"))])),
        (
            "neither yes nor no",
            alter(TOPIC, "plain", &[("unclean.leader.election.enable", SET, Some("maybe"))]),
        ),
        ("a part above the whole", alter(TOPIC, "plain", &[("min.cleanable.dirty.ratio", SET, Some("1.5"))])),
        ("a time below any", alter(TOPIC, "plain", &[("retention.ms", SET, Some("-2"))])),
        ("an unknown setting taken back", alter(TOPIC, "plain", &[("colour", DELETE, None)])),
        ("no value", alter(TOPIC, "plain", &[("min.insync.replicas", SET, None)])),
        (
            "one twice",
            alter(TOPIC, "plain", &[("retention.ms", SET, Some("1")), ("retention.ms", SET, Some("2"))]),
        ),
        ("one more where there is no list", alter(TOPIC, "plain", &[("retention.ms", APPEND, Some("1"))])),
        (
            "a setting of brokers that stays",
            alter(BROKER, "1", &[("broker.session.timeout.ms", SET, Some("1"))]),
        ),
        (
            "only looked at",
            alter(TOPIC, "plain", &[("min.insync.replicas", SET, Some("3"))]).with_validate_only(true),
        ),
    ];
    for (what, request) in each {
        kafka.ask(1, what, 0, &request);
    }
}
