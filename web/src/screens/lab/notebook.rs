//! Stores each lab's rule, attempts and progress. Damaged parts are ignored.

use crate::platform::storage::{self, ReadError, Work};
use crate::screens::json;
use serde_json::Value;

const FORMAT: u64 = 1;
/// Older attempts are dropped.
const MAX_ATTEMPTS: usize = 50;

/// A student's work on one lab.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Notebook {
    /// The editor's text.
    pub rule: Option<String>,
    /// Each rule and whether it passed, oldest first. `None` means that it was replaced unchecked.
    pub attempts: Vec<(String, Option<bool>)>,
    /// The number of revealed hints.
    pub hints: usize,
    /// Whether any rule has passed.
    pub passed: bool,
}

impl Work for Notebook {
    fn read(text: &str) -> Result<Notebook, ReadError> {
        let entry = storage::json_entry(text, FORMAT)?;
        let attempt = |it: &Value| Some((it["rule"].as_str()?.to_owned(), it["passed"].as_bool()));
        Ok(Notebook {
            rule: entry["rule"].as_str().map(str::to_owned),
            attempts: json::items(&entry["attempts"]).iter().filter_map(attempt).collect(),
            hints: json::index(&entry["hints"]).unwrap_or(0),
            passed: entry["passed"] == true,
        })
    }

    fn write(&self) -> String {
        let attempt =
            |(rule, passed): &(String, Option<bool>)| serde_json::json!({ "rule": rule, "passed": passed });
        let fields = vec![
            ("format", FORMAT.into()),
            ("rule", self.rule.clone().into()),
            ("attempts", self.attempts.iter().map(attempt).collect()),
            ("hints", self.hints.into()),
            ("passed", self.passed.into()),
        ];
        json::object(fields).to_string()
    }

    fn merge(&mut self, mut copy: Notebook) {
        copy.attempts.retain(|(rule, _)| self.attempts.iter().all(|(known, _)| known != rule));
        self.attempts.splice(..0, copy.attempts);
        self.attempts.drain(..self.attempts.len().saturating_sub(MAX_ATTEMPTS));
        self.hints = self.hints.max(copy.hints);
        self.passed |= copy.passed;
        if let Some(rule) = copy.rule {
            self.replace_rule(&rule);
        }
    }
}

impl Notebook {
    /// The stored notebook of the named lab.
    pub(crate) fn load(lab: &str) -> Notebook {
        storage::read(&format!("lab.{lab}"))
    }

    /// Changes the stored notebook, and returns it.
    pub(super) fn change(lab: &str, change: impl Fn(&mut Notebook) + 'static) -> Notebook {
        storage::update(&format!("lab.{lab}"), change)
    }

    /// Discards the work on the named lab.
    pub(crate) fn erase(lab: &str) {
        storage::discard(&format!("lab.{lab}"), Notebook::default());
    }

    /// Applies an edit of the rule `known`. A rule that another tab has written since is kept as an attempt.
    pub(super) fn edit(&mut self, known: &str, rule: &str) {
        if self.rule.as_deref() == Some(known) {
            self.rule = Some(rule.to_owned());
        } else {
            self.replace_rule(rule);
        }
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
