//! Single facts about consumers, for programs that do not need the whole timeline.

use super::{Account, Interval, Wait};
use crate::explain::states::Flow;
use crate::history::Replay;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Span;

/// A consumer that has not read a record this long after its commit is not merely slow.
const PATIENCE: Span = Span::secs(10);
/// A rebalance without a timeout delays a record by less than this.
const LATE: Span = Span::secs(5);
/// The time that a response may take to reach a client.
const DELIVERY: Span = Span::millis(100);

/// A partition whose committed records have been waiting for a consumer, which has not read it lately.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Stall {
    /// The partition.
    pub partition: TopicPartition,
    /// The consumer, which is running.
    pub consumer: NodeId,
}

/// A record that a consumer received long after its commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LateRead {
    /// Its partition.
    pub partition: TopicPartition,
    /// The consumer. In a group, it is the first member to get the record.
    pub consumer: NodeId,
    /// How long its reads were held up.
    pub delay: Span,
}

impl Account<'_> {
    /// The reads that had to wait for an obstacle or for their consumer.
    #[deprecated(note = "use the reads of Account::timeline")]
    pub fn late_reads(&self) -> Vec<LateRead> {
        let mut late = Vec::new();
        for (partition, outline) in self.read_outlines() {
            for stretch in outline.split_inclusive(|interval| interval.state.flow() == Flow::Normal) {
                let [first, .., last] = stretch else { continue };
                let delay = last.start.time.since(first.start.time);
                if delay >= LATE && last.state.flow() == Flow::Normal && last.has_records {
                    late.extend(last.client.map(|consumer| LateRead { partition, consumer, delay }));
                }
            }
        }
        late
    }

    /// The consumer of the first stall in this partition.
    #[deprecated(note = "use the reads of Account::timeline")]
    pub fn stalled_consumer(&self, own: TopicPartition) -> Option<NodeId> {
        self.stalls().into_iter().find(|stall| stall.partition == own).map(|stall| stall.consumer)
    }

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

    /// The first consumer that has restarted, and the offset at which it next read this partition.
    #[deprecated(note = "look for Note::RecordsConsumed in notes_after")]
    pub fn resumption(&self, own: TopicPartition) -> Option<(NodeId, Offset)> {
        let has_run_before =
            |node: NodeId| self.before().world().slot(node).is_some_and(|slot| slot.incarnation.0 > 0);
        let mut notes = self.notes();
        let consumer = notes.find_map(|log| match log.note {
            Note::Crashed { node, .. } if node.kind() == NodeKind::Consumer => Some(node),
            Note::Started { node } if node.kind() == NodeKind::Consumer && has_run_before(node) => Some(node),
            _ => None,
        })?;
        notes.filter(|log| log.node == Some(consumer)).find_map(|log| match log.note {
            Note::RecordsConsumed { partition, from, .. } if partition == own => Some((consumer, from)),
            _ => None,
        })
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

    /// Where the high watermark was for all of a write's wait, if consumers read nothing meanwhile.
    #[deprecated(note = "use Wait::phases for the cause, or World::high_watermark for the offset")]
    pub fn stuck_watermark(&self, wait: &Wait) -> Option<Offset> {
        if wait.is_trial() || wait.span() < DELIVERY * 2 {
            return None;
        }
        let [first, last] = [DELIVERY, wait.span() - DELIVERY].map(|elapsed| {
            let event = super::position_after(self.history, wait.start.time + elapsed).event;
            Replay::after(self.history, event).sim().world().high_watermark(wait.partition)
        });
        if first == last { first } else { None }
    }

    fn read_outlines(&self) -> impl Iterator<Item = (TopicPartition, Vec<Interval>)> {
        let partitions = self.timeline().partitions.iter();
        partitions.flat_map(|(partition, own)| own.reads.iter().map(|(_, lane)| (*partition, lane.outline())))
    }
}
