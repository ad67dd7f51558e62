//! Uses a minimal client over loopback to check responses, fetched records and session replay.

use crate::batches::{NO_PRODUCER, batch};
use crate::cluster::{QUICK, assert_replays, live};
use crate::timeouts::{TIMEOUT, wait_for};
use bytes::{Buf, Bytes, BytesMut};
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::join_group_request::JoinGroupRequestProtocol;
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::offset_commit_request::{
    OffsetCommitRequestPartition, OffsetCommitRequestTopic,
};
use kafka_protocol::messages::offset_fetch_request::OffsetFetchRequestTopic;
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::sync_group_request::SyncGroupRequestAssignment;
use kafka_protocol::messages::*;
use kafka_protocol::protocol::{Decodable, Encodable, StrBytes};
use kafka_protocol::records::RecordBatchDecoder;
use kraftscope_live::Notification;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

struct Client(TcpStream);

impl Client {
    fn to(address: SocketAddr) -> Client {
        let stream = TcpStream::connect(address).expect("the server is listening");
        stream.set_read_timeout(Some(TIMEOUT)).expect("the timeout can be set");
        Client(stream)
    }

    fn frame(key: ApiKey, version: i16, correlation: i32, body: &[u8]) -> Vec<u8> {
        let mut frame = Vec::new();
        frame.extend((key as i16).to_be_bytes());
        frame.extend(version.to_be_bytes());
        frame.extend(correlation.to_be_bytes());
        frame.extend([0, 4]);
        frame.extend(b"test");
        frame.extend(body);
        [&(frame.len() as i32).to_be_bytes(), &frame[..]].concat()
    }

    /// Reads the next response and its correlation id. Returns `None` if the connection was closed.
    fn hear(&mut self) -> Option<(i32, Bytes)> {
        let mut length = [0; 4];
        self.0.read_exact(&mut length).ok()?;
        let mut frame = vec![0; u32::from_be_bytes(length) as usize];
        self.0.read_exact(&mut frame).ok()?;
        let mut frame = Bytes::from(frame);
        Some((frame.get_i32(), frame))
    }

    fn ask<A: Decodable>(&mut self, key: ApiKey, version: i16, request: &impl Encodable) -> Option<A> {
        let mut body = BytesMut::new();
        request.encode(&mut body, version).expect("the request encodes");
        self.0.write_all(&Client::frame(key, version, 7, &body)).ok()?;
        let (correlation, mut answer) = self.hear()?;
        assert_eq!(correlation, 7);
        Some(A::decode(&mut answer, version).expect("the response decodes"))
    }
}

fn word(text: &str) -> StrBytes {
    StrBytes::from_string(text.into())
}

fn orders() -> TopicName {
    TopicName(word("orders"))
}

/// The leader of orders-0 according to the connected broker, which creates the topic if needed.
fn leader(client: &mut Client) -> Option<i32> {
    let topic = MetadataRequestTopic::default().with_name(Some(orders()));
    let request =
        MetadataRequest::default().with_topics(Some(vec![topic])).with_allow_auto_topic_creation(true);
    let response: MetadataResponse = client.ask(ApiKey::Metadata, 8, &request)?;
    assert_eq!(response.cluster_id.as_ref().map(|id| id.len()), Some(22));
    response.topics[0].partitions.first().map(|partition| partition.leader_id.0).filter(|leader| *leader > 0)
}

/// Produces with acks=all. Returns the error code and the base offset.
fn produce(client: &mut Client, values: &[&str]) -> Option<(i16, i64)> {
    let data = PartitionProduceData::default().with_records(Some(batch(NO_PRODUCER, values)));
    let topic = TopicProduceData::default().with_name(orders()).with_partition_data(vec![data]);
    let request = ProduceRequest::default().with_acks(-1).with_timeout_ms(5000).with_topic_data(vec![topic]);
    let answer: ProduceResponse = client.ask(ApiKey::Produce, 8, &request)?;
    let result = &answer.responses[0].partition_responses[0];
    Some((result.error_code, result.base_offset))
}

/// The records in orders-0, starting at this offset.
fn fetch(client: &mut Client, from: i64, wait: i32) -> Vec<(i64, String)> {
    let partition = FetchPartition::default()
        .with_fetch_offset(from)
        .with_current_leader_epoch(-1)
        .with_partition_max_bytes(1 << 20);
    let topic = FetchTopic::default().with_topic(orders()).with_partitions(vec![partition]);
    let request = FetchRequest::default()
        .with_max_wait_ms(wait)
        .with_min_bytes(1)
        .with_max_bytes(1 << 20)
        .with_topics(vec![topic]);
    let answer: FetchResponse = client.ask(ApiKey::Fetch, 11, &request).expect("a response");
    let partition = &answer.responses[0].partitions[0];
    assert_eq!(partition.error_code, 0);
    let mut bytes = partition.records.clone().expect("an empty record set is empty bytes, not null");
    let mut read = Vec::new();
    while !bytes.is_empty() {
        let set = RecordBatchDecoder::decode(&mut bytes).expect("a batch");
        read.extend(set.records.into_iter().map(|record| {
            let value = record.value.unwrap_or_default();
            (record.offset, String::from_utf8_lossy(&value).into_owned())
        }));
    }
    read
}

#[test]
fn records_survive_a_leader_crash_and_the_session_replays() {
    let (live, _news) = live(QUICK);
    let addresses: Vec<SocketAddr> = live.addresses().map(|(_, address)| address).collect();
    assert!(addresses.iter().all(|address| address.ip().is_loopback()));
    let mut any = Client::to(addresses[0]);
    let first = wait_for(|| leader(&mut any));
    let mut client = Client::to(addresses[first as usize - 1]);
    assert_eq!(produce(&mut client, &["a", "b"]), Some((0, 0)));
    assert_eq!(produce(&mut client, &["c"]), Some((0, 2)));
    let all = ["a", "b", "c"].map(String::from);
    assert_eq!(fetch(&mut client, 0, 500), (0..).zip(all).collect::<Vec<_>>());
    assert_eq!(fetch(&mut client, 2, 500).last(), Some(&(2, "c".into())));
    let begun = Instant::now();
    assert_eq!(fetch(&mut client, 3, 200), []);
    assert!(begun.elapsed() >= Duration::from_millis(200), "an empty response is delayed");

    live.act(&format!("crash broker-{first}")).expect("the action is enabled");
    assert_eq!(produce(&mut client, &["lost"]), None, "the connection is closed");
    let other = addresses[first as usize % 3];
    let mut any = Client::to(other);
    let next = wait_for(|| leader(&mut any).filter(|leader| *leader != first));
    let mut client = Client::to(addresses[next as usize - 1]);
    assert_eq!(produce(&mut client, &["d"]), Some((0, 3)));
    assert_eq!(fetch(&mut client, 3, 500), [(3, "d".into())]);

    assert_replays(&live.stop());
}

/// Source: KIP-394, GroupMetadataManagerTest.
#[test]
fn a_member_joins_commits_and_finds_its_offset_again() {
    let (live, _news) = live(&format!("{QUICK}topic orders partitions 1 replicas 3\n"));
    let addresses: Vec<SocketAddr> = live.addresses().map(|(_, address)| address).collect();
    let group = GroupId(word("billing"));
    let find = FindCoordinatorRequest::default().with_key(word("billing"));
    let found: FindCoordinatorResponse =
        Client::to(addresses[0]).ask(ApiKey::FindCoordinator, 2, &find).expect("a response");
    assert_eq!(found.error_code, 0);
    let mut client = Client::to(addresses[found.node_id.0 as usize - 1]);
    let protocol =
        JoinGroupRequestProtocol::default().with_name(word("mine")).with_metadata(Bytes::from("told"));
    let mut join = JoinGroupRequest::default()
        .with_group_id(group.clone())
        .with_session_timeout_ms(10_000)
        .with_rebalance_timeout_ms(10_000)
        .with_protocol_type(word("consumer"))
        .with_protocols(vec![protocol]);
    // A new coordinator has to load its log first.
    let refused = wait_for(|| {
        let answer: JoinGroupResponse = client.ask(ApiKey::JoinGroup, 5, &join).expect("a response");
        (answer.error_code != 14).then_some(answer)
    });
    assert_eq!(refused.error_code, 79, "MEMBER_ID_REQUIRED");
    join.member_id = refused.member_id;
    let joined: JoinGroupResponse = client.ask(ApiKey::JoinGroup, 5, &join).expect("a response");
    assert_eq!((joined.error_code, joined.generation_id), (0, 1));
    assert_eq!((&joined.leader, joined.protocol_name), (&joined.member_id, Some(word("mine"))));
    assert_eq!(joined.members[0].metadata, Bytes::from("told"));

    let given = SyncGroupRequestAssignment::default()
        .with_member_id(joined.member_id.clone())
        .with_assignment(Bytes::from("yours"));
    let sync = SyncGroupRequest::default()
        .with_group_id(group.clone())
        .with_generation_id(1)
        .with_member_id(joined.member_id.clone())
        .with_assignments(vec![given]);
    let synced: SyncGroupResponse = client.ask(ApiKey::SyncGroup, 3, &sync).expect("a response");
    assert_eq!((synced.error_code, synced.assignment), (0, Bytes::from("yours")));

    let partition = OffsetCommitRequestPartition::default().with_committed_offset(5);
    let topic = OffsetCommitRequestTopic::default().with_name(orders()).with_partitions(vec![partition]);
    let mut commit = OffsetCommitRequest::default()
        .with_group_id(group.clone())
        .with_generation_id_or_member_epoch(1)
        .with_member_id(joined.member_id)
        .with_topics(vec![topic]);
    let committed: OffsetCommitResponse = client.ask(ApiKey::OffsetCommit, 7, &commit).expect("a response");
    assert_eq!(committed.topics[0].partitions[0].error_code, 0);
    commit.generation_id_or_member_epoch = 9;
    let refused: OffsetCommitResponse = client.ask(ApiKey::OffsetCommit, 7, &commit).expect("a response");
    assert_eq!(refused.topics[0].partitions[0].error_code, 22, "ILLEGAL_GENERATION");

    let topic = OffsetFetchRequestTopic::default().with_name(orders()).with_partition_indexes(vec![0]);
    let fetch = OffsetFetchRequest::default().with_group_id(group).with_topics(Some(vec![topic]));
    let found: OffsetFetchResponse = client.ask(ApiKey::OffsetFetch, 5, &fetch).expect("a response");
    assert_eq!(found.topics[0].partitions[0].committed_offset, 5);
    assert_replays(&live.stop());
}

#[test]
fn a_malformed_frame_closes_only_its_own_connection() {
    let (live, news) = live(QUICK);
    let address = live.addresses().next().expect("a broker").1;
    let mut good = Client::to(address);
    wait_for(|| leader(&mut good));
    let claims_many = [127, 255, 255, 255, 0];
    let broken = [
        b"GET / HTTP/1.1\r\n\r\n".to_vec(),
        vec![127, 255, 255, 255],
        vec![0, 0, 0, 2, 1, 1],
        Client::frame(ApiKey::Metadata, 4, 1, &claims_many),
        Client::frame(ApiKey::Metadata, 99, 1, &[]),
        Client::frame(ApiKey::EndTxn, 0, 1, &[]),
    ];
    for frame in &broken {
        let mut client = Client::to(address);
        client.0.write_all(frame).expect("the connection is open");
        assert_eq!(client.hear(), None, "{frame:?}");
        let response =
            wait_for(|| news.try_recv().ok().filter(|news| matches!(news, Notification::Trouble(_))));
        assert!(
            matches!(&response, Notification::Trouble(what) if what.contains("closed a connection")),
            "{response:?}"
        );
    }
    // Send random bodies for every API. Each must get a response or close the connection.
    let mut random = 7_u64;
    for round in 0..300 {
        let body: Vec<u8> = (0..round % 40)
            .map(|_| {
                random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                // Small numbers are plausible lengths.
                if random >> 63 == 0 { 0 } else { (random >> 40) as u8 % 8 }
            })
            .collect();
        let Ok(key) = ApiKey::try_from(round % 23) else { continue };
        if matches!(key, ApiKey::Fetch | ApiKey::JoinGroup) {
            continue;
        }
        let mut client = Client::to(address);
        client.0.write_all(&Client::frame(key, round / 23 % 9, 1, &body)).expect("the connection is open");
        client.0.shutdown(std::net::Shutdown::Write).expect("the connection is open");
        client.hear();
    }
    assert!(leader(&mut good).is_some(), "other clients are still served");
    live.stop();
}

/// Source: KIP-511.
#[test]
fn an_unsupported_api_versions_request_gets_the_supported_range_in_version_0() {
    let (live, _news) = live("brokers 1\n");
    let mut client = Client::to(live.addresses().next().expect("a broker").1);
    client.0.write_all(&Client::frame(ApiKey::ApiVersions, 99, 3, &[])).expect("the connection is open");
    let (correlation, mut answer) = client.hear().expect("a response");
    let response = ApiVersionsResponse::decode(&mut answer, 0).expect("version 0");
    assert_eq!((correlation, response.error_code, response.api_keys.len()), (3, 35, 1));
    assert_eq!((response.api_keys[0].api_key, response.api_keys[0].max_version), (18, 4));
    // Pipelined requests are answered in order.
    let two = [5, 6].map(|number| Client::frame(ApiKey::ApiVersions, 0, number, &[])).concat();
    client.0.write_all(&two).expect("the connection is open");
    assert_eq!(
        [client.hear(), client.hear()].map(|answer| answer.map(|answer| answer.0)),
        [Some(5), Some(6)]
    );
    live.stop();
}
