//! The Quorum scene: a Raft election among the KRaft controllers, or in kafkaraft mode among a partition's replicas.
//!
//! The voters sit in a [`ring`], with their timers and votes. Beside it, or below it on a phone, their `logs` are
//! aligned in `rows`. The `plan` depends on nothing that an election changes, so nothing moves during one.

mod columns;
mod legend;
mod logs;
mod notes;
mod overlap;
mod plan;
mod rows;
mod sides;

use crate::parts::canvas::{Canvas, Scene};
use crate::parts::election::draw_steps;
use crate::parts::facts::Fact;
use crate::parts::ring::{self, Member, Votes, Words};
use crate::parts::voter::{self, Voter};
use kraftscope_words::Sign;
use logs::Logs;
use notes::Focus;
use overlap::Overlap;
use plan::Plan;
use std::rc::Rc;

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let voters = voter::all(scene.view, scene.stage.subject.partition());
    let (mut canvas, plan) = plan::arrange(scene, voters.len());
    let seating = &plan.seating;
    let votes = Votes::of(scene, &voters);
    let members: Vec<Member<'_>> = voters.iter().map(|voter| member(scene, &canvas, voter, &plan)).collect();
    if let Some(strip) = plan.phases {
        draw_steps(scene, &mut canvas, &voters, strip);
    }
    canvas.tracks = Rc::new(ring::draw(scene, &mut canvas, &members, seating, &votes, seating.area));
    let is_split = sides::draw(scene, &mut canvas, &voters, seating, plan.sides);
    if let Some(line) = plan.tallies {
        votes.draw_together(scene, &mut canvas, line);
    } else if !is_split {
        votes.draw_majority(&mut canvas, plan.sides, 0.5);
    }
    let has_slots = seating.words >= Words::Slot;
    let shelves = members.iter().zip(&plan.rows);
    let shelves = shelves.map(|(member, row)| rows::draw(scene, &mut canvas, member, *row, has_slots));
    let shelves: Vec<_> = shelves.collect();
    if scene.shows(Sign::MetadataLog) {
        let focus = Focus::of(scene, &voters);
        Logs { scene, voters: &voters, focus: &focus }.draw(&mut canvas, &shelves, plan.ruler);
        focus.draw(&mut canvas, plan.note.unwrap_or(plan.legend));
        if plan.note.is_some() || !focus.has_sentence() {
            legend::draw(scene, &mut canvas, &voters, plan.legend);
        }
        if let Some(overlap) = Overlap::of(scene, &voters) {
            overlap.draw(&mut canvas);
            overlap.surround(&mut canvas, &voters, seating);
        }
    }
    canvas
}

fn member<'v>(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, voter: &Voter<'v>, plan: &Plan) -> Member<'v> {
    // The status names the vote only if that has no line of its own.
    let voted = if plan.seating.words < Words::Vote { voter.voted } else { None };
    Member {
        id: voter.id,
        health: voter.health,
        rank: voter.rank(),
        status: Fact::from(Voter { voted, ..voter.clone() }.status(scene, canvas)),
        epoch: voter.epoch_text(scene),
        description: voter.description(scene, canvas),
        voter: Some(voter.clone()),
    }
}
