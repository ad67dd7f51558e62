//! Chooses the sizes of the rows, and divides the stage.

use super::{groups, head};
use crate::geometry::Rect;
use crate::parts::card::CardForm;
use crate::picture::layout::space;
use crate::scenes::cluster::clients::{self, Placement};
use crate::scenes::cluster::frame::{Flexible, Frame, Slots};
use crate::scenes::cluster::state::State;
use crate::scenes::cluster::{FONTS, LINE, SMALL, broker, slot, spacious};
use crate::scenes::control::ControlPlane;
use crate::text::bold_width_of;
use kraftscope_core::view::BrokerView;
use std::ops::RangeInclusive;

/// With more brokers or partitions, tiles show more at a glance.
const MAX_ROWS: usize = 9;
const MAX_COLUMNS: usize = 16;
/// So many brokers keep their rows even if the stage has to scroll. Fewer have tiles that fit it.
const SCROLLING_ROWS: RangeInclusive<usize> = 4..=5;
/// The width of a column with its gutter.
const PITCH: Flexible = Flexible { min: 76.0, max: 460.0 };
/// Clients are beside the rows only if that leaves this much for each column.
const PITCH_WITH_CLIENTS: f64 = 104.0;
/// Below this width, the status of a partition has two lines.
const ONE_LINE_STATUS: f64 = 124.0;
/// A longer name of a partition is abbreviated.
const MAX_NAME_WIDTH: f64 = 150.0;
/// The width of a gutter: for a record with its offset, and for one with its name.
const GUTTER: f64 = 24.0;
const WIDE_GUTTER: f64 = 48.0;
/// The distance from the ring to the rows, and on a phone from the edge of the stage.
const FAN: Flexible = Flexible { min: 30.0, max: 90.0 };
const TRUNK: f64 = 20.0;
/// The width of the bus if no client is beside it.
const BARE_BUS: f64 = 18.0;
/// The height of a lane in which clients reach the gutters.
const LANE: f64 = 26.0;
const SHELF: Flexible = Flexible { min: 30.0, max: 48.0 };
/// The space above and below a shelf. A crown rises into it.
const PADDING: Flexible = Flexible { min: 3.0, max: 12.0 };
pub(super) const ROW_GAP: f64 = space::TIGHT;

/// A layout with rows.
#[derive(Clone, Copy, Debug)]
pub(in crate::scenes::cluster) struct Rows {
    pub(super) frame: Frame,
    pub(super) clients: Placement,
    pub(super) control: Option<ControlPlane>,
    pub(super) ring_width: f64,
    /// The height of a ring above the rows.
    block: f64,
    /// The x and the width of the rows.
    pub(super) table: Rect,
    pub(super) head_width: f64,
    pitch: f64,
    pub(super) gutter: f64,
    pub(super) bus: f64,
    pub(super) replica_slot: Option<f64>,
    /// From 0 for the least heights to 1 for the greatest.
    stretch: f64,
}

/// The areas of a layout.
pub(super) struct Areas<'v> {
    /// The ring above the rows, on a phone.
    pub(super) block: Rect,
    pub(super) headings: Rect,
    /// The y of the lanes above and below the rows. Clients below the rows use only the second.
    pub(super) lanes: [f64; 2],
    /// All rows with the titles of their groups.
    pub(super) table: Rect,
    /// The area of each rack or site.
    pub(super) groups: Vec<Rect>,
    pub(super) rows: Vec<(&'v BrokerView, Rect)>,
}

/// The densities that have the text size of this index, from the most generous to the tightest.
fn densities(state: &State<'_>, size: usize) -> impl Iterator<Item = (Frame, Placement)> + use<> {
    let stage = state.scene.stage;
    let mut slots = vec![Slots::Replicas, Slots::Processes];
    // Without slots, labels are far from their subjects. A small cluster rather has smaller text.
    if state.rows.len() > 4 || size + 1 == Frame::SIZES {
        slots.push(Slots::None);
    }
    let mut frames = Vec::from_iter(Frame::spacious(stage, size));
    for slots in slots {
        frames.extend([true, false].map(|has_legend| Frame::of(stage, size, slots, has_legend)));
    }
    frames.into_iter().flat_map(|frame| [(frame, Placement::Beside), (frame, Placement::Below)])
}

impl Rows {
    /// The most generous layout that fits. Text gets smaller only when nothing else can be left out.
    pub(in crate::scenes::cluster) fn fitting(state: &State<'_>) -> Option<Rows> {
        if !(1..=MAX_ROWS).contains(&state.view.brokers.len()) || state.rows.len() > MAX_COLUMNS {
            return None;
        }
        let stage = state.scene.stage;
        let control = ControlPlane::of(state.scene);
        let names = state.rows.iter().map(|row| stage.words.partition(row.view.partition));
        let longest = names.filter(|name| !name.starts_with("__")).map(|name| bold_width_of(&name, SMALL));
        let min_pitch = (longest.fold(0.0, f64::max).min(MAX_NAME_WIDTH) + space::SNUG).max(PITCH.min);
        // The density does not depend on the state of the ring, so the rows stay as they are while that grows. One that
        // leaves it room to do so comes first.
        let reserves = control.map_or([0.0; 2], |_| ControlPlane::LEAST_WIDTHS);
        let choices = (0..Frame::SIZES).flat_map(|size| reserves.map(|reserve| (size, reserve)));
        let densities =
            choices.flat_map(|(size, reserve)| densities(state, size).map(move |it| (it, reserve)));
        let mut fitting = densities.filter_map(|((frame, clients), reserve)| {
            let fit = |size| {
                let rows = Rows::measure(state, frame, clients, size, min_pitch);
                rows.filter(|rows| rows.height(state) <= frame.content().h)
            };
            match control {
                None => fit(0.0),
                // A phone's text gets smaller before its ring does.
                Some(control) if frame.is_narrow => {
                    let count = if frame.has_smallest_text() { usize::MAX } else { 1 };
                    control.block_heights().into_iter().take(count).find_map(fit)
                }
                Some(control) => {
                    let least = fit(reserve).and(fit(reserves[1]));
                    least.map(|least| {
                        control.width(|width| fit(width).is_some()).and_then(fit).unwrap_or(least)
                    })
                }
            }
        });
        let rows = fitting.next().or_else(|| Rows::scrolling(state, min_pitch))?;
        let [least, most] = [0.0, 1.0].map(|stretch| Rows { stretch, ..rows }.height(state));
        Some(Rows { stretch: ((rows.frame.content().h - least) / (most - least)).min(1.0), ..rows })
    }

    /// The lowest layout of a small cluster, on a stage that has to scroll. A pane rather has tiles.
    fn scrolling(state: &State<'_>, min_pitch: f64) -> Option<Rows> {
        if !SCROLLING_ROWS.contains(&state.view.brokers.len()) || state.scene.stage.viewer.is_pane {
            return None;
        }
        let layouts = densities(state, Frame::SIZES - 1).filter_map(|(frame, clients)| {
            let size = if frame.is_narrow { ControlPlane::LOW_BLOCK } else { ControlPlane::LEAST_WIDTHS[1] };
            Rows::measure(state, frame, clients, size, min_pitch)
        });
        let mut rows = layouts.min_by_key(|rows| (rows.height(state) - rows.frame.content().h) as u32)?;
        rows.frame.height += (rows.height(state) - rows.frame.content().h).max(0.0).ceil();
        Some(rows)
    }

    /// Divides the width, if it is enough. The size of the ring is its width beside the rows, or its height above them.
    fn measure(
        state: &State<'_>,
        frame: Frame,
        clients: Placement,
        ring_size: f64,
        min_pitch: f64,
    ) -> Option<Rows> {
        let is_beside = clients == Placement::Beside;
        if frame.is_narrow && (is_beside || frame.slots != Slots::Processes) {
            return None;
        }
        let control = ControlPlane::of(state.scene);
        let (ring_width, block) =
            if frame.is_narrow { (0.0, ring_size + space::TIGHT) } else { (ring_size, 0.0) };
        let mut table = frame.content();
        table.cut_left(if frame.is_narrow { TRUNK } else { ring_width + FAN.min });
        let bus = if is_beside { frame.spacing.bus } else { BARE_BUS };
        table.cut_right(bus + clients::width_right(state, clients));
        let head_width = head::width(frame);
        let count = state.rows.len().max(1) as f64;
        let gutter = if frame.is_spacious { WIDE_GUTTER } else { GUTTER };
        let least = match frame.slots {
            _ if frame.is_spacious && ring_width >= ControlPlane::LEAST_WIDTHS[0] => {
                spacious::SHORT_WIDTH + gutter
            }
            _ if frame.is_spacious => spacious::MIN_WIDTH + gutter,
            Slots::Replicas => slot::TWO_LINES + gutter,
            _ if is_beside => PITCH_WITH_CLIENTS,
            Slots::Processes | Slots::None => 0.0,
        };
        let least = least.max(min_pitch);
        let spare = table.w - head_width - count * least;
        if spare < 0.0 {
            return None;
        }
        if !frame.is_narrow {
            table.cut_left((spare / 8.0).min(FAN.max - FAN.min).floor());
        }
        let pitch = ((table.w - head_width) / count).floor();
        let pitch = if state.rows.len() > 1 { pitch.min(PITCH.max) } else { pitch };
        let replica_slot =
            if frame.slots == Slots::Replicas { slot::height(frame, pitch - gutter) } else { None };
        let stretch = 0.0;
        Some(Rows {
            frame,
            clients,
            control,
            ring_width,
            block,
            table,
            head_width,
            pitch,
            gutter,
            bus,
            replica_slot,
            stretch,
        })
    }

    /// The part of `line` that the shelves of a column have.
    pub(super) fn column(&self, index: usize, line: Rect) -> Rect {
        Rect {
            x: self.table.x + self.head_width + index as f64 * self.pitch,
            w: self.pitch - self.gutter,
            ..line
        }
    }

    fn shelf_height(&self) -> f64 {
        let heights =
            if self.frame.is_spacious { spacious::heights(self.pitch - self.gutter) } else { SHELF };
        heights.at(self.stretch)
    }

    /// The line of a row's shelves.
    pub(super) fn shelf_line(&self, row: Rect) -> Rect {
        let height = self.shelf_height();
        let above = (row.h - height - self.below_shelves()) / 2.0;
        Rect { y: (row.y + above).round(), h: height, ..row }
    }

    /// The height of the slots below the shelves. On a phone, the broker's is there.
    fn below_shelves(&self) -> f64 {
        let has_one_line = self.frame.is_narrow || self.frame.is_spacious;
        if has_one_line { FONTS.label_height(1) } else { self.replica_slot.unwrap_or(0.0) }
    }

    fn row_height(&self, state: &State<'_>) -> f64 {
        let shelves = self.shelf_height() + self.below_shelves() + 2.0 * PADDING.at(self.stretch);
        let gauge = if self.frame.is_narrow { 0.0 } else { broker::gauge_height(state) };
        shelves.max(head::min_height(self.frame) + gauge)
    }

    fn headings_height(&self) -> f64 {
        LINE + FONTS.label_height(if self.pitch < ONE_LINE_STATUS { 2 } else { 1 })
    }

    /// The space between the headings and the rows. Beside both is the heading of the ring.
    fn upper_lane(&self) -> f64 {
        let beside = if self.frame.is_narrow { 0.0 } else { CardForm::Low(1).height(FONTS) + space::HAIR };
        let lane = if self.clients == Placement::Beside { LANE } else { space::SNUG };
        lane.max(beside - self.headings_height())
    }

    fn height(&self, state: &State<'_>) -> f64 {
        let rows = state.view.brokers.len() as f64 * (self.row_height(state) + ROW_GAP);
        let titles: f64 = (0..state.racks.len()).map(|index| groups::overhead(self, state, index)).sum();
        let below = match self.clients {
            Placement::Beside => LANE,
            Placement::Below => clients::height_below(state, self.frame),
        };
        self.block + self.headings_height() + self.upper_lane() + rows + titles + below
    }

    pub(super) fn arrange<'v>(&self, state: &State<'v>) -> Areas<'v> {
        let content = self.frame.content();
        let height = self.height(state);
        let whole = Rect { y: (content.middle().y - height / 2.0).floor(), h: height, ..self.table };
        let mut rest = whole;
        let block = Rect { x: content.x + TRUNK, w: content.w - TRUNK, ..rest.cut_top(self.block) };
        let headings = rest.cut_top(self.headings_height());
        let upper = rest.cut_top(self.upper_lane()).bottom() - LANE / 2.0;
        let top = rest.y;
        let mut groups = Vec::new();
        let mut rows = Vec::new();
        for (index, (_, brokers)) in state.racks.iter().enumerate() {
            let overhead = groups::overhead(self, state, index);
            let mut group =
                rest.cut_top(overhead + brokers.len() as f64 * (self.row_height(state) + ROW_GAP));
            groups.push(group);
            group.cut_top((overhead - groups::GAP).max(0.0));
            for broker in brokers {
                rows.push((*broker, group.cut_top(self.row_height(state))));
                group.cut_top(ROW_GAP);
            }
        }
        let table = Rect { y: top, h: rest.y - top, ..whole };
        let block = Rect { h: block.h - space::TIGHT, ..block };
        Areas { block, headings, lanes: [upper, table.bottom() + LANE / 2.0 - 1.0], table, groups, rows }
    }
}
