//! The points for an item of homework. The student's list, a course system and the grader all get them from here.

use crate::DRILL_QUESTIONS;
use kraftscope_tutorials::Lesson;
use serde::{Deserialize, Serialize};

/// The points for a challenge, a lab or an incident in homework. A lesson has a point for each question and goal, which
/// comes to about as many.
pub(crate) const ITEM_POINTS: u32 = 5;

/// What earns points in an item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Rubric {
    /// Solving it earns `ITEM_POINTS`.
    Whole,
    /// Each correct first choice and each goal of a lesson earns a point. Cards and options count from 0.
    Cards {
        /// Each card with a question, and its correct option.
        questions: Vec<(usize, usize)>,
        /// The cards with a goal.
        goals: Vec<usize>,
    },
}

/// The result of an item.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Score {
    /// The points earned.
    pub points: u32,
    /// The points available.
    pub max: u32,
    /// Whether nothing is left to do. A question that was answered wrongly is done.
    pub is_done: bool,
}

impl Score {
    /// Scores a drill, given whether each answer so far is right.
    pub fn of_drill(results: impl Iterator<Item = bool>) -> Score {
        let mut score = Score { max: DRILL_QUESTIONS, ..Score::default() };
        for (number, is_right) in (1..=DRILL_QUESTIONS).zip(results) {
            score.points += u32::from(is_right);
            score.is_done = number == DRILL_QUESTIONS;
        }
        score
    }
}

impl Rubric {
    /// The rubric of a lesson.
    pub fn of_lesson(lesson: &Lesson) -> Rubric {
        let goals = (0..lesson.cards.len()).filter(|card| lesson.cards[*card].goal.is_some()).collect();
        Rubric::Cards { questions: lesson.correct_options(), goals }
    }

    /// Scores the option chosen and the goal reached on each card of a lesson, or else whether the item is solved.
    pub fn score(
        &self,
        chosen: impl Fn(usize) -> Option<usize>,
        is_reached: impl Fn(usize) -> bool,
        is_solved: bool,
    ) -> Score {
        let Rubric::Cards { questions, goals } = self else {
            return Score {
                points: if is_solved { ITEM_POINTS } else { 0 },
                max: ITEM_POINTS,
                is_done: is_solved,
            };
        };
        let right = questions.iter().filter(|(card, right)| chosen(*card) == Some(*right)).count();
        let reached = goals.iter().filter(|card| is_reached(**card)).count();
        let is_done = reached == goals.len() && questions.iter().all(|(card, _)| chosen(*card).is_some());
        Score { points: (right + reached) as u32, max: (questions.len() + goals.len()) as u32, is_done }
    }
}
