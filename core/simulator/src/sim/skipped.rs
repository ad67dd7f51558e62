//! Tracks the records that consumers skip because they start at the end of a log or their group is reset, so that
//! views can show them.

use super::Sim;
use crate::world::step::Step;
use alloc::sync::Arc;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, NodeKind, Offset, Text, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::short::ShortSet;
use kraftscope_protocol::wire::Api;

/// Where a consumer, or the first member of its group, began to read a partition.
#[derive(Clone, Copy, Debug)]
pub(super) struct FirstPosition {
    consumer: NodeId,
    group: Option<Text>,
    partition: TopicPartition,
    log_start: Offset,
    position: Offset,
}

/// The records that no consumer had read when a group's offset was reset past them.
#[derive(Clone, Debug)]
pub(super) struct ForwardReset {
    group: Text,
    partition: TopicPartition,
    offsets: Range<Offset>,
}

impl Sim {
    /// The unread offsets that the latest reset of each partition has made this group skip. It is empty without the
    /// checker, which knows what has been read.
    pub fn skipped_by_reset(&self, group: Text) -> impl Iterator<Item = (TopicPartition, Range<Offset>)> {
        let own = self.forward_resets.iter().filter(move |reset| reset.group == group);
        own.map(|reset| (reset.partition, reset.offsets.clone()))
    }

    /// Records the resets of this step.
    pub(super) fn note_resets(&mut self, step: &Step) {
        for note in &step.notes {
            let Note::OffsetsReset { group, partition, offset } = *note else { continue };
            self.forward_resets.retain(|reset| (reset.group, reset.partition) != (group, partition));
            // A group that is reset to before its first position reads those records after all.
            let firsts = Arc::make_mut(&mut self.first_positions).iter_mut();
            for first in firsts.filter(|first| (first.group, first.partition) == (Some(group), partition)) {
                first.position = first.position.min(offset);
            }
            let read_end = self.checker.as_ref().and_then(|checker| checker.read_end(partition));
            if let Some(read_end) = read_end.filter(|end| *end < offset) {
                self.forward_resets.push(ForwardReset { group, partition, offsets: read_end..offset });
            }
        }
    }

    /// The offsets before a consumer's first position in each partition, as with `auto.offset.reset=latest`. In a group
    /// they count for the member that had the partition first. A later reset can only shorten them.
    pub fn skipped_at_start(
        &self,
        consumer: NodeId,
    ) -> impl Iterator<Item = (TopicPartition, Range<Offset>)> {
        let own = self.first_positions.iter().filter(move |first| first.consumer == consumer);
        own.map(|first| (first.partition, first.log_start..first.position))
            .filter(|(_, offsets)| !offsets.is_empty())
    }

    /// Records the positions that a consumer looked up in this step.
    #[inline(always)]
    pub(super) fn note_first_positions(&mut self, step: &Step) {
        if let Some(node) = step.node
            && node.kind() == NodeKind::Consumer
            && let Some(response) = step.delivered
            && response.is(Api::ListOffsets)
        {
            self.note_listed_positions(node, response.from);
        }
    }

    fn note_listed_positions(&mut self, node: NodeId, broker: NodeId) {
        let Some((client, broker)) = self.world.slot(node).zip(self.world.slot(broker)) else {
            return;
        };
        let Some(Process::Consumer(consumer)) = &client.process else { return };
        let group = consumer.spec.group;
        let is_own =
            |first: &&FirstPosition| first.consumer == node || (group.is_some() && first.group == group);
        let known: ShortSet<TopicPartition> =
            self.first_positions.iter().filter(is_own).map(|first| first.partition).collect();
        for (&partition, position) in
            consumer.positions.iter().filter(|(partition, _)| !known.contains(*partition))
        {
            let Some((position, replica)) = position.offset.zip(broker.logs().replicas.get(&partition))
            else {
                continue;
            };
            // Once it has read something, a position may no longer be the first, except in a partition that is new.
            let read_end = self.checker.as_ref().and_then(|checker| checker.read_end(partition));
            if consumer.consumed == 0 || read_end == Some(Offset(0)) {
                let log_start = replica.log.start();
                Arc::make_mut(&mut self.first_positions).push(FirstPosition {
                    consumer: node,
                    group,
                    partition,
                    log_start,
                    position,
                });
            }
        }
    }
}
