//! Which offsets of the log are shown, and where.

use crate::geometry::Rect;
use crate::picture::layout::stroke;
use kraftscope_core::id::Offset;
use kraftscope_core::view::LogView;

/// The most offsets before the start of the log that are shown as deleted.
const MAX_DELETED: u64 = 8;
/// The grid starts with this many cells and grows in steps, so that it seldom changes.
const MIN_CELLS: u64 = 8;
const GROWTH: u64 = 4;

/// The lines of records. The heights are those of each line's parts, from the top.
#[derive(Clone, Copy, Debug)]
pub(super) struct Lines {
    pub(super) count: u64,
    /// The least distance from one record to the next.
    pub(super) min_pitch: f64,
    /// The names of segments.
    pub(super) name: f64,
    pub(super) offsets: f64,
    pub(super) record: f64,
    pub(super) padding: f64,
    /// The free strip below the segments.
    pub(super) below: f64,
}

impl Lines {
    pub(super) fn height(self) -> f64 {
        self.name + self.offsets + self.record + self.padding + self.below
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Grid {
    area: Rect,
    pub(super) lines: Lines,
    pub(super) first: Offset,
    columns: u64,
}

impl Grid {
    /// The widest records with which all of this log and its next offset fit into `area`, if they can.
    pub(super) fn fitting(log: &LogView, area: Rect, lines: Lines) -> Grid {
        let max_columns = ((area.w / lines.min_pitch) as u64).clamp(1, u64::from(crate::CELLS) / lines.count);
        let capacity = max_columns * lines.count;
        // Deleted offsets give way before any record does, and so does the free cell at the end.
        let start = log.start.0.saturating_sub(MAX_DELETED).max(log.end.next().0.saturating_sub(capacity));
        let first = start.min(log.start.0).max(log.end.0.saturating_sub(capacity));
        let cells = (log.end.next().0 - first).next_multiple_of(GROWTH).max(MIN_CELLS);
        Grid { area, lines, first: Offset(first), columns: cells.div_ceil(lines.count).min(max_columns) }
    }

    pub(super) const fn last(self) -> Offset {
        Offset(self.first.0 + self.columns * self.lines.count - 1)
    }

    pub(super) fn offsets(self) -> impl Iterator<Item = Offset> {
        (self.first.0..=self.last().0).map(Offset)
    }

    pub(super) fn contains(self, offset: Offset) -> bool {
        (self.first..=self.last()).contains(&offset)
    }

    /// An offset that is not shown counts as the nearest one that is.
    fn index(self, offset: Offset) -> u64 {
        offset.clamp(self.first, self.last()).0 - self.first.0
    }

    pub(super) fn line(self, offset: Offset) -> u64 {
        self.index(offset) / self.columns
    }

    /// An offset's share of its segment's area.
    pub(super) fn column(self, offset: Offset) -> Rect {
        let pitch = self.area.w / self.columns as f64;
        let x = self.area.x + (self.index(offset) % self.columns) as f64 * pitch;
        let y = self.area.y + self.line(offset) as f64 * self.lines.height();
        Rect::new(x, y, pitch, self.lines.height() - self.lines.below)
    }

    /// The shelf of each line. Without segments, the offsets are above it.
    pub(super) fn shelves(self) -> impl Iterator<Item = Rect> {
        (0..self.lines.count).map(move |line| {
            let mut shelf =
                Rect { w: self.area.w, ..self.column(Offset(self.first.0 + line * self.columns)) };
            if self.lines.name == 0.0 {
                shelf.cut_top(self.lines.offsets - self.lines.padding);
            }
            shelf
        })
    }

    /// The area of an offset's number.
    pub(super) fn number(self, offset: Offset) -> Rect {
        let Lines { name, offsets, padding, .. } = self.lines;
        let above_shelf = if name == 0.0 { padding } else { 0.0 };
        self.column(offset).cut_top(name + offsets - above_shelf).cut_bottom(offsets - above_shelf)
    }

    pub(super) fn cell(self, offset: Offset) -> Rect {
        let Lines { padding, record, .. } = self.lines;
        self.column(offset).inset(padding + stroke::THIN, padding).cut_bottom(record)
    }
}
