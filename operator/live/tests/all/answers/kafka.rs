//! The cluster under test and the responses recorded from real Kafka.

use crate::answers::differences;
use crate::cluster::{assert_replays, live};
use bytes::{Bytes, BytesMut};
use kafka_protocol::messages::list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_protocol::messages::{
    ApiKey, ApiVersionsRequest, BrokerId, ListOffsetsRequest, MetadataRequest, RequestHeader, ResponseHeader,
    TopicName,
};
use kafka_protocol::protocol::{Decodable, Encodable, HeaderVersion, Request, StrBytes};
use kraftscope_live::Live;
use std::collections::BTreeMap;
use std::fmt::{Debug, Write as _};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// A simulated cluster configured like the recorded cluster.
const CLUSTER: &str = "controllers 3 combined\nset group.initial.rebalance.delay.ms 0\n";
const TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) fn word(text: &str) -> StrBytes {
    StrBytes::from_string(text.into())
}

pub(crate) fn topic(name: &str) -> TopicName {
    TopicName(word(name))
}

/// A request type whose requests and responses implement `Debug`.
pub(crate) trait Shown: Request<Response: Debug> + Debug {}
impl<R: Request<Response: Debug> + Debug> Shown for R {}

/// A request and its response, both without headers.
type Exchange = (Bytes, Bytes);

/// Connections to a three-broker cluster.
pub(crate) struct Kafka {
    brokers: Vec<TcpStream>,
    /// `None` when recording from a real cluster.
    live: Option<Live>,
    file: PathBuf,
    /// The recorded exchanges, keyed by API, version and case name.
    recorded: BTreeMap<String, Exchange>,
    versions: BTreeMap<i16, RangeInclusive<i16>>,
    differences: Vec<String>,
}

impl Kafka {
    /// Starts a simulated cluster, or connects to the real cluster when recording.
    pub(crate) fn start(name: &str) -> Kafka {
        let file =
            PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(format!("tests/all/answers/recorded/{name}.txt"));
        let real = std::env::var("KRAFTSCOPE_RECORD").ok();
        let live = real.is_none().then(|| live(CLUSTER).0);
        let addresses: Vec<SocketAddr> = match (&live, &real) {
            (Some(live), _) => live.addresses().map(|(_, address)| address).collect(),
            (None, real) => real
                .iter()
                .flat_map(|real| real.split(','))
                .map(|part| part.parse().expect("an address"))
                .collect(),
        };
        assert!(
            addresses.iter().all(|address| address.ip().is_loopback()),
            "the address must be a loopback address"
        );
        let connect = |address: &SocketAddr| {
            let stream = TcpStream::connect(address).expect("the server is listening");
            stream.set_read_timeout(Some(TIMEOUT)).expect("the timeout can be set");
            stream
        };
        let mut kafka = Kafka {
            brokers: addresses.iter().map(connect).collect(),
            recorded: if live.is_some() { read(&file) } else { BTreeMap::new() },
            live,
            file,
            versions: BTreeMap::new(),
            differences: Vec::new(),
        };
        let offered = kafka.look(1, 0, &ApiVersionsRequest::default()).api_keys;
        kafka.versions = offered.iter().map(|api| (api.api_key, api.min_version..=api.max_version)).collect();
        kafka
    }

    /// The versions in the given range that this cluster supports.
    pub(crate) fn versions<R: Shown>(&self, versions: RangeInclusive<i16>) -> Vec<i16> {
        let known = &self.versions[&R::KEY];
        let library = R::VERSIONS;
        versions
            .filter(|version| known.contains(version) && (library.min..=library.max).contains(version))
            .collect()
    }

    /// Sends a request, then records the response or compares it with the recording.
    pub(crate) fn ask<R: Shown>(
        &mut self,
        broker: usize,
        what: &str,
        version: i16,
        request: &R,
    ) -> R::Response {
        let response = self.look(broker, version, request);
        self.note(what, version, request, &response);
        response
    }

    /// Records a response or compares it with the recording.
    pub(crate) fn note<R: Shown>(&mut self, what: &str, version: i16, request: &R, response: &R::Response) {
        let api = ApiKey::try_from(R::KEY).expect("a known request");
        let name = format!("{api:?} v{version}: {what}");
        if self.live.is_none() {
            let exchange = (write(request, version), write(response, version));
            let before = self.recorded.insert(name.clone(), exchange);
            assert_eq!(before, None, "{name} is used twice");
        } else if let Some((_, expected)) = self.recorded.get(&name) {
            let expected =
                R::Response::decode(&mut expected.clone(), version).expect("the recorded response decodes");
            self.differences.extend(differences::between(&name, &expected, response));
        } else {
            self.differences.push(format!("{name}: no real Kafka was asked that"));
        }
    }

    /// Sends a request without recording or comparing the response.
    pub(crate) fn look<R: Shown>(&mut self, broker: usize, version: i16, request: &R) -> R::Response {
        let mut answer = self.exchange(broker, version, request);
        R::Response::decode(&mut answer, version).expect("the response decodes")
    }

    /// Repeats a request until the response satisfies the condition.
    pub(crate) fn until<R: Shown>(
        &mut self,
        broker: usize,
        version: i16,
        request: &R,
        holds: impl Fn(&R::Response) -> bool,
    ) -> R::Response {
        let begun = Instant::now();
        loop {
            let answer = self.look(broker, version, request);
            if holds(&answer) {
                return answer;
            }
            assert!(begun.elapsed() < TIMEOUT, "timed out; the last response was {answer:#?}");
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    /// Waits until every broker knows the leader of each partition of these topics.
    pub(crate) fn settle(&mut self, topics: &[&str]) {
        let asked = topics.iter().map(|name| {
            kafka_protocol::messages::metadata_request::MetadataRequestTopic::default()
                .with_name(Some(topic(name)))
        });
        let request = MetadataRequest::default().with_topics(Some(asked.collect()));
        for broker in 1..=3 {
            self.until(broker, 8, &request, |response| {
                response.topics.iter().all(|topic| {
                    topic.error_code == 0
                        && topic.partitions.iter().all(|partition| {
                            partition.error_code == 0
                                && partition.isr_nodes.len() == partition.replica_nodes.len()
                        })
                })
            });
        }
        // The leader itself may be the last to find out.
        let response = self.look(1, 8, &request);
        for found in response.topics {
            for partition in found.partitions {
                let asked = ListOffsetsPartition::default().with_partition_index(partition.partition_index);
                let name = found.name.clone().expect("a name");
                let asked = ListOffsetsTopic::default()
                    .with_name(name)
                    .with_partitions(vec![asked.with_timestamp(-1)]);
                let request =
                    ListOffsetsRequest::default().with_replica_id(BrokerId(-1)).with_topics(vec![asked]);
                let leader = partition.leader_id.0 as usize;
                self.until(leader, 1, &request, |response| response.topics[0].partitions[0].error_code == 0);
            }
        }
    }

    fn exchange<R: Shown>(&mut self, broker: usize, version: i16, request: &R) -> Bytes {
        let header = RequestHeader::default()
            .with_request_api_key(R::KEY)
            .with_request_api_version(version)
            .with_correlation_id(7)
            .with_client_id(Some(word("test")));
        let mut frame = BytesMut::new();
        header.encode(&mut frame, R::header_version(version)).expect("a header");
        frame.extend_from_slice(&write(request, version));
        let stream = &mut self.brokers[broker - 1];
        let whole = [&(frame.len() as u32).to_be_bytes(), &frame[..]].concat();
        stream.write_all(&whole).expect("the connection is open");
        let mut length = [0; 4];
        let api = ApiKey::try_from(R::KEY).expect("a known request");
        stream
            .read_exact(&mut length)
            .unwrap_or_else(|error| panic!("{api:?} v{version}: {error}: {request:?}"));
        let mut answer = vec![0; u32::from_be_bytes(length) as usize];
        stream.read_exact(&mut answer).expect("a complete response");
        let mut answer = Bytes::from(answer);
        let header =
            ResponseHeader::decode(&mut answer, R::Response::header_version(version)).expect("a header");
        assert_eq!(header.correlation_id, 7);
        answer
    }

    /// Reports any differences, or saves the recording.
    #[track_caller]
    pub(crate) fn end(self) {
        match self.live {
            Some(live) => {
                assert!(self.differences.is_empty(), "\n{}", self.differences.join("\n"));
                assert_replays(&live.stop());
            }
            None => {
                let mut text = String::from(
                    "# Apache Kafka 4.2.0, three combined nodes: requests and answers without headers\n",
                );
                for (name, (request, answer)) in &self.recorded {
                    writeln!(text, "\n{name}\n> {}\n< {}", to_text(request), to_text(answer))
                        .expect("memory");
                }
                std::fs::write(&self.file, text).expect("the folder exists");
            }
        }
    }
}

fn write(message: &impl Encodable, version: i16) -> Bytes {
    let mut bytes = BytesMut::new();
    message.encode(&mut bytes, version).expect("the message encodes");
    bytes.freeze()
}

fn to_text(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn of_text(text: &str) -> Bytes {
    let digit = |at: usize| u8::from_str_radix(&text[at..at + 2], 16).expect("two digits");
    (0..text.len()).step_by(2).map(digit).collect()
}

fn read(file: &PathBuf) -> BTreeMap<String, Exchange> {
    let text = std::fs::read_to_string(file).expect("the recording exists");
    let exchange = |block: &str| {
        let mut lines = block.lines();
        let name = lines.next()?.to_owned();
        let request = of_text(lines.next()?.strip_prefix("> ").unwrap_or_default());
        let answer = of_text(lines.next()?.strip_prefix("< ").unwrap_or_default());
        Some((name, (request, answer)))
    };
    text.split("\n\n").skip(1).filter_map(exchange).collect()
}
