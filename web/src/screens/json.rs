//! Reads and writes the JSON of stored entries. Reading is lenient, so that a damaged part never costs the others.

use serde_json::Value;

pub(super) fn object(fields: Vec<(&str, Value)>) -> Value {
    let fields = fields.into_iter().filter(|(_, value)| !value.is_null());
    let mut object = serde_json::Map::new();
    fields.for_each(|(name, value)| drop(object.insert(name.to_owned(), value)));
    Value::Object(object)
}

pub(super) fn parse(text: Option<String>) -> Value {
    serde_json::from_str(&text.unwrap_or_default()).unwrap_or_default()
}

/// A string, or else an empty one.
pub(super) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

/// An array's elements, or else none.
pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// An array that has only strings.
pub(super) fn texts(value: &Value) -> Option<Vec<String>> {
    value.as_array()?.iter().map(|item| item.as_str().map(str::to_owned)).collect()
}

/// A whole number that fits 32 bits.
pub(super) fn index(value: &Value) -> Option<usize> {
    Some(u32::try_from(value.as_u64()?).ok()? as usize)
}
