//! One row for each voter, with its name, its log and its slot.

use super::logs::Logs;
use super::notes::Focus;
use super::overlap::Overlap;
use super::plan::Table;
use crate::canvas::{Anchor, Canvas, Outline, Scene};
use crate::geometry::Rect;
use crate::icons::CROWN;
use crate::landmarks::Landmark;
use crate::layout::{line_height, space, stroke};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::slots::Align;
use crate::text::{bold_width_of, width_of};
use crate::tracks::Gutter;
use crate::voter::Voter;
use crate::{parts, sites};
use kraftscope_tutorials::Sign;
use std::rc::Rc;

const NAME_WIDTH: f64 = 132.0;
const WIDE_SLOT: f64 = 216.0;
const NARROW_SLOT: f64 = 184.0;
/// The width of a heading on one line that includes the voter's name.
const FULL_HEADING: f64 = 280.0;
const SITE_WIDTH: f64 = 64.0;
const MAX_RECORD_HEIGHT: f64 = 42.0;
const MAX_DIAL: f64 = 26.0;
const CROWN_WIDTH: f64 = 18.0;
const CROWN_SCALE: f64 = 0.7;
/// The part of a stacked row's height that is above, between and below its two lines.
const STACKED_PADDING: f64 = 0.075;

/// The parts of a row.
struct Row {
    heading: Rect,
    log: Rect,
    slot: Rect,
}

pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voters: &[Voter<'_>], table: &Table) {
    let mut gutter = table.gutter.map(Gutter::new);
    let mut log_areas = Vec::new();
    for (voter, &area) in voters.iter().zip(&table.rows) {
        canvas.add(
            format!("row {}", voter.id),
            Layer::Body,
            Some(voter.id),
            vec![parts::body(area, voter.health)],
        );
        if let Some(gutter) = &mut gutter {
            gutter.connect(voter.id, area);
            voter.anchor(scene, canvas, area, Outline::Card);
        } else {
            // The keyboard and the screen reader reach the voter on the ring.
            canvas.anchors.push(Anchor { place: voter.id.into(), area, outline: Outline::Card });
            canvas.target(Hit::Node(voter.id), area, String::new());
        }
        let mut row = if table.is_stacked { Row::stacked(canvas, area) } else { Row::inline(area) };
        canvas.reserve_slot(voter.id, row.slot, Align::Right);
        if canvas.narrow {
            heading_with_timer(scene, canvas, voter, &row);
        } else {
            heading(scene, canvas, voter, row.heading, table.is_stacked);
            if let Some([age, _]) = scene.last_heard(voter.id) {
                let text = Shape::text(row.slot.at(1.0, 0.5), age, canvas.fonts.small, Paint::Heart);
                canvas.add_idle(voter.id, vec![text.aligned(1.0)]);
            }
        }
        if !scene.view.sites.is_empty() {
            sites::tag(canvas, scene.view, voter.id, &mut row.log.cut_right(SITE_WIDTH));
        }
        log_areas.push(row.log);
    }
    if let Some(count) = canvas.sides.as_ref().map(|sides| sides.smaller.len()) {
        super::sides::draw_table(canvas, voters, count, &table.rows, table.gutter.is_some());
    }
    if let Some(gutter) = gutter {
        canvas.tracks = Rc::new(vec![gutter]);
    }
    if scene.shows(Sign::MetadataLog) {
        let focus = Focus::of(scene, voters);
        Logs { scene, voters, focus: &focus }.draw(canvas, table.ruler, &log_areas);
        focus.draw(scene, canvas, voters, &table.notes);
        if let Some(overlap) = Overlap::of(scene, voters) {
            overlap.draw(canvas, &table.notes);
        }
    }
}

impl Row {
    fn inline(area: Rect) -> Row {
        let mut inner = area.inset(space::LOOSE, space::HAIR);
        let heading = inner.cut_left(NAME_WIDTH);
        let slot = inner.cut_right(WIDE_SLOT);
        inner.cut_right(space::TIGHT);
        let log = Rect::around(inner.middle(), inner.w, (inner.h - space::LOOSE).min(MAX_RECORD_HEIGHT));
        Row { heading, log, slot }
    }

    fn stacked(canvas: &Canvas<'_>, area: Rect) -> Row {
        let padding = (area.h * STACKED_PADDING).floor();
        let mut log = area.inset(if canvas.narrow { space::SNUG } else { space::LOOSE }, padding);
        let mut slot =
            log.cut_top(((log.h - padding) / 2.0 - space::TIGHT).max(canvas.fonts.label_height(1)));
        log.cut_top(padding);
        let min_slot = if canvas.narrow { NARROW_SLOT } else { WIDE_SLOT };
        let heading = slot.cut_left((slot.w - min_slot).min(FULL_HEADING));
        Row { heading, log, slot }
    }
}

/// The name and the status, side by side or one above the other.
fn heading(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, area: Rect, is_one_line: bool) {
    let fonts = canvas.fonts;
    let line = line_height(fonts.text);
    let mut rest = if is_one_line { area } else { Rect::around(area.middle(), area.w, 2.0 * line) };
    let mut title = if is_one_line { rest.cut_left(NAME_WIDTH) } else { rest.cut_top(line) };
    let name = canvas.name(voter.id);
    let name_area = title.cut_left(bold_width_of(&name, fonts.text) + space::TIGHT);
    let (status, paint) = voter.status(scene, canvas);
    if is_one_line {
        // A long status starts nearer to the name, so that it ends before the slot.
        let excess = (width_of(&status, fonts.small) - rest.w).min(title.w).max(0.0);
        rest.x = title.cut_right(excess).x;
    }
    let shapes = vec![
        Shape::text(name_area.at(0.0, 0.5), name, fonts.text, voter.ink()).bold(),
        Shape::text(rest.at(0.0, 0.5), status, fonts.small, paint),
    ];
    canvas.add(format!("heading {}", voter.id), Layer::Front, Some(voter.id), shapes);
    crown(canvas, voter, title);
}

/// A heading that also does the ring's job. What it has no room for is in the slot, while that is empty.
fn heading_with_timer(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, row: &Row) {
    let size = canvas.fonts.small;
    let mut line = row.heading;
    let diameter = line.h.min(MAX_DIAL);
    let dial = Rect::around(line.cut_left(diameter).middle(), diameter, diameter);
    let mut shapes = voter.dial(scene, dial, stroke::THICK);
    shapes.push(Shape::text(dial.middle(), voter.short_name(), size, voter.ink()).bold().centred());
    line.cut_left(space::TIGHT);
    let (status, paint) = voter.status(scene, canvas);
    let mut secondary = Vec::new();
    let name = canvas.name(voter.id);
    if row.heading.w >= FULL_HEADING {
        let area = line.cut_left(bold_width_of(&name, size) + space::NORMAL);
        shapes.push(Shape::text(area.at(0.0, 0.5), name, size, voter.ink()).bold());
    } else {
        secondary.push(name);
    }
    let epoch = voter.epoch_text(scene);
    let epoch_width = width_of(&epoch, size) + space::SNUG;
    if epoch_width + width_of(&status, size) <= line.w {
        shapes.push(Shape::text(line.cut_left(epoch_width).at(0.0, 0.5), epoch, size, voter.ink()));
    } else if !epoch.is_empty() {
        secondary.push(epoch);
    }
    if width_of(&status, size) <= line.w {
        let area = line.cut_left(width_of(&status, size) + space::TIGHT);
        shapes.push(Shape::text(area.at(0.0, 0.5), status, size, paint));
    } else {
        secondary = vec![status];
    }
    canvas.add(format!("heading {}", voter.id), Layer::Front, Some(voter.id), shapes);
    crown(canvas, voter, line);
    if let Some([age, _]) = scene.last_heard(voter.id) {
        secondary = vec![age];
    }
    let idle = Shape::text(
        row.slot.inset(space::TIGHT, 0.0).at(1.0, 0.5),
        secondary.join(" · "),
        size,
        Paint::Quiet,
    );
    canvas.add_idle(voter.id, vec![idle.aligned(1.0)]);
}

fn crown(canvas: &mut Canvas<'_>, voter: &Voter<'_>, mut area: Rect) {
    if let Some(paint) = voter.crown()
        && area.w >= CROWN_WIDTH
    {
        let area = area.cut_left(CROWN_WIDTH);
        canvas.landmark(Landmark::Crown(canvas.stage.subject.partition(), voter.id), area);
        let crown = Shape::icon(CROWN, area.middle(), CROWN_SCALE, paint);
        canvas.add(format!("crown {}", voter.id), Layer::Marker, Some(voter.id), vec![crown]);
    }
}
