//! The sticky assignors, which balance as evenly as possible while moving as few partitions as possible.
//!
//! If all members subscribe to the same topics, partitions are assigned by quota (`constrainedAssign`). Otherwise
//! members keep their partitions, the rest go to the least loaded members, and partitions then move from the most to
//! the least loaded member while that improves the balance (`generalAssign`).
//!
//! Left out of the general case: moves that only return a partition to an earlier owner.

use super::{Assignment, Member, NamedPartition, Topics, all_partitions, empty};
use crate::id::Text;
use crate::sort::Order;
use alloc::vec::Vec;

/// `StickyAssignor`: assigns all partitions in one round.
pub fn sticky(members: &[Member], topics: &Topics) -> Assignment {
    let owned = valid_claims(members, topics);
    let same = members.windows(2).all(|pair| same_topics(&pair[0], &pair[1]));
    if same { constrained(members, topics, owned) } else { general(members, topics, owned) }
}

/// `CooperativeStickyAssignor`: like [`sticky()`], but partitions that another member still owns stay unassigned in
/// this round (KIP-429).
pub fn cooperative_sticky(members: &[Member], topics: &Topics) -> Assignment {
    let mut assignment = sticky(members, topics);
    for (id, partitions) in &mut assignment {
        let elsewhere = |partition: &NamedPartition| {
            members.iter().any(|member| member.id != *id && member.owned.contains(partition))
        };
        let mine = members.iter().find(|member| member.id == *id);
        let has = |partition: &NamedPartition| mine.is_some_and(|member| member.owned.contains(partition));
        partitions.retain(|partition| has(partition) || !elsewhere(partition));
    }
    assignment
}

fn same_topics(a: &Member, b: &Member) -> bool {
    a.topics.len() == b.topics.len() && a.topics.iter().all(|topic| b.topics.contains(topic))
}

/// The partitions that each member may keep. A later generation beats an earlier one, and a partition that two members
/// claim in the same generation belongs to neither.
fn valid_claims(members: &[Member], topics: &Topics) -> Assignment {
    let rivals = |member: &Member, partition: &NamedPartition| {
        let others = members.iter().filter(|other| other.id != member.id && other.owned.contains(partition));
        others.map(|other| other.generation).max()
    };
    let keeps = |member: &Member, partition: &NamedPartition| {
        let exists = topics.get(&partition.0).is_some_and(|count| partition.1 < *count);
        let beaten = rivals(member, partition).is_some_and(|rival| rival >= member.generation);
        exists && member.subscribes(partition.0) && !beaten
    };
    let kept =
        |member: &Member| member.owned.iter().copied().filter(|partition| keeps(member, partition)).collect();
    members.iter().map(|member| (member.id, kept(member))).collect()
}

fn constrained(members: &[Member], topics: &Topics, owned: Assignment) -> Assignment {
    if members.is_empty() {
        return empty(members);
    }
    let all = all_partitions(members, topics);
    let min = all.len() / members.len();
    let extra = all.len() % members.len();
    let max = min + usize::from(extra > 0);
    let mut at_max = 0;
    let mut assignment = owned;
    for place in map_order(members) {
        let kept = &mut assignment[place].1;
        kept.order_by(|&(topic, partition)| (partition, topic));
        if kept.len() >= max && at_max < extra {
            kept.truncate(max);
            at_max += 1;
        } else {
            kept.truncate(min);
        }
    }
    let mut left: Vec<NamedPartition> = all
        .into_iter()
        .filter(|candidate| assignment.iter().all(|(_, had)| !had.contains(candidate)))
        .collect();
    left.reverse();
    let mut order: Vec<usize> = (0..assignment.len()).collect();
    order.order_by(|&place| assignment[place].0);
    // First fill every member up to the minimum quota, round robin; then give the remainder to the first members.
    while order.iter().any(|&place| assignment[place].1.len() < min) {
        for &place in &order {
            if assignment[place].1.len() < min {
                assignment[place].1.extend(left.pop());
            }
        }
    }
    for &place in &order {
        if assignment[place].1.len() == min {
            assignment[place].1.extend(left.pop());
        }
    }
    assignment
}

/// Member indices in the iteration order of a Java `HashMap` of their ids, which decides who keeps an extra partition.
fn map_order(members: &[Member]) -> Vec<usize> {
    let mut size = 16;
    while members.len() * 4 > size * 3 {
        size *= 2;
    }
    let bucket = |id: Text| {
        let hash = id
            .as_bytes()
            .iter()
            .fold(0u32, |hash, byte| hash.wrapping_mul(31).wrapping_add(u32::from(*byte)));
        (hash ^ (hash >> 16)) as usize & (size - 1)
    };
    let mut order: Vec<usize> = (0..members.len()).collect();
    order.order_by(|&place| bucket(members[place].id));
    order
}

fn general(members: &[Member], topics: &Topics, owned: Assignment) -> Assignment {
    let mut assignment = owned;
    let takers = |topic: Text| members.iter().filter(|member| member.subscribes(topic)).count();
    let mut left = all_partitions(members, topics);
    left.retain(|entry| assignment.iter().all(|(_, had)| !had.contains(entry)));
    left.order_by(|&(topic, partition)| (takers(topic), topic, partition));
    for partition in left {
        if let Some(place) = emptiest(members, &assignment, partition.0) {
            assignment[place].1.push(partition);
        }
    }
    // Each move narrows the gap between two members, so the loop terminates.
    while let Some((from, index, to)) = find_move(members, &assignment) {
        let moved = assignment[from].1.remove(index);
        assignment[to].1.push(moved);
    }
    assignment
}

/// The subscriber of this topic with the fewest partitions. Ties go to the lowest id.
fn emptiest(members: &[Member], assignment: &Assignment, topic: Text) -> Option<usize> {
    let takers = (0..members.len()).filter(|&place| members[place].subscribes(topic));
    takers.min_by_key(|&place| (assignment[place].1.len(), assignment[place].0))
}

fn find_move(members: &[Member], assignment: &Assignment) -> Option<(usize, usize, usize)> {
    for (from, (_, partitions)) in assignment.iter().enumerate() {
        for (index, &(topic, _)) in partitions.iter().enumerate() {
            if let Some(to) = emptiest(members, assignment, topic)
                && partitions.len() > assignment[to].1.len() + 1
            {
                return Some((from, index, to));
            }
        }
    }
    None
}
