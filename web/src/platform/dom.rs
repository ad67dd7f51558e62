//! DOM helpers: the document's language and theme, field values, focus and scrolling.

use super::window;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use yew::{Event, InputEvent, NodeRef};

fn root() -> Option<web_sys::Element> {
    window()?.document()?.document_element()
}

/// Sets an attribute of the root element; an empty value removes it.
pub(crate) fn set_root(name: &str, value: &str) {
    if let Some(root) = root() {
        let _ = if value.is_empty() { root.remove_attribute(name) } else { root.set_attribute(name, value) };
    }
}

/// The value of an attribute of the root element, if present.
pub(crate) fn root_value(name: &str) -> Option<String> {
    root()?.get_attribute(name)
}

/// Whether the page is embedded in another page. If so, it writes to neither browser storage nor its URL, and always
/// loads the state that its URL specifies.
pub(crate) fn is_embedded() -> bool {
    root_value("data-embed").is_some()
}

/// Whether a media query matches, such as `(prefers-reduced-motion: reduce)`.
pub(crate) fn media(query: &str) -> bool {
    window().and_then(|window| window.match_media(query).ok().flatten()).is_some_and(|list| list.matches())
}

/// Whether the user prefers reduced motion. This is called every frame, so the query is parsed only once.
pub(crate) fn prefers_reduced_motion() -> bool {
    thread_local! {
        static QUERY: Option<web_sys::MediaQueryList> =
            window().and_then(|window| window.match_media("(prefers-reduced-motion: reduce)").ok().flatten());
    }
    QUERY.with(|query| query.as_ref().is_some_and(web_sys::MediaQueryList::matches))
}

/// The language that the loader chose: the stored one, or else the browser's first preference.
pub(crate) fn language() -> String {
    root_value("lang").unwrap_or_default()
}

/// The value of the input, select or text area that an event came from.
fn value(target: Option<web_sys::EventTarget>) -> String {
    let Some(target) = target else { return String::new() };
    if let Some(field) = target.dyn_ref::<web_sys::HtmlInputElement>() {
        return if field.type_() == "checkbox" { field.checked().to_string() } else { field.value() };
    }
    if let Some(field) = target.dyn_ref::<web_sys::HtmlSelectElement>() {
        return field.value();
    }
    target.dyn_ref::<web_sys::HtmlTextAreaElement>().map(|field| field.value()).unwrap_or_default()
}

/// A field's value after an input event.
pub(crate) fn typed(event: &InputEvent) -> String {
    value(event.target())
}

/// A field's value after a change event. A checkbox gives `true` or `false`.
pub(crate) fn changed(event: &Event) -> String {
    value(event.target())
}

/// Whether the `<details>` that has been toggled is open.
pub(crate) fn is_open(event: &Event) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    target.is_some_and(|details| details.has_attribute("open"))
}

/// The id of the element that an event came from.
pub(crate) fn target_id(event: &Event) -> String {
    event.target().map(|target| target.unchecked_into::<web_sys::Element>().id()).unwrap_or_default()
}

/// The element with this id.
pub(super) fn element(id: &str) -> Option<web_sys::HtmlElement> {
    window()?.document()?.get_element_by_id(id)?.dyn_into().ok()
}

/// The elements that match a selector.
pub fn all(selector: &str) -> Vec<web_sys::Element> {
    let Some(found) = root().and_then(|root| root.query_selector_all(selector).ok()) else {
        return Vec::new();
    };
    (0..found.length()).filter_map(|index| found.item(index)?.dyn_into().ok()).collect()
}

/// Sets the title of the window, unless it is unchanged.
pub(crate) fn set_title(title: &str) {
    if let Some(document) = window().and_then(|window| window.document())
        && document.title() != title
    {
        document.set_title(title);
    }
}

/// Moves the focus to the element with this id.
pub(crate) fn focus(id: &str) {
    let _ = element(id).map(|element| element.focus());
}

/// Clicks the element with this id.
pub(crate) fn click(id: &str) {
    element(id).inspect(|element| element.click());
}

/// Clicks the element that received this event.
pub(crate) fn click_target(event: &Event) {
    if let Some(element) = event.target().and_then(|target| target.dyn_into::<web_sys::HtmlElement>().ok()) {
        element.click();
    }
}

/// Scrolls the element with this id to its top or its end.
pub(crate) fn scroll(id: &str, to_end: bool) {
    element(id).inspect(|element| element.set_scroll_top(if to_end { element.scroll_height() } else { 0 }));
}

/// Scrolls as little as it takes to show an element.
pub(crate) fn reveal(id: &str) {
    if let Some(element) = element(id) {
        call(&element, "scrollIntoView", r#"{"block":"nearest"}"#);
    }
}

/// Calls a method with options in JSON. web-sys has such options only with further features.
pub(super) fn call(element: &wasm_bindgen::JsValue, method: &str, options: &str) {
    if let Ok(method) = js_sys::Reflect::get(element, &method.into())
        && let Ok(options) = js_sys::JSON::parse(options)
    {
        let _ = js_sys::Function::from(method).call1(element, &options);
    }
}

/// Opens the browser's print dialog.
pub(crate) fn print() {
    if let Some(window) = window() {
        let _ = window.print();
    }
}

/// Whether the user has selected any text.
pub(crate) fn has_selection() -> bool {
    window()
        .and_then(|window| window.get_selection().ok()?)
        .is_some_and(|selection| !selection.is_collapsed())
}

/// The pointer's position within the event's target, from 0 at its left edge to 1 at its right edge.
pub(crate) fn share_of_width(event: &yew::MouseEvent) -> f64 {
    let area = event.target().map(|it| it.unchecked_into::<web_sys::Element>().get_bounding_client_rect());
    area.map_or(0.0, |area| {
        ((f64::from(event.client_x()) - area.left()) / area.width().max(1.0)).clamp(0.0, 1.0)
    })
}

/// Dispatches an event on `window`. `detail` is JSON.
pub(crate) fn announce(name: &str, detail: &str) {
    let Some(window) = window() else { return };
    let init = web_sys::CustomEventInit::new();
    init.set_detail(&js_sys::JSON::parse(detail).unwrap_or_default());
    let _ = web_sys::CustomEvent::new_with_event_init_dict(name, &init)
        .map(|event| window.dispatch_event(&event));
}

/// Draws these pixels in black on white, whatever the theme: scanners need that, also in a copy of the picture.
pub(crate) fn plot(canvas: &NodeRef, pixels: impl Iterator<Item = (usize, usize)>) {
    let Some(canvas) = canvas.cast::<web_sys::HtmlCanvasElement>() else { return };
    let Ok(Some(pen)) = canvas.get_context("2d") else { return };
    let pen: web_sys::CanvasRenderingContext2d = pen.unchecked_into();
    pen.set_fill_style_str("white");
    pen.fill_rect(0.0, 0.0, canvas.width().into(), canvas.height().into());
    pen.set_fill_style_str("black");
    pixels.for_each(|(x, y)| pen.fill_rect(x as f64, y as f64, 1.0, 1.0));
}

/// An element's vertical scroll offset and visible height, in CSS pixels.
pub(crate) fn scrolled(event: &Event) -> (f64, f64) {
    let element = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    element
        .map_or((0.0, 0.0), |element| (f64::from(element.scroll_top()), f64::from(element.client_height())))
}

/// Whether a key press targets a text field, and whether it targets a button, a link or a checkbox.
///
/// A remote's keys never belong to a field or a list that merely has the focus, nor to a clicked button in a presentation.
pub(crate) fn focus_kind(event: &yew::KeyboardEvent) -> (bool, bool) {
    let Some(element) = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok()) else {
        return (false, false);
    };
    let tag = element.tag_name();
    let is_in = |selector| element.closest(selector).ok().flatten().is_some();
    let key = event.key();
    let typing = match tag.as_str() {
        "INPUT" | "SELECT" if key.starts_with("Page") && !is_in("dialog") => false,
        "SELECT" if matches!(key.as_str(), "f" | "F" | "F5" | "." | "b") && !is_in("dialog") => false,
        "INPUT" => {
            element.get_attribute("type").is_none_or(|kind| !matches!(kind.as_str(), "checkbox" | "range"))
        }
        "TEXTAREA" | "SELECT" => true,
        _ => element.has_attribute("contenteditable"),
    };
    let is_checkbox = element.get_attribute("type").is_some_and(|kind| kind == "checkbox");
    let is_button = is_checkbox || matches!(tag.as_str(), "BUTTON" | "A" | "SUMMARY");
    let is_left_behind =
        key == " " && element.has_attribute("data-clicked") && is_in(".lecture") && !is_in("dialog");
    (typing, is_button && !is_left_behind)
}

/// Sets an element's text, unless it is unchanged.
pub(crate) fn set_text(node: &NodeRef, text: &str) {
    if let Some(element) = node.get()
        && element.text_content().as_deref() != Some(text)
    {
        element.set_text_content(Some(text));
    }
}

/// Sets an attribute of an element.
pub(crate) fn set_attribute(node: &NodeRef, name: &str, value: &str) {
    if let Some(element) = node.cast::<web_sys::Element>() {
        let _ = element.set_attribute(name, value);
    }
}

/// Sets a style property of an element.
pub(crate) fn set_style(node: &NodeRef, name: &str, value: &str) {
    if let Some(element) = node.cast::<web_sys::HtmlElement>() {
        let _ = element.style().set_property(name, value);
    }
}

/// The width of an element in CSS pixels.
pub(crate) fn width(node: &NodeRef) -> f64 {
    node.cast::<web_sys::Element>().map_or(0.0, |element| f64::from(element.client_width()))
}

/// The pointer's distance from an element's left edge, in CSS pixels.
pub(crate) fn x_within(node: &NodeRef, event: &yew::MouseEvent) -> f64 {
    let left =
        node.cast::<web_sys::Element>().map_or(0.0, |element| element.get_bounding_client_rect().left());
    f64::from(event.client_x()) - left
}

/// An element's horizontal and vertical scroll offsets, in pixels.
pub(crate) fn scroll_of(element: &NodeRef) -> (f64, f64) {
    let place =
        |element: web_sys::Element| (f64::from(element.scroll_left()), f64::from(element.scroll_top()));
    element.cast::<web_sys::Element>().map(place).unwrap_or_default()
}

/// Captures the pointer, so that this element receives its events until it is released.
pub(crate) fn capture(element: &NodeRef, pointer: i32) {
    if let Some(element) = element.cast::<web_sys::Element>() {
        let _ = element.set_pointer_capture(pointer);
    }
}

/// Positions an element in the window, shifted as needed to stay inside it. The position (0, 0) centres it.
pub(crate) fn place(node: &NodeRef, x: f64, y: f64) {
    let Some((window, element)) = window().zip(node.cast::<web_sys::HtmlElement>()) else { return };
    let size =
        |value: Result<wasm_bindgen::JsValue, _>| value.ok().and_then(|value| value.as_f64()).unwrap_or(0.0);
    let wide = size(window.inner_width());
    let high = size(window.inner_height());
    let own = element.get_bounding_client_rect();
    let (x, y) =
        if x == 0.0 && y == 0.0 { ((wide - own.width()) / 2.0, (high - own.height()) / 2.0) } else { (x, y) };
    let fit = |at: f64, own: f64, whole: f64| at.min(whole - own - 8.0).max(8.0);
    set_style(node, "left", &format!("{}px", fit(x, own.width(), wide)));
    set_style(node, "top", &format!("{}px", fit(y, own.height(), high)));
}

/// Whether a pointer made this click, so that its position says what was meant.
///
/// A screen reader's click can claim to be a mouse's: Chromium gives it a `detail` of 1, and on an SVG shape the position
/// (0, 0). So a position counts only if it is on the button that got the click.
pub(crate) fn is_pointer_click(event: &yew::MouseEvent) -> bool {
    let x = f64::from(event.client_x());
    let y = f64::from(event.client_y());
    let lacks_device =
        event.dyn_ref::<web_sys::PointerEvent>().is_some_and(|it| it.pointer_type().is_empty());
    let is_beside_button = button_area(event).is_some_and(|area| {
        // Positions are rounded down.
        !(area.left().floor()..=area.right()).contains(&x)
            || !(area.top().floor()..=area.bottom()).contains(&y)
    });
    event.detail() > 0 && !lacks_device && (x, y) != (0.0, 0.0) && !is_beside_button
}

fn button_area(event: &Event) -> Option<web_sys::DomRect> {
    let button =
        event.target()?.unchecked_into::<web_sys::Element>().closest("button, [role=button]").ok()??;
    Some(button.get_bounding_client_rect())
}

/// The point below the left edge of the button that was clicked.
pub(crate) fn below_button(event: &yew::MouseEvent) -> (f64, f64) {
    button_area(event).map_or((0.0, 0.0), |area| (area.left(), area.bottom() + 6.0))
}

/// Sets the value of an input. Returns whether it was different.
pub(crate) fn set_value(node: &NodeRef, value: &str) -> bool {
    let field = node.cast::<web_sys::HtmlInputElement>().filter(|field| field.value() != value);
    field.inspect(|field| field.set_value(value)).is_some()
}

/// Moves the focus to the first button or list in an element.
pub(crate) fn focus_within(node: &NodeRef) {
    focus_first(node, "button, select");
}

/// Moves the focus to the first match of a selector in an element.
pub(crate) fn focus_first(node: &NodeRef, selector: &str) {
    let first = node.cast::<web_sys::Element>().and_then(|element| element.query_selector(selector).ok()?);
    let _ = first.map(|first| first.unchecked_into::<web_sys::HtmlElement>().focus());
}

/// Reloads the page.
pub(crate) fn reload() {
    let _ = window().map(|window| window.location().reload());
}

/// Lets the arrow keys move the focus among the buttons of a list.
pub(crate) fn walk_list(event: yew::KeyboardEvent) {
    let by = match event.key().as_str() {
        "ArrowDown" | "ArrowRight" => 1,
        "ArrowUp" | "ArrowLeft" => -1,
        _ => return,
    };
    let from = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    let Some(from) = from.filter(|from| from.tag_name() != "SELECT") else { return };
    event.prevent_default();
    let item = |element: &web_sys::Element| element.closest("li").ok().flatten();
    let mut at = item(&from);
    while let Some(here) = at {
        at = if by > 0 { here.next_element_sibling() } else { here.previous_element_sibling() };
        let button = at.as_ref().and_then(|item| item.query_selector("button, a[download]").ok().flatten());
        if let Some(button) = button.and_then(|button| button.dyn_into::<web_sys::HtmlElement>().ok()) {
            let _ = button.focus();
            return;
        }
    }
}

/// Scrolls an element to this vertical offset, in CSS pixels.
pub(crate) fn scroll_to(node: &NodeRef, top: f64) {
    if let Some(element) = node.cast::<web_sys::Element>() {
        element.set_scroll_top(top as i32);
    }
}

/// Calls `changed` whenever the window is resized.
pub(crate) fn on_resize(changed: impl Fn() + 'static) {
    listen("resize", changed);
}

/// Calls `handler` on each of the window's events of this kind, for as long as the page is open.
pub(super) fn listen(kind: &str, handler: impl Fn() + 'static) {
    let Some(window) = window() else { return };
    let handler = Closure::<dyn Fn()>::new(handler).into_js_value();
    let _ = window.add_event_listener_with_callback(kind, handler.unchecked_ref());
}

/// An attribute of the first element that matches a selector.
pub(crate) fn attribute(selector: &str, name: &str) -> Option<String> {
    window()?.document()?.query_selector(selector).ok()??.get_attribute(name)
}
