//! The caret and the value of form fields, which are found by their id.

use super::{dom, window};
use crate::browser::byte_offset;
use wasm_bindgen::JsCast;
use web_sys::{HtmlDocument, HtmlSelectElement, HtmlTextAreaElement};

fn area(id: &str) -> Option<HtmlTextAreaElement> {
    dom::element(id)?.dyn_into().ok()
}

/// The caret's byte offset in a text area.
pub(crate) fn caret(id: &str) -> usize {
    area(id).map_or(0, |area| {
        byte_offset(&area.value(), area.selection_end().ok().flatten().unwrap_or(0) as usize)
    })
}

/// Focuses a text area and selects the text between two byte offsets.
pub(crate) fn select(id: &str, from: usize, to: usize) {
    let Some(area) = area(id) else { return };
    let text = area.value();
    let utf16 = |at: usize| text.get(..at).unwrap_or(&text).encode_utf16().count() as u32;
    // Focusing after the selection scrolls it into view.
    let _ = (area.set_selection_range(utf16(from), utf16(from)), area.blur(), area.focus());
    let _ = area.set_selection_range(utf16(from), utf16(to));
}

/// Selects all the text of a text area.
pub(crate) fn select_all(id: &str) {
    if let Some(area) = area(id) {
        let _ = area.set_selection_range(0, area.text_length());
    }
}

/// Replaces the ASCII word of this length before the caret. Unlike setting the value, this can be undone.
pub(crate) fn replace_word(id: &str, length: usize, word: &str) {
    let Some((area, document)) = area(id).zip(window().and_then(|window| window.document())) else { return };
    let end = area.selection_end().ok().flatten().unwrap_or(0);
    let _ = area.set_selection_range(end.saturating_sub(length as u32), end);
    let _ = document.unchecked_into::<HtmlDocument>().exec_command_with_show_ui_and_value(
        "insertText",
        false,
        word,
    );
}

/// The value of a select element, if it is on the page.
pub(super) fn choice(id: &str) -> Option<String> {
    Some(dom::element(id)?.dyn_into::<HtmlSelectElement>().ok()?.value())
}

/// Whether an input event inserted text.
pub(crate) fn is_insertion(event: &yew::InputEvent) -> bool {
    event.has_type::<yew::InputEvent>() && event.input_type().starts_with("insert")
}
