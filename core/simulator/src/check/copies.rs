//! Invariants for a single data partition replica, other than those for its log.
//!
//! L1 OffsetOrder, strict form: a partition's high watermark is never below the log start offset.
//! L2 EpochOrder, replica side: no record has an epoch greater than the replica's current leader epoch. Source:
//! KAFKA-18723.
//! L3 EpochCacheExact, leader side: the leader's own epoch is in its cache, with the correct start offset. Source:
//! KAFKA-7415.
//! L6 StoredEpochMonotone: within one incarnation, the leader epoch and partition epoch never decrease. Source:
//! `Partition.makeLeader`, `Partition.makeFollower`.
//!
//! L2 and L3 are checked only for releases that enforce them.

use super::findings::{Findings, Subject};
use super::seen::replica::{ObservedRole, ReplicaStep};
use super::table::InvariantId;

pub(super) fn check(look: &ReplicaStep<'_>, subject: Subject, findings: &mut Findings) {
    let before = &look.before;
    let now = &look.now;
    if before.incarnation == now.incarnation && before.role != ObservedRole::Idle {
        let forward =
            now.leader_epoch >= before.leader_epoch && now.partition_epoch >= before.partition_epoch;
        findings.check(InvariantId::L6, forward, subject);
    }
    let ordered = look.replica.log_start() <= look.replica.log.start() && look.replica.log.start() <= now.hw;
    findings.check(InvariantId::L1, ordered, subject.at(now.hw));
    let features = &look.world.genesis.settings.features;
    // A starting broker may follow based on metadata that is older than its log.
    if features.follower_refuses_later_epochs && look.broker.accepts_connections() {
        let last = look.replica.log.last_epoch();
        findings.check(InvariantId::L2, last <= Some(now.leader_epoch), subject);
    }
    if let Some(leader) = look.partition.as_leader()
        && features.leader_stores_epoch_start
    {
        let latest = look.replica.epochs.latest();
        let start = leader.epoch_start.max(look.replica.log_start());
        // With ZooKeeper, a restarted leader may keep leading in the same epoch if no controller noticed the restart.
        let may_lead_again = look.world.ensemble().is_some();
        let exact = latest.is_some_and(|latest| {
            latest.epoch == now.leader_epoch
                && (latest.start == start || (may_lead_again && latest.start < start))
        });
        findings.check(InvariantId::L3, exact, subject);
    }
}
