//! Single parts of the scenes as SVG markup, for pictures that the page lays out itself, such as a drill's.
//!
//! Such a picture has no running cluster, so it has no canvas either.

use crate::geometry::{Point, Rect};
use crate::parts::figure::{Figure, Rank};
use crate::parts::ground::{self, Membership};
use crate::parts::record_box;
use crate::picture::icons::DIAMOND;
use crate::picture::layout::stroke;
use crate::picture::{Item, Layer, Paint, Shape};
use crate::svg;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;

/// The size of a record's text, as a part of its height.
const RECORD_TEXT_SHARE: f64 = 0.66;
/// The width and height of the diamond's path, with its edge.
const DIAMOND_SIZE: f64 = 22.0;

/// The figure of a process.
#[derive(Clone, Copy, Debug)]
pub struct Emblem {
    node: NodeId,
    rank: Rank,
    health: Health,
    is_idle: bool,
    is_isolated: bool,
}

impl Emblem {
    /// A process that runs and has no special role.
    pub const fn of(node: NodeId) -> Emblem {
        Emblem { node, rank: Rank::Plain, health: Health::Up, is_idle: false, is_isolated: false }
    }

    /// With the crown.
    pub const fn leader(self) -> Emblem {
        Emblem { rank: Rank::Leader, ..self }
    }

    /// With the red crown of a leader that has a successor.
    pub const fn stale_leader(self) -> Emblem {
        Emblem { rank: Rank::StaleLeader, ..self }
    }

    /// Pale, as a controller or a ZooKeeper server that does not decide.
    pub const fn standby(self) -> Emblem {
        Emblem { rank: Rank::Standby, ..self }
    }

    /// With the badge and the colours of this health.
    pub const fn with_health(self, health: Health) -> Emblem {
        Emblem { health, ..self }
    }

    /// Grey without a badge, because it is not known to have crashed.
    pub const fn idle(self) -> Emblem {
        Emblem { is_idle: true, ..self }
    }

    /// With the badge of a process that is cut off.
    pub const fn isolated(self) -> Emblem {
        Emblem { is_isolated: true, ..self }
    }

    /// A `<g>` element that fills this square. The crown and the badge reach beyond it.
    pub fn markup(self, square: Rect) -> String {
        let Emblem { node, rank, health, is_idle, is_isolated } = self;
        let figure = Figure { rank, health, is_idle, is_isolated, ..Figure::of_node(node) };
        let mut shapes = figure.shapes(square, 0.0);
        shapes.extend(figure.crown(square));
        group(shapes)
    }

    /// An `<svg>` element with the details that suit this size in pixels. A style sheet can scale it.
    pub fn element(self, size: f64) -> String {
        element(size, &self.markup(Rect::new(0.0, 0.0, size, size)))
    }
}

/// The diamond of an option as an `<svg>` element, without its letter.
pub fn diamond() -> String {
    let centre = Point::new(DIAMOND_SIZE / 2.0, DIAMOND_SIZE / 2.0);
    let shape = Shape::icon(DIAMOND, centre, 1.0, Paint::Panel).edged(Paint::Ink, stroke::THIN);
    element(DIAMOND_SIZE, &group(vec![shape]))
}

/// The shelf of a log.
pub fn shelf(area: Rect, health: Health) -> String {
    group(vec![ground::shelf(area, health)])
}

/// The area of the ISR.
pub fn isr(area: Rect) -> String {
    group(vec![ground::area(area, Membership::InSync)])
}

/// A committed record of a broker with this health.
pub fn record(area: Rect, text: &str, health: Health) -> String {
    let fill = if health == Health::Down { Paint::Line } else { Paint::Record(0) };
    let text = Shape::text(area.middle(), text, (area.h * RECORD_TEXT_SHARE).round(), Paint::Ink);
    group(vec![record_box(area, fill), text.bold().centred()])
}

/// The outline that a lost record leaves.
pub fn lost_record(area: Rect) -> String {
    group(vec![record_box(area, Paint::BadBed).edged(Paint::Bad, stroke::THIN).dotted()])
}

fn group(shapes: Vec<Shape>) -> String {
    svg::markup(&Item::new(String::new(), Layer::Front, None, shapes))
}

/// The text beside it says the same, so screen readers skip it.
fn element(size: f64, body: &str) -> String {
    format!("<svg class=\"emblem\" viewBox=\"0 0 {size} {size}\" aria-hidden=\"true\">{body}</svg>")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_emblem_has_the_colours_of_its_state() {
        let broker = Emblem::of(NodeId::broker(2));
        let colours = |emblem: Emblem| {
            ["f-broker", "f-gold", "f-bed", "f-bad"].map(|class| emblem.element(40.0).contains(class))
        };
        assert_eq!(colours(broker), [true, false, false, false]);
        assert_eq!(colours(broker.leader()), [false, true, false, false]);
        assert_eq!(colours(broker.idle()), [false, false, true, false]);
        assert_eq!(colours(broker.with_health(Health::Down)), [false, false, true, true]);
        assert!(broker.element(20.0).contains(">2</text>"));
    }
}
