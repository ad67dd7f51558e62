//! Moves the keyboard focus: within a scene that has only one tab stop, within a dialog, and back after it was lost.

use super::dom;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, SvgElement};
use yew::{KeyboardEvent, NodeRef};

/// The selector for a scene's focusable elements.
const FOCUSABLE: &str = ".sc-target";

fn target(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

/// Whether the event's element got the focus from the keyboard.
pub(crate) fn is_visible(event: &Event) -> bool {
    target(event).is_some_and(|target| target.matches(":focus-visible").unwrap_or(false))
}

/// Marks an element that got the focus from a click. The browser would give it a focus ring at the next shortcut key.
pub(super) fn mark_if_clicked(event: Event) {
    if let Some(element) = target(&event) {
        let _ = element.toggle_attribute_with_force("data-clicked", !is_visible(&event));
        // While its panel stays open, Tab continues from where the element was.
        let panel = element.closest(".explainers, .side, .dock").ok().flatten();
        LATEST.set(is_visible(&event).then(|| panel.unwrap_or(element)));
    }
}

/// Keeps a click from focusing a thing, so that the arrow keys still move through time afterwards.
pub(crate) fn decline(event: &Event) {
    event.prevent_default();
    let focused = super::window().and_then(|window| window.document()?.active_element());
    if let Some(field) = focused.and_then(|focused| focused.dyn_into::<HtmlElement>().ok()) {
        let _ = field.blur();
    }
}

/// Focuses the thing that was clicked without a pointer, so that the focus returns to it when its menu closes.
pub(crate) fn accept(event: &Event) {
    if let Some(thing) = target(event).filter(|target| target.matches(FOCUSABLE).unwrap_or(false)) {
        dom::call(&thing, "focus", r#"{"preventScroll":true,"focusVisible":true}"#);
    }
}

fn things(stage: &NodeRef) -> Vec<SvgElement> {
    let found = stage.cast::<Element>().and_then(|stage| stage.query_selector_all(FOCUSABLE).ok());
    let Some(found) = found else { return Vec::new() };
    (0..found.length()).filter_map(|number| found.item(number)?.dyn_into().ok()).collect()
}

/// Gives the stage a single tab stop: the element that was focused last, or else the first one.
pub(crate) fn keep_one_stop(stage: &NodeRef) {
    let all = things(stage);
    let focused = super::window().and_then(|window| window.document()?.active_element());
    let is_focused =
        |thing: &&SvgElement| focused.as_ref().is_some_and(|focused| thing.is_same_node(Some(focused)));
    let is_stop = |thing: &&SvgElement| thing.tab_index() == 0;
    let stop = all.iter().find(is_focused).or_else(|| all.iter().find(is_stop)).or_else(|| all.first());
    for thing in &all {
        let index = -i32::from(!stop.is_some_and(|stop| thing.is_same_node(Some(stop))));
        if thing.tab_index() != index {
            thing.set_tab_index(index);
        }
    }
}

/// Moves the focus to the nearest element in the direction of an arrow key. Returns whether the key was handled.
pub(crate) fn walk(stage: &NodeRef, event: &KeyboardEvent) -> bool {
    let (x, y) = match event.key().as_str() {
        "ArrowLeft" => (-1.0, 0.0),
        "ArrowRight" => (1.0, 0.0),
        "ArrowUp" => (0.0, -1.0),
        "ArrowDown" => (0.0, 1.0),
        _ => return false,
    };
    let Some(from) = target(event).filter(|target| target.matches(FOCUSABLE).unwrap_or(false)) else {
        return false;
    };
    let middle = |element: &Element| {
        let area = element.get_bounding_client_rect();
        (area.left() + area.width() / 2.0, area.top() + area.height() / 2.0)
    };
    let here = middle(&from);
    // Sideways distance counts double, so that an arrow key follows its row or column.
    let far = |thing: &SvgElement| {
        let there = middle(thing);
        let dx = there.0 - here.0;
        let dy = there.1 - here.1;
        let along = dx * x + dy * y;
        let aside = (dx * y).abs() + (dy * x).abs();
        (along > 4.0).then_some(along + 2.0 * aside)
    };
    let near = things(stage).into_iter().filter_map(|thing| Some((far(&thing)?, thing)));
    if let Some((_, next)) = near.min_by(|(a, _), (b, _)| a.total_cmp(b)) {
        let _ = next.focus();
        keep_one_stop(stage);
    } else if let Some(stage) = stage.cast::<Element>() {
        // A tall picture has text beyond its last element.
        stage.scroll_by_with_x_and_y(0.0, y * f64::from(stage.client_height()) / 2.0);
    }
    true
}

thread_local! {
    /// The element that had the focus before a dialog or menu opened.
    static OPENER: std::cell::Cell<Option<web_sys::Element>> = const { std::cell::Cell::new(None) };
    /// The element or panel that has the focus, if the keyboard put it there.
    static LATEST: std::cell::Cell<Option<web_sys::Element>> = const { std::cell::Cell::new(None) };
    static HAS_USER_ACTED: std::cell::Cell<bool> = const { std::cell::Cell::new(false) };
}

fn focused() -> Option<web_sys::Element> {
    super::window()?.document()?.active_element().filter(|element| element.tag_name() != "BODY")
}

/// Records which element has the focus, if the keyboard put it there.
pub(crate) fn remember() {
    OPENER.set(focused().filter(|element| element.matches(":focus-visible").unwrap_or(false)));
}

/// Returns the focus to that element, unless another has taken it.
pub(crate) fn restore() {
    if let Some(opener) = OPENER.take()
        && focused().is_none()
    {
        let _ = opener.unchecked_into::<web_sys::HtmlElement>().focus();
    }
}

/// Moves the focus to Play if the keyboard's element has disappeared. Space and the arrow keys work as usual there.
pub(crate) fn recover() {
    let Some(latest) = LATEST.take() else { return };
    if latest.is_connected() {
        LATEST.set(Some(latest));
    } else if focused().is_none()
        && is_available()
        && let Some(play) = dom::all("[data-testid=play]").first()
    {
        dom::call(play, "focus", r#"{"preventScroll":true}"#);
    }
}

/// Moves the focus to the first element that matches a selector.
pub(crate) fn move_to(selector: &str) {
    if let Some(element) = dom::all(selector).first() {
        let _ = element.unchecked_ref::<HtmlElement>().focus();
    }
}

/// Whether the page may move the focus. It does not take it from a page around it, a dialog or a text field.
pub(crate) fn is_available() -> bool {
    let is_ours = super::window().and_then(|window| window.document()?.has_focus().ok()) == Some(true);
    is_ours && dom::all(":is([role=dialog], .editor, .explainers, textarea):focus-within").is_empty()
}

/// Records a key press or a click.
pub(super) fn note_user_action() {
    HAS_USER_ACTED.set(true);
}

/// Whether there has been a key press or a click since the page opened.
pub(crate) fn has_user_acted() -> bool {
    HAS_USER_ACTED.get()
}

/// Keeps Tab inside a dialog, which covers the rest of the page. Returns whether it has moved the focus.
pub(super) fn wrap_in_dialog(is_backward: bool) -> bool {
    let mut stops =
        dom::all("[aria-modal=true] :is(a[href], button, input, select, textarea, summary, [tabindex])");
    stops.retain(|stop| {
        let is_skipped =
            stop.matches(":disabled, [tabindex='-1'], details:not([open]) :not(summary)").unwrap_or(true);
        !is_skipped && stop.get_bounding_client_rect().width() > 0.0
    });
    if is_backward {
        stops.reverse();
    }
    let is_leaving =
        focused().as_ref() == stops.last() || dom::all("[aria-modal=true]:focus-within").is_empty();
    is_leaving && stops.first().is_some_and(|first| first.unchecked_ref::<HtmlElement>().focus().is_ok())
}
