//! The labels of a consumer group's messages.

use super::Labeller;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::view::member_node;
use kraftscope_core::wire::{Api, ErrorCode, GroupMessage, MemberEpoch};

impl Labeller<'_> {
    pub(super) fn of_group(&self, message: &GroupMessage) -> Option<String> {
        let wording = self.wording;
        let assigned =
            |partitions: &[TopicPartition]| wording.with("arrow.assigned", wording.partitions(partitions));
        Some(match message {
            GroupMessage::FindCoordinatorResponse(response) => {
                wording.value(wording.name(response.coordinator?))
            }
            GroupMessage::JoinGroupResponse(response) if response.error == ErrorCode::MemberIdRequired => {
                wording.text("arrow.member-id")
            }
            GroupMessage::JoinGroupResponse(response) if response.skip_assignment => {
                wording.fill("arrow.generation-kept", &[("n", wording.value(response.generation))])
            }
            GroupMessage::JoinGroupResponse(response) => {
                let key =
                    if response.members.is_empty() { "arrow.generation-led" } else { "arrow.generation" };
                let leader = wording.node(member_node(response.leader)?);
                wording.fill(key, &[("n", wording.value(response.generation)), ("node", leader)])
            }
            GroupMessage::SyncGroupRequest(request) if !request.assignments.is_empty() => {
                wording.text("arrow.assignment")
            }
            GroupMessage::OffsetCommitResponse(_) => wording.text("arrow.stored"),
            GroupMessage::SyncGroupResponse(response) => assigned(&response.assignment),
            GroupMessage::ConsumerGroupHeartbeatResponse(response) => assigned(response.assignment.as_ref()?),
            GroupMessage::ConsumerGroupHeartbeatRequest(request) => match (request.epoch, &request.owned) {
                (MemberEpoch::At(0), _) => wording.text("arrow.join"),
                (MemberEpoch::At(_), Some(owned)) => wording.with("arrow.owned", wording.partitions(owned)),
                (MemberEpoch::At(_), None) => Api::Heartbeat.name().to_owned(),
                (MemberEpoch::Leave | MemberEpoch::LeaveStatic, _) => wording.text("arrow.leave"),
            },
            _ => return None,
        })
    }
}
