//! Names the log, and explains its records as far as there is room.

use super::logs;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::record_body;
use crate::parts::voter::Voter;
use crate::picture::layout::space;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::metadata;
use crate::text::{bold_width_of, width_of};
use kraftscope_core::beats::METADATA_PARTITION;
use kraftscope_core::id::Offset;

const SWATCH_WIDTH: f64 = 26.0;

pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voters: &[Voter<'_>], mut line: Rect) {
    let stage = scene.stage;
    let size = canvas.fonts.small;
    let epoch = voters.iter().filter_map(Voter::last_record).max().map_or(1, |last| last.epoch);
    let partition = scene.partition;
    let title =
        partition.map_or_else(|| stage.text("metadata-log"), |partition| stage.words.partition(partition));
    let room = line.w;
    let name = line.cut_left(bold_width_of(&title, size).min(room) + space::WIDE);
    let mut shapes = vec![Shape::text(name.at(0.0, 0.5), title, size, Paint::Heart).bold().fitted(room)];
    if partition.is_none() && scene.belief.is_none() {
        link_latest_change(scene, canvas, name);
    }
    // Adds an explanation if it fits, and returns the place of the sign before it.
    let mut explain = |text: String, sign: f64| {
        let width = sign + width_of(&text, size);
        let mut key = (width <= line.w).then(|| line.cut_left(width + space::LOOSE).cut_left(width))?;
        shapes.push(Shape::text(key.at(1.0, 0.5), text, size, Paint::Quiet).aligned(1.0));
        Some(key.cut_left(sign).middle())
    };
    let swatch = explain(stage.text("uncommitted"), SWATCH_WIDTH + space::NORMAL);
    explain(stage.count("quorum.legend.short", epoch), 0.0);
    let has_watermark = canvas.picture.items.iter().any(|item| item.key.starts_with("hw "));
    let watermark = has_watermark.then(|| explain(stage.text("hw.name"), space::LOOSE)).flatten();
    shapes.extend(watermark.map(|at| logs::watermark(at.by(0.0, -size / 2.0), size)));
    if let Some(at) = swatch {
        let fill = Paint::Record(canvas.palette.colour(epoch));
        shapes.extend(record_body(Rect::around(at, SWATCH_WIDTH, size), fill, false));
    }
    canvas.add("legend", Layer::Note, None, shapes);
    canvas.omit();
}

/// A click on the name of the metadata log selects its latest change.
fn link_latest_change(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, name: Rect) {
    let newest = scene.view.controllers.iter().max_by_key(|controller| (controller.active, controller.epoch));
    let Some(owner) = newest else { return };
    let latest =
        metadata::changes(scene.stage, scene.machines, owner.id, Offset(0)..owner.log.end).next_back();
    let offset = latest.map_or(Offset(owner.log.end.0.saturating_sub(1)), |record| record.offset);
    canvas.target(Hit::Record(METADATA_PARTITION, owner.id, offset), name, String::new());
}
