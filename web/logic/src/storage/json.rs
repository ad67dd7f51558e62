//! Stores structs as JSON objects with a `format` number. A field that is marked [`lenient`] may be damaged without
//! costing the others.

use crate::storage;
use crate::storage::ReadError;
use kraftscope_core::short::ShortMap;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

/// Reads an entry whose format is at most `newest`. One that does not fit `T` counts as empty.
pub(crate) fn read<T: DeserializeOwned + Default>(text: &str, newest: u64) -> Result<T, ReadError> {
    Ok(serde_json::from_value(storage::json_entry(text, newest)?).unwrap_or_default())
}

/// The text of an entry. `fields` must be a struct.
pub(crate) fn write(fields: &impl Serialize, format: u64) -> String {
    let mut entry = serde_json::to_value(fields).expect("all keys are strings");
    entry["format"] = format.into();
    entry.to_string()
}

/// For `deserialize_with`: a damaged field gets its default.
pub(crate) fn lenient<'de, D: Deserializer<'de>, T: DeserializeOwned + Default>(
    field: D,
) -> Result<T, D::Error> {
    Ok(serde_json::from_value(Value::deserialize(field)?).unwrap_or_default())
}

/// Like [`lenient`], for a list that loses only its damaged items.
pub(crate) fn lenient_list<'de, D: Deserializer<'de>, T: DeserializeOwned>(
    field: D,
) -> Result<Vec<T>, D::Error> {
    let items: Vec<Value> = lenient(field)?;
    Ok(items.into_iter().filter_map(|item| serde_json::from_value(item).ok()).collect())
}

/// Like [`lenient_list`], for a map.
pub(crate) fn lenient_map<'de, D: Deserializer<'de>, T: DeserializeOwned>(
    field: D,
) -> Result<ShortMap<String, T>, D::Error> {
    let entries: serde_json::Map<String, Value> = lenient(field)?;
    Ok(entries
        .into_iter()
        .filter_map(|(key, value)| Some((key, serde_json::from_value(value).ok()?)))
        .collect())
}

/// A string, or else an empty one.
pub(crate) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

/// An array's elements, or else none.
pub(crate) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
