//! Finds Kafka settings that a deployment contains but that reach no server or topic: in an unused anchor, ConfigMap or
//! `.env` line, in a script, at the wrong indentation, or under a key that is repeated.
//!
//! It searches the raw text, so it does not depend on the places where the readers look.

use super::container::variable_key;
use super::limits::Budget;
use super::settings::{self, key_use};
use crate::known::{ClusterDescription, is_name_char};
use crate::remark;
use std::collections::{BTreeMap, BTreeSet};

const QUOTES: [char; 3] = ['"', '\'', '\\'];

/// Settings as they are written and as they were used. A value is empty unless it is a plain word or number.
#[derive(Debug, Default)]
pub(super) struct Ledger {
    /// Values by key or variable name.
    written: BTreeMap<String, BTreeSet<String>>,
    /// Values by key.
    used: BTreeMap<String, BTreeSet<String>>,
}

impl Ledger {
    /// Records each `key=value`, `key: value` and `name: VARIABLE` outside comments.
    pub(super) fn scan(&mut self, text: &str, budget: &Budget) {
        let lines = text.lines().filter(|line| !line.trim_start().starts_with(['#', '!']));
        let text = Vec::from_iter(lines.map(|line| line.split(" #").next().unwrap_or(line))).join("\n");
        let mut start = 0;
        for piece in text.split_inclusive(|c| !is_name_char(c)) {
            let name = piece.trim_end_matches(|c| !is_name_char(c));
            let before = &text[..start];
            let after = &text[start + name.len()..];
            start += piece.len();
            let is_key = name.contains('.') || name.starts_with("KAFKA_");
            if !is_key || before.ends_with("${") || before.ends_with(['$', '/', '@']) {
                continue;
            }
            let Some(value) = assigned(before, after) else { continue };
            if !self.written.contains_key(name) && !budget.spend_on_settings(1) {
                return;
            }
            self.written.entry(name.to_owned()).or_default().insert(word(value));
        }
    }

    /// Records a setting of a server or topic, which is simulated or reported later.
    pub(super) fn mark_used(&mut self, key: &str, value: &str) {
        self.used.entry(key.to_owned()).or_default().insert(word(value));
    }

    /// Reports the settings that were neither used nor reported as variables.
    pub(super) fn report(&self, known: &mut ClusterDescription) {
        let variables = known.remarks.iter().filter(|remark| remark.key == "variables");
        let reported: BTreeSet<&String> = variables.map(|remark| &remark.args[0].1).collect();
        let mut unused = Vec::new();
        for (name, values) in self.written.iter().filter(|(name, _)| !reported.contains(name)) {
            let variable = name.strip_prefix("KAFKA_CFG_").or(name.strip_prefix("KAFKA_"));
            let key = variable.map_or(name.clone(), variable_key);
            if key_use(&key).is_none() {
                continue;
            }
            let used = self.used.get(&key);
            // Only simulated values are shown, since any other may be a secret.
            let is_simulated = settings::matters(&key);
            for value in values {
                if is_simulated && !value.is_empty() {
                    if !used.is_some_and(|used| used.contains(value)) {
                        unused.push(format!("{name}={value}"));
                    }
                } else if used.is_none() {
                    unused.push(name.clone());
                }
            }
        }
        known.remarks.extend(unused.iter().map(remark::unused_settings));
    }
}

/// The text from the value onward, if the name between `before` and `after` is assigned one.
fn assigned<'a>(before: &str, after: &'a str) -> Option<&'a str> {
    let after = after.trim_start_matches(QUOTES).trim_start_matches(' ');
    let label = before.trim_end_matches(QUOTES).trim_end_matches(' ');
    if label.ends_with("name:") || label.ends_with("\"name\":") {
        return Some(after.trim_start_matches([',', ' ', '\n']).strip_prefix("value:").unwrap_or_default());
    }
    after.strip_prefix(['=', ':'])
}

/// The word or number that a value starts with, in lowercase; empty if parsing or interpolation may change it.
fn word(value: &str) -> String {
    let value = value.trim_start_matches(' ').trim_start_matches(QUOTES);
    let rest = value.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '-');
    let is_whole = rest.chars().next().is_none_or(|c| c.is_whitespace() || "\"'\\,;]}".contains(c));
    if is_whole { value[..value.len() - rest.len()].to_ascii_lowercase() } else { String::new() }
}
