//! The whiteboard's keys.

use super::pen::PenMsg;
use super::tour::TourMsg;
use super::{BoardMsg, Whiteboard};
use crate::input::keys::{self, Press};
use crate::model::{Model, Msg};
use crate::screens::AppMsg;
use crate::screens::audience::AudienceMsg;
use kraftscope_whiteboard::Cell;

impl Whiteboard {
    /// The message for a key that means more here than on other pages.
    pub fn key_message(&self, press: Press<'_>, model: &Model) -> Option<AppMsg> {
        if !model.shows_whiteboard() || press.alt {
            return None;
        }
        if let Some(msg @ Msg::Present(_)) = keys::message(press, model.presentation.is_on) {
            return Some(msg.into());
        }
        if press.typing || model.overlay.is_some() {
            return None;
        }
        let msg = match (press.key, self.tour.step) {
            ("z" | "Z", _) if press.control && !press.shift => BoardMsg::Undo,
            ("z" | "Z" | "y" | "Y", _) if press.control => BoardMsg::Redo,
            _ if press.control => return None,
            ("q" | "Q", _) if model.presentation.is_on => return Some(AudienceMsg::ShowCode.into()),
            ("ArrowRight" | "PageDown", Some(step)) => BoardMsg::Tour(TourMsg::Step(step + 1)),
            ("ArrowLeft" | "PageUp", Some(step)) => BoardMsg::Tour(TourMsg::Step(step.saturating_sub(1))),
            (" ", Some(_)) if !press.on_button => BoardMsg::Tour(TourMsg::Play),
            ("Escape", Some(_)) => BoardMsg::Tour(TourMsg::End),
            _ => return None,
        };
        Some(msg.into())
    }
}

/// The message for a key while this cell has the focus. Its log ends at `end`.
pub fn in_cell(key: &str, cell: Cell, end: usize) -> Option<PenMsg> {
    let Cell { row, offset } = cell;
    Some(match key {
        "ArrowLeft" => PenMsg::Move(Cell { row, offset: offset.saturating_sub(1) }),
        "ArrowRight" => PenMsg::Move(Cell { row, offset: offset + 1 }),
        "ArrowUp" => PenMsg::Move(Cell { row: row.saturating_sub(1), offset }),
        "ArrowDown" => PenMsg::Move(Cell { row: row + 1, offset }),
        "Home" => PenMsg::Move(Cell { row, offset: 0 }),
        "End" => PenMsg::Move(Cell { row, offset: end }),
        "Backspace" | "Delete" => PenMsg::Delete(cell),
        digit => PenMsg::Digit(cell, digit.parse().ok()?),
    })
}
