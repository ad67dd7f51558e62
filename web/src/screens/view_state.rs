//! What a screen needs, besides the model and the stored work, to look the same after a reload.
//!
//! It is read when it is first used, and a value that cannot be read counts as the default. So it must never be the only
//! copy of any work.

use crate::platform::storage;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::cell::OnceCell;
use std::ops::{Deref, DerefMut};

/// A value that a tab stores as JSON.
pub(super) trait View: Default + Serialize + DeserializeOwned {
    /// Its storage key, which starts with `view.`.
    const KEY: &str;

    fn load() -> Self {
        storage::load(Self::KEY).and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
    }

    fn store(&self) {
        if let Ok(text) = serde_json::to_string(self) {
            storage::save(Self::KEY, &text);
        }
    }
}

/// A [`View`] that knows whether it has to be stored again.
#[derive(Debug, Default)]
pub(super) struct ViewState<T> {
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
