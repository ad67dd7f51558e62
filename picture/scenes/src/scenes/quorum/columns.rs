//! Chooses the offsets that all logs show, and folds the stretches between them.

use crate::geometry::Rect;
use kraftscope_core::sort::Order;
use std::ops::Range;

/// The width of a fold between two records, and the width to which it shrinks before a record is left out.
const FOLD: f64 = 22.0;
const MIN_FOLD: f64 = 6.0;

/// One offset, or a folded stretch of them.
#[derive(Clone, Debug)]
pub(super) struct Column {
    pub(super) offsets: Range<u64>,
    pub(super) is_fold: bool,
    left: f64,
    width: f64,
}

/// The widths that columns are chosen for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Widths {
    pub(super) total: f64,
    pub(super) record: f64,
    pub(super) min_record: f64,
}

impl Column {
    /// Its part of a log or a ruler.
    pub(super) fn within(&self, line: Rect) -> Rect {
        Rect { x: line.x + self.left, w: self.width, ..line }
    }
}

/// The columns for the `required` offsets, the most important first, and for as many as fit before each of them.
pub(super) fn choose(required: &[u64], widths: Widths) -> Vec<Column> {
    let mut shown =
        Selection { offsets: Vec::new(), record: widths.min_record, first_fold: MIN_FOLD, fold: MIN_FOLD };
    for &offset in required {
        shown.add_if_it_fits(offset, widths.total);
    }
    let count = shown.offsets.len().max(1) as f64;
    shown.fold = (MIN_FOLD + (widths.total - shown.width()) / count).min(FOLD).floor();
    shown.first_fold = shown.fold;
    shown.record = (shown.record + (widths.total - shown.width()) / count).min(widths.record).floor();
    shown.first_fold = (shown.fold + widths.total - shown.width()).min(shown.record);
    // A gap between two records is worse than one record less before them.
    shown.close_folds(widths.total);
    shown.extend_backwards(widths.total);
    shown.close_folds(widths.total);
    while shown.extend_backwards(widths.total) {}
    shown.columns()
}

/// The columns for the first of the `wanted` offsets, as far as they fit, each with its own width. All other offsets are folded.
pub(super) fn named(wanted: &[(u64, f64)], total: f64, fold: f64) -> Vec<Column> {
    let mut shown: Vec<(u64, f64)> = Vec::new();
    for &(offset, width) in wanted {
        let Err(index) = shown.binary_search_by_key(&offset, |record| record.0) else { continue };
        shown.insert(index, (offset, width));
        if extent(&lay_out(shown.iter().copied(), [fold; 2])) > total {
            shown.remove(index);
            break;
        }
    }
    lay_out(shown.into_iter(), [fold; 2])
}

/// The columns of these ascending offsets with their widths, and of the folds before and between them.
fn lay_out(records: impl Iterator<Item = (u64, f64)>, [first_fold, fold]: [f64; 2]) -> Vec<Column> {
    let mut columns = Vec::new();
    let mut left = 0.0;
    let mut next = 0;
    for (offset, width) in records {
        if offset > next {
            let width = if next == 0 { first_fold } else { fold };
            columns.push(Column { offsets: next..offset, is_fold: true, left, width });
            left += width;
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

struct Selection {
    /// In ascending order.
    offsets: Vec<u64>,
    record: f64,
    first_fold: f64,
    fold: f64,
}

impl Selection {
    fn folds(&self) -> Vec<Range<u64>> {
        self.columns().into_iter().filter(|column| column.is_fold).map(|column| column.offsets).collect()
    }

    /// Takes one more offset from the end of each fold, and returns whether any fitted.
    fn extend_backwards(&mut self, width: f64) -> bool {
        let count = self.offsets.len();
        for fold in self.folds() {
            self.add_if_it_fits(fold.end - 1, width);
        }
        self.offsets.len() > count
    }

    /// Unfolds each stretch that fits as a whole, starting with the latest.
    fn close_folds(&mut self, width: f64) {
        for fold in self.folds().into_iter().rev() {
            if self.width() - self.fold + (fold.end - fold.start) as f64 * self.record <= width {
                self.offsets.extend(fold);
                self.offsets.order();
            }
        }
    }

    fn add_if_it_fits(&mut self, offset: u64, width: f64) {
        let Err(index) = self.offsets.binary_search(&offset) else { return };
        self.offsets.insert(index, offset);
        if self.width() > width {
            self.offsets.remove(index);
        }
    }

    fn width(&self) -> f64 {
        extent(&self.columns())
    }

    fn columns(&self) -> Vec<Column> {
        lay_out(self.offsets.iter().map(|offset| (*offset, self.record)), [self.first_fold, self.fold])
    }
}
