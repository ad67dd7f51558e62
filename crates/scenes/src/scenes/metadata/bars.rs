//! A bar for each controller, beside the records that it has.

use super::Context;
use crate::geometry::{Point, Rect};
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::picture::icons::{CROSS, CROWN, PAUSE};
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::metadata::state::{LogReplica, LogStore};
use crate::state::metadata::wording;
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::view::{ControllerView, Health, QuorumRole};
use std::ops::Range;

/// The part of the panel that the bars take, and the limits for one column.
const SHARE: f64 = 0.22;
const MIN_COLUMN: f64 = 14.0;
const MAX_COLUMN: f64 = 50.0;
/// From this width, a column has a symbol beside its number.
const SYMBOL_FROM: f64 = 24.0;

pub(super) struct Bars<'b> {
    pub(super) context: &'b Context<'b>,
    pub(super) log: &'b LogStore,
    pub(super) rows: &'b [(Range<Offset>, Rect)],
    /// The line of a divergent tail, and its controller.
    pub(super) tail: Option<(NodeId, Rect)>,
}

pub(super) fn width(log: &LogStore, panel: f64) -> f64 {
    let count = log.replicas.len() as f64;
    (panel * SHARE).clamp(count * MIN_COLUMN, count * MAX_COLUMN)
}

impl Bars<'_> {
    /// Draws the columns, whose first `header` units hold the numbers. Returns their lower ends.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, area: Rect, header: f64) -> Vec<(NodeId, Point)> {
        let controllers = self.log.replicas.iter().zip(&self.context.scene.view.controllers);
        let mut feet = Vec::new();
        for ((replica, controller), column) in controllers.zip(area.columns(self.log.replicas.len(), 0.0)) {
            let mut body = column;
            draw_name(canvas, controller, body.cut_top(header));
            self.draw_bar(canvas, replica, controller.health, body);
            let fault =
                parts::fault_label(canvas, controller.health).map(|(text, _)| text).unwrap_or_default();
            let extent = self.context.stage.count("meta.log-ends", wording::last(replica.end));
            canvas.anchor(replica.node, body.inset(1.0, 0.0), &[&fault, &extent]);
            canvas.target(Hit::Node(replica.node), Rect { h: header, ..column }, String::new());
            canvas.alias(replica.node, Place::Controllers);
            feet.push((replica.node, column.at(0.5, 1.0)));
        }
        feet
    }

    fn draw_bar(&self, canvas: &mut Canvas<'_>, replica: &LogReplica, health: Health, body: Rect) {
        let track = Rect::around(body.middle(), (body.w * 0.42).round(), body.h);
        let corner = track.w / 3.0;
        let reached = self.rows.iter().rfind(|(offsets, _)| offsets.start < replica.shared_end).map_or(
            track.y,
            |(offsets, row)| {
                let held = replica.shared_end.min(offsets.end).0 - offsets.start.0;
                row.y + row.h * held as f64 / (offsets.end.0 - offsets.start.0).max(1) as f64
            },
        );
        let paint = if health == Health::Down { Paint::Quiet } else { Paint::Heart };
        let edge = if replica.shared_end < replica.end { Paint::Bad } else { Paint::None };
        let shapes = vec![
            Shape::rect(Rect::around(track.middle(), stroke::THIN, track.h), 0.0, Paint::Line),
            Shape::rect(Rect { h: reached - track.y, ..track }, corner, Paint::Panel)
                .edged(edge, stroke::THICK),
            Shape::rect(Rect { h: reached - track.y, ..track }, corner, paint).faded(0.5),
        ];
        canvas.add(format!("bar {}", replica.node), Layer::Wire, Some(replica.node), shapes);
        if let Some((node, row)) = self.tail.filter(|(node, _)| *node == replica.node) {
            let piece = Rect { y: row.y, h: row.h, ..track }.inset(0.0, space::HAIR);
            canvas.add(
                format!("tail {node}"),
                Layer::Body,
                Some(node),
                vec![Shape::rect(piece, corner, Paint::Bad)],
            );
        }
    }
}

fn draw_name(canvas: &mut Canvas<'_>, controller: &ControllerView, cell: Rect) {
    let (symbol, paint) = match (controller.health, controller.role) {
        (Health::Down, _) => (Some(CROSS), Paint::Bad),
        (Health::Paused, _) => (Some(PAUSE), Paint::Quiet),
        (Health::Up, QuorumRole::Leader) => (Some(CROWN), Paint::Lead),
        (Health::Up, _) => (None, Paint::Ink),
    };
    let symbol = if cell.w >= SYMBOL_FROM { symbol } else { None };
    let at = cell.at(if symbol.is_some() { 0.28 } else { 0.5 }, 0.5);
    let mut shapes =
        vec![Shape::text(at, controller.id.number().to_string(), canvas.fonts.text, paint).bold().centred()];
    shapes.extend(
        symbol.map(|symbol| Shape::icon(symbol, cell.at(0.7, 0.5), (cell.w / 6.0).round() / 10.0, paint)),
    );
    canvas.add(format!("name {}", controller.id), Layer::Front, Some(controller.id), shapes);
}
