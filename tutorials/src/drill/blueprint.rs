//! The cases of an exam. Every version asks the same cases, with its own numbers and in its own order.

use super::case::{Case, Overlap};
use super::run::shuffle;
use super::series::check_level;
use super::{Drill, Question, Rule, deck};
use kraftscope_core::rng::Rng;
use std::cmp::Reverse;

/// What each version of an exam asks.
#[derive(Debug)]
pub struct Blueprint {
    seed: u64,
    /// One for each question of a version; never empty.
    slots: Vec<(Drill, Case)>,
}

impl Blueprint {
    /// Divides `length` questions evenly among the rules.
    ///
    /// # Errors
    /// If the level does not exist, or there is nothing to ask.
    pub fn new(rules: &[Rule], level: u8, length: usize, seed: u64) -> Result<Blueprint, String> {
        check_level(level)?;
        let mut rng = Rng::new(seed);
        let mut slots = Vec::new();
        for (turn, &rule) in rules.iter().enumerate() {
            let drill = Drill { rule, level };
            let count = length.saturating_sub(turn).div_ceil(rules.len());
            slots.extend(cases(drill, count, &mut rng).into_iter().map(|case| (drill, case)));
        }
        if slots.is_empty() {
            return Err("an exam needs at least one rule and one question".to_owned());
        }
        Ok(Blueprint { seed: rng.next(), slots })
    }

    /// The question that follows `earlier`, which lists version after version. `None` if its case has run out of
    /// questions that the version does not have yet.
    pub fn question_after(&self, earlier: &[Question]) -> Option<Question> {
        let position = earlier.len() % self.slots.len();
        let (other_versions, own) = earlier.split_at(earlier.len() - position);
        let mut order: Vec<usize> = (0..self.slots.len()).collect();
        shuffle(&mut Rng::stream(!self.seed, other_versions.len() as u64), &mut order);
        let (drill, case) = self.slots[order[position]];
        let rng = Rng::stream(self.seed, earlier.len() as u64);
        let question =
            case.question(drill.into(), rng, &|situation| match Overlap::of(situation, own.iter()) {
                Overlap::None if other_versions.iter().any(|it| it.situation == *situation) => {
                    Overlap::OtherVersion
                }
                overlap => overlap,
            })?;
        own.iter().all(|it| it.situation != question.situation).then_some(question)
    }
}

/// No case returns before all have been asked. The kinds of answer take turns, and the most advanced cases come first.
fn cases(drill: Drill, count: usize, rng: &mut Rng) -> Vec<Case> {
    let mut chosen: Vec<&deck::Row> = Vec::new();
    let mut unused = Vec::new();
    for _ in 0..count {
        if unused.is_empty() {
            unused = deck::rows(drill);
            shuffle(rng, &mut unused);
        }
        let rank = |row: &deck::Row| {
            (chosen.iter().filter(|it| it.outcome == row.outcome).count(), Reverse(row.depth()))
        };
        let best = (0..unused.len()).min_by_key(|index| rank(unused[*index])).expect("a drill has cases");
        chosen.push(unused.remove(best));
    }
    chosen.iter().map(|row| row.case).collect()
}
