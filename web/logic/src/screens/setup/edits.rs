//! What the user has changed in the form. The changes are kept instead of their result, so that they apply to whichever
//! cluster is running, and a half-typed value leaves no trace in other fields.

use super::draft::Draft;
use super::field::{Choice, Field};
use crate::screens::view_state::View;
use kraftscope_core::world::genesis::Genesis;
use serde::{Deserialize, Serialize};

/// One change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Edit {
    Set(Field, String),
    Choose(Choice),
    AddTopic,
    RemoveTopic(usize),
}

/// The changes that have not been applied, and the search in the list of settings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Edits {
    /// Oldest first.
    changes: Vec<Edit>,
    pub(super) search: String,
}

impl View for Edits {
    const KEY: &str = "view.setup";
}

impl Edits {
    /// Adds a change. A keystroke replaces the previous one in the same field.
    pub(super) fn add(&mut self, edit: Edit) {
        if let Edit::Set(field, _) = &edit {
            self.changes.pop_if(|last| matches!(last, Edit::Set(previous, _) if previous == field));
        }
        self.changes.push(edit);
    }

    /// The form for this cluster, with every change.
    pub(super) fn draft(&self, base: &Genesis) -> Draft {
        let mut draft = Draft::of(base);
        for edit in &self.changes {
            match edit {
                Edit::Set(field, text) => draft.set(*field, text),
                Edit::Choose(choice) => draft.choose(*choice),
                Edit::AddTopic => draft.add_topic(),
                Edit::RemoveTopic(number) => draft.remove_topic(*number),
            }
        }
        if let Some(Edit::Set(field, text)) = self.changes.last() {
            draft.typing = Some((*field, text.clone()));
        }
        draft.search.clone_from(&self.search);
        draft
    }
}
