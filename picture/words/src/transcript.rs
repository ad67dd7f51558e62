//! Records which texts some code produces, so that a test can check each of them against the cluster.

use crate::{Lang, texts};
use std::cell::RefCell;

/// A text's key, its arguments, and the result.
pub type Entry = (String, Vec<(String, String)>, String);

thread_local! {
    static ENTRIES: RefCell<Option<Vec<Entry>>> = const { RefCell::new(None) };
}

/// Runs `work`, and returns its result with the texts that it has produced on this thread.
pub fn record<T>(work: impl FnOnce() -> T) -> (T, Vec<Entry>) {
    let outer = ENTRIES.replace(Some(Vec::new()));
    let result = work();
    (result, ENTRIES.replace(outer).unwrap_or_default())
}

/// The keys of the English language file, if it is loaded.
pub fn keys() -> impl Iterator<Item = &'static str> {
    texts(Lang::English).into_iter().flat_map(|texts| texts.keys()).map(String::as_str)
}

pub(crate) fn is_recording() -> bool {
    ENTRIES.with_borrow(Option::is_some)
}

pub(crate) fn add(key: &str, args: &[(&str, String)], text: &str) {
    ENTRIES.with_borrow_mut(|entries| {
        if let Some(entries) = entries {
            let args = args.iter().map(|(name, value)| ((*name).to_owned(), value.clone()));
            entries.push((key.to_owned(), args.collect(), text.to_owned()));
        }
    });
}
