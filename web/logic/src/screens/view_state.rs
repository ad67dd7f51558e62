//! What a screen needs, besides the model and the stored work, to look the same after a reload.
//!
//! It is read when it is first used, and a value that cannot be read counts as the default. So it must never be the only
//! copy of any work.

use crate::storage;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::cell::OnceCell;
use std::ops::{Deref, DerefMut};

/// A value that a tab stores as JSON. The default takes no room.
pub trait View: Default + Serialize + DeserializeOwned {
    /// Its storage key. If that starts with `view.`, the value outlasts the tab.
    const KEY: &str;

    fn load() -> Self {
        load(Self::KEY)
    }

    fn store(&self) {
        store(Self::KEY, self);
    }

    /// The storage key of one of several values of this type, such as one lab's panel.
    fn key_of(name: &str) -> String {
        format!("{}.{name}", Self::KEY)
    }

    fn load_of(name: &str) -> Self {
        load(&Self::key_of(name))
    }

    fn store_of(&self, name: &str) {
        store(&Self::key_of(name), self);
    }
}

/// What has been typed or chosen in a dialogue's field, which is stored under the field's id.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct FieldValue(pub String);

impl View for FieldValue {
    const KEY: &str = "view.field";
}

/// A [`View`] that knows whether it has to be stored again.
#[derive(Debug, Default)]
pub struct ViewState<T> {
    value: OnceCell<T>,
    is_changed: bool,
}

impl<T: View> ViewState<T> {
    /// Stores any changes. A screen calls this at the end of its `sync`.
    pub(super) fn save(&mut self) {
        if std::mem::take(&mut self.is_changed) {
            self.store();
        }
    }
}

impl<T: View> Deref for ViewState<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.value.get_or_init(T::load)
    }
}

impl<T: View> DerefMut for ViewState<T> {
    fn deref_mut(&mut self) -> &mut T {
        self.is_changed = true;
        self.value.get_or_init(T::load);
        self.value.get_mut().expect("the value has just been loaded")
    }
}

fn load<T: View>(key: &str) -> T {
    storage::load(key).and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
}

fn store<T: View>(key: &str, view: &T) {
    let Ok(text) = serde_json::to_string(view) else { return };
    let is_default = serde_json::to_string(&T::default()).is_ok_and(|default| default == text);
    match (!is_default).then_some(text) {
        text if text == storage::load(key) => {}
        Some(text) => storage::save(key, &text),
        None => storage::forget(key),
    }
}
