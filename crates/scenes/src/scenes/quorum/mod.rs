//! The Quorum scene: a Raft election among the KRaft controllers, or in kafkaraft mode among a partition's replicas.
//!
//! Each voter appears once, with its timer, its vote and the end of its log. Three to five voters are `cards` with a
//! wire between each two. Other quorums, drawn logs and small stages get a `table` of rows. The choice depends on
//! nothing that an election changes: logs that drift apart are folded.

mod cards;
mod columns;
mod face;
mod legend;
mod logs;
mod notes;
mod overlap;
mod plan;
mod seating;
mod sides;
mod table;
mod votes;
mod wires;

use crate::parts::canvas::{Canvas, Scene};
use crate::parts::voter;

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let voters = voter::all(scene.view, scene.stage.subject.partition());
    match seating::arrange(scene, voters.len()) {
        Some((canvas, seating)) => cards::draw(scene, canvas, voters, &seating),
        None => table::draw(scene, voters),
    }
}
