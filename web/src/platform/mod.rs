//! Wrappers around `web_sys`, independent of the store and the views.
//!
//! Every function degrades to a no-op if the browser denies access (to storage or the clipboard, say). A denial leads
//! to a message on the page, never a panic.

pub mod colour;
pub mod dom;
pub mod files;
pub mod focus;
pub mod frame;
pub mod js;
pub mod keyboard;
pub mod later;
pub mod panic;
pub mod paper;
pub mod size;
pub mod speaker;
pub mod storage;
pub mod svg;
pub mod texts;
pub mod worker;

pub(crate) fn window() -> Option<web_sys::Window> {
    web_sys::window()
}

/// Milliseconds since the page was opened.
pub fn clock() -> f64 {
    window().and_then(|window| window.performance()).map_or(0.0, |performance| performance.now())
}
