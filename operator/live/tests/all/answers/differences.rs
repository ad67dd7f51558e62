//! The allowed differences between responses from real Kafka and from a simulated cluster, with reasons.

use std::collections::BTreeMap;
use std::fmt::Debug;

/// An API or test case, a field, and the reason the field is not compared.
type Row = (&'static str, &'static str, &'static str);

const MAY_DIFFER: &[Row] = &[
    ("", "host", "addresses"),
    ("", "port", "addresses"),
    ("Metadata", "cluster_id", "an id"),
    ("Metadata", "controller_id", "any live broker"),
    ("DescribeCluster", "cluster_id", "an id"),
    ("DescribeCluster", "controller_id", "any live broker"),
    ("DescribeLogDirs", "log_dir", "an address on a disk"),
    (
        "FindCoordinator",
        "node_id",
        "which broker coordinates a group follows from how many partitions its topic has",
    ),
    ("Group", "member_id", "an id"),
    ("Group", "leader", "an id"),
    ("DescribeQuorum", "leader_id", "the outcome of an election"),
    ("DescribeQuorum", "log_end_offset", "how much was written before"),
    ("DescribeQuorum", "high_watermark", "how much was written before"),
    ("DescribeQuorum", "last_fetch_timestamp", "a time"),
    ("DescribeQuorum", "last_caught_up_timestamp", "a time"),
    ("InitProducerId", "producer_id", "an id"),
    ("Fetch v11: what was aborted", "producer_id", "an id"),
    ("Fetch v11: what was aborted", "records", "the producer's id is in them, and a time"),
    ("Fetch v11: what was committed", "records", "the producer's id is in them"),
    ("Fetch v11: an open transaction", "records", "the producer's id is in them"),
    ("Fetch v11: an open transaction", "last_stable_offset", "who reads all does not look at it"),
    ("Produce v8: before the partition", "partition_responses", "the number is that of newer clients"),
    ("DescribeQuorum", "leader_epoch", "how many elections there were"),
    ("", "topic_id", "an id"),
    ("ConsumerGroupHeartbeat", "error_message", "the number says it"),
    ("ConsumerGroupHeartbeat v1: no group", "error_code", "an empty name is one that is not allowed"),
    ("DescribeLogDirs", "total_bytes", "how large a disk is"),
    ("DescribeLogDirs", "usable_bytes", "how large a disk is"),
];

/// List elements are matched by the first of these fields that they have, because some lists are unordered.
const KEYS: [&str; 12] = [
    "broker_id",
    "name",
    "topic",
    "topic_name",
    "group_id",
    "resource_name",
    "partition_index",
    "partition_id",
    "index",
    "replica_id",
    "node_id",
    "partition",
];

/// The differences, one line per field.
pub(crate) fn between(name: &str, expected: &impl Debug, response: &impl Debug) -> Vec<String> {
    let expected = fields(expected);
    let response = fields(response);
    let mut found = Vec::new();
    for path in expected.keys().chain(response.keys().filter(|path| !expected.contains_key(*path))) {
        let there = expected.get(path);
        let here = response.get(path);
        let place = format!(".{}", without_keys(path));
        // A field also covers all of its nested fields.
        let may = |(about, field, _): &Row| {
            name.contains(about)
                && (place.ends_with(&format!(".{field}")) || place.contains(&format!(".{field}.")))
        };
        if there != here && !MAY_DIFFER.iter().any(may) {
            let show = |value: Option<&String>| value.map_or("nothing", |value| value).to_owned();
            found.push(format!("{name}: {path}: Kafka says {}, here it is {}", show(there), show(here)));
        }
    }
    found
}

/// Removes the bracketed keys from a path such as `topics[orders].error_code`.
fn without_keys(path: &str) -> String {
    path.split(']').map(|part| part.split('[').next().unwrap_or_default()).collect()
}

/// A value parsed from `{:#?}` output.
enum Value {
    Plain(String),
    Struct(Vec<(String, Value)>),
    List(Vec<Value>),
}

/// Maps each path, such as `topics[orders].error_code`, to its value.
fn fields(value: &impl Debug) -> BTreeMap<String, String> {
    let text = format!("{value:#?}");
    let mut lines = text.lines().map(str::trim);
    let first = lines.next().expect("some text");
    let mut found = BTreeMap::new();
    read(first, &mut lines).collect("", &mut found);
    found
}

/// Parses the value that starts on this line.
fn read<'a>(line: &'a str, rest: &mut dyn Iterator<Item = &'a str>) -> Value {
    let mut inner = Vec::new();
    let kind = line.chars().last().filter(|last| !line.starts_with(['"', 'b']) && "{[(".contains(*last));
    if kind.is_none() {
        return Value::Plain(line.trim_end_matches(',').to_owned());
    }
    while let Some(line) = rest.next().filter(|line| !["}", "]", ")"].contains(&line.trim_end_matches(','))) {
        let (name, value) =
            if kind == Some('{') { line.split_once(": ").expect("a field") } else { ("", line) };
        inner.push((name.to_owned(), read(value, rest)));
    }
    match kind {
        Some('{') => Value::Struct(inner),
        Some('[') => Value::List(inner.into_iter().map(|(_, value)| value).collect()),
        // Unwrap wrappers such as `Some(…)` and `TopicName(…)`.
        _ => inner.pop().expect("the wrapper has a value").1,
    }
}

impl Value {
    fn collect(&self, path: &str, found: &mut BTreeMap<String, String>) {
        match self {
            Value::Plain(value) => drop(found.insert(path.to_owned(), value.clone())),
            Value::Struct(fields) => {
                for (name, value) in fields {
                    value.collect(
                        &if path.is_empty() { name.clone() } else { format!("{path}.{name}") },
                        found,
                    );
                }
            }
            Value::List(values) => {
                for (place, value) in values.iter().enumerate() {
                    let key = value.key().map_or_else(|| place.to_string(), str::to_owned);
                    value.collect(&format!("{path}[{key}]"), found);
                }
            }
        }
    }

    fn key(&self) -> Option<&str> {
        let Value::Struct(fields) = self else { return None };
        let known = |key: &&str| fields.iter().find(|(name, _)| name == key);
        match KEYS.iter().find_map(known) {
            Some((_, Value::Plain(value))) => Some(value.trim_matches('"')),
            _ => None,
        }
    }
}

#[test]
fn a_difference_is_reported_with_its_path() {
    #[derive(Debug)]
    #[expect(dead_code, reason = "only its text is looked at")]
    struct Inner {
        name: Option<&'static str>,
        error: i16,
    }
    #[derive(Debug)]
    #[expect(dead_code, reason = "only its text is looked at")]
    struct Outer {
        port: i32,
        list: Vec<Inner>,
        text: &'static str,
    }
    let make = |port, error| {
        let a = Inner { name: Some("a"), error: 0 };
        let b = Inner { name: Some("b"), error };
        Outer { port, list: if port == 1 { vec![a, b] } else { vec![b, a] }, text: "a {" }
    };
    assert_eq!(between("Metadata v1", &make(1, 3), &make(2, 3)), Vec::<String>::new());
    let found = between("Metadata v1", &make(1, 3), &make(2, 5));
    assert_eq!(found, ["Metadata v1: list[b].error: Kafka says 3, here it is 5"]);
}
