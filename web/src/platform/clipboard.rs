//! Copies text, and finds out whether that worked.

use super::window;
use std::rc::Rc;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{HtmlDocument, HtmlElement, HtmlTextAreaElement};

/// Copies `text`, and tells `done` whether it is on the clipboard.
pub(crate) fn copy(text: String, done: impl Fn(bool) + 'static) {
    // The API is missing on a plain-HTTP host, and refuses in a frame that lacks the permission.
    let clipboard = window().map(|window| window.navigator().clipboard());
    let Some(clipboard) = clipboard.filter(|clipboard| !clipboard.is_undefined()) else {
        return done(copy_from_field(&text).unwrap_or(false));
    };
    let writing = clipboard.write_text(&text);
    let done = Rc::new(done);
    let on_success = Rc::clone(&done);
    let written = Closure::once(move |_: JsValue| on_success(true));
    let refused = Closure::once(move |_: JsValue| done(copy_from_field(&text).unwrap_or(false)));
    let _ = writing.then2(&written, &refused);
    written.forget();
    refused.forget();
}

/// Selects the text in an invisible field and copies it, which browsers allow shortly after a click or a key press.
fn copy_from_field(text: &str) -> Option<bool> {
    let document: HtmlDocument = window()?.document()?.unchecked_into();
    let focused = document.active_element();
    let field: HtmlTextAreaElement = document.create_element("textarea").ok()?.unchecked_into();
    field.set_value(text);
    // A phone would open its keyboard for an editable field.
    field.set_read_only(true);
    field.set_attribute("style", "position: fixed; top: 0; opacity: 0").ok()?;
    document.body()?.append_child(&field).ok()?;
    field.select();
    // iOS ignores `select`.
    let _ = field.set_selection_range(0, field.text_length());
    let is_copied = document.exec_command("copy").ok();
    field.remove();
    if let Some(focused) = focused {
        let _ = focused.unchecked_into::<HtmlElement>().focus();
    }
    is_copied
}
