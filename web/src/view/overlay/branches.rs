//! The button that lists the branches of the run, and the entries of that list.

use super::popup_button;
use crate::i18n::{Lang, t};
use crate::model::{Model, Popup};
use crate::run::session::{BranchInfo, MAX_BRANCHES};
use crate::view::props::Dispatcher;
use crate::widgets::{count, text};
use yew::prelude::*;

/// The button for a run with this many branches.
pub(crate) fn branch_button(lang: Lang, id: &'static str, branches: usize, send: &Dispatcher) -> Html {
    let label = count(lang, "branch.menu", branches);
    popup_button(Popup::Branches, id, "small", label.clone(), format!("{label} ▾").into(), send)
}

/// What was done in a branch, and how far it has run.
pub(crate) fn branch_label(lang: Lang, branch: &BranchInfo) -> Html {
    let end =
        branch.end.map(|end| text("span", "note", t(lang, "branch.until", &[("end", end.to_string())])));
    [text("b", "", branch.name.clone())].into_iter().chain(end).collect()
}

/// Warns that the next branch replaces the oldest, or says how many have been replaced.
pub(super) fn limit_note(model: &Model) -> Option<String> {
    let dropped = model.session.dropped_branch_count();
    let key = if dropped > 0 { "branch.dropped" } else { "branch.full" };
    let args = [("max", MAX_BRANCHES.to_string()), ("n", dropped.to_string())];
    (model.session.branch_count() == MAX_BRANCHES).then(|| t(model.lang, key, &args))
}
