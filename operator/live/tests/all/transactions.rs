//! Transactions with real clients: committed records are read, aborted records are skipped, and replaced producers are
//! fenced.
//!
//! Source: TransactionsTest (testBasicTransactions, testSendOffsetsWithGroupId, testFencingOnSend), KIP-98, KIP-447.

use crate::client::{Client, assert_replays, named, start, topic, wait_for, word};
use crate::coordinator::coordinator;
use bytes::{Bytes, BytesMut};
use kafka_protocol::messages::add_partitions_to_txn_request::AddPartitionsToTxnTopic;
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::offset_fetch_request::{OffsetFetchRequestGroup, OffsetFetchRequestTopics};
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::txn_offset_commit_request::{
    TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic,
};
use kafka_protocol::messages::*;
use kafka_protocol::records::{
    Compression, Record, RecordBatchDecoder, RecordBatchEncoder, RecordEncodeOptions, TimestampType,
};
use std::net::SocketAddr;

const CONCURRENT_TRANSACTIONS: i16 = 51;
const INVALID_TRANSACTION_TIMEOUT: i16 = 50;
const PRODUCER_FENCED: i16 = 90;
const INVALID_PRODUCER_EPOCH: i16 = 47;

/// A transactional producer with connections to its coordinator and to the leader of orders-0.
struct Producer {
    coordinator: Client,
    leader: Client,
    id: ProducerId,
    epoch: i16,
    sequence: i32,
    /// Whether the producer uses `transaction.version` 2.
    version_2: bool,
}

fn transactional() -> TransactionalId {
    TransactionalId(word("shop"))
}

/// Retries while the coordinator is loading, unavailable or busy with a concurrent transaction.
fn insist(mut ask: impl FnMut() -> i16) -> i16 {
    wait_for(|| Some(ask()).filter(|error| ![14, 15, 16, CONCURRENT_TRANSACTIONS].contains(error)))
}

impl Producer {
    fn new(addresses: &[SocketAddr], name: &'static str) -> Producer {
        let leader = topic(addresses, "orders").partitions[0].leader_id.0;
        let mut coordinator = coordinator(addresses, 1, "shop", name);
        let request = InitProducerIdRequest::default()
            .with_transactional_id(Some(transactional()))
            .with_transaction_timeout_ms(60_000);
        let mut given = InitProducerIdResponse::default();
        let error = insist(|| {
            given = coordinator.ask(ApiKey::InitProducerId, 4, &request);
            given.error_code
        });
        assert_eq!(error, 0);
        let leader = Client::to(addresses[leader as usize - 1], name);
        let id = given.producer_id;
        let epoch = given.producer_epoch;
        Producer { coordinator, leader, id, epoch, sequence: 0, version_2: false }
    }

    fn add_partition(&mut self) -> i16 {
        let topic = AddPartitionsToTxnTopic::default().with_name(named("orders")).with_partitions(vec![0]);
        let request = AddPartitionsToTxnRequest::default()
            .with_v3_and_below_transactional_id(transactional())
            .with_v3_and_below_producer_id(self.id)
            .with_v3_and_below_producer_epoch(self.epoch)
            .with_v3_and_below_topics(vec![topic]);
        insist(|| {
            let told: AddPartitionsToTxnResponse =
                self.coordinator.ask(ApiKey::AddPartitionsToTxn, 3, &request);
            told.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code
        })
    }

    fn send(&mut self, value: &str) -> i16 {
        let record = Record {
            transactional: true,
            control: false,
            delete_horizon: false,
            partition_leader_epoch: -1,
            producer_id: self.id.0,
            producer_epoch: self.epoch,
            timestamp_type: TimestampType::Creation,
            offset: 0,
            sequence: self.sequence,
            timestamp: 17,
            key: None,
            value: Some(Bytes::copy_from_slice(value.as_bytes())),
            headers: Default::default(),
        };
        let mut batch = BytesMut::new();
        let options = RecordEncodeOptions { version: 2, compression: Compression::None };
        RecordBatchEncoder::encode(&mut batch, &[record], &options).expect("a batch");
        let data = PartitionProduceData::default().with_records(Some(batch.freeze()));
        let topic = TopicProduceData::default().with_name(named("orders")).with_partition_data(vec![data]);
        let request = ProduceRequest::default()
            .with_transactional_id(Some(transactional()))
            .with_acks(-1)
            .with_timeout_ms(5000)
            .with_topic_data(vec![topic]);
        let version = if self.version_2 { 12 } else { 11 };
        let told: ProduceResponse = self.leader.ask(ApiKey::Produce, version, &request);
        let error = told.responses[0].partition_responses[0].error_code;
        self.sequence += i32::from(error == 0);
        error
    }

    fn end(&mut self, commit: bool) -> i16 {
        let request = EndTxnRequest::default()
            .with_transactional_id(transactional())
            .with_producer_id(self.id)
            .with_producer_epoch(self.epoch)
            .with_committed(commit);
        let version = if self.version_2 { 5 } else { 4 };
        let mut told = EndTxnResponse::default();
        let error = insist(|| {
            told = self.coordinator.ask(ApiKey::EndTxn, version, &request);
            told.error_code
        });
        if self.version_2 && error == 0 {
            self.epoch = told.producer_epoch;
            self.sequence = 0;
        }
        error
    }
}

/// Fetches orders-0 and returns the values and the aborted transactions to skip.
fn read(client: &mut Client, committed: bool) -> (Vec<String>, Vec<(i64, i64)>, i64) {
    let partition = FetchPartition::default().with_current_leader_epoch(-1).with_partition_max_bytes(1 << 20);
    let topic = FetchTopic::default().with_topic(named("orders")).with_partitions(vec![partition]);
    let request = FetchRequest::default()
        .with_max_wait_ms(200)
        .with_min_bytes(1)
        .with_max_bytes(1 << 20)
        .with_isolation_level(i8::from(committed))
        .with_topics(vec![topic]);
    let told: FetchResponse = client.ask(ApiKey::Fetch, 12, &request);
    let partition = &told.responses[0].partitions[0];
    assert_eq!(partition.error_code, 0);
    let aborted = partition.aborted_transactions.iter().flatten();
    let aborted: Vec<(i64, i64)> =
        aborted.map(|transaction| (transaction.producer_id.0, transaction.first_offset)).collect();
    let mut bytes = partition.records.clone().expect("an empty record set is empty bytes");
    let mut values = Vec::new();
    while !bytes.is_empty() {
        for record in RecordBatchDecoder::decode(&mut bytes).expect("a batch").records {
            values.push(match record.control {
                true if record.key.as_deref() == Some(&[0, 0, 0, 1]) => "(commit)".into(),
                true => "(abort)".into(),
                false => String::from_utf8_lossy(&record.value.unwrap_or_default()).into_owned(),
            });
        }
    }
    (values, aborted, partition.last_stable_offset)
}

const THREE: &str = "brokers 3\ntopic orders partitions 1 replicas 3\n";

#[test]
fn read_committed_stops_at_open_transactions_and_lists_aborted_ones() {
    let (live, addresses) = start(THREE);
    let mut producer = Producer::new(&addresses, "shop");
    assert_eq!((producer.add_partition(), producer.send("a")), (0, 0));
    let mut reader = producer.leader_again(&addresses);
    assert_eq!(read(&mut reader, true), (Vec::new(), Vec::new(), 0), "the connection is open");
    assert_eq!(read(&mut reader, false).0, ["a"]);
    assert_eq!(producer.end(true), 0);
    let values = wait_for(|| Some(read(&mut reader, true).0).filter(|values| values.len() == 2));
    assert_eq!(values, ["a", "(commit)"]);

    assert_eq!((producer.add_partition(), producer.send("b"), producer.end(false)), (0, 0, 0));
    let (values, aborted, stable) =
        wait_for(|| Some(read(&mut reader, true)).filter(|(values, ..)| values.len() == 4));
    assert_eq!(values, ["a", "(commit)", "b", "(abort)"]);
    assert_eq!((aborted, stable), (vec![(producer.id.0, 2)], 4));
    assert_eq!(read(&mut reader, false).1, [], "read_uncommitted lists no aborted transactions");
    assert_replays(&live.stop());
}

impl Producer {
    /// Opens another connection to the leader.
    fn leader_again(&self, addresses: &[SocketAddr]) -> Client {
        let place = addresses.iter().position(|&address| Some(address) == self.leader.peer());
        Client::to(addresses[place.expect("a broker")], "reads")
    }
}

#[test]
fn a_second_producer_with_the_same_id_aborts_the_open_transaction_and_fences_the_first() {
    let (live, addresses) = start(THREE);
    let mut first = Producer::new(&addresses, "first");
    assert_eq!((first.add_partition(), first.send("lost")), (0, 0));
    let list = ListTransactionsRequest::default().with_state_filters(vec![word("Ongoing")]);
    let told: ListTransactionsResponse = first.coordinator.ask(ApiKey::ListTransactions, 1, &list);
    assert_eq!(told.transaction_states[0].transactional_id, transactional());
    let describe = DescribeTransactionsRequest::default().with_transactional_ids(vec![transactional()]);
    let told: DescribeTransactionsResponse =
        first.coordinator.ask(ApiKey::DescribeTransactions, 0, &describe);
    assert_eq!(told.transaction_states[0].topics[0].topic, named("orders"));
    let mut second = Producer::new(&addresses, "second");
    assert_eq!(second.id, first.id);
    assert!(second.epoch > first.epoch);
    assert_eq!(first.send("late"), INVALID_PRODUCER_EPOCH);
    assert_eq!(first.end(true), PRODUCER_FENCED);
    assert_eq!((second.add_partition(), second.send("kept"), second.end(true)), (0, 0, 0));
    let mut reader = second.leader_again(&addresses);
    let (values, aborted, _) =
        wait_for(|| Some(read(&mut reader, true)).filter(|(values, ..)| values.len() == 4));
    assert_eq!(values, ["lost", "(abort)", "kept", "(commit)"]);
    assert_eq!(aborted, [(first.id.0, 0)]);
    assert_replays(&live.stop());
}

#[test]
fn transactional_offsets_take_effect_when_the_transaction_commits() {
    let (live, addresses) = start(THREE);
    let mut producer = Producer::new(&addresses, "shop");
    let add = AddOffsetsToTxnRequest::default()
        .with_transactional_id(transactional())
        .with_producer_id(producer.id)
        .with_producer_epoch(producer.epoch)
        .with_group_id(GroupId(word("billing")));
    let told: AddOffsetsToTxnResponse = producer.coordinator.ask(ApiKey::AddOffsetsToTxn, 3, &add);
    assert_eq!(told.error_code, 0);
    let mut group = coordinator(&addresses, 0, "billing", "shop");
    let partition = TxnOffsetCommitRequestPartition::default().with_committed_offset(7);
    let topic =
        TxnOffsetCommitRequestTopic::default().with_name(named("orders")).with_partitions(vec![partition]);
    let commit = TxnOffsetCommitRequest::default()
        .with_transactional_id(transactional())
        .with_group_id(GroupId(word("billing")))
        .with_producer_id(producer.id)
        .with_producer_epoch(producer.epoch)
        .with_topics(vec![topic]);
    let error = insist(|| {
        let told: TxnOffsetCommitResponse = group.ask(ApiKey::TxnOffsetCommit, 3, &commit);
        told.topics[0].partitions[0].error_code
    });
    assert_eq!(error, 0);
    let asked =
        OffsetFetchRequestTopics::default().with_name(named("orders")).with_partition_indexes(vec![0]);
    let asked = OffsetFetchRequestGroup::default()
        .with_group_id(GroupId(word("billing")))
        .with_topics(Some(vec![asked]));
    let fetch = OffsetFetchRequest::default().with_groups(vec![asked]).with_require_stable(true);
    let mut offset = || {
        let told: OffsetFetchResponse = group.ask(ApiKey::OffsetFetch, 8, &fetch);
        (
            told.groups[0].error_code,
            told.groups[0].topics.first().map(|topic| topic.partitions[0].committed_offset),
        )
    };
    assert_eq!(offset().0, 88, "UNSTABLE_OFFSET_COMMIT");
    assert_eq!(producer.end(true), 0);
    assert_eq!(wait_for(|| Some(offset()).filter(|(error, _)| *error == 0)), (0, Some(7)));
    assert_replays(&live.stop());
}

/// Source: there is no `TransactionCoordinator` when each partition is a Raft group.
#[test]
fn find_coordinator_explains_why_there_are_no_coordinators() {
    let (live, addresses) = start("mode kafkaraft\nbrokers 1\n");
    let request = FindCoordinatorRequest::default().with_key(word("shop")).with_key_type(1);
    let mut client = Client::to(addresses[0], "shop");
    let told: FindCoordinatorResponse = client.ask(ApiKey::FindCoordinator, 2, &request);
    assert_eq!((told.error_code, told.node_id.0), (42, -1));
    assert!(told.error_message.is_some_and(|why| why.contains("no transactions")));
    let told: FindCoordinatorResponse = client.ask(ApiKey::FindCoordinator, 2, &request.with_key_type(0));
    assert!(
        told.error_code == 42 && told.error_message.is_some_and(|why| why.contains("no consumer groups"))
    );
    live.stop();
}

/// Source: KIP-890, `TransactionManager` with `transaction.version` 2.
#[test]
fn transaction_version_2_bumps_the_epoch_for_each_transaction() {
    let (live, addresses) = start(THREE);
    let versions = ApiVersionsRequest::default().with_client_software_name(word("x"));
    let told: ApiVersionsResponse = Client::to(addresses[0], "new").ask(ApiKey::ApiVersions, 3, &versions);
    let feature = told.finalized_features.iter().find(|feature| feature.name == word("transaction.version"));
    assert_eq!(feature.map(|feature| feature.max_version_level), Some(2));

    let mut producer = Producer::new(&addresses, "new");
    producer.version_2 = true;
    // The producer has not added the partition, so the leader adds it.
    assert_eq!(insist(|| producer.send("a")), 0);
    let first = producer.epoch;
    assert_eq!((producer.end(true), producer.epoch), (0, first + 1));
    assert_eq!(insist(|| producer.send("b")), 0);
    assert_eq!((producer.end(false), producer.epoch), (0, first + 2));
    let mut reader = producer.leader_again(&addresses);
    let (values, aborted, _) =
        wait_for(|| Some(read(&mut reader, true)).filter(|(values, ..)| values.len() == 4));
    assert_eq!(values, ["a", "(commit)", "b", "(abort)"]);
    assert_eq!(aborted, [(producer.id.0, 2)]);
    assert_replays(&live.stop());
}

/// Source: TransactionCoordinator.endTransaction. Kafka answers CONCURRENT_TRANSACTIONS until the commit is complete.
#[test]
fn an_abort_right_after_a_commit_does_not_fence_the_producer() {
    let (live, addresses) = start(THREE);
    let mut producer = Producer { version_2: true, ..Producer::new(&addresses, "shop") };
    for round in 0..10 {
        assert_eq!(insist(|| producer.send("kept")), 0, "round {round}");
        assert_eq!((producer.end(true), producer.end(false)), (0, 0), "round {round}");
    }
    assert_replays(&live.stop());
}

/// Source: TransactionStateManager.validateTransactionTimeoutMs.
#[test]
fn the_maximum_transaction_timeout_is_a_broker_setting() {
    let (live, addresses) = start(&format!("{THREE}set transaction.max.timeout.ms 1000000\n"));
    let mut coordinator = coordinator(&addresses, 1, "shop", "shop");
    let errors = [1_000_000, 1_000_001, 0].map(|timeout| {
        let request = InitProducerIdRequest::default()
            .with_transactional_id(Some(transactional()))
            .with_transaction_timeout_ms(timeout);
        insist(|| {
            let response: InitProducerIdResponse = coordinator.ask(ApiKey::InitProducerId, 4, &request);
            response.error_code
        })
    });
    assert_eq!(errors, [0, INVALID_TRANSACTION_TIMEOUT, INVALID_TRANSACTION_TIMEOUT]);
    assert_replays(&live.stop());
}
