//! The earlier contents, and those that were undone.

use super::contents::Contents;
use serde::{Deserialize, Serialize};
use std::mem;

const MAX_UNDO_STEPS: usize = 200;
/// The number of steps in each direction that survive a reload.
const MAX_STORED_STEPS: usize = 30;

/// A series of changes that is undone as one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Gesture {
    Typing,
    Stroke,
    Slide,
}

/// How one of the contents has followed another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Transition {
    /// It is a version of the same drawing.
    Edit,
    /// It is another drawing.
    Switch,
}

#[derive(Debug, Default)]
pub struct UndoStack {
    earlier: Vec<(Contents, Transition)>,
    undone: Vec<(Contents, Transition)>,
    gesture: Option<Gesture>,
}

/// The nearest steps, each with the address of its contents.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct StoredSteps([Vec<(String, Transition)>; 2]);

impl UndoStack {
    /// Keeps the contents that a change has replaced, unless the change continues a gesture.
    pub(super) fn record(&mut self, replaced: Contents, transition: Transition, gesture: Option<Gesture>) {
        if gesture.is_none() || gesture != self.gesture {
            self.earlier.push((replaced, transition));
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

    pub fn latest(&self) -> Option<&Contents> {
        self.earlier.last().map(|(contents, _)| contents)
    }

    pub const fn can_redo(&self) -> bool {
        !self.undone.is_empty()
    }

    /// Returns what has been undone, if anything.
    pub(super) fn undo(&mut self, current: &mut Contents) -> Option<Transition> {
        self.end_gesture();
        let (contents, transition) = self.earlier.pop()?;
        self.undone.push((mem::replace(current, contents), transition));
        Some(transition)
    }

    /// Returns what has been repeated, if anything.
    pub(super) fn redo(&mut self, current: &mut Contents) -> Option<Transition> {
        let (contents, transition) = self.undone.pop()?;
        self.earlier.push((mem::replace(current, contents), transition));
        Some(transition)
    }

    pub(super) fn stored(&self) -> StoredSteps {
        StoredSteps([&self.earlier, &self.undone].map(|steps| {
            let nearest = &steps[steps.len().saturating_sub(MAX_STORED_STEPS)..];
            nearest.iter().map(|(contents, transition)| (contents.address(), *transition)).collect()
        }))
    }

    pub(super) fn restore(stored: &StoredSteps) -> UndoStack {
        let step = |(address, transition): &(String, _)| Some((Contents::of_address(address)?, *transition));
        let [earlier, undone] = stored.0.each_ref().map(|steps| steps.iter().filter_map(step).collect());
        UndoStack { earlier, undone, gesture: None }
    }
}
