//! Producing, fetching and listing offsets.
//!
//! Source: ProduceRequestTest, FetchRequestTest, ListOffsetsRequestTest.

use super::topics::{create, placed, set};
use crate::answers::kafka::{Kafka, topic};
use crate::batches::{NO_PRODUCER, Producer, batch};
use bytes::{Bytes, BytesMut};
use kafka_protocol::messages::describe_log_dirs_request::DescribableLogDirTopic;
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_protocol::messages::offset_for_leader_epoch_request::{
    OffsetForLeaderPartition, OffsetForLeaderTopic,
};
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::{
    BrokerId, DescribeLogDirsRequest, FetchRequest, InitProducerIdRequest, ListOffsetsRequest,
    OffsetForLeaderEpochRequest, ProduceRequest, ProducerId,
};

pub(super) fn produce(name: &str, index: i32, records: Option<Bytes>) -> ProduceRequest {
    let data = PartitionProduceData::default().with_index(index).with_records(records);
    let topic = TopicProduceData::default().with_name(topic(name)).with_partition_data(vec![data]);
    ProduceRequest::default().with_acks(-1).with_timeout_ms(5000).with_topic_data(vec![topic])
}

pub(super) fn fetch(name: &str, index: i32, from: i64) -> FetchRequest {
    fetch_with(name, FetchPartition::default().with_partition(index).with_fetch_offset(from))
}

fn fetch_with(name: &str, partition: FetchPartition) -> FetchRequest {
    let partition = partition.with_partition_max_bytes(1 << 20);
    let topic = FetchTopic::default().with_topic(topic(name)).with_partitions(vec![partition]);
    FetchRequest::default()
        .with_replica_id(BrokerId(-1))
        .with_max_wait_ms(0)
        .with_min_bytes(1)
        .with_max_bytes(1 << 20)
        .with_session_epoch(-1)
        .with_topics(vec![topic])
}

pub(super) fn list(name: &str, index: i32, timestamp: i64) -> ListOffsetsRequest {
    let partition = ListOffsetsPartition::default().with_partition_index(index).with_timestamp(timestamp);
    let topic = ListOffsetsTopic::default().with_name(topic(name)).with_partitions(vec![partition]);
    ListOffsetsRequest::default().with_replica_id(BrokerId(-1)).with_topics(vec![topic])
}

#[test]
fn records_are_produced_fetched_and_counted() {
    let mut kafka = Kafka::start("records");
    // One partition for each Produce version.
    let letters = placed("letters", &[&[1, 2][..]; 14]);
    let strict = set(placed("strict", &[&[1, 2]]), "min.insync.replicas", "3");
    let compact = set(placed("compact", &[&[1]]), "cleanup.policy", "compact");
    kafka.look(1, 4, &create(vec![letters, strict, compact]));
    kafka.settle(&["letters", "strict", "compact"]);
    for version in kafka.versions::<ProduceRequest>(3..=12) {
        let request = produce("letters", i32::from(version), Some(batch(NO_PRODUCER, &["a", "b", "c"])));
        kafka.ask(1, "three records", version, &request);
    }
    unwritten(&mut kafka);
    idempotent(&mut kafka);
    read(&mut kafka);
    offsets(&mut kafka);
    kafka.end();
}

fn unwritten(kafka: &mut Kafka) {
    let one = || Some(batch(NO_PRODUCER, &["x"]));
    let changed = |place: usize, byte: u8| {
        let mut records = BytesMut::from(&batch(NO_PRODUCER, &["x"])[..]);
        records[place] = byte;
        Some(records.freeze())
    };
    let two = [batch(NO_PRODUCER, &["x"]), batch(NO_PRODUCER, &["y"])].concat();
    let refused = [
        ("an unknown topic", produce("nothing", 0, one())),
        ("an unknown partition", produce("letters", 99, one())),
        ("a partition below none", produce("letters", -1, one())),
        ("acks that mean nothing", produce("letters", 0, one()).with_acks(2)),
        ("a wrong checksum", produce("letters", 0, changed(68, 9))),
        ("a length that is too long", produce("letters", 0, changed(11, 99))),
        ("two batches", produce("letters", 0, Some(two.into()))),
        ("too few replicas in sync", produce("strict", 0, one())),
        ("no key for a log that is compacted", produce("compact", 0, one())),
    ];
    for (what, request) in refused {
        kafka.ask(1, what, 8, &request);
    }
    kafka.ask(2, "a broker that does not lead", 8, &produce("letters", 0, one()));
    kafka.ask(1, "too few replicas in sync, acks=1", 8, &produce("strict", 0, one()).with_acks(1));
}

/// Source: ProducerStateManagerTest.
fn idempotent(kafka: &mut Kafka) {
    kafka.until(1, 0, &InitProducerIdRequest::default().with_transactional_id(None), |response| {
        response.error_code == 0
    });
    let mut producer = 0;
    for version in kafka.versions::<InitProducerIdRequest>(0..=4) {
        let request =
            InitProducerIdRequest::default().with_transactional_id(None).with_transaction_timeout_ms(60_000);
        let request = if version < 3 {
            request
        } else {
            request.with_producer_id(ProducerId(-1)).with_producer_epoch(-1)
        };
        producer = kafka.ask(1, "no transactions", version, &request).producer_id.0;
    }
    let sent = |producer: Producer, values: &[&str]| produce("letters", 1, Some(batch(producer, values)));
    let each = [
        ("the first batch", (producer, 0, 0), &["a", "b"][..]),
        ("the first batch again", (producer, 0, 0), &["a", "b"]),
        ("the next batch", (producer, 0, 2), &["c"]),
        ("a gap", (producer, 0, 9), &["d"]),
        ("a new epoch that does not begin at 0", (producer, 1, 3), &["d"]),
        ("a new epoch", (producer, 1, 0), &["d"]),
        ("an old epoch", (producer, 0, 3), &["e"]),
    ];
    for (what, producer, values) in each {
        kafka.ask(1, what, 8, &sent(producer, values));
    }
}

fn read(kafka: &mut Kafka) {
    for version in kafka.versions::<FetchRequest>(4..=12) {
        kafka.ask(1, "everything", version, &fetch("letters", 8, 0));
        kafka.ask(1, "from the middle of a batch", version, &fetch("letters", 8, 1));
        kafka.ask(1, "the end", version, &fetch("letters", 8, 3));
    }
    let epoch = |epoch| {
        let partition = FetchPartition::default().with_partition(8).with_current_leader_epoch(epoch);
        fetch_with("letters", partition)
    };
    let each = [
        ("beyond the end", fetch("letters", 8, 4)),
        ("before the beginning", fetch("letters", 8, -1)),
        ("an unknown topic", fetch("nothing", 0, 0)),
        ("an unknown partition", fetch("letters", 99, 0)),
        ("a leader epoch that has not begun", epoch(9)),
        ("the present leader epoch", epoch(0)),
        ("committed by transactions", fetch("letters", 8, 0).with_isolation_level(1)),
    ];
    for (what, request) in each {
        kafka.ask(1, what, 11, &request);
    }
    kafka.ask(3, "a broker that has no replica", 11, &fetch("letters", 8, 0));
}

fn offsets(kafka: &mut Kafka) {
    for version in kafka.versions::<ListOffsetsRequest>(1..=10) {
        kafka.ask(1, "the earliest", version, &list("letters", 8, -2));
        kafka.ask(1, "the latest", version, &list("letters", 8, -1));
        kafka.ask(1, "the newest", version, &list("letters", 8, -3));
    }
    let each = [
        ("an unknown topic", list("nothing", 0, -1)),
        ("an unknown partition", list("letters", 99, -1)),
        ("at a time with records", list("letters", 8, 5)),
        ("at the time of the records", list("letters", 8, 17)),
        ("at a later time", list("letters", 8, 18)),
        ("committed by transactions", list("letters", 8, -1).with_isolation_level(1)),
    ];
    for (what, request) in each {
        kafka.ask(1, what, 2, &request);
    }
    kafka.ask(2, "a broker that does not lead", 2, &list("letters", 8, -1));
    let epoch = |index, epoch| {
        let partition = OffsetForLeaderPartition::default().with_partition(index).with_leader_epoch(epoch);
        let topic =
            OffsetForLeaderTopic::default().with_topic(topic("letters")).with_partitions(vec![partition]);
        let request = OffsetForLeaderEpochRequest::default().with_topics(vec![topic]);
        request.with_replica_id(BrokerId(-1))
    };
    for version in kafka.versions::<OffsetForLeaderEpochRequest>(3..=4) {
        kafka.ask(1, "the present epoch", version, &epoch(8, 0));
        kafka.ask(1, "an epoch that has not begun", version, &epoch(8, 9));
        kafka.ask(1, "an unknown partition", version, &epoch(99, 0));
        kafka.ask(2, "a broker that does not lead", version, &epoch(8, 0));
    }
    let topic = DescribableLogDirTopic::default().with_topic(topic("letters")).with_partitions(vec![0, 8]);
    let request = DescribeLogDirsRequest::default().with_topics(Some(vec![topic]));
    kafka.ask(1, "as many bytes as were written", 1, &request);
}
