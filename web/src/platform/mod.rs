//! Wrappers around `web_sys`, independent of the store and the views.
//!
//! Every function degrades to a no-op if the browser denies access (to storage or the clipboard, say). A denial leads
//! to a message on the page, never a panic.

pub mod about;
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
pub mod storage;
pub mod svg;
pub mod texts;
pub mod welcome;
pub mod worker;

/// `None` in native tests, where every function of this module is a no-op.
pub(crate) fn window() -> Option<web_sys::Window> {
    cfg!(target_arch = "wasm32").then(web_sys::window).flatten()
}

/// Milliseconds since 1970.
pub(crate) fn date() -> f64 {
    window().map_or(0.0, |_| js_sys::Date::now())
}

/// The local time of day at this [`date`], such as `10:35`.
pub(crate) fn time_of_day(date: f64) -> String {
    let date = window().map(|_| js_sys::Date::new(&date.into()));
    date.map(|date| format!("{}:{:02}", date.get_hours(), date.get_minutes())).unwrap_or_default()
}

#[cfg(test)]
thread_local! {
    /// The source of [`random`] in a native test. Without one, every number is 0.
    pub(crate) static TEST_RNG: std::cell::RefCell<Option<kraftscope_core::rng::Rng>> = Default::default();
}

/// A random number below `limit`.
pub(crate) fn random(limit: u32) -> u32 {
    #[cfg(test)]
    if let Some(number) = TEST_RNG.with_borrow_mut(|rng| Some(rng.as_mut()?.below(limit))) {
        return number;
    }
    window().map_or(0, |_| (js_sys::Math::random() * f64::from(limit)) as u32)
}

/// Milliseconds since the page was opened.
pub(crate) fn clock() -> f64 {
    window().and_then(|window| window.performance()).map_or(0.0, |performance| performance.now())
}
