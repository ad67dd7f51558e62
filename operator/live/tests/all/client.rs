//! A minimal test client that supports every version the protocol library can encode.

pub(crate) use crate::replay::assert_replays;
pub(crate) use crate::timeouts::wait_for;

use crate::timeouts::TIMEOUT;
use bytes::{Buf, Bytes, BytesMut};
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::{ApiKey, MetadataRequest, MetadataResponse, TopicName};
use kafka_protocol::protocol::{Decodable, Encodable, StrBytes};
use kraftscope_live::Live;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;

/// Starts this cluster on free ports.
pub(crate) fn start(text: &str) -> (Live, Vec<SocketAddr>) {
    let quick = "set broker.session.timeout.ms 600\nset broker.heartbeat.interval.ms 100\n\
        set group.initial.rebalance.delay.ms 0\n";
    let live = Live::start(&format!("{quick}{text}"), None, Arc::new(|_| {})).expect("the cluster starts");
    let addresses = live.addresses().map(|(_, address)| address).collect();
    (live, addresses)
}

pub(crate) fn word(text: &str) -> StrBytes {
    StrBytes::from_string(text.into())
}

pub(crate) fn named(topic: &str) -> TopicName {
    TopicName(word(topic))
}

pub(crate) struct Client {
    stream: TcpStream,
    name: &'static str,
}

impl Client {
    pub(crate) fn to(address: SocketAddr, name: &'static str) -> Client {
        Client::try_to(address, name).expect("the server is listening")
    }

    /// `None` if the broker is down.
    pub(crate) fn try_to(address: SocketAddr, name: &'static str) -> Option<Client> {
        let stream = TcpStream::connect(address).ok()?;
        stream.set_read_timeout(Some(TIMEOUT)).expect("the timeout can be set");
        Some(Client { stream, name })
    }

    /// Sends a request. Returns `None` if the connection was closed.
    pub(crate) fn send(&mut self, key: ApiKey, version: i16, request: &impl Encodable) -> Option<()> {
        let mut frame = BytesMut::new();
        frame.extend_from_slice(&(key as i16).to_be_bytes());
        frame.extend_from_slice(&version.to_be_bytes());
        frame.extend_from_slice(&7_i32.to_be_bytes());
        frame.extend_from_slice(&(self.name.len() as i16).to_be_bytes());
        frame.extend_from_slice(self.name.as_bytes());
        // Newer headers end with tagged fields.
        frame.extend_from_slice(if key.request_header_version(version) >= 2 { &[0] } else { &[] });
        request.encode(&mut frame, version).expect("the request encodes");
        self.stream.write_all(&(frame.len() as i32).to_be_bytes()).ok()?;
        self.stream.write_all(&frame).ok()
    }

    /// Sends a request and returns the response, or `None` if the connection was closed.
    pub(crate) fn try_ask<A: Decodable>(
        &mut self,
        key: ApiKey,
        version: i16,
        request: &impl Encodable,
    ) -> Option<A> {
        self.send(key, version, request)?;
        let mut length = [0; 4];
        self.stream.read_exact(&mut length).ok()?;
        let mut answer = vec![0; u32::from_be_bytes(length) as usize];
        self.stream.read_exact(&mut answer).ok()?;
        let mut answer = Bytes::from(answer);
        assert_eq!(answer.get_i32(), 7);
        if key.response_header_version(version) >= 1 {
            assert_eq!(answer.get_u8(), 0, "no tagged fields");
        }
        let response = A::decode(&mut answer, version).expect("the response decodes");
        assert!(answer.is_empty(), "the response has no trailing bytes");
        Some(response)
    }

    pub(crate) fn ask<A: Decodable>(&mut self, key: ApiKey, version: i16, request: &impl Encodable) -> A {
        self.try_ask(key, version, request).expect("a response")
    }
}

/// Waits until the topic has leaders and returns its metadata, using the newest version.
pub(crate) fn topic(
    addresses: &[SocketAddr],
    name: &str,
) -> kafka_protocol::messages::metadata_response::MetadataResponseTopic {
    let asked = MetadataRequestTopic::default().with_name(Some(named(name)));
    let request = MetadataRequest::default().with_topics(Some(vec![asked]));
    wait_for(|| {
        let mut client = Client::to(*addresses.last()?, "looks");
        let response: MetadataResponse = client.ask(ApiKey::Metadata, 12, &request);
        let topic = response.topics.into_iter().next()?;
        let led = topic.partitions.iter().all(|partition| partition.leader_id.0 > 0);
        (led && !topic.partitions.is_empty()).then_some(topic)
    })
}

impl Client {
    /// The address of the connected broker.
    pub(crate) fn peer(&self) -> Option<SocketAddr> {
        self.stream.peer_addr().ok()
    }
}
