//! What is above the replicas: the partition's name and slot, the high watermark, the ruler and the title of the ISR.

use super::corners::{overhang, title_indent};
use super::density::Density;
use super::isr::{Isr, on_paper};
use super::records;
use super::{marks, shows_election, shows_isr};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card;
use crate::parts::facts;
use crate::parts::landmarks::Landmark;
use crate::parts::slots::Align;
use crate::parts::strip::Strip;
use crate::picture::layout::{Viewport, line_height, space};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::scenes::cluster;
use crate::state::partitions::high_watermark;
use crate::text::{bold_width_of, fit_partition};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::view::PartitionView;

/// The most of its line that the partition's name takes in a single column.
const NAME_SHARE: f64 = 0.35;
/// The room for the longest title of the ISR.
const ISR_TITLE_WIDTH: f64 = 200.0;
const PLAIN_TITLE_WIDTH: f64 = 76.0;

/// The heading of one partition.
pub(super) struct Heading<'h> {
    pub(super) row: &'h PartitionView,
    pub(super) density: Density,
    pub(super) strip: Strip,
    pub(super) area: Rect,
    pub(super) isr: &'h Isr<'h>,
}

pub(super) fn height(scene: &Scene<'_, '_>, density: Density) -> f64 {
    Viewport::of(scene.stage).fonts.label_height(1) + density.pill + density.ruler
}

impl Heading<'_> {
    pub(super) fn draw(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
        if canvas.narrow { self.draw_narrow(scene, canvas) } else { self.draw_wide(scene, canvas) }
    }

    /// The high watermark is one line from its pill to the last lane, and passes behind the titles.
    fn draw_wide(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
        let fonts = canvas.fonts;
        let place = Place::Partition(self.row.partition);
        let head_width = self.strip.left - self.area.x - space::LOOSE;
        let mut area = self.area;
        let mut top = area.cut_top(self.density.pill);
        top.cut_left(overhang(scene) + space::HAIR);
        let ruler = area.cut_bottom(self.density.ruler);
        records::ruler(scene, canvas, self.row, self.strip, ruler);
        area.cut_left(title_indent(scene));
        self.name(canvas, &mut area, head_width, fonts.text);
        let mut slot = area;
        if shows_isr(scene) {
            self.isr.draw_area(scene, canvas, self.area, ruler.y);
            slot = area.cut_right(card::slot_width(fonts).max(area.w - ISR_TITLE_WIDTH).min(area.w));
            let texts = self.isr.first_title(scene, canvas, area);
            canvas.add("isr title", Layer::Front, None, texts.into_iter().flat_map(on_paper).collect());
        }
        canvas.reserve_slot(place, slot, Align::Left);
        // The partition's condition is in its slot, on whichever side of the high watermark has room.
        let x = self.strip.boundary(high_watermark(self.row));
        let trouble = cluster::trouble(scene, canvas, None);
        let mut line = slot;
        let before = line.cut_left((x - slot.x).max(0.0));
        let needed =
            trouble.as_ref().map_or(0.0, |fact| bold_width_of(&fact.text, fonts.small) + space::WIDE);
        let line = if needed <= before.w { before } else { line };
        facts::add(
            canvas,
            place,
            slot,
            facts::in_line(trouble.as_slice(), line.inset(space::NORMAL, 0.0), fonts.small),
        );
        if let Some(text) = self.watermark_text(scene, canvas, top.w) {
            let last = self.isr.last_member().map(|lane| lane.areas);
            let last = last.filter(|lane| shows_election(scene) && lane.line_below().is_some());
            let bottom = last.map_or(self.bottom(), |lane| lane.shelf.bottom() + space::TIGHT);
            let is_named = !scene.stage.is_plain();
            let start = if is_named { area.y - space::LOOSE } else { ruler.middle().y };
            let mut shapes = vec![marks::vertical(x, start, bottom, Paint::Ink)];
            if is_named {
                let line = top.cut_bottom(fonts.label_height(1) + space::HAIR);
                shapes.extend(pill(self.row, canvas, &text, x, line));
            }
            canvas.add("hw", Layer::Marker, None, shapes);
        }
    }

    /// Names are above the records, so each lane has its own piece of the high watermark.
    fn draw_narrow(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>) {
        let fonts = canvas.fonts;
        let place = Place::Partition(self.row.partition);
        let mut area = self.area;
        let mut line = area.cut_top(fonts.label_height(1)).inset(space::TIGHT, 0.0);
        let pill_line = area.cut_top(self.density.pill);
        self.name(canvas, &mut line, area.w * NAME_SHARE, fonts.text);
        canvas.reserve_slot(place, line, Align::Left);
        records::ruler(scene, canvas, self.row, self.strip, area);
        let mut idle = Vec::new();
        if let Some(text) = self.watermark_text(scene, canvas, area.w) {
            let x = self.strip.boundary(high_watermark(self.row));
            let mut shapes = vec![marks::vertical(x, area.y, area.bottom(), Paint::Ink)];
            if self.density.pill > 0.0 {
                shapes.extend(pill(self.row, canvas, &text, x, pill_line));
            } else {
                // The first screen has a short title, which lets the pill stay above its line.
                let room = if scene.stage.is_plain() { line.w - PLAIN_TITLE_WIDTH } else { 0.0 };
                let end = line.cut_right(pill_width(canvas, &text).max(room));
                idle.extend(pill(
                    self.row,
                    canvas,
                    &text,
                    x,
                    Rect::around(end.middle(), end.w, line_height(fonts.text)),
                ));
                line.cut_right(space::TIGHT);
            }
            canvas.add("hw", Layer::Marker, None, shapes);
            for lane in self.isr.lanes.iter().filter(|lane| lane.is_member) {
                let piece = marks::vertical(x, lane.areas.records.y, lane.areas.records.bottom(), Paint::Ink);
                canvas.add(format!("hw {}", lane.broker), Layer::Marker, Some(lane.broker), vec![piece]);
            }
        }
        if shows_isr(scene) {
            self.isr.draw_area(scene, canvas, self.area, line.bottom());
            idle.extend(self.isr.first_title(scene, canvas, line));
        }
        canvas.add_idle(place, idle);
    }

    /// The lower edge of the lanes that are in sync.
    fn bottom(&self) -> f64 {
        self.isr.last_member().map_or(self.area.bottom() - self.density.gap, |lane| lane.areas.body.bottom())
    }

    /// Writes the partition's name at the start of `line`, and removes that part from it.
    fn name(&self, canvas: &mut Canvas<'_>, line: &mut Rect, max_width: f64, size: f64) {
        if canvas.stage.is_plain() {
            return;
        }
        let name = canvas.stage.words.partition(self.row.partition);
        let text = fit_partition(&name, max_width, size);
        let area = line.cut_left(bold_width_of(&text, size));
        line.cut_left(space::NORMAL);
        canvas.target(Hit::Partition(self.row.partition), area.grow(space::HAIR), name);
        canvas.add(
            "title",
            Layer::Front,
            None,
            on_paper(Shape::text(area.at(0.0, 0.5), text, size, Paint::Ink).bold()).into(),
        );
    }

    /// It says that the watermark lags only if its pill then has at most this width.
    fn watermark_text(&self, scene: &Scene<'_, '_>, canvas: &Canvas<'_>, width: f64) -> Option<String> {
        let [plain, lagging] = match scene.view.mode.replication() {
            ReplicationPlane::Isr => ["hw", "hw.lagging"],
            ReplicationPlane::Raft => ["commit-index", "commit-index.lagging"],
        };
        let text = |key| canvas.stage.count(key, high_watermark(self.row));
        let remark = marks::is_watermark_lagging(self.row).then(|| text(lagging));
        let remark = remark.filter(|text| pill_width(canvas, text) <= width);
        marks::is_watermark_drawn(scene, self.row).then(|| remark.unwrap_or_else(|| text(plain)))
    }
}

fn pill_width(canvas: &Canvas<'_>, text: &str) -> f64 {
    bold_width_of(text, canvas.fonts.small) + canvas.fonts.text
}

/// The high watermark's pill, as near to `x` as `line` allows.
fn pill(row: &PartitionView, canvas: &mut Canvas<'_>, text: &str, x: f64, line: Rect) -> [Shape; 2] {
    let width = pill_width(canvas, text);
    let area = Rect { x: (x - width / 2.0).min(line.right() - width).max(line.x), w: width, ..line };
    canvas.landmark(Landmark::HighWatermark(row.partition), area);
    let text = Shape::text(area.middle(), text, canvas.fonts.small, Paint::Panel);
    [Shape::rect(area, area.h / 2.0, Paint::Ink), text.bold().centred()]
}
