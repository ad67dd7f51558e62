//! The page's single `requestAnimationFrame` loop. It sleeps while nothing moves, so a paused page does no work.
//!
//! Anything that changes what a frame would draw must call `wake`. Messages, renders, new subscribers and resized
//! elements do so already.

use super::{panic, window};
use crate::browser::clock;
use std::cell::{Cell, OnceCell};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

/// How long the loop keeps running after [`wake`], in milliseconds. It must exceed the interval of any check that does
/// not run in every frame, such as the timeline's check for a new theme.
const LINGER_MS: f64 = 500.0;
/// The system preferences that affect what is drawn.
const PREFERENCES: [&str; 3] =
    ["(prefers-color-scheme: dark)", "(prefers-reduced-motion: reduce)", "(forced-colors: active)"];
/// The event that the window receives after every frame. An embedded page reports its position then.
const FRAME_EVENT: &str = "kraftscope-frame";

#[derive(Default)]
struct State {
    callback: OnceCell<Closure<dyn Fn()>>,
    /// A frame has been requested or is running.
    is_running: Cell<bool>,
    /// The loop has slept since its last frame.
    has_slept: Cell<bool>,
    awake_until: Cell<f64>,
}

thread_local! {
    static LOOP: State = State::default();
}

impl State {
    fn request(&self) {
        if let (Some(window), Some(callback)) = (window(), self.callback.get()) {
            self.is_running.set(window.request_animation_frame(callback.as_ref().unchecked_ref()).is_ok());
        }
    }

    fn frame(&self, tick: &impl Fn(f64, bool)) {
        if panic::has_failed() {
            return;
        }
        let wall = clock();
        tick(wall, self.has_slept.take());
        if wall < self.awake_until.get() {
            self.request();
        } else {
            self.is_running.set(false);
            self.has_slept.set(true);
        }
        if let (Some(window), Ok(event)) = (window(), web_sys::Event::new(FRAME_EVENT)) {
            let _ = window.dispatch_event(&event);
        }
    }
}

/// Keeps the loop running for a moment, and restarts it if it sleeps.
pub(crate) fn wake() {
    LOOP.with(|state| {
        state.awake_until.set(clock() + LINGER_MS);
        if !state.is_running.get() {
            state.request();
        }
    });
}

/// Calls `tick` in every frame with the milliseconds since the page was opened, and whether the loop has slept since
/// the previous call. A panic ends the loop.
pub(crate) fn run(tick: impl Fn(f64, bool) + 'static) {
    let Some(window) = window() else { return };
    let callback = Closure::new(move || LOOP.with(|state| state.frame(&tick)));
    LOOP.with(|state| drop(state.callback.set(callback)));
    let changed = Closure::<dyn Fn()>::new(wake).into_js_value();
    for query in PREFERENCES.iter().filter_map(|query| window.match_media(query).ok().flatten()) {
        let _ = query.add_event_listener_with_callback("change", changed.unchecked_ref());
    }
    wake();
}
