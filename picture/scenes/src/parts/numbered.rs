//! The text of a record in a lesson about its leader epoch or its sequence number.

use crate::RecordLabel;
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::{line_height, space};
use crate::picture::{Paint, Shape};
use crate::state::partitions::record_name;
use crate::text::width_of;
use kraftscope_core::view::CellView;

/// The number in full and in short, if the lesson shows one and the record has it.
pub(super) fn wordings(canvas: &Canvas<'_>, cell: &CellView) -> Option<[String; 2]> {
    let stage = canvas.stage;
    match stage.marks.record_label? {
        _ if cell.removed || canvas.is_drawn => None,
        RecordLabel::Epoch => Some([stage.count("epoch", cell.epoch), format!("e{}", cell.epoch)]),
        RecordLabel::LogEnds => None,
        RecordLabel::Sequence => {
            let stamp = cell.record?.stamp;
            let number = stamp.sequence.0;
            let is_numbered = stamp.has_producer_id() && cell.marker.is_none();
            is_numbered.then(|| [stage.count("sequence-number", number), format!("#{number}")])
        }
    }
}

/// The record's name above its number. A record that is too low for both has them on one line, if that fits.
pub(super) fn texts(canvas: &Canvas<'_>, area: Rect, cell: &CellView, ink: Paint) -> Option<[Shape; 2]> {
    let [full, short] = wordings(canvas, cell)?;
    let fonts = canvas.fonts;
    let name = record_name(canvas.stage, cell);
    let fits = |text: &str| width_of(text, fonts.small) + space::HAIR <= area.w;
    let line =
        |text: String, dy: f64, size: f64| Shape::text(area.middle().by(0.0, dy), text, size, ink).centred();
    if area.h < 2.0 * fonts.small {
        let both = format!("{name} {short}");
        return fits(&both).then(|| [both, String::new()].map(|text| line(text, 0.0, fonts.small)));
    }
    let size = if area.h >= 2.0 * line_height(fonts.text) { fonts.text } else { fonts.small };
    let apart = line_height(size).min(area.h / 2.0) / 2.0;
    let number = if fits(&full) { full } else { short };
    Some([line(name, -apart, size).bold().fitted(area.w), line(number, apart, fonts.small).fitted(area.w)])
}
