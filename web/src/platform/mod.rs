//! Wrappers around `web_sys`, independent of the store and the views.
//!
//! Every function degrades to a no-op if the browser denies access (to storage or the clipboard, say). A denial leads
//! to a message on the page, never a panic.

pub mod about;
pub mod areas;
pub mod clipboard;
pub mod colour;
pub mod dom;
pub mod field;
pub mod files;
pub mod focus;
pub mod frame;
pub mod frame_loop;
pub mod history;
pub mod js;
pub mod keyboard;
pub mod later;
pub mod live;
pub mod panic;
pub mod paper;
pub mod prerender;
pub mod retention;
pub mod scroll;
pub mod size;
pub mod speaker;
pub mod speech;
pub mod svg;
pub mod texts;
pub mod welcome;
pub mod worker;

use crate::browser::Browser;

/// What the logic may ask of the browser.
pub(crate) const BROWSER: Browser = Browser {
    has_area: areas::is_usable,
    get: areas::get,
    set: areas::set,
    names: areas::names,
    is_private: areas::is_private,
    request_persistence: retention::request_persistence,
    random: |limit| (js_sys::Math::random() * f64::from(limit)) as u32,
    date: js_sys::Date::now,
    clock: || window().and_then(|window| window.performance()).map_or(0.0, |performance| performance.now()),
    address: files::address,
    public_address: files::public_address,
    is_in_course: || dom::root_value("data-lms").is_some(),
    is_touched: || dom::media("(pointer: coarse)"),
    choice: field::choice,
};

/// `None` in native tests, where every function of this module is a no-op.
pub(crate) fn window() -> Option<web_sys::Window> {
    cfg!(target_arch = "wasm32").then(web_sys::window).flatten()
}

/// The local time of day at this [date](crate::browser::date), such as `10:35`.
pub(crate) fn time_of_day(date: f64) -> String {
    let date = window().map(|_| js_sys::Date::new(&date.into()));
    date.map(|date| format!("{}:{:02}", date.get_hours(), date.get_minutes())).unwrap_or_default()
}
