//! Consumer group invariants, checked on the coordinator.
//!
//! G1 OneReaderPerPartition: within a group, no partition is assigned to two members. Source: KIP-62, KIP-848.

use super::findings::{Findings, Subject};
use super::table::InvariantId;
use kraftscope_protocol::group::classic::State;
use kraftscope_protocol::group::coordinator::groups::Members;
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::process::Broker;
use kraftscope_protocol::short::ShortSet;

/// Checks the groups that a broker coordinates, after it has handled an input.
pub(super) fn check(node: NodeId, broker: &Broker, findings: &mut Findings) {
    for group in broker.groups.shards.values().flat_map(|shard| shard.groups.values()) {
        if let Some(count) = ascending_count(&group.members) {
            findings.pass_partitions(InvariantId::G1, count);
            continue;
        }
        let mut seen = ShortSet::new();
        let mut once = |at: &TopicPartition| {
            findings.check(InvariantId::G1, seen.insert(*at), Subject::copy(*at, node));
        };
        match &group.members {
            // Between generations, members still have their assignments from the old generation.
            Members::Classic(group) if group.state == State::Stable => {
                group.members.values().flat_map(|member| &member.assignment).for_each(&mut once);
            }
            Members::Classic(_) | Members::Nobody => {}
            Members::Consumer(group) => {
                let held = |member: &kraftscope_protocol::group::reconcile::Member| {
                    member.assigned.iter().chain(&member.revoking).copied().collect::<ShortSet<_>>()
                };
                group.members.values().for_each(|member| held(member).iter().for_each(&mut once));
            }
        }
    }
}

/// The number of assigned partitions, if the members have them in ascending order. That is the usual case, and it rules
/// out a repeat much faster than a set does.
fn ascending_count(members: &Members) -> Option<u64> {
    let mut last = None;
    let mut add = |count: u64, partitions: &[TopicPartition]| {
        let follows = partitions.first().is_none_or(|first| last < Some(*first));
        last = partitions.last().copied().or(last);
        (follows && partitions.is_sorted_by(|a, b| a < b)).then_some(count + partitions.len() as u64)
    };
    match members {
        Members::Classic(group) if group.state == State::Stable => {
            group.members.values().try_fold(0, |count, member| add(count, &member.assignment))
        }
        Members::Classic(_) | Members::Nobody => None,
        Members::Consumer(group) => group.members.values().try_fold(0, |count, member| {
            let count = add(count, &member.assigned)?;
            add(count, &member.revoking)
        }),
    }
}
