//! The Partition scene, with one lane for each replica, and the Logs scene, with one lane for each partition. The Cluster
//! scene of a single partition is its Partition scene, with a lane for every broker.
//!
//! `plan` chooses a `density` for the lanes and the `cards`, and `replicas` or `logs` draws the lanes. A wide Partition
//! scene has its cards in the `corners`, and `wires` along its `wiring`. A wide Logs scene has a `fan` of wires, and in a
//! single column all messages share a `gutter`. A Raft group has a `timer` in each lane and a `majority` below them.

mod cards;
mod confirmations;
mod control;
mod corners;
mod density;
mod fan;
mod gutter;
mod heading;
mod isr;
mod lane;
mod logs;
mod majority;
mod marks;
mod plan;
mod ports;
mod records;
mod replicas;
mod status;
mod timer;
mod wires;
mod wiring;

use super::control::ControlPlane;
use crate::RecordLabel;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::split;
use crate::picture::layout::space;
use gutter::SharedTrack;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{Health, PartitionView};
use kraftscope_words::Sign;
use plan::Plan;
use ports::{NARROW_TOKEN_WIDTH, Port};
use std::rc::Rc;

/// The most partitions that the Logs scene shows.
const MAX_LANES: usize = 6;

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let rows: Vec<&PartitionView> = scene.stage.subject.partitions(scene.view).take(MAX_LANES).collect();
    let partition = scene.partition.and(rows.first().copied());
    let plan = Plan::choose(scene, &rows, partition);
    let mut canvas = Canvas::new(scene, plan.height(scene));
    canvas.by_key = partition.is_none();
    match partition {
        _ if canvas.narrow => draw_column(scene, &mut canvas, &plan, &rows),
        Some(row) => corners::draw(scene, &mut canvas, &plan, row),
        None => fan::draw(scene, &mut canvas, &plan, &rows),
    }
    canvas
}

/// The cards above and below the lanes, and the track on their right, beside the labels.
fn draw_column(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, plan: &Plan<'_>, rows: &[&PartitionView]) {
    let cards = &plan.cards;
    let mut area = canvas.area;
    area.cut_left(space::HAIR + 1.0);
    // A token may use the margin, and touch the edges of the lanes.
    let x = canvas.picture.width - NARROW_TOKEN_WIDTH / 2.0;
    area.cut_right(NARROW_TOKEN_WIDTH - space::SNUG);
    let mut ports = Vec::new();
    let ring = cards.ring.map(|ring| {
        let block = area.cut_top(cards.block_height).cut_top(cards.block_height - plan.density.gap);
        let drawn = ring.draw_block(scene, canvas, block, 1.0);
        ports.push(Port::of_card(ring.place, Rect::around(drawn.port, 0.0, 0.0)));
        drawn.wires
    });
    let mut placed = cards.control.cut_from(&mut area);
    placed.extend(cards.producers.cut_from(&mut area));
    let lanes = area.cut_top(plan.lanes_height());
    match rows.first() {
        Some(row) if scene.partition.is_some() => replicas::draw(scene, canvas, &mut ports, plan, row, lanes),
        _ => logs::draw(scene, canvas, &mut ports, plan, rows, lanes),
    }
    placed.extend(cards.consumers.cut_from(&mut area.cut_bottom(cards.consumers.height())));
    ports.extend(cards::draw(scene, canvas, placed));
    canvas.tracks = Rc::new(SharedTrack { x, ports });
    if let Some(wires) = ring {
        wires.join(canvas);
    }
}

/// The control plane, if it is drawn as a ring. A close-up needs only the active controller, unless the network is split.
fn ring(scene: &Scene<'_, '_>) -> Option<ControlPlane> {
    let stage = scene.stage;
    let is_kraft = scene.view.ensemble.is_none() && scene.belief.is_none();
    let is_split = is_kraft && stage.hidden.is_empty() && split::of_cluster(scene.view).is_some();
    let is_whole = stage.subject == Subject::Cluster
        || ((stage.is_plain() || is_split) && scene.shows(Sign::Controller));
    if is_whole && !stage.is_bare() && !stage.hidden.contains(&Sign::Controller) {
        ControlPlane::of(scene)
    } else {
        None
    }
}

/// The brokers that have a lane, in their order.
fn brokers<'v>(scene: &Scene<'_, 'v>, row: &PartitionView) -> Vec<NodeId> {
    let all = scene.view.brokers.iter().map(|broker| broker.id);
    let mut brokers: Vec<NodeId> = row.copies.iter().map(|copy| copy.broker).collect();
    if scene.stage.subject == Subject::Cluster {
        brokers.extend(all.filter(|id| row.copies.iter().all(|copy| copy.broker != *id)));
    }
    brokers.order();
    brokers
}

/// Whether partitions have an ISR, and the lesson has introduced it. A client does not know it.
fn shows_isr(scene: &Scene<'_, '_>) -> bool {
    scene.view.mode.replication() == ReplicationPlane::Isr
        && scene.shows(Sign::Isr)
        && !scene.is_seen_by_client()
        && (!scene.stage.is_plain() || has_had_failure(scene))
}

/// The first screen introduces the ISR when it begins to matter.
fn has_had_failure(scene: &Scene<'_, '_>) -> bool {
    let is_changed = |row: &PartitionView| row.leader_epoch.0 > 0 || row.isr.len() < row.replicas.len();
    scene.view.brokers.iter().any(|broker| broker.health != Health::Up)
        || scene.view.partitions.iter().any(is_changed)
}

/// Whether the partition is a Raft group, and the lesson has introduced elections. A client sees none of them.
fn shows_election(scene: &Scene<'_, '_>) -> bool {
    scene.is_raft_group() && scene.shows(Sign::Votes) && !scene.is_seen_by_client()
}

/// Whether epochs are named above the records. A drawing's records and labelled records name their own.
fn names_epochs(scene: &Scene<'_, '_>) -> bool {
    scene.shows(Sign::Epochs) && !scene.is_drawn && scene.stage.marks.record_label != Some(RecordLabel::Epoch)
}

/// Whether a lesson's card is about the replicas' own offsets.
fn names_log_ends(scene: &Scene<'_, '_>) -> bool {
    scene.stage.marks.record_label == Some(RecordLabel::LogEnds)
}
