//! The questions of an exam. They depend only on its settings.

use kraftscope_tutorials::drill::{Drill, Question, Rule};

/// The number of repeats in a row after which a question may also appear in another version.
const MAX_REPEATS_ACROSS_VERSIONS: u32 = 5;
/// The number of repeats in a row after which a rule has run out of questions.
const MAX_REPEATS: u32 = 100;

/// The checked contents of the form.
#[derive(Debug, PartialEq)]
pub(super) struct Settings {
    /// At least one. They take turns, so every version has the same number of questions on a rule.
    pub(super) rules: Vec<Rule>,
    pub(super) level: u8,
    /// The number of questions in each version.
    pub(super) questions: usize,
    pub(super) versions: usize,
    pub(super) seed: u32,
}

/// Why an exam cannot be completed.
#[derive(Debug)]
pub(super) enum PaperError {
    TooFewQuestions,
    Simulation(String),
}

#[derive(Debug, PartialEq)]
pub(super) struct Paper {
    pub(super) settings: Settings,
    /// The questions so far, version after version.
    pub(super) questions: Vec<Question>,
    /// The index of each rule's next question in the seed's series.
    next: Vec<u32>,
    /// The number of questions skipped since the last one was added.
    repeats: u32,
}

impl Paper {
    pub(super) fn new(settings: Settings) -> Paper {
        Paper { next: vec![0; settings.rules.len()], settings, questions: Vec::new(), repeats: 0 }
    }

    /// The number of questions in all versions.
    pub(super) const fn total(&self) -> usize {
        self.settings.questions * self.settings.versions
    }

    pub(super) fn is_complete(&self) -> bool {
        self.questions.len() == self.total()
    }

    /// Generates one question, and adds it unless it is a repeat.
    pub(super) fn advance(&mut self) -> Result<(), PaperError> {
        let position = self.questions.len() % self.settings.questions;
        let turn = position % self.settings.rules.len();
        let drill = Drill { rule: self.settings.rules[turn], level: self.settings.level };
        let question = Question::generate(drill, self.settings.seed.into(), self.next[turn])
            .map_err(PaperError::Simulation)?;
        self.next[turn] += 1;
        let first =
            if self.repeats < MAX_REPEATS_ACROSS_VERSIONS { 0 } else { self.questions.len() - position };
        if self.questions[first..].iter().any(|earlier| earlier.situation == question.situation) {
            self.repeats += 1;
        } else {
            self.repeats = 0;
            self.questions.push(question);
        }
        if self.repeats < MAX_REPEATS { Ok(()) } else { Err(PaperError::TooFewQuestions) }
    }
}
