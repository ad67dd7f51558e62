//! A card whose words are centred below its figure, or end next to it, so that a wire can reach the figure.

use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::{Areas, Card};
use crate::parts::facts;
use crate::parts::sites;
use crate::parts::slots::Align;
use crate::picture::layout::{Fonts, line_height, space};
use crate::text::bold_width_of;

/// The diameter of a disc above its words.
const DISC: f64 = 64.0;

/// The height of a card with its disc above its name, this many lines of facts and a slot.
pub(crate) fn height(fonts: Fonts, lines: usize) -> f64 {
    DISC + space::SNUG + line_height(fonts.name) + fonts.label_height(lines + 2) + space::HAIR
}

/// The areas of such a card.
pub(crate) fn areas(fonts: Fonts, mut body: Rect) -> Areas {
    let figure = Rect::around(body.cut_top(DISC + space::SNUG).cut_top(DISC).middle(), DISC, DISC);
    let title = body.cut_top(line_height(fonts.name));
    Areas { figure, title, facts: body, slot: { body }.cut_bottom(fonts.label_height(2)) }
}

/// Draws a card with its words centred, or else aligned to the right. Facts that share one line start at its right end,
/// so that the lasting ones stay in place.
pub(crate) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    card: Card,
    body: Rect,
    mut areas: Areas,
    align: Align,
) {
    let Some(node) = card.place.node() else { return };
    let share = if align == Align::Right { 1.0 } else { 0.5 };
    let spare = (areas.title.w - title_width(scene, canvas, &card)).max(0.0);
    areas.title.cut_left(spare * share);
    areas.title.cut_right(spare * (1.0 - share));

    let mut facts = card.all_facts(scene, canvas);
    facts.extend(sites::fact(canvas, scene.view, node));
    let Areas { facts: lines, slot, .. } = areas;
    card.draw_in(scene, canvas, body, Areas { facts: Rect::default(), ..areas });
    canvas.align_last_slot(align);

    let size = canvas.fonts.small;
    let pitch = line_height(size) + space::HAIR;
    let texts = if lines.h < 2.0 * pitch {
        facts::in_line(&facts, lines, size)
    } else {
        facts::in_column(&facts, lines, size, pitch)
    };
    let aligned = texts.into_iter().filter_map(|text| {
        let area = text.text_area()?;
        let x = lines.x + (lines.right() - area.right()) * share;
        Some(text.moved_to(Point::new(x, area.middle().y)))
    });
    facts::add(canvas, node.into(), slot, aligned.collect());
}

/// The width of a card's name and of its button *Send*, if it has one.
pub(crate) fn title_width(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, card: &Card) -> f64 {
    bold_width_of(&card.title, canvas.fonts.name) + card.button_width(scene, canvas) + space::HAIR
}

impl Canvas<'_> {
    /// Changes where the labels are in the slot that was reserved last.
    pub(crate) fn align_last_slot(&mut self, align: Align) {
        if let Some(slot) = self.slots.last_mut() {
            slot.align = align;
        }
    }
}
