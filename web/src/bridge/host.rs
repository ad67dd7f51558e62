//! `window.kraftscopeHost`: how the modules in `static` report browser events to the page. It is not a public API;
//! `static/globals.d.ts` describes its calls.

use crate::i18n::tr;
use crate::platform::js::{define, set};
use crate::platform::window;
use crate::screens::AppMsg;
use crate::screens::alerts::{Alert, OfflineCopy};
use crate::screens::files::FilesMsg;
use crate::screens::homework::{HomeworkMsg, Student};
use crate::store::Store;
use js_sys::{Array, Object};
use std::rc::Rc;
use wasm_bindgen::JsValue;

pub(super) fn install(store: &Rc<Store>) {
    let host = Object::new();
    let own = Rc::clone(store);
    define(&host, "say", move |key, _| tr(own.model().lang, &key.as_string().unwrap_or_default()).into());
    let own = Rc::clone(store);
    define(&host, "tell", move |event, given| {
        let given = if given.is_array() { Array::from(&given) } else { Array::new() };
        let given = [0, 1, 2, 3].map(|index| given.get(index).as_string().unwrap_or_default());
        if let Some(msg) = message(&event.as_string().unwrap_or_default(), given) {
            own.dispatch(msg);
        }
        JsValue::UNDEFINED
    });
    let own = Rc::clone(store);
    define(&host, "drawing", move |_, _| {
        let model = own.model();
        let place = if model.shows_whiteboard() { model.place() } else { None };
        place.map(|place| format!("#{place}")).into()
    });
    window().inspect(|window| set(window, "kraftscopeHost", &host));
}

fn message(event: &str, [first, second, third, fourth]: [String; 4]) -> Option<AppMsg> {
    Some(match event {
        "dragging" => FilesMsg::Dragging.into(),
        "newer" => Alert::Newer(true).into(),
        "uncached" => Alert::Uncached.into(),
        "offline" => Alert::Offline(OfflineCopy { state: first, percent: second.parse().ok()? }).into(),
        "building" => Alert::Building.into(),
        "built" => Alert::Built.into(),
        "warning" => Alert::Course(first).into(),
        "banner" => HomeworkMsg::Banner(first, second).into(),
        "student" => HomeworkMsg::Connect(Student {
            name: first,
            id: second,
            suspend_data: third,
            unsent_data: fourth,
        })
        .into(),
        _ => return None,
    })
}
