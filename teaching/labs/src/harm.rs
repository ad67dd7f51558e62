//! The damage that refutes a rule.
//!
//! Only invariants about outcomes count, such as a lost record. Those that restate one of Kafka's rules (S7, S8, K3)
//! do not, so a different rule passes if it does no harm. The checker computes all of them from its own ghost state.

use kraftscope_core::check::INVARIANTS;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::rule::Point;

/// The code for an acknowledged record that is lost after an unclean election, which voids C1.
pub(crate) const LOSS: &str = "S11";

/// The invariants that judge a rule, the most tangible first.
pub(crate) const fn invariants(point: Point) -> &'static [&'static str] {
    match point {
        Point::HighWatermark => &["C1", "S13"],
        Point::Leader | Point::Acknowledgement => &["C1", LOSS],
        Point::Isr => &["C1"],
        Point::Truncation => &["C1", "S3"],
        Point::Vote => &["K1", "K5"],
        Point::Duplicate => &["C4", "P10"],
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Harm {
    /// The invariant's code, as a list of one for the shrinker.
    pub(crate) code: &'static [&'static str],
    pub(crate) node: Option<NodeId>,
    pub(crate) offset: Option<Offset>,
}

/// The harm done by the event at the cursor.
pub(crate) fn at_cursor(history: &History, point: Point) -> Option<Harm> {
    let checker = history.sim().checker()?;
    invariants(point).chunks(1).find_map(|code| {
        if code == [LOSS] {
            return checker.lost().next().map(|(_, lost)| Harm {
                code,
                node: None,
                offset: Some(lost.offset),
            });
        }
        if checker.broken_count() == 0 {
            return None;
        }
        let mut violations = history.notes_of(history.event()).filter_map(violation);
        violations.find(|(broken, ..)| *broken == code[0]).map(|(_, node, offset)| Harm {
            code,
            node,
            offset,
        })
    })
}

/// The code, node and offset of the invariant that this note reports as broken.
pub(crate) fn violation(note: &Note) -> Option<(&'static str, Option<NodeId>, Option<Offset>)> {
    let Note::InvariantBroken { invariant, node, offset, .. } = *note else { return None };
    Some((INVARIANTS[usize::from(invariant)].id, node, offset))
}
