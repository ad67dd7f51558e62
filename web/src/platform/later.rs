//! Calls into rarely needed JavaScript modules (`static/later`), which the loader fetches on demand.

use super::js::{global, on_settled};
use super::window;
use js_sys::{Function, Promise};
use wasm_bindgen::{JsCast, JsValue};

/// Calls a function such as `picture.png` with `given`, and passes its result or error to `on_done`.
pub(crate) fn call(work: &str, given: &JsValue, on_done: impl Fn(Result<JsValue, String>) + 'static) {
    let promise = window()
        .and_then(|_| global("kraftscopeLater").dyn_into::<Function>().ok())
        .and_then(|load| load.call2(&JsValue::NULL, &work.into(), given).ok())
        .and_then(|promise| promise.dyn_into::<Promise>().ok());
    let Some(promise) = promise else { return on_done(Err(work.to_owned())) };
    on_settled(&promise, on_done);
}

/// Calls a function that has no argument and no result.
pub(crate) fn start(work: &str) {
    call(work, &JsValue::NULL, drop);
}
