//! Remembers which replicas matched their leader, so that unchanged logs are not compared again at every check.

use super::broker;
use kraftscope_core::id::{Incarnation, NodeId, Offset, TopicPartition};
use kraftscope_core::log::Log;
use kraftscope_core::record::Record;
use kraftscope_core::world::World;
use std::collections::BTreeMap;

/// The versions of the leader's and the follower's log when they last matched, by partition and follower.
#[derive(Clone, Debug, Default)]
pub(crate) struct MatchedLogs(BTreeMap<(TopicPartition, NodeId), [LogVersion; 2]>);

/// Identifies the contents of a log in a healed cluster, where no new reassignment recreates a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct LogVersion {
    broker: NodeId,
    incarnation: Incarnation,
    start: Offset,
    end: Offset,
    truncations: u32,
}

impl MatchedLogs {
    /// Whether both brokers are running and have the same records of this partition.
    pub(super) fn compare(
        &mut self,
        world: &World,
        id: TopicPartition,
        leader: NodeId,
        follower: NodeId,
    ) -> bool {
        let Some((leader_log, leader_version)) = log_of(world, id, leader) else { return false };
        let Some((follower_log, follower_version)) = log_of(world, id, follower) else { return false };
        let versions = [leader_version, follower_version];
        if self.0.get(&(id, follower)) == Some(&versions) {
            debug_assert!(leader_log.has_same_records(follower_log), "a log changed within {versions:?}");
            return true;
        }
        let is_same = leader_log.has_same_records(follower_log);
        if is_same {
            self.0.insert((id, follower), versions);
        }
        is_same
    }
}

fn log_of(world: &World, id: TopicPartition, node: NodeId) -> Option<(&Log<Record>, LogVersion)> {
    let log = &broker(world, node)?.replicas.disk.replicas.get(&id)?.log;
    let version = LogVersion {
        broker: node,
        incarnation: world.slot(node)?.incarnation,
        start: log.start(),
        end: log.end(),
        truncations: log.truncations(),
    };
    Some((log, version))
}
