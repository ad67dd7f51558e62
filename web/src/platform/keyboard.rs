//! Keys and the focus: each key meets the page as the keys before it have left it.
//!
//! After a drawing of 16 ms or more Yew rests until a timer comes, and a busy browser delivers keys before timers. A key
//! would then meet the fields and callbacks of an older drawing, so what is still to be drawn is drawn around each key.

use super::{dom, window};
use crate::keys::Press;
use std::cell::Cell;
use std::pin::pin;
use std::task::{Context, Waker};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

thread_local! {
    /// The id of the element that gets the focus once it is drawn.
    static NEXT_FOCUS: Cell<Option<&'static str>> = const { Cell::new(None) };
}

/// Draws what is still to be drawn, and moves the focus where it was asked for. Only for callbacks of the browser: neither
/// a drawing nor an update may be under way.
fn catch_up() {
    // The first poll does the work; later ones would only wait for the timer.
    let _ = pin!(yew::scheduler::flush()).poll(&mut Context::from_waker(Waker::noop()));
    if let Some(id) = NEXT_FOCUS.take() {
        dom::focus(id);
    }
}

/// Moves the focus to the element with this id before the next frame.
pub fn focus_soon(id: &'static str) {
    let Some(window) = window() else { return };
    NEXT_FOCUS.set(Some(id));
    let _ = window.request_animation_frame(Closure::once_into_js(catch_up).unchecked_ref());
}

/// Calls `pressed` for every key press anywhere on the page; what it returns says whether the press was taken.
pub fn on_key(pressed: impl Fn(&Press<'_>) -> bool + 'static) {
    let Some(window) = window() else { return };
    let first = Closure::<dyn Fn()>::new(catch_up).into_js_value();
    for moment in ["keydown", "keyup"] {
        let _ = window.add_event_listener_with_callback_and_bool(moment, first.unchecked_ref(), true);
    }
    let listen = Closure::<dyn Fn(yew::KeyboardEvent)>::new(move |event: yew::KeyboardEvent| {
        let (typing, on_button) = dom::focus_kind(&event);
        let key = event.key();
        let press = Press {
            key: &key,
            shift: event.shift_key(),
            control: event.ctrl_key() || event.meta_key(),
            alt: event.alt_key(),
            typing,
            on_button,
        };
        if !event.default_prevented() && pressed(&press) {
            event.prevent_default();
            // The next key may go down before this one is up, and belongs to the field that this one opened.
            catch_up();
        }
    });
    let _ = window.add_event_listener_with_callback("keydown", listen.as_ref().unchecked_ref());
    listen.forget();
}
