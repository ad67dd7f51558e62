//! The actions above a group of bars. A label that would meet a later one is a row higher, like a staircase.

use super::bars::MIN_SPOT_WIDTH;
use super::{Header, Part, Plot, Spot};
use crate::geometry::{Point, Rect};
use crate::picture::{Paint, Shape};
use crate::text::bold_width_of;

/// A mark that would need a further row has only its line and its tooltip.
const MAX_ROWS: usize = 3;
/// How many of the actions that share a line are named.
const MAX_NAMED: usize = 2;
const PADDING: f64 = 6.0;

/// The marks that are too close together for a line each.
struct Flag {
    /// The index of the first.
    index: usize,
    x: f64,
    label: String,
    left: f64,
    right: f64,
    /// Counted upwards from 0. `None` if the label is not drawn.
    row: Option<usize>,
}

pub(super) fn line(x: f64, top: f64, bottom: f64) -> Shape {
    Shape::rect(Rect::new(x - 1.75, top, 1.5, bottom - top), 0.0, Paint::Ink)
}

/// Returns where the lines are, which continue through the group.
pub(super) fn draw(plot: &mut Plot, bar: usize, header: &Header, scale: f64) -> Vec<f64> {
    let size = plot.size;
    let height = (size * 1.4).max(MIN_SPOT_WIDTH);
    let mut flags = flags(plot, header, scale);
    stack(&mut flags);
    let rows = flags.iter().filter_map(|flag| flag.row).max().map_or(0, |row| row + 1);
    let title_end = plot.left + bold_width_of(&header.title, size) + PADDING;
    let top = plot.y;
    plot.paragraph(&header.title, size, |line| line);
    if rows > 0 && flags.iter().all(|flag| flag.left > title_end) {
        plot.y = top;
    }
    plot.y += rows as f64 * height;
    let bottom = plot.y;
    let top_of = |row: usize| bottom - (row + 1) as f64 * height;
    plot.shapes.extend(flags.iter().filter_map(|flag| Some(line(flag.x, top_of(flag.row?) + 3.0, bottom))));
    for flag in &flags {
        let mut area = Rect::around(Point::new(flag.x, bottom), size, size);
        if let Some(row) = flag.row {
            area = Rect::new(flag.left, top_of(row), flag.right - flag.left, height);
            let at = Point::new(area.x + PADDING, area.middle().y);
            plot.shapes.push(Shape::rect(area.inset(3.0, 3.0), 0.0, Paint::Paper));
            plot.shapes
                .push(Shape::text(at, flag.label.as_str(), size, Paint::Ink).bold().fitted(area.w - PADDING));
        }
        plot.spots.push(Spot { part: Part::Mark(bar, flag.index), label: flag.label.clone(), area });
    }
    flags.iter().map(|flag| flag.x).collect()
}

fn flags(plot: &Plot, header: &Header, scale: f64) -> Vec<Flag> {
    let mut flags = Vec::new();
    let mut index = 0;
    while let Some((first, _)) = header.marks.get(index) {
        let rest = &header.marks[index..];
        let count = rest.partition_point(|(at, _)| (at.0 - first.0) as f64 * scale < plot.size);
        let mut names = Vec::from_iter(rest[..count.min(MAX_NAMED)].iter().map(|(_, name)| name.clone()));
        if count > MAX_NAMED {
            names.push(format!("+{}", count - MAX_NAMED));
        }
        let label = names.join(" · ");
        let x = plot.origin + first.0 as f64 * scale;
        let width = (bold_width_of(&label, plot.size) + 2.0 * PADDING).min(plot.right - plot.left);
        let left = if x + width <= plot.right { x } else { (x - width).max(plot.left) };
        flags.push(Flag { index, x, label, left, right: left + width, row: None });
        index += count;
    }
    flags
}

fn stack(flags: &mut [Flag]) {
    for index in (0..flags.len()).rev() {
        let Flag { left, right, .. } = flags[index];
        let met = flags[index + 1..].iter().filter(|later| later.left < right && left < later.right);
        let row = met.filter_map(|later| later.row).max().map_or(0, |row| row + 1);
        flags[index].row = (row < MAX_ROWS).then_some(row);
    }
}
