//! Finds places for labels at which they cover no text.

use crate::canvas::{NARROW_BELOW, TEXT};
use crate::geometry::{Point, Rect};
use crate::parts::{PILL, pill_width};
use crate::picture::{BOLD, COUNTDOWN_KEY, Form, GAUGE_KEY, Item, Layer, Picture};
use crate::text::fit;

/// How many square units of a record a label may cover to stay at the next better place.
const PREFERENCE: f64 = 30.0;
/// The distance between the places that are tried when none nearby is free.
const GRID: (f64, f64) = (16.0, 8.0);

/// The width of the part of a lane that has its name.
const HEAD: f64 = 200.0;

/// The parts of a picture that are in use.
#[derive(Clone, Debug)]
pub(crate) struct Space {
    size: (f64, f64),
    /// Text, icons and other labels, which a label must not cover.
    taken: Vec<Rect>,
    /// Records, which it should not cover.
    records: Vec<Rect>,
    /// Whether any lane has gauges.
    has_gauges: bool,
}

impl Space {
    pub(crate) fn of(picture: &Picture) -> Space {
        let mut space = Space {
            size: (picture.width, picture.height),
            taken: Vec::new(),
            records: Vec::new(),
            has_gauges: false,
        };
        picture.items.iter().for_each(|item| space.add(item));
        space
    }

    pub(crate) fn add(&mut self, item: &Item) {
        self.has_gauges |= item.key.starts_with("strip");
        self.taken.extend(item.texts().map(|(_, area)| area.grow(1.0)));
        for shape in item.shapes.iter().filter(|shape| shape.opacity > 0.0) {
            match shape.form {
                Form::Icon(_, at, scale, _) => self.reserve(Rect::around(at, 22.0 * scale, 18.0 * scale)),
                Form::Box(area, _) if item.key == COUNTDOWN_KEY || item.key.starts_with(GAUGE_KEY) => {
                    self.reserve(area)
                }
                Form::Box(area, _)
                    if item.layer == Layer::Record
                        && shape.dashes.is_empty()
                        && self.records.last() != Some(&area) =>
                {
                    self.records.push(area)
                }
                _ => {}
            }
        }
    }

    pub(crate) fn reserve(&mut self, area: Rect) {
        self.taken.push(area);
    }

    /// Places for a label of `area`. On a phone, gauges leave a lane no free end, so the line with its name is best.
    pub(crate) fn beside(&self, area: Rect, text: &str) -> Vec<Point> {
        let mut places = beside(area, text);
        if self.has_gauges && self.size.0 < NARROW_BELOW && area.w >= 1.5 * HEAD {
            places.insert(0, area.at(1.0, 0.0).by(-pill_width(text) / 2.0 - 4.0, PILL / 2.0));
        }
        places
    }

    /// A label, shortened to the width of the picture.
    pub(crate) fn fit(&self, text: &str) -> String {
        fit(text, (self.size.0 - 24.0) / BOLD, TEXT)
    }

    /// Reserves the best of these places for a label and returns its centre. If none is free, a label that is `needed`
    /// gets the nearest place that is.
    pub(crate) fn settle(&mut self, text: &str, places: &[Point], needed: bool) -> Option<Point> {
        let (width, (right, bottom)) = (pill_width(text), self.size);
        let inside = |at: Point| {
            let (x, y) = (width / 2.0 + 2.0, PILL / 2.0 + 2.0);
            Point::new(at.x.min(right - x).max(x), at.y.min(bottom - y).max(y))
        };
        let area = |at: Point| Rect::around(at, width, PILL);
        let is_free = |at: Point| !self.taken.iter().any(|taken| taken.overlaps(&area(at)));
        let cost = |&(rank, at): &(usize, Point)| {
            (self.records.iter().map(|record| record.shared(&area(at))).sum::<f64>()
                + rank as f64 * PREFERENCE) as u64
        };
        let near =
            places.iter().copied().map(inside).enumerate().filter(|(_, at)| is_free(*at)).min_by_key(cost);
        let wanted = inside(places.first().copied().unwrap_or_default());
        let best = near.map(|(_, at)| at).or_else(|| {
            needed.then_some(())?;
            // On a phone a long label does not fit among the records, so it goes in the countdown's strip.
            let strip = [48.0, 16.0].map(|above| inside(Point::new(right / 2.0, bottom - above)));
            if let Some(at) =
                strip.into_iter().find(|at| right < NARROW_BELOW && width > 0.55 * right && is_free(*at))
            {
                return Some(at);
            }
            let row = |y: u32| (0..=(right / GRID.0) as u32).map(move |x| (f64::from(x), f64::from(y)));
            let grid = (0..=(bottom / GRID.1) as u32).flat_map(row);
            grid.map(|(x, y)| inside(Point::new(x * GRID.0, y * GRID.1))).fold(
                None,
                |best: Option<Point>, at| {
                    let is_nearer = best.is_none_or(|best| at.distance(wanted) < best.distance(wanted));
                    if is_nearer && is_free(at) { Some(at) } else { best }
                },
            )
        })?;
        self.reserve(area(best).grow(2.0));
        Some(best)
    }
}

/// Places for this label next to `near`, the best first.
pub(crate) fn around(near: Rect, text: &str) -> Vec<Point> {
    const SIDES: [(f64, f64); 4] = [(0.0, -1.0), (0.0, 1.0), (1.0, 0.0), (-1.0, 0.0)];
    const CORNERS: [(f64, f64); 4] = [(1.0, -1.0), (1.0, 1.0), (-1.0, -1.0), (-1.0, 1.0)];
    let (dx, dy) = (near.w / 2.0 + pill_width(text) / 2.0 + 6.0, near.h / 2.0 + PILL / 2.0 + 2.0);
    let directions = SIDES.into_iter().chain(CORNERS.map(|(x, y)| (x * 0.6, y))).chain(CORNERS);
    let ring =
        |by: f64| directions.clone().map(move |(x, y)| near.middle().by(x * (dx + by), y * (dy + by * 0.6)));
    [0.0, 18.0, 40.0, 70.0].into_iter().flat_map(ring).collect()
}

/// Places for a label of `area`. In a lane, the free end is best: a label between two lanes could belong to either.
fn beside(area: Rect, text: &str) -> Vec<Point> {
    if area.w < 1.5 * HEAD {
        return around(area, text);
    }
    let end = area.at(1.0, 0.5).by(-pill_width(text) / 2.0 - 10.0, 0.0);
    // A label that overlaps the top edge belongs to the lane below that edge.
    let edge = [Point::new(end.x, area.y - 6.0), area.at(0.0, 0.0).by(HEAD + pill_width(text) / 2.0, -6.0)];
    [end].into_iter().chain(edge).chain(around(Rect { w: HEAD, ..area }, text)).collect()
}
