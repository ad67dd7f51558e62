//! The Quorum scene: a Raft election among the KRaft controllers, or in kafkaraft mode among a partition's replicas.
//!
//! Each voter appears once, as a `station` with its timer, its vote and the end of its log. Three to five voters sit in
//! a `circle` with a wire between each two. Other quorums, drawn logs and small stages get a `table` of rows. The
//! choice depends on nothing that an election changes: logs that drift apart are folded.

mod agreement;
mod circle;
mod columns;
mod legend;
mod logs;
mod notes;
mod overlap;
mod plan;
mod seating;
mod sides;
mod station;
mod table;
mod votes;
mod wires;

use crate::parts::canvas::{Canvas, Scene};
use crate::parts::voter;

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let voters = voter::all(scene.view, scene.stage.subject.partition());
    match seating::arrange(scene, voters.len()) {
        Some((canvas, seating)) => circle::draw(scene, canvas, voters, &seating),
        None => table::draw(scene, voters),
    }
}
