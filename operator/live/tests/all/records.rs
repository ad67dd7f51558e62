//! The sizes, timestamps and keys of real records, also in compressed batches.
//!
//! Source: the responses of Kafka 4.4.0 to the same requests; `LogValidator`, `MemoryRecords.filterTo`.

use crate::client::{Client, assert_replays, named, start, topic, wait_for, word};
use bytes::{Bytes, BytesMut};
use flate2::{Compression as Level, read::GzDecoder, write::GzEncoder};
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::produce_response::PartitionProduceResponse;
use kafka_protocol::messages::*;
use kafka_protocol::records::{
    Compression, Record, RecordBatchDecoder, RecordBatchEncoder, RecordEncodeOptions, TimestampType,
};
use kraftscope_core::sim::MAX_HELD_MESSAGES;
use kraftscope_live::Live;
use std::io::{Read, Write};
use std::time::SystemTime;

const HOUR: i64 = 3_600_000;
const MESSAGE_TOO_LARGE: i16 = 10;
const INVALID_TIMESTAMP: i16 = 32;
const INVALID_RECORD: i16 = 87;

/// A key, the size of the value, and a timestamp.
type Sample<'a> = (Option<&'a str>, Option<usize>, i64);

fn now() -> i64 {
    SystemTime::UNIX_EPOCH.elapsed().expect("a date after 1970").as_millis() as i64
}

fn batch(compression: Compression, samples: &[Sample<'_>]) -> Bytes {
    let record = |(offset, &(key, size, timestamp)): (i64, &Sample<'_>)| Record {
        transactional: false,
        control: false,
        delete_horizon: false,
        partition_leader_epoch: -1,
        producer_id: -1,
        producer_epoch: -1,
        timestamp_type: TimestampType::Creation,
        offset,
        sequence: offset as i32 - 1,
        timestamp,
        key: key.map(|key| Bytes::copy_from_slice(key.as_bytes())),
        value: size.map(|size| vec![b'x'; size].into()),
        headers: Default::default(),
    };
    let pack = |plain: &mut BytesMut, packed: &mut BytesMut, compression| {
        if compression == Compression::None {
            packed.extend_from_slice(plain);
        } else {
            let mut encoder = GzEncoder::new(Vec::new(), Level::fast());
            encoder.write_all(plain)?;
            packed.extend(encoder.finish()?);
        }
        Ok(())
    };
    let records: Vec<Record> = (0..).zip(samples).map(record).collect();
    let mut bytes = BytesMut::new();
    let options = RecordEncodeOptions { version: 2, compression };
    RecordBatchEncoder::encode_with_custom_compression(&mut bytes, &records, &options, Some(pack))
        .expect("a batch");
    bytes.freeze()
}

/// One broker with the topic `t`, and a connection to it.
struct Broker(Live, Client);

impl Broker {
    fn with(configs: &str) -> Broker {
        let checks = "set log.retention.check.interval.ms 100\nset log.cleaner.backoff.ms 100";
        let (live, addresses) = start(&format!("brokers 1\ntopic t {configs}\n{checks}\n"));
        topic(&addresses, "t");
        let client = Client::to(addresses[0], "app");
        assert_eq!(client.peer(), Some(addresses[0]));
        Broker(live, client)
    }

    fn request(acks: i16, batch: Bytes) -> ProduceRequest {
        let data = PartitionProduceData::default().with_records(Some(batch));
        let topic = TopicProduceData::default().with_name(named("t")).with_partition_data(vec![data]);
        ProduceRequest::default().with_acks(acks).with_timeout_ms(5000).with_topic_data(vec![topic])
    }

    fn produce(&mut self, compression: Compression, samples: &[Sample<'_>]) -> PartitionProduceResponse {
        let response: ProduceResponse =
            self.1.ask(ApiKey::Produce, 9, &Broker::request(-1, batch(compression, samples)));
        response.responses[0].partition_responses[0].clone()
    }

    /// The offset and the timestamp that ListOffsets finds.
    fn offset_for(&mut self, timestamp: i64) -> (i64, i64) {
        let partition = ListOffsetsPartition::default().with_timestamp(timestamp);
        let topic = ListOffsetsTopic::default().with_name(named("t")).with_partitions(vec![partition]);
        let request = ListOffsetsRequest::default().with_replica_id(BrokerId(-1)).with_topics(vec![topic]);
        let response: ListOffsetsResponse = self.1.ask(ApiKey::ListOffsets, 8, &request);
        let found = &response.topics[0].partitions[0];
        assert_eq!(found.error_code, 0);
        (found.offset, found.timestamp)
    }

    fn fetch_bytes(&mut self) -> Bytes {
        let partition = FetchPartition::default().with_partition_max_bytes(1 << 20);
        let topic = FetchTopic::default().with_topic(named("t")).with_partitions(vec![partition]);
        let request = FetchRequest::default().with_max_bytes(1 << 20).with_topics(vec![topic]);
        let response: FetchResponse = self.1.ask(ApiKey::Fetch, 12, &request);
        response.responses[0].partitions[0].records.clone().unwrap_or_default()
    }

    fn fetch(&mut self) -> Vec<Record> {
        let unpack = |packed: &mut Bytes, compression| {
            let mut plain = Vec::new();
            match compression {
                Compression::None => plain.extend_from_slice(packed),
                _ => _ = GzDecoder::new(&packed[..]).read_to_end(&mut plain)?,
            }
            Ok(Bytes::from(plain))
        };
        let mut bytes = self.fetch_bytes();
        let mut records = Vec::new();
        while !bytes.is_empty() {
            records.extend(
                RecordBatchDecoder::decode_with_custom_compression(&mut bytes, Some(unpack))
                    .expect("a batch")
                    .records,
            );
        }
        records
    }

    fn end(self) {
        assert_replays(&self.0.stop());
    }
}

#[test]
fn a_lookup_by_time_looks_inside_a_compressed_batch() {
    let mut broker = Broker::with("");
    let first = now() - HOUR;
    let samples: Vec<Sample<'_>> = (0..100).map(|second| (None, Some(100), first + 1000 * second)).collect();
    assert_eq!(broker.produce(Compression::Gzip, &samples).error_code, 0);
    assert_eq!(broker.offset_for(first + 49_001), (50, first + 50_000));
    assert_eq!(broker.offset_for(-3), (99, first + 99_000), "the largest timestamp");
    assert_eq!(broker.offset_for(first + 99_001), (-1, -1));
    assert_eq!(broker.offset_for(-4), (0, -1), "the earliest local offset");
    broker.end();
}

#[test]
fn max_message_bytes_applies_to_the_compressed_batch() {
    let mut broker = Broker::with("max.message.bytes 10000");
    let mut error = |compression, size| broker.produce(compression, &[(None, Some(size), now())]).error_code;
    assert_eq!((error(Compression::None, 9928), error(Compression::None, 9929)), (0, MESSAGE_TOO_LARGE));
    assert_eq!(error(Compression::Gzip, 500_000), 0);
    broker.end();
}

#[test]
fn a_batch_that_unpacks_to_more_than_the_limit_is_rejected() {
    let mut broker = Broker::with("");
    assert_eq!(
        broker.produce(Compression::Gzip, &[(None, Some(64 << 20), now())]).error_code,
        MESSAGE_TOO_LARGE
    );
    assert_eq!(broker.produce(Compression::Gzip, &[(None, Some(1), now())]).base_offset, 0);
    broker.end();
}

#[test]
fn one_record_with_a_future_timestamp_fails_its_batch() {
    let mut broker = Broker::with("");
    let response = broker
        .produce(Compression::Gzip, &[now(), now() + 24 * HOUR, now()].map(|time| (None, Some(10), time)));
    let indexes: Vec<i32> = response.record_errors.iter().map(|error| error.batch_index).collect();
    assert_eq!((response.error_code, indexes), (INVALID_TIMESTAMP, vec![1]));
    assert_eq!(
        broker.produce(Compression::None, &[(None, Some(10), -1)]).base_offset,
        0,
        "a record without a timestamp is accepted"
    );
    broker.end();
}

#[test]
fn log_append_time_replaces_any_timestamp() {
    let mut broker = Broker::with("message.timestamp.type LogAppendTime");
    let begun = now();
    let time = broker.produce(Compression::Gzip, &[(None, Some(10), begun + 24 * HOUR)]).log_append_time_ms;
    assert!((begun - HOUR..begun + HOUR).contains(&time), "{time}");
    assert_eq!(broker.offset_for(0), (0, time));
    assert_eq!(broker.fetch()[0].timestamp_type, TimestampType::LogAppend);
    assert_eq!(broker.fetch_bytes()[35..43], time.to_be_bytes(), "MaxTimestamp");
    broker.end();
}

#[test]
fn compaction_removes_single_records_and_tombstones_from_compressed_batches() {
    let configs =
        "cleanup.policy compact segment.ms 60000 min.cleanable.dirty.ratio 0.01 delete.retention.ms 0";
    let mut broker = Broker::with(configs);
    let time = now() - HOUR;
    assert_eq!(broker.produce(Compression::Gzip, &[(None, Some(100), time)]).error_code, INVALID_RECORD);
    broker
        .produce(Compression::Gzip, &["a", "b", "c", "a", "d", "b"].map(|key| (Some(key), Some(100), time)));
    broker.produce(Compression::Gzip, &[(Some("d"), Some(100), time), (Some("c"), None, time)]);
    for (roll, expected) in [(1, vec![3, 5, 6, 7, 8]), (2, vec![3, 5, 6, 8, 9])] {
        broker
            .produce(Compression::Gzip, &[(Some(&format!("roll-{roll}")), Some(100), time + roll * 100_000)]);
        wait_for(|| (broker.fetch().iter().map(|record| record.offset).eq(expected.clone())).then_some(()));
    }
    broker.end();
}

#[test]
fn retention_counts_bytes_and_record_timestamps() {
    let mut by_size = Broker::with("segment.bytes 1048576 retention.bytes 2000000");
    (0..20).for_each(|_| drop(by_size.produce(Compression::None, &[(None, Some(600_000), now())])));
    wait_for(|| (by_size.offset_for(-2).0 == 16).then_some(()));
    let mut by_age = Broker::with("retention.ms 2592000000");
    by_age.produce(Compression::None, &[(None, Some(1), now() - 31 * 24 * HOUR)]);
    by_age.produce(Compression::None, &[(None, Some(1), now() - 23 * 24 * HOUR)]);
    wait_for(|| (by_age.offset_for(-2).0 == 1).then_some(()));
    by_size.end();
    by_age.end();
}

#[test]
fn the_bytes_of_deleted_batches_make_room_for_new_ones() {
    let mut broker = Broker::with("max.message.bytes 8000000 segment.bytes 8000000 retention.bytes 8000000");
    let request = Broker::request(-1, batch(Compression::None, &[(None, Some(7_000_000), now())]));
    for offset in 0..45 {
        let response: ProduceResponse = broker.1.ask(ApiKey::Produce, 9, &request);
        assert_eq!(response.responses[0].partition_responses[0].base_offset, offset);
        wait_for(|| (broker.offset_for(-2).0 > offset - 20).then_some(()));
    }
}

#[test]
fn large_and_small_limits_are_read_back_as_they_were_set() {
    let mut broker = Broker::with("");
    let configs = [
        ("retention.ms", "2592000000"),
        ("retention.bytes", "2199023255552"),
        ("segment.ms", "9999999999"),
        ("min.cleanable.dirty.ratio", "0.001"),
    ];
    let set = configs
        .map(|(key, value)| AlterableConfig::default().with_name(word(key)).with_value(Some(word(value))));
    let resource = AlterConfigsResource::default().with_resource_type(2).with_resource_name(word("t"));
    let request =
        IncrementalAlterConfigsRequest::default().with_resources(vec![resource.with_configs(set.into())]);
    let altered: IncrementalAlterConfigsResponse = broker.1.ask(ApiKey::IncrementalAlterConfigs, 1, &request);
    assert_eq!(altered.responses[0].error_code, 0);
    let resource = DescribeConfigsResource::default().with_resource_type(2).with_resource_name(word("t"));
    let request =
        DescribeConfigsRequest::default().with_resources(vec![resource.with_configuration_keys(None)]);
    let described: DescribeConfigsResponse = broker.1.ask(ApiKey::DescribeConfigs, 4, &request);
    for (key, value) in configs {
        let found = described.results[0].configs.iter().find(|config| config.name.as_str() == key);
        assert_eq!(found.and_then(|config| config.value.as_deref()), Some(value), "{key}");
    }
    assert!(broker.0.stop().text.contains("config t retention.bytes 2199023255552"));
}

#[test]
fn every_write_with_acks_0_is_appended() {
    let mut broker = Broker::with("");
    let request = Broker::request(0, batch(Compression::None, &[(None, Some(1), now())]));
    (0..20).for_each(|_| broker.1.send(ApiKey::Produce, 9, &request).expect("an open connection"));
    wait_for(|| (broker.offset_for(-1).0 == 20).then_some(()));
    broker.end();
}

/// Source: RFC 9293, sections 3.8.1 and 3.8.6. There are more writes than a cut link can hold.
#[test]
fn writes_with_acks_0_during_a_cut_all_arrive_in_order() {
    let mut broker = Broker::with("");
    let keys: Vec<String> = (0..MAX_HELD_MESSAGES + 100).map(|number| number.to_string()).collect();
    let Broker(live, client) = &mut broker;
    live.act("cut client:app broker-1").expect("a valid line");
    std::thread::scope(|scope| {
        scope.spawn(|| {
            for key in &keys {
                let request = Broker::request(0, batch(Compression::None, &[(Some(key), Some(1), now())]));
                client.send(ApiKey::Produce, 9, &request).expect("an open connection");
            }
        });
        for line in ["run 1s", "expect hw t-0 = 0", "heal all"] {
            live.hand().execute(line).expect(line);
        }
    });
    wait_for(|| (broker.offset_for(-1).0 == keys.len() as i64).then_some(()));
    let stored: Vec<Bytes> = broker.fetch().into_iter().filter_map(|record| record.key).collect();
    assert_eq!(stored, keys);
    broker.end();
}

/// Source: `KafkaApis.handleProduceRequest`.
#[test]
fn a_write_with_acks_0_to_a_follower_closes_the_connection() {
    let (live, addresses) = start("brokers 2\ntopic t replicas 2 first-broker 1\n");
    topic(&addresses, "t");
    let mut client = Client::to(addresses[1], "app");
    let request = Broker::request(0, batch(Compression::None, &[(None, Some(1), now())]));
    client.send(ApiKey::Produce, 9, &request).expect("an open connection");
    let next: Option<MetadataResponse> = client.try_ask(ApiKey::Metadata, 9, &MetadataRequest::default());
    assert_eq!(next, None);
    Broker(live, client).end();
}

#[test]
fn a_session_has_no_real_key_but_a_consumer_gets_them() {
    let keys = ["ana.lima@example.org", "a key that is too long to be a word", "ana.lima@example.org"];
    let mut broker = Broker::with("");
    broker.produce(Compression::None, &keys.map(|key| (Some(key), Some(10), now())));
    let fetched = broker.fetch();
    assert!(fetched.iter().map(|record| record.key.as_deref()).eq(keys.map(|key| Some(key.as_bytes()))));
    let session = broker.0.stop();
    let names = session.text.split_whitespace().filter(|word| word.starts_with("key-"));
    assert_eq!(Vec::from_iter(names), ["key-1", "key-2", "key-1"]);
    assert!(!session.text.contains("ana.lima") && !session.text.contains('~'), "{}", session.text);
    assert_replays(&session);
}

/// Source: `LogValidator.validateMessagesAndAssignOffsetsCompressed`, `UnifiedLog.append`.
#[test]
fn a_topic_stores_batches_with_its_own_codec_and_checks_both_sizes() {
    let mut broker = Broker::with("max.message.bytes 10000");
    for (codec, sent, attributes) in [("gzip", Compression::None, 1), ("uncompressed", Compression::Gzip, 0)]
    {
        let config =
            AlterableConfig::default().with_name(word("compression.type")).with_value(Some(word(codec)));
        let resource = AlterConfigsResource::default().with_resource_type(2).with_resource_name(word("t"));
        let request = IncrementalAlterConfigsRequest::default()
            .with_resources(vec![resource.with_configs(vec![config])]);
        let altered: IncrementalAlterConfigsResponse =
            broker.1.ask(ApiKey::IncrementalAlterConfigs, 1, &request);
        assert_eq!(altered.responses[0].error_code, 0);
        let before = broker.fetch_bytes().len();
        assert_eq!(broker.produce(sent, &[(None, Some(20_000), now())]).error_code, MESSAGE_TOO_LARGE);
        assert_eq!(broker.produce(sent, &[(Some("a"), Some(5000), now())]).error_code, 0);
        assert_eq!(broker.fetch_bytes()[before + 22] & 7, attributes, "{codec}");
    }
    let sizes = broker.fetch().into_iter().map(|record| record.value.map(|value| value.len()));
    assert_eq!(Vec::from_iter(sizes), [Some(5000); 2]);
    broker.end();
}
