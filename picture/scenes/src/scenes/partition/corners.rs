//! The Partition scene on a wide stage: cards in the corners, and wires on both sides of the lanes.
//!
//! ```text
//! controller          producers
//!  ├─── lane ═══╤═╤═══════╡
//!  ├─── lane ───╯ │       │
//!  ╰─── lane ─────╯       │
//! ZooKeeper  footer   consumers
//! ```
//!
//! Several cards in one corner form steps, so that the wire of each passes the others.

use super::cards::{self, Cards, Entry};
use super::lane::has_long_drawn_log;
use super::plan::Plan;
use super::ports::{Port, TOKEN_WIDTH};
use super::wiring::{Trunk, Wiring};
use super::{heading, replicas, ring, wires};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::split;
use crate::picture::layout::{Stack, THREE_COLUMNS, Viewport, space};
use crate::scenes::control::ControlPlane;
use kraftscope_core::view::PartitionView;
use kraftscope_words::Sign;
use std::rc::Rc;

/// The width of the left column on a stage that needs the room of its labels for records.
const SLIM_WIDTH: f64 = 40.0;
/// Below this width, the longest log of a drawing needs that room too.
const DRAWN_SLIM_BELOW: f64 = 1200.0;
/// The least width of a low card, in which every label fits on one line.
pub(super) const CARD_WIDTH: f64 = 252.0;
/// The width in which the controller has its leader and its ISR on one line.
const CONTROL_CARD_WIDTH: f64 = 276.0;
/// The distance between the wires of two cards.
const STEP: f64 = 23.0;
const PASSING: f64 = 12.0;
/// The width of the left column, in which the heartbeats' wires have their labels and timers.
const CONTROL_WIDTH: f64 = 166.0;
const SMALL_CONTROL_WIDTH: f64 = 150.0;
const SMALL_BELOW: f64 = 1000.0;
/// The room for a heart on the outermost of those wires.
const TRUNK_WIDTH: f64 = 44.0;
const MAX_LANE_WIDTH: f64 = 1020.0;
/// A ring takes width from the lanes down to the first of these, and the labels beside it down to the second.
const MIN_LANE_WIDTH: f64 = 385.0;
const AMPLE_LANE_WIDTH: f64 = 660.0;
/// The least and the greatest distance between a ring and the lanes.
const MIN_FAN: f64 = 40.0;
const MAX_FAN: f64 = 110.0;

/// The widths of the three columns.
#[derive(Clone, Copy)]
pub(super) struct Columns {
    left: f64,
    pub(super) lanes: f64,
    right: f64,
}

impl Columns {
    pub(super) fn measure(scene: &Scene<'_, '_>, cards: &Cards<'_>) -> Columns {
        let viewport = Viewport::of(scene.stage);
        let mut left = match cards.ring {
            Some(ring) => ring_widths(scene, ring).iter().sum(),
            None if cards.control.is_empty() => space::LOOSE,
            None => control_width(scene),
        };
        if is_slim(scene) {
            // There are no labels to take the room from, and the inner card's wires would cross the lanes.
            left += cards.control.len().saturating_sub(1) as f64 * STEP;
        }
        let gap = if is_slim(scene) { space::TIGHT } else { space::LOOSE };
        let right = gap + clients_steps(cards) + CARD_WIDTH;
        Columns { left, lanes: (viewport.content_width() - left - right).min(MAX_LANE_WIDTH), right }
    }
}

/// The widths of a ring, and of the fan of wires between it and the lanes.
fn ring_widths(scene: &Scene<'_, '_>, ring: ControlPlane) -> [f64; 2] {
    let free = Viewport::of(scene.stage).content_width() - CARD_WIDTH - space::LOOSE;
    let width =
        ring.width(|width| free - width - MIN_FAN >= MIN_LANE_WIDTH).unwrap_or(ControlPlane::LEAST_WIDTHS[1]);
    let most = if scene.shows(Sign::Sessions) { MAX_FAN } else { MIN_FAN };
    [width, (free - width - AMPLE_LANE_WIDTH).clamp(MIN_FAN, most)]
}

/// A former controller takes its room from the labels, so that the lanes hold still.
fn control_width(scene: &Scene<'_, '_>) -> f64 {
    if is_slim(scene) {
        SLIM_WIDTH
    } else if Viewport::of(scene.stage).width < SMALL_BELOW {
        SMALL_CONTROL_WIDTH
    } else {
        CONTROL_WIDTH
    }
}

/// The width that further clients add to their column.
fn clients_steps(cards: &Cards<'_>) -> f64 {
    cards.producers.len().max(cards.consumers.len()).saturating_sub(1) as f64 * STEP
}

pub(super) fn is_slim(scene: &Scene<'_, '_>) -> bool {
    Viewport::of(scene.stage).width < if has_long_drawn_log(scene) { DRAWN_SLIM_BELOW } else { THREE_COLUMNS }
}

/// How far the controller's card reaches over the heads of the lanes.
pub(super) fn overhang(scene: &Scene<'_, '_>) -> f64 {
    let width = match ring(scene) {
        Some(ring) => ring_widths(scene, ring).iter().sum(),
        None if scene.shows(Sign::Controller) => control_width(scene),
        None => CONTROL_CARD_WIDTH,
    };
    (CONTROL_CARD_WIDTH - width).max(0.0)
}

/// The space left of the partition's title. Beside the controller, a slim layout would have no room for that title.
pub(super) fn title_indent(scene: &Scene<'_, '_>) -> f64 {
    if is_slim(scene) { space::TIGHT } else { overhang(scene) + space::TIGHT }
}

/// The heights that the cards add above and below the lanes. The lower ones are beside the footer.
pub(super) fn margins(scene: &Scene<'_, '_>, plan: &Plan<'_>) -> [f64; 2] {
    let Plan { cards, density, .. } = plan;
    // A second card is a step further right, where the title starts.
    let is_beside_title = !is_slim(scene) && cards.control.len() <= 1;
    let title = if is_beside_title { Viewport::of(scene.stage).fonts.label_height(1) } else { 0.0 };
    let is_covered = cards.ring.is_some() && overhang(scene) > 0.0;
    let heading = if is_covered { density.controller.height(Viewport::of(scene.stage).fonts) } else { 0.0 };
    let control = cards.control.height().max(heading) + space::HAIR - density.pill - title;
    let producers =
        cards.producers.height() + density.clearance - heading::height(scene, *density) - density.steps;
    let lower = cards.lower_control.height().max(cards.consumers.height())
        + (density.clearance - plan.below_lanes).max(space::HAIR);
    [control.max(producers), lower - Viewport::of(scene.stage).footer_height() - space::HAIR]
        .map(|height| height.max(0.0))
}

pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, plan: &Plan<'_>, row: &PartitionView) {
    let cards = &plan.cards;
    let columns = Columns::measure(scene, cards);
    let mut middle =
        Rect::around(canvas.area.middle(), columns.left + columns.lanes + columns.right, canvas.area.h);
    middle.h = canvas.footer.bottom() - middle.y;
    let mut left = middle.cut_left(columns.left);
    let mut right = middle.cut_right(columns.right);
    right = right.cut_right(clients_steps(cards) + CARD_WIDTH);
    middle.cut_top(margins(scene, plan)[0]);
    let lanes = middle.cut_top(plan.lanes_height());
    let ring = cards.ring.map(|ring| {
        let mut column = left.cut_left(ring_widths(scene, ring)[0]);
        column.cut_bottom(canvas.footer.h + space::HAIR);
        let heading = (plan.density.controller, column.w.max(CONTROL_CARD_WIDTH));
        (ring.place, ring.draw_column(scene, canvas, column, heading))
    });
    let mut ports = Vec::new();
    replicas::draw(scene, canvas, &mut ports, plan, row, lanes);

    // The wires of the upper and the lower corner pass each other. Those that stay are on the outside.
    let [upper_indent, lower_indent] =
        if scene.view.ensemble.is_some() { [PASSING, 0.0] } else { [0.0, PASSING] };
    let upper_left = Rect { x: left.x + upper_indent, w: CONTROL_CARD_WIDTH - upper_indent, ..left };
    let lower_left = Rect { x: left.x + lower_indent, w: CARD_WIDTH, ..left };
    let corners = [
        Corner { stack: &cards.control, column: upper_left, is_upper: true, is_left: true },
        Corner { stack: &cards.lower_control, column: lower_left, is_upper: false, is_left: true },
        Corner { stack: &cards.producers, column: right, is_upper: true, is_left: false },
        Corner { stack: &cards.consumers, column: right, is_upper: false, is_left: false },
    ];
    let keepers =
        cards.control.len() + if scene.view.ensemble.is_some() { cards.lower_control.len() } else { 0 };
    let mut keeper = (keepers > 0).then(|| ports.len() + keepers - 1);
    let mut trunks = Vec::new();
    for corner in corners {
        for (port, trunk) in corner.draw(scene, canvas) {
            ports.push(port);
            trunks.push(trunk);
        }
    }
    let mut control_zone = between(canvas, left, &cards.control, &cards.lower_control);
    if let Some((place, drawn)) = &ring {
        keeper = Some(ports.len());
        ports.push(Port::of_card(*place, drawn.area));
        trunks.push(Trunk { start: drawn.port, free_from: drawn.port.y, is_level: true });
        control_zone
            .cut_top((left.y + plan.density.controller.height(canvas.fonts) - control_zone.y).max(0.0));
    }
    control_zone.cut_left(if ring.is_none() { TRUNK_WIDTH.min(left.w) } else { space::TIGHT });
    control_zone.cut_right(space::HAIR);
    if !cards.lower_control.is_empty() {
        canvas.footer.cut_left(lower_left.right() + space::TIGHT - canvas.footer.x);
    }
    if !cards.consumers.is_empty() {
        canvas.footer.cut_right(canvas.footer.right() - right.x + space::TIGHT);
    }
    right.cut_right(TOKEN_WIDTH + clients_steps(cards));
    let wiring = Rc::new(Wiring {
        session_keeper: if scene.shows(Sign::Sessions) {
            keeper.map(|index| ports[index].place)
        } else {
            None
        },
        ports,
        trunks,
        control_zone,
        data_zone: between(canvas, right, &cards.producers, &cards.consumers),
        hubs: wires::hubs(scene, row),
        leaders: wires::believed_leaders(scene, row),
    });
    canvas.tracks = wiring.clone();
    wires::draw(scene, canvas, row, &wiring);
    if let Some((_, drawn)) = ring {
        drawn.wires.join(canvas);
        split::join_tears(canvas, scene.view);
    }
}

/// The part of a column that its cards and the footer leave free.
fn between(
    canvas: &Canvas<'_>,
    mut column: Rect,
    upper: &Stack<Entry<'_>>,
    lower: &Stack<Entry<'_>>,
) -> Rect {
    column.cut_top(upper.height() + space::TIGHT);
    column.cut_bottom(canvas.footer.h.max(lower.height() + space::TIGHT));
    column
}

struct Corner<'c> {
    stack: &'c Stack<Entry<'c>>,
    column: Rect,
    is_upper: bool,
    is_left: bool,
}

impl Corner<'_> {
    /// Draws its cards. The wires of each start at its figure.
    fn draw(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) -> Vec<(Port, Trunk)> {
        let mut column = self.column;
        let mut whole = if self.is_upper {
            column.cut_top(self.stack.height())
        } else {
            column.cut_bottom(self.stack.height())
        };
        let inner_side = f64::from(u8::from(self.is_upper));
        let free_from = whole.at(0.5, inner_side).y;
        let mut areas = self.stack.cut_from(&mut whole);
        for (index, (_, area)) in areas.iter_mut().enumerate() {
            let depth = if self.is_upper { index } else { self.stack.len() - 1 - index };
            if self.is_left {
                area.x += depth as f64 * STEP;
            } else {
                area.cut_right(depth as f64 * STEP);
            }
        }
        let ports = cards::draw(scene, canvas, areas);
        let figures = &canvas.figures[canvas.figures.len() - ports.len()..];
        let trunks = figures.iter().map(|figure| Trunk {
            start: figure.area.at(0.5, inner_side),
            free_from,
            is_level: false,
        });
        ports.into_iter().zip(trunks).collect()
    }
}
