//! Adapts the name-based assignors to topic ids. The leader of a classic group and the coordinator of a KIP-848 group
//! call the same pure functions.

use crate::group::assignors::{
    self, Assignment, Member, NamedPartition, Topics, cooperative_sticky, range, round_robin, sticky, uniform,
};
use crate::id::{Text, TopicId, TopicPartition};
use crate::short::ShortMap;
use crate::sort::Order;
use crate::wire::{ServerAssignor, Strategy, Subscription};
use alloc::vec::Vec;

/// The name and partition count of each topic. Assignors sort by name.
pub type Catalogue = ShortMap<TopicId, (Text, u16)>;

/// The partitions assigned to each member.
pub type GroupAssignment = ShortMap<Text, Vec<TopicPartition>>;

/// A member as an assignor sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct MemberSubscription {
    /// The member id.
    pub member: Text,
    /// `group.instance.id`.
    pub instance: Option<Text>,
    /// The member's subscribed topics and owned partitions.
    pub subscription: Subscription,
}

/// Computes the assignment on the leader of a classic group (`ConsumerPartitionAssignor.assign`).
pub(crate) fn by_leader(
    strategy: Strategy,
    claims: &[MemberSubscription],
    topics: &Catalogue,
) -> GroupAssignment {
    let assignor = match strategy {
        Strategy::Range => range,
        Strategy::RoundRobin => round_robin,
        Strategy::Sticky => sticky,
        Strategy::CooperativeSticky => cooperative_sticky,
    };
    shares(assignor, claims, topics)
}

/// Computes the assignment on the coordinator.
pub(crate) fn by_coordinator(
    assignor: ServerAssignor,
    claims: &[MemberSubscription],
    topics: &Catalogue,
) -> GroupAssignment {
    // The uniform assignor has two builders: one for homogeneous subscriptions and a general one.
    let alike = claims.windows(2).all(|pair| pair[0].subscription.topics == pair[1].subscription.topics);
    let assignor = match assignor {
        ServerAssignor::Uniform if alike => uniform,
        ServerAssignor::Uniform => sticky,
        ServerAssignor::Range => range,
    };
    shares(assignor, claims, topics)
}

fn shares(
    assignor: fn(&[Member], &Topics) -> assignors::Assignment,
    claims: &[MemberSubscription],
    topics: &Catalogue,
) -> GroupAssignment {
    let named = |at: TopicPartition| -> Option<NamedPartition> {
        topics.get(&at.topic).map(|(name, _)| (*name, at.partition))
    };
    let member = |claim: &MemberSubscription| Member {
        id: claim.member,
        instance: claim.instance,
        topics: claim
            .subscription
            .topics
            .iter()
            .filter_map(|id| topics.get(id).map(|(name, _)| *name))
            .collect(),
        owned: claim.subscription.owned.iter().copied().filter_map(named).collect(),
        generation: claim.subscription.generation,
    };
    let members: Vec<Member> = claims.iter().map(member).collect();
    let counts: Topics = topics.values().copied().collect();
    let ids: ShortMap<Text, TopicId> = topics.iter().map(|(id, (name, _))| (*name, *id)).collect();
    let assignment: Assignment = assignor(&members, &counts);
    let numbered =
        |(name, partition): NamedPartition| ids.get(&name).map(|&topic| TopicPartition { topic, partition });
    let share = |(member, partitions): (Text, Vec<NamedPartition>)| {
        let mut mine: Vec<TopicPartition> = partitions.into_iter().filter_map(numbered).collect();
        mine.order();
        (member, mine)
    };
    assignment.into_iter().map(share).collect()
}
