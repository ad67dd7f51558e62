//! The browser's two storage areas. Nothing outside `storage` can write to them directly.

use crate::platform::js::global;
use crate::platform::{dom, window};
use std::cell::RefCell;
use std::collections::BTreeMap;
use wasm_bindgen::JsCast;
use web_sys::Storage;

const PREFIX: &str = "kraftscope.";

thread_local! {
    /// Replaces each area in a private page and in native tests.
    pub(super) static MEMORY: RefCell<[BTreeMap<String, String>; 2]> = RefCell::default();
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Area {
    /// Session storage.
    Tab,
    /// Local storage.
    Shared,
}

/// Whether the page must neither read nor write what other pages have stored.
pub(super) fn is_private() -> bool {
    window().is_some() && (dom::is_embedded() || dom::root_value("data-lms").is_some())
}

/// What replaces local storage in a course system: `static/later/mirror.js` or `static/later/scorm/scratch.js`.
fn stand_in() -> Option<Storage> {
    window()?;
    let storage = global("kraftscopeStorage");
    storage.is_object().then(|| storage.unchecked_into())
}

impl Area {
    pub(super) fn get(self, name: &str) -> Option<String> {
        if self.uses_memory() {
            return MEMORY.with_borrow(|areas| areas[self as usize].get(name).cloned());
        }
        self.storage()?.get_item(&format!("{PREFIX}{name}")).ok()?
    }

    /// Stores or removes a value. Returns whether the browser accepted that.
    pub(super) fn set(self, name: &str, text: Option<&str>) -> bool {
        #[cfg(test)]
        if super::testing::refuses(self, name, text) {
            return false;
        }
        if self.uses_memory() {
            MEMORY.with_borrow_mut(|areas| match text {
                Some(text) => areas[self as usize].insert(name.to_owned(), text.to_owned()),
                None => areas[self as usize].remove(name),
            });
            return true;
        }
        let key = format!("{PREFIX}{name}");
        self.storage().is_some_and(|storage| match text {
            Some(text) => storage.set_item(&key, text).is_ok(),
            None => storage.remove_item(&key).is_ok(),
        })
    }

    pub(super) fn names(self) -> Vec<String> {
        if self.uses_memory() {
            return MEMORY.with_borrow(|areas| areas[self as usize].keys().cloned().collect());
        }
        let Some(storage) = self.storage() else { return Vec::new() };
        let keys = (0..storage.length().unwrap_or(0)).filter_map(|index| storage.key(index).ok().flatten());
        keys.filter_map(|key| Some(key.strip_prefix(PREFIX)?.to_owned())).collect()
    }

    fn uses_memory(self) -> bool {
        window().is_none() || (is_private() && (self == Area::Tab || stand_in().is_none()))
    }

    fn storage(self) -> Option<Storage> {
        match self {
            Area::Tab => window()?.session_storage().ok()?,
            Area::Shared => stand_in().or_else(|| window()?.local_storage().ok()?),
        }
    }
}
