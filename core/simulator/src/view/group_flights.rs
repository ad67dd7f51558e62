//! Short summaries of consumer group messages.

use super::FlightView;
use crate::world::words::Names;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::id::{Offset, TopicPartition};
use kraftscope_protocol::wire::{GroupMessage, MemberEpoch};

/// The maximum number of partitions listed for a message.
const MAX_LISTED: usize = 4;

/// Fills in the summary, the error and whether the message is routine.
pub(super) fn of_group(view: &mut FlightView, message: &GroupMessage, names: &Names) {
    match message {
        GroupMessage::FindCoordinatorRequest(group) => view.summary = format!("{group}"),
        GroupMessage::FindCoordinatorResponse(found) => {
            view.error = found.error;
            view.summary = found.coordinator.map(|id| format!("{id}")).unwrap_or_default();
        }
        GroupMessage::JoinGroupRequest(join) => view.summary = format!("{} {}", join.group, join.member),
        GroupMessage::JoinGroupResponse(joined) => {
            view.error = joined.error;
            view.summary = format!("generation {}", joined.generation);
            if !joined.members.is_empty() {
                view.summary.push_str(&format!(", {} members", joined.members.len()));
            }
        }
        GroupMessage::SyncGroupRequest(sync) => {
            view.summary = format!("{} generation {}", sync.group, sync.generation);
        }
        GroupMessage::SyncGroupResponse(synced) => {
            view.error = synced.error;
            view.summary = partitions(&synced.assignment, names);
        }
        GroupMessage::HeartbeatRequest(beat) => {
            view.routine = true;
            view.summary = format!("{} generation {}", beat.group, beat.generation);
        }
        GroupMessage::HeartbeatResponse(error) => {
            view.routine = true;
            view.error = *error;
        }
        GroupMessage::LeaveGroupRequest(leave) => view.summary = format!("{} {}", leave.group, leave.member),
        GroupMessage::TxnOffsetCommitRequest(request) => {
            view.summary = offsets(&request.commit.offsets, names);
        }
        GroupMessage::LeaveGroupResponse(error)
        | GroupMessage::TxnOffsetCommitResponse(error)
        | GroupMessage::OffsetCommitResponse(error) => {
            view.error = *error;
        }
        GroupMessage::ConsumerGroupHeartbeatRequest(beat) => {
            view.routine = beat.owned.is_none();
            view.summary = format!("{} {}", beat.group, epoch(beat.epoch));
        }
        GroupMessage::ConsumerGroupHeartbeatResponse(answer) => {
            view.error = answer.error;
            view.routine = answer.assignment.is_none();
            let assigned =
                answer.assignment.as_deref().map(|assignment| format!(": {}", partitions(assignment, names)));
            view.summary = format!("{}{}", epoch(answer.epoch), assigned.unwrap_or_default());
        }
        GroupMessage::OffsetCommitRequest(commit) => {
            view.summary = offsets(&commit.offsets, names);
        }
        GroupMessage::OffsetDeleteRequest(delete) => view.summary = partitions(&delete.partitions, names),
        GroupMessage::OffsetDeleteResponse(deleted) => view.error = deleted.error,
        GroupMessage::OffsetFetchRequest(fetch) => view.summary = partitions(&fetch.partitions, names),
        GroupMessage::OffsetFetchResponse(fetched) => {
            view.error = fetched.error;
            let known = fetched.offsets.iter().filter_map(|(at, offset)| Some((at, (*offset)?)));
            let shown: Vec<String> =
                known.take(MAX_LISTED).map(|(at, to)| format!("{} @{to}", names.show(*at))).collect();
            view.summary = shown.join(", ");
        }
    }
}

fn offsets(list: &[(TopicPartition, Offset)], names: &Names) -> String {
    let shown = list.iter().take(MAX_LISTED);
    let shown: Vec<String> = shown.map(|(at, to)| format!("{} @{to}", names.show(*at))).collect();
    shown.join(", ")
}

fn epoch(epoch: MemberEpoch) -> String {
    match epoch {
        MemberEpoch::At(epoch) => format!("epoch {epoch}"),
        MemberEpoch::Leave => String::from("epoch -1"),
        MemberEpoch::LeaveStatic => String::from("epoch -2"),
    }
}

fn partitions(list: &[TopicPartition], names: &Names) -> String {
    let shown: Vec<String> = list.iter().take(MAX_LISTED).map(|at| names.show(*at)).collect();
    let more = if list.len() > MAX_LISTED { ", …" } else { "" };
    format!("{}{more}", shown.join(", "))
}
