//! The signs that messages carry.

use crate::canvas::Canvas;
use crate::geometry::{Point, Rect};
use crate::icons::{CROSS, TICK};
use crate::layout::{radius, space, stroke};
use crate::picture::{Paint, Shape};
use crate::script::Badge;
use crate::text::bold_width_of;
use crate::tracks::SIGN;

/// The scales of an arrowhead, of an icon that fills a track, and of one inside a sign.
pub(crate) const ARROWHEAD: f64 = 0.8;
pub(crate) const ICON: f64 = 0.85;
const SIGN_ICON: f64 = 0.6;

/// A sign around the origin.
pub(crate) fn badge(canvas: &Canvas<'_>, badge: Badge, tone: Paint) -> Vec<Shape> {
    let centre = Point::default();
    let content = match badge {
        Badge::None => return Vec::new(),
        Badge::Icon(icon) => return vec![Shape::icon(icon, centre, ICON, tone)],
        Badge::Yes => Shape::icon(TICK, centre, SIGN_ICON, Paint::Panel),
        Badge::No => Shape::icon(CROSS, centre, SIGN_ICON, Paint::Panel),
        Badge::Number(number) => {
            Shape::text(centre, number.to_string(), canvas.fonts.small, Paint::Panel).bold().centred()
        }
    };
    let (width, corner) = match badge {
        Badge::Number(number) => {
            (SIGN.max(bold_width_of(&number.to_string(), canvas.fonts.small) + space::TIGHT), SIGN / 4.0)
        }
        _ => (SIGN, SIGN / 2.0),
    };
    vec![Shape::rect(Rect::around(centre, width, SIGN), corner, tone), content]
}

/// An edge sets a travelling record apart from those that it passes.
pub(crate) fn outlined(mut shapes: Vec<Shape>, area: Rect, tone: Paint) -> Vec<Shape> {
    shapes.push(Shape::rect(area, radius::RECORD, Paint::None).edged(tone, stroke::THIN));
    shapes
}
