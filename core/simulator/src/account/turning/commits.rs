//! Notices a consumer that keeps reading although it cannot commit its offsets. No note reports that.

use super::{MIN_STOP, Turn};
use crate::account::{are_connected, coordinator_partition, leader, partition_status};
use crate::sim::Sim;
use kraftscope_protocol::id::{NodeId, Text};
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::{Span, Time};

/// A consumer's way to its coordinator is examined at most this often.
const CHECK_INTERVAL: Span = Span::millis(400);

/// Why a consumer cannot commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommitObstacle {
    /// It cannot reach this coordinator.
    Unreachable(NodeId),
    /// Its group's partition of `__consumer_offsets` commits no writes.
    OffsetsPartition,
}

/// What is known of each consumer that has read.
#[derive(Clone, Debug, Default)]
pub(super) struct CommitTracker(ShortMap<NodeId, Reader>);

#[derive(Clone, Copy, Debug, Default)]
struct Reader {
    next_check: Time,
    blocked_since: Option<Time>,
    is_reported: bool,
}

impl CommitTracker {
    /// The turning point, if any, when this consumer has just read.
    pub(super) fn on_read(&mut self, sim: &Sim, consumer: NodeId) -> Option<Turn> {
        let index = usize::from(consumer.number()).checked_sub(1)?;
        let group = sim.world().genesis.consumers.get(index)?.group?;
        let known = self.0.entry(consumer).or_default();
        let now = sim.now();
        if now < known.next_check {
            return None;
        }
        known.next_check = now + CHECK_INTERVAL;
        let obstacle = obstacle(sim, consumer, group);
        known.blocked_since = obstacle.map(|_| known.blocked_since.unwrap_or(now));
        let is_blocked = known.blocked_since.is_some_and(|since| now.since(since) >= MIN_STOP);
        let was_blocked = core::mem::replace(&mut known.is_reported, is_blocked);
        (was_blocked != is_blocked).then_some(Turn::Commits { group, consumer, obstacle })
    }
}

fn obstacle(sim: &Sim, consumer: NodeId, group: Text) -> Option<CommitObstacle> {
    let partition = coordinator_partition(sim, group)?;
    if partition_status(sim, partition).is_stopped() {
        return Some(CommitObstacle::OffsetsPartition);
    }
    let coordinator = leader(sim, partition)?;
    (!are_connected(sim, consumer, coordinator)).then_some(CommitObstacle::Unreachable(coordinator))
}
