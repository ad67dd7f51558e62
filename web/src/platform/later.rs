//! Calls into rarely needed JavaScript modules (`static/later`), which the loader fetches on demand.

use super::js::global;
use super::window;
use js_sys::{Function, Promise, Reflect};
use std::rc::Rc;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

/// A target for canvas drawing calls: a real canvas, or a recorder that turns the calls into shapes.
pub type Canvas2d = web_sys::CanvasRenderingContext2d;

/// Calls a function such as `picture.png` with `given`, and passes its result or error to `on_done`.
pub fn call(work: &str, given: &JsValue, on_done: impl Fn(Result<JsValue, String>) + 'static) {
    let promise = window()
        .and_then(|_| global("kraftscopeLater").dyn_into::<Function>().ok())
        .and_then(|load| load.call2(&JsValue::NULL, &work.into(), given).ok())
        .and_then(|promise| promise.dyn_into::<Promise>().ok());
    let Some(promise) = promise else { return on_done(Err(work.to_owned())) };
    let on_done = Rc::new(on_done);
    let on_success = Rc::clone(&on_done);
    let done = Closure::once(move |answer: JsValue| on_success(Ok(answer)));
    let failed = Closure::once(move |error: JsValue| {
        let message = Reflect::get(&error, &"message".into()).ok().and_then(|message| message.as_string());
        on_done(Err(message.unwrap_or_default()));
    });
    let _ = promise.then2(&done, &failed);
    done.forget();
    failed.forget();
}
