//! Stores the model's shelf, and continues an attempt that is on it.

use super::Context;
use crate::activities::restore::RestoreMsg;
use crate::model::shelf::{Change, KeptWork};
use crate::model::{Model, Notice, RunMsg};
use crate::storage;

/// The storage key.
pub(super) const KEY: &str = "runs";

/// Hands the stored work to the model, including work from other tabs.
pub fn load(model: &mut Model) {
    model.shelf.kept = storage::read(KEY);
}

/// Keeps the open attempt, or continues the one that the shelf has.
pub(super) fn keep_attempt(cx: &mut Context<'_>) {
    if let Some(frame) = cx.model.keep_attempt() {
        cx.send(RestoreMsg::frame(frame, cx.model));
    }
}

/// Stores the model's changes. If that leaves too much, the oldest is offered as a file and removed.
pub fn store(model: &mut Model) {
    let changes = model.shelf.take_changes();
    if changes.is_empty() {
        return;
    }
    model.shelf.kept =
        storage::update(KEY, move |kept: &mut KeptWork| changes.iter().for_each(|it| kept.apply(it)));
    if let Some(oldest) = model.shelf.kept.excess().map(str::to_owned) {
        model.notify(
            Notice::good("notice.runs-full", Vec::new())
                .with_button("notice.runs-full.save", RunMsg::Download(oldest.clone())),
        );
        model.shelf.kept =
            storage::update(KEY, move |kept: &mut KeptWork| kept.apply(&Change::Evict(oldest.clone())));
    }
}
