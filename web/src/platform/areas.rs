//! Session storage and local storage, for [`crate::storage`].

use super::js::global;
use super::{dom, window};
use crate::browser::Area;
use wasm_bindgen::JsCast;
use web_sys::Storage;

const PREFIX: &str = "kraftscope.";

/// Calls `changed` when another tab writes to storage.
pub(crate) fn on_change(changed: impl Fn() + 'static) {
    dom::listen("storage", changed);
}

/// Whether the page must neither read nor write what other pages have stored.
pub(super) fn is_private() -> bool {
    window().is_some() && (dom::is_embedded() || dom::root_value("data-lms").is_some())
}

pub(super) fn is_usable(area: Area) -> bool {
    !is_private() || (area == Area::Shared && stand_in().is_some())
}

pub(super) fn get(area: Area, name: &str) -> Option<String> {
    storage(area)?.get_item(&format!("{PREFIX}{name}")).ok()?
}

pub(super) fn set(area: Area, name: &str, text: Option<&str>) -> bool {
    let key = format!("{PREFIX}{name}");
    storage(area).is_some_and(|storage| match text {
        Some(text) => storage.set_item(&key, text).is_ok(),
        None => storage.remove_item(&key).is_ok(),
    })
}

pub(super) fn names(area: Area) -> Vec<String> {
    let Some(storage) = storage(area) else { return Vec::new() };
    let keys = (0..storage.length().unwrap_or(0)).filter_map(|index| storage.key(index).ok().flatten());
    keys.filter_map(|key| Some(key.strip_prefix(PREFIX)?.to_owned())).collect()
}

fn storage(area: Area) -> Option<Storage> {
    match area {
        Area::Tab => window()?.session_storage().ok()?,
        Area::Shared => stand_in().or_else(|| window()?.local_storage().ok()?),
    }
}

/// What replaces local storage in a course system: `static/later/mirror.js` or `static/later/scorm/scratch.js`.
fn stand_in() -> Option<Storage> {
    window()?;
    let storage = global("kraftscopeStorage");
    storage.is_object().then(|| storage.unchecked_into())
}
