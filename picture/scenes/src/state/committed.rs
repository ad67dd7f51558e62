//! Decides which records are solid and which are hatched, for every scene.
//!
//! A record is committed once a leader's high watermark has passed it. It stays so if that leader crashes, and even if
//! a later leader lacks it. A record that is merely on a majority, or on all replicas, is not committed yet.

use kraftscope_core::id::{LeaderEpoch, Offset};
use kraftscope_core::view::{CellView, LogView};

/// Whether the record at this offset of `log` is committed. `replicas` are all copies of that log.
pub(crate) fn is_committed<'v>(
    log: &LogView,
    offset: Offset,
    mut replicas: impl Iterator<Item = &'v LogView>,
) -> bool {
    shows_commit(log, offset)
        || replicas.any(|other| shows_commit(other, offset) && agree(log, other, offset))
}

/// The epoch of a record. The leader-epoch cache knows those that the view has no cell for.
pub(crate) fn epoch_at(log: &LogView, offset: Offset) -> Option<LeaderEpoch> {
    if !(log.start..log.end).contains(&offset) {
        return None;
    }
    let cached = || log.epochs.iter().rfind(|entry| entry.start <= offset).map(|entry| entry.epoch);
    cell(log, offset).map(|cell| cell.epoch).or_else(cached)
}

fn cell(log: &LogView, offset: Offset) -> Option<&CellView> {
    log.cells.iter().find(|cell| cell.offset == offset)
}

/// A record before the view's cells is committed if the first of them is.
fn shows_commit(log: &LogView, offset: Offset) -> bool {
    log.hw > Some(offset)
        || log.cells.iter().find(|cell| cell.offset >= offset).is_some_and(|cell| cell.ever_committed)
}

/// A leader that has lost unflushed records can write others at the same offsets in the same epoch.
fn agree(a: &LogView, b: &LogView, offset: Offset) -> bool {
    epoch_at(a, offset) == epoch_at(b, offset)
        && cell(a, offset).zip(cell(b, offset)).is_none_or(|(a, b)| a.record == b.record)
}
