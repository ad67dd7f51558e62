//! The table below the bars.

use super::{Plot, wrap};
use crate::geometry::{Point, Rect};
use crate::picture::{Paint, Shape};
use crate::text::bold_width_of;

pub(super) fn draw(plot: &mut Plot, rows: &[Vec<String>]) {
    let size = plot.size;
    let width = plot.right - plot.left;
    let labels = rows.iter().filter_map(|row| row.first());
    let widest = labels.map(|label| bold_width_of(label, size)).fold(0.0, f64::max);
    let label_width = if plot.is_narrow { 0.0 } else { (widest + size).min(width * 0.3) };
    for (number, row) in rows.iter().enumerate() {
        let Some((label, cells)) = row.split_first() else { continue };
        plot.y += size * 0.35;
        let mut height = 0.0_f64;
        if !plot.is_narrow {
            height = cell(plot, label, 0.0, label_width, |line| Shape { fill: Paint::Quiet, ..line });
        } else if !label.is_empty() {
            plot.paragraph(label, size, |line| line);
        }
        let column = (width - label_width) / cells.len().max(1) as f64;
        let style: fn(Shape) -> Shape = if number == 0 { Shape::bold } else { |line| line };
        for (index, text) in cells.iter().enumerate() {
            height = height.max(cell(plot, text, label_width + index as f64 * column, column, style));
        }
        plot.y += height + size * 0.35;
        plot.shapes.push(Shape::rect(Rect::new(plot.left, plot.y, width, 1.0), 0.0, Paint::Line));
    }
}

/// Draws wrapped text at this distance from the left margin, and returns its height.
fn cell(plot: &mut Plot, text: &str, offset: f64, width: f64, style: fn(Shape) -> Shape) -> f64 {
    let size = plot.size;
    let room = width - size * 0.5;
    let mut height = 0.0;
    for line in wrap(text, room, size) {
        let at = Point::new(plot.left + offset, plot.y + height + size * 0.6);
        plot.shapes.push(style(Shape::text(at, line, size, Paint::Ink)).fitted(room));
        height += size * 1.2;
    }
    height
}
