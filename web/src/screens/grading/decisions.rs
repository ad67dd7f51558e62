//! The instructor's stored decisions about one task: scores for free-text replies, and assigned names.

use crate::platform::storage::{self, ReadError, Work};
use serde_json::{Map, Value, json};

const FORMAT: u64 = 1;

/// Each decision, by the key of its reply or answer.
#[derive(Debug, Default)]
pub(in crate::screens) struct Decisions(Map<String, Value>);

impl Decisions {
    /// All decisions, as a JSON object.
    pub(in crate::screens) fn load(name: &str) -> Value {
        storage::read::<Decisions>(name).0.into()
    }

    /// Stores one decision; `null` removes it.
    pub(in crate::screens) fn decide(name: &str, key: &str, value: Value) {
        let key = key.to_owned();
        storage::update(name, move |all: &mut Decisions| {
            if value.is_null() {
                all.0.remove(&key);
            } else {
                all.0.insert(key.clone(), value.clone());
            }
        });
    }
}

impl Work for Decisions {
    fn read(text: &str) -> Result<Decisions, ReadError> {
        Ok(Decisions(
            storage::json_entry(text, FORMAT)?["decisions"].as_object().cloned().unwrap_or_default(),
        ))
    }

    fn write(&self) -> String {
        json!({ "format": FORMAT, "decisions": self.0 }).to_string()
    }

    fn merge(&mut self, copy: Decisions) {
        self.0.extend(copy.0);
    }
}
