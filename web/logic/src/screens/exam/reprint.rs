//! The questions of an exam from before check codes, so that a teacher can still print its key.

use super::paper::{PaperError, Settings};
use kraftscope_tutorials::drill::{Drill, Question, Series};

/// The number of repeats in a row after which a question may also appear in another version.
const MAX_REPEATS_ACROSS_VERSIONS: u32 = 5;
/// The number of repeats in a row after which a rule has run out of questions.
const MAX_REPEATS: u32 = 100;

/// The rules take turns, and each continues its first-edition series through all versions.
#[derive(Debug)]
pub(super) struct Reprint {
    /// The index of each rule's next question in the seed's series.
    next: Vec<u32>,
}

impl Reprint {
    pub(super) fn new(settings: &Settings) -> Reprint {
        Reprint { next: vec![0; settings.rules.len()] }
    }

    pub(super) fn question_after(
        &mut self,
        earlier: &[Question],
        settings: &Settings,
    ) -> Result<Question, PaperError> {
        let position = earlier.len() % settings.questions;
        let turn = position % settings.rules.len();
        let drill = Drill { rule: settings.rules[turn], level: settings.level };
        let mut series = Series::first_edition(settings.seed.into());
        for repeats in 0..MAX_REPEATS {
            let question = series.question(drill, self.next[turn]).map_err(PaperError::Simulation)?;
            self.next[turn] += 1;
            let first = if repeats < MAX_REPEATS_ACROSS_VERSIONS { 0 } else { earlier.len() - position };
            if earlier[first..].iter().all(|other| other.situation != question.situation) {
                return Ok(question);
            }
        }
        Err(PaperError::TooFewQuestions)
    }
}
