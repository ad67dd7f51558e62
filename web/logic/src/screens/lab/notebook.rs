//! Stores each lab's rule, attempts and progress. Damaged parts are ignored.

use super::panel::Panel;
use crate::screens::json;
use crate::screens::view_state::View;
use crate::storage;
use crate::storage::{ReadError, Work};
use serde::{Deserialize, Serialize};

const FORMAT: u64 = 1;
/// Beyond this, the oldest attempt that has not passed is dropped. The list says so once it is full.
pub const MAX_ATTEMPTS: usize = 50;

/// A student's work on one lab.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Notebook {
    /// The editor's text.
    #[serde(deserialize_with = "json::lenient")]
    pub rule: Option<String>,
    /// Oldest first.
    #[serde(deserialize_with = "json::lenient_list")]
    pub attempts: Vec<Attempt>,
    /// The number of revealed hints.
    #[serde(deserialize_with = "json::lenient")]
    pub hints: usize,
    /// Whether any rule has passed.
    #[serde(deserialize_with = "json::lenient")]
    pub passed: bool,
}

/// A rule that has been in the editor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    pub rule: String,
    /// `None` if it was replaced unchecked.
    pub passed: Option<bool>,
}

impl Work for Notebook {
    fn read(text: &str) -> Result<Notebook, ReadError> {
        json::read(text, FORMAT)
    }

    fn write(&self) -> String {
        json::write(self, FORMAT)
    }

    /// The editor gets the rule of the notebook that is further on, and the other rule becomes an attempt.
    fn merge(&mut self, mut copy: Notebook) {
        let is_behind = self.rule.is_none() || self.standing() < copy.standing();
        copy.attempts.retain(|attempt| !self.has_attempt(&attempt.rule));
        self.attempts.splice(..0, copy.attempts);
        self.hints = self.hints.max(copy.hints);
        self.passed |= copy.passed;
        match copy.rule {
            Some(rule) if is_behind => self.replace_rule(&rule),
            Some(rule) => self.keep_draft(&rule),
            None => {}
        }
        self.trim();
    }

    fn lacks(&self, other: &Notebook) -> bool {
        other.attempts.iter().any(|attempt| !self.has_attempt(&attempt.rule))
    }
}

impl Notebook {
    /// The stored notebook of the named lab.
    pub fn load(lab: &str) -> Notebook {
        storage::read(&format!("lab.{lab}"))
    }

    /// Changes the stored notebook, and returns it.
    pub(super) fn change(lab: &str, change: impl Fn(&mut Notebook) + 'static) -> Notebook {
        storage::update(&format!("lab.{lab}"), change)
    }

    /// Discards the work on the named lab.
    pub(crate) fn erase(lab: &str) {
        storage::discard(&format!("lab.{lab}"), Notebook::default());
        storage::forget(&Panel::key_of(lab));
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
        self.attempts.retain(|attempt| attempt.rule != rule);
        self.attempts.push(Attempt { rule: rule.to_owned(), passed });
        self.passed |= passed == Some(true);
        self.trim();
    }

    /// Replaces the rule. The old one is kept as an attempt, so no work is lost.
    pub(super) fn replace_rule(&mut self, rule: &str) {
        if let Some(old) = self.rule.replace(rule.to_owned()) {
            self.keep_draft(&old);
        }
    }

    /// Lists the rule as an attempt, where it can be found while the editor shows another.
    pub(super) fn list_rule(&mut self) {
        if let Some(rule) = self.rule.take() {
            self.keep_draft(&rule);
            self.rule = Some(rule);
        }
    }

    pub(super) fn has_attempt(&self, rule: &str) -> bool {
        self.attempts.iter().any(|attempt| attempt.rule == rule)
    }

    fn keep_draft(&mut self, rule: &str) {
        if !rule.trim().is_empty() && self.rule.as_deref() != Some(rule) && !self.has_attempt(rule) {
            self.record(rule, None);
        }
    }

    /// Higher is further on.
    fn standing(&self) -> (bool, usize) {
        (self.passed, self.attempts.iter().filter(|attempt| attempt.passed.is_some()).count())
    }

    fn trim(&mut self) {
        while self.attempts.len() > MAX_ATTEMPTS {
            let earlier = &self.attempts[..self.attempts.len() - 1];
            let oldest = earlier.iter().position(|attempt| attempt.passed != Some(true));
            self.attempts.remove(oldest.unwrap_or(0));
        }
    }
}
