//! Fetching with newer versions: topic ids, `fetch.min.bytes` and epoch end offsets.
//!
//! Source: FetchRequestTest, DelayedFetchTest, OffsetsForLeaderEpochRequestTest; KIP-516, KIP-320.

use crate::client::{Client, assert_replays, named, start, topic, wait_for};
use bytes::{Bytes, BytesMut};
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::metadata_response::MetadataResponseTopic;
use kafka_protocol::messages::offset_for_leader_epoch_request::{
    OffsetForLeaderPartition, OffsetForLeaderTopic,
};
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::*;
use kafka_protocol::records::{
    Compression, NO_PRODUCER_EPOCH, NO_PRODUCER_ID, NO_SEQUENCE, Record, RecordBatchEncoder,
    RecordEncodeOptions, TimestampType,
};
use std::time::{Duration, Instant};

const THREE: &str = "brokers 3\ntopic orders partitions 1 replicas 3\n";
const UNKNOWN_TOPIC_ID: i16 = 100;

/// Produces one record of the given size with acks=all. Returns the error code.
fn produce(client: &mut Client, orders: &MetadataResponseTopic, bytes: usize) -> i16 {
    produce_with(client, orders, bytes, -1)
}

fn produce_with(client: &mut Client, orders: &MetadataResponseTopic, bytes: usize, acks: i16) -> i16 {
    let record = Record {
        transactional: false,
        control: false,
        delete_horizon: false,
        partition_leader_epoch: -1,
        producer_id: NO_PRODUCER_ID,
        producer_epoch: NO_PRODUCER_EPOCH,
        timestamp_type: TimestampType::Creation,
        offset: 0,
        sequence: NO_SEQUENCE,
        timestamp: 17,
        key: None,
        value: Some(Bytes::from(vec![b'x'; bytes])),
        headers: Default::default(),
    };
    let mut batch = BytesMut::new();
    let options = RecordEncodeOptions { version: 2, compression: Compression::None };
    RecordBatchEncoder::encode(&mut batch, &[record], &options).expect("a batch");
    let data = PartitionProduceData::default().with_records(Some(batch.freeze()));
    let topic = TopicProduceData::default().with_topic_id(orders.topic_id).with_partition_data(vec![data]);
    let request =
        ProduceRequest::default().with_acks(acks).with_timeout_ms(5000).with_topic_data(vec![topic]);
    let response: ProduceResponse = client.ask(ApiKey::Produce, 13, &request);
    response.responses[0].partition_responses[0].error_code
}

/// Fetches orders-0 from the beginning. Returns the error code and the number of bytes received.
fn fetch(client: &mut Client, orders: &MetadataResponseTopic, min: i32, wait: i32) -> (i16, usize) {
    let partition = FetchPartition::default().with_current_leader_epoch(-1).with_partition_max_bytes(1 << 20);
    let topic = FetchTopic::default().with_topic_id(orders.topic_id).with_partitions(vec![partition]);
    let request = FetchRequest::default()
        .with_max_wait_ms(wait)
        .with_min_bytes(min)
        .with_max_bytes(1 << 20)
        .with_topics(vec![topic]);
    let response: FetchResponse = client.ask(ApiKey::Fetch, 17, &request);
    let partition = &response.responses[0].partitions[0];
    (partition.error_code, partition.records.as_ref().map_or(0, Bytes::len))
}

#[test]
fn a_fetch_waits_for_min_bytes_until_its_timeout() {
    let (live, addresses) = start(THREE);
    let orders = topic(&addresses, "orders");
    let leader = addresses[orders.partitions[0].leader_id.0 as usize - 1];
    let mut writer = Client::to(leader, "writes");
    assert_eq!(produce(&mut writer, &orders, 10), 0);
    let mut reader = Client::to(leader, "reads");
    let (error, little) = fetch(&mut reader, &orders, 1, 5000);
    assert!(error == 0 && little > 10);
    let begun = Instant::now();
    assert_eq!(fetch(&mut reader, &orders, 1000, 300), (0, little), "the fetch times out");
    assert!(begun.elapsed() >= Duration::from_millis(300));

    let waits = std::thread::spawn({
        let orders = orders.clone();
        move || fetch(&mut reader, &orders, 1000, 15_000)
    });
    std::thread::sleep(Duration::from_millis(100));
    let begun = Instant::now();
    assert_eq!(produce(&mut writer, &orders, 2000), 0);
    let (error, much) = waits.join().expect("a response");
    assert!(error == 0 && much > 2000 && begun.elapsed() < Duration::from_secs(10));

    let other = MetadataResponseTopic::default();
    assert_eq!(produce(&mut writer, &other, 1), UNKNOWN_TOPIC_ID);
    assert_replays(&live.stop());
}

#[test]
fn a_new_leader_reports_the_end_offset_of_the_previous_epoch() {
    let (live, addresses) = start(THREE);
    let orders = topic(&addresses, "orders");
    let first = orders.partitions[0].leader_id.0;
    let mut writer = Client::to(addresses[first as usize - 1], "writes");
    assert_eq!((produce(&mut writer, &orders, 1), produce(&mut writer, &orders, 1)), (0, 0));
    live.act(&format!("crash broker-{first}")).expect("the action is enabled");
    let others: Vec<_> =
        addresses.iter().copied().filter(|&address| Some(address) != writer.peer()).collect();
    let (next, epoch) = wait_for(|| {
        let partition = &topic(&others, "orders").partitions[0];
        (partition.leader_id.0 != first).then_some((partition.leader_id.0, partition.leader_epoch))
    });
    let mut reader = Client::to(addresses[next as usize - 1], "reads");
    assert_eq!(produce(&mut reader, &orders, 1), 0);
    let asked = OffsetForLeaderPartition::default()
        .with_leader_epoch(orders.partitions[0].leader_epoch)
        .with_current_leader_epoch(epoch);
    let topic = OffsetForLeaderTopic::default().with_topic(named("orders")).with_partitions(vec![asked]);
    let request =
        OffsetForLeaderEpochRequest::default().with_replica_id(BrokerId(-1)).with_topics(vec![topic]);
    let response: OffsetForLeaderEpochResponse = reader.ask(ApiKey::OffsetForLeaderEpoch, 4, &request);
    let end = &response.topics[0].partitions[0];
    assert_eq!((end.error_code, end.leader_epoch, end.end_offset), (0, orders.partitions[0].leader_epoch, 2));
    assert_replays(&live.stop());
}

/// Source: `SocketServer.Processor`: a connection waits only for its own responses.
#[test]
fn connections_with_the_same_client_id_do_not_block_each_other() {
    let (live, addresses) = start(THREE);
    let orders = topic(&addresses, "orders");
    let leader = orders.partitions[0].leader_id.0;
    let [mut one, mut two] = [(); 2].map(|()| Client::to(addresses[leader as usize - 1], "rdkafka"));
    for follower in (1..=3).filter(|broker| *broker != leader) {
        live.act(&format!("pause broker-{follower} 1500ms")).expect("the action is enabled");
    }
    let first = std::thread::spawn({
        let orders = orders.clone();
        let begun = Instant::now();
        move || (produce(&mut one, &orders, 1), begun.elapsed())
    });
    std::thread::sleep(Duration::from_millis(200));
    let begun = Instant::now();
    assert_eq!(produce_with(&mut two, &orders, 1, 1), 0);
    let soon = begun.elapsed();
    let (error, late) = first.join().expect("a response");
    assert!(error == 0 && soon * 2 < late, "{soon:?} {late:?}");
    assert_replays(&live.stop());
}
