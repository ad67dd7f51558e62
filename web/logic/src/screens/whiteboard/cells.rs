//! The grid of a drawing's cells.

use kraftscope_whiteboard::{Cell, Drawing, MAX_RECORDS, Row};

/// The picture grows by this many columns at a time, so that it rarely rescales.
const COLUMN_STEP: usize = 4;
pub const MIN_COLUMNS: usize = 8;

/// The number of columns that leaves room for one more record.
pub fn columns(drawing: &Drawing) -> usize {
    let longest = drawing.rows.iter().map(Row::end).max().unwrap_or(0);
    (longest + 1).next_multiple_of(COLUMN_STEP).clamp(MIN_COLUMNS, MAX_RECORDS).max(longest)
}

pub fn cell_id(cell: Cell) -> String {
    format!("board-cell-{}-{}", cell.row + 1, cell.offset)
}
