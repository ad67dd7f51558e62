//! YAML documents, and access to their fields. A reader removes each field that it uses, so that the rest can be reported.

use super::limits::{Budget, MAX_YAML_NODES};
use super::{Input, compose, helm, topics, unsupported};
use crate::known::is_name_char;
use crate::remark;
use serde_json::Value;
use serde_saphyr::options::DuplicateKeyPolicy;

/// Whether the text has a nested mapping or a typical top-level key. Properties and tool output have neither.
pub(super) fn is_yaml(text: &str) -> bool {
    let lines: Vec<&str> =
        text.lines().filter(|line| !line.trim().is_empty() && !line.trim().starts_with('#')).collect();
    let indent = |line: &str| line.len() - line.trim_start().len();
    let opens = |line: &str| {
        let key = line.split(" #").next().unwrap_or(line).trim().strip_suffix(':');
        key.is_some_and(|key| key.chars().all(|c| c.is_ascii_alphanumeric() || "_-".contains(c)))
    };
    let is_nested =
        |pair: &[&str]| opens(pair[0]) && indent(pair[1]) > indent(pair[0]) && pair[1].contains([':', '-']);
    let keys = ["services:", "apiVersion:", "\"apiVersion\":", "kind:", "replicaCount:", "extraConfig:"];
    lines.windows(2).any(is_nested)
        || lines.iter().any(|line| keys.iter().any(|key| line.trim_start().starts_with(key)))
}

/// Compose files may reuse one anchor many times. A text that expands too far exhausts the budget, and has no documents.
pub(super) fn parse(text: &str, budget: &Budget) -> Result<Vec<Value>, String> {
    if !budget.spend(text.len()) {
        return Ok(Vec::new());
    }
    let options = serde_saphyr::options! {
        budget: serde_saphyr::budget! {
            enforce_alias_anchor_ratio: false,
            max_nodes: MAX_YAML_NODES,
            max_documents: MAX_YAML_NODES,
        },
        duplicate_keys: DuplicateKeyPolicy::LastWins,
        strict_booleans: true,
        strict_indentation: false,
        with_snippet: false,
    };
    match serde_saphyr::from_multiple_with_options::<Value>(text, options).map_err(|why| why.to_string()) {
        Ok(documents) if documents.iter().all(|document| budget.spend_on_yaml(document)) => Ok(documents),
        // Inside an alias, the parser reports its limits only as text.
        Err(why) if !why.contains("budget breached") => {
            Err(why.lines().next().unwrap_or_default().chars().take(200).collect())
        }
        _ => {
            budget.exhaust();
            Ok(Vec::new())
        }
    }
}

/// Parses the text without any lines before and after the YAML, such as a prompt or a greeting, and reads those lines
/// separately.
fn without_strays(place: &str, text: &str, input: &mut Input) -> Option<Vec<Value>> {
    // The rows of `kafka-topics` are indented, and look like keys.
    let is_row = |line: &str| line.trim_start().starts_with("Topic:") && topics::start(line).is_some();
    let is_yaml = |line: &&str| {
        let key = line.split_once(':').filter(|(_, value)| value.is_empty() || value.starts_with(' '));
        let is_key = |key: &str| key.chars().all(is_name_char);
        !is_row(line)
            && key.is_some_and(|(key, _)| is_key(key.trim_start()) && !key.starts_with(char::is_uppercase))
    };
    let lines: Vec<&str> = text.lines().collect();
    let first = lines.iter().position(is_yaml)?;
    let is_stray = |line: &&str| {
        is_row(line) || (!line.is_empty() && !line.starts_with([' ', '\t', '-', '#']) && !is_yaml(line))
    };
    let end = lines[first..].iter().position(is_stray).map_or(lines.len(), |length| first + length);
    // A stray line in the middle is a syntax error.
    if lines[end..].iter().any(is_yaml) {
        return None;
    }
    let yaml = lines[first..end].join("\n");
    let documents = parse(&yaml, &input.budget).ok()?;
    input.ledger.scan(&yaml, &input.budget);
    let strays =
        lines.iter().enumerate().map(|(at, line)| if (first..end).contains(&at) { "" } else { line });
    super::lines::read("", place, &strays.collect::<Vec<_>>().join("\n"), input);
    Some(documents)
}

/// Returns `false` if the text should be read line by line as well.
pub(super) fn read(name: &str, place: &str, text: &str, input: &mut Input) -> bool {
    let parsed = parse(text, &input.budget);
    if input.budget.is_exhausted() {
        return true;
    }
    if parsed.is_ok() {
        input.ledger.scan(text, &input.budget);
    }
    let documents = match parsed.or_else(|why| without_strays(place, text, input).ok_or(why)) {
        Ok(documents) => documents,
        Err(_) if text.contains("{{") || text.contains("{%") => {
            input.known.remarks.push(remark::template(place));
            return true;
        }
        Err(why) => {
            input.known.remarks.push(remark::no_yaml(place, why));
            return !unsupported::has_tool_output(text);
        }
    };
    let is_named_kafka = name.contains("kafka") || text.to_ascii_lowercase().contains("kafka");
    for mut document in documents.into_iter().filter(|document| !document.is_null()) {
        let kind = document.get("kind").map(plain).unwrap_or_default();
        if kind.ends_with("List") || kind == "Template" {
            input
                .resources
                .extend(["items", "objects"].iter().flat_map(|key| items(take(&mut document, key))));
        } else if !kind.is_empty() && (document.get("spec").is_some() || document.get("metadata").is_some()) {
            input.resources.push(document);
        } else if let Some(services) = compose::services(&document)
            && !helm::is_values(is_named_kafka, &document)
        {
            compose::add(&document, services, input);
        } else if document.get("include").is_some() {
            compose::add(&document, serde_json::Map::new(), input);
        } else if !helm::read(is_named_kafka, document, input) {
            input.known.remarks.push(remark::other_yaml(place));
        }
    }
    true
}

/// A value as it would be written in a properties file.
pub(super) fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => text.trim().to_owned(),
        Value::Null => String::new(),
        Value::Array(items) => items.iter().map(plain).collect::<Vec<_>>().join(","),
        // `6.048e+08`, as Helm prints large numbers.
        Value::Number(number) if number.as_f64().is_some_and(|float| number.is_f64() && float >= 1e6) => {
            format!("{:.0}", number.as_f64().unwrap_or_default())
        }
        other => other.to_string(),
    }
}

/// Removes the field at a path such as `spec/replicas`.
pub(super) fn take(value: &mut Value, path: &str) -> Option<Value> {
    let (parent, key) = match path.rsplit_once('/') {
        Some((parent, key)) => (value.pointer_mut(&format!("/{parent}"))?, key),
        None => (value, path),
    };
    parent.as_object_mut()?.remove(key).filter(|found| !found.is_null())
}

/// Removes a scalar field.
pub(super) fn take_text(value: &mut Value, path: &str) -> Option<String> {
    take(value, path).as_ref().map(plain).filter(|text| !text.is_empty())
}

/// Removes a mapping of settings.
pub(super) fn take_pairs(value: &mut Value, path: &str) -> Vec<(String, String)> {
    if !value.pointer(&format!("/{path}")).is_some_and(Value::is_object) {
        return Vec::new();
    }
    let map = take(value, path).and_then(|map| map.as_object().cloned()).unwrap_or_default();
    map.iter().filter(|(_, value)| !value.is_null()).map(|(key, value)| (key.clone(), plain(value))).collect()
}

/// The items of a list; a single value counts as a list of one.
pub(super) fn items(value: Option<Value>) -> Vec<Value> {
    match value {
        Some(Value::Array(items)) => items,
        Some(Value::Null) | None => Vec::new(),
        Some(single) => vec![single],
    }
}

/// The names of the remaining non-empty fields.
pub(super) fn remaining(prefix: &str, value: &Value) -> Vec<String> {
    fn is_empty(value: &Value) -> bool {
        match value {
            Value::Object(map) => map.values().all(is_empty),
            other => plain(other).is_empty(),
        }
    }
    let fields = value.as_object().into_iter().flatten().filter(|(_, value)| !is_empty(value));
    fields.map(|(key, _)| format!("{prefix}{key}")).collect()
}
