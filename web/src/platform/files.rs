//! Text input and output: downloads, files and the URL.

use super::{dom, window};
use crate::browser::ReadError;
use kraftscope_grading::{MAX_ARCHIVE_BYTES, MAX_FILE_BYTES};
use kraftscope_messages::files::File;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

fn document() -> Option<web_sys::Document> {
    window()?.document()
}

/// Downloads a file with this name.
pub(crate) fn download(name: &str, bytes: &[u8]) {
    let _ = try_download(name, bytes);
}

fn try_download(name: &str, bytes: &[u8]) -> Result<(), JsValue> {
    let document = document().ok_or(JsValue::NULL)?;
    let blob =
        web_sys::Blob::new_with_u8_array_sequence(&js_sys::Array::of1(&js_sys::Uint8Array::from(bytes)))?;
    let url = web_sys::Url::create_object_url_with_blob(&blob)?;
    let link: web_sys::HtmlAnchorElement = document.create_element("a")?.unchecked_into();
    link.set_href(&url);
    link.set_download(name);
    link.click();
    // Some browsers read the blob only after this function returns.
    gloo_timers::callback::Timeout::new(60_000, move || drop(web_sys::Url::revoke_object_url(&url))).forget();
    Ok(())
}

/// The files of an `<input type="file">` that has changed, as an array. The field is emptied for the next choice.
pub(crate) fn chosen(event: &web_sys::Event) -> JsValue {
    let Some(field) = event.target().map(JsCast::unchecked_into::<web_sys::HtmlInputElement>) else {
        return JsValue::NULL;
    };
    let files = js_sys::Array::from(&field.files().into());
    field.set_value("");
    files.into()
}

/// Reads an array of files and dropped folders. `done` gets each file's name and contents, which may be
/// [partial](File::is_partial).
pub(crate) fn read(files: &JsValue, done: impl Fn(Result<Vec<File>, ReadError>) + 'static) {
    let file = |pair: JsValue| {
        let pair: js_sys::Array = pair.unchecked_into();
        File {
            name: pair.get(0).as_string().unwrap_or_default(),
            bytes: js_sys::Uint8Array::new(&pair.get(1)).to_vec(),
        }
    };
    let request = js_sys::Array::of3(files, &MAX_FILE_BYTES.into(), &MAX_ARCHIVE_BYTES.into());
    super::later::call("file.read", &request, move |read| {
        done(read.map_err(ReadError::Failed).and_then(|all| match all.as_f64() {
            Some(bytes) => Err(ReadError::TotalTooLarge(bytes as u64)),
            None => Ok(js_sys::Array::from(&all).iter().map(file).collect()),
        }))
    });
}

/// Lets the user choose files, and passes them on as an array.
pub(crate) fn pick(chosen: impl FnOnce(JsValue) + 'static) {
    let Some(input) = document().and_then(|document| document.create_element("input").ok()) else { return };
    let input: web_sys::HtmlInputElement = input.unchecked_into();
    input.set_type("file");
    input.set_multiple(true);
    let field = input.clone();
    let on_change = Closure::once_into_js(move || chosen(js_sys::Array::from(&field.files().into()).into()));
    input.set_onchange(Some(on_change.unchecked_ref()));
    input.click();
}

/// The part of the URL after `?`.
pub(crate) fn query() -> String {
    let search = window().and_then(|window| window.location().search().ok()).unwrap_or_default();
    search.trim_start_matches('?').to_owned()
}

/// The page's URL, without its query and fragment.
pub(super) fn address() -> String {
    let href = window().and_then(|window| window.location().href().ok()).unwrap_or_default();
    href.split(['#', '?']).next().unwrap_or_default().to_owned()
}

/// Like [`address`], but a page opened from disk or served from this machine uses its published URL.
pub(super) fn public_address() -> Option<String> {
    let location = window()?.location();
    let protocol = location.protocol().unwrap_or_default();
    let host = location.hostname().unwrap_or_default();
    let served = protocol.starts_with("http");
    if served && !matches!(host.as_str(), "localhost" | "127.0.0.1" | "[::1]") {
        return Some(address());
    }
    dom::attribute("link[rel=canonical]", "href").or_else(|| served.then(address))
}

/// The URL of the articles' folder, ending in a slash. A single file that is not published has none.
pub(crate) fn articles() -> Option<String> {
    let index = dom::attribute("link[rel=help]", "href")?;
    index.strip_suffix("en/index.html").map(str::to_owned)
}

/// Calls `failed` whenever `static/download/retry.js` reports a download that it has to retry.
pub(crate) fn on_failed_download(failed: impl Fn() + 'static) {
    dom::listen("kraftscope-download-failed", failed);
}

/// Calls `leaving` when the page is reloaded, navigated away from or closed.
pub(crate) fn on_leave(leaving: impl Fn() + 'static) {
    dom::listen("pagehide", leaving);
}

/// Calls `changed` when the page is hidden, or shown again.
pub(crate) fn on_visibility_change(changed: impl Fn() + 'static) {
    dom::listen("visibilitychange", changed);
}
