//! Invariants of log directories.
//!
//! M1 LogsFitDisk: an append never makes the logs in a directory larger than the directory. Source: the file system.
//! M2 OfflineNeverElected: the controller never elects a replica in a directory that its broker has reported as
//! offline. Source: KIP-858, `ReplicationControlManager.LeaderAcceptor`.

use super::findings::{Findings, Subject};
use super::seen::replica::ReplicaStep;
use super::seen::truth::{PartitionDelta, Truth};
use super::table::InvariantId;

/// Checks M1 for a log that has grown.
pub(super) fn check_size(look: &ReplicaStep<'_>, subject: Subject, findings: &mut Findings) {
    let disk = &look.broker.replicas.disk;
    let dir = look.replica.dir;
    if let Some(size) = disk.dirs.get(usize::from(dir)).and_then(|dir| dir.size)
        && !findings.has_groups()
    {
        let used: u64 = disk.replicas.values().filter(|log| log.dir == dir).map(|log| log.disk_bytes()).sum();
        findings.check(InvariantId::M1, used <= size, subject);
    }
}

/// Checks M2 for a change that the controller has committed.
pub(super) fn check_elected(truth: &Truth, change: &PartitionDelta, findings: &mut Findings) {
    let is_current = truth.image.partitions.get(&change.partition) == Some(&change.after);
    if !is_current || change.before.is_none() {
        return;
    }
    let Some(leader) = change.after.leader else { return };
    let offline =
        truth.image.brokers.get(&leader).map(|broker| broker.offline).filter(|dirs| !dirs.is_empty());
    if let Some((offline, disk)) = offline.zip(change.after.disk_of(leader)) {
        findings.check(
            InvariantId::M2,
            !offline.contains(disk.dir()),
            Subject::copy(change.partition, leader),
        );
    }
}
