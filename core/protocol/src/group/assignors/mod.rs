//! Partition assignors: pure functions from the members' subscriptions to an assignment.
//!
//! Assignors see only topic names and partition counts, not groups or rebalances. Invariant: every partition of a
//! subscribed topic goes to exactly one subscriber, except that a cooperative round omits partitions that another
//! member must revoke first.
//!
//! Source: `RangeAssignor`, `RoundRobinAssignor`, `AbstractStickyAssignor`, `CooperativeStickyAssignor`,
//! `UniformHomogeneousAssignmentBuilder`; KIP-54, KIP-429, KIP-848.
//!
//! Left out: racks.

mod range;
mod round_robin;
mod sticky;
mod uniform;

pub use range::range;
pub use round_robin::round_robin;
pub use sticky::{cooperative_sticky, sticky};
pub use uniform::uniform;

use crate::id::Text;
use crate::short::ShortMap;
use crate::sort::Order;
use alloc::vec::Vec;

/// A topic name and a partition index.
pub type NamedPartition = (Text, u16);

/// The partition count of each topic.
pub type Topics = ShortMap<Text, u16>;

/// A member's subscription and current partitions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Member {
    /// `memberId`.
    pub id: Text,
    /// The `group.instance.id` of a static member.
    pub instance: Option<Text>,
    /// The subscribed topics.
    pub topics: Vec<Text>,
    /// The partitions that the member claims to own.
    pub owned: Vec<NamedPartition>,
    /// The generation in which it received them.
    pub generation: u32,
}

/// The partitions of each member. Members are in input order, partitions in the order they were assigned.
pub type Assignment = Vec<(Text, Vec<NamedPartition>)>;

impl Member {
    fn subscribes(&self, topic: Text) -> bool {
        self.topics.contains(&topic)
    }
}

/// Static members first, by instance id, then the others by member id (`MemberInfo.compareTo`).
fn sorted(members: &[Member]) -> Vec<&Member> {
    let mut order: Vec<&Member> = members.iter().collect();
    order.order_by(|member| (member.instance.is_none(), member.instance, member.id));
    order
}

/// An assignment in which no member has any partitions.
fn empty(members: &[Member]) -> Assignment {
    members.iter().map(|member| (member.id, Vec::new())).collect()
}

fn give(assignment: &mut Assignment, member: Text, partition: NamedPartition) {
    if let Some((_, partitions)) = assignment.iter_mut().find(|(id, _)| *id == member) {
        partitions.push(partition);
    }
}

/// The partitions of all subscribed topics, ordered by topic and index.
fn all_partitions(members: &[Member], topics: &Topics) -> Vec<NamedPartition> {
    let wanted = topics.iter().filter(|(topic, _)| members.iter().any(|member| member.subscribes(**topic)));
    wanted.flat_map(|(topic, count)| (0..*count).map(|partition| (*topic, partition))).collect()
}
