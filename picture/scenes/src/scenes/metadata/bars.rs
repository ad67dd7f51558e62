//! The controllers, each above a bar beside the records that it has.

use super::Context;
use super::ports::Ports;
use crate::geometry::{Point, Rect};
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::parts::figure::{self, Figure, Rank};
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::state::metadata::state::{LogReplica, LogStore};
use crate::state::metadata::wording;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{ControllerView, Health, QuorumRole};

/// The part of the shelf that the bars usually take and at most, and the limits for one column.
const SHARE: f64 = 0.26;
const MAX_SHARE: f64 = 0.38;
const MIN_COLUMN: f64 = 28.0;
const MAX_COLUMN: f64 = 50.0;
const MAX_BAR: f64 = 12.0;

pub(super) struct Bars<'b> {
    pub(super) context: &'b Context<'b>,
    pub(super) log: &'b LogStore,
    pub(super) ports: &'b Ports,
    /// The line of a divergent tail, and its controller.
    pub(super) tail: Option<(NodeId, Rect)>,
}

pub(super) fn width(log: &LogStore, shelf: f64) -> f64 {
    let count = log.replicas.len() as f64;
    (shelf * SHARE).clamp(count * MIN_COLUMN, count * MAX_COLUMN).min(shelf * MAX_SHARE)
}

fn is_leader(controller: &ControllerView) -> bool {
    controller.role == QuorumRole::Leader && controller.health != Health::Down
}

impl Bars<'_> {
    /// Draws the columns, whose figures are above the shelf. Returns their lower ends.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) -> Vec<(NodeId, Point)> {
        let scene = self.context.scene;
        let controllers = self.log.replicas.iter().zip(&scene.view.controllers);
        let mut feet = Vec::new();
        for ((replica, controller), column) in controllers.zip(area.columns(self.log.replicas.len(), 0.0)) {
            let head = Rect { h: self.ports.shelf.y - space::TIGHT - column.y, ..column };
            let square = figure::below_crown(head.inset(column.w / 20.0, 0.0));
            let has_successor =
                scene.view.controllers.iter().any(|it| is_leader(it) && it.epoch > controller.epoch);
            let rank = match (is_leader(controller), has_successor) {
                (true, true) => Rank::StaleLeader,
                (true, false) => Rank::Leader,
                (false, _) => Rank::Standby,
            };
            let square = Rect { y: head.bottom() - square.h, ..square };
            Figure::of(scene, replica.node, controller.health).ranked(rank).draw(
                canvas,
                replica.node,
                square,
            );
            self.draw_bar(canvas, replica, rank, controller.health, column);
            let fault =
                parts::fault_label(canvas, controller.health).map(|(text, _)| text).unwrap_or_default();
            let extent = self.context.stage.count("meta.log-ends", wording::last(replica.end));
            // A request to another controller passes above a figure without a crown.
            let top = if rank == Rank::Standby { square.y } else { column.y };
            let body = Rect { y: top, h: column.bottom() - top, ..column };
            canvas.anchor(replica.node, body, &[&fault, &extent]);
            canvas.alias(replica.node, Place::Controllers);
            feet.push((replica.node, column.at(0.5, 1.0)));
        }
        feet
    }

    fn draw_bar(
        &self,
        canvas: &mut Canvas<'_>,
        replica: &LogReplica,
        rank: Rank,
        health: Health,
        column: Rect,
    ) {
        let width = (column.w * 0.32).round().min(MAX_BAR);
        let top = self.ports.level(Offset(0));
        let bottom = self.ports.rows.last().map_or(top, |(_, row)| row.bottom());
        let track = Rect::new(column.middle().x - width / 2.0, top, width, bottom - top);
        let bar = Rect { h: self.ports.level(replica.shared_end) - top, ..track };
        let paint = if health == Health::Down { Paint::Quiet } else { Paint::Heart };
        let edge = if replica.shared_end < replica.end { Paint::Bad } else { Paint::None };
        let shapes = vec![
            Shape::rect(track, width / 2.0, Paint::Bed),
            Shape::rect(bar, width / 2.0, Paint::Panel).edged(edge, stroke::THICK),
            Shape::rect(bar, width / 2.0, paint).faded(if rank == Rank::Leader { 0.85 } else { 0.45 }),
        ];
        canvas.add(format!("bar {}", replica.node), Layer::Wire, Some(replica.node), shapes);
        if let Some((node, row)) = self.tail.filter(|(node, _)| *node == replica.node) {
            let piece = Rect { y: row.y, h: row.h, ..track }.inset(0.0, space::HAIR);
            let shape = Shape::rect(piece, width / 2.0, Paint::Bad);
            canvas.add(format!("tail {node}"), Layer::Body, Some(node), vec![shape]);
        }
    }
}
