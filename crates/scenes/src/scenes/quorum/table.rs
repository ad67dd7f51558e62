//! One row for each voter, with its name, its log and its slot. Messages take the gutter beside the slots.

use super::logs::Logs;
use super::notes::Focus;
use super::overlap::Overlap;
use super::votes::Votes;
use super::{face, legend, logs, plan, sides};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::election::draw_steps;
use crate::parts::landmarks::Landmark;
use crate::parts::slots::Align;
use crate::parts::tally;
use crate::parts::tracks::Gutter;
use crate::parts::voter::Voter;
use crate::picture::icons::CROWN;
use crate::picture::layout::{line_height, space, stroke};
use crate::picture::{Layer, Paint, Shape};
use crate::text::{bold_width_of, width_of};
use kraftscope_tutorials::Sign;
use std::rc::Rc;

const NAME_WIDTH: f64 = 190.0;
const WIDE_DIAL: f64 = 54.0;
/// The width that a log keeps beside a tally, in small font sizes: for each voter, and at most.
const LOG_PER_VOTER: f64 = 4.4;
const AMPLE_LOG: f64 = 18.0;
const WIDE_SLOT: f64 = 216.0;
const NARROW_SLOT: f64 = 184.0;
/// The width of a heading on one line that includes the voter's name.
const FULL_HEADING: f64 = 280.0;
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
    /// The room for its tally or its vote, if the log can spare it.
    vote: Option<Rect>,
}

pub(super) fn draw<'a>(scene: &Scene<'a, '_>, mut voters: Vec<Voter<'_>>) -> Canvas<'a> {
    let votes = Votes::of(scene, &voters);
    let sides = sides::sort(scene, &mut voters);
    let split = sides.as_ref().map(|sides| sides.smaller.len());
    let (mut canvas, plan) = plan::arrange(scene, voters.len(), split);
    canvas.sides = sides;
    let mut gutter = Gutter::new(plan.gutter);
    let mut rows = Vec::new();
    for (voter, &area) in voters.iter().zip(&plan.rows) {
        gutter.connect(voter.id, area);
        let row = draw_row(scene, &mut canvas, voter, area, voters.len());
        if let Some(line) = row.vote {
            votes.draw_own(scene, &mut canvas, voter, line);
        }
        rows.push(row);
    }
    canvas.tracks = Rc::new(gutter);
    if let Some(count) = split {
        let line = Rect::spanning(plan.rows[count - 1].at(0.0, 1.0), plan.rows[count].at(1.0, 0.0));
        sides::draw_tear(&mut canvas, &voters, count, line);
    }
    if scene.shows(Sign::MetadataLog) {
        draw_logs(scene, &mut canvas, &voters, &plan, &rows);
    }
    if rows.iter().all(|row| row.vote.is_some()) {
        votes.draw_majority(&mut canvas, plan.tally, 0.5);
    } else {
        votes.draw_together(&mut canvas, plan.tally);
    }
    if let Some(area) = plan.phases {
        draw_steps(scene, &mut canvas, &voters, area);
    }
    canvas
}

/// Draws one of `count` rows, without its log and its vote.
fn draw_row(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voter: &Voter<'_>,
    area: Rect,
    count: usize,
) -> Row {
    face::body(scene, canvas, voter, area);
    let mut row = if canvas.narrow { Row::stacked(canvas, area) } else { Row::inline(area) };
    canvas.reserve_slot(voter.id, row.slot, Align::Right);
    face::site(scene, canvas, voter, &mut row.log);
    let width = tally::width_on_voter(canvas.fonts, count);
    let min_log = (count as f64 * LOG_PER_VOTER).min(AMPLE_LOG) * canvas.fonts.small;
    if !scene.shows(Sign::MetadataLog) {
        row.vote = (width <= row.log.w).then_some(row.log);
    } else if width + min_log <= row.log.w && !logs::is_drawn(scene) {
        row.vote = Some(row.log.cut_right(width + space::SNUG).cut_right(width));
    }
    if canvas.narrow {
        narrow_heading(scene, canvas, voter, &row);
    } else {
        wide_heading(scene, canvas, voter, &row);
    }
    row
}

fn draw_logs(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voters: &[Voter<'_>],
    plan: &plan::Plan,
    rows: &[Row],
) {
    let Some(first) = rows.first() else { return };
    let focus = Focus::of(scene, voters);
    let lines: Vec<Rect> = rows.iter().map(|row| row.log).collect();
    Logs { scene, voters, focus: &focus }.draw(
        canvas,
        &[(None, Rect { x: first.log.x, ..plan.ruler })],
        &lines,
    );
    match plan.note {
        Some(line) if focus.has_sentence() => focus.draw(canvas, line, 0.5),
        Some(line) => legend::draw(scene, canvas, voters, line, 0.0),
        None => {}
    }
    if let Some(overlap) = Overlap::of(scene, voters) {
        overlap.draw(canvas);
    }
}

impl Row {
    fn inline(area: Rect) -> Row {
        let mut inner = area.inset(space::LOOSE, space::HAIR);
        let heading = inner.cut_left(inner.h.min(WIDE_DIAL) + space::NORMAL + NAME_WIDTH);
        inner.cut_left(space::LOOSE);
        let slot = inner.cut_right(WIDE_SLOT);
        inner.cut_right(space::TIGHT);
        let log = Rect::around(inner.middle(), inner.w, (inner.h - space::LOOSE).min(MAX_RECORD_HEIGHT));
        Row { heading, log, slot, vote: None }
    }

    fn stacked(canvas: &Canvas<'_>, area: Rect) -> Row {
        let padding = (area.h * STACKED_PADDING).floor();
        let mut log = area.inset(space::SNUG, padding);
        let mut slot =
            log.cut_top(((log.h - padding) / 2.0 - space::TIGHT).max(canvas.fonts.label_height(1)));
        log.cut_top(padding);
        let heading = slot.cut_left((slot.w - NARROW_SLOT).min(FULL_HEADING));
        Row { heading, log, slot, vote: None }
    }
}

/// The timer, beside the name and the status.
fn wide_heading(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, row: &Row) {
    let fonts = canvas.fonts;
    let mut area = row.heading;
    let diameter = (area.h - space::TIGHT).min(WIDE_DIAL);
    face::dial(scene, canvas, voter, Rect::around(area.cut_left(diameter).middle(), diameter, diameter));
    let line = line_height(fonts.name).min(area.h / 2.0);
    let mut lines = Rect::around(area.cut_right(NAME_WIDTH).middle(), NAME_WIDTH, 2.0 * line);
    face::title(scene, canvas, voter, lines.cut_top(line), fonts.text);
    let (status, paint) = face::status(scene, canvas, voter, row.vote.is_some());
    let status = Shape::text(lines.at(0.0, 0.5), status, fonts.small, paint);
    canvas.add(format!("status {}", voter.id), Layer::Front, Some(voter.id), vec![status]);
    if let Some([age, _]) = scene.last_heard(voter.id) {
        let text = Shape::text(row.slot.at(1.0, 0.5), age, fonts.small, Paint::Heart);
        canvas.add_idle(voter.id, vec![text.aligned(1.0)]);
    }
}

/// The same on one line. What it has no room for is in the slot, while that is empty.
fn narrow_heading(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, row: &Row) {
    let size = canvas.fonts.small;
    let mut line = row.heading;
    let diameter = line.h.min(MAX_DIAL);
    let dial = Rect::around(line.cut_left(diameter).middle(), diameter, diameter);
    let mut shapes = voter.dial(scene, dial, stroke::THICK);
    shapes.push(Shape::text(dial.middle(), voter.short_name(), size, voter.ink()).bold().centred());
    line.cut_left(space::TIGHT);
    let (status, paint) = face::status(scene, canvas, voter, row.vote.is_some());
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
