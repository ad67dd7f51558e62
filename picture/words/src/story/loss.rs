//! The beat of a loss, which follows the beat that caused it.

use super::scope;
use kraftscope_core::account::{Passage, TurningPoint};
use kraftscope_core::beats::{Beat, Fact, Kind, Part, Position, Subject};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_core::wire::ErrorCode;

/// Whether the losses of a beat are left to the next one. An idle beat has nothing else to tell.
pub(super) const fn defers_losses(beat: &Beat) -> bool {
    !matches!(beat.kind, Kind::Idle | Kind::Loss)
}

/// The [`loss_beat`] that follows `cause`, whose passage this is.
pub fn loss_after(mode: Mode, subject: Subject, cause: &Beat, passage: &Passage) -> Option<Beat> {
    if defers_losses(cause) { loss_beat(mode, subject, cause.to, passage) } else { None }
}

/// The beat that tells the losses of a passage in the scene `subject`, if it has any. It is at the passage's `end`.
///
/// Each of its parts is a failed write, at the producer of the records. `first` is the serial number of the first.
pub fn loss_beat(mode: Mode, subject: Subject, end: Position, passage: &Passage) -> Option<Beat> {
    let points = passage.points.iter().filter(|point| scope::has_turn(subject, mode, &point.turn));
    let parts = Vec::from_iter(points.filter_map(part));
    (!parts.is_empty()).then(|| Beat {
        subject,
        kind: Kind::Loss,
        from: end,
        to: end,
        parts,
        background: Vec::new(),
        countdown: None,
        pulses: Vec::new(),
        sites: Vec::new(),
    })
}

fn part(point: &TurningPoint) -> Option<Part> {
    let harm = point.turn.loss()?;
    let record = harm.records.first();
    let failure = Note::ProduceFailed {
        partition: harm.partition.unwrap_or_default(),
        error: ErrorCode::None,
        first: record.map_or(0, |record| record.value),
        count: harm.count.try_into().unwrap_or(u32::MAX),
    };
    let node = record.map(|record| record.producer);
    Some(Part { kind: Some(Kind::Loss), at: point.at, node, fact: Fact::Note(failure), via: None })
}
