//! Releases up to 0.1.3 kept a tab's plan edits and its place in a class under `plans`, and its bookmark
//! under `teaching`.

use super::Plans;
use super::bookmark::{Bookmark, StoredPlace};
use crate::screens::drafts::Kind;
use crate::screens::view_state::View;
use crate::storage;
use kraftscope_tutorials::plan::Edits;

const PLANS: &str = "plans";
const BOOKMARK: &str = "teaching";
const FORMAT: u64 = 1;

/// Moves the edits to the drafts, and the rest to the view state.
pub(in crate::screens) fn adopt_tab(plans: &mut Plans) {
    if let Some(text) = storage::load(BOOKMARK) {
        storage::save(Bookmark::KEY, &text);
        storage::forget(BOOKMARK);
    }
    let Some(Ok(entry)) = storage::load(PLANS).map(|text| storage::json_entry(&text, FORMAT)) else { return };
    if entry["place"].is_object() {
        storage::save(StoredPlace::KEY, &entry["place"].to_string());
    }
    let mut is_moved = true;
    for (field, address) in entry.as_object().into_iter().flatten() {
        let edits = address.as_str().filter(|address| field.starts_with("plan ") && Edits::is_edits(address));
        is_moved &= edits.is_none_or(|edits| Kind::Plan.maybe_adopt(edits));
    }
    let typed = &entry["typed"];
    if let Some((previous, latest)) = typed["previous"].as_str().zip(typed["latest"].as_str()) {
        plans.memory.outdated_url = Some(previous.to_owned());
        plans.memory.draft.open(Kind::Plan, latest.to_owned());
    }
    if is_moved {
        storage::forget(PLANS);
    }
}
