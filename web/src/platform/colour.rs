//! Resolves the style sheet's colours for the current theme, so that a canvas can use them.
//!
//! A variable's value may be `light-dark(…)`, which a canvas does not understand. The computed value of a property that
//! uses the variable is the displayed colour.

use super::window;
use wasm_bindgen::JsCast;
use web_sys::{CssStyleDeclaration, HtmlElement};

/// A non-inherited property that nothing else uses.
const PROBE_PROPERTY: &str = "column-rule-color";

fn root() -> Option<HtmlElement> {
    window()?.document()?.document_element()?.dyn_into().ok()
}

fn computed(element: &HtmlElement) -> Option<CssStyleDeclaration> {
    window()?.get_computed_style(element).ok().flatten()
}

fn value(style: Option<CssStyleDeclaration>, property: &str) -> String {
    let value = style.and_then(|style| style.get_property_value(property).ok());
    value.map(|value| value.trim().to_owned()).unwrap_or_default()
}

/// The literal value of a CSS variable. Empty if the page has no styles.
pub(crate) fn variable(name: &str) -> String {
    value(root().and_then(|root| computed(&root)), name)
}

/// The current colour of a CSS variable, such as `rgb(251, 250, 246)`. Empty if the page has no styles.
pub(crate) fn shown(name: &str) -> String {
    // The probe is the page's `head`, because changing the root element's style restyles the whole page.
    let probe = root().and_then(|root| root.first_element_child()?.dyn_into::<HtmlElement>().ok());
    let Some(probe) = probe else { return String::new() };
    let _ = probe.style().set_property(PROBE_PROPERTY, &format!("var({name})"));
    let colour = value(computed(&probe), PROBE_PROPERTY);
    let _ = probe.style().remove_property(PROBE_PROPERTY);
    colour
}

/// The page's background colour, which is a cheap way to detect a theme change.
pub(crate) fn ground() -> String {
    let body = window().and_then(|window| window.document()?.body());
    value(body.and_then(|body| computed(&body)), "background-color")
}
