//! Consumers that have stalled or skipped records.

use super::{Account, Interval};
use crate::explain::states::Flow;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Span;

/// A consumer that has not read a record this long after its commit is not merely slow.
const PATIENCE: Span = Span::secs(10);
/// A partition whose committed records have been waiting for a consumer, which has not read it lately.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stall {
    /// The partition.
    pub partition: TopicPartition,
    /// The consumer, which is running.
    pub consumer: NodeId,
}

impl Account<'_> {
    /// The stalls at the cursor.
    pub fn stalls(&self) -> Vec<Stall> {
        let stall = |(partition, outline): (TopicPartition, Vec<Interval>)| {
            let last = outline.last()?;
            let is_stalled =
                last.state.flow() == Flow::Stopped && last.has_records && last.span() >= PATIENCE;
            is_stalled.then_some(Stall { partition, consumer: last.client? })
        };
        self.read_outlines().filter_map(stall).collect()
    }

    /// The first consumer whose position was no longer in the log and moved forward, and the offsets that it passed.
    pub fn skip(&self, own: TopicPartition) -> Option<(NodeId, Range<Offset>)> {
        self.notes().find_map(|log| match log.note {
            Note::PositionReset { partition, from, to } if partition == own && from < to => {
                Some((log.node?, from..to))
            }
            _ => None,
        })
    }

    fn read_outlines(&self) -> impl Iterator<Item = (TopicPartition, Vec<Interval>)> {
        let partitions = self.timeline().partitions.iter();
        partitions.flat_map(|(partition, own)| own.reads.iter().map(|(_, lane)| (*partition, lane.outline())))
    }
}
