//! The two kinds of slots in the scene: one that hangs from its owner's bottom edge, and one in place of its status.

use super::frame::{Frame, Slots};
use super::phrase::{Phrase, align_right};
use super::state::State;
use super::{Drawing, FONTS};
use crate::geometry::Rect;
use crate::parts::slots::Align;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Layer, Paint};
use kraftscope_core::beats::Kind;
use kraftscope_core::id::NodeId;

/// The widths from which a label fits on one line, and on two.
pub(super) const ONE_LINE: f64 = 212.0;
pub(super) const TWO_LINES: f64 = 130.0;
/// How far a hanging label overlaps its owner, which shows whose it is.
pub(super) const OVERLAP: f64 = 3.0;

/// The least height of a slot of this width, if there can be one.
pub(super) fn height(frame: Frame, width: f64) -> Option<f64> {
    let lines = if width >= ONE_LINE { 1 } else { 2 };
    (frame.slots != Slots::None && width >= TWO_LINES).then(|| FONTS.label_height(lines))
}

/// The height of a slot for two labels, as a broker needs if it also has those of its replicas.
pub(super) fn double_height() -> f64 {
    2.0 * FONTS.label_height(1) + space::HAIR
}

/// Reserves a slot that hangs from `card`, if it has a height.
pub(super) fn hang(drawing: &mut Drawing<'_>, place: impl Into<Place>, card: Rect, height: Option<f64>) {
    if let Some(height) = height {
        drawing.canvas.reserve_slot(
            place,
            Rect { y: card.bottom() - OVERLAP, h: height, ..card },
            Align::Top,
        );
    }
}

/// Repeats a problem at the end of `line` in a beat whose label takes the place of the status.
pub(super) fn keep_problem(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    node: NodeId,
    status: &Phrase,
    line: Rect,
) {
    // The label of a fencing is that problem.
    if state.scene.beat.is_some_and(|beat| beat.kind == Kind::Fence) {
        return;
    }
    let canvas = &mut drawing.canvas;
    let mut slots =
        state.scene.script.labels().into_iter().filter_map(|callout| canvas.slot(callout.subject));
    if status.paint == Paint::Bad && state.scene.is_after && slots.any(|slot| slot.place == Place::Node(node))
    {
        let text = align_right(status.clone().optional().bold(line), line);
        canvas.add(format!("problem {node}"), Layer::Note, Some(node), vec![text]);
    }
}
