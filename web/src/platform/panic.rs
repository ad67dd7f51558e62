//! The panic screen: instead of a dead page, a message built with plain DOM calls that shows the last saved run.
//!
//! It does not touch the page's state, which may be what is broken. The run last saved in browser storage is offered
//! for copying and download. The strings are defined here because the language files only work while the program does.

use super::{js, window};
use crate::i18n::Lang;
use crate::storage;
use std::sync::atomic::{AtomicBool, Ordering};
use wasm_bindgen::JsCast;

/// The strings, each in the order of the languages that lessons are written in.
const TEXT: [[&str; Lang::WRITTEN.len()]; 5] = [
    ["kraftscope stopped because of an internal error.", "kraftscope 自身发生错误并已停止。"],
    ["Restart with this run", "用这次运行重新开始"],
    ["Start with a new cluster", "用新集群重新开始"],
    ["Error details (please report this)", "出错原因（请报告）"],
    ["The last saved version of your run is below.", "以下是最近一次保存的运行。"],
];

static FAILED: AtomicBool = AtomicBool::new(false);

/// Whether the program has panicked, after which none of its code may run.
pub(crate) fn has_failed() -> bool {
    FAILED.load(Ordering::Relaxed)
}

/// Shows the message, and writes the panic to the console.
pub(crate) fn on_panic(info: &std::panic::PanicHookInfo<'_>) {
    FAILED.store(true, Ordering::Relaxed);
    let message = info.to_string();
    error(&message);
    // A panic while the message is built must not hide the first one.
    let _ = show(&message);
}

fn error(message: &str) {
    let error = js_sys::Reflect::get(&js::global("console"), &"error".into()).ok();
    if let Some(error) = error.and_then(|error| error.dyn_into::<js_sys::Function>().ok()) {
        let _ = error.call1(&wasm_bindgen::JsValue::NULL, &message.into());
    }
}

fn show(message: &str) -> Option<()> {
    let document = window()?.document()?;
    if document.get_element_by_id("panic").is_some() {
        return Some(());
    }
    let lang = Lang::of_tag(&storage::load("lang").unwrap_or_default());
    let text = |i: usize| TEXT[i][lang.of_lessons() as usize];
    let overlay = document.create_element("div").ok()?;
    overlay.set_id("panic");
    let _ = overlay.set_attribute("class", "panic");
    let _ = overlay.set_attribute("role", "alertdialog");
    let _ = overlay.set_attribute("data-testid", "panic");
    let add = |tag: &str, content: &str| {
        let element = document.create_element(tag).ok()?;
        element.set_text_content(Some(content));
        overlay.append_child(&element).ok()?;
        Some(element)
    };
    add("p", text(0))?;
    if let Some(saved) = storage::run::last_text() {
        add("p", text(4))?;
        let area = add("textarea", &saved)?;
        let _ = area.set_attribute("readonly", "");
        let _ = area.set_attribute("data-testid", "panic-session");
        let link = add("a", text(1))?;
        let _ = link.set_attribute("href", "?");
        let download = add("a", "kraftscope.txt")?;
        let encoded = String::from(js_sys::encode_uri_component(&saved));
        let _ = download.set_attribute("href", &format!("data:text/plain;charset=utf-8,{encoded}"));
        let _ = download.set_attribute("download", "kraftscope.txt");
    }
    let fresh = add("a", text(2))?;
    let _ = fresh.set_attribute("href", "?new");
    add("p", text(3))?;
    add("pre", message)?;
    document.body()?.append_child(&overlay).ok()?;
    Some(())
}
