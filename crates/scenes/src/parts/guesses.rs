//! Marks the options of a question. A mark is part of the layout, so it moves with its process or its offsets.

use crate::geometry::{Point, Rect};
use crate::guess::{Guess, GuessStatus, letter};
use crate::parts::canvas::{Canvas, Cell};
use crate::picture::icons::{CROSS, TICK};
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Form, Layer, Paint, Picture, Shape};
use kraftscope_tutorials::Spot;

/// Starts the key of a mark. The indexes of its option and of its area follow.
const KEY: &str = "guess ";
/// The radius of the badge with the option's letter, in ems of small print.
const BADGE_EMS: f64 = 0.72;

pub(crate) fn draw(canvas: &mut Canvas<'_>) {
    let guesses = canvas.stage.guesses;
    let all: Vec<Vec<Rect>> = guesses.iter().map(|guess| areas(canvas, guess)).collect();
    // Offering only the options that fit a small stage would steer the choice.
    if is_open(canvas) && all.iter().any(Vec::is_empty) {
        return;
    }
    let margin = if canvas.narrow { 0.0 } else { space::HAIR };
    for (guess, areas) in guesses.iter().zip(&all) {
        let owner = if let [spot] = &guess.spots[..] { spot.node() } else { None };
        for (index, own) in areas.iter().enumerate() {
            // A frame around another one is larger, and has its badge at the far end.
            let inner = all.iter().flatten().find(|other| other.w < own.w && own.contains(other.middle()));
            let frame = own.grow(if inner.is_some() { margin + space::TIGHT } else { margin });
            let badge = match inner {
                // At a corner, it could belong to either of two lanes.
                _ if matches!(guess.spots[..], [Spot::Node(_), ..]) => {
                    frame.at(1.0, 0.5).by(space::HAIR, 0.0)
                }
                Some(inner) if inner.middle().x > own.middle().x => {
                    frame.at(0.0, 1.0).by(space::SNUG, space::TIGHT)
                }
                _ => frame.at(1.0, 1.0).by(-space::SNUG, space::TIGHT),
            };
            let shapes = mark(canvas, guess, frame, badge);
            canvas.add(format!("{KEY}{} {index}", guess.option), Layer::Front, owner, shapes);
            canvas.omit();
        }
    }
}

fn is_open(canvas: &Canvas<'_>) -> bool {
    canvas.stage.guesses.iter().any(|guess| guess.status == GuessStatus::Open)
}

/// Where an option's spots are drawn. Neighbours share one area.
fn areas(canvas: &Canvas<'_>, guess: &Guess) -> Vec<Rect> {
    let mut areas: Vec<Rect> = Vec::new();
    for next in guess.spots.iter().filter_map(|spot| area(canvas, spot)) {
        match areas.last_mut() {
            Some(last) if last.grow(space::WIDE).overlaps(&next) => *last = union(*last, next),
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
            canvas.cells.iter().filter(is_meant).map(|cell| cell.area).reduce(union)
        }
    }
}

fn union(a: Rect, b: Rect) -> Rect {
    let start = Point::new(a.x.min(b.x), a.y.min(b.y));
    Rect::spanning(start, Point::new(a.right().max(b.right()), a.bottom().max(b.bottom())))
}

/// The frame, and a badge as near to `at` as the picture allows.
fn mark(canvas: &Canvas<'_>, guess: &Guess, frame: Rect, at: Point) -> Vec<Shape> {
    let size = canvas.fonts.small;
    let reach = BADGE_EMS * size;
    let centre = Rect::new(0.0, 0.0, canvas.picture.width, canvas.picture.height).grow(-reach).nearest(at);
    let name = |ink| Shape::text(centre, letter(guess.option), size, ink).bold().centred();
    let icon = |path| Shape::icon(path, centre, reach / 16.0, Paint::Panel);
    let (tone, ground, sign) = match guess.status {
        GuessStatus::Open => (Paint::Blue, Paint::Panel, name(Paint::Blue)),
        GuessStatus::Chosen => (Paint::Blue, Paint::Blue, name(Paint::Panel)),
        GuessStatus::Right => (Paint::Ok, Paint::Ok, icon(TICK)),
        GuessStatus::Wrong => (Paint::Bad, Paint::Bad, icon(CROSS)),
    };
    vec![
        Shape::rect(frame, radius::CARD.min(frame.w / 6.0), Paint::None).edged(tone, stroke::MEDIUM).dashed(),
        Shape::new(Form::Arc(centre, reach, 1.0), ground).edged(tone, stroke::THIN),
        sign,
    ]
}

/// Says that the marks can be chosen, unless the footer is in use.
pub(crate) fn invite(canvas: &mut Canvas<'_>) {
    if !is_open(canvas) || canvas.picture.guesses().next().is_none() {
        return;
    }
    let footer = canvas.footer;
    if canvas.picture.items.iter().flat_map(|item| item.texts()).all(|(_, text)| !text.overlaps(&footer)) {
        let text = Shape::text(footer.middle(), canvas.stage.text("point"), canvas.fonts.text, Paint::Blue);
        canvas.add_idle(Place::Scene, vec![text.centred().fitted(footer.w)]);
    }
}

impl Picture {
    /// The option of each mark, with the area of its frame and that of its badge.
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
