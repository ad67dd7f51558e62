//! A consumer's position, as inferred from the records it has read.

use kraftscope_core::id::{LeaderEpoch, NodeId, Offset, TopicPartition};

/// The position of a consumer that has just been assigned a partition by its group.
pub(super) const ANY_OFFSET: Offset = Offset(u64::MAX);

/// A consumer's position in a partition.
#[derive(Clone, Copy, Debug)]
pub(super) struct Position {
    pub(super) consumer: NodeId,
    pub(super) partition: TopicPartition,
    pub(super) next: Offset,
    /// The epoch of the previous record, if the consumer read it.
    pub(super) last: Option<LeaderEpoch>,
}
