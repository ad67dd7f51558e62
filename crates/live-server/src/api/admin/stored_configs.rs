//! The configs that clients have set but that have no effect on the simulation, and the warnings about them.
//!
//! Invariant: each key of a resource is reported once, and a session reports at most [`MAX_WARNINGS`] of them.

use super::settings::{BROKER, TOPIC};
use std::collections::{BTreeMap, BTreeSet};

/// The number of warnings after which no more are reported.
const MAX_WARNINGS: usize = 100;
/// Longer names are truncated in warnings.
const MAX_NAME_CHARS: usize = 249;

/// A `ConfigResource`: its type and its name.
pub(in crate::api) type Resource<'a> = (i8, &'a str);

#[derive(Debug, Default)]
pub(crate) struct StoredConfigs {
    values: BTreeMap<(i8, String), BTreeMap<String, String>>,
    /// Every warning so far.
    reported: BTreeSet<String>,
    /// The warnings that the listener has not received yet.
    unsent: Vec<String>,
}

impl StoredConfigs {
    /// The stored keys and values of a resource.
    pub(in crate::api) fn of(&self, (kind, name): Resource<'_>) -> impl Iterator<Item = (&String, &String)> {
        self.values.get(&(kind, name.to_owned())).into_iter().flatten()
    }

    /// Stores a value, and warns that it has no effect.
    pub(in crate::api) fn set(&mut self, (kind, name): Resource<'_>, key: &str, value: &str) {
        self.store((kind, name), key, value);
        self.warn((kind, name), key);
    }

    /// Stores a value without a warning.
    pub(in crate::api) fn store(&mut self, (kind, name): Resource<'_>, key: &str, value: &str) {
        self.values.entry((kind, name.to_owned())).or_default().insert(key.into(), value.into());
    }

    pub(in crate::api) fn remove(&mut self, (kind, name): Resource<'_>, key: &str) {
        if let Some(values) = self.values.get_mut(&(kind, name.to_owned())) {
            values.remove(key);
        }
    }

    /// Removes all values of a resource.
    pub(in crate::api) fn clear(&mut self, (kind, name): Resource<'_>) {
        self.values.remove(&(kind, name.to_owned()));
    }

    /// Warns that a client has set a key that has no effect.
    pub(in crate::api) fn warn(&mut self, (kind, name): Resource<'_>, key: &str) {
        if self.reported.len() >= MAX_WARNINGS {
            return;
        }
        let key = printable(key);
        let name = printable(name);
        let (resource, why) = match kind {
            TOPIC => (format!("topic {name}"), "it is not simulated"),
            BROKER if name.is_empty() => ("all brokers".into(), BROKERS_ARE_STATIC),
            BROKER => (format!("broker {name}"), BROKERS_ARE_STATIC),
            _ => (format!("'{name}'"), "only topics and brokers have settings here"),
        };
        let warning = format!("a client set {key} on {resource}, which has no effect: {why}");
        if self.reported.insert(warning.clone()) {
            self.unsent.push(warning);
            if self.reported.len() == MAX_WARNINGS {
                self.unsent.push("further settings that have no effect will not be reported".into());
            }
        }
    }

    /// Removes and returns the warnings that have not been sent yet.
    pub(in crate::api) fn take_warnings(&mut self) -> Vec<String> {
        std::mem::take(&mut self.unsent)
    }
}

const BROKERS_ARE_STATIC: &str = "brokers use only the settings in the scenario";

/// Makes a client's text safe to print on one line of a terminal.
fn printable(text: &str) -> String {
    text.chars().take(MAX_NAME_CHARS).flat_map(char::escape_debug).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_are_bounded_and_contain_no_control_characters() {
        let mut stored = StoredConfigs::default();
        for number in 0..1000 {
            stored.set((BROKER, ""), &format!("key\n\u{1b}{number}"), "1");
        }
        let warnings = stored.take_warnings();
        assert_eq!((warnings.len(), stored.of((BROKER, "")).count()), (MAX_WARNINGS + 1, 1000));
        assert!(warnings.iter().all(|warning| !warning.contains(char::is_control)));
    }
}
