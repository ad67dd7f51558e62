//! The replayed answers, with the instructor's scores and assigned students.
//!
//! A decision is stored under a digest of its answer, because names can collide, and can change when more files are
//! added. A score is also stored under the student's name and the reply. That carries it to a later submission with the
//! same reply, and lets two students with identical answers have different scores.

mod migrate;

use super::Decisions;
use crate::storage;
use kraftscope_core::digest::Digest;
use kraftscope_grading::{Mark, Task, Verdict};
use kraftscope_messages::grading::Report;
use serde_json::{Value, json};
use std::hash::Hasher;

/// The key of the decision to leave free text out of the grades.
const OMITS_FREE_TEXT: &str = "omits-free-text";

#[derive(Debug)]
pub struct Marks {
    /// The task's text.
    pub(super) text: String,
    pub task: Task,
    pub all: Vec<Mark>,
    /// The text of each answer.
    pub(super) answers: Vec<String>,
    pub report: Option<Box<Report>>,
    decisions: Decisions,
}

impl Marks {
    pub(super) fn new(text: String, all: Vec<Mark>, answers: Vec<String>) -> Marks {
        let task = Task::read(&text).unwrap_or_default();
        let mut marks = Marks { text, task, all, answers, report: None, decisions: Decisions::default() };
        marks.load_decisions();
        marks
    }

    pub fn solved(&self) -> usize {
        self.all.iter().filter(|mark| mark.verdict == Verdict::Solved).count()
    }

    pub(super) fn load_decisions(&mut self) {
        self.decisions = storage::read(&self.storage_key());
        for answer in 0..self.all.len() {
            for question in 0..self.all[answer].replies.len() {
                if !self.all[answer].replies[question].text.is_empty() {
                    self.load_score(answer, question);
                }
            }
        }
    }

    fn load_score(&mut self, answer: usize, question: usize) {
        let keys = self.score_keys(answer, question);
        let stored = keys.iter().find(|key| self.decisions.has(key));
        let percent = stored.and_then(|key| self.decisions.get::<u8>(key)).filter(|percent| *percent <= 100);
        self.all[answer].replies[question].percent = percent;
        // An inherited score becomes the answer's own, so that scoring a copy does not change it.
        for key in &keys {
            if percent.is_some() && !self.decisions.has(key) {
                self.decisions = Decisions::decide(&self.storage_key(), key, percent.into());
            }
        }
    }

    /// A score that is withdrawn is stored as `false`, which keeps the reply from inheriting another.
    pub(super) fn score(&mut self, answer: usize, question: usize, percent: Option<u8>) {
        if self.all.get(answer).is_some_and(|mark| question < mark.replies.len()) {
            for key in self.score_keys(answer, question) {
                Decisions::decide(&self.storage_key(), &key, percent.map_or(false.into(), Value::from));
            }
            self.load_decisions();
        }
    }

    pub fn omits_free_text(&self) -> bool {
        self.decisions.get(OMITS_FREE_TEXT) == Some(true)
    }

    pub(super) fn toggle_free_text(&mut self) {
        Decisions::decide(&self.storage_key(), OMITS_FREE_TEXT, (!self.omits_free_text()).into());
        self.load_decisions();
    }

    /// The students that the instructor has assigned this answer to.
    pub fn assigned(&self, answer: usize) -> Vec<String> {
        self.decisions
            .get(&self.assignment_key(answer))
            .unwrap_or_else(|| migrate::assigned_by_name(self, answer))
    }

    pub(super) fn assign(&mut self, answer: usize, mut names: Vec<String>) {
        if answer < self.all.len() {
            names.retain(|name| !name.is_empty());
            Decisions::decide(&self.storage_key(), &self.assignment_key(answer), names.into());
            self.load_decisions();
        }
    }

    fn storage_key(&self) -> String {
        format!("grades.{}", self.task.id())
    }

    /// The keys by name and answer, by name and reply, and by answer alone. The first that is stored counts.
    fn score_keys(&self, answer: usize, question: usize) -> [String; 3] {
        let mark = &self.all[answer];
        let who = if mark.who.is_empty() { &mark.from } else { &mark.who };
        let digest = self.digest(answer);
        [
            json!([who, digest, question]),
            json!([who, question, mark.replies[question].text]),
            json!([digest, question]),
        ]
        .map(|key| key.to_string())
    }

    fn assignment_key(&self, answer: usize) -> String {
        json!([self.all[answer].who, self.all[answer].from, self.digest(answer)]).to_string()
    }

    fn digest(&self, answer: usize) -> String {
        let mut digest = Digest::default();
        digest.write(self.answers[answer].as_bytes());
        format!("{:016x}", digest.finish())
    }
}
