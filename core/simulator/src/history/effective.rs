//! Rejects script lines that could never have an effect in this cluster, such as `busy producer-1`.
//!
//! Only handwritten lines are checked. The `@` lines of a saved run are replayed as recorded, and `call NODE COMMAND`
//! delivers any command and leaves it to the node to reject it.

use crate::sim::talks;
use crate::world::action::{Action, Change};
use crate::world::genesis::Genesis;
use alloc::format;
use alloc::string::String;
use kraftscope_protocol::client::producer::MAX_RECORDS_PER_SEND;
use kraftscope_protocol::id::{NodeId, NodeKind};
use kraftscope_protocol::mode::MetadataPlane;
use kraftscope_protocol::node::Command;

/// Checks the actions of one line.
///
/// # Errors
/// Fails if none of the actions has an effect. A line like `cut rack:a producer-1` is accepted if some of them do.
pub(super) fn check(actions: &[Action], genesis: &Genesis) -> Result<(), String> {
    let mut first = None;
    for action in actions {
        match why_ineffective(action, genesis) {
            Some(why) => first = first.or(Some(why)),
            None => return Ok(()),
        }
    }
    first.map_or(Ok(()), Err)
}

fn why_ineffective(action: &Action, genesis: &Genesis) -> Option<String> {
    match *action {
        Action::Call(_, Command::Send { count, .. } | Command::SendWith { count, .. })
            if count > MAX_RECORDS_PER_SEND && !genesis.settings.semantics.is_old() =>
        {
            Some(format!("one line can send at most {MAX_RECORDS_PER_SEND} records; use several lines"))
        }
        Action::Call(node, command) => match receiver(node.kind(), &command, genesis.mode.metadata()) {
            (false, receiver) => Some(format!("{node} cannot do this; only {receiver} can")),
            (true, _) => missing_setting(node, &command, genesis).map(|why| format!("{node} {why}")),
        },
        Action::Cut(link) | Action::Configure(Change::LinkDelay(link, _) | Change::LinkLoss(link, _))
            if !talks(link.from, link.to) =>
        {
            Some(format!("{} and {} have no connection: clients only talk to brokers", link.from, link.to))
        }
        Action::Configure(Change::ObjectStore(_)) if !genesis.settings.remote_log_storage_system_enable => {
            Some(String::from(
                "there is no object store; add 'set remote.log.storage.system.enable true' above the first '----' line",
            ))
        }
        _ => None,
    }
}

/// Whether this kind of process handles the command, and a description of the kinds that do.
fn receiver(kind: NodeKind, command: &Command, plane: MetadataPlane) -> (bool, &'static str) {
    let is_broker = kind == NodeKind::Broker;
    match (command, plane) {
        (Command::ShutDown, _) => (true, "any process"),
        (
            Command::Send { .. }
            | Command::SendValue { .. }
            | Command::SendWith { .. }
            | Command::SetClockOffset(_)
            | Command::SendTombstone { .. }
            | Command::SetRate { .. }
            | Command::SetAcks(_)
            | Command::Transaction(_)
            | Command::Request(..)
            | Command::SetClientId(_),
            _,
        ) => (kind == NodeKind::Producer, "a producer"),
        (Command::Busy(_) | Command::CommitOffset { .. }, _) => (kind == NodeKind::Consumer, "a consumer"),
        (Command::ListOffsets { .. }, _) => {
            (is_broker || kind == NodeKind::Consumer, "a consumer or a broker")
        }
        (Command::ExpireSession(_), _) => (kind == NodeKind::ZooKeeper, "a ZooKeeper server"),
        (
            Command::FailAppend(_)
            | Command::AbortTransaction { .. }
            | Command::DeleteRecords { .. }
            | Command::DeleteGroup(_)
            | Command::ResetOffsets { .. },
            _,
        )
        | (
            Command::Resign
            | Command::CreateTopic { .. }
            | Command::CreateTopicOn { .. }
            | Command::AddPartitions { .. }
            | Command::ConfigureTopic { .. }
            | Command::DeleteTopic(_)
            | Command::ElectLeader { .. }
            | Command::Reassign { .. },
            MetadataPlane::ZooKeeper,
        ) => (is_broker, "a broker"),
        (Command::Snapshot { .. }, MetadataPlane::KRaft) => {
            (is_broker || kind == NodeKind::Controller, "a controller or a broker")
        }
        _ => (kind == NodeKind::Controller, "a KRaft controller"),
    }
}

/// The setting that the client's genesis line needs for this command, if it is missing.
fn missing_setting(node: NodeId, command: &Command, genesis: &Genesis) -> Option<&'static str> {
    let index = usize::from(node.number()).checked_sub(1)?;
    if let Command::CommitOffset { .. } = command {
        let has_group = genesis.consumers.get(index)?.group.is_some();
        return (!has_group).then_some("has no group; add 'group NAME' to its line");
    }
    if node.kind() != NodeKind::Producer {
        return None;
    }
    let producer = genesis.producers.get(index)?;
    match command {
        _ if command.is_external() => None,
        _ if producer.outside => Some("represents an external client, which the script cannot control"),
        Command::Transaction(_) if producer.transactional.is_none() => {
            Some("is not transactional; add 'transactional.id NAME' to its line")
        }
        Command::SendWith { options, .. }
            if options.size.is_some() && !genesis.settings.has_record_sizes() =>
        {
            Some("has no record sizes; add 'set kraftscope.record.bytes 100' above the first '----' line")
        }
        Command::SetRate { interval } if interval.0 > 0 && producer.topics.is_empty() => {
            Some("has no topics to write to; add 'topics NAME' to its line")
        }
        _ => None,
    }
}
