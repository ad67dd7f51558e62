//! Marks the options of a question. A mark is part of the layout, so it moves with its process or its offsets.

use crate::geometry::{Curve, Point, Rect};
use crate::guess::{Guess, GuessStatus, MarkStyle, Spot, letter};
use crate::parts::canvas::{Canvas, Cell};
use crate::picture::icons::{DIAMOND, POINTER, TICK};
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Form, Layer, Paint, Picture, Shape};

/// Starts the key of a mark. The indexes of its option and of its area follow.
const KEY: &str = "guess ";
/// The radius of the badge with the option's letter, in ems of small print.
const BADGE_EMS: f64 = 0.92;
/// Where a letter looks for room, and how many steps away. It would rather be beside its figure than in the next row.
const DIRECTIONS: [(f64, f64); 8] =
    [(-1.0, 0.0), (1.0, 0.0), (-1.0, 1.0), (1.0, 1.0), (0.0, 1.0), (0.0, -1.0), (-1.0, -1.0), (1.0, -1.0)];
const MAX_STEPS: u32 = 40;
/// The radius of a pin's disc, as a share of a letter's.
const DISC_SHARE: f64 = 0.9;
/// The distance between a badge and the edge of the picture, which would cut off its outline. It gives way where the
/// badge would otherwise cover a text.
const EDGE_GAPS: [f64; 3] = [stroke::THIN + space::HAIR, 1.0, 0.0];

pub(crate) fn draw(canvas: &mut Canvas<'_>) {
    let guesses = canvas.stage.marks.guesses;
    let all: Vec<Vec<Rect>> = guesses.iter().map(|guess| areas(canvas, guess)).collect();
    // Offering only the options that fit a small stage would steer the choice.
    if is_open(canvas) && all.iter().any(Vec::is_empty) {
        return;
    }
    for (guess, areas) in guesses.iter().zip(&all) {
        let owner = if let [spot] = &guess.spots[..] { spot.node() } else { None };
        for (index, &area) in areas.iter().enumerate() {
            let shapes = match guess.spots.iter().find_map(|spot| figure_in(canvas, spot, area)) {
                Some(_) if canvas.narrow && canvas.stage.marks.style == MarkStyle::Pins => {
                    mark(canvas, guess, area, after_name(canvas, area))
                }
                Some(figure) => on_figure(canvas, guess, area, figure),
                None => under_records(canvas, guess, area, &all),
            };
            canvas.add(format!("{KEY}{} {index}", guess.option), Layer::Front, owner, shapes);
            canvas.omit();
        }
    }
}

/// The square of a spot's process, if that is in this area. Without a figure, the end of the area takes its place.
fn figure_in(canvas: &Canvas<'_>, spot: &Spot, area: Rect) -> Option<Rect> {
    let Spot::Node(node) = spot else { return None };
    let anchor = canvas.find(Place::Node(*node)).filter(|anchor| area.contains(anchor.area.middle()))?;
    Some(canvas.figure(anchor.place).unwrap_or(Rect::around(anchor.area.at(1.0, 0.5), 0.0, 0.0)))
}

/// A letter on the lower left corner of a figure, where it has neither a crown nor a badge.
fn on_figure(canvas: &Canvas<'_>, guess: &Guess, area: Rect, figure: Rect) -> Vec<Shape> {
    let inset = (figure.w / 2.0 - BADGE_EMS * canvas.fonts.small - space::NORMAL).clamp(-space::TIGHT, 0.0);
    let mut shapes = mark(canvas, guess, area, figure.at(0.0, 1.0).by(inset, 0.0));
    if canvas.stage.marks.style == MarkStyle::Action {
        let ring = Shape::rect(figure.grow(space::TIGHT), figure.w / 2.0, Paint::None);
        shapes.insert(2, ring.edged(Paint::Blue, stroke::THICK));
    }
    shapes
}

/// The place after the first line of text in a process's area. On a phone, a pin would hide its figure or the next one.
fn after_name(canvas: &Canvas<'_>, area: Rect) -> Point {
    let texts = || canvas.picture.items.iter().flat_map(|item| item.texts()).map(|(_, text)| text);
    let own = texts().filter(|text| area.contains(text.middle()));
    let Some(mut line) = own.min_by(|one, other| one.y.total_cmp(&other.y)) else { return area.at(1.0, 0.5) };
    let y = line.middle().y;
    let follows = |text: &Rect, line: Rect| {
        (text.y..text.bottom()).contains(&y)
            && text.right() > line.right()
            && text.x < line.right() + space::WIDE
    };
    while let Some(next) = texts().find(|text| follows(text, line)) {
        line = next;
    }
    Point::new(line.right() + space::TIGHT + BADGE_EMS * canvas.fonts.small, y)
}

/// A bracket below some records, with the letter on it. Below another option's, it is lower.
fn under_records(canvas: &Canvas<'_>, guess: &Guess, area: Rect, all: &[Vec<Rect>]) -> Vec<Shape> {
    let inner = all.iter().flatten().find(|other| other.w < area.w && area.contains(other.middle()));
    let area = area.grow(if inner.is_some() { space::SNUG } else { 0.0 });
    let [left, right] = [0.0, 1.0].map(|side| area.at(side, 1.0).by(0.0, space::SNUG));
    let at = match inner {
        Some(inner) if inner.middle().x > area.middle().x => left.by(space::WIDE, space::TIGHT),
        Some(_) => right.by(-space::WIDE, space::TIGHT),
        None => left.towards(right, 0.5).by(0.0, space::TIGHT),
    };
    let bracket = Curve::bends(&[left.by(0.0, -space::NORMAL), left, right, right.by(0.0, -space::NORMAL)]);
    let mut shapes = mark(canvas, guess, area, at);
    shapes.insert(2, Shape::curve(bracket, Paint::Ink, stroke::MEDIUM));
    shapes
}

fn is_open(canvas: &Canvas<'_>) -> bool {
    canvas.stage.marks.guesses.iter().any(|guess| guess.status == GuessStatus::Open)
}

/// Where an option's spots are drawn. Each process has its own letter, and neighbouring records share one.
fn areas(canvas: &Canvas<'_>, guess: &Guess) -> Vec<Rect> {
    let mut areas: Vec<Rect> = Vec::new();
    for spot in &guess.spots {
        let Some(next) = area(canvas, spot) else { continue };
        let is_shared = |last: &Rect| match spot {
            Spot::Node(_) => *last == next,
            Spot::Offsets { .. } => last.grow(space::WIDE).overlaps(&next),
        };
        match areas.last_mut() {
            Some(last) if is_shared(last) => *last = last.union(next),
            _ => areas.push(next),
        }
    }
    areas
}

fn area(canvas: &Canvas<'_>, spot: &Spot) -> Option<Rect> {
    match spot {
        Spot::Node(node) => canvas.find(Place::Node(*node)).map(|anchor| anchor.area),
        Spot::Offsets { partition, offsets, broker } => {
            let is_meant = |cell: &&Cell| {
                cell.replica.partition == *partition
                    && offsets.contains(&cell.offset)
                    && broker.is_none_or(|broker| broker == cell.replica.broker)
            };
            canvas.cells.iter().filter(is_meant).map(|cell| cell.area).reduce(Rect::union)
        }
    }
}

/// The invisible areas that can be clicked, and a badge as near to `at` as there is room.
fn mark(canvas: &Canvas<'_>, guess: &Guess, area: Rect, at: Point) -> Vec<Shape> {
    let size = canvas.fonts.small;
    let reach = BADGE_EMS * size;
    let centre = free_place(canvas, at, reach);
    let mut shapes = vec![
        Shape::rect(area, 0.0, Paint::None).faded(0.0),
        Shape::new(Form::Arc(centre, reach, 1.0), Paint::None).faded(0.0),
    ];
    let diameter = 2.0 * DISC_SHARE * reach;
    let disc = |paint| Shape::rect(Rect::around(centre, diameter, diameter), reach, paint);
    shapes.extend(match canvas.stage.marks.style {
        MarkStyle::Options => letter_badge(guess, centre, reach, size),
        MarkStyle::Action => [
            disc(Paint::Blue).edged(Paint::Panel, stroke::THIN),
            Shape::icon(POINTER, centre, reach / 16.0, Paint::Panel),
        ],
        MarkStyle::Pins => [
            disc(Paint::Ok).edged(Paint::Panel, stroke::THIN),
            Shape::text(centre, (guess.option + 1).to_string(), size, Paint::Panel).bold().centred(),
        ],
    });
    shapes
}

/// A wrong guess is only grey, because red is a failure of the cluster.
fn letter_badge(guess: &Guess, centre: Point, reach: f64, size: f64) -> [Shape; 2] {
    let (ground, edge, ink) = match guess.status {
        GuessStatus::Open => (Paint::Panel, Paint::Ink, Paint::Ink),
        GuessStatus::Chosen => (Paint::Ink, Paint::Panel, Paint::Panel),
        GuessStatus::Right => (Paint::Ok, Paint::Panel, Paint::Panel),
        GuessStatus::Wrong => (Paint::Bed, Paint::Faint, Paint::Quiet),
    };
    let scale = reach / 10.0;
    let sign = match guess.status {
        GuessStatus::Right => Shape::icon(TICK, centre, scale / 2.0, ink),
        _ => Shape::text(centre, letter(guess.option), size, ink).bold().centred(),
    };
    [Shape::icon(DIAMOND, centre, scale, ground).edged(edge, stroke::THIN / scale), sign]
}

/// The point nearest to `wanted` at which a badge covers no text, no session ring and no other badge.
fn free_place(canvas: &Canvas<'_>, wanted: Point, reach: f64) -> Point {
    // The footer gets its countdown later.
    let mut taken = vec![canvas.footer];
    for item in &canvas.picture.items {
        taken.extend(item.texts().map(|(_, area)| area));
        // A larger ring is an election timer, which surrounds its figure.
        taken.extend(item.shapes.iter().filter_map(|shape| match shape.form {
            Form::Arc(centre, radius, _) if radius > reach / 2.0 && radius <= reach => {
                Some(Rect::around(centre, 1.5 * radius, 1.5 * radius))
            }
            _ => None,
        }));
    }
    let is_free = |centre: &Point| {
        let is_outside = |x: f64, y: f64| match canvas.stage.marks.style {
            MarkStyle::Pins => x.hypot(y) >= DISC_SHARE * reach,
            MarkStyle::Options | MarkStyle::Action => x.abs() + y.abs() >= reach,
        };
        taken
            .iter()
            .map(|area| area.nearest(*centre))
            .all(|near| is_outside(near.x - centre.x, near.y - centre.y))
    };
    let whole = Rect::new(0.0, 0.0, canvas.picture.width, canvas.picture.height);
    let place_within = |bounds: Rect| {
        let start = bounds.nearest(wanted);
        let steps = (0..=MAX_STEPS).map(|step| f64::from(step) * space::HAIR);
        let around = |length: f64| DIRECTIONS.map(|(x, y)| bounds.nearest(start.by(x * length, y * length)));
        steps.flat_map(around).find(is_free)
    };
    let bounds @ [.., widest] = EDGE_GAPS.map(|gap| whole.grow(-reach - gap));
    bounds.into_iter().find_map(place_within).unwrap_or_else(|| widest.nearest(wanted))
}

/// Says that the marks can be chosen, unless the footer is in use.
pub(crate) fn invite(canvas: &mut Canvas<'_>) {
    if canvas.stage.marks.style != MarkStyle::Options
        || !is_open(canvas)
        || canvas.picture.guesses().next().is_none()
    {
        return;
    }
    let footer = canvas.footer;
    if canvas.picture.items.iter().flat_map(|item| item.texts()).all(|(_, text)| !text.overlaps(&footer)) {
        let text = Shape::text(footer.middle(), canvas.stage.text("point"), canvas.fonts.text, Paint::Blue);
        canvas.add_idle(Place::Scene, vec![text.centred().fitted(footer.w)]);
    }
}

impl Picture {
    /// The option of each mark, with its area and the area of its letter.
    pub fn guesses(&self) -> impl Iterator<Item = (usize, [Rect; 2])> {
        self.items.iter().filter_map(|item| {
            let (option, _) = item.key.strip_prefix(KEY)?.split_once(' ')?;
            let Form::Box(frame, _) = item.shapes.first()?.form else { return None };
            let Form::Arc(centre, reach, _) = item.shapes.get(1)?.form else { return None };
            Some((option.parse().ok()?, [frame, Rect::around(centre, 2.0 * reach, 2.0 * reach)]))
        })
    }

    /// The option that is marked at this point, given in CSS pixels. Of nested marks, the inner one counts.
    pub fn guess_at(&self, at: Point) -> Option<usize> {
        let at = Point::new(at.x / self.scale, at.y / self.scale);
        let areas = self.guesses().flat_map(|(option, areas)| areas.map(|area| (option, area)));
        let found = areas.filter(|(_, area)| area.contains(at)).min_by(|(_, a), (_, b)| a.w.total_cmp(&b.w));
        found.map(|(option, _)| option)
    }
}
