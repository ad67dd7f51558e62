//! Browser storage, divided by who can change a value.
//!
//! - [`Work`] is shared by all tabs. [`update`] is the only way to write it.
//! - A tab's page is copied for the next tab, unless that would replace a newer one: see `RunSlot`.
//! - `save` writes a preference, or else a value that no other tab can see, such as a half-typed line. Those
//!   whose names start with `view.` are part of that copy.
//!
//! An embedded page starts with empty storage and keeps its values only in memory. So does a SCORM package, apart from
//! the student's unfinished items.

mod area;
pub(crate) mod json;
pub mod run;
mod shelf;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
mod work;

pub use run::RunSlot;
pub use work::{
    ReadError, Work, discard, discard_unreadable, flush, import, is_blocked, json_entry, read, read_error,
    read_stored, unsaved_names, update,
};

use area::Area;
use kraftscope_core::short::ShortMap;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

/// The only shared values that [`save`] writes. The latest choice in any tab wins.
const PREFERENCES: [&str; 6] = ["lang", "letter-keys", "theme", "depth", "dock", "hosted-address"];
/// The size of the value that tests whether the browser has room.
const PROBE_BYTES: usize = 1000;

thread_local! {
    /// The values that [`save`] could not store.
    static REFUSED: RefCell<ShortMap<String, String>> = const { RefCell::new(ShortMap::new()) };
    /// Whether the browser accepted the latest run, or before that a probe.
    static HAS_SPACE: Cell<Option<bool>> = const { Cell::new(None) };
}

fn area_of(name: &str) -> Area {
    if PREFERENCES.contains(&name) { Area::Shared } else { Area::Tab }
}

/// The text of any value, including changes that the browser has refused.
pub fn load(name: &str) -> Option<String> {
    let refused = REFUSED.with_borrow(|refused| refused.get(name).cloned());
    refused.or_else(|| Area::Tab.get(name)).or_else(|| work::text(name))
}

/// The names of all values.
pub fn names() -> BTreeSet<String> {
    [refused_names(), unsaved_names(), Area::Tab.names(), Area::Shared.names()]
        .into_iter()
        .flatten()
        .collect()
}

/// Stores a preference or a value of this tab. If the browser refuses, the value lasts until a reload.
pub fn save(name: &str, text: &str) {
    if area_of(name).set(name, Some(text)) {
        REFUSED.with_borrow_mut(|refused| refused.remove(name));
    } else {
        REFUSED.with_borrow_mut(|refused| refused.insert(name.to_owned(), text.to_owned()));
    }
}

/// Removes a value that [`save`] has stored.
pub fn forget(name: &str) {
    REFUSED.with_borrow_mut(|refused| refused.remove(name));
    area_of(name).set(name, None);
}

/// The names of the values that [`save`] could not store.
pub fn refused_names() -> Vec<String> {
    REFUSED.with_borrow(|refused| refused.keys().cloned().collect())
}

/// Whether the browser accepts new values.
pub fn has_space() -> bool {
    if area::is_private() {
        return false;
    }
    if let Some(has_space) = HAS_SPACE.get() {
        return has_space;
    }
    // A probe that succeeds is not repeated, because it makes the other tabs render.
    let has_space =
        Area::Shared.set("probe", Some(&" ".repeat(PROBE_BYTES))) && Area::Shared.set("probe", None);
    HAS_SPACE.set(has_space.then_some(true));
    has_space
}
