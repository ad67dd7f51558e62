//! The voters on a ring, with their timers and epochs. Messages take the chords between them.

use super::sides;
use crate::canvas::{Canvas, Outline, Scene};
use crate::geometry::{Curve, Point, Rect};
use crate::icons::{CROSS, CROWN, PAUSE};
use crate::landmarks::Landmark;
use crate::layout::{Fonts, Viewport, space};
use crate::picture::{Layer, Paint, Shape};
use crate::place::Place;
use crate::script::{Track, Trip};
use crate::slots::Align;
use crate::text::width_of;
use crate::tracks::{Route, Tracks};
use crate::voter::Voter;
use kraftscope_core::view::Health;
use kraftscope_tutorials::Sign;
use std::f64::consts::TAU;
use std::rc::Rc;

const MAX_RADIUS: f64 = 84.0;
const MIN_RADIUS: f64 = 23.0;
/// The least distance between two circles: a sign and an arrowhead.
const MIN_GAP: f64 = 48.0;
/// Larger circles are a radius apart, but a compact ring needs no more than this.
const COMPACT_GAP: f64 = 58.0;
/// The room around a circle for a highlight.
const HALO: f64 = 11.0;
/// How much wider than high the ring may be.
const MAX_STRETCH: f64 = 1.25;
const MAX_STRETCH_ALONE: f64 = 2.4;
const MAX_STRETCH_COMPACT: f64 = 3.4;
/// From so many voters the ring is round, because a chord would graze the circles on a flatter side.
const ROUND_FROM: usize = 8;
/// The fractions of a chord at which a sign stays and a lost message stops.
const ENTRY: f64 = 0.28;
const EXIT: f64 = 0.7;
const SLOT_WIDTH: f64 = 230.0;
/// The most of the ring's area that the slots on one side take.
const SLOT_SHARE: f64 = 0.235;
/// A slot that is narrower than this needs two lines.
const ONE_LINE_SLOT: f64 = 184.0;

/// The radii, in small font sizes, from which a circle holds a name and a status, and the word "epoch".
const FULL_FACE: f64 = 4.3;
const MEDIUM_FACE: f64 = 2.9;
/// Lengths within a circle, in radii.
const RIM: f64 = 0.11;
const EMBLEM_RISE: f64 = 0.6;
const EMBLEM_SCALE: f64 = 1.0 / 72.0;
const NAME_RISE: f64 = 0.27;
const EPOCH_DROP: f64 = 0.07;
const EPOCH_SIZE: f64 = 0.31;
const STATUS_DROP: f64 = 0.42;
const NUMBER_SIZE: f64 = 0.5;

/// The least distance between the sides of a split ring, in radii of that ring.
const SIDES_APART: f64 = 1.2;

#[derive(Debug)]
struct Chords {
    /// The circle of each voter.
    circles: Vec<(Place, Rect)>,
    /// The x of the tear in a split network, where a message to the other side stops.
    tear: Option<f64>,
}

impl Tracks for Chords {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let circle =
            |place| canvas.resolve(place, |place| self.circles.iter().find(|circle| circle.0 == place));
        let sender = circle(trip.from)?.1;
        let receiver = circle(trip.to)?.1;
        if sender == receiver {
            return None;
        }
        let from = sender.middle();
        let to = receiver.middle();
        let length = from.distance(to);
        // Messages keep to their right, so that opposite ones pass each other.
        let aside =
            if trip.track == Track::Link { 0.0 } else { (sender.w * RIM).min(space::NORMAL) / length };
        let point = |along| from.towards(to, along).by((from.y - to.y) * aside, (to.x - from.x) * aside);
        let margin = (sender.w / 2.0 + space::TIGHT) / length;
        let start = point(margin);
        let end = point(1.0 - margin);
        let tear = self.tear.map(|x| (x - start.x) / (end.x - start.x));
        let exit = tear.filter(|along| (0.0..1.0).contains(along)).unwrap_or(EXIT);
        Some(Route { path: Curve::line(start, end), entry: ENTRY.min(exit), exit })
    }
}

/// Draws the ring. Without a table, it `has_slots`.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voters: &[Voter<'_>],
    area: Rect,
    has_slots: bool,
) {
    let mut inner = area.grow(-HALO);
    if has_slots && canvas.narrow {
        inner.cut_bottom(slot_below_height(canvas.fonts, area) + space::SNUG - HALO);
        inner = inner.inset(space::WIDE, 0.0);
    } else if has_slots {
        inner = inner.inset(SLOT_WIDTH.min(area.w * SLOT_SHARE), 0.0);
    }
    let is_compact = has_slots && Viewport::of(scene.stage).is_compact;
    let ample_gap = if is_compact { COMPACT_GAP } else { MAX_RADIUS };
    let max_stretch = match voters.len() {
        ROUND_FROM.. => 1.0,
        _ if is_compact => MAX_STRETCH_COMPACT,
        _ if has_slots => MAX_STRETCH_ALONE,
        _ => MAX_STRETCH,
    };
    let split = canvas.sides.as_ref().map(|sides| sides.smaller.len());
    if split.is_some() {
        inner.cut_top(sides::title_height(canvas.fonts));
    }
    let mut circles = arrange(inner, voters.len(), split, max_stretch, ample_gap);
    // Both sides read from the top.
    circles[..split.unwrap_or(0)].reverse();
    // The first voter of each side is next to the tear.
    let tear = split.map(|count| f64::midpoint(circles[0].right(), circles[count].x));
    if let Some((count, x)) = split.zip(tear) {
        sides::draw_ring(canvas, voters, count, area, x);
    }
    for (index, (voter, &circle)) in voters.iter().zip(&circles).enumerate() {
        voter.anchor(scene, canvas, circle, Outline::Circle);
        draw_voter(scene, canvas, voter, circle);
        if has_slots {
            let is_apex =
                index == 0 && split.is_none() && voters.len() > 1 && !voters.len().is_multiple_of(2);
            let (slot, align) = slot(canvas, area, circle, is_apex, tear);
            canvas.reserve_slot(voter.id, slot, align);
            if circle.w / 2.0 < FULL_FACE * canvas.fonts.small && voter.health == Health::Up {
                let (status, paint) = voter.status(scene, canvas);
                let beside = slot.inset(space::LOOSE + width_of(&status, canvas.fonts.small) / 2.0, 0.0);
                // Below a circle, the status keeps clear of a highlight.
                let drop = if align == Align::Centre { space::SNUG } else { 0.0 };
                let at = Point::new(beside.nearest(circle.middle()).x, slot.middle().y + drop);
                canvas.add_idle(voter.id, vec![Shape::text(at, status, canvas.fonts.small, paint).centred()]);
            }
        }
    }
    let circles = voters.iter().map(|voter| voter.id.into()).zip(circles).collect();
    canvas.tracks = Rc::new(Chords { circles, tear });
}

/// Points of the unit circle, clockwise from the top.
fn whole_ring(count: usize) -> Vec<Point> {
    let turn = if count.is_multiple_of(2) { -0.5 } else { 0.0 };
    let angles = (0..count).map(|index| TAU * (index as f64 + turn) / count as f64);
    angles.map(|angle| Point::new(angle.sin(), -angle.cos())).collect()
}

/// The same, turned and pulled apart so that the first `smaller` points are on the left.
fn split_ring(count: usize, smaller: usize) -> Vec<Point> {
    let angles = (0..count).map(|index| TAU * (index as f64 + 0.5 - smaller as f64 / 2.0) / count as f64);
    let mut units: Vec<Point> = angles.map(|angle| Point::new(-angle.cos(), -angle.sin())).collect();
    let shift = (SIDES_APART - (units[smaller].x - units[0].x)).max(0.0);
    for unit in &mut units[..smaller] {
        unit.x -= shift;
    }
    let left = units.iter().map(|unit| unit.x).fold(0.0, f64::min);
    let right = units.iter().map(|unit| unit.x).fold(0.0, f64::max);
    units.into_iter().map(|unit| unit.by(-f64::midpoint(left, right), 0.0)).collect()
}

/// The largest circles that leave room for messages, and for a tear after the first `split` of them.
fn arrange(area: Rect, count: usize, split: Option<usize>, max_stretch: f64, ample_gap: f64) -> Vec<Rect> {
    let units = split.map_or_else(|| whole_ring(count), |smaller| split_ring(count, smaller));
    let mut radius = MAX_RADIUS.min(area.h / 2.0).floor();
    loop {
        let centres = spread(&units, area.grow(-radius), max_stretch);
        let has_gap =
            split.is_none_or(|next| centres[next].x - centres[0].x >= 2.0 * (radius + HALO) + sides::GAP);
        if radius <= MIN_RADIUS || (has_gap && leaves_tracks_free(&centres, radius, ample_gap)) {
            return centres
                .into_iter()
                .map(|centre| Rect::around(centre, 2.0 * radius, 2.0 * radius))
                .collect();
        }
        radius -= 1.0;
    }
}

/// Scales points of the unit circle to fill an area.
fn spread(units: &[Point], area: Rect, max_stretch: f64) -> Vec<Point> {
    /// Stands in for the width or height of a ring of one or two voters, which is zero.
    const FLAT: f64 = 0.01;
    let top = units.iter().map(|unit| unit.y).fold(1.0, f64::min);
    let bottom = units.iter().map(|unit| unit.y).fold(-1.0, f64::max);
    let across = area.w / units.iter().map(|unit| 2.0 * unit.x).fold(FLAT, f64::max);
    let down = (area.h / (bottom - top).max(FLAT)).min(across * max_stretch.min(MAX_STRETCH));
    let across = across.min(down * max_stretch);
    let middle = f64::midpoint(top, bottom);
    units.iter().map(|unit| area.middle().by(unit.x * across, (unit.y - middle) * down)).collect()
}

/// Whether a message fits between neighbours, and the chord that skips a circle misses it.
fn leaves_tracks_free(centres: &[Point], radius: f64, ample_gap: f64) -> bool {
    let count = centres.len();
    (0..count).all(|index| {
        let [a, b, c] = [0, 1, 2].map(|step| centres[(index + step) % count]);
        let clearance = ((c.x - a.x) * (b.y - a.y) - (c.y - a.y) * (b.x - a.x)).abs() / a.distance(c);
        let is_apart = count < 2 || a.distance(b) - 2.0 * radius >= radius.clamp(MIN_GAP, ample_gap);
        is_apart && (count < 3 || clearance >= radius + space::NORMAL)
    })
}

fn slot_below_height(fonts: Fonts, ring: Rect) -> f64 {
    fonts.label_height(if ring.w / 2.0 - space::HAIR < ONE_LINE_SLOT { 2 } else { 1 })
}

/// A slot touches its circle on the outside of the ring, where no message passes.
fn slot(canvas: &Canvas<'_>, ring: Rect, circle: Rect, is_apex: bool, tear: Option<f64>) -> (Rect, Align) {
    let edge = circle.grow(space::HAIR);
    if canvas.narrow && !is_apex {
        let width = (ring.w / 2.0 - space::HAIR).min(ONE_LINE_SLOT);
        let half = ring.columns(2, space::TIGHT).find(|half| half.contains(circle.middle()));
        let centre = half.unwrap_or(ring).inset(width / 2.0, 0.0).nearest(circle.middle());
        let height = slot_below_height(canvas.fonts, ring);
        return (Rect::new(centre.x - width / 2.0, edge.bottom(), width, height), Align::Centre);
    }
    let height = 2.0 * canvas.fonts.label_height(1) + space::HAIR;
    let top = circle.middle().y - height / 2.0 - if is_apex { space::LOOSE } else { 0.0 };
    if circle.right() < tear.unwrap_or(ring.middle().x) {
        let width = SLOT_WIDTH.min(edge.x - ring.x);
        (Rect::new(edge.x - width, top, width, height), Align::Right)
    } else {
        (Rect::new(edge.right(), top, SLOT_WIDTH.min(ring.right() - edge.right()), height), Align::Left)
    }
}

fn draw_voter(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voter: &Voter<'_>, circle: Rect) {
    let radius = circle.w / 2.0;
    let small = canvas.fonts.small;
    let below = |distance| circle.middle().by(0.0, distance);
    let (status, status_paint) = voter.status(scene, canvas);
    let has_words = radius >= MEDIUM_FACE * small;
    let mut shapes = voter.dial(scene, circle, radius * RIM);
    if radius >= FULL_FACE * small {
        let epoch_size = (radius * EPOCH_SIZE).round();
        let is_large = Viewport::of(scene.stage).is_compact && radius >= FULL_FACE * canvas.fonts.name;
        let name_size = if is_large { canvas.fonts.name } else { small };
        shapes.extend([
            Shape::text(below(-radius * NAME_RISE), canvas.name(voter.id), name_size, voter.ink())
                .bold()
                .centred(),
            Shape::text(below(radius * EPOCH_DROP), voter.epoch_text(scene), epoch_size, voter.ink())
                .bold()
                .centred(),
            Shape::text(below(radius * STATUS_DROP), status, small, status_paint).centred(),
        ]);
    } else {
        let (detail, paint) = match voter.health {
            Health::Up if has_words => (voter.epoch_text(scene), Paint::Ink),
            _ if has_words => (status, status_paint),
            _ if scene.shows(Sign::Epochs) => (format!("e{}", voter.known_epoch(scene)), Paint::Quiet),
            _ => (String::new(), Paint::Quiet),
        };
        let size = (radius * NUMBER_SIZE).round().max(canvas.fonts.text);
        let drop = if has_words { space::HAIR } else { 0.0 };
        let number = voter.short_name();
        shapes.push(Shape::text(below(drop - small / 2.0), number, size, voter.ink()).bold().centred());
        shapes.push(Shape::text(below(2.0 * drop + size / 2.0 + 1.0), detail, small, paint).centred());
    }
    canvas.add(format!("voter {}", voter.id), Layer::Body, Some(voter.id), shapes);
    let (icon, paint) = match (voter.crown(), voter.health) {
        (Some(paint), _) => (CROWN, paint),
        (None, Health::Down) => (CROSS, Paint::Bad),
        (None, Health::Paused) => (PAUSE, Paint::Quiet),
        (None, Health::Up) => return,
    };
    if has_words {
        let centre = below(-radius * EMBLEM_RISE);
        if voter.crown().is_some() {
            let crown = Landmark::Crown(scene.stage.subject.partition(), voter.id);
            canvas.landmark(crown, Rect::around(centre, small, small));
        }
        let emblem = Shape::icon(icon, centre, radius * EMBLEM_SCALE, paint);
        canvas.add(format!("emblem {}", voter.id), Layer::Marker, Some(voter.id), vec![emblem]);
    }
}
