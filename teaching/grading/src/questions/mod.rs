//! Exports a lesson's questions as a standalone quiz, for printing or for a learning management system.
//!
//! Sources: Moodle imports GIFT (`question/format/gift`), and Canvas imports a zip file with QTI 1.2. Left out: the
//! picture that a question refers to; the preceding text provides the necessary context.

mod gift;
mod markdown;
mod qti;

use kraftscope_tutorials::{Block, CardText, Lesson, Predict};

/// The questions of a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quiz {
    /// The title of the lesson.
    pub title: String,
    /// The questions, in lesson order.
    pub questions: Vec<Question>,
}

/// A question with its introductory text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// The card's text before the question.
    pub before: Vec<Block>,
    /// The question and its answers.
    pub asked: Predict,
}

/// The export formats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// For printing: the questions, then the answers.
    Markdown,
    /// For Moodle.
    Gift,
    /// A zip file for Canvas and other systems.
    Qti,
}

impl Format {
    /// All formats.
    pub const ALL: [Format; 3] = [Format::Markdown, Format::Gift, Format::Qti];

    /// `markdown`, `gift`, `qti`.
    pub const fn name(self) -> &'static str {
        match self {
            Format::Markdown => "markdown",
            Format::Gift => "gift",
            Format::Qti => "qti",
        }
    }

    /// Looks up a format by name.
    pub fn named(name: &str) -> Option<Format> {
        Format::ALL.into_iter().find(|format| format.name() == name)
    }

    /// Writes these quizzes as one file.
    pub fn write(self, quizzes: &[Quiz]) -> Vec<u8> {
        let join = |write: fn(&Quiz) -> String| quizzes.iter().map(write).collect::<Vec<_>>().join("\n");
        match self {
            Format::Markdown => join(markdown::write).into_bytes(),
            Format::Gift => join(gift::write).into_bytes(),
            Format::Qti => qti::write(quizzes),
        }
    }
}

impl Quiz {
    /// The lesson's questions, with placeholders filled in from the run. The error identifies the card that failed to
    /// run.
    pub fn of(lesson: &Lesson) -> Result<Quiz, String> {
        let question = |card: CardText| Some(Question { before: card.before, asked: card.asked? });
        let questions = lesson.card_texts()?.into_iter().filter_map(question).collect();
        Ok(Quiz { title: lesson.title.clone(), questions })
    }
}

#[cfg(test)]
mod tests;
