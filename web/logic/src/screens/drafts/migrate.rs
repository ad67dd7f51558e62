//! Releases up to 0.1.3 kept one draft of each kind in a tab's storage, and under the same name in a backup.

use super::Kind;
use crate::model::Overlay;
use crate::screens::{Context, Screens, plan};
use crate::storage;

const NAMES: [(&str, Kind); 4] = [
    ("editing", Kind::Lesson),
    ("making", Kind::Challenge),
    ("whiteboard", Kind::Drawing),
    ("setting", Kind::Homework),
];

/// The kind of the single draft in such a piece.
pub(in crate::screens) fn kind_of_old_piece(name: &str) -> Option<Kind> {
    NAMES.into_iter().find(|(old, _)| *old == name).map(|(_, kind)| kind)
}

/// Moves the tab's drafts into the lists, and reopens those that were open.
pub(in crate::screens) fn adopt_tab(screens: &mut Screens, cx: &mut Context<'_>) {
    for (name, kind) in NAMES {
        let Some(text) = storage::load(name) else { continue };
        // A single line names one of the whiteboard's examples.
        let is_draft = !text.trim().is_empty() && (kind != Kind::Drawing || text.contains('\n'));
        if !is_draft || kind.maybe_adopt(&text) {
            storage::forget(name);
        }
        match kind {
            Kind::Lesson => screens.editor.reopen(text),
            Kind::Challenge => cx.model.overlay = Some(Overlay::Make),
            Kind::Drawing | Kind::Homework | Kind::Exam | Kind::Plan => {}
        }
    }
    plan::adopt_tab(&mut screens.plan);
}

impl Kind {
    /// Adds a tab's draft. Returns whether the browser has stored it, so that the tab's copy can go.
    pub(in crate::screens) fn maybe_adopt(self, text: &str) -> bool {
        self.import(text).is_ok() && !storage::unsaved_names().iter().any(|name| name == self.key())
    }
}
