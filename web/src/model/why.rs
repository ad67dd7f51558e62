//! The Why card.

use super::Model;

impl Model {
    /// Whether the page may explain the picture. It may not while that would answer a lesson's question, reveal an
    /// incident's cause, or show the rule that a lab asks for.
    pub fn may_explain(&self) -> bool {
        let is_asking = self.activity.lesson().is_some_and(|lesson| lesson.open_question().is_some());
        let is_solving = self.activity.exercise().is_some_and(|it| it.covered || it.is_lab());
        !(is_asking || is_solving || self.welcome)
    }
}
