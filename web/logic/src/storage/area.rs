//! The browser's two storage areas. Nothing outside `storage` can write to them directly.

pub(super) use crate::browser::Area;

use crate::browser;
use kraftscope_core::short::ShortMap;
use std::cell::RefCell;

thread_local! {
    /// Replaces each area in a private page and in native tests.
    pub(super) static MEMORY: RefCell<[ShortMap<String, String>; 2]> = RefCell::default();
}

/// Whether the page must neither read nor write what other pages have stored.
pub(super) fn is_private() -> bool {
    (browser::current().is_private)()
}

impl Area {
    pub(super) fn get(self, name: &str) -> Option<String> {
        if self.uses_memory() {
            return MEMORY.with_borrow(|areas| areas[self as usize].get(name).cloned());
        }
        (browser::current().get)(self, name)
    }

    /// Stores or removes a value. Returns whether the browser accepted that.
    pub(super) fn set(self, name: &str, text: Option<&str>) -> bool {
        #[cfg(any(test, feature = "testing"))]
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
        (browser::current().set)(self, name, text)
    }

    pub(super) fn names(self) -> Vec<String> {
        if self.uses_memory() {
            return MEMORY.with_borrow(|areas| areas[self as usize].keys().cloned().collect());
        }
        (browser::current().names)(self)
    }

    fn uses_memory(self) -> bool {
        !(browser::current().has_area)(self)
    }
}
