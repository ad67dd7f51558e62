//! What a message means for a subject.

use super::Transfer;
use super::scope::Scope;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::wire::{
    AppendOutcome, ControlMessage, ErrorCode, Fetched, GroupMessage, Message, PartitionRaftBody, RaftMessage,
    ZkRequest, ZooKeeperMessage,
};
use kraftscope_core::znode::{Data, Op, PartitionState, Path};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Traffic {
    /// Always shown: votes, and the steps of a rebalance.
    Essential,
    /// A Produce request or response.
    Write,
    /// Copies the subject's records.
    Replication,
    /// Copies the metadata log.
    MetadataLog,
    /// A node sends it by itself, so it needs no cause.
    Heartbeat,
    /// A client asks for its leader or coordinator, or commits offsets, which needs no cause either.
    Lookup,
    /// Shown if it causes something that is shown.
    Control,
    /// Passes a cause on within ZooKeeper, or reads from it.
    Internal,
}

/// `None` if the message does not concern the subject.
pub(super) fn classify(scope: &Scope, transfer: &Transfer) -> Option<Traffic> {
    let is_quorum = scope.subject == Subject::Quorum;
    let (traffic, is_relevant) = match transfer.packet.message()? {
        Message::FetchRequest(request) => {
            (Traffic::Replication, request.partitions.iter().any(|it| scope.is(it.partition)))
        }
        Message::FetchResponse(response) => {
            (Traffic::Replication, response.partitions.iter().any(|it| scope.is(it.partition)))
        }
        Message::ProduceRequest(request) => {
            (Traffic::Write, request.batches.iter().any(|it| scope.is(it.partition)))
        }
        Message::ProduceResponse(response) => {
            (Traffic::Write, response.results.iter().any(|it| scope.is(it.partition)))
        }
        Message::OffsetForLeaderEpochRequest(_) | Message::OffsetForLeaderEpochResponse(_) => {
            (Traffic::Replication, scope.subject.partition().is_some())
        }
        Message::MetadataRequest | Message::MetadataResponse(_) => {
            (Traffic::Lookup, scope.subject.partition().is_some())
        }
        Message::PartitionRaft(message) => {
            let is_vote = matches!(
                message.body,
                PartitionRaftBody::Raft(RaftMessage::RequestVote { .. } | RaftMessage::Vote { .. })
            );
            (if is_vote { Traffic::Essential } else { Traffic::Replication }, scope.is(message.partition))
        }
        Message::VoteRequest(_) | Message::VoteResponse(_) | Message::EndQuorumEpochRequest(_) => {
            (Traffic::Essential, is_quorum)
        }
        Message::BeginQuorumEpochRequest(_) => (Traffic::Heartbeat, is_quorum),
        Message::MetadataFetchRequest(_) | Message::MetadataFetchResponse(_) => (Traffic::MetadataLog, true),
        // Even without a controller in the diagram, a refused registration explains why a broker does not serve.
        Message::BrokerRegistrationResponse(_) if scope.has_node(transfer.route()[1]) => {
            return Some(Traffic::Heartbeat);
        }
        Message::BrokerHeartbeatRequest(_)
        | Message::BrokerHeartbeatResponse(_)
        | Message::BrokerRegistrationRequest(_)
        | Message::BrokerRegistrationResponse(_) => (Traffic::Heartbeat, true),
        Message::AlterPartitionRequest(request) => {
            (Traffic::Control, request.partitions.iter().any(|it| scope.is(it.partition)))
        }
        Message::AlterPartitionResponse(response) => {
            (Traffic::Control, response.partitions.iter().any(|it| scope.is(it.partition)))
        }
        Message::Control(message) => (
            Traffic::Control,
            message.is_request() || matches!(**message, ControlMessage::ControlledShutdownResponse(..)),
        ),
        Message::Group(message) => (in_group(message)?, matches!(scope.subject, Subject::Group(_))),
        Message::ZooKeeper(message) => (in_zookeeper(message), true),
        _ => return None,
    };
    (is_relevant && transfer.route().into_iter().all(|node| scope.has_node(node))).then_some(traffic)
}

fn in_group(message: &GroupMessage) -> Option<Traffic> {
    use GroupMessage as Group;
    Some(match message {
        Group::JoinGroupRequest(_)
        | Group::JoinGroupResponse(_)
        | Group::SyncGroupRequest(_)
        | Group::SyncGroupResponse(_)
        | Group::LeaveGroupRequest(_) => Traffic::Essential,
        Group::HeartbeatResponse(error) if !error.is_none() => Traffic::Essential,
        Group::ConsumerGroupHeartbeatResponse(response)
            if response.assignment.is_some() || !response.error.is_none() =>
        {
            Traffic::Essential
        }
        Group::ConsumerGroupHeartbeatRequest(request) if request.owned.is_some() => Traffic::Essential,
        Group::OffsetCommitRequest(_) | Group::OffsetCommitResponse(_) => Traffic::Lookup,
        Group::HeartbeatRequest(_) | Group::ConsumerGroupHeartbeatRequest(_) => Traffic::Heartbeat,
        Group::FindCoordinatorRequest(_) | Group::FindCoordinatorResponse(_) => Traffic::Lookup,
        _ => return None,
    })
}

fn in_zookeeper(message: &ZooKeeperMessage) -> Traffic {
    let is_write = |request: &ZkRequest| matches!(request, ZkRequest::Write(_) | ZkRequest::Multi(_));
    match message {
        ZooKeeperMessage::Requests(_, requests) if requests.iter().any(is_write) => Traffic::Control,
        ZooKeeperMessage::WatchEvent(..) | ZooKeeperMessage::CloseSession(_) => Traffic::Control,
        ZooKeeperMessage::Ping(_) => Traffic::Heartbeat,
        _ => Traffic::Internal,
    }
}

/// Whether a message has a metadata record that changes the subject's partition.
pub(super) fn has_change(scope: &Scope, message: &Message) -> bool {
    let Message::MetadataFetchResponse(response) = message else { return false };
    let Fetched::Records(entries) = &response.data else { return false };
    entries.iter().any(|entry| match entry.body {
        MetadataRecord::PartitionChange { partition, .. } => scope.partition == Some(partition),
        _ => false,
    })
}

/// The writes among a client's requests to ZooKeeper.
pub(super) fn ops(requests: &[ZkRequest]) -> impl Iterator<Item = &Op> + Clone {
    requests.iter().flat_map(|request| match request {
        ZkRequest::Write(op) => std::slice::from_ref(op),
        ZkRequest::Multi(ops) => ops,
        _ => &[],
    })
}

/// The state of the subject's partition that a message writes to ZooKeeper.
pub(super) fn written_state<'m>(scope: &Scope, message: &'m Message) -> Option<&'m PartitionState> {
    let Message::ZooKeeper(message) = message else { return None };
    let ZooKeeperMessage::Requests(_, requests) = &**message else { return None };
    ops(requests).filter(|op| Some(op.path()) == scope.partition.map(Path::PartitionState)).find_map(
        |op| -> Option<&PartitionState> {
            match op {
                Op::SetData(_, Data::State(state), _) | Op::Create(_, Data::State(state), _) => Some(state),
                _ => None,
            }
        },
    )
}

/// The end of a partition's log, or else of the metadata log, that a follower reports with this message.
pub(super) fn reported_end(message: &Message, log: Option<TopicPartition>) -> Option<Offset> {
    match message {
        Message::MetadataFetchRequest(request) if log.is_none() => Some(request.fetch_offset),
        Message::FetchRequest(request) => {
            Some(request.partitions.iter().find(|it| Some(it.partition) == log)?.fetch_offset)
        }
        Message::PartitionRaft(message) if Some(message.partition) == log => {
            let PartitionRaftBody::Raft(RaftMessage::Appended(response)) = &message.body else { return None };
            if let AppendOutcome::Matched(end) = response.outcome { Some(end) } else { None }
        }
        _ => None,
    }
}

/// The error with which a response refuses the subject's part of its request.
pub(super) fn error(scope: &Scope, message: &Message) -> Option<ErrorCode> {
    let error = match message {
        Message::ProduceResponse(response) => {
            response.results.iter().find(|it| scope.is(it.partition))?.error
        }
        Message::FetchResponse(response) => {
            response.partitions.iter().find(|it| scope.is(it.partition))?.error
        }
        Message::AlterPartitionResponse(response) => {
            response.partitions.iter().find(|it| scope.is(it.partition)).map_or(response.error, |it| it.error)
        }
        Message::MetadataFetchResponse(response) => response.error,
        Message::BeginQuorumEpochResponse(response) | Message::EndQuorumEpochResponse(response) => {
            response.error
        }
        Message::BrokerRegistrationResponse(response) => response.error,
        Message::BrokerHeartbeatResponse(response) => response.error,
        Message::Group(message) => match &**message {
            GroupMessage::JoinGroupResponse(response) if response.error != ErrorCode::MemberIdRequired => {
                response.error
            }
            GroupMessage::SyncGroupResponse(response) => response.error,
            GroupMessage::ConsumerGroupHeartbeatResponse(response) => response.error,
            GroupMessage::HeartbeatResponse(error) | GroupMessage::OffsetCommitResponse(error) => *error,
            _ => return None,
        },
        _ => return None,
    };
    (!error.is_none()).then_some(error)
}
