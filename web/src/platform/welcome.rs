//! Asks the loader how far it has played the first screen, and for that screen's texts.

use super::js::{self, global};
use super::window;
use crate::model::welcome::Playback;
use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

/// The position of the keyframes, if they have started.
pub(crate) fn playback() -> Option<Playback> {
    let welcome = player()?;
    let position: Function = Reflect::get(&welcome, &"position".into()).ok()?.dyn_into().ok()?;
    let numbers: Array = position.call0(&welcome).ok()?.dyn_into().ok()?;
    let [beats, crash_after, millis, is_playing] =
        [0, 1, 2, 3].map(|index| numbers.get(index).as_f64().unwrap_or_default());
    Some(Playback {
        beats: beats as u32,
        crash_after: (crash_after > 0.0).then_some(crash_after as u32),
        millis,
        is_playing: is_playing > 0.0,
    })
}

/// The first screen's part of the language file, if it has arrived.
pub(crate) fn words() -> Option<String> {
    js::text(&player()?, "words")
}

fn player() -> Option<JsValue> {
    window().map(|_| global("kraftscopeWelcome"))
}
