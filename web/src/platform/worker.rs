//! Starts, messages and terminates the page's web worker.

use super::window;
use js_sys::{Function, Reflect, Uint8Array};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

/// Trunk's name for the worker's script. Each build of `cargo xtask` names its own in `kraftscopeWorker`.
const SCRIPT: &str = "./kraftscope-worker_loader.js";

/// A worker that runs until this is dropped.
#[derive(Debug)]
pub struct Worker {
    inner: web_sys::Worker,
    _on_message: Closure<dyn Fn(web_sys::MessageEvent)>,
    _on_error: Closure<dyn Fn(JsValue)>,
}

impl Worker {
    /// Starts a worker. `hear` receives each of its messages, or an error.
    ///
    /// # Errors
    /// Returns the browser's message if the worker cannot be created.
    pub fn start(hear: impl Fn(Result<Vec<u8>, String>) + 'static) -> Result<Worker, String> {
        let inner = web_sys::Worker::new(&address()).map_err(|error| words(&error))?;
        let hear = std::rc::Rc::new(hear);
        let on_success = std::rc::Rc::clone(&hear);
        let on_message =
            Closure::<dyn Fn(web_sys::MessageEvent)>::new(move |event: web_sys::MessageEvent| {
                on_success(Ok(Uint8Array::new(&event.data()).to_vec()));
            });
        let on_error = Closure::<dyn Fn(JsValue)>::new(move |event: JsValue| hear(Err(words(&event))));
        inner.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        inner.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Worker { inner, _on_message: on_message, _on_error: on_error })
    }

    /// Posts a message to the worker.
    pub fn post(&self, bytes: &[u8]) {
        let _ = self.inner.post_message(&Uint8Array::from(bytes));
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.inner.set_onmessage(None);
        self.inner.set_onerror(None);
        self.inner.terminate();
    }
}

fn address() -> String {
    let own = window().and_then(|window| Reflect::get(&window, &"kraftscopeWorker".into()).ok());
    let made =
        own.and_then(|own| own.dyn_into::<Function>().ok()).and_then(|make| make.call0(&JsValue::NULL).ok());
    made.and_then(|url| url.as_string()).unwrap_or_else(|| SCRIPT.to_owned())
}

/// The message of an error or error event.
fn words(error: &JsValue) -> String {
    let message = Reflect::get(error, &"message".into()).ok().and_then(|message| message.as_string());
    message
        .filter(|message| !message.is_empty())
        .unwrap_or_else(|| "the worker could not be loaded".to_owned())
}
