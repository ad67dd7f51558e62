//! The instructor's stored decisions about one task: scores for free-text replies, and assigned names.

use crate::screens::json;
use crate::storage;
use crate::storage::{ReadError, Work};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

const FORMAT: u64 = 1;

/// The decisions about one task.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(in crate::screens) struct Decisions {
    /// Each decision, by the key of its reply or answer. The kind of key determines its type.
    decisions: Map<String, Value>,
}

impl Decisions {
    /// Stores one decision, and returns all.
    pub(in crate::screens) fn decide(name: &str, key: &str, value: Value) -> Decisions {
        let key = key.to_owned();
        storage::update(name, move |all: &mut Decisions| {
            drop(all.decisions.insert(key.clone(), value.clone()))
        })
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.decisions.contains_key(key)
    }

    /// The decision with this key, if it is a `T`.
    pub(super) fn get<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        serde_json::from_value(self.decisions.get(key)?.clone()).ok()
    }
}

impl Work for Decisions {
    fn read(text: &str) -> Result<Decisions, ReadError> {
        json::read(text, FORMAT)
    }

    fn write(&self) -> String {
        json::write(self, FORMAT)
    }

    fn merge(&mut self, copy: Decisions) {
        self.decisions.extend(copy.decisions);
    }
}
