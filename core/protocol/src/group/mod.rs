//! Consumer groups on the coordinator: membership, assignments and committed offsets.
//!
//! Reading order: [`classic`] (JoinGroup, SyncGroup, Heartbeat), [`consumer`] and [`reconcile`] (KIP-848),
//! [`assignors`] and [`assign`] (partition assignment), [`offsets`] (commit validation), [`offset_expiration`] (offset
//! expiration), [`coordinator`] (groups as part of a broker), [`record`] (the log format).
//!
//! A group knows nothing about logs or brokers. It responds to its members through [`Out`] and reports its next
//! deadline. It owns no timers; each member and each phase carries its own deadline.
//!
//! Source: `GroupMetadataManager`, `ClassicGroup`, `ConsumerGroup`, `OffsetMetadataManager`; KIP-62, 134, 345, 394,
//! 429, 848.
//!
//! Left out: share and streams groups, regular expressions, converting a group between protocols.

pub mod assign;
pub mod assignors;
pub mod classic;
pub mod consumer;
pub mod coordinator;
pub mod offset_expiration;
pub mod offsets;
pub mod reconcile;
pub mod record;

pub use classic::ClassicGroup;
pub use consumer::ConsumerGroup;

use crate::id::{Correlation, NodeId, Text};
use crate::node::Out;
use crate::wire::{GroupMessage, Message};
use serde::Serialize;

/// The sender of a request that is waiting for a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Requester {
    /// The sending node.
    pub node: NodeId,
    /// The correlation id of the request.
    pub correlation: Correlation,
}

impl Requester {
    /// Sends the response.
    pub fn answer(self, message: GroupMessage, out: &mut Out) {
        out.respond(self.node, self.correlation, Message::Group(message.into()));
    }
}

/// The `__consumer_offsets` partition that stores this group (`GroupCoordinatorService.partitionFor`): the absolute
/// value of Java's string hash, modulo `partitions`.
pub fn partition_for(group: Text, partitions: u16) -> u16 {
    let hash =
        group.as_bytes().iter().fold(0i32, |hash, &byte| hash.wrapping_mul(31).wrapping_add(i32::from(byte)));
    // `i32::MIN` has no absolute value, so Kafka uses 0.
    let positive = hash.checked_abs().unwrap_or(0) as u32;
    (positive % u32::from(partitions.max(1))) as u16
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of_fifty(group: &str) -> u16 {
        partition_for(Text::new(group).expect("short"), 50)
    }

    /// Source: GroupCoordinatorService.partitionFor, `Utils.abs(groupId.hashCode()) % numPartitions`.
    #[test]
    fn a_group_is_stored_in_the_partition_that_its_hash_selects() {
        assert_eq!((of_fifty("group"), of_fifty("my-group"), of_fifty("test-group")), (47, 12, 12));
        assert_eq!((of_fifty("console-consumer"), of_fifty("g1"), of_fifty("g2")), (40, 42, 43));
        assert_eq!((of_fifty("orders"), of_fifty("payments")), (31, 13));
    }

    /// Source: Utils.abs. "polygenelubricants" is a well-known string that hashes to `Integer.MIN_VALUE`.
    #[test]
    fn the_minimum_hash_counts_as_zero() {
        assert_eq!(of_fifty("polygenelubricants"), 0);
    }
}
