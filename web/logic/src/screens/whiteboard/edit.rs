//! Changes to a drawing. Any of them may make it impossible.

use kraftscope_whiteboard::{Cell, Drawing, Epoch, Kind, Row};

/// A change to a drawing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Give a record this epoch. A shorter log is filled up to it.
    Write(Cell, Epoch),
    /// Remove a record and those after it.
    Cut(Cell),
    /// Change the row with this index.
    Row(usize, RowEdit),
    /// Give all records epoch 1.
    SingleEpoch,
    /// Add an empty row.
    AddRow,
    /// State the high watermark, or have it assumed.
    HighWatermark(Option<usize>),
    /// Set `min.insync.replicas`.
    MinIsr(usize),
}

/// A change to a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowEdit {
    ToggleLeader,
    ToggleIsr,
    ToggleDown,
    /// Move it one place forward in the replica list.
    MoveUp,
    Remove,
}

impl Edit {
    pub(super) fn apply(self, drawing: &mut Drawing) {
        match self {
            // The row was removed before the page had been drawn again.
            Edit::Write(Cell { row, .. }, _) | Edit::Cut(Cell { row, .. }) | Edit::Row(row, _)
                if row >= drawing.rows.len() => {}
            Edit::Write(Cell { row, offset }, epoch) => {
                let cells = &mut drawing.rows[row].cells;
                cells.resize(cells.len().max(offset + 1), Some(epoch));
                cells[offset] = Some(epoch);
            }
            Edit::Cut(Cell { row, offset }) => {
                let row = &mut drawing.rows[row];
                row.cells.truncate(offset);
                row.cells.truncate(row.end());
            }
            Edit::Row(row, edit) => edit.apply(row, drawing),
            Edit::SingleEpoch => drawing
                .rows
                .iter_mut()
                .flat_map(|row| row.cells.iter_mut().flatten())
                .for_each(|epoch| *epoch = 1),
            Edit::AddRow => drawing.rows.push(Row::default()),
            Edit::HighWatermark(offset) => drawing.high_watermark = offset,
            Edit::MinIsr(minimum) => drawing.min_insync_replicas = (minimum > 1).then_some(minimum),
        }
    }
}

impl RowEdit {
    fn apply(self, row: usize, drawing: &mut Drawing) {
        match self {
            RowEdit::ToggleLeader if drawing.leader == Some(row) => drawing.leader = None,
            RowEdit::ToggleLeader => {
                drawing.leader = Some(row);
                // A partition's leader keeps its role until it is fenced, but a Raft leader only while it runs.
                drawing.rows[row].down &= drawing.kind == Kind::Partition;
            }
            RowEdit::ToggleIsr => drawing.rows[row].out ^= true,
            RowEdit::ToggleDown => {
                drawing.rows[row].down ^= true;
                drawing.leader.take_if(|leader| *leader == row && drawing.kind == Kind::Raft);
            }
            RowEdit::MoveUp => {
                let above = row.saturating_sub(1);
                drawing.rows.swap(above, row);
                if drawing.leader == Some(row) {
                    drawing.leader = Some(above);
                } else if drawing.leader == Some(above) {
                    drawing.leader = Some(row);
                }
            }
            RowEdit::Remove => {
                drawing.rows.remove(row);
                let leader = drawing.leader.filter(|&leader| leader != row);
                drawing.leader = leader.map(|leader| leader - usize::from(leader > row));
            }
        }
    }
}
