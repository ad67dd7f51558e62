//! Decides when a snapshot is due and which one to load.
//!
//! The generator knows neither the content of a snapshot nor where it is stored. Every controller and broker has its
//! own generator and creates its own snapshots.
//!
//! Source: `SnapshotGenerator`, `MetadataLogConfig`; `KafkaRaftClient.updateListenersProgress` for loading.

use crate::config::Settings;
use crate::id::Offset;
use crate::kraft::{Quorum, Snapshot};
use crate::time::{Span, Time};
use serde::Serialize;

/// Tracks the records and time since the last snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct SnapshotGenerator {
    max_records: u32,
    interval: Span,
    records: u64,
    since: Time,
}

impl SnapshotGenerator {
    /// Creates the generator of a process that has not started.
    pub const fn new(settings: &Settings) -> SnapshotGenerator {
        SnapshotGenerator {
            max_records: settings.metadata_records(settings.metadata_log_max_records_between_snapshots),
            interval: settings.metadata_log_max_snapshot_interval,
            records: 0,
            since: Time::ZERO,
        }
    }

    /// Resets the counters at process start, or after a snapshot was loaded or created.
    pub(crate) fn reset(&mut self, now: Time) {
        self.records = 0;
        self.since = now;
    }

    /// Counts `count` more replayed records. Returns whether a snapshot is due, and resets the counters if so.
    pub(crate) fn on_replayed(&mut self, now: Time, count: u64) -> bool {
        self.records += count;
        let enough = self.records >= u64::from(self.max_records);
        let late = self.interval > Span::ZERO && now.since(self.since) >= self.interval;
        let is_due = count > 0 && (enough || late);
        if is_due {
            self.reset(now);
        }
        is_due
    }
}

/// The snapshot that a reader at `next` must load before it can continue to `committed`: the latest one, if it has read
/// nothing yet or the log starts after `next`.
pub(crate) fn snapshot_to_load(quorum: &Quorum, next: Offset, committed: Offset) -> Option<&Snapshot> {
    let begins = next == Offset(0) || next < quorum.log().start();
    if begins && next < committed { quorum.snapshots().latest() } else { None }
}
