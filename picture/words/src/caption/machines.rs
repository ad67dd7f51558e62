//! Chooses the text for a beat in which a machine reaches a limit.

use super::Draft;
use kraftscope_core::note::Note;

impl Draft<'_> {
    pub(super) fn machine(&mut self, note: Note) -> Option<&'static str> {
        Some(match note {
            Note::QueueBuiltUp { node, .. } => {
                self.node("node", node);
                "queue"
            }
            Note::ReplicasOffline { broker, .. } => {
                self.node("broker", broker);
                "replicas-offline"
            }
            // The write that takes a directory offline is rejected in the same event.
            Note::ProduceRefused { .. } => {
                let (dir, full) = self.find(|_, note| match note {
                    Note::LogDirOffline { dir, full, .. } => Some((dir, full)),
                    _ => None,
                })?;
                self.set("dir", &dir);
                self.set("full", &full);
                "reject.disk"
            }
            Note::LogDirOffline { .. } => "dir-offline",
            Note::LogDirFailed => "dir-failed",
            Note::RecordUnreadable { .. } => "unreadable",
            _ => return None,
        })
    }
}
