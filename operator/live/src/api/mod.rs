//! Request dispatch and the handlers for all supported Kafka APIs.
//!
//! As in Kafka, an unsupported request closes the connection.
//!
//! | Module | APIs |
//! |---|---|
//! | [`acls`] | DescribeAcls, CreateAcls, DeleteAcls |
//! | [`api_versions`] | ApiVersions |
//! | [`classic_groups`] | JoinGroup, Heartbeat, LeaveGroup, SyncGroup |
//! | [`configs`] | AlterConfigs, IncrementalAlterConfigs |
//! | [`consumer_groups`] | ConsumerGroupHeartbeat, ConsumerGroupDescribe |
//! | [`create_partitions`] | CreatePartitions |
//! | [`create_topics`] | CreateTopics |
//! | [`delete_groups`] | DeleteGroups |
//! | [`delete_records`] | DeleteRecords |
//! | [`delete_topics`] | DeleteTopics |
//! | [`describe_cluster`] | DescribeCluster |
//! | [`describe_configs`] | DescribeConfigs |
//! | [`describe_groups`] | DescribeGroups |
//! | [`describe_log_dirs`] | DescribeLogDirs |
//! | [`describe_producers`] | DescribeProducers |
//! | [`describe_quorum`] | DescribeQuorum |
//! | [`describe_topic_partitions`] | DescribeTopicPartitions |
//! | [`describe_transactions`] | DescribeTransactions |
//! | [`elect_leaders`] | ElectLeaders |
//! | [`fetch`] | Fetch |
//! | [`find_coordinator`] | FindCoordinator |
//! | [`list_groups`] | ListGroups |
//! | [`list_offsets`] | ListOffsets |
//! | [`list_transactions`] | ListTransactions |
//! | [`metadata`] | Metadata |
//! | [`offset_commit`] | OffsetCommit |
//! | [`offset_delete`] | OffsetDelete |
//! | [`offset_fetch`] | OffsetFetch |
//! | [`offset_for_leader_epoch`] | OffsetForLeaderEpoch |
//! | [`partition_reassignments`] | AlterPartitionReassignments, ListPartitionReassignments |
//! | [`produce`] | Produce |
//! | [`transactions`] | InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn, EndTxn, TxnOffsetCommit |
//!
//! The other modules support the handlers:
//! - [`table`] maps each API to its handler and lists the shape of each request version.
//! - [`releases`] lists the versions that each Kafka release supports, and [`features`] its feature levels.
//! - [`admin`] forwards commands to the controller and validates topics and configs.
//! - [`commit_metadata`] stores the metadata strings of committed offsets.
//! - [`topics`] converts topic ids, [`errors`] converts error codes, and [`pattern`] matches regular expressions.
//!
//! Source: `KafkaApis`.

mod acls;
mod admin;
mod api_versions;
mod classic_groups;
mod commit_metadata;
mod configs;
mod consumer_groups;
mod create_partitions;
mod create_topics;
mod delete_groups;
mod delete_records;
mod delete_topics;
mod describe_cluster;
mod describe_configs;
mod describe_groups;
mod describe_log_dirs;
mod describe_producers;
mod describe_quorum;
mod describe_topic_partitions;
mod describe_transactions;
mod elect_leaders;
mod errors;
mod features;
mod fetch;
mod fetched_batches;
mod find_coordinator;
mod list_groups;
mod list_offsets;
mod list_transactions;
mod metadata;
mod offset_commit;
mod offset_delete;
mod offset_fetch;
mod offset_for_leader_epoch;
mod partition_reassignments;
mod pattern;
mod produce;
mod record_errors;
mod releases;
mod table;
mod topics;
mod transactions;

pub(crate) use admin::{AdminCalls, StoredConfigs};
pub(crate) use classic_groups::GroupData;

use api_versions::{offered, too_new};
use errors::{code, response_error};
use table::APIS;

use crate::Notification;
use crate::acceptor::Acceptor;
use crate::cluster::{Cluster, State};
use crate::frame::{Disconnect, Request};
use crate::shape;
use bytes::{Buf, BufMut, Bytes, BytesMut};
use kafka_protocol::messages::ApiKey;
use kafka_protocol::protocol::{Decodable, Encodable, StrBytes};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::wire::Message;
use std::net::TcpStream;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

/// How often to check whether a waiting client has disconnected.
const DISCONNECT_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// A response body and its summary for the request log. The body is `None` if no response is sent.
pub(crate) struct Reply {
    body: Option<BytesMut>,
    about: String,
}

type Answer = Result<Reply, Disconnect>;

/// A request and the client that sent it.
pub(crate) struct Call {
    guest: NodeId,
    /// `client.id`.
    client: String,
    version: i16,
    body: Bytes,
}

/// The connection that a request arrived on.
pub(crate) struct Caller<'a> {
    pub(crate) cluster: &'a Cluster,
    pub(crate) acceptors: &'a [Acceptor],
    pub(crate) broker: NodeId,
    pub(crate) stream: &'a TcpStream,
}

/// Handles a request and returns the response frame, or `None` if no response is sent.
pub(crate) fn answer(caller: &Caller<'_>, request: Request) -> Result<Option<BytesMut>, Disconnect> {
    let begun = Instant::now();
    let Request { key, version, correlation, client, mut body } = request;
    let mut has_tags = false;
    let unknown =
        || Disconnect::Broken(format!("{} version {version} is not supported by this cluster", name(key)));
    let what = || format!("{} v{version}", name(key));
    let api = APIS.iter().find(|api| api.key as i16 == key).ok_or_else(unknown)?;
    let has = caller.cluster.with(|state| offered(api, state)).ok_or_else(unknown)?;
    let is_offered = (has.min_version..=has.max_version).contains(&version);
    let form = if is_offered { api.form(version) } else { None };
    let reply = match form {
        Some(form) => {
            // In flexible versions, the request header ends with tagged fields.
            has_tags = form.contains('t');
            let header = if has_tags { shape::length("t", &body) } else { Some(0) };
            let header = header.filter(|&header| shape::fits(form, &body[header..]));
            let unreadable = || Disconnect::Broken(format!("malformed {} request", name(key)));
            body.advance(header.ok_or_else(unreadable)?);
            let asks = |state: &mut State| {
                let guest = state.client_slot(&client)?;
                Some((guest, state.asked(guest, &client, caller.broker, what())))
            };
            let (guest, asked) = caller.cluster.with(asks).ok_or(Disconnect::Gone)?;
            let answer = (api.answer)(caller, Call { guest, client: client.clone(), version, body });
            let told = answer.as_ref().ok().map(|reply| reply.about.clone());
            caller.cluster.with(|state| state.answered(asked, told));
            answer?
        }
        None if api.key == ApiKey::ApiVersions => too_new(has)?,
        None => return Err(unknown()),
    };
    let time = caller.cluster.with(|state| state.time());
    let broker = caller.broker;
    let took = begun.elapsed().as_millis();
    let line = format!("{time}  {broker}  {client}  {}  {}  ({took} ms)", what(), reply.about);
    caller.cluster.notify(Notification::Request(line));
    Ok(reply.body.map(|body| {
        let mut frame = BytesMut::with_capacity(body.len() + 9);
        frame.put_u32(body.len() as u32 + 4 + u32::from(has_tags));
        frame.put_i32(correlation);
        frame.extend_from_slice(if has_tags { &[0] } else { &[] });
        frame.extend_from_slice(&body);
        frame
    }))
}

fn name(key: i16) -> String {
    ApiKey::try_from(key).map_or_else(|()| format!("request {key}"), |key| format!("{key:?}"))
}

/// Decodes a request body whose shape has already been checked.
fn read<T: Decodable>(call: &Call) -> Result<T, Disconnect> {
    let unreadable = |error| Disconnect::Broken(format!("cannot decode the request: {error}"));
    T::decode(&mut call.body.clone(), call.version).map_err(unreadable)
}

fn write(answer: &impl Encodable, version: i16, about: String) -> Answer {
    let mut body = BytesMut::new();
    let unwritten = |error| Disconnect::Broken(format!("cannot encode the response: {error}"));
    answer.encode(&mut body, version).map_err(unwritten)?;
    Ok(Reply { body: Some(body), about })
}

fn text(text: &str) -> StrBytes {
    StrBytes::from_string(text.into())
}

/// Looks up a partition by topic name in this broker's metadata.
fn partition(state: &State, broker: NodeId, topic: &str, index: i32) -> Option<TopicPartition> {
    let image = &state.broker(broker)?.image;
    let topic = image.topic_named(topic)?;
    let id = TopicPartition { topic, partition: u16::try_from(index).ok()? };
    image.partitions.contains_key(&id).then_some(id)
}

impl Caller<'_> {
    /// Submits the requests from `compose` to the simulation in one step and waits for all responses.
    fn ask(
        &self,
        guest: NodeId,
        compose: impl FnOnce(&mut State) -> Vec<Message>,
    ) -> Result<Vec<Message>, Disconnect> {
        let answers: Vec<Receiver<Option<Message>>> = self.cluster.with(|state| {
            let requests = compose(state);
            requests.into_iter().map(|request| state.submit(guest, self.broker, request)).collect()
        });
        answers.iter().map(|answer| self.await_response(answer)).collect()
    }

    /// Submits a single request and waits for its response.
    fn ask_one(&self, guest: NodeId, request: Message) -> Result<Message, Disconnect> {
        self.ask(guest, |_| vec![request])?.pop().ok_or(Disconnect::Gone)
    }

    fn await_response(&self, answer: &Receiver<Option<Message>>) -> Result<Message, Disconnect> {
        loop {
            match answer.recv_timeout(DISCONNECT_POLL_INTERVAL) {
                Ok(Some(message)) => return Ok(message),
                Ok(None) | Err(RecvTimeoutError::Disconnected) => return Err(Disconnect::Gone),
                Err(RecvTimeoutError::Timeout) if self.has_disconnected() => return Err(Disconnect::Gone),
                Err(RecvTimeoutError::Timeout) => {}
            }
        }
    }

    /// Whether the client closed the connection while waiting for a response.
    pub(crate) fn has_disconnected(&self) -> bool {
        let look = || {
            self.stream.set_nonblocking(true)?;
            let seen = self.stream.peek(&mut [0]);
            self.stream.set_nonblocking(false)?;
            seen
        };
        match look() {
            Ok(bytes) => bytes == 0,
            Err(error) => error.kind() != std::io::ErrorKind::WouldBlock,
        }
    }

    /// A broker's advertised host and port.
    fn address(&self, broker: NodeId) -> (StrBytes, i32) {
        let acceptor = self.acceptors.iter().find(|acceptor| acceptor.broker == broker);
        let host = acceptor.map_or_else(|| "127.0.0.1".into(), |acceptor| acceptor.address.ip().to_string());
        (text(&host), acceptor.map_or(-1, |acceptor| i32::from(acceptor.address.port())))
    }
}
