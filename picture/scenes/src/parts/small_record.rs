//! The text of a record that has room only for its offset.

use crate::geometry::Rect;
use crate::picture::layout::{Fonts, space};
use crate::picture::{Paint, Shape};
use crate::text::fit_number;
use kraftscope_core::view::{CellView, TransactionFate};

/// The least width at which it shows its offset.
const MIN_LEGIBLE_WIDTH: f64 = 20.0;
const SMALL: f64 = Fonts::WIDE.small;

/// Whether it is the entry that a new Raft leader appends, which nobody wrote or reads.
pub(crate) fn is_no_op(cell: &CellView) -> bool {
    cell.marker.is_none() && cell.record.is_some_and(|record| record.is_no_op())
}

/// The offset, or the sign of an entry without a value.
pub(super) fn text(area: Rect, cell: &CellView, ink: Paint) -> Shape {
    let text = match cell.marker {
        _ if cell.removed || area.w < MIN_LEGIBLE_WIDTH => String::new(),
        Some(TransactionFate::Committed) => "✓".to_owned(),
        Some(_) => "×".to_owned(),
        None if is_no_op(cell) => "–".to_owned(),
        None if cell.tombstone => "∅".to_owned(),
        None => fit_number(&cell.offset.to_string(), area.w - space::HAIR, SMALL),
    };
    Shape::text(area.middle(), text, SMALL, ink).bold().centred()
}
