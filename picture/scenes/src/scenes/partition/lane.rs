//! One lane: its parts in each of three forms, and its head.
//!
//! ```text
//! Stacked                  Flat                         Headed
//! ♡ ■ name   [▢ ▢ ▢ ▢]     ♡ ■ name  slot [▢ ▢ ▢ ▢]       name status   slot
//!     status                   status                   ■ [▢ ▢ ▢ ▢ ▢ ▢]
//! slot        tally
//! ```
//!
//! Nothing is right of the records, where they arrive and leave.

use super::confirmations;
use super::density::Density;
use super::ports::Port;
use super::records::{self, SQUEEZED_PITCH};
use super::shows_election;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::facts::{self, Fact};
use crate::parts::slots::Align;
use crate::parts::strip::Strip;
use crate::parts::{card, figure, sites};
use crate::picture::layout::{Fonts, Viewport, line_height, space};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::text::{bold_width_of, fit_partition, width_of};
use kraftscope_core::id::Offset;
use kraftscope_words::Sign;

/// From this width, the head has room for the word for an election timer.
const TIMER_FROM: f64 = 740.0;
/// From this width, the longest log of a drawing fits there. Below it, only this many of its records are sure to.
const DRAWN_FLAT_FROM: f64 = 930.0;
const MAX_FLAT_RECORDS: u64 = 10;
/// The width of the name and the status.
const NAME_WIDTH: f64 = 120.0;
/// The greatest sizes of the figure: usually, in a lane that is short of width, and on a phone.
const FIGURE: f64 = 56.0;
const SLIM_FIGURE: f64 = 44.0;
const SMALL_FIGURE: f64 = 30.0;
const SLIM_BELOW: f64 = 700.0;
/// The diameters of a session ring, and of an election timer with its epoch.
const SESSION_RING: f64 = 28.0;
const SMALL_RING: f64 = 20.0;
const TIMER_RING: f64 = 38.0;
/// What the tag of a site adds to the head.
const SITE_WIDTH: f64 = 32.0;
/// What the word for an election timer adds to it.
const TIMER_WIDTH: f64 = 48.0;
/// A wider slot would leave a projector of 1024 x 768 no room for flat lanes.
const SLOT_WIDTH: f64 = 156.0;
/// The part of a header line that the slot leaves to the name and the status, if the line is long enough.
const TITLE_WIDTH: f64 = 200.0;
/// The least part of it in which there is a session ring too.
const RINGED_TITLE_WIDTH: f64 = 100.0;
/// The heights beyond which a lane without gauges does not grow.
const MAX_HEIGHT: f64 = 132.0;
const MAX_NARROW_HEIGHT: f64 = 80.0;
const ROOMY_FROM: f64 = 92.0;
/// From this height, a stacked lane has two lines below its head.
const TALL_FROM: f64 = 122.0;
/// The least height of a wide lane with its head above its records.
const MIN_HEADED_HEIGHT: f64 = 50.0;
const MAX_RECORD_HEIGHT: f64 = 62.0;
/// The same in the Logs scene, which has little else.
const MAX_LONE_RECORD_HEIGHT: f64 = 80.0;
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
    /// The gap above a lane, into which a crown can rise.
    gap: f64,
    /// The widths of the parts of a head that is beside its records.
    ring: f64,
    figure: f64,
    name: f64,
    /// The heights of the lines above and below the records.
    notes: f64,
    pub(super) tally: f64,
    gauges: f64,
}

/// The areas of a lane.
#[derive(Clone, Copy, Debug)]
pub(super) struct LaneAreas {
    form: LaneForm,
    pub(super) body: Rect,
    /// The squares of the figure, and of the ring beside it if there is one.
    pub(super) figure: Rect,
    ring: Option<Rect>,
    /// The part of the head that no label covers.
    title: Rect,
    slot: Rect,
    pub(super) ruler: Rect,
    pub(super) shelf: Rect,
    /// The line above the records, for epochs and the last stable offset.
    pub(super) notes: Option<Rect>,
    pub(super) records: Rect,
    pub(super) gauges: Rect,
}

/// What the head of a lane shows.
pub(super) struct Head {
    pub(super) place: Place,
    pub(super) name: String,
    /// The width that is kept free after the name, for a tag.
    pub(super) badge_width: f64,
    /// The status, followed by details that the slot shows while it is empty.
    pub(super) facts: Vec<Fact>,
    /// How far to the right the details below a stacked head may reach.
    pub(super) limit: f64,
    /// Where they go instead, because a label needs their usual place.
    pub(super) refuge: Option<Rect>,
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
            let head = ring_width(scene, LaneForm::Flat)
                + SMALL_FIGURE
                + NAME_WIDTH
                + site
                + SLOT_WIDTH
                + space::LOOSE;
            head + f64::from(density.min_records) * SQUEEZED_PITCH
        };
        if scene.is_narrow() || scene.partition.is_none() {
            LaneForm::Headed
        } else if density.is_flat && width >= flat_from {
            LaneForm::Flat
        } else {
            LaneForm::Stacked
        }
    }
}

/// The width that a lane has for a ring left of its figure.
fn ring_width(scene: &Scene<'_, '_>, form: LaneForm) -> f64 {
    if form == LaneForm::Headed {
        0.0
    } else if shows_election(scene) {
        TIMER_RING + space::TIGHT
    } else if scene.shows(Sign::Sessions) && form == LaneForm::Flat {
        SMALL_RING + space::TIGHT
    } else if scene.shows(Sign::Sessions) {
        SESSION_RING + space::TIGHT
    } else {
        0.0
    }
}

pub(super) fn has_long_drawn_log(scene: &Scene<'_, '_>) -> bool {
    let mut copies = scene.stage.subject.partitions(scene.framing).flat_map(|row| &row.copies);
    scene.is_drawn && copies.any(|copy| copy.log.end.0 > MAX_FLAT_RECORDS)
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
        let has_tally = form == LaneForm::Stacked && confirmations::are_taught(scene);
        let tally = if has_tally { confirmations::HEIGHT + 1.0 } else { 0.0 };
        let shelf = MIN_RECORD_HEIGHT + density.notes + space::TIGHT;
        let height = match form {
            LaneForm::Flat => {
                density.lane_height.max(shelf + gauges).max(fonts.label_height(2) + space::HAIR)
            }
            LaneForm::Stacked => {
                let below = (fonts.label_height(1) - 1.0).max(tally + gauges);
                density.lane_height.max(shelf.max(title_height(fonts)) + below)
            }
            LaneForm::Headed if scene.is_narrow() => density.lane_height + density.notes + gauges,
            LaneForm::Headed => density.lane_height.max(MIN_HEADED_HEIGHT) + density.notes + gauges,
        };
        let mut name = if scene.view.sites.is_empty() { NAME_WIDTH } else { NAME_WIDTH + SITE_WIDTH };
        if shows_election(scene) && width >= TIMER_FROM && !has_long_drawn_log(scene) {
            name += TIMER_WIDTH;
        }
        let figure = match form {
            LaneForm::Headed if scene.is_narrow() && !scene.shows(Sign::Brokers) => 0.0,
            _ if scene.is_narrow() || has_long_drawn_log(scene) => SMALL_FIGURE,
            LaneForm::Flat => SMALL_FIGURE,
            LaneForm::Stacked if width < SLIM_BELOW => SLIM_FIGURE,
            LaneForm::Stacked | LaneForm::Headed => FIGURE,
        };
        LaneStyle {
            form,
            fonts,
            is_narrow: scene.is_narrow(),
            height,
            gap: density.gap,
            ring: ring_width(scene, form),
            figure,
            name,
            notes: density.notes,
            tally,
            gauges,
        }
    }

    /// How far from the left of a lane its figure ends.
    pub(super) fn figure_end(self) -> f64 {
        self.ring + self.figure + space::TIGHT
    }

    pub(super) fn stretch(&mut self, spare: f64) {
        let limit = if self.is_narrow { MAX_NARROW_HEIGHT } else { MAX_HEIGHT };
        self.height = (self.height + spare.floor()).min(limit + self.gauges);
    }

    /// Divides a lane, which may have a ruler of its own. While it has no notes, its records take their line.
    pub(super) fn arrange(self, body: Rect, ruler: f64, has_notes: bool) -> LaneAreas {
        let fonts = self.fonts;
        let mut rest = body;
        let lines = if body.h - self.gauges >= TALL_FROM { 2 } else { 1 };
        let below = rest.cut_bottom(match self.form {
            LaneForm::Stacked => (fonts.label_height(lines) - 1.0).max(self.tally + self.gauges),
            LaneForm::Flat | LaneForm::Headed => self.gauges,
        });
        let ring = rest.cut_left(self.ring);
        let column = rest.cut_left(self.figure);
        rest.cut_left(if self.is_narrow || self.form == LaneForm::Flat {
            space::TIGHT
        } else {
            space::NORMAL
        });
        let mut title = if self.form == LaneForm::Headed {
            rest.cut_top(fonts.label_height(1))
        } else {
            rest.cut_left(self.name)
        };
        if self.is_narrow {
            // A record on the shared track overlaps the right edge of the lane.
            title.x -= space::HAIR;
        }
        let slot = match self.form {
            LaneForm::Flat => rest.cut_left(SLOT_WIDTH),
            // Gauges leave it only the width of the head, but a second line.
            LaneForm::Stacked if self.gauges > 0.0 => Rect { w: rest.x - below.x, h: below.h + 1.0, ..below },
            LaneForm::Stacked => Rect { w: card::slot_width(fonts), h: below.h + 1.0, ..below },
            LaneForm::Headed => title.cut_right(card::slot_width(fonts).max(title.w - TITLE_WIDTH)),
        };
        let ruler = rest.cut_top(ruler);
        // The band shows above the shelf.
        rest.cut_top(if self.form == LaneForm::Stacked && body.h >= ROOMY_FROM { space::TIGHT } else { 0.0 });
        let (shelf, notes, records) = self.shelve(rest, has_notes);
        let middle = if notes.is_some() && shelf.h < SLIM_FIGURE + self.notes { shelf } else { records };
        let figure = if self.form == LaneForm::Headed && !self.is_narrow {
            let size = self.figure.min(shelf.h);
            Rect::around(Point::new(column.right() - size / 2.0, shelf.middle().y), size, size)
        } else {
            self.fit_figure(column, middle.middle().y)
        };
        let side = self.ring - space::TIGHT;
        let ring = (side > 0.0)
            .then(|| Rect::around(Point::new(ring.x + side / 2.0, figure.middle().y), side, side));
        let gauges = Rect {
            x: records.x,
            y: body.bottom() - self.gauges + space::HAIR,
            w: records.w,
            h: self.gauges - space::HAIR,
        };
        if self.form != LaneForm::Headed {
            let y = (figure.middle().y - title_height(fonts) / 2.0).min(title.bottom() - title_height(fonts));
            title = Rect { y, h: title_height(fonts), ..title };
        }
        LaneAreas { form: self.form, body, figure, ring, title, slot, ruler, shelf, notes, records, gauges }
    }

    /// A shelf in this area, and on it the line of notes and the records.
    fn shelve(self, area: Rect, has_notes: bool) -> (Rect, Option<Rect>, Rect) {
        let notes = if has_notes { self.notes } else { 0.0 };
        let available = area.h - notes;
        let padding = ((available - MIN_RECORD_HEIGHT) / 5.0).floor().clamp(1.0, space::NORMAL);
        let limit = if self.form == LaneForm::Headed { MAX_LONE_RECORD_HEIGHT } else { MAX_RECORD_HEIGHT };
        let height = (available - 2.0 * padding).min(limit);
        let shelf = Rect { h: height + notes + 2.0 * padding, ..area };
        // A tally hangs from the bottom of a stacked lane's shelf, and a header rests on top of any other.
        let shelf =
            if self.form == LaneForm::Headed { shelf } else { Rect { y: area.bottom() - shelf.h, ..shelf } };
        let mut records = shelf.inset(0.0, padding);
        records.cut_left(if self.is_narrow || self.form == LaneForm::Flat {
            space::NORMAL
        } else {
            space::NORMAL + space::HAIR
        });
        let notes = (notes > 0.0).then(|| records.cut_top(notes));
        (shelf, notes, records)
    }

    /// The square of a figure in this column, as near to the height `y` as its crown allows.
    fn fit_figure(self, mut column: Rect, y: f64) -> Rect {
        column.cut_top(-self.gap);
        column.cut_bottom(if self.form == LaneForm::Stacked { space::HAIR } else { 0.0 });
        let fitted = figure::below_crown(column);
        let highest = column.y + fitted.h * figure::CROWN_RISE;
        Rect { y: (y - fitted.h / 2.0).min(column.bottom() - fitted.h).max(highest), ..fitted }
    }
}

impl LaneAreas {
    /// Its port, for a log that ends at this offset.
    pub(super) fn port(&self, place: Place, strip: Strip, end: Offset) -> Port {
        let area = Rect { x: self.body.x, w: self.body.w, ..self.records };
        let left = Point::new(area.x, self.figure.middle().y);
        Port { place, area, left, open_end: Some(records::free_cell(strip, end, self.records)) }
    }

    /// The square of its ring. A header gives it up if the name needs the space.
    pub(super) fn cut_ring(&mut self, fonts: Fonts) -> Option<Rect> {
        if self.form != LaneForm::Headed || self.title.w < RINGED_TITLE_WIDTH {
            return self.ring;
        }
        let side = line_height(fonts.name);
        let ring = Rect::around(self.title.cut_left(side).middle(), side, side);
        self.title.cut_left(space::TIGHT);
        Some(ring)
    }

    /// The area of its band.
    pub(super) fn band(&self) -> Rect {
        self.body.inset(-space::HAIR, 0.0)
    }

    /// The wider part of the line below its shelf: up to `limit`, or from `resumes` to the end.
    pub(super) fn refuge(&self, limit: f64, resumes: f64) -> Option<Rect> {
        let line = self.line_below()?.inset(0.0, space::HAIR);
        let [before, after] =
            [(self.slot_end(), limit), (resumes.max(self.slot_end()), line.right())].map(|(start, end)| {
                Rect { x: start + space::NORMAL, w: end - start - 2.0 * space::NORMAL, ..line }
            });
        Some(if before.w >= after.w { before } else { after })
    }

    pub(super) fn slot_end(&self) -> f64 {
        self.slot.right()
    }

    /// The line below its shelf, if it has one without gauges.
    pub(super) fn line_below(&self) -> Option<Rect> {
        let line = Rect { y: self.shelf.bottom() + 1.0, h: confirmations::HEIGHT, ..self.records };
        (self.form == LaneForm::Stacked && self.gauges.h <= 0.0).then_some(line)
    }

    /// Draws the name and the facts, and reserves the slot.
    pub(super) fn draw_head(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, head: Head) -> HeadAreas {
        let Head { place, mut facts, limit, refuge, .. } = head;
        let fonts = canvas.fonts;
        let has_status_line = self.title.h >= title_height(fonts) && !facts.is_empty();
        let height = if has_status_line { title_height(fonts) } else { line_height(fonts.name) };
        let mut status_line = Rect::around(self.title.middle(), self.title.w, height);
        let mut name_line = status_line.cut_top(line_height(fonts.name));

        let size = if canvas.narrow { fonts.text } else { fonts.name };
        let text = match place {
            // A broker's number is the part of its name that tells it from the others.
            Place::Node(node) if bold_width_of(&head.name, size) > name_line.w => {
                format!("#{}", node.number())
            }
            _ => fit_partition(&head.name, name_line.w, size),
        };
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
        } else if self.form == LaneForm::Stacked {
            let mut area = self.slot.inset(0.0, space::SNUG / 2.0);
            area.w = if self.gauges.h > 0.0 { self.shelf.x - area.x } else { limit - area.x };
            area.cut_left(space::TIGHT);
            let fits = |line: &Rect| facts::in_line(&facts, *line, fonts.small).len() == facts.len();
            let area = refuge.filter(fits).unwrap_or(area);
            texts.extend(facts::in_flow(
                &facts,
                Rect::default(),
                area,
                fonts.small,
                line_height(fonts.small),
            ));
        } else {
            let pitch = line_height(fonts.small);
            let height = (facts.len() as f64 * pitch).min(self.slot.h);
            let area = Rect::around(self.slot.middle(), self.slot.w, height);
            texts.extend(facts::in_column(&facts, area, fonts.small, pitch));
        }
        facts::add(canvas, place, self.slot, texts);
        canvas.reserve_slot(
            place,
            self.slot,
            match self.form {
                LaneForm::Headed => Align::Right,
                LaneForm::Stacked if !facts.is_empty() => Align::BottomLeft,
                LaneForm::Stacked => Align::TopLeft,
                LaneForm::Flat => Align::Left,
            },
        );
        HeadAreas { name, badge }
    }
}
