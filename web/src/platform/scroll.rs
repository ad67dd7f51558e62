//! Scrolls a stage whose picture is taller than it is.

use web_sys::Element;
use yew::NodeRef;

/// Tells the style sheet whether the stage scrolls. Always allowing it would show a scrollbar for a rounding error.
pub(crate) fn allow(stage: &NodeRef, is_tall: bool) {
    if let Some(element) = stage.cast::<Element>() {
        let _ = element.toggle_attribute_with_force("data-tall", is_tall);
    }
}

/// Scrolls a sequence to its current row, clear of its header and with a glimpse of the next row.
pub(crate) fn reveal_current(rows: &NodeRef) {
    const GLIMPSE: f64 = 48.0;
    let Some(element) = rows.cast::<Element>() else { return };
    let area = |selector| Some(element.query_selector(selector).ok()??.get_bounding_client_rect());
    let Some(row) = area(".seq-row[data-current]") else { return element.set_scroll_top(0) };
    let origin = element.get_bounding_client_rect().top() - f64::from(element.scroll_top());
    let header = area(".seq-header").map_or(0.0, |header| header.height());
    reveal(rows, row.top() - origin - header, row.bottom() - origin + GLIMPSE);
}

/// Scrolls as little as possible to show the picture from `top` to `bottom`, in CSS pixels. The page does not move.
pub(crate) fn reveal(stage: &NodeRef, top: f64, bottom: f64) {
    if let Some(element) = stage.cast::<Element>() {
        let least = bottom.ceil() as i32 - element.client_height();
        element.set_scroll_top(element.scroll_top().max(least).min(top as i32));
    }
}
