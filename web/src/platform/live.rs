//! The connection to a cluster that serves real clients. `cli/src/live/page.rs` is the other end.

use crate::screens::clients::Signal;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{EventSource, MessageEvent, XmlHttpRequest};

/// The cluster's URL, relative to the page.
const PATH: &str = "events";

/// Subscribes to the cluster's updates until the connection fails.
pub(crate) fn subscribe(report: impl Fn(Signal) + 'static) {
    let Ok(source) = EventSource::new(PATH) else { return report(Signal::Closed) };
    let own = source.clone();
    let listener = Closure::<dyn Fn(MessageEvent)>::new(move |event: MessageEvent| {
        report(match event.type_().as_str() {
            "open" => Signal::Opened,
            "told" => Signal::Update(event.data().as_string().unwrap_or_default()),
            _ => {
                own.close();
                Signal::Closed
            }
        });
    });
    let listener = listener.into_js_value();
    for kind in ["open", "told", "error"] {
        let _ = source.add_event_listener_with_callback(kind, listener.unchecked_ref());
    }
}

/// Posts a command, and calls `failed` if the cluster does not accept it.
pub(crate) fn post(command: &str, failed: impl FnOnce() + 'static) {
    let Ok(request) = XmlHttpRequest::new() else { return failed() };
    let done = request.clone();
    let on_end = Closure::once_into_js(move || {
        if !done.status().is_ok_and(|status| (200..300).contains(&status)) {
            failed();
        }
    });
    request.set_onloadend(Some(on_end.unchecked_ref()));
    let _ = request.open("POST", PATH).and_then(|()| request.send_with_opt_str(Some(command)));
}
