//! The ledger below the bars: a line of counts for each variant, with its harmed records as chips.

use super::bars::MIN_SPOT_WIDTH;
use super::{Entry, LedgerLine, Part, Sheet, Spot};
use crate::geometry::{Point, Rect};
use crate::picture::{Paint, Shape};
use crate::text::{bold_width_of, width_of};

pub(super) fn draw(sheet: &mut Sheet, lines: &[LedgerLine]) {
    let size = sheet.size;
    let height = (size * 1.7).max(MIN_SPOT_WIDTH);
    for (index, line) in lines.iter().enumerate() {
        let row = sheet.name(&line.name, height, Paint::None);
        let mut x = sheet.origin;
        for (number, (entry, text)) in line.entries.iter().enumerate() {
            for piece in text.split_inclusive('·').map(str::trim) {
                let width = width(*entry, piece, size).min(sheet.right - sheet.origin);
                if x + width > sheet.right {
                    x = sheet.origin;
                    sheet.y += height;
                }
                let area = Rect::new(x, sheet.y, width, height);
                draw_entry(sheet, *entry, piece, area);
                if matches!(entry, Entry::Record | Entry::Link) {
                    sheet.spots.push(Spot { part: Part::Entry(index, number), label: text.clone(), area });
                }
                x += width + size * 0.35;
            }
        }
        sheet.y = row.bottom().max(sheet.y + height);
    }
}

fn width(entry: Entry, text: &str, size: f64) -> f64 {
    match entry {
        Entry::Counts => width_of(text, size),
        Entry::Intact | Entry::Harm => bold_width_of(text, size),
        Entry::Record | Entry::Link => bold_width_of(text, size) + size,
    }
}

fn draw_entry(sheet: &mut Sheet, entry: Entry, text: &str, area: Rect) {
    let size = sheet.size;
    let start = Point::new(area.x, area.middle().y);
    let shape = match entry {
        Entry::Counts => Shape::text(start, text, size, Paint::Ink),
        Entry::Intact => Shape::text(start, text, size, Paint::Ok).bold(),
        Entry::Harm => Shape::text(start, text, size, Paint::Bad).bold(),
        Entry::Link => Shape::text(area.middle(), text, size, Paint::Blue).bold().centred(),
        Entry::Record => {
            sheet.shapes.push(Shape::rect(area.inset(0.0, 1.5), 7.0, Paint::BadBed).edged(Paint::Bad, 1.5));
            Shape::text(area.middle(), text, size, Paint::Bad).bold().centred()
        }
    };
    sheet.shapes.push(shape.fitted(area.w + 1.0));
}
