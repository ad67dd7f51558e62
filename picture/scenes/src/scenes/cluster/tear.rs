//! The tear of a split network among tiles. No single line may divide the sides, so it runs around the smaller one.

use super::Drawing;
use super::legend::Entry;
use crate::geometry::Rect;
use crate::parts::split;
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint};
use kraftscope_core::id::{NodeId, NodeKind};

/// A tear in the legend.
const ZIGZAG: &str = "M-15 1-8-7 0 1 8-7 15 1V6L8-2 0 6-8-2-15 6Z";
/// How far a tear around a process swings. The next process can be as near as twice this.
const OUTLINE_SWING: f64 = space::HAIR;

/// Tears out the brokers of one side. Neighbours in a row share an outline.
pub(super) fn draw_around(drawing: &mut Drawing<'_>, side: &[NodeId]) {
    let is_inside =
        |place| matches!(place, Place::Node(node) if node.kind() == NodeKind::Broker && side.contains(&node));
    let gaps = 0.0..drawing.frame.spacing.rack_gap + 1.0;
    let mut pieces: Vec<Rect> = Vec::new();
    for anchor in drawing.canvas.anchors.iter().filter(|anchor| is_inside(anchor.place)) {
        let card = anchor.area;
        match pieces.last_mut() {
            Some(last) if (last.y - card.y).abs() < 1.0 && gaps.contains(&(card.x - last.right())) => {
                last.w = card.right() - last.x;
            }
            _ => pieces.push(card),
        }
    }
    for piece in pieces {
        let outline = piece.grow(OUTLINE_SWING / 2.0);
        let corners =
            [(0.0, 0.0), (1.0, 0.0), (1.0, 1.0), (0.0, 1.0), (0.0, 0.0)].map(|(x, y)| outline.at(x, y));
        let strokes =
            corners.windows(2).flat_map(|ends| split::zigzag(ends[0], ends[1], OUTLINE_SWING, stroke::THIN));
        split::add_tear(&mut drawing.canvas, corners[0], Layer::Marker, strokes.collect());
    }
    drawing.legend.note(Entry::Icon(ZIGZAG, Paint::Bad, "legend.side"));
}
