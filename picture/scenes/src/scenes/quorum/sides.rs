//! The two sides of a split quorum, each on its own ground and with its share of the votes.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::ground::{self, Membership};
use crate::parts::split;
use crate::parts::voter::Voter;
use crate::picture::layout::space;
use crate::picture::{Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::id::NodeId;
use kraftscope_core::sort::Order;
use kraftscope_core::view::Health;
use kraftscope_words::caption::Sides;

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
    voters.order_by(|voter| (sides.larger.contains(&voter.id), voter.id));
    Some(sides)
}

/// Seats a side of two lowest, and returns the line of the tear, which is level with `divide`. One voter against
/// three or four keeps its seat, and has a gap in each wire.
pub(super) fn divide_circle(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voters: &mut [Voter<'_>],
    divide: Rect,
) -> Option<Rect> {
    let sides = of(scene, voters)?;
    let pair = [&sides.larger, &sides.smaller].into_iter().find(|side| side.len() == 2)?;
    let count = voters.len() - 2;
    let (upper, lower) = voters.split_at_mut(count);
    let rising = lower.iter_mut().filter(|voter| !pair.contains(&voter.id));
    for (up, down) in rising.zip(upper.iter_mut().filter(|voter| pair.contains(&voter.id))) {
        std::mem::swap(up, down);
    }
    canvas.sides = Some(sides);
    let mut below = canvas.area.grow(space::TIGHT);
    let above = below.cut_top(divide.y + space::HAIR - below.y);
    let line = below.cut_top(divide.h - space::TIGHT).inset(space::TIGHT, 0.0);
    let [first, second] = Share::both(voters, count);
    canvas.add("side grounds", Layer::Ground, None, vec![first.ground(above), second.ground(below)]);
    draw_tear(canvas, voters, count, line);
    Some(line)
}

/// Draws the tear below the first `count` voters, between the titles of both sides.
pub(super) fn draw_tear(canvas: &mut Canvas<'_>, voters: &[Voter<'_>], count: usize, mut line: Rect) {
    let size = canvas.fonts.small;
    for (index, (share, arrow)) in Share::both(voters, count).into_iter().zip(['↑', '↓']).enumerate() {
        let text = format!("{arrow} {}", share.title(canvas));
        let width = bold_width_of(&text, size) + space::SNUG;
        let area = if index == 0 { line.cut_left(width) } else { line.cut_right(width) };
        let title = Shape::text(area.middle(), text, size, share.ink()).bold().centred();
        // On a phone, a long title reaches a wire.
        let ground = Shape::rect(title.text_area().unwrap_or_default(), 0.0, Paint::Paper);
        canvas.add(format!("side {index}"), Layer::Note, None, vec![ground, title]);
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

    fn ground(self, area: Rect) -> Shape {
        ground::area(area, if self.is_majority() { Membership::InSync } else { Membership::Location })
    }

    /// `2 of 5: no majority`.
    fn title(self, canvas: &Canvas<'_>) -> String {
        let count = canvas
            .stage
            .fill("sides.count", &[("n", self.running.to_string()), ("of", self.voters.to_string())]);
        let verdict = canvas.stage.text(if self.is_majority() { "sides.majority" } else { "no-majority" });
        canvas.stage.fill("named", &[("node", count), ("label", verdict)])
    }
}
