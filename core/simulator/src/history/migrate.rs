//! The migrations of recorded runs that need a replay. `scenario/migrate` has those that only read the text.

use super::History;
use crate::scenario::moment::ScriptPosition;
use crate::world::action::Action;
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Time;

/// The same cluster with nodes that retry a failed startup, or accept voters outside their own list, if that can make a
/// difference to this run. A recording that cannot continue otherwise was made when every node behaved like that.
pub(super) fn with_lenient_nodes(history: &History) -> Option<History> {
    let mut genesis = history.genesis().clone();
    let features = &mut genesis.settings.features;
    if !genesis.voter_lists.is_empty() && !features.unlisted_voters_accepted {
        features.unlisted_voters_accepted = true;
    } else {
        let mut notes = history.notes(0..history.first_note(history.event().next()));
        notes.find(|log| matches!(log.note, Note::StartupFailed { .. }))?;
        features.failed_startup_exits = false;
    }
    Some(History {
        stand_in: history.stand_in.clone(),
        script_timing: history.script_timing,
        ..History::new(genesis).ok()?
    })
}

/// Format 1 gives an action's event number. It came after the events of the same instant that have lower numbers.
pub(super) fn pass_earlier_events(history: &mut History, event: StepId, time: Time) {
    while history.event().0 + 1 < event.0 && history.next_due().is_some_and(|due| due <= time) {
        history.step();
    }
}

/// The difference between this run's event numbers and those of a recording in format 1, as of the last action.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct EventDrift(i64);

impl EventDrift {
    /// Compares the numbers just before the action that was recorded at this position.
    pub(super) fn measure(&mut self, history: &History, place: ScriptPosition) {
        if let ScriptPosition::Event(event, _) = place {
            self.0 = history.event().0 as i64 + 1 - event.0 as i64;
        }
    }

    /// The number that a recorded event has in this run.
    pub(super) const fn renumber(self, event: StepId) -> StepId {
        StepId(event.0.saturating_add_signed(self.0))
    }

    /// Rejects an action that names a message by a number which has shifted.
    pub(super) const fn check(self, action: Action) -> Result<(), &'static str> {
        if self.0 != 0 && action.message().is_some() {
            return Err("this number now refers to a different message");
        }
        Ok(())
    }
}
