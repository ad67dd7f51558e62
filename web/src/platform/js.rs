//! Helpers for building objects that are passed to JavaScript.

use super::window;
use js_sys::{Object, Reflect};
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;

/// A property of `window`, or `undefined`.
pub fn global(name: &str) -> JsValue {
    window().and_then(|window| Reflect::get(&window, &name.into()).ok()).unwrap_or_default()
}

/// Sets a property.
pub fn set(object: &JsValue, name: &str, value: &JsValue) {
    let _ = Reflect::set(object, &name.into(), value);
}

/// Adds a method with up to two arguments.
pub fn define(object: &Object, name: &str, call: impl Fn(JsValue, JsValue) -> JsValue + 'static) {
    set(object, name, &Closure::<dyn Fn(JsValue, JsValue) -> JsValue>::new(call).into_js_value());
}

/// Sets `window.kraftscope.ready`. Called once the first frame is drawn.
pub fn ready() {
    if window().is_some() {
        set(&global("kraftscope"), "ready", &JsValue::TRUE);
    }
}
