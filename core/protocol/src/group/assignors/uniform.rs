//! The server-side uniform assignor, for members that subscribe to the same topics (KIP-848).

use super::{Assignment, Member, NamedPartition, Topics, all_partitions};
use alloc::vec::Vec;

/// Each member keeps its partitions up to its quota. Members below quota get unassigned partitions first, then revoked
/// ones (`UniformHomogeneousAssignmentBuilder`).
pub fn uniform(members: &[Member], topics: &Topics) -> Assignment {
    let all = all_partitions(members, topics);
    let number = members.len().max(1);
    let quota = all.len() / number;
    let mut extra = all.len() % number;
    let mut assignment: Assignment = Vec::new();
    let mut revoked: Vec<NamedPartition> = Vec::new();
    let mut quotas: Vec<usize> = Vec::new();
    for member in members {
        let mut had: Vec<NamedPartition> =
            member.owned.iter().copied().filter(|partition| all.contains(partition)).collect();
        let mine = quota + usize::from(had.len() > quota && extra > 0);
        extra -= mine - quota;
        if had.len() > mine {
            revoked.extend(had.drain(mine..));
        }
        quotas.push(mine);
        assignment.push((member.id, had));
    }
    for mine in quotas.iter_mut().filter(|mine| **mine == quota) {
        if extra == 0 {
            break;
        }
        *mine = quota + 1;
        extra -= 1;
    }
    let owned = |partition: &NamedPartition| members.iter().any(|member| member.owned.contains(partition));
    let mut left: Vec<NamedPartition> =
        all.into_iter().filter(|candidate| !owned(candidate)).chain(revoked).collect();
    left.reverse();
    for ((_, partitions), mine) in assignment.iter_mut().zip(quotas) {
        while partitions.len() < mine {
            let Some(next) = left.pop() else { break };
            partitions.push(next);
        }
    }
    assignment
}
