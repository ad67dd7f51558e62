//! The Quorum scene: a Raft election among the KRaft controllers, or in kafkaraft mode among a partition's replicas.
//!
//! The ring has the timers, the epochs and the messages. The table has the logs, aligned by offset, and the slots.
//! `plan` decides which of the two a stage gets.

mod columns;
mod logs;
mod notes;
mod overlap;
mod plan;
mod ring;
mod sides;
mod table;

use crate::canvas::{Canvas, Scene};
use crate::election::draw_steps;
use crate::{tally, voter};

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let mut voters = voter::all(scene.view, scene.stage.subject.partition());
    let sides = sides::sort(scene, &mut voters);
    let (mut canvas, plan) =
        plan::arrange(scene, voters.len(), sides.as_ref().map(|sides| sides.smaller.len()));
    canvas.sides = sides;
    if let Some(area) = plan.ring {
        ring::draw(scene, &mut canvas, &voters, area, plan.table.is_none());
    }
    if let Some(table) = &plan.table {
        table::draw(scene, &mut canvas, &voters, table);
    }
    if let Some(tally) = tally::Tally::of(scene, &voters) {
        tally.draw(&mut canvas, plan.tally);
    }
    if let Some(area) = plan.phases {
        draw_steps(scene, &mut canvas, &voters, area);
    }
    canvas
}
