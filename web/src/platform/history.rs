//! The browser's history: the fragment of each entry's URL, and a mark that the page gives the entry.

use super::{dom, window};

/// The part of the URL after `#`.
pub(crate) fn fragment() -> String {
    #[cfg(test)]
    if window().is_none() {
        return testing::current().fragment;
    }
    let hash = window().and_then(|window| window.location().hash().ok()).unwrap_or_default();
    hash.trim_start_matches('#').to_owned()
}

/// The mark of the current entry. An entry that the user has made has none.
pub(crate) fn mark() -> Option<String> {
    #[cfg(test)]
    if window().is_none() {
        return testing::current().mark;
    }
    window()?.history().ok()?.state().ok()?.as_string()
}

/// Changes the current entry.
pub(crate) fn replace(fragment: &str, mark: &str) {
    #[cfg(test)]
    testing::replace(fragment, mark);
    let Some(history) = history() else { return };
    let _ = history.replace_state_with_url(&mark.into(), "", Some(&format!("#{fragment}")));
}

/// Adds an entry, so that the Back button returns to the current one.
pub(crate) fn push(fragment: &str, mark: &str) {
    #[cfg(test)]
    testing::push(fragment, Some(mark));
    let Some(history) = history() else { return };
    let _ = history.push_state_with_url(&mark.into(), "", Some(&format!("#{fragment}")));
}

/// Calls `changed` whenever the user goes to another entry, edits the fragment or follows a link to another one.
pub(crate) fn on_change(changed: impl Fn() + 'static) {
    dom::listen("hashchange", changed);
}

/// Calls `changed` whenever the current entry changes, also if its URL stays the same. It precedes [`on_change`].
pub(crate) fn on_entry_change(changed: impl Fn() + 'static) {
    dom::listen("popstate", changed);
}

/// `None` for an embedded page, which leaves the history to its host.
fn history() -> Option<web_sys::History> {
    if dom::is_embedded() {
        return None;
    }
    window()?.history().ok()
}

/// A tab's history for native tests.
#[cfg(test)]
pub(crate) mod testing {
    use std::cell::RefCell;

    #[derive(Clone, Debug, Default)]
    pub(crate) struct Entry {
        pub fragment: String,
        pub mark: Option<String>,
    }

    #[derive(Debug, Default)]
    pub(crate) struct History {
        past: Vec<Entry>,
        current: Entry,
        /// The next entry is last.
        future: Vec<Entry>,
    }

    thread_local! {
        pub(crate) static HISTORY: RefCell<History> = RefCell::default();
    }

    pub(super) fn current() -> Entry {
        HISTORY.with_borrow(|history| history.current.clone())
    }

    pub(super) fn replace(fragment: &str, mark: &str) {
        let entry = Entry { fragment: fragment.to_owned(), mark: Some(mark.to_owned()) };
        HISTORY.with_borrow_mut(|history| history.current = entry);
    }

    pub(crate) fn push(fragment: &str, mark: Option<&str>) {
        let entry = Entry { fragment: fragment.to_owned(), mark: mark.map(str::to_owned) };
        HISTORY.with_borrow_mut(|history| {
            history.past.push(std::mem::replace(&mut history.current, entry));
            history.future.clear();
        });
    }

    /// Goes one entry back or forward. Returns whether there is one.
    pub(crate) fn go(is_back: bool) -> bool {
        HISTORY.with_borrow_mut(|History { past, current, future }| {
            let (from, to) = if is_back { (past, future) } else { (future, past) };
            from.pop().map(|entry| to.push(std::mem::replace(current, entry))).is_some()
        })
    }

    /// Runs `work` in another browser, which has no history and has stored nothing.
    pub(crate) fn elsewhere<T>(work: impl FnOnce() -> T) -> T {
        let history = HISTORY.take();
        let result = crate::storage::testing::elsewhere(work);
        HISTORY.set(history);
        result
    }

    /// Opens a new tab at this fragment.
    pub(crate) fn open(fragment: &str) {
        let current = Entry { fragment: fragment.to_owned(), mark: None };
        HISTORY.set(History { current, ..History::default() });
    }
}
