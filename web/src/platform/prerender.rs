//! The stage of a prerendered page. `web/prerender` renders links natively at build time, and `static/prerendered.js`
//! shows the result while the module loads.

use super::js::global;
use super::window;
use js_sys::Array;
use std::cell::Cell;
use wasm_bindgen::JsCast;

thread_local! {
    static STAGE: Cell<Option<(f64, f64)>> = const { Cell::new(None) };
}

/// Makes this thread render for a stage of this size, since it has no browser that could measure one.
pub fn assume_stage(size: (f64, f64)) {
    STAGE.set(Some(size));
}

/// The size of the stage while a page is prerendered. It is `None` in a browser.
pub(crate) fn assumed_stage() -> Option<(f64, f64)> {
    if cfg!(target_arch = "wasm32") { None } else { STAGE.get() }
}

/// The size of the stage for which the loader's picture was laid out, until the page has replaced it.
pub(crate) fn shown_stage() -> Option<(f64, f64)> {
    let size: Array = window().map(|_| global("kraftscopeShownStage"))?.dyn_into().ok()?;
    size.get(0).as_f64().zip(size.get(1).as_f64())
}
