//! How long the browser keeps what the page stores. No API reports either of these behaviours, so they go by the browser's
//! name.

use super::{dom, window};
use js_sys::{Function, Reflect};
use std::sync::Once;
use wasm_bindgen::{JsCast, JsValue};

/// Asks the browser not to evict the site's storage. Chromium and Safari decide silently. Firefox would prompt the user,
/// so it is not asked.
pub(super) fn request_persistence() {
    static ASKED: Once = Once::new();
    ASKED.call_once(|| {
        if text("userAgent").is_some_and(|agent| agent.contains("Firefox/")) {
            return;
        }
        // A plain-HTTP host has no storage manager.
        let manager = navigator("storage").unwrap_or_default();
        if let Ok(persist) = Reflect::get(&manager, &"persist".into()).and_then(JsCast::dyn_into::<Function>)
        {
            let _ = persist.call0(&manager);
        }
    });
}

/// Whether storage may be deleted after seven days without a visit. WebKit does that in Safari and in the other browsers
/// of an iPhone or iPad, but not in an installed app.
pub(crate) fn expires_in_a_week() -> bool {
    text("vendor").is_some_and(|vendor| vendor.starts_with("Apple"))
        && !dom::media("(display-mode: standalone)")
}

fn navigator(property: &str) -> Option<JsValue> {
    window().and_then(|window| Reflect::get(&window.navigator(), &property.into()).ok())
}

fn text(property: &str) -> Option<String> {
    navigator(property)?.as_string()
}
