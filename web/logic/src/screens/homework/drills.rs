//! Connects the homework's drills to the drill screen.

use super::Homework;
use crate::browser;
use crate::model::Model;
use crate::model::coursework::homework::{DrillAnswer, Work};
use crate::screens::Context;
use crate::screens::drill::{Assignment, FirstAnswer};
use kraftscope_grading::{DRILL_QUESTIONS, DRILL_SEEDS, seed_without_repeats};
use kraftscope_tutorials::Item;

impl Homework {
    /// Stores the student's seed when a drill first opens, so that a reload brings no other questions.
    pub(super) fn draw_seed(&mut self, cx: &mut Context<'_>) {
        let Some(item) = cx.model.homework_item().cloned() else { return };
        if let Some(drill) = item.drill()
            && self.seed(&item).is_none()
        {
            let seed = Some(seed_without_repeats(drill, browser::random(DRILL_SEEDS)));
            self.change(cx, move |state| state.record(&item, Work { seed, ..Work::default() }));
        }
    }

    fn seed(&self, item: &Item) -> Option<u64> {
        self.attempt.state.work_on(item)?.seed
    }

    /// The student's round, if the open drill is an item of the homework.
    pub(in crate::screens) fn assignment(&self, model: &Model) -> Option<Assignment> {
        let item = model.homework_item()?;
        let work = self.attempt.state.work_on(item)?;
        Some(Assignment {
            drill: item.drill()?,
            seed: work.seed?,
            count: DRILL_QUESTIONS,
            answers: work.decided.iter().map(|answer| (answer.choice, answer.is_right)).collect(),
        })
    }

    pub(in crate::screens) fn record_answer(&mut self, first: &FirstAnswer, cx: &mut Context<'_>) {
        let Some(item) = cx.model.homework_item().cloned() else { return };
        let Some(seed) = self.seed(&item) else { return };
        let index = first.index;
        let answer = DrillAnswer {
            choice: first.choice,
            is_right: first.choice == first.question.key,
            situation: first.question.situation.to_string(),
        };
        self.change(cx, move |state| state.decide(&item, seed, index, answer.clone()));
    }
}
