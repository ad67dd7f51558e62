//! What a tab stores of the whiteboard, so that it looks the same after a reload.

use super::Whiteboard;
use super::contents::Contents;
use super::pen::Pen;
use super::tour::Tour;
use super::undo::{StoredSteps, UndoStack};
use crate::screens::drafts::{Kind, OpenDraft};
use crate::screens::view_state::View;
use kraftscope_whiteboard::Drawing;
use serde::{Deserialize, Serialize};

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Snapshot {
    /// Its text is the address of the contents.
    pub draft: OpenDraft,
    /// The text box, exactly as it was typed.
    text: String,
    /// The text of the picture, which differs while the text box has an error.
    picture: String,
    undo: StoredSteps,
    pen: Pen,
    tour: Tour,
    has_paper: bool,
}

impl View for Snapshot {
    const KEY: &str = "view.whiteboard";
}

impl Whiteboard {
    pub(super) fn take_snapshot(&mut self) {
        let snapshot = &mut *self.snapshot;
        snapshot.text.clone_from(&self.contents.text);
        snapshot.picture = self.contents.drawing.to_string();
        snapshot.undo = self.undo.stored();
        snapshot.pen.clone_from(&self.pen);
        snapshot.tour.clone_from(&self.tour);
        snapshot.has_paper = self.has_paper;
    }

    /// Shows what this tab showed last, or else the latest drawing. Returns whether there is either.
    pub(super) fn maybe_restore(&mut self) -> bool {
        let snapshot = &mut *self.snapshot;
        snapshot.draft.resume(Kind::Drawing);
        let Some(contents) = Contents::of_address(snapshot.draft.text()) else { return false };
        self.pen = Pen::suiting(&contents.drawing);
        self.contents = contents;
        if let Ok(picture) = Drawing::parse(&snapshot.picture) {
            if self.contents.example.is_none() {
                self.contents = Contents::of(picture).with_text(snapshot.text.clone());
            }
            self.undo = UndoStack::restore(&snapshot.undo);
            self.pen.clone_from(&snapshot.pen);
            self.tour.clone_from(&snapshot.tour);
            self.has_paper = snapshot.has_paper;
        }
        true
    }
}
