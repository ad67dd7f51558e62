//! The sizes of the scene's parts, and their areas.

use super::state::Group;
use crate::geometry::Rect;
use crate::parts::canvas::Scene;
use crate::parts::card;
use crate::picture::layout::{Fonts, Viewport, extent, fitting_or_last, line_height, space};
use kraftscope_words::Sign;

/// The heights of a layout.
#[derive(Clone, Copy, Debug)]
struct Density {
    record: f64,
    /// Between the records and the edge of their shelf.
    padding: f64,
    /// Whether the offsets are above the shelf rather than on the records.
    has_ruler: bool,
    member: f64,
    /// The diameter of a member's figure.
    disc: f64,
    gap: f64,
    /// Whether slots and the group's phase go without lines of their own.
    is_compact: bool,
}

const SPACIOUS: Density = Density {
    record: 58.0,
    padding: 8.0,
    has_ruler: true,
    member: 88.0,
    disc: 58.0,
    gap: 14.0,
    is_compact: false,
};
const WIDE: [Density; 7] = [
    Density { record: 66.0, padding: 9.0, member: 90.0, disc: 62.0, gap: 20.0, ..SPACIOUS },
    SPACIOUS,
    Density { record: 48.0, padding: 6.0, disc: 52.0, gap: 6.0, ..SPACIOUS },
    Density { record: 38.0, padding: 5.0, member: 68.0, disc: 48.0, gap: 6.0, ..SPACIOUS },
    Density { record: 40.0, padding: 4.0, has_ruler: false, member: 66.0, disc: 46.0, gap: 4.0, ..SPACIOUS },
    Density { record: 28.0, padding: 3.0, has_ruler: false, member: 66.0, disc: 46.0, gap: 4.0, ..SPACIOUS },
    Density {
        record: 24.0,
        padding: 3.0,
        has_ruler: false,
        member: 64.0,
        disc: 44.0,
        gap: 3.0,
        is_compact: true,
    },
];
const COMPACT: Density = Density {
    record: 22.0,
    padding: 2.0,
    has_ruler: false,
    member: 57.0,
    disc: 19.0,
    gap: 2.0,
    is_compact: true,
};
const NARROW: [Density; 4] = [
    Density { record: 38.0, padding: 4.0, member: 90.0, disc: 24.0, gap: 8.0, is_compact: false, ..COMPACT },
    Density { record: 32.0, padding: 3.0, member: 72.0, disc: 24.0, gap: 4.0, is_compact: false, ..COMPACT },
    Density { record: 26.0, padding: 3.0, member: 63.0, disc: 24.0, gap: 3.0, is_compact: false, ..COMPACT },
    COMPACT,
];

/// The widths that depend only on whether the layout is wide or narrow.
struct Widths {
    /// The members' column, at least and as a share of the stage.
    members: (f64, f64),
    /// The same for the assignments.
    assignments: (f64, f64),
    /// The strip with the wires to the coordinator.
    gutter: f64,
    /// Between the edge of the group's area and what is in it.
    margin: f64,
    /// The diameter of a session ring.
    ring: f64,
}

const WIDE_WIDTHS: Widths =
    Widths { members: (344.0, 0.0), assignments: (96.0, 0.12), gutter: 40.0, margin: 14.0, ring: 32.0 };
const NARROW_WIDTHS: Widths =
    Widths { members: (146.0, 0.36), assignments: (24.0, 0.062), gutter: 26.0, margin: 4.0, ring: 16.0 };

/// The greatest gaps between rows and between members on a stage with height to spare.
const MAX_ROW_GAP: f64 = 34.0;
const MAX_MEMBER_GAP: f64 = 44.0;
/// The greatest size of the producer's and the coordinator's figures.
const HEADER_FIGURE: f64 = 48.0;
/// How far the producer reaches beyond the shelves in the wide layout.
const PRODUCER_OVERHANG: f64 = HEADER_FIGURE + space::LOOSE;
/// What a partition's name and state need next to a slot, in ems.
const ROW_TITLE_EMS: f64 = 14.5;
/// The size of the lag curve, and the least width of the partitions next to it.
const CURVE_WIDTH: f64 = 250.0;
const CURVE_HEIGHT: f64 = 190.0;
const MIN_CURVE_HEIGHT: f64 = 90.0;
const MAX_CURVE_HEIGHT: f64 = 240.0;
const MIN_ROW_WIDTH: f64 = 450.0;

#[derive(Clone, Copy, Debug, PartialEq)]
enum CurvePosition {
    Hidden,
    Left,
    /// Below the partitions, with this height.
    Below(f64),
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Layout {
    density: Density,
    viewport: Viewport,
    curve: CurvePosition,
    row_gap: f64,
    member_gap: f64,
    has_producer: bool,
    row_count: usize,
    member_count: usize,
}

pub(super) struct Areas {
    pub(super) curve: Option<Rect>,
    pub(super) producer: Rect,
    pub(super) partitions: Rect,
    pub(super) coordinator: Rect,
    /// The group's area and the consumers outside it.
    pub(super) members: Rect,
    pub(super) gutter: Rect,
}

/// The areas of a partition's row. The slot may be a part of `title`, or cover `progress`.
#[derive(Clone, Copy, Debug)]
pub(super) struct RowAreas {
    pub(super) body: Rect,
    pub(super) title: Rect,
    pub(super) ruler: Option<Rect>,
    pub(super) shelf: Rect,
    pub(super) records: Rect,
    pub(super) progress: Rect,
    pub(super) slot: Rect,
    pub(super) slot_position: SlotPosition,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SlotPosition {
    BesideTitle,
    BelowProgress,
    OverProgress,
}

/// The areas of the group itself.
pub(super) struct GroupAreas {
    pub(super) ground: Rect,
    pub(super) title: Rect,
    pub(super) phases: Option<Rect>,
}

impl Layout {
    /// The most spacious layout that fits the stage.
    pub(super) fn choose(scene: &Scene<'_, '_>, group: &Group<'_>) -> Layout {
        let viewport = Viewport::of(scene.stage);
        let densities: &[Density] = if viewport.is_narrow { &NARROW } else { &WIDE };
        let has_curve = scene.shows(Sign::HighWatermark) && !scene.stage.viewer.lag.is_empty();
        let layout = |density: &Density| {
            let layout = Layout {
                density: *density,
                viewport,
                curve: CurvePosition::Hidden,
                row_gap: density.gap,
                member_gap: density.gap,
                has_producer: group.producer.is_some(),
                row_count: group.rows.len(),
                member_count: group.consumers.len(),
            };
            if has_curve { layout.with_curve() } else { layout }
        };
        let room = viewport.content_height();
        let layouts = densities.iter().map(layout);
        // Only the wide layout gets denser for the sake of the curve.
        let complete =
            layouts.clone().filter(|layout| viewport.is_narrow || layout.curve != CurvePosition::Hidden);
        fitting_or_last(complete.chain(layouts), room, Layout::height).stretched()
    }

    fn with_curve(self) -> Layout {
        let beside = Layout { curve: CurvePosition::Left, ..self };
        let spare = (self.viewport.content_height() - self.left_height() - self.row_gap).floor();
        if spare < CURVE_HEIGHT && beside.row_width() >= MIN_ROW_WIDTH {
            beside
        } else if spare >= MIN_CURVE_HEIGHT {
            Layout { curve: CurvePosition::Below(spare.min(MAX_CURVE_HEIGHT)), ..self }
        } else {
            self
        }
    }

    /// Spreads the rows over the stage, and the members over the height of the rows.
    fn stretched(mut self) -> Layout {
        let share = |spare: f64, count: usize| (spare.max(0.0) / (count + 1) as f64).floor();
        let spare = self.viewport.content_height() - self.left_height();
        self.row_gap = (self.row_gap + share(spare, self.row_count)).min(MAX_ROW_GAP);
        let spare = self.producer_height() + self.rows_height() - self.right_height();
        self.member_gap = (self.member_gap + share(spare, self.member_count)).min(MAX_MEMBER_GAP);
        self
    }

    const fn fonts(&self) -> Fonts {
        self.viewport.fonts
    }

    const fn widths(&self) -> Widths {
        if self.viewport.is_narrow { NARROW_WIDTHS } else { WIDE_WIDTHS }
    }

    pub(super) const fn has_ruler(&self) -> bool {
        self.density.has_ruler
    }

    pub(super) const fn has_phases(&self) -> bool {
        !self.density.is_compact
    }

    fn width(&self, (least, share): (f64, f64)) -> f64 {
        (self.viewport.content_width() * share).max(least)
    }

    fn row_width(&self) -> f64 {
        let Widths { members, assignments, gutter, .. } = self.widths();
        let curve = if self.curve == CurvePosition::Left { CURVE_WIDTH + space::WIDE } else { 0.0 };
        self.viewport.content_width() - curve - self.width(assignments) - self.width(members) - gutter
    }

    fn slot_position(&self) -> SlotPosition {
        if self.row_width() >= ROW_TITLE_EMS * self.fonts().small + card::slot_width(self.fonts()) {
            SlotPosition::BesideTitle
        } else if self.density.is_compact {
            SlotPosition::OverProgress
        } else {
            SlotPosition::BelowProgress
        }
    }

    fn row_title_height(&self) -> f64 {
        match self.slot_position() {
            SlotPosition::BesideTitle => self.fonts().label_height(1) + space::HAIR,
            SlotPosition::BelowProgress | SlotPosition::OverProgress => line_height(self.fonts().name),
        }
    }

    fn ruler_height(&self) -> f64 {
        if self.has_ruler() { line_height(self.fonts().small) } else { 0.0 }
    }

    fn shelf_height(&self) -> f64 {
        self.density.record + 2.0 * self.density.padding
    }

    fn row_slot_height(&self) -> f64 {
        let is_one_line = self.row_width() >= card::slot_width(self.fonts());
        self.fonts().label_height(if is_one_line { 1 } else { 2 })
    }

    fn row_height(&self) -> f64 {
        let progress = self.fonts().label_height(1);
        let below = match self.slot_position() {
            SlotPosition::BesideTitle => progress,
            SlotPosition::BelowProgress => progress + self.row_slot_height(),
            SlotPosition::OverProgress => self.row_slot_height(),
        };
        self.row_title_height() + self.ruler_height() + self.shelf_height() + below
    }

    /// The height of the producer and of the coordinator.
    fn header_height(&self) -> f64 {
        let fonts = self.fonts();
        if self.viewport.is_narrow {
            line_height(fonts.name) + fonts.label_height(2)
        } else {
            fonts.label_height(1) + line_height(fonts.small) + self.density.padding
        }
    }

    fn producer_height(&self) -> f64 {
        if self.has_producer { self.header_height() + self.density.gap } else { 0.0 }
    }

    fn rows_height(&self) -> f64 {
        extent(self.row_count, self.row_height(), self.row_gap)
    }

    fn left_height(&self) -> f64 {
        let curve = if let CurvePosition::Below(height) = self.curve { height + self.row_gap } else { 0.0 };
        self.producer_height() + self.rows_height() + curve
    }

    fn title_height(&self) -> f64 {
        line_height(self.fonts().name) + 2.0 * self.density.padding
    }

    fn heading_height(&self) -> f64 {
        self.title_height() + if self.has_phases() { self.fonts().label_height(1) } else { 0.0 }
    }

    fn member_pitch(&self) -> f64 {
        self.density.member + self.member_gap
    }

    fn right_height(&self) -> f64 {
        let members = self.member_count as f64 * self.member_pitch();
        self.header_height() + self.heading_height() + members + 3.0 * self.density.gap
    }

    pub(super) fn height(&self) -> f64 {
        let curve = if self.curve == CurvePosition::Left { CURVE_HEIGHT } else { 0.0 };
        self.right_height().max(self.left_height()).max(curve)
    }

    pub(super) fn arrange(&self, mut area: Rect) -> Areas {
        let widths = self.widths();
        let gutter = area.cut_right(widths.gutter);
        let mut members = area.cut_right(self.width(widths.members));
        let mut coordinator = members.cut_top(self.header_height());
        if !self.viewport.is_narrow {
            // Its slot needs the width of a whole label.
            coordinator.cut_left(PRODUCER_OVERHANG + space::TIGHT - widths.assignments.0);
        }
        members.cut_top(self.density.gap);
        let strip = area.cut_right(self.width(widths.assignments));
        let mut column = area.cut_right(self.row_width());
        // Its figure is above the assignments, where its wires pass the ends of the shelves.
        let overhang = if self.viewport.is_narrow { strip.w } else { PRODUCER_OVERHANG };
        let producer = Rect {
            w: column.w + overhang,
            h: self.header_height(),
            ..column.cut_top(self.producer_height())
        };
        let curve = match self.curve {
            CurvePosition::Hidden => None,
            CurvePosition::Left => {
                Some(Rect::around(area.cut_left(CURVE_WIDTH).middle(), CURVE_WIDTH, CURVE_HEIGHT))
            }
            CurvePosition::Below(height) => Some(column.cut_bottom(height + self.row_gap).cut_bottom(height)),
        };
        Areas { curve, producer, partitions: column, coordinator, members, gutter }
    }

    pub(super) fn rows(&self, area: Rect) -> impl Iterator<Item = RowAreas> {
        area.rows(self.row_count, self.row_height(), self.row_gap).map(|body| self.row(body))
    }

    fn row(&self, body: Rect) -> RowAreas {
        let padding = self.density.padding;
        let margin = if self.viewport.is_narrow { space::HAIR } else { space::NORMAL };
        let mut inner = body;
        let title = inner.cut_top(self.row_title_height()).inset(margin, 0.0);
        let line = inner.cut_top(self.ruler_height());
        let ruler = self.has_ruler().then_some(line);
        let shelf = inner.cut_top(self.shelf_height());
        let mut records = shelf.inset(padding, padding);
        // The sign of earlier records is in front of the first.
        records.cut_left((space::NORMAL - padding).max(0.0));
        let progress = inner.cut_top(self.fonts().label_height(1)).inset(margin, 0.0);
        let slot_position = self.slot_position();
        let slot = if slot_position == SlotPosition::BesideTitle {
            Rect { h: self.row_slot_height(), ..title }.cut_right(card::slot_width(self.fonts()))
        } else {
            { body }.cut_bottom(self.row_slot_height())
        };
        RowAreas { body, title, ruler, shelf, records, progress, slot, slot_position }
    }

    /// The areas of the producer or the coordinator. Its figure is at the right, where its wires are.
    pub(super) fn header(&self, mut body: Rect, name_width: f64) -> card::Areas {
        let fonts = self.fonts();
        if self.viewport.is_narrow {
            let size = NARROW_WIDTHS.assignments.0;
            let figure = Rect { h: size, ..body.cut_right(size) };
            body.cut_right(space::TIGHT);
            let title = body.cut_top(line_height(fonts.name));
            return card::Areas { figure, title, facts: body, slot: body };
        }
        let size = HEADER_FIGURE.min(body.h);
        let figure = Rect::around(body.cut_right(size).middle(), size, size);
        body.cut_right(space::LOOSE);
        body = body.inset(0.0, self.density.padding / 2.0);
        let mut slot = body.cut_top(fonts.label_height(1));
        let title = slot.cut_right(name_width.min(slot.w));
        slot.cut_right(space::NORMAL);
        if slot.w < card::slot_width(fonts) {
            slot.h += body.h;
        }
        card::Areas { figure, title, facts: body, slot }
    }

    /// The areas of a group with this many members, at the top of `column`.
    pub(super) fn group(&self, column: Rect, members: usize) -> GroupAreas {
        let height = self.heading_height() + members as f64 * self.member_pitch() + self.density.gap;
        let mut inner = column.inset(self.widths().margin + space::TIGHT, 0.0);
        let title = inner.cut_top(self.title_height());
        let phases = self.has_phases().then(|| inner.cut_top(self.fonts().label_height(1)));
        GroupAreas { ground: Rect { h: height, ..column }, title, phases }
    }

    /// The body of the consumer at this position in `column`.
    pub(super) fn consumer(&self, mut column: Rect, index: usize, is_member: bool) -> Rect {
        let apart = if is_member { 0.0 } else { 2.0 * self.density.gap };
        // The slot is usually empty, so most of the gap is above.
        let above = (self.member_gap * 0.75).round();
        column.cut_top(self.heading_height() + index as f64 * self.member_pitch() + above + apart);
        column.cut_left(self.widths().margin);
        column.cut_right(if self.viewport.is_narrow { -space::SNUG } else { space::NORMAL });
        column.cut_top(self.density.member)
    }

    /// The areas of a consumer, and the square of its session ring.
    pub(super) fn member(&self, mut body: Rect) -> (card::Areas, Rect) {
        let fonts = self.fonts();
        let size = self.widths().ring;
        let disc = self.density.disc;
        if self.viewport.is_narrow {
            let mut title = body.cut_top(disc);
            let ring = Rect::around(title.cut_right(size).middle(), size, size);
            let figure = card::cut_figure(&mut title, disc);
            body.cut_right(space::NORMAL);
            let slot = { body }.cut_bottom(fonts.label_height(2));
            body.cut_left(space::TIGHT);
            return (card::Areas { figure, title, facts: body, slot }, ring);
        }
        let name = line_height(fonts.name);
        let mut facts = Rect { h: name + fonts.label_height(2), ..body };
        let ring = Rect::around(facts.cut_right(size).middle(), size, size);
        let figure = card::cut_figure(&mut facts, disc);
        let title = facts.cut_top(name);
        let slot = Rect { x: facts.x, w: facts.w, ..body.cut_bottom(fonts.label_height(1)) };
        (card::Areas { figure, title, facts, slot }, ring)
    }
}
