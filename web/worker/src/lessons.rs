//! Fetches the lessons that a request needs, so that the worker's module does not contain them.
//!
//! The worker's loader sets `kraftscopeTexts` to the page's folder of texts or, in the single file, to the texts
//! themselves. A worker may wait for a request, so the code that reads a lesson is the same as on the command line.
//! The worker tries each file once, and leaves retries to the page.

use js_sys::Reflect;
use std::cell::RefCell;
use std::collections::BTreeMap;
use web_sys::XmlHttpRequest;

/// After this many milliseconds, the page takes over a download.
const TIMEOUT_MS: u32 = 15_000;

thread_local! {
    /// The files that have been fetched. There are few, so they are never freed.
    static FILES: RefCell<BTreeMap<String, &'static str>> = RefCell::default();
    /// The first file that could not be fetched.
    static LOST: RefCell<Option<String>> = RefCell::default();
}

/// The text of a lesson's file. It is empty if the request fails, which [`take_lost`] then reports.
pub(crate) fn load(file: &str) -> &'static str {
    if let Some(text) = FILES.with_borrow(|files| files.get(file).copied()) {
        return text;
    }
    if LOST.with_borrow(Option::is_some) {
        return "";
    }
    let Some(text) = fetch(file) else {
        LOST.set(Some(file.to_owned()));
        return "";
    };
    insert(file, text)
}

/// Keeps a file for all later requests.
pub(crate) fn insert(file: &str, text: String) -> &'static str {
    let text: &'static str = text.leak();
    FILES.with_borrow_mut(|files| files.insert(file.to_owned(), text));
    text
}

/// The file of a failed request since the last call. Anything computed since then is wrong.
pub(crate) fn take_lost() -> Option<String> {
    LOST.take()
}

fn fetch(file: &str) -> Option<String> {
    let texts = Reflect::get(&js_sys::global(), &"kraftscopeTexts".into()).ok()?;
    let Some(folder) = texts.as_string() else { return Reflect::get(&texts, &file.into()).ok()?.as_string() };
    let request = XmlHttpRequest::new().ok()?;
    request.open_with_async("GET", &format!("{folder}/{file}"), false).ok()?;
    request.set_timeout(TIMEOUT_MS);
    request.send().ok()?;
    let text = request.response_text().ok()??;
    // A network's sign-in page also has the status 200.
    let is_lesson = !text.is_empty() && !text.trim_start().starts_with('<');
    (request.status() == Ok(200) && is_lesson).then_some(text)
}
