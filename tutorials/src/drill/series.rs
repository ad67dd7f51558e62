//! The questions of a seed, in rounds of ten in which no two show the same logs.

use super::case::Overlap;
use super::run::Spec;
use super::{Drill, LEVELS, Question, deck, first_edition};
use kraftscope_core::rng::Rng;

const ROUND: u32 = 10;

/// Homework stores only a seed, so the seed identifies the edition: all first-edition seeds are below this one.
/// An exam without a check code also has the first edition.
pub const MIN_HOMEWORK_SEED: u64 = 2_000_000_000;

/// Generates the questions of one seed. A question depends on the earlier ones of its round, which are kept here.
#[derive(Debug, PartialEq)]
pub struct Series {
    seed: u64,
    is_first_edition: bool,
    /// The questions of the current round, each with its drill and index.
    asked: Vec<((Drill, u32), Question)>,
}

impl Series {
    /// The current edition.
    pub const fn new(seed: u64) -> Series {
        Series { seed, is_first_edition: false, asked: Vec::new() }
    }

    /// The questions that this seed gave before rounds were balanced.
    pub const fn first_edition(seed: u64) -> Series {
        Series { seed, is_first_edition: true, asked: Vec::new() }
    }

    /// The edition with which a student began their homework.
    pub const fn of_homework(seed: u64) -> Series {
        Series { seed, is_first_edition: seed < MIN_HOMEWORK_SEED, asked: Vec::new() }
    }

    /// The question with this index. If a round mixes drills, the result depends on the order of the calls.
    ///
    /// # Errors
    /// If the level does not exist, or no run leads to the case.
    pub fn question(&mut self, drill: Drill, index: u32) -> Result<Question, String> {
        check_level(drill.level)?;
        self.asked.retain(|((_, earlier), _)| earlier / ROUND == index / ROUND);
        let first = if self.is_first_edition { index } else { index - index % ROUND };
        for index in first..=index {
            if self.known(drill, index).is_none()
                && let Some(question) = self.generate(drill, index)
            {
                self.asked.push(((drill, index), question));
            }
        }
        let seed = self.seed;
        self.known(drill, index)
            .cloned()
            .ok_or_else(|| format!("drill {drill} has no question {index} for seed {seed}; use another seed"))
    }

    fn known(&self, drill: Drill, index: u32) -> Option<&Question> {
        self.asked.iter().find(|(id, _)| *id == (drill, index)).map(|(_, question)| question)
    }

    fn generate(&self, drill: Drill, index: u32) -> Option<Question> {
        let series =
            Rng::stream(self.seed, drill.rule as u64 * u64::from(LEVELS) + u64::from(drill.level)).next();
        let rng = Rng::stream(series, index.into());
        let spec = Spec { is_first_edition: self.is_first_edition, ..drill.into() };
        if self.is_first_edition {
            return first_edition::case(drill, series, index).question(spec, rng, &|_| Overlap::None);
        }
        let earlier = || self.asked.iter().map(|(_, question)| question);
        deck::case(drill, series, index).question(spec, rng, &|situation| Overlap::of(situation, earlier()))
    }
}

pub(super) fn check_level(level: u8) -> Result<(), String> {
    match level {
        1..=LEVELS => Ok(()),
        _ => Err(format!("there is no level {level}; choose one from 1 to {LEVELS}")),
    }
}
