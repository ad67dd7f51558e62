//! Turns clicks, strokes and keys in the picture into edits.

use super::Whiteboard;
use super::cells::{cell_id, columns};
use super::edit::Edit;
use super::undo::Gesture;
use crate::screens::Context;
use kraftscope_whiteboard::{Cell, Drawing, Epoch, Row};
use serde::{Deserialize, Serialize};

/// The palette has every epoch up to the newest one, within these bounds.
const MIN_LISTED_EPOCH: Epoch = 4;
const MAX_LISTED_EPOCH: Epoch = 9;

/// What the user does in the picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PenMsg {
    /// Draw with this epoch, or else erase.
    Choose(Option<Epoch>),
    /// A stroke starts at this cell, or has left the picture.
    Press(Option<Cell>),
    /// The pressed pointer has reached this cell.
    Drag(Cell),
    /// Draw in this cell. The last record of a log is removed if it already has the pen's epoch.
    Click(Cell),
    /// Move the focus to the cell that is nearest to this one.
    Move(Cell),
    /// Write an epoch, and move to the next cell.
    Digit(Cell, Epoch),
    /// End the log at this cell or, if it is empty, remove the last record.
    Delete(Cell),
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Pen {
    /// `None` is the eraser.
    pub epoch: Option<Epoch>,
    /// The cell that was used last, which is the picture's tab stop.
    cursor: Option<Cell>,
    /// The latest cell of the stroke.
    #[serde(skip)]
    stroke: Option<Cell>,
    /// The stroke has left its first cell, so its end is no click.
    #[serde(skip)]
    has_moved: bool,
}

impl Pen {
    pub(super) fn suiting(drawing: &Drawing) -> Pen {
        Pen { epoch: Some(drawing.epochs().pop().unwrap_or(1)), ..Pen::default() }
    }

    pub fn cursor(&self, drawing: &Drawing) -> Cell {
        let Cell { row, offset } = self.cursor.unwrap_or(Cell { row: 0, offset: drawing.rows[0].end() });
        Cell { row: row.min(drawing.rows.len() - 1), offset: offset.min(columns(drawing) - 1) }
    }

    /// The epochs to offer, in ascending order.
    pub fn palette(&self, drawing: &Drawing) -> Vec<Epoch> {
        let mut used = drawing.epochs();
        used.extend(self.epoch);
        let newest = used.iter().copied().fold(MIN_LISTED_EPOCH, Epoch::max);
        (drawing.kind.first_epoch()..=newest)
            .filter(|epoch| *epoch <= MAX_LISTED_EPOCH || used.contains(epoch))
            .collect()
    }

    fn edit_at(&self, cell: Cell) -> Edit {
        self.epoch.map_or(Edit::Cut(cell), |epoch| Edit::Write(cell, epoch))
    }
}

impl Whiteboard {
    pub(super) fn draw(&mut self, msg: PenMsg, cx: &mut Context<'_>) {
        match msg {
            PenMsg::Choose(epoch) => self.pen.epoch = epoch,
            PenMsg::Press(cell) => {
                self.pen.stroke = cell;
                self.pen.has_moved = false;
                self.undo.end_gesture();
            }
            PenMsg::Drag(cell) => self.drag(cell, cx),
            PenMsg::Click(_) if self.pen.has_moved => {}
            PenMsg::Click(cell) => {
                let rest =
                    self.contents.drawing.rows.get(cell.row).and_then(|row| row.cells.get(cell.offset..));
                let is_repeated = rest.is_some_and(|rest| *rest == [self.pen.epoch]);
                self.pen.cursor = Some(cell);
                self.edit(if is_repeated { Edit::Cut(cell) } else { self.pen.edit_at(cell) }, None, cx);
            }
            PenMsg::Move(cell) => self.move_cursor(cell, cx),
            PenMsg::Digit(cell, epoch) => {
                self.pen.epoch = Some(epoch);
                self.edit(Edit::Write(cell, epoch), None, cx);
                self.move_cursor(Cell { offset: cell.offset + 1, ..cell }, cx);
            }
            PenMsg::Delete(Cell { row, offset }) => {
                let last = self.contents.drawing.rows.get(row).map_or(0, Row::end).saturating_sub(1);
                let cell = Cell { row, offset: offset.min(last) };
                self.edit(Edit::Cut(cell), None, cx);
                self.move_cursor(cell, cx);
            }
        }
    }

    /// A fast pointer skips cells, so everything between two of its positions is drawn.
    fn drag(&mut self, to: Cell, cx: &mut Context<'_>) {
        let Some(from) = self.pen.stroke.filter(|from| *from != to) else { return };
        self.pen.stroke = Some(to);
        self.pen.has_moved = true;
        for row in from.row.min(to.row)..=from.row.max(to.row) {
            for offset in from.offset.min(to.offset)..=from.offset.max(to.offset) {
                self.edit(self.pen.edit_at(Cell { row, offset }), Some(Gesture::Stroke), cx);
            }
        }
    }

    fn move_cursor(&mut self, cell: Cell, cx: &mut Context<'_>) {
        self.pen.cursor = Some(cell);
        cx.focus(&cell_id(self.pen.cursor(&self.contents.drawing)));
    }
}
