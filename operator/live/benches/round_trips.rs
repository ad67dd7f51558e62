//! Measures request latency and throughput.
//!
//! ```text
//! cargo bench --package kraftscope-live [-- 127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094]
//! ```
//!
//! Prints a Markdown table. The optional addresses point to a real Kafka cluster on this machine with nodes 1, 2 and 3,
//! which receives the same requests in the same run. Compiling takes a few minutes and measuring takes one. Latency is
//! measured with one request at a time on a single connection, and throughput with eight concurrent connections. The
//! topic has one partition with three replicas, and each record is 100 bytes.

#[path = "../tests/all/batches.rs"]
mod records;

use bytes::{Buf, Bytes, BytesMut};
use kafka_protocol::messages::create_topics_request::{CreatableReplicaAssignment, CreatableTopic};
use kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::produce_request::{PartitionProduceData, TopicProduceData};
use kafka_protocol::messages::{
    ApiVersionsRequest, BrokerId, CreateTopicsRequest, FetchRequest, MetadataRequest, ProduceRequest,
    TopicName,
};
use kafka_protocol::protocol::{Decodable, Request, StrBytes};
use kraftscope_live::Live;
use records::{NO_PRODUCER, batch};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The duration of each latency or throughput measurement.
const TIME: Duration = Duration::from_secs(3);
const CONNECTIONS: u8 = 8;
/// The byte offset of the client's number in a frame. Each connection uses a different `client.id`.
const CLIENT: usize = 20;
/// The number of initial requests that are excluded from the results.
const WARM_UP: usize = 200;

/// A request type and its encoded frame.
struct Kind {
    name: &'static str,
    frame: Vec<u8>,
}

/// The results for one request type.
struct Measured {
    median: Duration,
    slow: Duration,
    per_second: f64,
}

fn topic() -> TopicName {
    TopicName(StrBytes::from_static_str("bench"))
}

fn frame<R: Request>(version: i16, request: &R) -> Vec<u8> {
    let mut body = BytesMut::new();
    request.encode(&mut body, version).expect("the request should encode");
    let header =
        [&R::KEY.to_be_bytes()[..], &version.to_be_bytes(), &[0, 0, 0, 7, 0, 7], b"bench-0"].concat();
    [&((header.len() + body.len()) as u32).to_be_bytes()[..], &header, &body].concat()
}

/// Sends a frame and returns the response without its correlation id.
fn ask(stream: &mut TcpStream, frame: &[u8]) -> Bytes {
    stream.write_all(frame).expect("the connection is open");
    let mut length = [0; 4];
    stream.read_exact(&mut length).expect("a response");
    let mut answer = vec![0; u32::from_be_bytes(length) as usize];
    stream.read_exact(&mut answer).expect("a complete response");
    let mut answer = Bytes::from(answer);
    answer.advance(4);
    answer
}

fn connect(address: SocketAddr) -> TcpStream {
    let stream = TcpStream::connect(address).expect("the server is listening");
    stream.set_nodelay(true).expect("a socket");
    stream
}

fn produce(acks: i16) -> ProduceRequest {
    let records = batch(NO_PRODUCER, &["x".repeat(100).as_str()]);
    let data = PartitionProduceData::default().with_records(Some(records));
    let topic = TopicProduceData::default().with_name(topic()).with_partition_data(vec![data]);
    ProduceRequest::default().with_acks(acks).with_timeout_ms(30_000).with_topic_data(vec![topic])
}

fn kinds() -> [Kind; 5] {
    let asked = MetadataRequestTopic::default().with_name(Some(topic()));
    let metadata = MetadataRequest::default().with_topics(Some(vec![asked]));
    let partition = FetchPartition::default().with_partition_max_bytes(100);
    let fetched = FetchTopic::default().with_topic(topic()).with_partitions(vec![partition]);
    let fetch = FetchRequest::default()
        .with_replica_id(BrokerId(-1))
        .with_min_bytes(1)
        .with_max_bytes(100)
        .with_session_epoch(-1)
        .with_topics(vec![fetched]);
    [
        Kind { name: "ApiVersions", frame: frame(2, &ApiVersionsRequest::default()) },
        Kind { name: "Metadata", frame: frame(8, &metadata) },
        Kind { name: "Produce, acks=1", frame: frame(8, &produce(1)) },
        Kind { name: "Produce, acks=all", frame: frame(8, &produce(-1)) },
        Kind { name: "Fetch", frame: frame(11, &fetch) },
    ]
}

/// Creates the topic with broker 1 as leader and waits until it accepts records.
fn prepare(address: SocketAddr) {
    let mut stream = connect(address);
    let assigned = CreatableReplicaAssignment::default().with_broker_ids([1, 2, 3].map(BrokerId).to_vec());
    let made =
        CreatableTopic::default().with_name(topic()).with_num_partitions(-1).with_replication_factor(-1);
    let made = made.with_assignments(vec![assigned]);
    let request = CreateTopicsRequest::default().with_topics(vec![made]).with_timeout_ms(20_000);
    ask(&mut stream, &frame(4, &request));
    let request = frame(8, &produce(-1));
    let is_written = |mut answer: Bytes| {
        let told = kafka_protocol::messages::ProduceResponse::decode(&mut answer, 8).expect("a response");
        told.responses[0].partition_responses[0].error_code == 0
    };
    while !is_written(ask(&mut stream, &request)) {
        std::thread::sleep(Duration::from_millis(50));
    }
}

fn measure(address: SocketAddr, kind: &Kind) -> Measured {
    let mut stream = connect(address);
    (0..WARM_UP).for_each(|_| drop(ask(&mut stream, &kind.frame)));
    let begun = Instant::now();
    let mut times = Vec::new();
    while begun.elapsed() < TIME {
        let sent = Instant::now();
        ask(&mut stream, &kind.frame);
        times.push(sent.elapsed());
    }
    times.sort_unstable();
    let begun = Instant::now();
    let several = std::thread::scope(|scope| {
        let ask_on = |number: u8| {
            let mut stream = connect(address);
            let mut frame = kind.frame.clone();
            let mut count = 0;
            frame[CLIENT] += number;
            while begun.elapsed() < TIME {
                ask(&mut stream, &frame);
                count += 1;
            }
            count
        };
        let threads: Vec<_> = (0..CONNECTIONS).map(|number| scope.spawn(move || ask_on(number))).collect();
        threads.into_iter().map(|thread| thread.join().expect("the thread does not panic")).sum::<usize>()
    });
    Measured {
        median: times[times.len() / 2],
        slow: times[times.len() * 99 / 100],
        per_second: several as f64 / begun.elapsed().as_secs_f64(),
    }
}

fn main() {
    // Skip the flag that Cargo adds.
    let real = std::env::args().skip(1).find(|argument| !argument.starts_with("--"));
    let real: Option<SocketAddr> = real.map(|real| {
        let address: SocketAddr =
            real.split(',').next().and_then(|first| first.parse().ok()).expect("an address");
        assert!(address.ip().is_loopback(), "the cluster must be on a loopback address");
        address
    });
    let live = Live::start("controllers 3\nbrokers 3\n", None, Arc::new(drop)).expect("the cluster starts");
    let simulated = live.addresses().next().expect("a broker").1;
    [Some(simulated), real].into_iter().flatten().for_each(prepare);
    let ms = |time: Duration| time.as_secs_f64() * 1e3;
    let show = |measurement: &Measured| {
        format!(
            "{:.2} ms | {:.2} ms | {:.0}",
            ms(measurement.median),
            ms(measurement.slow),
            measurement.per_second
        )
    };
    match real {
        None => println!("| request | median | p99 | requests/s |\n|---|---|---|---|"),
        Some(_) => println!(
            "| request | simulated: median | p99 | requests/s | Kafka: median | p99 | requests/s | median, simulated / Kafka |\n\
             |---|---|---|---|---|---|---|---|"
        ),
    }
    for kind in kinds() {
        let here = measure(simulated, &kind);
        let there = real.map(|address| measure(address, &kind));
        let there = there.map(|there| {
            let ratio = ms(here.median) / ms(there.median);
            format!(" {} | {ratio:.1} |", show(&there))
        });
        println!("| {} | {} |{}", kind.name, show(&here), there.unwrap_or_default());
    }
    live.stop();
}
