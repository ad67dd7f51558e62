//! What a history has shown about one partition so far.

use super::{Broken, ClientInvariant, WrittenRecord};
use kraftscope_core::gaps::Gaps;
use kraftscope_core::id::{LeaderEpoch, NodeId, Offset, StepId, TopicPartition};

/// The history of one partition.
#[derive(Clone, Debug, Default)]
pub(super) struct PartitionHistory {
    pub(super) id: TopicPartition,
    pub(super) void: Option<StepId>,
    pub(super) committed: Offset,
    pub(super) deleted: Offset,
    /// The offsets that log cleaners have removed.
    pub(super) removed: Gaps,
    /// The end offset of the records that were acknowledged (acks=all) or read.
    pub(super) known: Offset,
    /// The record that was read at each offset.
    pub(super) read: Vec<Option<WrittenRecord>>,
    /// The producer and serial number acknowledged with acks=all at each offset.
    pub(super) acked: Vec<Option<(NodeId, u32)>>,
    /// The start offset of each epoch.
    pub(super) starts: Vec<(LeaderEpoch, Offset)>,
    /// The end offsets of reads from the remote tier.
    pub(super) remote_ends: Vec<Offset>,
}

impl PartitionHistory {
    pub(super) fn breaks(&self, promise: ClientInvariant, client: NodeId, offset: Offset) -> Broken {
        Broken { promise, partition: Some(self.id), client: Some(client), offset: Some(offset) }
    }

    pub(super) fn holds(
        &self,
        holds: bool,
        promise: ClientInvariant,
        client: NodeId,
        offset: Offset,
    ) -> Result<(), Broken> {
        if holds { Ok(()) } else { Err(self.breaks(promise, client, offset)) }
    }

    /// Whether the record at this offset was deleted or removed by a cleaner.
    pub(super) fn is_gone(&self, offset: Offset) -> bool {
        offset < self.deleted || self.removed.contains(offset)
    }

    /// Whether every record in `from .. to` is gone.
    pub(super) fn is_empty(&self, from: Offset, to: Offset) -> bool {
        from < to && (from.0..to.0).map(Offset).all(|offset| self.is_gone(offset))
    }

    /// Whether a record of `epoch` at `offset` can directly follow a record of epoch `last`.
    pub(super) fn follows(&self, last: LeaderEpoch, offset: Offset, epoch: LeaderEpoch) -> bool {
        let start = self.starts.iter().rev().find(|(of, _)| *of == epoch).map(|&(_, start)| start);
        last == epoch || (last < epoch && start.is_none_or(|start| offset <= start))
    }
}
