//! Starts, messages and terminates the page's web worker.

use super::js::global;
use super::later;
use js_sys::{Function, Reflect, Uint8Array};
use std::cell::OnceCell;
use std::rc::Rc;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};

/// Trunk's name for the worker's script. Each build of `cargo xtask` names its own in `kraftscopeWorker`.
const SCRIPT: &str = "./kraftscope-worker_loader.js";

/// Receives a worker's message, or an error.
type Listener = Rc<dyn Fn(Result<Vec<u8>, String>)>;

/// A worker that runs until this is dropped. The cell is empty while `cargo xtask serve` is still building its script.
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
    ///
    /// # Errors
    /// Returns the browser's message if the worker cannot be created.
    pub fn start(hear: impl Fn(Result<Vec<u8>, String>) + 'static) -> Result<Worker, String> {
        let hear: Listener = Rc::new(hear);
        if global("kraftscopeIsDeferred").is_truthy() {
            return Ok(Worker::start_when_built(hear));
        }
        Ok(Worker(Rc::new(OnceCell::from(Thread::start(&address(), hear)?))))
    }

    /// Posts a message to a worker that has reported that it is ready.
    pub fn post(&self, bytes: &[u8]) {
        if let Some(thread) = self.0.get() {
            let _ = thread.inner.post_message(&Uint8Array::from(bytes));
        }
    }

    fn start_when_built(hear: Listener) -> Worker {
        let worker = Worker(Rc::default());
        let cell = Rc::downgrade(&worker.0);
        later::call("deferred.built", &"worker".into(), move |script| {
            let Some(cell) = cell.upgrade() else { return };
            let script = script.map(|script| script.as_string().unwrap_or_default());
            match script.and_then(|script| Thread::start(&script, Rc::clone(&hear))) {
                Ok(thread) => drop(cell.set(thread)),
                Err(why) => hear(Err(why)),
            }
        });
        worker
    }
}

impl Thread {
    fn start(script: &str, hear: Listener) -> Result<Thread, String> {
        let inner = web_sys::Worker::new(script).map_err(|error| words(&error))?;
        let on_success = Rc::clone(&hear);
        let on_message =
            Closure::<dyn Fn(web_sys::MessageEvent)>::new(move |event: web_sys::MessageEvent| {
                on_success(Ok(Uint8Array::new(&event.data()).to_vec()));
            });
        let on_error = Closure::<dyn Fn(JsValue)>::new(move |event: JsValue| hear(Err(words(&event))));
        inner.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        inner.set_onerror(Some(on_error.as_ref().unchecked_ref()));
        Ok(Thread { inner, _on_message: on_message, _on_error: on_error })
    }
}

impl Drop for Thread {
    fn drop(&mut self) {
        self.inner.set_onmessage(None);
        self.inner.set_onerror(None);
        self.inner.terminate();
    }
}

fn address() -> String {
    let make = global("kraftscopeWorker").dyn_into::<Function>().ok();
    let made = make.and_then(|make| make.call0(&JsValue::NULL).ok());
    made.and_then(|url| url.as_string()).unwrap_or_else(|| SCRIPT.to_owned())
}

/// The message of an error or error event.
fn words(error: &JsValue) -> String {
    let message = Reflect::get(error, &"message".into()).ok().and_then(|message| message.as_string());
    message
        .filter(|message| !message.is_empty())
        .unwrap_or_else(|| "the worker could not be loaded".to_owned())
}
