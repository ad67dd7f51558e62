//! The sizes of the scene's parts, and their areas.

use super::state::Group;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::{self, Card, CardForm};
use crate::parts::tracks::Gutter;
use crate::picture::layout::{Fonts, Viewport, extent, line_height, space};
use kraftscope_tutorials::Sign;

/// The heights of a layout.
#[derive(Clone, Copy, Debug)]
pub(super) struct Density {
    record: f64,
    pub(super) member: f64,
    /// Above and below the contents of a partition's row.
    padding: f64,
    pub(super) gap: f64,
    /// Whether slots and the group's phase go without lines of their own.
    is_compact: bool,
}

const WIDE: [Density; 4] = [
    Density { record: 48.0, member: 82.0, padding: space::NORMAL, gap: space::LOOSE, is_compact: false },
    Density { record: 40.0, member: 72.0, padding: space::TIGHT, gap: space::NORMAL, is_compact: false },
    Density { record: 30.0, member: 66.0, padding: space::HAIR, gap: space::TIGHT, is_compact: false },
    Density { record: 26.0, member: 64.0, padding: space::HAIR, gap: space::TIGHT, is_compact: true },
];
const NARROW: [Density; 4] = [
    Density { record: 38.0, member: 98.0, padding: space::TIGHT, gap: space::NORMAL, is_compact: false },
    Density { record: 30.0, member: 78.0, padding: space::HAIR, gap: space::TIGHT, is_compact: false },
    Density { record: 26.0, member: 60.0, padding: space::HAIR, gap: space::TIGHT, is_compact: false },
    Density { record: 22.0, member: 56.0, padding: 1.0, gap: space::HAIR, is_compact: true },
];

/// The width of the members' column in the wide layout, and its share and least width in the narrow one.
const MEMBERS_WIDTH: f64 = 392.0;
const MEMBERS_SHARE: f64 = 0.35;
const MIN_MEMBERS_WIDTH: f64 = 136.0;
/// The share of the width that the assignments have.
const WIDE_ASSIGNMENTS_SHARE: f64 = 0.1;
const NARROW_ASSIGNMENTS_SHARE: f64 = 0.075;
/// The width of a member's facts next to its slot, and of its session ring with the space around it.
const FACTS_WIDTH: f64 = 146.0;
const RING_WIDTH: f64 = 62.0;
/// What a card's name, and a partition's name and state, need next to a slot, in ems.
const NAME_EMS: f64 = 7.5;
const ROW_TITLE_EMS: f64 = 14.5;
/// The size of the lag curve, and the least width of the partitions next to it.
const CURVE_WIDTH: f64 = 250.0;
const CURVE_HEIGHT: f64 = 190.0;
const MIN_CURVE_HEIGHT: f64 = 90.0;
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
    pub(super) density: Density,
    viewport: Viewport,
    curve: CurvePosition,
    has_producer: bool,
    row_count: usize,
    member_count: usize,
}

pub(super) struct Areas {
    pub(super) curve: Option<Rect>,
    pub(super) producer: Rect,
    pub(super) partitions: Rect,
    pub(super) assignments: Rect,
    /// The coordinator, the group's frame and the consumers outside it.
    pub(super) members: Rect,
    pub(super) gutter: Rect,
}

/// The areas of a partition's row. The slot may be a part of `title`, or cover `progress`.
#[derive(Clone, Copy, Debug)]
pub(super) struct RowAreas {
    pub(super) body: Rect,
    pub(super) title: Rect,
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

impl RowAreas {
    /// Where records enter and leave the row.
    pub(super) fn port(&self) -> Point {
        Point::new(self.body.right(), self.records.middle().y)
    }
}

impl Layout {
    /// The most spacious layout that fits the stage.
    pub(super) fn choose(scene: &Scene<'_, '_>, group: &Group<'_>) -> Layout {
        let viewport = Viewport::of(scene.stage);
        let densities = if viewport.is_narrow { NARROW } else { WIDE };
        let has_curve = scene.shows(Sign::HighWatermark) && !scene.stage.viewer.lag.is_empty();
        let layouts = densities.map(|density| {
            let layout = Layout {
                density,
                viewport,
                curve: CurvePosition::Hidden,
                has_producer: group.producer.is_some(),
                row_count: group.rows.len(),
                member_count: group.consumers.len(),
            };
            if has_curve { layout.with_curve() } else { layout }
        });
        let mut fitting = layouts.into_iter().filter(|layout| layout.height() <= viewport.content_height());
        // Only the wide layout gets denser for the sake of the curve.
        let complete =
            fitting.clone().find(|layout| viewport.is_narrow || layout.curve != CurvePosition::Hidden);
        complete.or_else(|| fitting.next()).unwrap_or(layouts[layouts.len() - 1])
    }

    fn with_curve(self) -> Layout {
        let beside = Layout { curve: CurvePosition::Left, ..self };
        let spare = (self.viewport.content_height() - self.left_height() - self.density.gap).floor();
        if spare < CURVE_HEIGHT && beside.row_width() >= MIN_ROW_WIDTH {
            beside
        } else if spare >= MIN_CURVE_HEIGHT {
            Layout { curve: CurvePosition::Below(spare.min(CURVE_HEIGHT)), ..self }
        } else {
            self
        }
    }

    const fn fonts(&self) -> Fonts {
        self.viewport.fonts
    }

    fn members_width(&self) -> f64 {
        let narrow = (self.viewport.content_width() * MEMBERS_SHARE).max(MIN_MEMBERS_WIDTH);
        if self.viewport.is_narrow { narrow } else { MEMBERS_WIDTH }
    }

    fn assignments_width(&self) -> f64 {
        let share = if self.viewport.is_narrow { NARROW_ASSIGNMENTS_SHARE } else { WIDE_ASSIGNMENTS_SHARE };
        self.viewport.content_width() * share
    }

    const fn gutter_width(&self) -> f64 {
        Gutter::MIN_WIDTH + if self.viewport.is_narrow { 0.0 } else { space::LOOSE }
    }

    fn row_width(&self) -> f64 {
        let curve = if self.curve == CurvePosition::Left { CURVE_WIDTH + space::WIDE } else { 0.0 };
        self.viewport.content_width()
            - curve
            - self.assignments_width()
            - self.members_width()
            - self.gutter_width()
    }

    fn has_slot_beside(&self, ems: f64, width: f64) -> bool {
        width >= ems * self.fonts().small + card::slot_width(self.fonts())
    }

    fn slot_position(&self) -> SlotPosition {
        if self.has_slot_beside(ROW_TITLE_EMS, self.row_width()) {
            SlotPosition::BesideTitle
        } else if self.density.is_compact {
            SlotPosition::OverProgress
        } else {
            SlotPosition::BelowProgress
        }
    }

    fn row_title_height(&self) -> f64 {
        match self.slot_position() {
            SlotPosition::BesideTitle => self.fonts().label_height(1) + space::TIGHT,
            SlotPosition::BelowProgress => self.fonts().label_height(1),
            SlotPosition::OverProgress => line_height(self.fonts().name),
        }
    }

    fn row_slot_height(&self) -> f64 {
        let is_one_line = self.row_width() - space::TIGHT >= card::slot_width(self.fonts());
        self.fonts().label_height(if is_one_line { 1 } else { 2 })
    }

    fn row_height(&self) -> f64 {
        let progress = self.fonts().label_height(1);
        let below = match self.slot_position() {
            SlotPosition::BesideTitle => progress,
            SlotPosition::BelowProgress => progress + self.row_slot_height(),
            SlotPosition::OverProgress => self.row_slot_height(),
        };
        self.row_title_height() + self.density.record + below + 2.0 * self.density.padding
    }

    /// The height of the producer's or the coordinator's card.
    pub(super) fn card_height(&self, width: f64) -> f64 {
        if self.has_slot_beside(NAME_EMS, width) {
            return CardForm::TwoLines.height(self.fonts()) + self.density.padding;
        }
        self.density.member.min(CardForm::Tall(0).height(self.fonts()) + space::LOOSE)
    }

    fn producer_height(&self) -> f64 {
        if self.has_producer { self.card_height(self.row_width()) + self.density.gap } else { 0.0 }
    }

    fn rows_height(&self) -> f64 {
        extent(self.row_count, self.row_height(), self.density.gap)
    }

    fn left_height(&self) -> f64 {
        let curve =
            if let CurvePosition::Below(height) = self.curve { height + self.density.gap } else { 0.0 };
        self.producer_height() + self.rows_height() + curve
    }

    pub(super) fn title_height(&self) -> f64 {
        line_height(self.fonts().text) + 2.0 * self.density.padding
    }

    /// The height of the line with the phases of a rebalance, if there is one.
    pub(super) fn phases_height(&self) -> Option<f64> {
        (!self.density.is_compact).then(|| self.fonts().label_height(1) + self.density.gap)
    }

    pub(super) fn height(&self) -> f64 {
        let Density { member, gap, .. } = self.density;
        let heading = self.title_height() + self.phases_height().unwrap_or_default();
        let members = self.member_count as f64 * (member + gap) + gap;
        let right = self.card_height(self.members_width()) + gap + heading + members;
        let curve = if self.curve == CurvePosition::Left { CURVE_HEIGHT } else { 0.0 };
        right.max(self.left_height()).max(curve)
    }

    pub(super) fn arrange(&self, mut area: Rect) -> Areas {
        let gutter = area.cut_right(self.gutter_width());
        let members = area.cut_right(self.members_width());
        let assignments = area.cut_right(self.assignments_width());
        let mut column = area.cut_right(self.row_width());
        let producer = Rect { h: self.card_height(column.w), ..column.cut_top(self.producer_height()) };
        let curve = match self.curve {
            CurvePosition::Hidden => None,
            CurvePosition::Left => {
                Some(Rect::around(area.cut_left(CURVE_WIDTH).middle(), CURVE_WIDTH, CURVE_HEIGHT))
            }
            CurvePosition::Below(height) => {
                Some(column.cut_bottom(height + self.density.gap).cut_bottom(height))
            }
        };
        Areas { curve, producer, partitions: column, assignments, members, gutter }
    }

    pub(super) fn rows(&self, area: Rect) -> impl Iterator<Item = RowAreas> {
        area.rows(self.row_count, self.row_height(), self.density.gap).map(|body| self.row(body))
    }

    fn row(&self, body: Rect) -> RowAreas {
        let margin = if self.viewport.is_narrow { space::SNUG } else { space::LOOSE };
        let mut inner = body.inset(margin, self.density.padding);
        let title = inner.cut_top(self.row_title_height());
        let records = inner.cut_top(self.density.record);
        let progress = inner.cut_top(self.fonts().label_height(1));
        let slot_position = self.slot_position();
        let slot = if slot_position == SlotPosition::BesideTitle {
            Rect { h: self.row_slot_height(), ..title }.cut_right(card::slot_width(self.fonts()))
        } else {
            body.inset(space::HAIR, self.density.padding).cut_bottom(self.row_slot_height())
        };
        RowAreas { body, title, records, progress, slot, slot_position }
    }

    /// Draws the producer's or the coordinator's card in the form that its width allows.
    pub(super) fn draw_card(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, card: Card, body: Rect) {
        if self.has_slot_beside(NAME_EMS, body.w) {
            card.draw(scene, canvas, body, CardForm::TwoLines);
        } else {
            card.draw_in(scene, canvas, body, self.stacked(body));
        }
    }

    /// The name above the facts, of which the last two share their space with the slot.
    fn stacked(&self, body: Rect) -> card::Areas {
        let name = line_height(self.fonts().name);
        let slot = self.fonts().label_height(2);
        let padding = ((body.h - name - slot) / 2.0).min(space::HAIR);
        let mut facts = body.inset(space::SNUG, padding);
        let mut title = facts.cut_top(name);
        card::Areas {
            figure: card::cut_figure(&mut title, name),
            title,
            facts,
            slot: body.inset(space::HAIR, padding).cut_bottom(slot),
        }
    }

    /// The areas of a member's card, and the square of its session ring.
    pub(super) fn member(&self, mut body: Rect) -> (card::Areas, Rect) {
        let name = line_height(self.fonts().name);
        if self.viewport.is_narrow {
            let mut areas = self.stacked(body);
            let corner = areas.title.cut_right(name - space::TIGHT);
            return (areas, Rect::around(corner.middle().by(1.0, space::HAIR), corner.w, corner.w));
        }
        let ring =
            Rect::around(body.cut_left(RING_WIDTH).middle(), RING_WIDTH, RING_WIDTH).grow(-space::LOOSE);
        let height = name + self.fonts().label_height(2);
        let mut facts = Rect::around(body.cut_left(FACTS_WIDTH).middle(), FACTS_WIDTH, height);
        let mut title = facts.cut_top(name);
        let figure = card::cut_figure(&mut title, name);
        (card::Areas { figure, title, facts, slot: body.grow(-space::TIGHT) }, ring)
    }
}
