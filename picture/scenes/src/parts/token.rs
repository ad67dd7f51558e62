//! The tokens that travel along wires.

use crate::geometry::{Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::figure::{self, Rank};
use crate::parts::tracks::SIGN;
use crate::parts::{self, Look, tier};
use crate::picture::icons::{CROSS, CROWN, ENVELOPE, QUESTION, RECORD, TICK};
use crate::picture::layout::{space, stroke};
use crate::picture::{Paint, Shape};
use crate::script::{Load, Token};
use crate::text::bold_width_of;
use kraftscope_core::view::Health;

/// The scales of an arrowhead, of an icon that fills a track, and of one inside a sign.
pub(crate) const ARROWHEAD: f64 = 0.8;
pub(crate) const ICON: f64 = 0.85;
const SIGN_ICON: f64 = 0.6;
/// How much of the lower record in a pile can be seen.
const PILE: f64 = 4.0;

/// A sign around the origin.
pub(crate) fn sign(canvas: &Canvas<'_>, token: Token, tone: Paint) -> Vec<Shape> {
    let centre = Point::default();
    let content = match token {
        Token::Load(_) => return vec![Shape::icon(RECORD, centre, ICON, tone)],
        Token::Plain => Shape::icon(ENVELOPE, centre, SIGN_ICON, Paint::Panel),
        Token::Question => Shape::icon(QUESTION, centre, SIGN_ICON, Paint::Panel),
        Token::Icon(CROWN) if tone == Paint::Lead => {
            return vec![figure::crown(
                Rect::around(centre, SIGN, SIGN - space::HAIR),
                Rank::Leader,
                Health::Up,
            )];
        }
        Token::Icon(icon) => return vec![Shape::icon(icon, centre, ICON, tone)],
        Token::Yes => Shape::icon(TICK, centre, SIGN_ICON, Paint::Panel),
        Token::No => Shape::icon(CROSS, centre, SIGN_ICON, Paint::Panel),
        Token::Number(number) => {
            Shape::text(centre, number.to_string(), canvas.fonts.small, Paint::Panel).bold().centred()
        }
    };
    let (width, corner) = match token {
        Token::Number(number) => {
            (SIGN.max(bold_width_of(&number.to_string(), canvas.fonts.small) + space::TIGHT), SIGN / 4.0)
        }
        _ => (SIGN, SIGN / 2.0),
    };
    vec![Shape::rect(Rect::around(centre, width, SIGN), corner, tone), content]
}

/// The data of a message, in this area around the origin.
pub(crate) fn load(canvas: &Canvas<'_>, load: Load, mut area: Rect, tone: Paint) -> Vec<Shape> {
    let mut shapes = Vec::new();
    if let Load::Record { count: 2.., .. } = load {
        let below = Rect { h: area.h - PILE, ..area };
        shapes.push(parts::record_box(below, Paint::Panel).edged(tone, stroke::THIN));
        area.cut_top(PILE);
    }
    shapes.extend(match load {
        _ if let Some(own) = canvas.tracks.load(canvas, &load, area, tone) => own,
        Load::Record { cell, is_committed, .. } => {
            let look = Look { committed: is_committed, ..Look::default() };
            outlined(parts::record(canvas, area, &cell, look), area, tone)
        }
        Load::Segment(records) => tier::parcel(canvas, records, area),
        Load::Partition(_) => sign(canvas, Token::Plain, tone),
    });
    // A name that is wider than its token would run over the wire.
    shapes.retain(|shape| shape.text_area().is_none_or(|text| text.w <= area.w));
    shapes
}

/// An edge sets a travelling record apart from those that are stored.
pub(crate) fn outlined(mut shapes: Vec<Shape>, area: Rect, tone: Paint) -> Vec<Shape> {
    shapes.push(parts::record_box(area, Paint::None).edged(tone, stroke::THIN));
    shapes
}
