//! Consumers that have skipped records.

use super::Account;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, Offset, TopicPartition};
use kraftscope_protocol::note::Note;

impl Account<'_> {
    /// The first consumer whose position was no longer in the log and moved forward, and the offsets that it passed.
    pub fn skip(&self, own: TopicPartition) -> Option<(NodeId, Range<Offset>)> {
        self.notes().find_map(|log| match log.note {
            Note::PositionReset { partition, from, to } if partition == own && from < to => {
                Some((log.node?, from..to))
            }
            _ => None,
        })
    }
}
