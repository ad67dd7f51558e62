//! The removal of records: the cut is marked, and then the records drop out of their outlines.

use crate::geometry::{Curve, Rect};
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::Replica;
use crate::picture::timing::within;
use crate::picture::{Item, Layer, Paint, Picture, Shape};
use crate::script::{Script, Target};
use kraftscope_core::id::{NodeId, Offset};

/// How far a record drops, as a part of its height, and how much later each next one starts.
const DROP: f64 = 0.9;
const DELAY: f64 = 0.08;
const MAX_DELAY: f64 = 0.3;
/// The part of a beat in which the cut is drawn, just before the change.
const CUTTING: f64 = 0.14;
/// The distance from a token at which the value of a lost record starts to fade.
const FADING_DISTANCE: f64 = space::LOOSE;

/// The records that one log loses in a beat.
#[derive(Clone, Debug)]
pub(super) struct Removal {
    owner: NodeId,
    /// The area and the colour of each.
    records: Vec<(Rect, Paint)>,
    /// The line before the first, if the log ends there afterwards.
    cut: Option<Curve>,
    /// The column from the first to the leader's cell at its offset, which is lit while the logs are compared.
    compared: Option<Rect>,
}

/// The removals of a beat, as they are placed before its change.
pub(super) fn find(script: &Script, start: &Canvas<'_>) -> Vec<Removal> {
    let mut removals: Vec<(Replica, Removal)> = Vec::new();
    for highlight in &script.highlights {
        let Target::Removed(replica, cell) = &highlight.target else { continue };
        let Some(area) = start.cell(*replica, cell.offset) else { continue };
        let record = (area, parts::record(start, area, cell, parts::Look::default())[0].fill);
        match removals.iter_mut().find(|known| known.0 == *replica) {
            Some((_, removal)) => removal.records.push(record),
            None => removals.push((*replica, Removal::new(script, start, (*replica, cell.offset), record))),
        }
    }
    removals.into_iter().map(|(_, removal)| removal).collect()
}

/// A new record passes through the outlines of lost ones. Their values fade while one of these `tokens` is over them.
pub(super) fn clear_way(picture: &mut Picture, tokens: &[Rect]) {
    for item in picture.items.iter_mut().filter(|item| item.key.starts_with(parts::LOST_KEY)) {
        let Some(value) = item.texts().map(|(_, area)| area).reduce(Rect::union) else { continue };
        let level = tokens.iter().filter(|token| token.y < value.bottom() && value.y < token.bottom());
        let gaps = level.map(|token| (token.x - value.right()).max(value.x - token.right()));
        let opacity = within(gaps.fold(FADING_DISTANCE, f64::min), (0.0, FADING_DISTANCE));
        // The first shape is the outline, which stays.
        item.shapes[1..].iter_mut().for_each(|shape| shape.opacity *= opacity);
        item.shapes.retain(|shape| shape.opacity > 0.0);
    }
}

impl Removal {
    fn new(
        script: &Script,
        start: &Canvas<'_>,
        (replica, offset): (Replica, Offset),
        first: (Rect, Paint),
    ) -> Removal {
        let is_truncated = script.truncated.contains(&replica);
        let edge = first.0.grow(space::SNUG / 2.0);
        let answer = script
            .messages
            .iter()
            .find(|message| message.trip.to == replica.into() && message.phase.is_reply());
        let leader =
            answer.and_then(|answer| answer.trip.from.node()).map(|broker| Replica { broker, ..replica });
        // Below tiles, the two logs are side by side, and a light across them would cover their names.
        let counterpart =
            leader.and_then(|leader| start.cell(leader, offset)).filter(|cell| cell.y != first.0.y);
        Removal {
            owner: replica.broker,
            records: vec![first],
            cut: is_truncated.then(|| Curve::line(edge.at(0.0, 0.0), edge.at(0.0, 1.0))),
            compared: counterpart.map(|other| other.union(first.0).grow(space::SNUG)),
        }
    }

    /// Its items at this progress of a beat whose picture changes in the part `change`.
    pub(super) fn items(&self, progress: f64, change: (f64, f64)) -> Vec<Item> {
        let owner = Some(self.owner);
        let item = |name: &str, layer, shapes| {
            Item::new(format!("removal {} {name}", self.owner), layer, owner, shapes)
        };
        let changed = within(progress, change);
        let mut items = Vec::new();
        let compared = within(progress, (0.0, CUTTING)) * (1.0 - changed);
        if let Some(column) = self.compared
            && compared > 0.0
        {
            let light = Shape::rect(column, radius::SHELF, Paint::Blue).faded(0.22);
            items.push(item("compared", Layer::Body, vec![light]).faded(compared));
        }
        let drawn = within(progress, ((change.0 - CUTTING).max(0.0), change.0));
        if let Some(cut) = self.cut
            && drawn > 0.0
            && changed < 1.0
        {
            let line = Shape::curve(cut.until(drawn), Paint::Bad, stroke::THICK + 1.0);
            items.push(item("cut", Layer::Marker, vec![line]).faded(1.0 - within(changed, (0.8, 1.0))));
        }
        if 0.0 < changed && changed < 1.0 {
            items.push(item("drop", Layer::Body, self.falling(changed)));
        }
        items
    }

    /// The last record falls first. They fall behind everything that has text.
    fn falling(&self, changed: f64) -> Vec<Shape> {
        let fall = |(index, &(area, fill)): (usize, &(Rect, Paint))| {
            let delay = (index as f64 * DELAY).min(MAX_DELAY);
            let time = within(changed, (delay, delay + 1.0 - MAX_DELAY));
            let centre = area.middle().by(0.0, DROP * area.h * time * time);
            let size = 1.0 - 0.3 * time;
            let tile = parts::record_box(Rect::around(centre, area.w * size, area.h * size), fill);
            tile.edged(Paint::Bad, stroke::THIN).faded(1.0 - within(time, (0.6, 1.0)))
        };
        self.records.iter().rev().enumerate().map(fall).collect()
    }
}
