//! The ways that messages and records take in a close-up. None passes through a process that it does not concern.

use crate::canvas::{Anchor, Canvas, Port};
use crate::geometry::{Curve, Point, Rect};
use kraftscope_core::id::NodeId;

impl Canvas<'_> {
    /// The way from one process to another.
    pub(crate) fn route(&self, from: NodeId, to: NodeId) -> Option<Curve> {
        if let Some(grid) = &self.grid {
            return grid.route((from, to), None);
        }
        let (a, b) = (self.find(from)?, self.find(to)?);
        match (self.channels, a.port, b.port) {
            _ if a.area == b.area => None,
            (Some(_), Port::Row(_), Port::Row(_)) => {
                let side = f64::from(u8::from(a.area.y < b.area.y));
                self.between_lanes(a.area.at(side, 0.6), b.area.at(side, 0.6))
            }
            (Some(_), Port::Card, Port::Row(_)) => self.via_channel(a.area, b.area, None),
            (Some(_), Port::Row(_), Port::Card) => {
                self.via_channel(b.area, a.area, None).map(Curve::reversed)
            }
            _ => Some(route(a, b)),
        }
    }

    /// The way between two points in the lanes of a phone: down on the right, or up on the left.
    pub(crate) fn between_lanes(&self, from: Point, to: Point) -> Option<Curve> {
        let (left, right) = self.channels?;
        let x = if from.y < to.y { right } else { left };
        Some(Curve::bends(&[from, Point::new(x, from.y), Point::new(x, to.y), to]))
    }

    /// Whether an arrow can go straight from a record of one broker to a record of the other.
    pub(crate) fn has_direct_way(&self, a: NodeId, b: NodeId) -> bool {
        let lanes = self.own(a).zip(self.own(b)).filter(|_| self.grid.is_none() && !self.narrow);
        lanes.is_some_and(|(a, b)| are_neighbours(a.area, b.area))
    }

    /// The way from a card above or below the lanes of a phone to the end of a lane, or on to a `slot` in it.
    pub(crate) fn via_channel(&self, card: Rect, lane: Rect, slot: Option<Point>) -> Option<Curve> {
        let (left, right) = self.channels?;
        let (x, side) = if card.middle().x < lane.middle().x - 1.0 { (left, 0.0) } else { (right, 1.0) };
        let (y, away) = if card.y < lane.y { (card.bottom(), 3.0) } else { (card.y, -3.0) };
        let start = Point::new(x.clamp(card.x + 10.0, card.right() - 10.0), y);
        let end = slot.unwrap_or_else(|| lane.at(side, 0.6));
        Some(Curve::bends(&[start, start.by(0.0, away), Point::new(x, y + away), Point::new(x, end.y), end]))
    }
}

/// Whether no lane fits between these two.
fn are_neighbours(a: Rect, b: Rect) -> bool {
    (a.y - b.y).abs() < 2.0 * a.h
}

fn route(a: Anchor, b: Anchor) -> Curve {
    let (p, q) = (a.area.middle(), b.area.middle());
    // The brokers below the ZooKeeper panel reach it straight up, because they are side by side.
    let is_panel = [a, b].iter().any(|it| it.port == Port::Card && it.area.w > 250.0);
    match (a.port, b.port) {
        (Port::Circle, Port::Circle) => {
            // Each direction bends to its own right, so a request and its response do not overlap.
            let (length, bend) = (p.distance(q).max(1.0), if a.area.w < 118.0 { 12.0 } else { 30.0 });
            let (dx, dy) = ((p.y - q.y) / length * bend, (q.x - p.x) / length * bend);
            let rim = |centre: Point, area: Rect, towards: Point| {
                centre.towards(towards, (area.w / 2.0 + 8.0) / centre.distance(towards))
            };
            let middle = p.towards(q, 0.5).by(dx, dy);
            Curve::bent(rim(p, a.area, middle), rim(q, b.area, middle), dx * 0.7, dy * 0.7)
        }
        (Port::Row(x), Port::Row(_)) if are_neighbours(a.area, b.area) => {
            let (x, start, end) = if q.y > p.y {
                (x, a.area.bottom(), b.area.y)
            } else {
                (x - 22.0, a.area.y, b.area.bottom())
            };
            Curve::line(Point::new(x, start), Point::new(x, end))
        }
        // It goes around the lanes between them, and the downward way goes around the upward one.
        (Port::Row(_), Port::Row(_)) => {
            let (start, end) = (a.area.at(0.0, 0.3), b.area.at(0.0, 0.7));
            let reach = if q.y > p.y { -66.0 } else { -42.0 };
            Curve::Smooth([start, start.by(reach, 0.0), end.by(reach, 0.0), end])
        }
        // A message between cards in one row passes below the cards between them.
        (Port::Card, Port::Card)
            if (p.y - q.y).abs() < 1.0 && p.distance(q) > 1.5 * a.area.w.max(b.area.w) =>
        {
            Curve::bent(a.area.at(0.5, 1.0), b.area.at(0.5, 1.0), 0.0, 40.0)
        }
        // The two directions run side by side.
        _ if a.area.right() <= b.area.x && !is_panel => {
            Curve::level(a.area.at(1.0, 0.36), b.area.at(0.0, 0.36))
        }
        _ if b.area.right() <= a.area.x && !is_panel => {
            Curve::level(a.area.at(0.0, 0.68), b.area.at(1.0, 0.68))
        }
        // A message between cards in one column passes beside the column.
        (Port::Card, Port::Card)
            if (a.area.x - b.area.x).abs() < 1.0 && (a.area.w - b.area.w).abs() < 1.0 =>
        {
            Curve::bent(a.area.at(1.0, 0.5), b.area.at(1.0, 0.5), 44.0, 0.0)
        }
        _ => {
            let (top, bottom) = if p.y < q.y { (a, b) } else { (b, a) };
            let x = |own: Anchor, other: Anchor| match own.port {
                _ if is_panel && own.area.w > 250.0 => other.area.middle().x,
                Port::Row(_) => other
                    .area
                    .middle()
                    .x
                    .clamp(own.area.x + 20.0, (own.area.right() - 20.0).max(own.area.x + 20.0)),
                _ => own.area.middle().x,
            };
            let ends =
                (Point::new(x(top, bottom), top.area.bottom()), Point::new(x(bottom, top), bottom.area.y));
            let down = Curve::bent(ends.0, ends.1, 14.0, 0.0);
            if p.y < q.y { down } else { down.reversed() }
        }
    }
}
