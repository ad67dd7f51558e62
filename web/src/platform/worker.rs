//! Starts, messages and terminates the page's web worker.

use super::{js, later};
use js_sys::{Array, Uint8Array};
use std::cell::OnceCell;
use std::rc::Rc;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

/// Receives a worker's message, or an error.
type Listener = Rc<dyn Fn(Result<Vec<u8>, String>)>;

/// A worker that runs until this is dropped. The cell is empty until `static/later/worker.js` has its files.
#[derive(Debug)]
pub struct Worker(Rc<OnceCell<Thread>>);

#[derive(Debug)]
struct Thread {
    inner: web_sys::Worker,
    _on_message: Closure<dyn Fn(web_sys::MessageEvent)>,
    _on_error: Closure<dyn Fn(JsValue)>,
}

impl Worker {
    /// Starts a worker. `hear` receives each of its messages, or an error.
    pub(crate) fn start(hear: impl Fn(Result<Vec<u8>, String>) + 'static) -> Worker {
        let hear: Listener = Rc::new(hear);
        let worker = Worker(Rc::default());
        let cell = Rc::downgrade(&worker.0);
        later::call("worker.start", &JsValue::NULL, move |started| {
            let thread = started.map(|inner| Thread::listen(inner.unchecked_into(), Rc::clone(&hear)));
            // If the worker was cancelled in the meantime, dropping the thread ends it.
            let Some(cell) = cell.upgrade() else { return };
            match thread {
                Ok(thread) => drop(cell.set(thread)),
                Err(why) => hear(Err(why)),
            }
        });
        worker
    }

    /// Posts a message to a worker that has reported that it is ready.
    pub(crate) fn post(&self, bytes: &[u8]) {
        if let Some(thread) = self.0.get() {
            let copy = Uint8Array::from(bytes);
            let _ = thread.inner.post_message_with_transfer(&copy, &Array::of1(&copy.buffer()));
        }
    }
}

impl Thread {
    fn listen(inner: web_sys::Worker, hear: Listener) -> Thread {
        let on_success = Rc::clone(&hear);
        let on_message =
            Closure::<dyn Fn(web_sys::MessageEvent)>::new(move |event: web_sys::MessageEvent| {
                on_success(Ok(Uint8Array::new(&event.data()).to_vec()));
            });
        let on_error = Closure::<dyn Fn(JsValue)>::new(move |event: JsValue| hear(Err(words(&event))));
        inner.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        inner.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Thread { inner, _on_message: on_message, _on_error: on_error }
    }
}

impl Drop for Thread {
    fn drop(&mut self) {
        self.inner.set_onmessage(None);
        self.inner.set_onerror(None);
        self.inner.terminate();
    }
}

/// The message of an error or error event.
fn words(error: &JsValue) -> String {
    let message = js::text(error, "message");
    message
        .filter(|message| !message.is_empty())
        .unwrap_or_else(|| "the worker could not be loaded".to_owned())
}
