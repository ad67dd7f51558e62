//! The tear of a split network: between the servers, across the lane, and down between the brokers' columns.
//!
//! Among racks, sites or tiles, no single line may divide the sides. The tear then runs around the smaller one.

use super::Drawing;
use super::legend::Entry;
use crate::geometry::{Point, Rect};
use crate::parts::split::{self, NARROW_SWING};
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint};
use kraftscope_core::id::NodeId;
use kraftscope_words::caption::Sides;

/// A tear in the legend.
const ZIGZAG: &str = "M-15 1-8-7 0 1 8-7 15 1V6L8-2 0 6-8-2-15 6Z";
/// How far a tear around a process swings. The next process can be as near as twice this.
const OUTLINE_SWING: f64 = space::HAIR;

/// Both `servers` and `columns` start with the smaller side.
pub(super) fn draw(
    drawing: &mut Drawing<'_>,
    sides: &Sides,
    servers: &[(NodeId, Rect)],
    columns: &[(NodeId, Rect)],
) {
    let Some(([top, band], [header, bottom])) = gap(sides, servers).zip(gap(sides, columns)) else { return };
    let mut pieces = vec![(top, band), (band, header)];
    if drawing.frame.is_narrow {
        // The titles of the rows lie across the columns.
        let cards = drawing.canvas.anchors.iter().filter(|anchor| anchor.place.node() == Some(columns[0].0));
        pieces.extend(
            cards.map(|card| (Point::new(header.x, card.area.y), Point::new(header.x, card.area.bottom()))),
        );
    } else {
        pieces.push((header, bottom.by(0.0, space::TIGHT)));
    }
    for (from, to) in pieces {
        split::tear(&mut drawing.canvas, from, to, NARROW_SWING);
    }
}

/// Tears out the processes of one side. Neighbours in a row share an outline.
pub(super) fn draw_around(drawing: &mut Drawing<'_>, side: &[NodeId]) {
    let is_inside = |place| matches!(place, Place::Node(node) if side.contains(&node));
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

/// The top and the bottom of the gap between the sides in a row of processes. It is at an end if one side has them all.
fn gap(sides: &Sides, cards: &[(NodeId, Rect)]) -> Option<[Point; 2]> {
    let first = cards.first()?.1;
    let left = cards.iter().rfind(|(node, _)| sides.smaller.contains(node));
    let left = left.map_or(first.x - space::NORMAL, |(_, card)| card.right());
    let right = cards.iter().find(|(node, _)| sides.larger.contains(node));
    let x = f64::midpoint(left, right.map_or(left + space::NORMAL, |(_, card)| card.x));
    Some([Point::new(x, first.y), Point::new(x, first.bottom())])
}
