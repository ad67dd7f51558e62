//! FindCoordinator: finds the coordinator of a group or a transactional id.
//!
//! Invariant: as in Kafka, the transaction state topic is created only when a client first looks for a transaction
//! coordinator.
//! Source: `KafkaApis.handleFindCoordinatorRequest`, `AutoTopicCreationManager`.
//!
//! Left out: share groups.

use super::metadata::number;
use super::{Answer, Call, Caller, code, read, text, write};
use crate::cluster::State;
use crate::frame::Disconnect;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::find_coordinator_response::Coordinator;
use kafka_protocol::messages::{BrokerId, FindCoordinatorRequest, FindCoordinatorResponse};
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::Mode;
use kraftscope_core::node::Command;
use kraftscope_core::wire::{FindCoordinatorResponse as Found, GroupMessage, Message, TransactionMessage};
use kraftscope_core::world::action::Action;

/// The first version in which a request can have several keys.
const BATCHED_VERSION: i16 = 4;

/// There are no coordinators when each partition is a Raft group.
const NO_GROUPS: &str =
    "A cluster with one Raft group per partition has no consumer groups. Assign partitions manually.";

/// The reason this cluster does not support transactions, or `None` if it does.
pub(super) fn no_transactions(state: &State) -> Option<&'static str> {
    let mode = state.history.genesis().mode;
    (mode == Mode::KafkaRaft).then_some("A cluster with one Raft group per partition has no transactions.")
}

impl State {
    /// Starts creating the transaction state topic if it does not exist. Clients retry until it does.
    fn create_for_transactions(&mut self) {
        let Some(topic) = self.history.genesis().transactions_topic() else { return };
        let has_topic = |state: &State| {
            state
                .history
                .sim()
                .world()
                .truth()
                .is_some_and(|image| image.topic_named(topic.name.as_str()).is_some())
        };
        if has_topic(self) {
            return;
        }
        let name = topic.name;
        let partitions = topic.partitions;
        let first_broker = topic.first_broker.map(NodeId::broker);
        let replication_factor = topic.replicas;
        let command = Command::CreateTopic { name, partitions, replication_factor, first_broker };
        // If this fails, the client's next request still finds no topic.
        let _ = self.act(Action::Ask(command));
    }
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: FindCoordinatorRequest = read(&call)?;
    let many = call.version >= BATCHED_VERSION;
    let keys = if many { request.coordinator_keys } else { vec![request.key] };
    let mut found = Vec::new();
    for key in keys {
        let coordinator = find_one(caller, &call, request.key_type, key.as_str())?;
        found.push(coordinator.with_key(key));
    }
    let show = |coordinator: &Coordinator| match coordinator.error_code {
        0 => format!("{}: broker-{}", coordinator.key, coordinator.node_id.0),
        error => format!("{}: error {error}", coordinator.key),
    };
    let about = found.iter().map(show).collect::<Vec<_>>().join(", ");
    let answer = FindCoordinatorResponse::default();
    if many {
        return write(&answer.with_coordinators(found), call.version, about);
    }
    let one = found.pop().unwrap_or_default();
    let message = if one.error_code == 0 { Some(text("NONE")) } else { one.error_message };
    let answer = answer.with_error_code(one.error_code).with_error_message(message);
    let answer = answer.with_node_id(one.node_id).with_host(one.host).with_port(one.port);
    write(&answer, call.version, about)
}

fn find_one(caller: &Caller<'_>, call: &Call, kind: i8, key: &str) -> Result<Coordinator, Disconnect> {
    let nobody = Coordinator::default().with_node_id(BrokerId(-1)).with_port(-1);
    let refused =
        |error: i16, why: &str| nobody.clone().with_error_code(error).with_error_message(Some(text(why)));
    match (kind, caller.cluster.with(|state| no_transactions(state))) {
        (0 | 1, None) => {}
        (0, Some(_)) => return Ok(refused(ResponseError::InvalidRequest.code(), NO_GROUPS)),
        (1, Some(why)) => return Ok(refused(ResponseError::InvalidRequest.code(), why)),
        _ => {
            return Ok(refused(
                ResponseError::InvalidRequest.code(),
                "Only group and transaction coordinators are supported.",
            ));
        }
    }
    let mut answers = caller.ask(call.guest, |state| {
        let name = state.name(key);
        let request = if kind == 0 {
            state.has_groups = true;
            name.map(|group| GroupMessage::FindCoordinatorRequest(group).into())
        } else {
            state.create_for_transactions();
            name.map(|id| TransactionMessage::FindCoordinatorRequest(id).into())
        };
        request.into_iter().collect()
    })?;
    let Found { error, coordinator } = match answers.pop() {
        None if kind == 0 => {
            return Ok(refused(
                ResponseError::InvalidGroupId.code(),
                "The group id is too long or contains spaces or other unsupported characters.",
            ));
        }
        None => {
            return Ok(refused(
                ResponseError::InvalidRequest.code(),
                "The transactional id is too long or contains spaces or other unsupported characters.",
            ));
        }
        Some(Message::Group(message)) => match *message {
            GroupMessage::FindCoordinatorResponse(found) => found,
            _ => return Err(Disconnect::Gone),
        },
        Some(Message::Transaction(message)) => match *message {
            TransactionMessage::FindCoordinatorResponse(found) => found,
            _ => return Err(Disconnect::Gone),
        },
        Some(_) => return Err(Disconnect::Gone),
    };
    let broker = match coordinator {
        Some(broker) if error.is_none() => broker,
        _ => return Ok(refused(code(error), error.name())),
    };
    let (host, port) = caller.address(broker);
    Ok(nobody.with_node_id(number(broker)).with_host(host).with_port(port))
}
