//! Fetches the page's text assets: translations, lessons and claims. The single-file build embeds them.

use super::js::{self, global, on_settled};
use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::XmlHttpRequest;

/// Fetches a file and passes its text to `on_done`. The loader reports failures, and retries until the file arrives.
/// With `is_sync` there is a single synchronous attempt, which can end in an error.
pub(crate) fn fetch(file: &str, is_sync: bool, on_done: impl FnOnce(Result<String, String>) + 'static) {
    if let Some(text) = embedded(file) {
        return on_done(Ok(text));
    }
    if is_sync {
        return on_done(fetch_now(file).ok_or_else(|| file.to_owned()));
    }
    let Some(text) = download(file) else { return on_done(Err(file.to_owned())) };
    on_settled(&text, |text| on_done(text.map(|text| text.as_string().unwrap_or_default())));
}

/// The URL of a file, unless it is [`embedded`].
pub(crate) fn address(file: &str) -> String {
    let folder = super::window().and_then(|_| global("kraftscopeTexts").as_string());
    format!("{}/{file}", folder.unwrap_or_default())
}

/// Whether texts cost no download: they are embedded, or come from the development server.
pub(crate) fn are_local() -> bool {
    global("kraftscopeTexts").is_object() || global("kraftscopeIsDeferred").is_truthy()
}

/// Whether this build has this catalogue as a file, on its host or embedded.
pub(crate) fn has_catalog(file: &str) -> bool {
    global("kraftscopeHasCatalogs").is_truthy()
        || Reflect::get(&global("kraftscopeTexts"), &file.into()).is_ok_and(|text| text.is_truthy())
}

/// The text of a file in the single-file build.
pub(crate) fn embedded(file: &str) -> Option<String> {
    js::text(&global("kraftscopeTexts"), file)
}

/// Discards a download that has turned out to be damaged, so that the next [`fetch`] asks the host again.
pub(crate) fn discard(file: &str) {
    call_loader("discard", file);
}

fn download(file: &str) -> Option<Promise> {
    call_loader("text", file)?.dyn_into().ok()
}

/// Calls a function of `static/download/files.js` with a file's URL.
fn call_loader(name: &str, file: &str) -> Option<JsValue> {
    // The single file has no folder to download from.
    let folder = global("kraftscopeTexts").as_string()?;
    let function: Function =
        Reflect::get(&global("kraftscopeDownloads"), &name.into()).ok()?.dyn_into().ok()?;
    function.call1(&JsValue::NULL, &format!("{folder}/{file}").into()).ok()
}

fn fetch_now(file: &str) -> Option<String> {
    let request = XmlHttpRequest::new().ok()?;
    request.open_with_async("GET", &address(file), false).ok()?;
    request.send().ok()?;
    if request.status() == Ok(200) { request.response_text().ok()? } else { None }
}

/// Reports to the loader that the page cannot start. The loader displays the error.
pub(crate) fn give_up(why: &str) {
    if let Ok(on_done) = global("kraftscopeFailed").dyn_into::<Function>() {
        let _ = on_done.call1(&JsValue::NULL, &why.into());
    }
}
