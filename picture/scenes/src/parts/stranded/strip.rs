//! The wire of a scene that does not draw the followers. It is in the footer, and names both of its ends.

use super::{add_token, trail};
use crate::geometry::{Curve, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::token;
use crate::parts::tracks::SIGN;
use crate::picture::icons::RECORD;
use crate::picture::layout::space;
use crate::picture::{Paint, Shape};
use crate::script::Token;
use crate::text::bold_width_of;
use kraftscope_core::sort::Order;
use kraftscope_core::view::FlightView;
use kraftscope_words::caption::distinct;

/// The most copies that are drawn, and the length of wire that each one gets.
const MAX_COPIES: usize = 4;
const PITCH: f64 = SIGN + space::NORMAL;

/// Draws the copies of the first sender on the footer's first line, which it takes away from the labels.
pub(super) fn draw(canvas: &mut Canvas<'_>, mut copies: Vec<&FlightView>) {
    let Some(sender) = copies.first().map(|flight| flight.from) else { return };
    copies.retain(|flight| flight.from == sender);
    copies.truncate(MAX_COPIES);
    let size = canvas.fonts.small;
    let from = canvas.name(sender);
    let mut receivers = distinct(copies.iter().map(|flight| flight.to));
    receivers.order();
    let to = canvas.stage.words.list(&receivers);
    let [from_width, to_width] = [&from, &to].map(|name| bold_width_of(name, size) + space::NORMAL);
    let line = canvas.footer.cut_top(canvas.fonts.label_height(1) + space::HAIR);
    let width = from_width + (copies.len() + 2) as f64 * PITCH + to_width;
    let mut wire = Rect::around(line.middle(), width.min(line.w), line.h);
    let mut shapes = vec![
        Shape::text(wire.cut_left(from_width).at(0.0, 0.5), from, size, Paint::Quiet).bold(),
        Shape::text(wire.cut_right(to_width).at(1.0, 0.5), to, size, Paint::Blue).bold().aligned(1.0),
    ];
    let path = Curve::line(wire.at(0.0, 0.5), wire.at(1.0, 0.5));
    shapes.extend(trail(path, Paint::Blue));
    canvas.add_to_footer("copies in flight", shapes);
    let places = Rect::around(wire.middle(), copies.len() as f64 * PITCH, SIGN).columns(copies.len(), 0.0);
    for (flight, area) in copies.into_iter().zip(places) {
        let token = token::sign(canvas, Token::Icon(RECORD), Paint::Blue);
        add_token(canvas, flight, area, token);
    }
}
