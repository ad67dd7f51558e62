//! Where a message has its words: in the corner between its track and the line that joins that track to a broker.

use crate::geometry::{Point, Rect};
use crate::parts::tracks::LabelArea;
use crate::picture::layout::space;
use std::ops::Range;

/// The vertical part of a wire, from a card up to a track.
#[derive(Clone, Copy, Debug)]
pub(super) struct Riser {
    pub(super) port: Point,
    pub(super) corner: Point,
    /// Whether the wire continues to the left of the corner.
    pub(super) turns_left: bool,
    /// The width of the widest token on it.
    pub(super) width: f64,
}

impl Riser {
    /// The area below the wire's track and the one on the other side, both within the `columns`.
    pub(super) fn label_areas(self, columns: &Range<f64>) -> [LabelArea; 2] {
        let clearance = self.width / 2.0 + 0.5;
        // Other wires share the track, so a label has to be farther from it than from the riser.
        let top = self.corner.y + clearance + 1.0;
        let between = |left: f64, right: f64| LabelArea {
            area: Rect::new(left, top, right - left, self.port.y - space::HAIR - top),
            focus: self.corner,
        };
        let left = between(columns.start, self.port.x - clearance);
        let right = between(self.port.x + clearance, columns.end);
        if self.turns_left { [left, right] } else { [right, left] }
    }
}
