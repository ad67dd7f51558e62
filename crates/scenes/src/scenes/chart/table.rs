//! The table below the bars.

use super::{Sheet, wrap};
use crate::geometry::{Point, Rect};
use crate::picture::{Paint, Shape};
use crate::text::bold_width_of;

pub(super) fn draw(sheet: &mut Sheet, rows: &[Vec<String>]) {
    let size = sheet.size;
    let width = sheet.right - sheet.left;
    let labels = rows.iter().filter_map(|row| row.first());
    let widest = labels.map(|label| bold_width_of(label, size)).fold(0.0, f64::max);
    let label_width = if sheet.is_narrow { 0.0 } else { (widest + size).min(width * 0.3) };
    for (number, row) in rows.iter().enumerate() {
        let Some((label, cells)) = row.split_first() else { continue };
        sheet.y += size * 0.35;
        let mut height = 0.0_f64;
        if !sheet.is_narrow {
            height = cell(sheet, label, 0.0, label_width, |line| Shape { fill: Paint::Quiet, ..line });
        } else if !label.is_empty() {
            sheet.paragraph(label, size, |line| line);
        }
        let column = (width - label_width) / cells.len().max(1) as f64;
        let style: fn(Shape) -> Shape = if number == 0 { Shape::bold } else { |line| line };
        for (index, text) in cells.iter().enumerate() {
            height = height.max(cell(sheet, text, label_width + index as f64 * column, column, style));
        }
        sheet.y += height + size * 0.35;
        sheet.shapes.push(Shape::rect(Rect::new(sheet.left, sheet.y, width, 1.0), 0.0, Paint::Line));
    }
}

/// Draws wrapped text at this distance from the left margin, and returns its height.
fn cell(sheet: &mut Sheet, text: &str, offset: f64, width: f64, style: fn(Shape) -> Shape) -> f64 {
    let size = sheet.size;
    let room = width - size * 0.5;
    let mut height = 0.0;
    for line in wrap(text, room, size) {
        let at = Point::new(sheet.left + offset, sheet.y + height + size * 0.6);
        sheet.shapes.push(style(Shape::text(at, line, size, Paint::Ink)).fitted(room));
        height += size * 1.2;
    }
    height
}
