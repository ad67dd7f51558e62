//! Scrolls a stage whose picture is taller than it is.

use web_sys::Element;
use yew::NodeRef;

/// Tells the style sheet whether the stage scrolls. Always allowing it would show a scrollbar for a rounding error.
pub fn allow(stage: &NodeRef, is_tall: bool) {
    if let Some(element) = stage.cast::<Element>() {
        let _ = element.toggle_attribute_with_force("data-tall", is_tall);
    }
}

/// Scrolls as little as possible to show the picture from `top` to `bottom`, in CSS pixels. The page does not move.
pub fn reveal(stage: &NodeRef, top: f64, bottom: f64) {
    if let Some(element) = stage.cast::<Element>() {
        let least = bottom.ceil() as i32 - element.client_height();
        element.set_scroll_top(element.scroll_top().max(least).min(top as i32));
    }
}
