//! One card for each voter. What happens to a voter takes the place of its status.

use super::logs::Logs;
use super::notes::Focus;
use super::overlap::Overlap;
use super::seating::{CardSize, Seating};
use super::votes::Votes;
use super::{face, legend, sides, wires};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::election::draw_steps;
use crate::parts::slots::Align;
use crate::parts::voter::Voter;
use crate::picture::Shape;
use crate::picture::layout::space;
use crate::text::width_of;
use kraftscope_tutorials::Sign;

pub(super) fn draw<'a>(
    scene: &Scene<'a, '_>,
    mut canvas: Canvas<'a>,
    mut voters: Vec<Voter<'_>>,
    seating: &Seating,
) -> Canvas<'a> {
    let votes = Votes::of(scene, &voters);
    let has_logs = scene.shows(Sign::MetadataLog);
    draw_steps(scene, &mut canvas, &voters, seating.phases);
    votes.draw_majority(&mut canvas, seating.majority, 1.0);
    let tear = sides::divide_cards(scene, &mut canvas, &mut voters, &seating.cards);
    let mut obstacles = [&seating.cards[..], &[seating.phases, seating.majority], tear.as_slice()].concat();
    if has_logs {
        obstacles.extend([seating.note, seating.legend]);
    }
    wires::draw(scene, &mut canvas, &voters, seating, obstacles, tear.map(|line| line.middle().y));
    let size = seating.size;
    let mut rulers = Vec::new();
    let mut lines = Vec::new();
    for (voter, &card) in voters.iter().zip(&seating.cards) {
        face::body(scene, &mut canvas, voter, card);
        let mut inner = card.inset(size.padding + space::HAIR, size.padding);
        let vote = draw_head(scene, &mut canvas, voter, inner.cut_top(size.head), size);
        votes.draw_own(scene, &mut canvas, voter, vote);
        face::site(scene, &mut canvas, voter, &mut inner);
        lines.push(inner.cut_bottom(size.log));
        if size.ruler >= canvas.fonts.small {
            inner.cut_bottom(space::TIGHT);
            rulers.push((Some(voter.id), inner.cut_bottom(canvas.fonts.small)));
        }
    }
    if has_logs {
        let focus = Focus::of(scene, &voters);
        Logs { scene, voters: &voters, focus: &focus }.draw(&mut canvas, &rulers, &lines);
        focus.draw(&mut canvas, seating.note, 0.0);
        legend::draw(scene, &mut canvas, &voters, seating.legend, 1.0);
        if let Some(overlap) = Overlap::of(scene, &voters) {
            overlap.draw(&mut canvas);
            overlap.surround_cards(&mut canvas);
        }
    }
    canvas
}

/// Draws the timer, the name and the status, and returns the line for the vote.
fn draw_head(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voter: &Voter<'_>,
    mut area: Rect,
    size: CardSize,
) -> Rect {
    let fonts = canvas.fonts;
    face::dial(scene, canvas, voter, Rect::around(area.cut_left(size.dial).middle(), size.dial, size.dial));
    area.cut_left(size.padding);
    let line = (area.h / 3.0).min((area.h - fonts.label_height(1)) / 2.0);
    face::title(scene, canvas, voter, area.cut_top(line), fonts.name);
    let vote = area.cut_bottom(line);
    canvas.reserve_slot(voter.id, area, Align::Left);
    let (status, paint) = face::status(scene, canvas, voter, true);
    let spare = area.w - width_of(&status, fonts.text) - space::NORMAL;
    let mut shapes = vec![Shape::text(area.at(0.0, 0.5), status, fonts.text, paint)];
    if let Some(age) = scene.age(voter.id) {
        shapes.push(
            Shape::text(area.at(1.0, 0.5), age.wording(spare, fonts.small), fonts.small, age.paint)
                .aligned(1.0),
        );
    }
    canvas.add_idle(voter.id, shapes);
    vote
}
