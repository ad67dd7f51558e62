//! Admin requests whose answers depend on the scenario or on faults, which `answers` cannot record.

use crate::client::{Client, assert_replays, named, start, topic, wait_for, word};
use kafka_protocol::messages::alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::create_topics_request::{CreatableTopic, CreatableTopicConfig};
use kafka_protocol::messages::delete_records_request::{DeleteRecordsPartition, DeleteRecordsTopic};
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::*;
use kraftscope_live::Live;
use std::sync::Arc;

fn metadata(names: &[&str]) -> MetadataRequest {
    let topics = names.iter().map(|name| MetadataRequestTopic::default().with_name(Some(named(name))));
    MetadataRequest::default().with_topics(Some(topics.collect()))
}

/// Source: `MetadataRequest.isAllTopics`, `MetadataRequestTest.testReplicaDownResponse`, `testAutoTopicCreation`.
#[test]
fn old_metadata_versions_list_and_create_topics() {
    let (live, addresses) = start("brokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n");
    topic(&addresses, "orders");
    let mut client = Client::to(addresses[0], "old");
    let mut ask = |version, names: &[&str]| -> MetadataResponse {
        client.ask(ApiKey::Metadata, version, &metadata(names))
    };
    assert!(ask(0, &[]).topics.iter().any(|topic| topic.name == Some(named("orders"))));
    for version in 1..=3 {
        let answer = ask(version, &[]);
        assert_eq!((answer.brokers.len(), answer.topics.len()), (3, 0));
    }
    wait_for(|| ask(1, &["fresh"]).topics[0].partitions.pop());

    live.act("shutdown broker-3").expect("the action is enabled");
    let old =
        wait_for(|| ask(0, &["orders"]).topics[0].partitions.pop().filter(|result| result.error_code != 0));
    assert_eq!((old.error_code, old.replica_nodes.len()), (9, 2), "REPLICA_NOT_AVAILABLE");
    let newer = ask(1, &["orders"]).topics[0].partitions.remove(0);
    assert_eq!((newer.error_code, newer.replica_nodes.len()), (0, 3));
    assert_replays(&live.stop());
}

/// A topic that leaves its partition count and replication factor to the broker.
fn with_defaults(name: &str) -> CreatableTopic {
    CreatableTopic::default().with_name(named(name)).with_num_partitions(-1).with_replication_factor(-1)
}

/// Returns the error code, the partition count and the replication factor.
fn create(client: &mut Client, topic: CreatableTopic) -> (i16, i32, i16) {
    let request = CreateTopicsRequest::default().with_topics(vec![topic]).with_timeout_ms(20_000);
    let answer: CreateTopicsResponse = client.ask(ApiKey::CreateTopics, 7, &request);
    (answer.topics[0].error_code, answer.topics[0].num_partitions, answer.topics[0].replication_factor)
}

/// The value and source of one of broker 1's configs.
fn broker_config(client: &mut Client, key: &str) -> (String, i8) {
    let resource = DescribeConfigsResource::default().with_resource_type(4).with_resource_name(word("1"));
    let resources = vec![resource.with_configuration_keys(Some(vec![word(key)]))];
    let request = DescribeConfigsRequest::default().with_resources(resources);
    let answer: DescribeConfigsResponse = client.ask(ApiKey::DescribeConfigs, 4, &request);
    let config = &answer.results[0].configs[0];
    (config.value.as_deref().expect("a value").to_owned(), config.config_source)
}

/// Source: KIP-464, `AutoTopicCreationManagerTest`.
#[test]
fn new_topics_get_the_scenarios_defaults() {
    let set = "brokers 3\nset num.partitions 4\nset default.replication.factor 2\n";
    for (text, partitions, replicas, source) in
        [("brokers 1\n", 1, 1, 5), ("brokers 4\n", 1, 3, 5), (set, 4, 2, 4)]
    {
        let (live, addresses) = start(text);
        let mut client = Client::to(addresses[0], "admin");
        assert_eq!(create(&mut client, with_defaults("made")), (0, partitions, replicas));
        let found = topic(&addresses, "automatic").partitions;
        assert_eq!((found.len() as i32, found[0].replica_nodes.len() as i16), (partitions, replicas));
        assert_eq!(broker_config(&mut client, "num.partitions"), (partitions.to_string(), source));
        assert_eq!(broker_config(&mut client, "default.replication.factor"), (replicas.to_string(), source));
        assert_replays(&live.stop());
    }
    let error = Live::start("set num.partitions 5000\n", None, Arc::new(|_| {})).expect_err("too many");
    assert!(error.contains("at most 1000 partitions"), "{error}");
}

/// Source: `KafkaApis.getTopicMetadata`, `MetadataRequestTest.testAutoCreateTopicWithInvalidReplicationFactor`.
#[test]
fn a_topic_is_not_created_automatically_if_that_is_disabled_or_impossible() {
    for (setting, error) in [("auto.create.topics.enable false", 0), ("default.replication.factor 3", 38)] {
        let (live, addresses) = start(&format!("brokers 1\nset {setting}\n"));
        let mut client = Client::to(addresses[0], "admin");
        let answer: MetadataResponse = client.ask(ApiKey::Metadata, 12, &metadata(&["wanted"]));
        assert_eq!(answer.topics[0].error_code, 3);
        assert_eq!(create(&mut client, with_defaults("made")).0, error);
        assert!(!live.stop().text.contains("wanted"));
    }
}

/// Source: `ControllerApis.createTopics`. Each request gets the controller's answer to its own command.
#[test]
fn exactly_one_of_several_concurrent_requests_creates_a_topic() {
    for mode in ["kraft", "zookeeper"] {
        let (live, addresses) = start(&format!("mode {mode}\nbrokers 3\n"));
        let race = |address| {
            let mut client = Client::to(address, "admin");
            (0..5).filter(|number| create(&mut client, with_defaults(&format!("t{number}"))).0 == 0).count()
        };
        let threads: Vec<_> =
            addresses.iter().map(|&address| std::thread::spawn(move || race(address))).collect();
        let created: usize =
            threads.into_iter().map(|thread| thread.join().expect("the thread does not panic")).sum();
        assert_eq!(created, 5, "{mode}");
        assert_replays(&live.stop());
    }
}

/// Source: `DelayedDeleteRecords`, `PlaintextAdminIntegrationTest.testDeleteRecordsWithException`.
#[test]
fn delete_records_times_out_while_a_live_follower_is_cut_off() {
    let (live, addresses) = start("brokers 2\ntopic orders partitions 1 replicas 2 first-broker 1\n");
    topic(&addresses, "orders");
    let mut client = Client::to(addresses[0], "admin");
    let data = PartitionProduceData::default()
        .with_records(Some(crate::batches::batch(crate::batches::NO_PRODUCER, &["a", "b"])));
    let data = TopicProduceData::default().with_name(named("orders")).with_partition_data(vec![data]);
    let request = ProduceRequest::default().with_acks(-1).with_timeout_ms(20_000).with_topic_data(vec![data]);
    let answer: ProduceResponse = client.ask(ApiKey::Produce, 8, &request);
    assert_eq!(answer.responses[0].partition_responses[0].error_code, 0);
    let mut delete = |offset, timeout| {
        let partitions = vec![DeleteRecordsPartition::default().with_offset(offset)];
        let topics =
            vec![DeleteRecordsTopic::default().with_name(named("orders")).with_partitions(partitions)];
        let request = DeleteRecordsRequest::default().with_topics(topics).with_timeout_ms(timeout);
        let answer: DeleteRecordsResponse = client.ask(ApiKey::DeleteRecords, 2, &request);
        (answer.topics[0].partitions[0].error_code, answer.topics[0].partitions[0].low_watermark)
    };
    live.act("cut broker-1 broker-2").expect("the action is enabled");
    assert_eq!(delete(1, 100).0, 7, "REQUEST_TIMED_OUT");
    live.act("heal all").expect("the action is enabled");
    assert_eq!(delete(-1, 20_000), (0, 2));
    assert_replays(&live.stop());
}

/// Replaces the configs of a resource. Returns the error code and the message.
fn replace(client: &mut Client, kind: i8, name: &str, configs: &[(&str, &str)]) -> (i16, String) {
    let config = |&(key, value): &(&str, &str)| {
        AlterableConfig::default().with_name(word(key)).with_value(Some(word(value)))
    };
    let resource = AlterConfigsResource::default().with_resource_type(kind).with_resource_name(word(name));
    let resource = resource.with_configs(configs.iter().map(config).collect());
    let request = AlterConfigsRequest::default().with_resources(vec![resource]);
    let answer: AlterConfigsResponse = client.ask(ApiKey::AlterConfigs, 2, &request);
    let response = &answer.responses[0];
    (response.error_code, response.error_message.as_deref().unwrap_or_default().to_owned())
}

#[test]
fn a_setting_that_would_have_no_effect_is_refused_and_changes_nothing() {
    const INVALID_CONFIG: i16 = 40;
    let (live, addresses) = start("brokers 1\ntopic orders\n");
    topic(&addresses[..1], "orders");
    let mut client = Client::to(addresses[0], "admin");
    let config =
        CreatableTopicConfig::default().with_name(word("preallocate")).with_value(Some(word("true")));
    assert_eq!(create(&mut client, with_defaults("other").with_configs(vec![config])).0, INVALID_CONFIG);
    for (kind, name, configs, remedy) in [
        (2, "orders", &[("retention.ms", "60000"), ("flush.ms", "5")][..], "use its default"),
        (2, "orders", &[("cleanup.policy", "")], "another value"),
        (4, "1", &[("min.insync.replicas", "3")], "Set min.insync.replicas on the topic"),
        (4, "", &[("max.connections", "9")], "'set max.connections VALUE'"),
        (4, "1", &[("num.io.threads", "9")], "Leave it out"),
        (4, "1", &[("leader.replication.throttled.rate", "fast")], "fast"),
        (32, "billing", &[("consumer.session.timeout.ms", "50000")], "Only topics and brokers"),
    ] {
        let (code, message) = replace(&mut client, kind, name, configs);
        assert!(code == INVALID_CONFIG && message.contains(remedy), "{configs:?}: {code} {message}");
    }
    assert_eq!(replace(&mut client, 2, "orders", &[("preallocate", "false")]).0, 0, "it already is");
    let session = live.stop();
    assert!(!session.text.contains("60000") && !session.text.contains("other"), "{}", session.text);
}

/// Source: KIP-73; `ReassignPartitionsCommand.modifyReassignmentThrottle`.
#[test]
fn a_throttle_applies_to_the_listed_replicas_until_it_is_removed() {
    let (live, addresses) = start("brokers 2\ntopic orders partitions 2 replicas 2\n");
    topic(&addresses[..1], "orders");
    let mut client = Client::to(addresses[0], "admin");
    let list = [("leader.replication.throttled.replicas", "0:1,1:1,1:2")];
    let rate = [("leader.replication.throttled.rate", "1000")];
    for (kind, name, configs) in
        [(2, "orders", &list[..]), (4, "1", &rate), (4, "1", &[]), (2, "orders", &[])]
    {
        assert_eq!(replace(&mut client, kind, name, configs).0, 0, "{configs:?}");
    }
    let session = live.stop();
    let lines = session.text.lines().filter_map(|line| Some(line.split_once(" set ")?.1));
    assert_eq!(
        Vec::from_iter(lines.map(|line| line.replace("leader.replication.throttled.", ""))),
        [
            "broker-1 partitions orders:0,1",
            "broker-2 partitions orders:1",
            "broker-1 rate 1000",
            "broker-1 rate -",
            "broker-1 partitions -",
            "broker-2 partitions -",
        ]
    );
    assert_replays(&session);
}

/// Source: `MetadataRequestTest.testClusterId`, `testRack`.
#[test]
fn the_cluster_id_follows_the_seed_and_brokers_report_their_racks() {
    let id = |seed: u32| {
        let (live, addresses) = start(&format!("seed {seed}\nbrokers 2\nset broker.rack eu-west-1a,-\n"));
        let mut client = Client::to(addresses[0], "admin");
        let answer = wait_for(|| {
            let answer: MetadataResponse = client.ask(ApiKey::Metadata, 2, &metadata(&[]));
            (answer.brokers.len() == 2).then_some(answer)
        });
        let cluster: DescribeClusterResponse =
            client.ask(ApiKey::DescribeCluster, 2, &DescribeClusterRequest::default());
        live.stop();
        assert_eq!((&answer.brokers[0].rack, &answer.brokers[1].rack), (&Some(word("eu-west-1a")), &None));
        assert_eq!(
            (answer.cluster_id.as_ref(), &cluster.brokers[0].rack),
            (Some(&cluster.cluster_id), &Some(word("eu-west-1a")))
        );
        cluster.cluster_id
    };
    assert!(id(1) == id(1) && id(1) != id(2));
}

/// Source: `kafka-features describe` on Kafka 4.4; KAFKA-17011.
#[test]
fn features_have_the_levels_that_the_simulation_implements() {
    let features = |text: &str, version| {
        let (live, addresses) = start(text);
        // The test client sends no software name, which only a real broker insists on.
        let request = ApiVersionsRequest::default();
        let answer: ApiVersionsResponse =
            Client::to(addresses[0], "admin").ask(ApiKey::ApiVersions, version, &request);
        live.stop();
        let levels = answer
            .finalized_features
            .iter()
            .map(|feature| format!("{}={}", feature.name, feature.max_version_level));
        (answer.supported_features.len(), levels.collect::<Vec<_>>().join(" "))
    };
    let levels = "metadata.version=33 eligible.leader.replicas.version=1 group.version=1 kraft.version=1 \
        transaction.version=2";
    assert_eq!(features("release 4.4\n", 4), (7, levels.into()));
    assert_eq!(features("release 4.4\n", 3), (1, levels.into()));
    assert_eq!(features("mode zookeeper\nrelease 2.8\n", 3), (0, String::new()));
}

/// Source: `ConfigAdminManagerTest.testPreprocessLegacyWithDuplicates`.
#[test]
fn a_resource_that_is_listed_twice_is_not_altered() {
    let (live, addresses) = start("brokers 1\n");
    let resource = AlterConfigsResource::default().with_resource_type(4).with_resource_name(word("1"));
    let request = AlterConfigsRequest::default().with_resources(vec![resource; 2]);
    let answer: AlterConfigsResponse =
        Client::to(addresses[0], "admin").ask(ApiKey::AlterConfigs, 1, &request);
    assert_eq!(answer.responses.iter().map(|response| response.error_code).collect::<Vec<_>>(), [42, 42]);
    live.stop();
}

/// Source: `KafkaApis.handleTopicMetadataRequest`; `MetadataRequest.Builder.forTopicIds` leaves each name empty.
#[test]
fn metadata_by_topic_id_ignores_names() {
    let (live, addresses) = start("brokers 1\ntopic orders\ntopic audit\n");
    let id = topic(&addresses, "orders").topic_id;
    let unknown = "ffffffff-ffff-ffff-ffff-ffffffffffff".parse().expect("a UUID");
    let mut request = metadata(&["", "", "audit"]);
    let topics = request.topics.as_mut().expect("a list");
    topics[0].topic_id = id;
    topics[1].topic_id = unknown;
    let answer: MetadataResponse = Client::to(addresses[0], "ids").ask(ApiKey::Metadata, 12, &request);
    let found: Vec<_> =
        answer.topics.into_iter().map(|topic| (topic.error_code, topic.name, topic.topic_id)).collect();
    assert_eq!(found, [(0, Some(named("orders")), id), (100, None, unknown)]);
    assert_replays(&live.stop());
}

/// Source: `ReplicaManager.describeLogDirs`, KIP-827.
#[test]
fn each_log_directory_reports_its_space_or_its_failure() {
    let (live, addresses) = start(
        "brokers 1\ntopic orders partitions 2\nproducer topics orders\nlimit brokers log-dirs 2 disk-size 1MB\n",
    );
    topic(&addresses, "orders");
    let mut client = Client::to(addresses[0], "dirs");
    let all = DescribeLogDirsRequest::default().with_topics(None);
    let mut dirs = || client.ask::<DescribeLogDirsResponse>(ApiKey::DescribeLogDirs, 4, &all).results;
    let write = || {
        for partition in 0..2 {
            wait_for(|| live.act(&format!("send producer-1 orders-{partition}")).ok());
        }
    };
    write();
    let written = wait_for(|| Some(dirs()).filter(|all| all.iter().all(|dir| dir.usable_bytes < 1_000_000)));
    assert_eq!(written.len(), 2);
    for dir in &written {
        let used: i64 = dir
            .topics
            .iter()
            .flat_map(|topic| &topic.partitions)
            .map(|partition| partition.partition_size)
            .sum();
        assert_eq!((dir.total_bytes, dir.usable_bytes), (1_000_000, 1_000_000 - used));
    }
    live.act("fail-disk broker-1 dir 2").expect("the action is enabled");
    write();
    let failed = wait_for(|| dirs().pop().filter(|dir| dir.error_code != 0));
    assert_eq!((failed.error_code, failed.topics.len()), (56, 0), "KAFKA_STORAGE_ERROR");
    assert_replays(&live.stop());
}
