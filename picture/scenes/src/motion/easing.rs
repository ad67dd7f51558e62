//! Smooths a series of exact frames. Whatever jumps between two of them moves there as it would in a beat.
//!
//! Each item has its own change, because the changes of a running cluster overlap.

use super::crowning::{self, Crowning};
use super::transit::TRANSIT_KEY;
use crate::geometry::{Point, Rect};
use crate::parts::{self, countdown};
use crate::picture::blend::MOVE;
use crate::picture::timing::{ease, within};
use crate::picture::{Form, Item, Layer, Picture, Shape};
use kraftscope_core::short::ShortMap;

/// How long an item takes to change, to appear and to disappear, and how long a crown flies, in milliseconds.
const CHANGE_MS: f64 = 480.0;
const FADE_IN_MS: f64 = 240.0;
const FADE_OUT_MS: f64 = 140.0;
const CROWN_MS: f64 = 900.0;
/// How long a truncated record falls, in milliseconds, and how far, as a part of its height.
const FALL_MS: f64 = 800.0;
const FALL: f64 = 0.9;
/// A shorter distance between two frames is ordinary motion.
const MIN_JUMP: f64 = 3.0;

/// What is known of the frames so far.
#[derive(Debug, Default)]
pub struct Easing {
    /// The latest exact frame.
    last: Option<Picture>,
    /// The items that are changing, by their keys.
    changes: ShortMap<String, Change>,
    /// The items that are gone, and the crowns that fly, each with the time when that began.
    leaving: Vec<(Item, f64)>,
    crownings: Vec<(Crowning, f64)>,
}

#[derive(Debug)]
struct Change {
    /// `None` for an item that appears.
    from: Option<Item>,
    began: f64,
}

impl Easing {
    /// The picture to show for the next exact frame, at `wall` milliseconds on any clock.
    pub fn follow(&mut self, exact: Picture, wall: f64) -> Picture {
        self.changes.retain(|_, change| wall - change.began < CHANGE_MS);
        self.leaving.retain(|(item, began)| {
            wall - began < if diverged_area(item).is_some() { FALL_MS } else { FADE_OUT_MS }
        });
        self.crownings.retain(|(_, began)| wall - began < CROWN_MS);
        if let Some(last) = self.last.take().filter(|last| last.width == exact.width) {
            self.find_changes(last, &exact, wall);
        }
        let mut picture = exact.clone();
        self.last = Some(exact);
        for item in &mut picture.items {
            let Some(Change { from, began }) = self.changes.get(&item.key) else { continue };
            match from {
                Some(from) if from.shapes.len() == item.shapes.len() => {
                    *item =
                        with_words_of(from, item).towards(item, progress(item, wall - began), picture.width);
                }
                Some(_) => {}
                // It waits until its predecessor has gone.
                None => item.opacity *= within(wall - began, (FADE_OUT_MS, FADE_OUT_MS + FADE_IN_MS)),
            }
        }
        picture.items.extend(self.leaving.iter().map(|(item, began)| leave(item, wall - began)));
        for (crowning, began) in &self.crownings {
            crowning.apply(&mut picture, ((wall - began) / CROWN_MS).max(f64::EPSILON), false);
        }
        picture
    }

    fn find_changes(&mut self, last: Picture, next: &Picture, wall: f64) {
        self.crownings.extend(crowning::find(&last, next, &[]).into_iter().map(|crowning| (crowning, wall)));
        let mut is_burst = false;
        let mut is_kept = vec![false; last.items.len()];
        // Both pictures list their items in nearly the same order.
        let mut start = 0;
        for item in &next.items {
            let mut places = (start..last.items.len()).chain(0..start);
            let place = places.find(|place| !is_kept[*place] && last.items[*place].key == item.key);
            if let Some(place) = place {
                is_kept[place] = true;
                start = place + 1;
            }
            match place.map(|place| &last.items[place]) {
                _ if item.key.starts_with(TRANSIT_KEY) => {}
                // Its bar follows the clock, at any speed.
                Some(_) if item.key.contains(countdown::KEY) => {}
                Some(old) if has_jumped(old, item) => {
                    is_burst |= has_skipped_cells(old, item);
                    self.begin_change(old, wall);
                }
                Some(_) => {}
                None => {
                    self.leaving.retain(|(gone, _)| gone.key != item.key);
                    self.changes.insert(item.key.clone(), Change { from: landed(&last, item), began: wall });
                }
            }
        }
        let gone = Vec::from_iter(
            last.items.into_iter().zip(is_kept).filter(|(_, is_kept)| !is_kept).map(|(item, _)| item),
        );
        is_burst |= gone.windows(2).any(|pair| are_scrolled_neighbours(&pair[0], &pair[1]));
        for item in gone {
            // An item that has had no time to appear would only flash.
            if self.changes.remove(&item.key).is_none_or(|change| change.from.is_some()) {
                self.leaving.push((item, wall));
            }
        }
        // Records that slid that far would pass through the new ones, and the high watermark would be at a wrong offset.
        if is_burst {
            next.items
                .iter()
                .filter(|item| is_of_log(item))
                .for_each(|item| drop(self.changes.remove(&item.key)));
            self.leaving.retain(|(item, _)| !is_of_log(item) || diverged_area(item).is_some());
        }
    }

    /// Starts a change from where the item is shown.
    fn begin_change(&mut self, old: &Item, wall: f64) {
        let from = match self.changes.get(&old.key) {
            Some(Change { from: Some(from), began }) if from.shapes.len() == old.shapes.len() => {
                let moved = within(progress(old, wall - began), MOVE);
                if moved == 0.0 {
                    return;
                }
                let shapes = from.shapes.iter().zip(&old.shapes).map(|(from, to)| from.towards(to, moved));
                Item { shapes: shapes.collect(), shift: from.shift.towards(old.shift, moved), ..old.clone() }
            }
            _ => old.clone(),
        };
        self.changes.insert(old.key.clone(), Change { from: Some(from), began: wall });
    }
}

/// An item that has been gone for this many milliseconds. A truncated record drops out of its log, as it does in a beat.
fn leave(item: &Item, age: f64) -> Item {
    let Some(area) = diverged_area(item) else { return item.clone().faded(1.0 - age / FADE_OUT_MS) };
    let time = age / FALL_MS;
    let shift = item.shift.by(0.0, FALL * area.h * time * time);
    Item { shift, ..item.clone() }.faded(1.0 - within(time, (0.6, 1.0)))
}

/// How far a change has come at this age. A log starts at once, because the next record is already landing on it.
fn progress(item: &Item, age: f64) -> f64 {
    let time = (age / CHANGE_MS).clamp(0.0, 1.0);
    if is_of_log(item) { MOVE.0 + (1.0 - MOVE.0) * time.sqrt() } else { ease(time) }
}

/// Whether an item moves when a log scrolls.
const fn is_of_log(item: &Item) -> bool {
    matches!(item.layer, Layer::Record | Layer::Note | Layer::Marker)
}

/// Whether a record has scrolled by more than one cell.
fn has_skipped_cells(old: &Item, new: &Item) -> bool {
    let areas = record_area(old).zip(record_area(new));
    areas.is_some_and(|(old, new)| (old.y, old.w) == (new.y, new.w) && old.x - new.x > 1.6 * old.w)
}

/// Whether two records that are gone were next to each other in one log.
fn are_scrolled_neighbours(one: &Item, other: &Item) -> bool {
    let areas = record_area(one).zip(record_area(other));
    diverged_area(one).is_none()
        && areas.is_some_and(|(one, other)| one.y == other.y && (other.x - one.x).abs() < 1.6 * one.w)
}

fn record_area(item: &Item) -> Option<Rect> {
    match item.shapes.first()?.form {
        Form::Box(area, _) if item.layer == Layer::Record && item.key.starts_with("record") => Some(area),
        _ => None,
    }
}

/// The area of a record that is marked as diverged.
fn diverged_area(item: &Item) -> Option<Rect> {
    let is_diverged = item.shapes.iter().any(|shape| shape.stroke == parts::DIVERGED_EDGE);
    if is_diverged { record_area(item) } else { None }
}

/// An item with the current words of its successor, so that no number is out of date while it moves.
fn with_words_of(from: &Item, next: &Item) -> Item {
    let shapes = from.shapes.iter().zip(&next.shapes).map(|(old, new)| match (&old.form, &new.form) {
        (Form::Text { at, .. }, Form::Text { .. }) if old.fill == new.fill => new.clone().moved_to(*at),
        _ => old.clone(),
    });
    Item { key: String::new(), shapes: shapes.collect(), ..*from }
}

/// A new record at the place where its token was seen last. One that came without a token is there at once.
fn landed(last: &Picture, item: &Item) -> Option<Item> {
    let Some(&Shape { form: Form::Box(area, _), .. }) = item.shapes.first() else { return None };
    if item.layer != Layer::Record {
        return None;
    }
    let tokens = last.items.iter().filter(|it| it.key.starts_with(TRANSIT_KEY) && it.key.contains("parcel"));
    let mut offsets = tokens.map(|token| token.shift.by(-area.middle().x, -area.middle().y));
    let shift = offsets.find(|offset| offset.y.abs() < area.h / 2.0 && offset.x.abs() < 2.0 * area.w);
    Some(Item { shift: shift.unwrap_or_default(), ..item.clone() })
}

fn has_jumped(old: &Item, new: &Item) -> bool {
    let is_far = |one: Point, other: Point| (one.x - other.x).abs().max((one.y - other.y).abs()) > MIN_JUMP;
    let has_changed = |(old, new): (&Shape, &Shape)| {
        let has_moved = match (&old.form, &new.form) {
            (Form::Box(a, _), Form::Box(b, _)) => {
                [0.0, 1.0].iter().any(|&at| is_far(a.at(at, at), b.at(at, at)))
            }
            (Form::Curve(a), Form::Curve(b)) => is_far(a.at(0.0), b.at(0.0)) || is_far(a.end(), b.end()),
            (Form::Arc(a, ..), Form::Arc(b, ..))
            | (Form::Icon(_, a, ..), Form::Icon(_, b, ..))
            | (Form::Text { at: a, .. }, Form::Text { at: b, .. }) => is_far(*a, *b),
            _ => false,
        };
        has_moved
            || (old.fill, old.stroke) != (new.fill, new.stroke)
            || (old.opacity - new.opacity).abs() > 0.5
    };
    old != new
        && old.shapes.len() == new.shapes.len()
        && (is_far(old.shift, new.shift) || old.shapes.iter().zip(&new.shapes).any(has_changed))
}
