//! Chooses the offsets that all logs show, and folds the stretches between them.

use crate::geometry::Rect;
use std::ops::Range;

/// One offset, or a folded stretch of them.
#[derive(Clone, Debug)]
pub(super) struct Column {
    pub(super) offsets: Range<u64>,
    pub(super) is_fold: bool,
    left: f64,
    width: f64,
}

impl Column {
    /// Its part of a log or a ruler.
    pub(super) fn within(&self, line: Rect) -> Rect {
        Rect { x: line.x + self.left, w: self.width, ..line }
    }
}

/// The columns for the first of the `wanted` offsets, as far as they fit, each with its own width. All other offsets are folded.
pub(super) fn choose(wanted: &[(u64, f64)], total: f64, fold: f64) -> Vec<Column> {
    let mut shown: Vec<(u64, f64)> = Vec::new();
    for &(offset, width) in wanted {
        let Err(index) = shown.binary_search_by_key(&offset, |record| record.0) else { continue };
        shown.insert(index, (offset, width));
        if extent(&lay_out(shown.iter().copied(), fold)) > total {
            shown.remove(index);
            break;
        }
    }
    lay_out(shown.into_iter(), fold)
}

/// The columns of these ascending offsets with their widths, and of the folds before and between them.
fn lay_out(records: impl Iterator<Item = (u64, f64)>, fold: f64) -> Vec<Column> {
    let mut columns = Vec::new();
    let mut left = 0.0;
    let mut next = 0;
    for (offset, width) in records {
        if offset > next {
            columns.push(Column { offsets: next..offset, is_fold: true, left, width: fold });
            left += fold;
        }
        next = offset + 1;
        columns.push(Column { offsets: offset..next, is_fold: false, left, width });
        left += width;
    }
    columns
}

fn extent(columns: &[Column]) -> f64 {
    columns.last().map_or(0.0, |column| column.left + column.width)
}
