//! What is above the replicas: the partition's name and slot, the high watermark, the ruler and the title of the ISR.

use super::corners::{overhang, title_indent};
use super::density::Density;
use super::lane::LaneAreas;
use super::records::{self, Window};
use super::{marks, shows_election, shows_isr};
use crate::controls::CARET_WIDTH;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card;
use crate::parts::ground::{self, Membership};
use crate::parts::landmarks::Landmark;
use crate::parts::slots::Align;
use crate::picture::layout::{Viewport, line_height, space};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::partitions::high_watermark;
use crate::text::{bold_width_of, fit_partition};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::view::PartitionView;
use kraftscope_words::Sign;

/// The most of its line that the partition's name takes in a single column.
const NAME_SHARE: f64 = 0.35;
/// The room for the longest title of the ISR.
const ISR_TITLE_WIDTH: f64 = 200.0;

/// The heading of one partition.
pub(super) struct Heading<'h> {
    pub(super) row: &'h PartitionView,
    pub(super) density: Density,
    pub(super) window: Window,
    pub(super) area: Rect,
    /// The lanes of the ISR, or all lanes if it is not shown.
    pub(super) in_sync: &'h [LaneAreas],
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
        let head_width = self.window.left() - self.area.x - space::LOOSE;
        let mut area = self.area;
        let mut top = area.cut_top(self.density.pill);
        top.cut_left(overhang(scene) + space::HAIR);
        let ruler = area.cut_bottom(self.density.ruler);
        records::ruler(scene, canvas, self.row, self.window, ruler);
        area.cut_left(title_indent(scene));
        self.name(canvas, &mut area, head_width, fonts.text);
        let mut slot = area;
        if shows_isr(scene) {
            self.isr_area(canvas, ruler.y);
            slot = area.cut_right(card::slot_width(fonts).max(area.w - ISR_TITLE_WIDTH).min(area.w));
            if let Some(title) = self.isr_title(scene, canvas, area) {
                canvas.add("isr title", Layer::Front, None, on_paper(title));
            }
        }
        canvas.reserve_slot(place, slot, Align::Left);
        if let Some(text) = self.watermark_text(scene, canvas) {
            let x = self.window.boundary(high_watermark(self.row));
            let last =
                self.in_sync.last().filter(|lane| shows_election(scene) && lane.line_below().is_some());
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
        records::ruler(scene, canvas, self.row, self.window, area);
        let mut idle = Vec::new();
        if let Some(text) = self.watermark_text(scene, canvas) {
            let x = self.window.boundary(high_watermark(self.row));
            let mut shapes = vec![marks::vertical(x, area.y, area.bottom(), Paint::Ink)];
            if self.density.pill > 0.0 {
                shapes.extend(pill(self.row, canvas, &text, x, pill_line));
            } else {
                let end = line.cut_right(pill_width(canvas, &text));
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
            let members = self.row.copies.iter().filter(|copy| copy.in_isr || !shows_isr(scene));
            for (copy, lane) in members.zip(self.in_sync) {
                let piece = marks::vertical(x, lane.records.y, lane.records.bottom(), Paint::Ink);
                canvas.add(format!("hw {}", copy.broker), Layer::Marker, Some(copy.broker), vec![piece]);
            }
        }
        if shows_isr(scene) {
            self.isr_area(canvas, line.bottom());
            idle.extend(self.isr_title(scene, canvas, line));
        }
        canvas.add_idle(place, idle);
    }

    /// The lower edge of the lanes that are in sync.
    fn bottom(&self) -> f64 {
        self.in_sync.last().map_or(self.area.bottom() - self.density.gap, |lane| lane.body.bottom())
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
            on_paper(Shape::text(area.at(0.0, 0.5), text, size, Paint::Ink).bold()),
        );
    }

    /// The area of the ISR. Without members, it still encloses the ruler.
    fn isr_area(&self, canvas: &mut Canvas<'_>, top: f64) {
        let padding = self.density.frame;
        let bottom = (self.bottom() + padding.min(space::TIGHT)).max(self.area.bottom() + 1.0);
        let corner = Point::new(self.area.right() + padding, bottom);
        let area = Rect::spanning(Point::new(self.area.x - padding, top), corner);
        let frame = ground::area(area, Membership::InSync);
        canvas.add("isr", Layer::Ground, None, vec![frame]);
        let members = self.row.copies.iter().filter(|copy| copy.in_isr).map(|copy| copy.broker);
        canvas.explain(Place::Scene, |canvas| {
            canvas.stage.titled("ISR".to_owned(), [canvas.stage.node_list(members)])
        });
    }

    /// The longest title that fits. It has the minimum once `acks` is known.
    fn isr_title(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, line: Rect) -> Option<Shape> {
        let size = canvas.fonts.small;
        let is_too_small = self.row.isr.len() < self.row.min_isr;
        // A minimum of one would mislead a reader who does not know yet what a commit waits for.
        let is_minimum_notable =
            self.row.min_isr > 1 || (self.row.replicas.len() > 1 && scene.shows(Sign::HighWatermark));
        let keys = if is_too_small {
            ["isr.short", "isr.minimum.brief"]
        } else if scene.belief.is_some_and(|belief| !belief.has_sessions) {
            ["belief.isr", "belief.isr.brief"]
        } else if is_minimum_notable && scene.shows(Sign::Acks) {
            ["isr.minimum", "isr.minimum.brief"]
        } else {
            ["isr", "isr.brief"]
        };
        let mut titles =
            keys.into_iter().map(|key| canvas.stage.count(key, self.row.min_isr)).chain(["ISR".to_owned()]);
        let caret = if keys[1] == "isr.minimum.brief" { CARET_WIDTH - space::TIGHT } else { 0.0 };
        let title = titles.find(|title| bold_width_of(title, size) + caret <= line.w)?;
        canvas.landmark(Landmark::Isr(self.row.partition), Rect { w: bold_width_of(&title, size), ..line });
        Some(
            Shape::text(line.at(0.0, 0.5), title, size, if is_too_small { Paint::Bad } else { Paint::Ok })
                .bold(),
        )
    }

    fn watermark_text(&self, scene: &Scene<'_, '_>, canvas: &Canvas<'_>) -> Option<String> {
        let is_lagging = marks::is_watermark_lagging(self.row);
        let key = match scene.view.mode.replication() {
            ReplicationPlane::Isr if is_lagging => "hw.lagging",
            ReplicationPlane::Isr => "hw",
            ReplicationPlane::Raft if is_lagging => "commit-index.lagging",
            ReplicationPlane::Raft => "commit-index",
        };
        marks::is_watermark_drawn(scene, self.row).then(|| canvas.stage.count(key, high_watermark(self.row)))
    }
}

/// A text on a ground that hides the high watermark's line.
fn on_paper(text: Shape) -> Vec<Shape> {
    vec![Shape::rect(text.text_area().unwrap_or_default().grow(space::HAIR), 0.0, Paint::Paper), text]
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
