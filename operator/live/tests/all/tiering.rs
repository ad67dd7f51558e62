//! Tiered topics: their configs, their offsets, and reading from the remote tier.
//!
//! Source: `RemoteTopicCrudTest`, `UnifiedLogTest.testFetchLatestTieredTimestampWithRemoteStorage`; KIP-405, KIP-1005.

use crate::batches::{NO_PRODUCER, batch};
use crate::client::{Client, assert_replays, named, start, topic, wait_for, word};
use kafka_protocol::messages::create_topics_request::{CreatableTopic, CreatableTopicConfig};
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::*;
use kafka_protocol::records::RecordBatchDecoder;

const TIERED: &str = "set remote.log.storage.system.enable true\nset remote.log.manager.task.interval.ms 100\n\
    set log.retention.check.interval.ms 100\n";
const ENABLE: (&str, &str) = ("remote.storage.enable", "true");
const INVALID_CONFIG: i16 = 40;

fn create(client: &mut Client, configs: &[(&str, &str)]) -> i16 {
    let config = |&(key, value): &(&str, &str)| {
        CreatableTopicConfig::default().with_name(word(key)).with_value(Some(word(value)))
    };
    let topic = CreatableTopic::default().with_name(named("events")).with_num_partitions(1);
    let topic = topic.with_replication_factor(-1).with_configs(configs.iter().map(config).collect());
    let request = CreateTopicsRequest::default().with_topics(vec![topic]).with_timeout_ms(20_000);
    client.ask::<CreateTopicsResponse>(ApiKey::CreateTopics, 7, &request).topics[0].error_code
}

/// Returns the error message, which is empty on success.
fn alter(client: &mut Client, configs: &[(&str, &str)]) -> String {
    let config = |&(key, value): &(&str, &str)| {
        AlterableConfig::default().with_name(word(key)).with_value(Some(word(value)))
    };
    let resource = AlterConfigsResource::default().with_resource_type(2).with_resource_name(word("events"));
    let resources = vec![resource.with_configs(configs.iter().map(config).collect())];
    let request = IncrementalAlterConfigsRequest::default().with_resources(resources);
    let answer: IncrementalAlterConfigsResponse = client.ask(ApiKey::IncrementalAlterConfigs, 1, &request);
    answer.responses[0].error_message.as_deref().unwrap_or_default().to_owned()
}

/// The value and source of the three tiering configs and of `retention.ms`, in alphabetical order.
fn describe(client: &mut Client) -> Vec<String> {
    let keys = ["local.retention.bytes", "local.retention.ms", ENABLE.0, "retention.ms"].map(word);
    let resource =
        DescribeConfigsResource::default().with_resource_type(2).with_resource_name(word("events"));
    let resources = vec![resource.with_configuration_keys(Some(keys.into()))];
    let request = DescribeConfigsRequest::default().with_resources(resources);
    let answer: DescribeConfigsResponse = client.ask(ApiKey::DescribeConfigs, 4, &request);
    let configs = answer.results[0].configs.iter();
    configs
        .map(|config| format!("{}/{}", config.value.as_deref().unwrap_or_default(), config.config_source))
        .collect()
}

/// The offset and its leader epoch.
fn offset(client: &mut Client, timestamp: i64) -> (i64, i32) {
    let partition = ListOffsetsPartition::default().with_current_leader_epoch(-1).with_timestamp(timestamp);
    let topic = ListOffsetsTopic::default().with_name(named("events")).with_partitions(vec![partition]);
    let request = ListOffsetsRequest::default().with_replica_id(BrokerId(-1)).with_topics(vec![topic]);
    let answer: ListOffsetsResponse = client.ask(ApiKey::ListOffsets, 9, &request);
    (answer.topics[0].partitions[0].offset, answer.topics[0].partitions[0].leader_epoch)
}

fn produce(client: &mut Client, values: &[&str]) -> i16 {
    let data = PartitionProduceData::default().with_records(Some(batch(NO_PRODUCER, values)));
    let topic = TopicProduceData::default().with_name(named("events")).with_partition_data(vec![data]);
    let request = ProduceRequest::default().with_acks(-1).with_timeout_ms(5000).with_topic_data(vec![topic]);
    client.ask::<ProduceResponse>(ApiKey::Produce, 9, &request).responses[0].partition_responses[0].error_code
}

#[test]
fn a_client_creates_and_alters_a_tiered_topic() {
    for mode in ["kraft", "zookeeper"] {
        let (live, addresses) =
            start(&format!("mode {mode}\nbrokers 1\n{TIERED}set log.local.retention.bytes 5000\n"));
        let mut client = Client::to(addresses[0], "admin");
        assert_eq!(create(&mut client, &[ENABLE, ("cleanup.policy", "compact")]), INVALID_CONFIG);
        assert_eq!(create(&mut client, &[ENABLE, ("retention.bytes", "4000")]), INVALID_CONFIG);
        assert_eq!(
            create(&mut client, &[ENABLE, ("local.retention.ms", "-2"), ("retention.ms", "60000")]),
            0
        );
        assert_eq!(describe(&mut client), ["5000/4", "-2/1", "true/1", "60000/1"], "{mode}");
        // The first of these changes is invalid without the second.
        assert_eq!(alter(&mut client, &[("local.retention.ms", "90000"), ("retention.ms", "100000")]), "");
        for (change, why) in [
            (("retention.ms", "1000"), "Value must not be more than retention.ms property value: 1000"),
            (("local.retention.ms", "-1"), "Value must not be -1 as retention.ms value is set as 100000."),
            ((ENABLE.0, "false"), "It is invalid to disable remote storage"),
        ] {
            let message = alter(&mut client, &[change]);
            assert!(message.contains(why), "{mode}: {message}");
        }
        assert_eq!(describe(&mut client), ["5000/4", "90000/1", "true/1", "100000/1"], "{mode}");
        assert_replays(&live.stop());
    }
}

#[test]
fn a_topic_cannot_be_tiered_unless_the_brokers_allow_it() {
    let (live, addresses) = start("brokers 1\n");
    let mut client = Client::to(addresses[0], "admin");
    assert_eq!((create(&mut client, &[ENABLE]), create(&mut client, &[])), (INVALID_CONFIG, 0));
    assert!(alter(&mut client, &[ENABLE]).starts_with("Tiered Storage functionality is disabled"));
    assert_eq!(describe(&mut client)[..3], ["-2/5", "-2/5", "false/5"]);
    wait_for(|| (produce(&mut client, &["a"]) == 0).then_some(()));
    assert_eq!([-4, -5].map(|time| offset(&mut client, time)), [(0, 0), (-1, -1)]);
    live.stop();
}

#[test]
fn records_that_are_only_remote_keep_their_bytes_and_their_epochs() {
    let events = "topic events replicas 2 min.insync.replicas 1 first-broker 1 retention.ms -1";
    let (live, addresses) = start(&format!("brokers 2\n{TIERED}{events}\n"));
    topic(&addresses, "events");
    let mut client = Client::to(addresses[0], "writes");
    assert_eq!(alter(&mut client, &[ENABLE]), "");
    assert_eq!((produce(&mut client, &["a", "b"]), offset(&mut client, -5)), (0, (-1, -1)));
    live.act("shutdown broker-1").expect("the action is enabled");
    let mut client = Client::to(addresses[1], "writes");
    wait_for(|| (produce(&mut client, &["c"]) == 0).then_some(()));
    let epoch = topic(&addresses, "events").partitions[0].leader_epoch;
    assert_eq!(alter(&mut client, &[("local.retention.ms", "1")]), "");
    wait_for(|| (offset(&mut client, -4).0 == 3).then_some(()));
    assert!(epoch > 0);
    assert_eq!([-2, -4, -5].map(|time| offset(&mut client, time)), [(0, 0), (3, epoch), (2, epoch)]);

    let partition = FetchPartition::default().with_current_leader_epoch(-1).with_partition_max_bytes(1 << 20);
    let topic = FetchTopic::default().with_topic(named("events")).with_partitions(vec![partition]);
    let request = FetchRequest::default().with_max_wait_ms(5000).with_min_bytes(1000).with_max_bytes(1 << 20);
    let mut answer: FetchResponse = client.ask(ApiKey::Fetch, 12, &request.with_topics(vec![topic]));
    let mut bytes = answer.responses[0].partitions[0].records.take().expect("records");
    let records = RecordBatchDecoder::decode_all(&mut bytes)
        .expect("batches")
        .into_iter()
        .flat_map(|batch| batch.records);
    let values: Vec<u8> = records.flat_map(|record| record.value.expect("a value")).collect();
    assert_eq!(values, b"abc");
    assert_replays(&live.stop());
}
