//! What a run keeps of its old events. Nothing is lost for good, because a replay restores the rest.

use super::History;
use super::branch::{NoteLog, StepLog};
use kraftscope_protocol::id::StepId;
use kraftscope_protocol::note::{Note, NoteLane};
use kraftscope_protocol::time::Time;

/// The notes that are kept of old events, from most to fewest.
///
/// An event's log entry is kept if one of its notes is, or if it is more than a scheduled message or timer. Except in
/// an outline, the time of every event is kept too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Retention {
    /// Every note and every log entry.
    #[default]
    Everything,
    /// Every note. That is enough for beats and sequences.
    Notes,
    /// The changes, and the records that clients have written and read. That is enough for an outcome.
    Results,
    /// Every note that is not about routine traffic. That is enough to run a script.
    Changes,
    /// Leadership and ISR changes, and faults.
    Outline,
}

impl Retention {
    pub(super) fn keeps(self, note: &Note) -> bool {
        match self {
            Retention::Everything | Retention::Notes => true,
            Retention::Results => {
                !is_routine(note)
                    || matches!(note, Note::ProduceAcknowledged { .. } | Note::RecordsConsumed { .. })
            }
            Retention::Changes => !is_routine(note),
            Retention::Outline => {
                let row = note.row();
                row.notable
                    && matches!(row.lane, Some(NoteLane::Elections | NoteLane::Isr | NoteLane::Faults))
            }
        }
    }
}

impl History {
    /// From now on, keeps only this much of old events. The details are replayed when the cursor returns to them.
    pub fn set_retention(&mut self, retention: Retention) {
        self.branch.event_log.set_retention(retention, &self.branch.script);
    }

    /// The bytes that the log keeps for good of the events after `event`, with this retention. It is a lower bound on
    /// what those events add to the run's memory.
    pub fn kept_bytes_after(&self, event: StepId, retention: Retention) -> u64 {
        let notes = self.notes(self.first_note(event.next())..self.note_count());
        let notes = notes.filter(|log| retention.keeps(&log.note)).count();
        let per_event = match retention {
            Retention::Everything => size_of::<StepLog>(),
            Retention::Notes | Retention::Results | Retention::Changes => size_of::<Time>(),
            Retention::Outline => 0,
        };
        self.end().0.saturating_sub(event.0) * per_event as u64 + (notes * size_of::<NoteLog>()) as u64
    }

    /// Calls `visit` with each event up to the cursor and all of its notes. It replays what has not been kept.
    pub fn for_each_event(&self, mut visit: impl FnMut(StepId, &StepLog, &[NoteLog])) {
        for chunk in self.branch.complete_chunks(self.event()) {
            for (event, step, notes) in chunk.events().take_while(|(event, ..)| *event <= self.event()) {
                visit(event, step, notes);
            }
        }
    }
}

/// Whether a steady workload emits this note again and again.
pub(crate) const fn is_routine(note: &Note) -> bool {
    matches!(
        note,
        Note::BatchSent { .. }
            | Note::RecordsAppended { .. }
            | Note::RecordsReplicated { .. }
            | Note::HighWatermarkAdvanced { .. }
            | Note::RaftCommitted { .. }
            | Note::ProduceAcknowledged { .. }
            | Note::RecordsConsumed { .. }
            | Note::OffsetCommitted { .. }
            | Note::MetadataCommitted { .. }
            | Note::ConnectionRefused { .. }
            | Note::MessageBlocked { .. }
    )
}
