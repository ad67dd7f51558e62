//! Migrates answers from before cards had names: finds out whether they were given to the numbered cards.

use super::{Answer, FORMAT};
use crate::Work;
use kraftscope_tutorials::ItemKind;
use kraftscope_tutorials::card_names::is_number;

impl Answer {
    /// Whether this answer, which was read from `text`, was begun before cards had names.
    pub(crate) fn predates_names(&self, text: &str) -> bool {
        match text.split_whitespace().nth(1).and_then(|format| format.parse().ok()) {
            // Homework in a later format may have been begun on numbered cards.
            Some(6..=FORMAT) => !self.names_cards(),
            Some(5) => false,
            _ => true,
        }
    }

    /// Whether there is a lesson, and the work on lessons was not all done on numbered cards.
    fn names_cards(&self) -> bool {
        let lessons = || self.work.iter().filter(|work| work.item.kind == ItemKind::Lesson);
        let mut labels: Vec<&str> = lessons().flat_map(Work::goals).collect();
        labels.extend(lessons().flat_map(Work::choices).map(|(label, _)| label));
        let is_numbered = !labels.is_empty() && labels.into_iter().all(is_number);
        lessons().next().is_some() && !is_numbered
    }
}
