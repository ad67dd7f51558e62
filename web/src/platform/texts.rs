//! Fetches the page's text assets: translations, lessons and claims. The single-file build embeds them.

use super::js::global;
use js_sys::{Function, Reflect};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::XmlHttpRequest;

/// The asset folder, unless the loader specifies another.
const FOLDER: &str = "./texts";

/// Fetches a file and passes its text or an error to `on_done`. With `is_sync` the request is synchronous.
pub fn fetch(file: &str, is_sync: bool, on_done: impl FnOnce(Result<String, String>) + 'static) {
    if let Some(text) = embedded(file) {
        return on_done(Ok(text));
    }
    let request = XmlHttpRequest::new()
        .and_then(|request| request.open_with_async("GET", &address(file), !is_sync).map(|()| request));
    let Ok(request) = request else { return on_done(Err(file.to_owned())) };
    if is_sync {
        // A failed request throws and has no response.
        let _ = request.send();
        return on_done(answer(&request, file));
    }
    let done = request.clone();
    let file = file.to_owned();
    let on_end = Closure::once_into_js(move || on_done(answer(&done, &file)));
    request.set_onloadend(Some(on_end.unchecked_ref()));
    let _ = request.send();
}

/// The URL of a file, unless it is [`embedded`].
pub fn address(file: &str) -> String {
    format!("{}/{file}", global("kraftscopeTexts").as_string().as_deref().unwrap_or(FOLDER))
}

/// Whether this build has the catalogues as files.
pub fn has_catalogs() -> bool {
    global("kraftscopeHasCatalogs").is_truthy()
}

/// The text of a file in the single-file build.
pub fn embedded(file: &str) -> Option<String> {
    Reflect::get(&global("kraftscopeTexts"), &file.into()).ok()?.as_string()
}

fn answer(request: &XmlHttpRequest, file: &str) -> Result<String, String> {
    match (request.status(), request.response_text()) {
        (Ok(200), Ok(Some(text))) => Ok(text),
        (status, _) => Err(format!("{file}: {}", status.unwrap_or_default())),
    }
}

/// Reports to the loader that the page cannot start. The loader displays the error.
pub fn give_up(why: &str) {
    if let Ok(on_done) = global("kraftscopeFailed").dyn_into::<Function>() {
        let _ = on_done.call1(&JsValue::NULL, &why.into());
    }
}
