//! Chooses the text for a beat about tiered storage.

use super::Draft;
use kraftscope_core::beats::Fact;
use kraftscope_core::note::Note;
use kraftscope_core::view::StoreCondition;
use kraftscope_core::world::action::{Action, Change};

impl Draft<'_> {
    pub(super) fn tier(&mut self, note: Note) -> Option<&'static str> {
        let (key, from, to) = match note {
            Note::SegmentUploadStarted { from, to, .. } => ("upload", from, to),
            Note::SegmentUploaded { from, to, .. } => ("upload.done", from, to),
            Note::SegmentUploadFailed { from, to, .. } => ("upload.failed", from, to),
            Note::LocalSegmentsDeleted { from, to, .. } => ("delete.local", from, to),
            Note::LocalSegmentsKept { from, to, .. } => ("keep.local", from, to),
            Note::RemoteSegmentsDeleted { from, to, .. } => ("delete.remote", from, to),
            Note::RemoteSegmentRead { from, to, consumer, .. } => {
                self.named.push(consumer);
                ("download", from, to)
            }
            Note::RemoteReadTimedOut { consumer, .. } => {
                self.named.push(consumer);
                return Some("download.late");
            }
            Note::BootstrapStarted { .. } => return Some("bootstrap.start"),
            Note::FollowerBootstrapped { .. } => return Some("bootstrap"),
            _ => return None,
        };
        self.args.insert(0, ("offsets", self.words.offsets(from, to)));
        Some(key)
    }

    /// The text for an action on the object store.
    pub(super) fn store(&mut self) -> Option<&'static str> {
        let Fact::Action(Action::Configure(Change::ObjectStore(condition))) = self.beat.main().next()?.fact
        else {
            return None;
        };
        self.set("by", &condition.latency());
        Some(match condition {
            StoreCondition::Up => "store.up",
            StoreCondition::Slow(_) => "store.slow",
            StoreCondition::Down => "store.down",
            StoreCondition::Hanging => "store.hang",
        })
    }
}
