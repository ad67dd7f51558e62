//! Watches the size of an element, and fits its contents into it.

use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::ResizeObserver;
use yew::NodeRef;

/// Reports the size of an element, after the next layout and whenever it changes, until it is dropped.
#[derive(Debug)]
pub(crate) struct SizeWatch {
    observer: ResizeObserver,
    report: Closure<dyn FnMut()>,
}

impl SizeWatch {
    /// Watches `element`; `None` if the browser does not support this.
    pub(crate) fn of(element: &NodeRef, report: impl Fn(f64, f64) + 'static) -> Option<SizeWatch> {
        let element = element.cast::<web_sys::Element>()?;
        let watched = element.clone();
        let report = Closure::new(move || {
            report(f64::from(watched.client_width()), f64::from(watched.client_height()));
            super::frame_loop::wake();
        });
        let observer = ResizeObserver::new(report.as_ref().unchecked_ref()).ok()?;
        observer.observe(&element);
        Some(SizeWatch { observer, report })
    }

    /// Reports the size at once. The browser's first report comes only after the next frame's callbacks.
    pub(crate) fn report(&self) {
        let _ = self.report.as_ref().unchecked_ref::<js_sys::Function>().call0(&JsValue::NULL);
    }
}

/// The width and the height that an open card has taken from the stage around `element`. A point of view's card does
/// not count, because it comes with another picture.
pub(crate) fn taken_by_cards(element: &NodeRef) -> Option<(f64, f64)> {
    let row = element.cast::<web_sys::Element>()?.closest(".stage-row").ok()??;
    row.query_selector(".explainer:not(#belief)").ok()??;
    let stage = row.first_element_child()?;
    let width = row.client_width() - stage.client_width();
    let height = row.client_height() - stage.client_height();
    Some((f64::from(width), f64::from(height)))
}

impl Drop for SizeWatch {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Sets the element's CSS variable `--shrink` to the lowest number at which it does not scroll, or else to `max_steps`.
pub(crate) fn shrink_to_fit(element: &NodeRef, max_steps: u32) {
    let Some(element) = element.cast::<web_sys::HtmlElement>() else { return };
    for step in 0..=max_steps {
        let _ = element.style().set_property("--shrink", &step.to_string());
        if element.scroll_height() <= element.client_height() {
            return;
        }
    }
}
