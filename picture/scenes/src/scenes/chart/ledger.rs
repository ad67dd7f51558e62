//! The ledger below the bars: a line of counts for each variant, with its harmed records as chips.

use super::bars::MIN_SPOT_WIDTH;
use super::{Entry, LedgerLine, Part, Plot, Spot};
use crate::geometry::{Point, Rect};
use crate::picture::{Paint, Shape};
use crate::text::{bold_width_of, width_of};

pub(super) fn draw(plot: &mut Plot, lines: &[LedgerLine]) {
    let size = plot.size;
    let height = (size * 1.7).max(MIN_SPOT_WIDTH);
    for (index, line) in lines.iter().enumerate() {
        let row = plot.name(&line.name, height, Paint::None);
        let mut x = plot.origin;
        for (number, (entry, text)) in line.entries.iter().enumerate() {
            for piece in text.split_inclusive('·').map(str::trim) {
                let width = width(*entry, piece, size).min(plot.right - plot.origin);
                if x + width > plot.right {
                    x = plot.origin;
                    plot.y += height;
                }
                let area = Rect::new(x, plot.y, width, height);
                draw_entry(plot, *entry, piece, area);
                if matches!(entry, Entry::Record | Entry::Link) {
                    plot.spots.push(Spot { part: Part::Entry(index, number), label: text.clone(), area });
                }
                x += width + size * 0.35;
            }
        }
        plot.y = row.bottom().max(plot.y + height);
    }
}

fn width(entry: Entry, text: &str, size: f64) -> f64 {
    match entry {
        Entry::Counts => width_of(text, size),
        Entry::Intact | Entry::Harm => bold_width_of(text, size),
        Entry::Record | Entry::Link => bold_width_of(text, size) + size,
    }
}

fn draw_entry(plot: &mut Plot, entry: Entry, text: &str, area: Rect) {
    let size = plot.size;
    let start = Point::new(area.x, area.middle().y);
    let shape = match entry {
        Entry::Counts => Shape::text(start, text, size, Paint::Ink),
        Entry::Intact => Shape::text(start, text, size, Paint::Ok).bold(),
        Entry::Harm => Shape::text(start, text, size, Paint::Bad).bold(),
        Entry::Link => Shape::text(area.middle(), text, size, Paint::Blue).bold().centred(),
        Entry::Record => {
            plot.shapes.push(Shape::rect(area.inset(0.0, 1.5), 7.0, Paint::BadBed).edged(Paint::Bad, 1.5));
            Shape::text(area.middle(), text, size, Paint::Bad).bold().centred()
        }
    };
    plot.shapes.push(shape.fitted(area.w + 1.0));
}
