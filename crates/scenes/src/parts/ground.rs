//! What figures and records rest on: the shelf of a log, the area of a membership, and the glow that draws the eye.
//!
//! No area is inside another one, and nothing has a frame around it.

use crate::geometry::Rect;
use crate::parts::canvas::Anchor;
use crate::picture::layout::{radius, stroke};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use kraftscope_core::view::Health;

/// The layer of glows: above areas, and below everything else.
pub(crate) const GLOW: Layer = Layer::Wire;

const MAX_AREA_RADIUS: f64 = 24.0;
/// A glow consists of this many translucent shapes, each larger than the last.
const GLOW_STEPS: u8 = 4;
const GLOW_OPACITY: f64 = 0.1;
/// How far a glow reaches beyond a figure, as a part of its size, and beyond anything else.
const FIGURE_REACH: f64 = 0.36;
const AREA_REACH: f64 = 7.0;

/// What the members of an area have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Membership {
    /// The ISR, or a majority.
    InSync,
    Controllers,
    Group,
    /// A site, a rack, a broker's disk or a segment.
    Location,
    /// A location that has failed.
    Failed,
}

/// The plain ground of a log. It is grey if its broker is down.
pub(crate) fn shelf(area: Rect, health: Health) -> Shape {
    let fill = if health == Health::Down { Paint::Bed } else { Paint::Panel };
    Shape::rect(area, radius::SHELF.min(area.h / 3.0), fill).edged(Paint::Line, 1.0)
}

/// A tinted area with one thin outline.
pub(crate) fn area(area: Rect, membership: Membership) -> Shape {
    let (fill, edge) = match membership {
        Membership::InSync => (Paint::OkBed, Paint::Ok),
        Membership::Controllers => (Paint::HEART_BED, Paint::Heart),
        Membership::Group => (Paint::CONSUMER_BED, Paint::Consumer),
        Membership::Location => (Paint::BROKER_BED, Paint::Faint),
        Membership::Failed => (Paint::BadBed, Paint::Bad),
    };
    let corner = (area.w / 24.0).clamp(radius::SHELF + 1.0, MAX_AREA_RADIUS);
    Shape::rect(area, corner.min(area.h.min(area.w) / 4.0), fill).edged(edge, 1.25)
}

/// A glow around the figures of a place, or else behind its anchors.
pub(crate) fn glow_of(figures: &[Anchor], anchors: &[Anchor], place: Place, tone: Paint) -> Vec<Shape> {
    let areas = |anchors: &[Anchor]| -> Vec<Rect> {
        anchors.iter().filter(|anchor| anchor.place == place).map(|anchor| anchor.area).collect()
    };
    let squares = areas(figures);
    if squares.is_empty() {
        // Text may be written directly on it.
        return areas(anchors)
            .into_iter()
            .flat_map(|area| glow(area, radius::SHELF, AREA_REACH, tone))
            .map(|shape| Shape { opacity: shape.opacity * 0.4, ..shape })
            .collect();
    }
    squares.into_iter().flat_map(|square| figure_glow(square, tone)).collect()
}

/// The glow of the figure in this square. It first clears the ground, because red on green would look brown.
pub(crate) fn figure_glow(square: Rect, tone: Paint) -> impl Iterator<Item = Shape> {
    let layers = |tone| glow(square, square.w * 0.4, square.w * FIGURE_REACH, tone);
    layers(Paint::Panel).map(|shape| shape.faded(0.4)).chain(layers(tone))
}

/// A glow that fades out over `reach`, behind something with this corner radius.
pub(crate) fn glow(area: Rect, corner: f64, reach: f64, tone: Paint) -> impl Iterator<Item = Shape> {
    let tone = if tone == Paint::Lead { Paint::GOLD } else { tone };
    let opacity = if tone == Paint::GOLD { 2.0 * GLOW_OPACITY } else { GLOW_OPACITY };
    (1..=GLOW_STEPS).map(move |step| {
        let margin = reach * f64::from(step) / f64::from(GLOW_STEPS);
        Shape::rect(area.grow(margin), corner.min(area.h / 2.0) + margin, tone).faded(opacity)
    })
}

/// A glow that can be painted over a finished picture, because it leaves the area itself free.
pub(crate) fn aura(area: Rect, tone: Paint) -> Shape {
    let width = 2.0 * stroke::THICK;
    Shape::rect(area.grow(width / 2.0 + 1.0), radius::SHELF + width / 2.0, Paint::None)
        .edged(tone, width)
        .faded(0.6)
}
