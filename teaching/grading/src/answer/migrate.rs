//! Migrates older answers: finds out which rules their runs had, and whether they were given to the numbered cards.
//!
//! Before answer format 7, a run had no line `format 5`, and the semantics of kraftscope 0.1. If such a run cuts a link,
//! it starts with `format 4`, as in answer format 6, or else has the cut links of 0.1.1. The line belongs to the run
//! because homework can span releases.

use super::{Answer, CURRENT_RUN_LINE, FORMAT};
use crate::Work;
use kraftscope_core::config::Semantics;
use kraftscope_core::history::History;
use kraftscope_core::scenario::cuts_links;
use kraftscope_tutorials::ItemKind;
use kraftscope_tutorials::card_names::is_number;

/// The first line of a run that cuts a link, and has the semantics of kraftscope 0.1.3.
const OLD_RUN_LINE: &str = "format 4";

/// The semantics of a recorded run that continues from `start`, and its lines without the one that declares them.
pub(crate) fn split_semantics<'a>(script: &'a [String], start: &History) -> (Semantics, &'a [String]) {
    match script.split_first() {
        Some((first, rest)) if first == CURRENT_RUN_LINE => (Semantics::Current, rest),
        Some((first, rest)) if first == OLD_RUN_LINE => (Semantics::V0_1, rest),
        _ if script.iter().any(|line| cuts_links(line)) || cuts_links(&start.to_text()) => {
            (Semantics::OldCutLinks, script)
        }
        _ => (Semantics::V0_1, script),
    }
}

/// The line from which [`split_semantics`] reads these semantics of the run `text`.
pub(super) fn format_line(semantics: Semantics, text: &str) -> Option<&'static str> {
    match semantics {
        Semantics::Current => Some(CURRENT_RUN_LINE),
        Semantics::V0_1 => cuts_links(text).then_some(OLD_RUN_LINE),
        Semantics::OldCutLinks => None,
    }
}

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
