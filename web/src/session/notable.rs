//! Picks the most significant note of an event, or of the events before it.

use super::Session;
use kraftscope_core::explain;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::note::{Lane, Note};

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

    /// The most significant note of the latest notable event at or before the cursor.
    pub fn latest_notable(&self) -> Option<(StepId, Option<NodeId>, Note)> {
        let until = self.history.first_note(self.event().next());
        let log = self
            .history
            .notes(0..until)
            .rev()
            .take(MAX_SCANNED_NOTES)
            .find(|log| explain::is_notable(&log.note))?;
        let (event, node) = (log.event, log.node);
        let notes = || self.history.notes_of(event);
        let best = notes().map(weight).max()?;
        notes().find(|note| weight(note) == best).map(|note| (event, node, *note))
    }

    /// Whether the event changed a leader, an ISR or the set of faults.
    pub fn is_news(&self) -> bool {
        self.history.notes_of(self.event()).any(|note| {
            explain::is_notable(note)
                && explain::lane(note)
                    .is_some_and(|lane| matches!(lane, Lane::Elections | Lane::Isr | Lane::Faults))
        })
    }
}

/// Ranks the notes of one event by significance. An invariant violation outranks its cause.
pub fn weight(note: &Note) -> (bool, u8) {
    if matches!(note, Note::InvariantBroken { .. }) {
        return (true, 6);
    }
    let lane = match explain::lane(note) {
        Some(Lane::Faults) => 5,
        Some(Lane::Elections) => 4,
        Some(Lane::Isr) => 3,
        Some(Lane::Commits) => 2,
        Some(Lane::Clients) => 1,
        None => 0,
    };
    (explain::is_notable(note), lane)
}
