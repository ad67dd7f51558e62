//! The head of a voter's row. It has the voter's status and slot if the ring has no room for them.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::{cut_figure, slot_width};
use crate::parts::facts::{self, Fact};
use crate::parts::figure::Figure;
use crate::parts::ring::Member;
use crate::parts::slots::Align;
use crate::parts::{ground, sites};
use crate::picture::layout::{Fonts, line_height, space};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::view::Health;
use kraftscope_words::Sign;
use std::ops::Range;

/// The heights of a shelf.
const SHELF: Range<f64> = 25.0..60.0;
const FIGURE: f64 = 32.0;
const SMALL_FIGURE: f64 = 22.0;
/// The width of a name beside a shelf, in small font sizes.
const NAME_EMS: f64 = 6.9;
/// Below this width, a row has no room for a name beside its shelf.
const NAMED_FROM: f64 = 500.0;

/// The least and the greatest height of a row. Unless the ring `has_slots`, its head is a line above its shelf.
pub(super) fn heights(fonts: Fonts, has_slots: bool, has_log: bool) -> Range<f64> {
    let head = fonts.label_height(1);
    match (has_slots, has_log) {
        (true, _) => 2.0 * line_height(fonts.small)..SHELF.end + space::NORMAL,
        (false, true) => head + SHELF.start..head + SHELF.end,
        (false, false) => head + space::HAIR..head + space::LOOSE,
    }
}

/// Draws all but the records, and returns the shelf.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    member: &Member<'_>,
    row: Rect,
    has_slots: bool,
) -> Rect {
    let id = member.id;
    let mut shelf = row;
    let has_log = scene.shows(Sign::MetadataLog);
    canvas.target(Hit::Node(id), row, String::new());
    ground::band(canvas, id, row, false);
    shelf.cut_left(space::TIGHT);
    let square = cut_figure(&mut shelf, if canvas.narrow || row.h < FIGURE { SMALL_FIGURE } else { FIGURE });
    let figure = Figure::of(scene, id, member.health).ranked(member.rank);
    canvas.add(format!("row {id}"), Layer::Front, Some(id), figure.shapes(square, canvas.fonts.small));
    canvas.omit();
    if has_slots {
        shelf = shelf.inset(0.0, space::HAIR);
        draw_name(scene, canvas, member, &mut shelf);
    } else {
        let line = if has_log { shelf.cut_top(canvas.fonts.label_height(1)) } else { shelf };
        draw_line(scene, canvas, member, line);
    }
    if has_log {
        canvas.add(format!("shelf {id}"), Layer::Body, Some(id), vec![ground::shelf(shelf, member.health)]);
    }
    shelf
}

const fn ink(member: &Member<'_>) -> Paint {
    if matches!(member.health, Health::Up) { Paint::Ink } else { Paint::Quiet }
}

/// The name above the site or the epoch, at the start of `area`.
fn draw_name(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, member: &Member<'_>, area: &mut Rect) {
    if area.w < NAMED_FROM && scene.view.sites.is_empty() {
        return;
    }
    let id = member.id;
    let size = canvas.fonts.small;
    let head = area.cut_left(NAME_EMS * size);
    let has_second = !member.epoch.is_empty() || scene.view.site_of(id).is_some();
    let mut lines =
        Rect::around(head.middle(), head.w, f64::from(1 + u8::from(has_second)) * line_height(size));
    let name = Shape::text(lines.cut_top(line_height(size)).at(0.0, 0.5), canvas.name(id), size, ink(member));
    let mut shapes = vec![name.bold()];
    if scene.view.site_of(id).is_some() {
        sites::tag(canvas, scene.view, id, &mut lines);
    } else {
        shapes.push(Shape::text(lines.at(0.0, 0.5), &member.epoch, size, Paint::Quiet));
    }
    canvas.add(format!("head {id}"), Layer::Front, Some(id), shapes);
    canvas.omit();
}

/// The name, the epoch, the status and the timer. The figure has the number, so the name gives way to the slot.
fn draw_line(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, member: &Member<'_>, mut line: Rect) {
    let id = member.id;
    let fonts = canvas.fonts;
    let name = canvas.name(id);
    let epoch_width = bold_width_of(&member.epoch, fonts.small) + space::NORMAL;
    let mut shapes = Vec::new();
    let has_name =
        line.w - slot_width(fonts) >= (NAME_EMS + 4.0) * fonts.small && scene.view.sites.is_empty();
    if has_name {
        let start = line.cut_left(bold_width_of(&name, fonts.small) + space::NORMAL).at(0.0, 0.5);
        shapes.push(Shape::text(start, name, fonts.small, ink(member)).bold());
    }
    shapes.push(Shape::text(
        line.cut_left(epoch_width).at(0.0, 0.5),
        &member.epoch,
        fonts.small,
        Paint::Quiet,
    ));
    canvas.add(format!("head {id}"), Layer::Front, Some(id), shapes);
    canvas.attribute(id);
    let mut spare = Rect { w: (line.w - slot_width(fonts) - space::TIGHT).max(0.0), ..line };
    // A site's tag is at the end of the spare width, and the slot has the rest of the line.
    let end = spare.right();
    let site = sites::tag_or_fact(canvas, scene.view, id, &mut spare);
    let slot = Rect { x: end, w: line.right() - end, ..line }.inset(space::HAIR, 0.0);
    let details = [member.timer(scene), scene.age(id), site];
    let all: Vec<Fact> = [member.status.clone()].into_iter().chain(details.into_iter().flatten()).collect();
    facts::add(canvas, id.into(), slot, facts::in_line(&all, slot, fonts.small));
    canvas.reserve_slot(id, slot, Align::Left);
}
