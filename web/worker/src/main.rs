//! The web worker's entry point. It yields to the event loop between the slices of a job, so that its messages are
//! delivered.

mod lessons;

use gloo_timers::callback::Timeout;
use js_sys::{Array, Date, Uint8Array};
use kraftscope_messages::{Envelope, NO_REQUEST, Reply, Response};
use kraftscope_worker::{Job, Worker};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

fn main() {
    kraftscope_tutorials::set_lesson_loader(lessons::load);
    let mut worker = Worker::default();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let request = unwrap_request(event.data());
        let bytes = request.dyn_ref::<Uint8Array>().map(Uint8Array::to_vec).unwrap_or_default();
        run(worker.accept(&bytes), request);
    });
    scope().set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
    post(&Envelope { id: NO_REQUEST, body: Ok(Reply::Ready) });
}

/// A message is a request, or `[request, file, text]` if the page has downloaded a lesson for it.
fn unwrap_request(message: JsValue) -> JsValue {
    let Some(parts) = message.dyn_ref::<Array>() else { return message };
    if let (Some(file), Some(text)) = (parts.get(1).as_string(), parts.get(2).as_string()) {
        lessons::insert(&file, text);
    }
    parts.get(0)
}

fn run(mut job: Job, request: JsValue) {
    let Some(response) = job.advance(&Date::now) else { return };
    if let Some(file) = lessons::take_lost() {
        // `static/later/worker.js` sends the request again, with the file.
        let _ = scope().post_message(&Array::of2(&request, &file.into()));
        return;
    }
    post(&response);
    Timeout::new(0, move || run(job, request)).forget();
}

fn post(response: &Envelope<Response>) {
    let _ = scope().post_message(&Uint8Array::from(response.encode().as_slice()));
}

fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}
