//! Finds the changes among a metadata log's no-ops, of which there are 7,200 for every hour.

use kraftscope_core::id::Offset;
use kraftscope_core::log::Log;
use kraftscope_core::record::MetadataRecord;
use std::cell::RefCell;

/// A log, and its changes from `start` on.
#[derive(Default)]
struct Index {
    log: Log<MetadataRecord>,
    start: Offset,
    changes: Vec<Offset>,
}

thread_local! {
    /// The log of the next frame usually extends this one, and shares its chunks.
    static LATEST: RefCell<Index> = RefCell::default();
}

/// The offsets from `start` on that hold something other than a no-op. The result does not depend on earlier calls.
pub(crate) fn changes(log: &Log<MetadataRecord>, start: Offset) -> Vec<Offset> {
    LATEST.with_borrow_mut(|index| {
        let unchanged = if index.start == start {
            log.parts_at(&index.log, start, log.end()).unwrap_or(log.end())
        } else {
            start
        };
        index.changes.retain(|offset| (start..unchanged).contains(offset));
        let rest =
            log.iter(unchanged, log.end()).filter(|(_, entry)| !matches!(entry.body, MetadataRecord::NoOp));
        index.changes.extend(rest.map(|(offset, _)| offset));
        index.log = log.clone();
        index.start = start;
        index.changes.clone()
    })
}
