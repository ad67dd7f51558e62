//! Watches the size of an element.

use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::ResizeObserver;
use yew::NodeRef;

/// Reports the size of an element, after the next layout and whenever it changes, until it is dropped.
#[derive(Debug)]
pub struct SizeWatch {
    observer: ResizeObserver,
    report: Closure<dyn FnMut()>,
}

impl SizeWatch {
    /// Watches `element`; `None` if the browser does not support this.
    pub fn of(element: &NodeRef, report: impl Fn(f64, f64) + 'static) -> Option<SizeWatch> {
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
    pub fn report(&self) {
        let _ = self.report.as_ref().unchecked_ref::<js_sys::Function>().call0(&JsValue::NULL);
    }
}

impl Drop for SizeWatch {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
