//! The earlier contents, and those that were undone.

use super::contents::Contents;
use std::mem;

const MAX_UNDO_STEPS: usize = 200;

/// A series of changes that is undone as one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Gesture {
    Typing,
    Stroke,
    Slide,
}

#[derive(Debug, Default)]
pub(super) struct UndoStack {
    earlier: Vec<Contents>,
    undone: Vec<Contents>,
    gesture: Option<Gesture>,
}

impl UndoStack {
    /// Keeps the contents that a change has replaced, unless the change continues a gesture.
    pub(super) fn record(&mut self, replaced: Contents, gesture: Option<Gesture>) {
        if gesture.is_none() || gesture != self.gesture {
            self.earlier.push(replaced);
        }
        if self.earlier.len() > MAX_UNDO_STEPS {
            self.earlier.remove(0);
        }
        self.gesture = gesture;
        self.undone.clear();
    }

    pub(super) const fn end_gesture(&mut self) {
        self.gesture = None;
    }

    pub(super) fn latest(&self) -> Option<&Contents> {
        self.earlier.last()
    }

    pub(super) const fn can_redo(&self) -> bool {
        !self.undone.is_empty()
    }

    pub(super) fn undo(&mut self, current: &mut Contents) {
        self.end_gesture();
        if let Some(contents) = self.earlier.pop() {
            self.undone.push(mem::replace(current, contents));
        }
    }

    pub(super) fn redo(&mut self, current: &mut Contents) {
        if let Some(contents) = self.undone.pop() {
            self.earlier.push(mem::replace(current, contents));
        }
    }
}
