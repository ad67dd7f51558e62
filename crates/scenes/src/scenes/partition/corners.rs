//! The Partition scene on a wide stage: cards in the corners, and wires on both sides of the lanes.
//!
//! ```text
//! controller             producers
//!  ├─── lane ═══╤═╤═══════╡
//!  ├─── lane ───┘ │       │
//!  └─── lane ─────┘       │
//! ZooKeeper    footer    consumers
//! ```
//!
//! Several cards in one corner form steps, so that the wire of each passes the others.

use super::cards::{Cards, Stack};
use super::lane::has_long_drawn_log;
use super::plan::Plan;
use super::ports::TOKEN_WIDTH;
use super::wiring::{Trunk, Wiring};
use super::{heading, replicas, wires};
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::picture::layout::{THREE_COLUMNS, Viewport, space};
use kraftscope_core::view::PartitionView;
use kraftscope_tutorials::Sign;
use std::rc::Rc;

/// The width of the left column on a stage that needs the room of its labels for records.
const SLIM_WIDTH: f64 = 50.0;
/// Below this width, the longest log of a drawing needs that room too.
const DRAWN_SLIM_BELOW: f64 = 1200.0;
/// The least width of a low card, in which every label fits on one line.
pub(super) const CARD_WIDTH: f64 = 218.0;
/// The distance between the wires of two cards, and between a wire and the side of its card.
const STEP: f64 = 16.0;
const INSET: f64 = 11.0;
/// The widths of the labels beside the wires. On a small stage they have two lines.
const CONTROL_LABEL_WIDTH: f64 = 128.0;
const DATA_LABEL_WIDTH: f64 = 158.0;
const MIN_LABEL_WIDTH: f64 = 110.0;
const SMALL_BELOW: f64 = 1000.0;
/// The most width that the vertical legs of the wires between lanes take together.
const BUNDLE_WIDTH: f64 = 36.0;
const MAX_LANE_WIDTH: f64 = 960.0;

/// The widths of the three columns.
#[derive(Clone, Copy)]
pub(super) struct Columns {
    left: f64,
    pub(super) lanes: f64,
    right: f64,
    data_labels: f64,
    pitch: f64,
}

impl Columns {
    pub(super) fn measure(scene: &Scene<'_, '_>, row: &PartitionView, cards: &Cards<'_>) -> Columns {
        let viewport = Viewport::of(scene.stage);
        let labels = |usual| if viewport.width < SMALL_BELOW { MIN_LABEL_WIDTH } else { usual };
        // A former controller takes its room from the labels, so that the lanes hold still.
        let trunks = if scene.view.ensemble.is_some() { 2.0 * INSET + STEP } else { 2.0 * INSET };
        let left = if cards.control.is_empty() {
            space::LOOSE
        } else if is_slim(scene) {
            SLIM_WIDTH
        } else {
            trunks + labels(CONTROL_LABEL_WIDTH) + space::LOOSE
        };
        let legs = (row.copies.len() + usize::from(row.remote.is_some())).saturating_sub(1) as f64;
        let pitch = (BUNDLE_WIDTH / legs).min(space::LOOSE);
        let steps = cards.producers.len().max(cards.consumers.len()).saturating_sub(1) as f64 * STEP;
        // The nearest of several cards ends at its own wire.
        let card = if steps > 0.0 { CARD_WIDTH + TOKEN_WIDTH / 2.0 - INSET } else { CARD_WIDTH };
        let right = space::LOOSE + steps + (labels(DATA_LABEL_WIDTH) + TOKEN_WIDTH + legs * pitch).max(card);
        let data_labels = right - space::LOOSE - steps - TOKEN_WIDTH - legs * pitch;
        Columns {
            left,
            lanes: (viewport.content_width() - left - right).min(MAX_LANE_WIDTH),
            right,
            data_labels,
            pitch,
        }
    }
}

fn is_slim(scene: &Scene<'_, '_>) -> bool {
    Viewport::of(scene.stage).width < if has_long_drawn_log(scene) { DRAWN_SLIM_BELOW } else { THREE_COLUMNS }
}

/// How far the controller's card reaches over the heads of the lanes.
pub(super) fn overhang(scene: &Scene<'_, '_>) -> f64 {
    if is_slim(scene) { CARD_WIDTH - SLIM_WIDTH } else { CARD_WIDTH / 2.0 - space::SNUG }
}

/// The heights that the cards add above and below the lanes. The lower ones are beside the footer.
pub(super) fn margins(scene: &Scene<'_, '_>, plan: &Plan<'_>) -> [f64; 2] {
    let Plan { cards, density, .. } = plan;
    let control = cards.control.height() + space::TIGHT - density.pill - density.ruler;
    let producers =
        cards.producers.height() + density.clearance - heading::height(scene, *density) - density.steps;
    let lower = cards.lower_control.height().max(cards.consumers.height())
        + (density.clearance - plan.below_lanes).max(space::HAIR);
    [control.max(producers), lower - Viewport::of(scene.stage).footer_height() - space::HAIR]
        .map(|height| height.max(0.0))
}

pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, plan: &Plan<'_>, row: &PartitionView) {
    let cards = &plan.cards;
    let columns = Columns::measure(scene, row, cards);
    let mut middle =
        Rect::around(canvas.area.middle(), columns.left + columns.lanes + columns.right, canvas.area.h);
    middle.h = canvas.footer.bottom() - middle.y;
    let mut left = middle.cut_left(columns.left);
    let mut right = middle.cut_right(columns.right);
    left.cut_right(space::LOOSE);
    right.cut_left(space::LOOSE);
    middle.cut_top(margins(scene, plan)[0]);
    let mut ports = Vec::new();
    replicas::draw(scene, canvas, &mut ports, plan, row, middle.cut_top(plan.lanes_height()));

    let inner_trunk =
        left.x + INSET + (cards.control.len() + cards.lower_control.len()).saturating_sub(1) as f64 * STEP;
    let outer_trunk = right.right() - TOKEN_WIDTH / 2.0 + space::NORMAL;
    let lower_left = Rect { w: CARD_WIDTH, ..left };
    let corners = [
        Corner {
            stack: &cards.control,
            column: Rect { w: columns.left + overhang(scene), ..left },
            is_upper: true,
            trunk: left.x + INSET,
        },
        Corner { stack: &cards.lower_control, column: lower_left, is_upper: false, trunk: inner_trunk },
        Corner { stack: &cards.producers, column: right, is_upper: true, trunk: outer_trunk - space::NORMAL },
        Corner { stack: &cards.consumers, column: right, is_upper: false, trunk: outer_trunk },
    ];
    let keepers =
        cards.control.len() + if scene.view.ensemble.is_some() { cards.lower_control.len() } else { 0 };
    let keeper = (keepers > 0 && scene.shows(Sign::Sessions)).then(|| ports.len() + keepers - 1);
    let mut trunks = Vec::new();
    for corner in corners {
        let (areas, own) = corner.arrange();
        ports.extend(corner.stack.draw(scene, canvas, &areas));
        trunks.extend(own);
    }
    if !cards.lower_control.is_empty() {
        canvas.footer.cut_left(lower_left.right() + space::TIGHT - canvas.footer.x);
    }
    if !cards.consumers.is_empty() {
        canvas.footer.cut_right(canvas.footer.right() - right.x + space::TIGHT);
    }
    left.cut_left((inner_trunk + INSET - left.x).min(left.w));
    let wiring = Rc::new(Wiring {
        session_keeper: keeper.map(|index| ports[index].place),
        ports,
        trunks,
        control_zone: between(canvas, left, &cards.control, &cards.lower_control),
        data_zone: between(canvas, right.cut_left(columns.data_labels), &cards.producers, &cards.consumers),
        pitch: columns.pitch,
        hubs: wires::hubs(scene, row),
        leaders: wires::believed_leaders(scene, row),
    });
    canvas.tracks = wiring.clone();
    wires::draw(scene, canvas, row, &wiring);
}

/// The part of a column that its cards and the footer leave free.
fn between(canvas: &Canvas<'_>, mut column: Rect, upper: &Stack<'_>, lower: &Stack<'_>) -> Rect {
    column.cut_top(upper.height() + space::TIGHT);
    column.cut_bottom(canvas.footer.h.max(lower.height() + space::TIGHT));
    column
}

struct Corner<'c> {
    stack: &'c Stack<'c>,
    column: Rect,
    is_upper: bool,
    /// Where the wire of the card that is farthest from the lanes runs.
    trunk: f64,
}

impl Corner<'_> {
    fn arrange(&self) -> (Vec<Rect>, Vec<Trunk>) {
        let mut column = self.column;
        let mut whole = if self.is_upper {
            column.cut_top(self.stack.height())
        } else {
            column.cut_bottom(self.stack.height())
        };
        let edge = |area: Rect| if self.is_upper { area.bottom() } else { area.y };
        let free_from = edge(whole);
        let is_left = self.trunk < column.middle().x;
        let mut areas = self.stack.cut_from(&mut whole);
        let mut trunks = Vec::new();
        for (index, area) in areas.iter_mut().enumerate() {
            let depth = if self.is_upper { index } else { self.stack.len() - 1 - index };
            let x = self.trunk + depth as f64 * if is_left { STEP } else { -STEP };
            if depth > 0 && is_left {
                area.cut_left(x - INSET - area.x);
            } else if depth > 0 {
                area.cut_right(area.right() - x - INSET);
            }
            trunks.push(Trunk { start: Point::new(x, edge(*area)), free_from });
        }
        (areas, trunks)
    }
}
