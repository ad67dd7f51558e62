//! A stage with the marks that a lesson's card adds to its scene.

use crate::Stage;
use crate::guess::{Guess, MarkStyle};
use kraftscope_tutorials::RecordLabel;
use std::ops::Deref;

/// A [`Stage`] with the marks of a lesson's card. All drawing is done by this type, and [`Stage`] delegates to it.
#[derive(Clone, Copy, Debug)]
pub struct AnnotatedStage<'a> {
    pub(crate) plain: Stage<'a>,
    /// The number that is shown on each record.
    pub(crate) record_label: Option<RecordLabel>,
    /// The options of the card's question that are marked.
    pub(crate) guesses: &'a [Guess],
    pub(crate) mark_style: MarkStyle,
}

impl<'a> AnnotatedStage<'a> {
    /// This stage without marks.
    pub fn of(plain: &Stage<'a>) -> AnnotatedStage<'a> {
        AnnotatedStage { plain: *plain, record_label: None, guesses: &[], mark_style: MarkStyle::Options }
    }

    /// Shows this number on each record.
    pub fn with_record_label(self, record_label: Option<RecordLabel>) -> AnnotatedStage<'a> {
        AnnotatedStage { record_label, ..self }
    }

    /// Marks these options of a question.
    pub fn with_guesses(self, guesses: &'a [Guess]) -> AnnotatedStage<'a> {
        AnnotatedStage { guesses, ..self }
    }

    /// Draws those marks in this style.
    pub fn with_mark_style(self, mark_style: MarkStyle) -> AnnotatedStage<'a> {
        AnnotatedStage { mark_style, ..self }
    }
}

impl<'a> Deref for AnnotatedStage<'a> {
    type Target = Stage<'a>;

    fn deref(&self) -> &Stage<'a> {
        &self.plain
    }
}
