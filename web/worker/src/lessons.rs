//! Fetches the lessons that a request needs, so that the worker's module does not contain them.
//!
//! The worker's loader sets `kraftscopeTexts` to the page's folder of texts or, in the single file, to the texts
//! themselves. A worker may wait for a request, so the code that reads a lesson is the same as on the command line.

use js_sys::Reflect;
use std::cell::RefCell;
use std::collections::BTreeMap;
use web_sys::XmlHttpRequest;

thread_local! {
    /// The files that have been fetched. There are few, so they are never freed.
    static FILES: RefCell<BTreeMap<String, &'static str>> = RefCell::default();
    /// The last file that could not be fetched.
    static LOST: RefCell<Option<String>> = RefCell::default();
}

/// The text of a lesson's file. It is empty if the request fails, which [`take_error`] then reports.
pub(crate) fn load(file: &str) -> &'static str {
    if let Some(text) = FILES.with_borrow(|files| files.get(file).copied()) {
        return text;
    }
    let Some(text) = fetch(file) else {
        LOST.set(Some(file.to_owned()));
        return "";
    };
    let text: &'static str = text.leak();
    FILES.with_borrow_mut(|files| files.insert(file.to_owned(), text));
    text
}

/// The error of a failed request since the last call. Anything computed since then is wrong.
pub(crate) fn take_error() -> Option<String> {
    LOST.take().map(|file| format!("{file} could not be loaded: check your connection and try again"))
}

fn fetch(file: &str) -> Option<String> {
    let texts = Reflect::get(&js_sys::global(), &"kraftscopeTexts".into()).ok()?;
    let Some(folder) = texts.as_string() else { return Reflect::get(&texts, &file.into()).ok()?.as_string() };
    let request = XmlHttpRequest::new().ok()?;
    request.open_with_async("GET", &format!("{folder}/{file}"), false).ok()?;
    request.send().ok()?;
    if request.status() == Ok(200) { request.response_text().ok()? } else { None }
}
