//! Views of consumer groups, from the coordinator's and the member's perspective.

use crate::sim::Sim;
use alloc::vec::Vec;
use kraftscope_protocol::client::Consumer;
use kraftscope_protocol::client::membership::{Membership, Phase};
use kraftscope_protocol::config::GroupProtocol;
use kraftscope_protocol::group::classic::State;
use kraftscope_protocol::group::coordinator::groups::{Group, Members};
use kraftscope_protocol::id::{NodeId, Offset, Text, TopicPartition};
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::{Span, Time};
use serde::Serialize;

/// A group, as seen by its coordinator.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct GroupView {
    /// Its name.
    pub group: Text,
    /// The partition of `__consumer_offsets` that stores it.
    pub partition: TopicPartition,
    /// The coordinating broker.
    pub coordinator: NodeId,
    /// `classic` or `consumer`. Empty until a member has joined.
    pub protocol: &'static str,
    /// Kafka's name for its state.
    pub state: &'static str,
    /// Classic: the generation. KIP-848: the group epoch.
    pub epoch: u32,
    /// KIP-848: the epoch of the target assignment.
    pub target_epoch: Option<u32>,
    /// Classic: when a new group stops waiting for more members (`group.initial.rebalance.delay.ms`).
    pub gathers_until: Option<Time>,
    /// Its members by id.
    pub members: Vec<GroupMemberView>,
    /// Its committed offsets.
    pub offsets: Vec<(TopicPartition, Offset)>,
}

/// A group member, as seen by the coordinator.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct GroupMemberView {
    /// Its id.
    pub member: Text,
    /// The `group.instance.id` of a static member.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub instance: Option<Text>,
    /// Classic: whether it is the group leader, which computes the assignment.
    pub leader: bool,
    /// KIP-848: its epoch.
    pub epoch: Option<u32>,
    /// Classic: `joins` or `syncs` if it is waiting for that response, otherwise empty. KIP-848: Kafka's name for its
    /// state.
    pub state: &'static str,
    /// Its assigned partitions.
    pub assigned: Vec<TopicPartition>,
    /// KIP-848: its target assignment. Classic: the same as `assigned`.
    pub target: Vec<TopicPartition>,
    /// The partitions that it must revoke.
    pub revoking: Vec<TopicPartition>,
    /// When its session expires unless a heartbeat arrives; `None` while the coordinator holds its request.
    pub expires: Option<Time>,
    /// Its session timeout.
    pub session_timeout: Span,
}

/// A consumer's own view of its group.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct MembershipView {
    /// `group.id`.
    pub group: Text,
    /// `group.protocol`.
    pub protocol: GroupProtocol,
    /// Its member id. Empty until it has one.
    pub member: Text,
    /// The generation, or its member epoch.
    pub epoch: u32,
    /// The phase of its membership.
    pub phase: Phase,
    /// Its last known coordinator.
    pub coordinator: Option<NodeId>,
    /// The partitions that it owns.
    pub owned: Vec<TopicPartition>,
    /// The partitions that it has been assigned.
    pub target: Vec<TopicPartition>,
    /// Its last known committed offsets.
    pub committed: Vec<(TopicPartition, Offset)>,
}

/// The groups of all running coordinators, ordered by name.
pub(super) fn all(sim: &Sim) -> Vec<GroupView> {
    let brokers =
        sim.world().slots.iter().filter_map(|slot| Some((slot.id, slot.process.as_ref()?.broker()?)));
    let mut found = Vec::new();
    for (id, broker) in brokers {
        for (&partition, shard) in &broker.groups.shards {
            let session_timeout = sim.world().genesis.settings.group_consumer_session_timeout;
            found.extend(
                shard
                    .groups
                    .iter()
                    .map(|(&name, group)| of_group(id, partition, (name, group), session_timeout)),
            );
        }
    }
    found.order_by(|view| (view.group, view.coordinator));
    found
}

/// `session_timeout` applies to members that use the consumer protocol; classic members have their own.
fn of_group(
    coordinator: NodeId,
    partition: TopicPartition,
    (name, group): (Text, &Group),
    session_timeout: Span,
) -> GroupView {
    let mut view = GroupView {
        group: name,
        partition,
        coordinator,
        protocol: "",
        state: "Empty",
        epoch: 0,
        target_epoch: None,
        gathers_until: None,
        members: Vec::new(),
        offsets: group.offsets.iter().map(|(&at, &to)| (at, to)).collect(),
    };
    match &group.members {
        Members::Nobody => {}
        Members::Classic(classic) => {
            view.protocol = "classic";
            view.state = classic.state.name();
            view.epoch = classic.generation;
            if let State::PreparingRebalance(join) = &classic.state {
                view.gathers_until = join.initial.map(|_| join.deadline);
            }
            let member =
                |(&id, member): (&Text, &kraftscope_protocol::group::classic::Member)| GroupMemberView {
                    member: id,
                    instance: member.instance,
                    leader: classic.leader == Some(id),
                    epoch: None,
                    state: member.waits_for(),
                    assigned: member.assignment.clone(),
                    target: member.assignment.clone(),
                    revoking: Vec::new(),
                    expires: member.session_ends,
                    session_timeout: member.session_timeout,
                };
            view.members = classic.members.iter().map(member).collect();
        }
        Members::Consumer(consumer) => {
            view.protocol = "consumer";
            view.state = consumer.state().name();
            view.epoch = consumer.epoch;
            view.target_epoch = Some(consumer.target_epoch);
            let member =
                |(&id, member): (&Text, &kraftscope_protocol::group::reconcile::Member)| GroupMemberView {
                    member: id,
                    instance: member.instance,
                    leader: false,
                    epoch: Some(member.epoch),
                    state: member.state.name(),
                    assigned: member.assigned.clone(),
                    target: consumer.target.get(&id).cloned().unwrap_or_default(),
                    revoking: member.revoking.clone(),
                    expires: Some(member.session_ends),
                    session_timeout,
                };
            view.members = consumer.members.iter().map(member).collect();
        }
    }
    view
}

/// The membership of a consumer, if it has one.
pub(super) fn membership(consumer: &Consumer, protocol: GroupProtocol) -> Option<MembershipView> {
    let of = |membership: &Membership| MembershipView {
        group: membership.group,
        protocol,
        member: membership.member,
        epoch: membership.epoch,
        phase: membership.phase,
        coordinator: membership.coordinator,
        owned: membership.owned.clone(),
        target: membership.target.clone(),
        committed: membership.committed.iter().map(|(&at, &to)| (at, to)).collect(),
    };
    consumer.membership.as_ref().map(of)
}

impl GroupMemberView {
    /// The simulated client that this member is, or was.
    pub fn node(&self) -> Option<NodeId> {
        member_node(self.member)
    }
}

/// The simulated client that a member id such as `consumer-2-3158` was given to.
pub fn member_node(member: Text) -> Option<NodeId> {
    let text = member.as_str();
    let (end, _) = text.match_indices('-').nth(1)?;
    NodeId::parse(&text[..end]).ok()
}
