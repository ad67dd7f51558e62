//! Calls into rarely needed JavaScript modules (`static/later`), which the loader fetches on demand.

use super::files::public_link;
use super::js::{define, set};
use super::window;
use js_sys::{Array, Function, Object, Promise, Reflect};
use std::rc::Rc;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use yew::NodeRef;

/// A target for canvas drawing calls: a real canvas, or a recorder that turns the calls into shapes.
pub type Canvas2d = web_sys::CanvasRenderingContext2d;

/// Calls a function such as `picture.png` with `given`, and passes its result or error to `tell`.
pub fn call(work: &str, given: &JsValue, tell: impl Fn(Result<String, String>) + 'static) {
    let load = window().and_then(|window| Reflect::get(&window, &"kraftscopeLater".into()).ok());
    let promise = load
        .and_then(|load| load.dyn_into::<Function>().ok())
        .and_then(|load| load.call2(&JsValue::NULL, &work.into(), given).ok())
        .and_then(|promise| promise.dyn_into::<Promise>().ok());
    let Some(promise) = promise else { return tell(Err(work.to_owned())) };
    let tell = Rc::new(tell);
    let on_success = Rc::clone(&tell);
    let done = Closure::once(move |answer: JsValue| on_success(Ok(answer.as_string().unwrap_or_default())));
    let failed = Closure::once(move |error: JsValue| {
        let message = Reflect::get(&error, &"message".into()).ok().and_then(|message| message.as_string());
        tell(Err(message.unwrap_or_default()));
    });
    let _ = promise.then2(&done, &failed);
    done.forget();
    failed.forget();
}

/// Calls a function such as `tools.fill` to populate an element of the page.
pub fn fill(work: &str, place: &NodeRef) {
    let page = Object::new();
    set(&page, "host", &place.get().map(JsValue::from).unwrap_or_default());
    call(work, &page, |_| ());
}

/// Calls a function such as `task.set` to open a dialog, passing `given` and the base URL for links. Calls `lost` if
/// the module fails to load.
pub fn open(work: &str, given: &[String], lost: impl Fn() + 'static) {
    call(work, &arguments(given), move |done| done.map_or_else(|_| lost(), drop));
}

/// Like [`open`], for a module that fills an element and sends messages, each a kind and a text, to `hear`.
pub fn mount(
    work: &str,
    place: &NodeRef,
    given: &[String],
    hear: impl Fn(&str, String) + 'static,
    lost: impl Fn() + 'static,
) {
    let page = arguments(given);
    set(&page, "host", &place.get().map(JsValue::from).unwrap_or_default());
    define(&page, "tell", move |kind, text| {
        hear(&kind.as_string().unwrap_or_default(), text.as_string().unwrap_or_default());
        JsValue::UNDEFINED
    });
    call(work, &page, move |done| done.map_or_else(|_| lost(), drop));
}

fn arguments(given: &[String]) -> Object {
    let page = Object::new();
    set(&page, "base", &public_link("").unwrap_or_default().trim_end_matches('#').into());
    set(&page, "given", &given.iter().map(JsValue::from).collect::<Array>());
    page
}
