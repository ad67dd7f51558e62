//! The web worker's entry point. It yields to the event loop between the slices of a job, so that its messages are
//! delivered.

mod lessons;

use gloo_timers::callback::Timeout;
use js_sys::{Date, Uint8Array};
use kraftscope_messages::{Envelope, NO_REQUEST, Reply, Response};
use kraftscope_worker::{Job, Worker};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

fn main() {
    kraftscope_tutorials::set_lesson_loader(lessons::load);
    let mut worker = Worker::default();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
        let bytes = event.data().dyn_into::<Uint8Array>().map(|bytes| bytes.to_vec()).unwrap_or_default();
        run(worker.accept(&bytes));
    });
    scope().set_onmessage(Some(on_message.into_js_value().unchecked_ref()));
    post(&Envelope { id: NO_REQUEST, body: Ok(Reply::Ready) });
}

fn run(mut job: Job) {
    let Some(response) = job.advance(&Date::now) else { return };
    if let Some(error) = lessons::take_error() {
        return post(&Envelope { id: response.id, body: Err(error) });
    }
    post(&response);
    Timeout::new(0, move || run(job)).forget();
}

fn post(response: &Envelope<Response>) {
    let _ = scope().post_message(&Uint8Array::from(response.encode().as_slice()));
}

fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}
