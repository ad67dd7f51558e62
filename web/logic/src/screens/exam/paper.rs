//! The questions of an exam. They depend only on its settings.

use super::reprint::Reprint;
use kraftscope_core::digest::Digest;
use kraftscope_tutorials::drill::{Blueprint, Question, Rule};
use std::hash::Hasher;

/// The checked contents of the form.
#[derive(Debug, PartialEq)]
pub struct Settings {
    /// At least one.
    pub rules: Vec<Rule>,
    pub level: u8,
    /// The number of questions in each version.
    pub questions: usize,
    pub(super) versions: usize,
    pub seed: u32,
    /// Whether the seed is that of an exam without a check code.
    pub is_reprint: bool,
}

/// Why an exam cannot be completed.
#[derive(Debug)]
pub(super) enum PaperError {
    TooFewQuestions,
    Simulation(String),
}

#[derive(Debug)]
enum Source {
    Blueprint(Blueprint),
    Reprint(Reprint),
}

#[derive(Debug)]
pub struct Paper {
    pub settings: Settings,
    /// The questions so far, version after version.
    pub questions: Vec<Question>,
    source: Source,
}

impl Paper {
    pub(super) fn new(settings: Settings) -> Result<Paper, String> {
        let source = if settings.is_reprint {
            Source::Reprint(Reprint::new(&settings))
        } else {
            Source::Blueprint(Blueprint::new(
                &settings.rules,
                settings.level,
                settings.questions,
                settings.seed.into(),
            )?)
        };
        Ok(Paper { settings, questions: Vec::new(), source })
    }

    /// The number of questions in all versions.
    pub const fn total(&self) -> usize {
        self.settings.questions * self.settings.versions
    }

    pub fn is_complete(&self) -> bool {
        self.questions.len() == self.total()
    }

    /// Adds one question.
    pub(super) fn advance(&mut self) -> Result<(), PaperError> {
        let question = match &mut self.source {
            Source::Blueprint(blueprint) => {
                blueprint.question_after(&self.questions).ok_or(PaperError::TooFewQuestions)
            }
            Source::Reprint(reprint) => reprint.question_after(&self.questions, &self.settings),
        };
        self.questions.push(question?);
        Ok(())
    }
}

/// Identifies a version's questions, so that a key from other settings or another release is noticed.
pub fn check_code(questions: &[Question]) -> String {
    let mut digest = Digest::default();
    for question in questions {
        digest.write(question.situation.to_string().as_bytes());
    }
    format!("{:06X}", digest.finish() & 0xFF_FFFF)
}
