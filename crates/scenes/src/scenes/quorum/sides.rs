//! The two sides of a split quorum, each on its own ground and with its share of the votes.

use crate::canvas::{Canvas, Scene};
use crate::geometry::{Point, Rect};
use crate::layout::{Fonts, line_height, radius, space};
use crate::picture::{Layer, Paint, Shape};
use crate::split;
use crate::text::bold_width_of;
use crate::voter::Voter;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;
use kraftscope_words::caption::Sides;

/// The width of the gap between the grounds of a ring.
pub(super) const GAP: f64 = 22.0;
const SWING: f64 = 6.0;

/// The running voters on one side, and all voters.
#[derive(Clone, Copy)]
struct Share {
    running: usize,
    voters: usize,
}

pub(super) fn of(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Option<Sides> {
    let ids: Vec<NodeId> = voters.iter().map(|voter| voter.id).collect();
    split::among(scene.view, &ids)
}

/// Finds the sides, and puts the voters of the smaller one first.
pub(super) fn sort(scene: &Scene<'_, '_>, voters: &mut [Voter<'_>]) -> Option<Sides> {
    let sides = of(scene, voters)?;
    voters.sort_by_key(|voter| (sides.larger.contains(&voter.id), voter.id));
    Some(sides)
}

/// The height that the titles need above a ring.
pub(super) fn title_height(fonts: Fonts) -> f64 {
    fonts.label_height(2)
}

/// Divides the area of a ring at `x`. The first `count` voters are on the left.
pub(super) fn draw_ring(canvas: &mut Canvas<'_>, voters: &[Voter<'_>], count: usize, mut area: Rect, x: f64) {
    split::tear(canvas, Point::new(x, area.y), Point::new(x, area.bottom()), SWING);
    let left = area.cut_left(x - GAP / 2.0 - area.x);
    area.cut_left(GAP);
    let sides = Share::both(voters, count).into_iter().zip([left, area]);
    let large = canvas.fonts.name;
    let is_one_line = sides
        .clone()
        .all(|(share, ground)| bold_width_of(&share.title(canvas), large) + space::LOOSE <= ground.w);
    let size = if is_one_line { large } else { canvas.fonts.small };
    for (index, (share, mut ground)) in sides.enumerate() {
        let mut shapes = vec![share.ground(ground)];
        let mut texts = if is_one_line { vec![share.title(canvas)] } else { share.words(canvas).to_vec() };
        texts.retain(|text| bold_width_of(text, size) <= ground.w);
        let lines = ground.cut_top(title_height(canvas.fonts) + space::TIGHT).rows(
            texts.len(),
            line_height(size),
            0.0,
        );
        for (text, line) in texts.into_iter().zip(lines) {
            shapes.push(Shape::text(line.middle(), text, size, share.ink()).bold().centred());
        }
        canvas.add(format!("side {index}"), Layer::Ground, None, shapes);
    }
}

/// Divides a table after its first `count` rows. Without a ring, it `has_titles`.
pub(super) fn draw_table(
    canvas: &mut Canvas<'_>,
    voters: &[Voter<'_>],
    count: usize,
    rows: &[Rect],
    has_titles: bool,
) {
    let mut line = Rect::spanning(rows[count - 1].at(0.0, 1.0), rows[count].at(1.0, 0.0));
    if has_titles {
        let size = canvas.fonts.small;
        for (index, (share, arrow)) in Share::both(voters, count).into_iter().zip(['↑', '↓']).enumerate()
        {
            let text = format!("{arrow} {}", share.title(canvas));
            let width = bold_width_of(&text, size) + space::SNUG;
            let area = if index == 0 { line.cut_left(width) } else { line.cut_right(width) };
            let title = Shape::text(area.middle(), text, size, share.ink()).bold().centred();
            canvas.add(format!("side {index}"), Layer::Note, None, vec![title]);
        }
    }
    if line.w > 0.0 {
        split::tear(canvas, line.at(0.0, 0.5), line.at(1.0, 0.5), space::TIGHT);
    }
}

impl Share {
    fn both(voters: &[Voter<'_>], count: usize) -> [Share; 2] {
        [&voters[..count], &voters[count..]].map(|side| Share {
            running: side.iter().filter(|voter| !voter.is_observer && voter.health == Health::Up).count(),
            voters: voters.iter().filter(|voter| !voter.is_observer).count(),
        })
    }

    const fn is_majority(self) -> bool {
        2 * self.running > self.voters
    }

    const fn ink(self) -> Paint {
        if self.is_majority() { Paint::Ok } else { Paint::Bad }
    }

    const fn ground(self, area: Rect) -> Shape {
        Shape::rect(area, radius::CARD, if self.is_majority() { Paint::OkBed } else { Paint::Bed })
    }

    /// `2 of 5` and `no majority`.
    fn words(self, canvas: &Canvas<'_>) -> [String; 2] {
        let numbers = [("n", self.running.to_string()), ("of", self.voters.to_string())];
        let verdict = if self.is_majority() { "sides.majority" } else { "no-majority" };
        [canvas.stage.fill("sides.count", &numbers), canvas.stage.text(verdict)]
    }

    fn title(self, canvas: &Canvas<'_>) -> String {
        let [count, verdict] = self.words(canvas);
        canvas.stage.fill("named", &[("node", count), ("label", verdict)])
    }
}
