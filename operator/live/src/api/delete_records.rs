//! DeleteRecords: advances the log start offset on a partition's leader, and waits for the live followers.
//!
//! Source: `KafkaApis.handleDeleteRecordsRequest`, `ReplicaManager.deleteRecords`, `DelayedDeleteRecords`; KIP-107.

use super::admin::{Ticket, deadline};
use super::{Answer, Call, Caller, code, partition, read, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::delete_records_response::{
    DeleteRecordsPartitionResult, DeleteRecordsTopicResult,
};
use kafka_protocol::messages::{DeleteRecordsRequest, DeleteRecordsResponse, TopicName};
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::node::{Command, CommandResult};
use kraftscope_core::wire::OffsetSpec;
use kraftscope_core::world::action::Action;
use std::collections::BTreeMap;

/// `DeleteRecordsRequest.HIGH_WATERMARK`.
const HIGH_WATERMARK: i64 = -1;

/// A deletion that the broker is working on, or the error that prevented it.
type Deletion = Result<(TopicPartition, Ticket), ResponseError>;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DeleteRecordsRequest = read(&call)?;
    let until = deadline(request.timeout_ms);
    // If a partition is listed twice, its last offset counts.
    let mut offsets: BTreeMap<(&TopicName, i32), i64> = BTreeMap::new();
    for topic in &request.topics {
        offsets.extend(
            topic
                .partitions
                .iter()
                .map(|partition| ((&topic.name, partition.partition_index), partition.offset)),
        );
    }
    let begin_one = |(&(name, index), &offset): (&(&TopicName, i32), &i64)| {
        caller.cluster.with(|state| begin(state, caller.broker, (name.as_str(), index), offset))
    };
    let deletions: Vec<Deletion> = offsets.iter().map(begin_one).collect();
    caller.cluster.wait(until, |state| {
        let mut tickets = deletions.iter().flatten();
        tickets.all(|&(_, ticket)| state.admin_calls.outcome(ticket).is_some()).then_some(())
    });
    let mut topics: Vec<DeleteRecordsTopicResult> = Vec::new();
    let mut about = Vec::new();
    for (&(name, index), deletion) in offsets.keys().zip(deletions) {
        let (error, low_watermark) = match deletion {
            Ok(deletion) => caller.cluster.with(|state| finish(state, caller.broker, deletion)),
            Err(error) => (error.code(), -1),
        };
        about.push(match error {
            0 => format!("{}-{index}: starts at {low_watermark}", name.as_str()),
            _ => format!("{}-{index}: error {error}", name.as_str()),
        });
        let result = DeleteRecordsPartitionResult::default()
            .with_partition_index(index)
            .with_low_watermark(low_watermark)
            .with_error_code(error);
        match topics.last_mut().filter(|topic| topic.name == *name) {
            Some(topic) => topic.partitions.push(result),
            None => topics.push(
                DeleteRecordsTopicResult::default().with_name(name.clone()).with_partitions(vec![result]),
            ),
        }
    }
    write(&DeleteRecordsResponse::default().with_topics(topics), call.version, about.join(", "))
}

fn begin(state: &mut State, broker: NodeId, (topic, index): (&str, i32), offset: i64) -> Deletion {
    let partition = partition(state, broker, topic, index).ok_or(ResponseError::UnknownTopicOrPartition)?;
    // Any other negative offset is out of range, like one beyond the high watermark.
    let offset = (offset != HIGH_WATERMARK).then(|| Offset(u64::try_from(offset).unwrap_or(u64::MAX)));
    let command = Command::DeleteRecords { partition, offset };
    let ticket = state.admin_calls.open(command);
    if state.act(Action::Call(broker, command)).is_err() {
        state.admin_calls.close(ticket);
        return Err(ResponseError::NotLeaderOrFollower);
    }
    Ok((partition, ticket))
}

/// The error code and the low watermark of a deletion that has finished or timed out.
fn finish(state: &mut State, broker: NodeId, (partition, ticket): (TopicPartition, Ticket)) -> (i16, i64) {
    match state.admin_calls.close(ticket) {
        None => (ResponseError::RequestTimedOut.code(), -1),
        Some(CommandResult::Refused(error)) => (code(error), -1),
        Some(CommandResult::Done) => {
            let leader = state.broker(broker);
            let start = leader.map(|leader| {
                leader.replicas.offset_for_client(&leader.image, partition, OffsetSpec::Earliest)
            });
            start
                .and_then(Result::ok)
                .map_or((ResponseError::NotLeaderOrFollower.code(), -1), |start| (0, start.0 as i64))
        }
    }
}
