//! What a reader of a compacted log ends up with: the latest value of each key.

use crate::geometry::Rect;
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::picture::layout::{Viewport, line_height, radius, space};
use crate::picture::{Layer, Paint, Shape};
use crate::state::partitions::record_value;
use crate::text::{bold_width_of, width_of};
use kraftscope_core::id::Text;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{CellView, LogView};

const MAX_KEYS: usize = 4;
/// The width of the table and of its keys in the wide layout.
const WIDTH: f64 = 290.0;
const KEY_WIDTH: f64 = 90.0;

/// The height of the title and the entries, which are side by side in the narrow layout.
pub(super) fn height(viewport: Viewport) -> f64 {
    let rows = if viewport.is_narrow { 1 } else { MAX_KEYS };
    line_height(viewport.fonts.name) + rows as f64 * viewport.fonts.label_height(1)
}

pub(super) fn draw(canvas: &mut Canvas<'_>, log: &LogView, mut area: Rect) {
    let fonts = canvas.fonts;
    if !canvas.narrow {
        area = Rect::around(area.middle(), area.w.min(WIDTH), area.h);
    }
    let mut latest = latest(log);
    let total = latest.len();
    latest.truncate(MAX_KEYS);
    while canvas.narrow && latest.len() > 1 && width(canvas, &latest) > area.w {
        latest.pop();
    }
    let counts = [("n", latest.len().to_string()), ("of", total.to_string())];
    let title = canvas.stage.fill(if total > latest.len() { "table.some" } else { "table" }, &counts);
    let line = area.cut_top(line_height(fonts.name));
    let title = Shape::text(line.at(0.0, 0.5), title, fonts.small, Paint::Ink).bold().fitted(line.w);
    canvas.add("table", Layer::Front, None, vec![title]);

    latest.order_by(|cell| key(cell));
    let spare = ((area.w - width(canvas, &latest)) / latest.len().max(1) as f64).min(space::WIDE);
    for cell in latest {
        let line = if canvas.narrow {
            area.cut_left(width(canvas, &[cell]) + spare)
        } else {
            area.cut_top(fonts.label_height(1))
        };
        entry(canvas, cell, line.grow(-1.0));
    }
}

fn key(cell: &CellView) -> Text {
    cell.record.map(|record| record.key).unwrap_or_default()
}

/// The last record of each key, the newest first.
fn latest(log: &LogView) -> Vec<&CellView> {
    let mut latest: Vec<&CellView> = Vec::new();
    for cell in log.cells.iter().rev().filter(|cell| !cell.removed && cell.marker.is_none()) {
        if !key(cell).is_empty() && latest.iter().all(|newer| key(newer) != key(cell)) {
            latest.push(cell);
        }
    }
    latest
}

fn value(canvas: &Canvas<'_>, cell: &CellView) -> String {
    match (cell.tombstone, canvas.narrow) {
        (false, _) => record_value(canvas.stage, cell),
        (true, true) => "∅".to_owned(),
        (true, false) => canvas.stage.text("deleted"),
    }
}

fn key_width(canvas: &Canvas<'_>, cell: &CellView) -> f64 {
    let own = bold_width_of(key(cell).as_str(), canvas.fonts.small) + space::NORMAL;
    if canvas.narrow { own.min(KEY_WIDTH) } else { KEY_WIDTH }
}

/// The width of these entries side by side.
fn width(canvas: &Canvas<'_>, cells: &[&CellView]) -> f64 {
    let value_width = |cell| width_of(&value(canvas, cell), canvas.fonts.small);
    cells.iter().map(|cell| key_width(canvas, cell) + value_width(cell) + space::LOOSE).sum()
}

fn entry(canvas: &mut Canvas<'_>, cell: &CellView, area: Rect) {
    let size = canvas.fonts.small;
    let mut line = area;
    let chip = line.cut_left(key_width(canvas, cell));
    line = line.inset(if canvas.narrow { space::TIGHT } else { space::NORMAL }, 0.0);
    let offset = if canvas.narrow { String::new() } else { canvas.stage.count("offset-n", cell.offset) };
    let offset_area = line.cut_right(width_of(&offset, size));
    let ink = if cell.tombstone { Paint::Quiet } else { Paint::Ink };
    let shapes = vec![
        Shape::rect(chip, radius::RECORD, parts::key_paint(key(cell))),
        Shape::text(chip.middle(), key(cell).as_str(), size, Paint::Ink).bold().centred().fitted(chip.w),
        Shape::text(line.at(0.0, 0.5), value(canvas, cell), size, ink).fitted(line.w),
        Shape::text(offset_area.at(0.0, 0.5), offset, size, Paint::Quiet),
    ];
    canvas.add(format!("table {} {}", key(cell), cell.offset), Layer::Front, None, shapes);
}
