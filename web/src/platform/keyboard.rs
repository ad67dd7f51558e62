//! Keyboard input and focus. Each key press sees the page as the previous presses left it.
//!
//! After a render that takes 16 ms or more, Yew yields until a timer fires, and a busy browser delivers key events
//! before timers. A key press would then reach the fields and callbacks of a stale render, so pending renders are
//! flushed around each press.

use super::{dom, window};
use crate::input::keys::Press;
use std::cell::RefCell;
use std::pin::pin;
use std::task::{Context, Waker};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

/// The key code of a press that an input method has handled.
const INPUT_METHOD_KEY_CODE: u32 = 229;

thread_local! {
    /// The work to do once the page is rendered.
    static AFTER_RENDER: RefCell<Vec<Box<dyn FnOnce()>>> = const { RefCell::new(Vec::new()) };
}

/// Flushes pending renders and does the work that waits for them. Call it only from browser callbacks, never during a render
/// or an update.
pub(crate) fn catch_up() {
    // The first poll does the work; later ones would only wait for the timer.
    let _ = pin!(yew::scheduler::flush()).poll(&mut Context::from_waker(Waker::noop()));
    for work in AFTER_RENDER.take() {
        work();
    }
}

/// Does `work`, such as moving the focus, once the page is rendered and before the next frame.
pub(crate) fn after_render(work: impl FnOnce() + 'static) {
    let Some(window) = window() else { return };
    AFTER_RENDER.with_borrow_mut(|all| all.push(Box::new(work)));
    let _ = window.request_animation_frame(Closure::once_into_js(catch_up).unchecked_ref());
}

/// Hides the keys that an input method uses, such as Enter and Escape, from every handler of the page. Safari reports the
/// last key after the composition has ended, so only its code identifies it.
fn leave_to_input_method(event: yew::KeyboardEvent) {
    let (is_typing, _) = dom::focus_kind(&event);
    if is_typing && (event.is_composing() || event.key_code() == INPUT_METHOD_KEY_CODE) {
        event.stop_propagation();
    }
}

/// Handles the keys that concern only the document: Tab in a dialog, and Escape while a definition is open.
fn handle_locally(press: &Press<'_>) -> bool {
    match press.key {
        "Tab" if !press.control && !press.alt => super::focus::wrap_in_dialog(press.shift),
        "Escape" => {
            // A tooltip of the scene is open whenever the pointer rests there, so it does not use up the key.
            dismiss(".sc-tip");
            dismiss(".term:is(.is-pointed:hover, :focus):not([data-dismissed])")
        }
        _ => false,
    }
}

/// Marks the matching tooltips as dismissed. Returns whether there were any.
fn dismiss(selector: &str) -> bool {
    let tips = dom::all(selector);
    for tip in &tips {
        let _ = tip.set_attribute("data-dismissed", "");
    }
    !tips.is_empty()
}

/// Lets the dismissed definition of this event's term open again.
pub(crate) fn undo_dismissal(event: &web_sys::Event) {
    if let Some(term) = event.target() {
        let _ = term.unchecked_into::<web_sys::Element>().remove_attribute("data-dismissed");
    }
}

/// Calls `pressed` for every key press on the page. It returns whether it handled the press.
pub(crate) fn on_key(pressed: impl Fn(&Press<'_>) -> bool + 'static) {
    let Some(window) = window() else { return };
    let first = Closure::<dyn Fn()>::new(catch_up).into_js_value();
    for moment in ["keydown", "keyup"] {
        let _ = window.add_event_listener_with_callback_and_bool(moment, first.unchecked_ref(), true);
    }
    let acted = Closure::<dyn Fn()>::new(super::focus::note_user_action).into_js_value();
    for kind in ["keydown", "click"] {
        let _ = window.add_event_listener_with_callback_and_bool(kind, acted.unchecked_ref(), true);
    }
    let mark = Closure::<dyn Fn(web_sys::Event)>::new(super::focus::mark_if_clicked).into_js_value();
    let _ = window.add_event_listener_with_callback("focusin", mark.unchecked_ref());
    let guard = Closure::<dyn Fn(yew::KeyboardEvent)>::new(leave_to_input_method).into_js_value();
    let _ = window.add_event_listener_with_callback_and_bool("keydown", guard.unchecked_ref(), true);
    let listen = Closure::<dyn Fn(yew::KeyboardEvent)>::new(move |event: yew::KeyboardEvent| {
        let (typing, on_button) = dom::focus_kind(&event);
        let key = event.key();
        let press = Press {
            key: &kraftscope_core::normalise::fold(&key),
            shift: event.shift_key(),
            control: event.ctrl_key() || event.meta_key(),
            alt: event.alt_key(),
            typing,
            on_button,
        };
        if !event.default_prevented() && (handle_locally(&press) || pressed(&press)) {
            event.prevent_default();
            // The next key may be pressed before this one is released, and must reach the field that this one opened.
            catch_up();
        }
    });
    let _ = window.add_event_listener_with_callback("keydown", listen.as_ref().unchecked_ref());
    listen.forget();
}
