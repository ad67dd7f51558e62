//! Picks the most significant note of an event, or of the events before it.

use super::Session;
use kraftscope_core::beats::Subject;
use kraftscope_core::explain;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::note::{Note, NoteLane, Value};

/// The maximum number of notes to scan backwards for the latest of a kind.
const MAX_SCANNED_NOTES: usize = 3000;

impl Session {
    /// The most significant note of the event at the cursor. Notable notes take precedence.
    pub fn moment(&self) -> Option<(Option<NodeId>, Note)> {
        let node = self.log().and_then(|log| log.node);
        let notes = || self.history.notes_of(self.event());
        // On a tie, take the first.
        let best = notes().map(weight).max()?;
        notes().find(|note| weight(note) == best).map(|note| (node, *note))
    }

    /// The most significant note of the latest notable event at or before the cursor. Notes about what the
    /// scene does not show are skipped, and so is the preparation of the run.
    pub fn latest_notable(&self, scene: Subject) -> Option<(StepId, Option<NodeId>, Note)> {
        let until = self.history.first_note(self.event().next());
        let log = self
            .history
            .notes(0..until)
            .rev()
            .take(MAX_SCANNED_NOTES)
            .find(|log| explain::is_notable(&log.note) && is_in_scene(&log.note, scene))?;
        let event = log.event;
        if self.prepared_start().is_some_and(|start| (event..=self.event()).contains(&start.event)) {
            return None;
        }
        let node = log.node;
        let notes = || self.history.notes_of(event).filter(|note| is_in_scene(note, scene));
        let best = notes().map(weight).max()?;
        notes().find(|note| weight(note) == best).map(|note| (event, node, *note))
    }
}

fn is_in_scene(note: &Note, scene: Subject) -> bool {
    if scene == Subject::Quorum
        && !matches!(explain::lane(note), Some(NoteLane::Elections | NoteLane::Faults))
    {
        return false;
    }
    note.fields().into_iter().all(|(_, value)| match value {
        Value::Partition(partition) => {
            scene != Subject::Quorum && scene.partition().is_none_or(|own| own == partition)
        }
        Value::Topic(topic) => scene.partition().is_none_or(|own| own.topic == topic),
        _ => true,
    })
}

/// Ranks the notes of one event by significance. An invariant violation outranks its cause.
fn weight(note: &Note) -> (bool, u8) {
    if matches!(note, Note::InvariantBroken { .. }) {
        return (true, 6);
    }
    let lane = match explain::lane(note) {
        Some(NoteLane::Faults) => 5,
        Some(NoteLane::Elections) => 4,
        Some(NoteLane::Isr) => 3,
        Some(NoteLane::Commits) => 2,
        Some(NoteLane::Clients) => 1,
        None => 0,
    };
    (explain::is_notable(note), lane)
}
