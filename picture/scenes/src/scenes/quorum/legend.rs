//! Names the log, and explains its records as far as there is room, or says that all copies agree.

use super::agreement::Agreement;
use super::logs::{self, decision_mark, record_box};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::voter::Voter;
use crate::picture::layout::{line_height, space};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::metadata;
use crate::text::{bold_width_of, width_of, wrap_bold};
use kraftscope_core::beats::METADATA_PARTITION;
use kraftscope_core::id::Offset;

/// The name and its first three explanations.
const ENTRIES: f64 = 4.0;
const SWATCH_WIDTH: f64 = 26.0;
/// The width from which epochs get their longer explanation.
const AMPLE_WIDTH: f64 = 400.0;

/// What is left of each line of the legend.
struct Lines {
    rest: Vec<Rect>,
    is_from_right: bool,
    /// Whether each entry has a line of its own.
    is_list: bool,
}

impl Lines {
    /// Takes room from the first line that has it.
    fn take(&mut self, width: f64) -> Option<Rect> {
        let line = self.rest.iter_mut().find(|line| line.w >= width)?;
        let taken = if self.is_list { line.w } else { width + space::LOOSE };
        Some(if self.is_from_right {
            line.cut_right(taken).cut_right(width)
        } else {
            line.cut_left(taken).cut_left(width)
        })
    }
}

/// `align` is 0 for the left edge of `area`, and 1 for the right.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voters: &[Voter<'_>],
    agreement: Option<Agreement>,
    area: Rect,
    align: f64,
) {
    let stage = scene.stage;
    let size = canvas.fonts.small;
    let epoch = voters.iter().filter_map(Voter::last_record).max().map_or(1, |last| last.epoch);
    let count = (area.h / line_height(size)).floor();
    let mut lines = Lines {
        rest: area.rows(count as usize, area.h / count, 0.0).collect(),
        is_from_right: align > 0.0,
        is_list: count >= ENTRIES,
    };
    let partition = stage.subject.partition();
    let title =
        partition.map_or_else(|| stage.text("metadata-log"), |partition| stage.words.partition(partition));
    let Some(name) = lines.take(bold_width_of(&title, size).min(area.w)) else { return };
    let mut shapes = vec![Shape::text(name.at(0.0, 0.5), title, size, Paint::Heart).bold().fitted(area.w)];
    if partition.is_none() && scene.belief.is_none() {
        link_latest_change(scene, canvas, name);
    }
    // Adds an explanation if it fits, and returns the room for the sign before it.
    let mut explain = |text: String, sign: f64| {
        let mut key = lines.take(sign + width_of(&text, size))?;
        shapes.push(Shape::text(key.at(1.0, 0.5), text, size, Paint::Quiet).aligned(1.0));
        Some(key.cut_left(sign).middle())
    };
    if let Some(agreement) = agreement {
        for line in wrap_bold(&agreement.sentence(scene), area.w, size) {
            explain(line, 0.0);
        }
    } else {
        let swatch = explain(stage.text("uncommitted"), SWATCH_WIDTH + space::NORMAL);
        let key = if area.w >= AMPLE_WIDTH { "quorum.legend" } else { "quorum.legend.short" };
        explain(stage.count(key, epoch), 0.0);
        let decision = partition.is_none().then(|| explain(stage.text("meta.decision"), space::WIDE));
        let has_watermark = canvas.picture.items.iter().any(|item| item.key.starts_with("hw "));
        let line = has_watermark.then(|| explain(stage.text("hw.name"), space::LOOSE));
        shapes.extend(decision.flatten().map(decision_mark));
        shapes.extend(line.flatten().map(|at| logs::watermark(at.by(0.0, -size / 2.0), size)));
        if let Some(at) = swatch {
            shapes.extend(record_box(
                Rect::around(at, SWATCH_WIDTH, size),
                canvas.palette.colour(epoch),
                false,
            ));
        }
    }
    // Its texts fade when it changes its subject, instead of sliding over each other.
    canvas.add(if agreement.is_some() { "legend agreement" } else { "legend" }, Layer::Note, None, shapes);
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
