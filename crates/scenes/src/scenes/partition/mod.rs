//! The Partition scene, with one lane for each replica, and the Logs scene, with one lane for each partition.
//!
//! `plan` chooses a `density` and divides the stage between the lanes, the `cards` around them and the gutters.
//! `replicas` or `logs` then draws the lanes. A Raft group has a `timer` in each lane and a `majority` below them,
//! both made of the Quorum scene's parts.

mod cards;
mod control;
mod density;
mod heading;
mod lane;
mod logs;
mod majority;
mod marks;
mod plan;
mod records;
mod replicas;
mod routes;
mod status;
mod timer;

use crate::canvas::{Canvas, Scene};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::view::PartitionView;
use kraftscope_tutorials::Sign;
use plan::Plan;
use routes::Routes;
use std::rc::Rc;

/// The most partitions that the Logs scene shows.
const MAX_LANES: usize = 6;

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let rows: Vec<&PartitionView> = scene.stage.subject.partitions(scene.view).take(MAX_LANES).collect();
    let partition = scene.stage.subject.partition().and(rows.first().copied());
    let plan = Plan::choose(scene, &rows, partition);
    let mut canvas = Canvas::new(scene, plan.height());
    canvas.by_key = partition.is_none();
    let areas = plan.arrange(canvas.area);
    let mut routes = Routes::new(areas.left_gutter, areas.right_gutter, canvas.picture.width);
    match partition {
        Some(row) => replicas::draw(scene, &mut canvas, &mut routes, &plan, row, areas.lanes),
        None => logs::draw(scene, &mut canvas, &mut routes, &plan, &rows, areas.lanes),
    }
    plan.writers.draw(scene, &mut canvas, routes.for_writers(), areas.writers);
    plan.readers.draw(scene, &mut canvas, routes.for_readers(), areas.readers);
    canvas.tracks = Rc::new(routes);
    canvas
}

/// Whether partitions have an ISR, and the lesson has introduced it. A client does not know it.
fn shows_isr(scene: &Scene<'_, '_>) -> bool {
    scene.view.mode.replication() == ReplicationPlane::Isr
        && scene.shows(Sign::Isr)
        && !scene.is_seen_by_client()
}

/// Whether the partition is a Raft group, and the lesson has introduced elections. A client sees none of them.
fn shows_election(scene: &Scene<'_, '_>) -> bool {
    scene.is_raft_group() && scene.shows(Sign::Votes) && !scene.is_seen_by_client()
}

/// Whether epochs are named above the records. A drawing's records name their own.
fn names_epochs(scene: &Scene<'_, '_>) -> bool {
    scene.shows(Sign::Epochs) && !scene.is_drawn()
}
