//! One row for each voter. Messages take the gutter on the left, from figure to figure.

use super::agreement::Agreement;
use super::logs::Logs;
use super::notes::Focus;
use super::overlap::Overlap;
use super::station::Station;
use super::votes::Votes;
use super::{legend, logs, plan, sides};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::election::draw_steps;
use crate::parts::tracks::Gutter;
use crate::parts::voter::Voter;
use crate::parts::{card, tally};
use crate::picture::layout::{line_height, space};
use kraftscope_words::Sign;
use std::rc::Rc;

const WIDE_RING: f64 = 68.0;
const NARROW_RING: f64 = 44.0;
/// The part of a row's height that its ring may take.
const RING_SHARE: f64 = 0.9;
const HEADING_WIDTH: f64 = 216.0;
/// The width that a log keeps beside a tally, in small font sizes: for each voter, and at most.
const LOG_PER_VOTER: f64 = 4.4;
const AMPLE_LOG: f64 = 18.0;
/// The widths of the time that is left, of the epoch and of a name, in the same unit.
const TIMER_EMS: f64 = 2.7;
const EPOCH_EMS: f64 = 4.9;
const NAME_EMS: f64 = 7.6;
const MAX_SHELF_HEIGHT: f64 = 46.0;
const MAX_TALLY_HEIGHT: f64 = 38.0;

pub(super) fn draw<'a>(scene: &Scene<'a, '_>, mut voters: Vec<Voter<'_>>) -> Canvas<'a> {
    let votes = Votes::of(scene, &voters);
    // Wide rows have room for both the logs and the tallies.
    let agreement = if scene.is_narrow() { Agreement::of(scene, &voters) } else { None };
    let sides = sides::sort(scene, &mut voters);
    let split = sides.as_ref().map(|sides| sides.smaller.len());
    let (mut canvas, plan) = plan::arrange(scene, voters.len(), split);
    canvas.sides = sides;
    let mut gutter = Gutter::new(plan.gutter);
    let mut stations = Vec::new();
    for (voter, &row) in voters.iter().zip(&plan.rows) {
        let mut station = if canvas.narrow { stacked(scene, &canvas, row) } else { inline(&canvas, row) };
        make_room_for_vote(scene, &canvas, &mut station, voters.len(), agreement.is_some());
        gutter.connect(voter.id, station.ring);
        station.draw(scene, &mut canvas, voter, &votes);
        stations.push(station);
    }
    canvas.tracks = Rc::new(gutter);
    if let Some(count) = split {
        let line = Rect::spanning(plan.rows[count - 1].at(0.0, 1.0), plan.rows[count].at(1.0, 0.0));
        sides::draw_tear(&mut canvas, &voters, count, line);
    }
    if scene.shows(Sign::MetadataLog) {
        let focus = Focus::of(scene, &voters);
        if agreement.is_none() {
            Logs { scene, voters: &voters, focus: &focus }.draw(&mut canvas, &stations, Some(plan.ruler));
        }
        match plan.note {
            Some(line) if focus.has_sentence() => focus.draw(&mut canvas, line),
            line if agreement.is_some() => {
                legend::draw(scene, &mut canvas, &voters, agreement, line.unwrap_or(plan.ruler), 0.0)
            }
            Some(line) => legend::draw(scene, &mut canvas, &voters, None, line, 0.0),
            None => {}
        }
        if let Some(overlap) = Overlap::of(scene, &voters) {
            overlap.draw(&mut canvas);
        }
    }
    if stations.iter().all(|station| station.vote.is_some()) {
        votes.draw_majority(&mut canvas, plan.tally, 0.5);
    } else {
        votes.draw_together(&mut canvas, plan.tally);
    }
    if let Some(area) = plan.phases {
        draw_steps(scene, &mut canvas, &voters, area);
    }
    canvas
}

/// The timer, the name above the status, and the log.
fn inline(canvas: &Canvas<'_>, mut row: Rect) -> Station {
    let fonts = canvas.fonts;
    let ring = cut_ring(&mut row, WIDE_RING);
    let timer = row.cut_left(TIMER_EMS * fonts.small + space::TIGHT);
    let height = line_height(fonts.small) + fonts.label_height(1);
    let mut status = Rect::around(row.cut_left(HEADING_WIDTH).middle(), HEADING_WIDTH, height);
    let title = status.cut_top(line_height(fonts.small));
    row.cut_left(space::NORMAL);
    Station {
        ring,
        timer,
        title,
        epoch: None,
        status,
        vote: None,
        log: Some(Rect::around(row.middle(), row.w, (row.h - space::TIGHT).min(MAX_SHELF_HEIGHT))),
        ruler: None,
        name_size: fonts.text,
        status_size: fonts.text,
    }
}

/// The name and the status above the timer, the epoch and the log. A log that is shown whole needs all of its line, and
/// the timer and the epoch then take the place of the name.
fn stacked(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, mut row: Rect) -> Station {
    let fonts = canvas.fonts;
    let em = fonts.small;
    let ring = cut_ring(&mut row, NARROW_RING);
    let height = (row.h - space::TIGHT).min(fonts.label_height(1) + space::HAIR + MAX_TALLY_HEIGHT);
    let mut log = Rect::around(row.middle(), row.w, height);
    let mut status = log.cut_top(fonts.label_height(1));
    log.cut_top(space::HAIR);
    let spare = status.w - card::slot_width(fonts);
    let has_name = !logs::is_drawn(scene) && scene.view.sites.is_empty() && spare >= NAME_EMS * em;
    let line = if has_name || spare < (TIMER_EMS + EPOCH_EMS) * em { &mut log } else { &mut status };
    let timer = line.cut_left(TIMER_EMS * em);
    let epoch = Some(line.cut_left(EPOCH_EMS * em));
    Station {
        ring,
        timer,
        title: status.cut_left(if has_name { NAME_EMS * em } else { 0.0 }),
        epoch,
        status,
        vote: None,
        log: Some(log),
        ruler: None,
        name_size: fonts.text,
        status_size: em,
    }
}

fn cut_ring(row: &mut Rect, max_diameter: f64) -> Rect {
    card::cut_figure(row, max_diameter.min((row.h * RING_SHARE).floor()))
}

/// Gives the tally the room of a log that is not drawn, or the end of one that can spare it.
fn make_room_for_vote(
    scene: &Scene<'_, '_>,
    canvas: &Canvas<'_>,
    station: &mut Station,
    count: usize,
    is_folded: bool,
) {
    let Some((shelf, log)) = station.shelf(scene).zip(station.log.as_mut()) else { return };
    let width = tally::width_on_voter(canvas.fonts, count);
    let min_log = (count as f64 * LOG_PER_VOTER).min(AMPLE_LOG) * canvas.fonts.small;
    let vote = if is_folded || !scene.shows(Sign::MetadataLog) {
        (width <= shelf.w).then_some(shelf)
    } else if width + min_log <= shelf.w && !logs::is_drawn(scene) {
        Some(log.cut_right(width + space::LOOSE).cut_right(width))
    } else {
        None
    };
    station.vote = vote.map(|vote| Rect::around(vote.middle(), vote.w, vote.h.min(MAX_TALLY_HEIGHT)));
}
