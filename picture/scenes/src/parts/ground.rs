//! What figures and records rest on: the shelf of a log, the area of a membership, and the glow that draws the eye.
//!
//! No area is inside another one, and nothing has a frame around it.

use crate::geometry::Rect;
use crate::parts::canvas::{Anchor, Canvas};
use crate::picture::layout::{radius, stroke};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use kraftscope_core::id::NodeKind;
use kraftscope_core::view::Health;

/// The layer of glows: above areas, and below everything else.
pub(crate) const GLOW: Layer = Layer::Wire;

const MAX_AREA_RADIUS: f64 = 24.0;
/// A glow consists of this many translucent shapes, each larger than the last.
const GLOW_STEPS: u8 = 3;
const GLOW_OPACITY: f64 = 0.12;
/// How far a glow reaches. A name starts just beyond that.
const REACH: f64 = 6.0;
/// The opacity of the light on everything that belongs to a process.
const SPOTLIGHT: f64 = 0.1;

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

/// The plain ground of a log. It is grey unless its broker runs.
pub(crate) fn shelf(area: Rect, health: Health) -> Shape {
    let fill = if health == Health::Up { Paint::Panel } else { Paint::Bed };
    Shape::rect(area, radius::SHELF.min(area.h / 3.0), fill).edged(Paint::Line, 1.0)
}

/// The shelf of a replica that is not in the ISR.
pub(crate) const fn outside_isr(shelf: Shape) -> Shape {
    shelf.edged(Paint::Bad, stroke::THIN).dashed()
}

/// A faint band without an outline, which keeps a process, its log and its labels together. It is lit when the process
/// glows. On a tinted area, it is lighter than that.
pub(crate) fn band(canvas: &mut Canvas<'_>, place: impl Into<Place>, area: Rect, is_on_area: bool) {
    let place = place.into();
    let (fill, opacity) = if is_on_area { (Paint::Panel, 0.33) } else { (Paint::Bed, 0.55) };
    let shape = Shape::rect(area, radius::SHELF, fill).faded(opacity);
    canvas.add(format!("band {place}"), Layer::Ground, place.node(), vec![shape]);
    canvas.bands.push(Anchor { place, area });
}

/// A tinted area with one thin outline.
pub(crate) fn area(area: Rect, membership: Membership) -> Shape {
    let (fill, edge) = match membership {
        Membership::InSync => (Paint::OkBed, Paint::Ok),
        Membership::Controllers => (Paint::HeartBed, Paint::Heart),
        Membership::Group => (Paint::ConsumerBed, Paint::Consumer),
        Membership::Location => (Paint::BrokerBed, Paint::Faint),
        Membership::Failed => (Paint::BadBed, Paint::Bad),
    };
    let corner = (area.w / 24.0).clamp(radius::SHELF + 1.0, MAX_AREA_RADIUS);
    Shape::rect(area, corner.min(area.h.min(area.w) / 4.0), fill).edged(edge, 1.25)
}

/// A glow around the figures of a place, and on its band, or else behind its anchors.
pub(crate) fn glow_of(canvas: &Canvas<'_>, place: Place, tone: Paint) -> Vec<Shape> {
    let areas = |anchors: &[Anchor]| -> Vec<Rect> {
        anchors.iter().filter(|anchor| anchor.place == place).map(|anchor| anchor.area).collect()
    };
    let squares = areas(&canvas.figures);
    let bands = areas(&canvas.bands);
    if squares.is_empty() && bands.is_empty() {
        // Text may be written directly on it.
        return areas(&canvas.anchors)
            .into_iter()
            .flat_map(|area| glow(area, radius::SHELF, REACH, tone))
            .map(|shape| Shape { opacity: shape.opacity * 0.7, ..shape })
            .collect();
    }
    let lights = bands.into_iter().flat_map(|area| spotlight(area, tone));
    lights.chain(squares.into_iter().flat_map(|square| figure_glow(square, place, tone))).collect()
}

/// A light on all that belongs to a process, such as its name and its log. It first clears the ground, like a glow.
fn spotlight(area: Rect, tone: Paint) -> [Shape; 2] {
    let (tone, opacity) =
        if tone == Paint::Lead { (Paint::Gold, 2.5 * SPOTLIGHT) } else { (tone, SPOTLIGHT) };
    [(Paint::Panel, 0.9), (tone, opacity)]
        .map(|(fill, opacity)| Shape::rect(area, radius::SHELF, fill).faded(opacity))
}

/// The glow of the figure in this square. It first clears the ground, because red on green would look brown.
pub(crate) fn figure_glow(square: Rect, place: Place, tone: Paint) -> impl Iterator<Item = Shape> {
    let is_server = !matches!(place, Place::ControllerRole(_))
        && place.node().is_some_and(|node| node.kind() == NodeKind::Broker);
    let layers = |tone| glow(square, square.w * if is_server { 0.3 } else { 0.5 }, REACH, tone);
    let stronger = layers(tone).map(|shape| Shape { opacity: shape.opacity * 1.5, ..shape });
    layers(Paint::Panel).last().map(|shape| shape.faded(0.7)).into_iter().chain(stronger)
}

/// A glow that fades out over `reach`, behind something with this corner radius.
pub(crate) fn glow(area: Rect, corner: f64, reach: f64, tone: Paint) -> impl Iterator<Item = Shape> {
    let tone = if tone == Paint::Lead { Paint::Gold } else { tone };
    let opacity = if tone == Paint::Gold { 2.0 * GLOW_OPACITY } else { GLOW_OPACITY };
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
