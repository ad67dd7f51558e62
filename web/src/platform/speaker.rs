//! The speaker's window: a second document that the page renders into as if it were its own.

use super::window;
use crate::input::keys::Press;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, Window};

/// The open window, which closes when this is dropped.
#[derive(Debug)]
pub(crate) struct SpeakerWindow {
    window: Window,
    root: Element,
    _keys: Closure<dyn Fn(web_sys::KeyboardEvent)>,
}

impl SpeakerWindow {
    /// Opens the window and sends its key presses to `pressed`. Returns `None` if the browser blocks it.
    pub(crate) fn open(title: &str, pressed: impl Fn(&Press<'_>) -> bool + 'static) -> Option<SpeakerWindow> {
        let own = window()?;
        let opened =
            own.open_with_url_and_target_and_features("", "kraftscope-notes", "popup,width=760,height=860");
        let other = opened.ok().flatten()?;
        let document = other.document()?;
        let body = document.body()?;
        document.set_title(title);
        let root = own.document()?.create_element("div").ok()?;
        body.replace_children_with_node_1(&root);
        let _ = copy_styles(&own.document()?, &document);
        let keys = Closure::<dyn Fn(web_sys::KeyboardEvent)>::new(move |event: web_sys::KeyboardEvent| {
            let key = event.key();
            let control = event.ctrl_key() || event.meta_key();
            let press = Press {
                key: &key,
                shift: event.shift_key(),
                control,
                alt: event.alt_key(),
                ..Press::default()
            };
            if pressed(&press) {
                event.prevent_default();
            }
        });
        let _ = other.add_event_listener_with_callback("keydown", keys.as_ref().unchecked_ref());
        Some(SpeakerWindow { window: other, root, _keys: keys })
    }

    /// Whether the speaker has closed the window.
    pub(crate) fn is_closed(&self) -> bool {
        self.window.closed().unwrap_or(true)
    }

    /// The element that the page renders into.
    pub(crate) const fn root(&self) -> &Element {
        &self.root
    }
}

impl Drop for SpeakerWindow {
    fn drop(&mut self) {
        let _ = self.window.close();
    }
}

/// Copies the page's language, theme and style sheets to the other document.
fn copy_styles(from: &web_sys::Document, to: &web_sys::Document) -> Result<(), JsValue> {
    let head = to.query_selector("head")?;
    let (Some(own), Some(other), Some(head)) = (from.document_element(), to.document_element(), head) else {
        return Ok(());
    };
    for name in ["lang", "data-theme"] {
        other.set_attribute(name, &own.get_attribute(name).unwrap_or_default())?;
    }
    head.set_inner_html("");
    let sheets = from.query_selector_all("style, link[rel=stylesheet]")?;
    for place in 0..sheets.length() {
        if let Some(sheet) = sheets.get(place) {
            head.append_child(&to.import_node_with_deep(&sheet, true)?)?;
            // The service worker does not serve a blank window, so offline the link stays empty.
            if let Ok(rules) = rules_of(&sheet) {
                let style = to.create_element("style")?;
                style.set_text_content(Some(&rules));
                head.append_child(&style)?;
            }
        }
    }
    Ok(())
}

/// The text of the rules that an element has loaded.
fn rules_of(element: &JsValue) -> Result<String, JsValue> {
    let get = |object: &JsValue, name: &str| js_sys::Reflect::get(object, &name.into());
    let rules = js_sys::Array::from(&get(&get(element, "sheet")?, "cssRules")?);
    Ok(rules.iter().filter_map(|rule| get(&rule, "cssText").ok()?.as_string()).collect())
}
