//! Helpers for building objects that are passed to JavaScript.

use super::window;
use js_sys::{Object, Promise, Reflect};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;

/// A property of `window`, or `undefined`.
pub(crate) fn global(name: &str) -> JsValue {
    window().and_then(|window| Reflect::get(&window, &name.into()).ok()).unwrap_or_default()
}

/// A property, if it is a string.
pub fn text(object: &JsValue, name: &str) -> Option<String> {
    Reflect::get(object, &name.into()).ok()?.as_string()
}

/// Sets a property.
pub(crate) fn set(object: &JsValue, name: &str, value: &JsValue) {
    let _ = Reflect::set(object, &name.into(), value);
}

/// Adds a method with up to two arguments.
pub(crate) fn define(object: &Object, name: &str, call: impl Fn(JsValue, JsValue) -> JsValue + 'static) {
    set(object, name, &Closure::<dyn Fn(JsValue, JsValue) -> JsValue>::new(call).into_js_value());
}

/// Passes a promise's value, or the message of its error, to `on_done`.
pub(crate) fn on_settled(promise: &Promise, on_done: impl FnOnce(Result<JsValue, String>) + 'static) {
    let on_done = Rc::new(Cell::new(Some(on_done)));
    let settle = move |result: Result<JsValue, String>| {
        if let Some(on_done) = on_done.take() {
            on_done(result);
        }
    };
    let on_success = settle.clone();
    let done = Closure::once(move |value: JsValue| on_success(Ok(value)));
    let failed =
        Closure::once(move |error: JsValue| settle(Err(text(&error, "message").unwrap_or_default())));
    let _ = promise.then2(&done, &failed);
    done.forget();
    failed.forget();
}

/// Sets `window.kraftscope.ready`. Called once the first frame is drawn.
pub(crate) fn ready() {
    if window().is_some() {
        set(&global("kraftscope"), "ready", &JsValue::TRUE);
    }
}
