//! Stores each lab's rule, attempts and progress. Parts that are damaged, or in an unknown format, are ignored.

use crate::platform::storage;
use crate::screens::json;
use serde_json::Value;

const FORMAT: u64 = 1;
/// Older attempts are dropped.
const MAX_ATTEMPTS: usize = 50;

/// A student's work on one lab.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notebook {
    /// The editor's text.
    pub rule: Option<String>,
    /// Each rule and whether it passed, oldest first. `None` means that it was replaced unchecked.
    pub attempts: Vec<(String, Option<bool>)>,
    /// The number of revealed hints.
    pub hints: usize,
    /// Whether any rule has passed.
    pub passed: bool,
}

impl Notebook {
    /// The stored notebook of the named lab.
    pub fn load(lab: &str) -> Notebook {
        let entry = storage::load_entry(&format!("lab.{lab}"), FORMAT);
        let attempt = |it: &Value| Some((it["rule"].as_str()?.to_owned(), it["passed"].as_bool()));
        Notebook {
            rule: entry["rule"].as_str().map(str::to_owned),
            attempts: json::items(&entry["attempts"]).iter().filter_map(attempt).collect(),
            hints: json::index(&entry["hints"]).unwrap_or(0),
            passed: entry["passed"] == true,
        }
    }

    /// Replaces the stored notebook.
    pub fn save(&self, lab: &str) {
        let attempt =
            |(rule, passed): &(String, Option<bool>)| serde_json::json!({ "rule": rule, "passed": passed });
        let fields = vec![
            ("rule", self.rule.clone().into()),
            ("attempts", self.attempts.iter().map(attempt).collect()),
            ("hints", self.hints.into()),
            ("passed", self.passed.into()),
        ];
        storage::update_entry(&format!("lab.{lab}"), FORMAT, fields);
    }

    /// Adds an attempt, which replaces an earlier one with the same rule.
    pub(super) fn record(&mut self, rule: &str, passed: Option<bool>) {
        self.attempts.retain(|(other, _)| other != rule);
        self.attempts.push((rule.to_owned(), passed));
        self.attempts.drain(..self.attempts.len().saturating_sub(MAX_ATTEMPTS));
        self.passed |= passed == Some(true);
    }

    /// Replaces the rule. The old one is kept as an attempt, so no work is lost.
    pub(super) fn replace_rule(&mut self, rule: &str) {
        let old = self.rule.replace(rule.to_owned()).filter(|old| !old.trim().is_empty() && old != rule);
        if let Some(old) = old.filter(|old| self.attempts.iter().all(|(known, _)| known != old)) {
            self.record(&old, None);
        }
    }
}
