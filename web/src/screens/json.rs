//! Stores structs as JSON objects with a `format` number. A field that is marked [`lenient`] may be damaged without
//! costing the others.

use crate::platform::storage::{self, ReadError};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

/// The format of the values that only describe a screen.
const VIEW_FORMAT: u64 = 1;

/// Reads an entry whose format is at most `newest`. One that does not fit `T` counts as empty.
pub(super) fn read<T: DeserializeOwned + Default>(text: &str, newest: u64) -> Result<T, ReadError> {
    Ok(serde_json::from_value(storage::json_entry(text, newest)?).unwrap_or_default())
}

/// The text of an entry. `fields` must be a struct.
pub(super) fn write(fields: &impl Serialize, format: u64) -> String {
    let mut entry = serde_json::to_value(fields).expect("all keys are strings");
    entry["format"] = format.into();
    entry.to_string()
}

/// What [`save_view`] has stored, or else the default.
pub(super) fn load_view<T: DeserializeOwned + Default>(name: &str) -> T {
    storage::load(name).and_then(|text| read(&text, VIEW_FORMAT).ok()).unwrap_or_default()
}

/// Stores the state of a screen, if it has changed. The default takes no room.
pub(super) fn save_view<T: Serialize + Default + PartialEq>(name: &str, view: &T) {
    let text = (*view != T::default()).then(|| write(view, VIEW_FORMAT));
    match text {
        _ if text == storage::load(name) => {}
        Some(text) => storage::save(name, &text),
        None => storage::forget(name),
    }
}

/// For `deserialize_with`: a damaged field gets its default.
pub(super) fn lenient<'de, D: Deserializer<'de>, T: DeserializeOwned + Default>(
    field: D,
) -> Result<T, D::Error> {
    Ok(serde_json::from_value(Value::deserialize(field)?).unwrap_or_default())
}

/// Like [`lenient`], for a list that loses only its damaged items.
pub(super) fn lenient_list<'de, D: Deserializer<'de>, T: DeserializeOwned>(
    field: D,
) -> Result<Vec<T>, D::Error> {
    let items: Vec<Value> = lenient(field)?;
    Ok(items.into_iter().filter_map(|item| serde_json::from_value(item).ok()).collect())
}

/// Like [`lenient_list`], for a map.
pub(super) fn lenient_map<'de, D: Deserializer<'de>, T: DeserializeOwned>(
    field: D,
) -> Result<BTreeMap<String, T>, D::Error> {
    let entries: serde_json::Map<String, Value> = lenient(field)?;
    Ok(entries
        .into_iter()
        .filter_map(|(key, value)| Some((key, serde_json::from_value(value).ok()?)))
        .collect())
}

/// A string, or else an empty one.
pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

/// An array's elements, or else none.
pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
