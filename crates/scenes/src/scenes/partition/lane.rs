//! One lane: its parts in each of three forms, and its head.
//!
//! ```text
//! Stacked                Flat                        Headed
//! name    ▢ ▢ ▢ ▢        name    slot  ▢ ▢ ▢ ▢       name status   slot
//! status                 status                      ▢ ▢ ▢ ▢ ▢ ▢
//! slot
//! ```
//!
//! Nothing is right of the records, where they arrive and leave.

use super::confirmations;
use super::density::Density;
use super::ports::Port;
use super::records::{SQUEEZED_PITCH, Window};
use super::shows_election;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::slots::Align;
use crate::parts::{card, sites};
use crate::picture::layout::{Fonts, Viewport, line_height, space};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::text::{bold_width_of, fit_partition, width_of};
use kraftscope_core::id::Offset;

/// The width of a flat lane without its records.
const FLAT_OVERHEAD: f64 = 351.0;
/// From this width, the head has room for the word for an election timer.
const TIMER_FROM: f64 = 740.0;
/// From this width, the longest log of a drawing fits there. Below it, only this many of its records are sure to.
const DRAWN_FLAT_FROM: f64 = 930.0;
const MAX_FLAT_RECORDS: u64 = 10;
const HEAD_WIDTH: f64 = 172.0;
/// What the tag of a site adds to the head.
const SITE_WIDTH: f64 = 32.0;
/// What the word for an election timer adds to it.
const TIMER_WIDTH: f64 = 48.0;
const SLOT_WIDTH: f64 = 164.0;
/// The part of a header line that the slot leaves to the name and the status, if the line is long enough.
const TITLE_WIDTH: f64 = 200.0;
/// The least part of it in which there is a session ring too.
const RINGED_TITLE_WIDTH: f64 = 116.0;
/// The heights beyond which a lane without gauges does not grow.
const MAX_HEIGHT: f64 = 106.0;
const MAX_NARROW_HEIGHT: f64 = 80.0;
/// The least height of a wide lane with its head above its records.
const MIN_HEADED_HEIGHT: f64 = 50.0;
/// The space left of the records of a wide, headed lane. The ruler has its name there.
const INDENT: f64 = 64.0;
const MAX_RECORD_HEIGHT: f64 = 66.0;
const USUAL_RECORD_HEIGHT: f64 = 44.0;
const MIN_RECORD_HEIGHT: f64 = 22.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LaneForm {
    Flat,
    Stacked,
    Headed,
}

/// What all lanes of a scene have in common.
#[derive(Clone, Copy, Debug)]
pub(super) struct LaneStyle {
    form: LaneForm,
    fonts: Fonts,
    is_narrow: bool,
    pub(super) height: f64,
    head_width: f64,
    /// The heights of the lines above and below the records.
    notes: f64,
    pub(super) tally: f64,
    gauges: f64,
}

/// The areas of a lane.
#[derive(Clone, Copy, Debug)]
pub(super) struct Lane {
    form: LaneForm,
    pub(super) body: Rect,
    /// The part of the head that no label covers.
    title: Rect,
    slot: Rect,
    /// The line above the records, for epochs and the last stable offset.
    pub(super) notes: Option<Rect>,
    pub(super) records: Rect,
    pub(super) gauges: Rect,
}

/// What the head of a lane shows.
pub(super) struct Head {
    pub(super) place: Place,
    pub(super) name: String,
    /// The width that is kept free after the name, for a crown or a tag.
    pub(super) badge_width: f64,
    /// The status, followed by details that the slot shows while it is empty.
    pub(super) facts: Vec<Fact>,
}

/// Where the parts of a head are.
pub(super) struct HeadAreas {
    pub(super) name: Rect,
    pub(super) badge: Rect,
}

impl LaneForm {
    fn for_width(scene: &Scene<'_, '_>, width: f64, density: Density) -> LaneForm {
        let site = if scene.view.sites.is_empty() { 0.0 } else { SITE_WIDTH };
        let flat_from = if has_long_drawn_log(scene) {
            DRAWN_FLAT_FROM
        } else {
            FLAT_OVERHEAD + site + f64::from(density.min_records) * SQUEEZED_PITCH
        };
        if scene.is_narrow() || scene.stage.subject.partition().is_none() {
            LaneForm::Headed
        } else if density.is_flat && width >= flat_from {
            LaneForm::Flat
        } else {
            LaneForm::Stacked
        }
    }
}

pub(super) fn has_long_drawn_log(scene: &Scene<'_, '_>) -> bool {
    let mut copies = scene.stage.subject.partitions(scene.framing).flat_map(|row| &row.copies);
    scene.is_drawn() && copies.any(|copy| copy.log.end.0 > MAX_FLAT_RECORDS)
}

/// The height of a name above a status.
fn title_height(fonts: Fonts) -> f64 {
    line_height(fonts.name) + line_height(fonts.small)
}

impl LaneStyle {
    /// The lowest lane of this width and density.
    pub(super) fn new(scene: &Scene<'_, '_>, width: f64, density: Density, gauges: f64) -> LaneStyle {
        let form = LaneForm::for_width(scene, width, density);
        let fonts = Viewport::of(scene.stage).fonts;
        // A tally reaches over the lane's edge, unless gauges are in the way.
        let tally = match form {
            LaneForm::Stacked if confirmations::are_taught(scene) && gauges > 0.0 => {
                confirmations::HEIGHT + space::TIGHT
            }
            LaneForm::Stacked if confirmations::are_taught(scene) => confirmations::HEIGHT - space::TIGHT,
            _ => 0.0,
        };
        let log_height = MIN_RECORD_HEIGHT + density.notes + tally + gauges + 2.0 * space::TIGHT;
        let head_height = line_height(fonts.name) + fonts.label_height(2) + 2.0 * space::HAIR;
        let height = match form {
            LaneForm::Flat => {
                density.lane_height.max(log_height).max(fonts.label_height(2) + 2.0 * space::HAIR)
            }
            LaneForm::Stacked => density.lane_height.max(log_height).max(head_height),
            LaneForm::Headed if scene.is_narrow() => density.lane_height + density.notes + gauges,
            LaneForm::Headed => density.lane_height.max(MIN_HEADED_HEIGHT) + density.notes + gauges,
        };
        let mut head_width = if scene.view.sites.is_empty() { HEAD_WIDTH } else { HEAD_WIDTH + SITE_WIDTH };
        if shows_election(scene) && width >= TIMER_FROM && !has_long_drawn_log(scene) {
            head_width += TIMER_WIDTH;
        }
        LaneStyle {
            form,
            fonts,
            is_narrow: scene.is_narrow(),
            height,
            head_width,
            notes: density.notes,
            tally,
            gauges,
        }
    }

    pub(super) fn stretch(&mut self, spare: f64) {
        let limit = if self.is_narrow { MAX_NARROW_HEIGHT } else { MAX_HEIGHT };
        self.height = (self.height + spare.floor()).min(limit + self.gauges);
    }

    /// Divides a lane. While it has no notes, its records take their line.
    pub(super) fn arrange(self, body: Rect, has_notes: bool) -> Lane {
        let fonts = self.fonts;
        let mut log = body.inset(space::HAIR, space::HAIR);
        let is_headed = self.form == LaneForm::Headed;
        let is_indented = is_headed && !self.is_narrow;
        if is_indented {
            log.cut_top(space::HAIR);
            log.cut_right(space::TIGHT);
        }
        let head = if is_headed { log.cut_top(fonts.label_height(1)) } else { log.cut_left(self.head_width) };
        let mut title = head;
        let slot = match self.form {
            LaneForm::Flat => log.cut_left(SLOT_WIDTH),
            LaneForm::Stacked => {
                let two_labels = 2.0 * fonts.label_height(1) + space::SNUG;
                let height =
                    (head.h - title_height(fonts) - space::NORMAL).clamp(fonts.label_height(2), two_labels);
                title.cut_bottom(height).inset(space::TIGHT, 0.0)
            }
            LaneForm::Headed => title.cut_right(card::slot_width(fonts).max(head.w - TITLE_WIDTH)),
        };
        title.cut_left(if self.is_narrow { space::TIGHT } else { space::NORMAL });
        log.cut_left(if self.is_narrow { space::SNUG } else { space::NORMAL });
        let mut gauges = log.cut_bottom(self.gauges);
        gauges.cut_bottom(space::HAIR);
        gauges.cut_right(space::TIGHT);

        if is_indented {
            log.cut_left(INDENT);
        }
        let notes_height = if has_notes { self.notes } else { 0.0 };
        log.cut_bottom(self.tally);
        // The records stay in the middle of their lane if there is room.
        log.cut_top((self.tally - notes_height).min(log.h - notes_height - USUAL_RECORD_HEIGHT).max(0.0));
        let available = log.h - notes_height;
        let max_padding = if self.tally > 0.0 {
            space::HAIR
        } else if is_headed {
            space::NORMAL
        } else {
            space::LOOSE
        };
        let padding = (available - MIN_RECORD_HEIGHT).clamp(space::HAIR, max_padding);
        let height = (available - padding).min(MAX_RECORD_HEIGHT);
        let mut records = Rect::around(log.middle(), log.w, height + notes_height);
        let notes = (notes_height > 0.0).then(|| records.cut_top(notes_height));
        Lane { form: self.form, body, title, slot, notes, records, gauges }
    }
}

impl Lane {
    /// Its port, for a log that ends at this offset.
    pub(super) fn port(&self, place: Place, window: Window, end: Offset) -> Port {
        let area = Rect { x: self.body.x, w: self.body.w, ..self.records };
        Port { place, area, open_end: Some(window.free_cell(end, self.records)) }
    }

    /// Takes the square of a ring from the head, unless the name needs the space.
    pub(super) fn cut_ring(&mut self, fonts: Fonts) -> Option<Rect> {
        if self.title.w < RINGED_TITLE_WIDTH {
            return None;
        }
        let has_two_lines = self.title.h >= title_height(fonts);
        let side = if has_two_lines { title_height(fonts) } else { line_height(fonts.name) };
        let ring = Rect::around(self.title.cut_left(side).middle(), side, side);
        self.title.cut_left(if has_two_lines { space::NORMAL } else { space::TIGHT });
        Some(ring)
    }

    /// Draws the name and the facts, and reserves the slot.
    pub(super) fn draw_head(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, head: Head) -> HeadAreas {
        let Head { place, mut facts, .. } = head;
        let fonts = canvas.fonts;
        let has_status_line = self.title.h >= title_height(fonts) && !facts.is_empty();
        let height = if has_status_line { title_height(fonts) } else { line_height(fonts.name) };
        let mut status_line = Rect::around(self.title.middle(), self.title.w, height);
        let mut name_line = status_line.cut_top(line_height(fonts.name));

        let size = if canvas.narrow { fonts.text } else { fonts.name };
        let text = fit_partition(&head.name, name_line.w, size);
        let name = name_line.cut_left(bold_width_of(&text, size) + space::TIGHT);
        let badge = name_line.cut_left(head.badge_width);
        name_line.cut_left(space::TIGHT);
        let shapes = vec![Shape::text(name.at(0.0, 0.5), text, size, Paint::Ink).bold()];
        canvas.add(format!("head {place}"), Layer::Front, place.node(), shapes);
        canvas.attribute(place);

        let mut texts = Vec::new();
        let mut tag_line = name_line;
        if has_status_line {
            let status = facts.remove(0);
            let text = status.wording(status_line.w, fonts.small);
            texts.push(
                Shape::text(status_line.at(0.0, 0.5), text, fonts.small, status.paint).fitted(status_line.w),
            );
            status_line.cut_left(width_of(text, fonts.small) + space::TIGHT);
            tag_line = status_line;
        }
        if let Place::Node(node) = place {
            facts.extend(sites::tag_or_fact(canvas, scene.view, node, &mut tag_line));
        }
        if self.form == LaneForm::Headed {
            // The facts follow the site's tag, which is at the end of the title.
            let start = if tag_line == name_line { name_line.x } else { self.slot.x + space::SNUG };
            let line = Rect { x: start, w: self.slot.right() - start, ..name_line };
            texts.extend(facts::in_line(&facts, line, fonts.small));
        } else {
            let pitch = line_height(fonts.small);
            let height = (facts.len() as f64 * pitch).min(self.slot.h);
            let mut area = Rect::around(self.slot.middle(), self.slot.w, height);
            if self.form == LaneForm::Stacked {
                area.cut_left(space::TIGHT);
                area.y = self.slot.y - 1.0;
            }
            texts.extend(facts::in_column(&facts, area, fonts.small, pitch));
        }
        facts::add(canvas, place, self.slot, texts);
        canvas.reserve_slot(
            place,
            self.slot,
            match self.form {
                LaneForm::Headed => Align::Right,
                LaneForm::Stacked if !facts.is_empty() => Align::BottomLeft,
                LaneForm::Stacked | LaneForm::Flat => Align::Left,
            },
        );
        HeadAreas { name, badge }
    }
}
