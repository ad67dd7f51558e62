//! Migrates work on the numbered cards of kraftscope 0.1.0, which is graded on the lesson as it was then.
//!
//! If the student continues unfinished work, the current lesson counts, together with what they had already done on
//! cards that it has replaced.

use super::{LessonRubric, Part};
use kraftscope_tutorials::card_names::CardNames;

/// The label of each numbered question and task, and the correct option of a question.
pub(crate) fn numbered_parts(names: &CardNames<'_>) -> Vec<(String, Option<usize>)> {
    let mut parts = Vec::new();
    for (number, card) in (1_usize..).zip(names.numbered()) {
        parts.extend(card.correct_option.map(|right| (number.to_string(), Some(right))));
        parts.extend(card.has_goal.then(|| (number.to_string(), None)));
    }
    parts
}

impl LessonRubric {
    /// Takes over the work on the `numbered` parts. `has_only_numbers` says that there is no later work.
    pub(super) fn carry_over(&mut self, mut numbered: Vec<Part>, has_only_numbers: bool) {
        for old in numbered.iter_mut().filter(|old| old.is_attempted) {
            match self.current.iter_mut().find(|new| new.is_same(old)) {
                // The first choice counts, but the latest run.
                Some(new) if new.is_goal() && new.is_attempted => *old = new.clone(),
                Some(new) => *new = old.clone(),
                None => self.replaced.push(old.clone()),
            }
        }
        let is_finished = |parts: &[Part]| parts.iter().all(|part| part.is_attempted);
        let is_final = is_finished(&numbered) || (has_only_numbers && !is_finished(&self.current));
        if is_final && numbered.iter().any(|old| old.is_attempted) {
            self.original = numbered;
        }
    }

    /// Grades a lesson without any work on its numbered cards, if it had any.
    pub(crate) fn use_numbered(&mut self, names: &CardNames<'_>) {
        let part = |(label, correct_option)| Part::new(label, correct_option, names, &[], &[]);
        self.original = numbered_parts(names).into_iter().map(part).collect();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Rubric;

    /// The lesson has gained a card, moved its task, and replaced the question `b`.
    #[test]
    fn work_on_numbered_cards_keeps_its_points_in_a_rewritten_lesson() {
        let names = CardNames::in_text("# T\n## N {#new}\n## T {#task}\n## A {#a}\n## C {#c #b}\n")
            .with_numbered(["a:1", "b:2", "task:task"]);
        let rubric = Rubric::Cards { questions: vec![(0, 2), (2, 0), (3, 0)], goals: vec![1] };
        let score = |choices: &[(&str, usize)], goals: &[&str]| {
            let score = LessonRubric::new(&names, &rubric, choices, goals).score(|_| true);
            (score.points, score.max, score.is_done)
        };
        assert_eq!(score(&[], &[]), (0, 4, false));
        assert_eq!(score(&[("2", 1)], &[]), (1, 3, false));
        assert_eq!(score(&[("1", 0), ("2", 1)], &["3"]), (3, 3, true));
        assert_eq!(score(&[("1", 0), ("2", 1), ("new", 0)], &["3"]), (3, 3, true), "finished work is final");
        assert_eq!(score(&[("2", 1), ("new", 2), ("a", 0), ("c", 0)], &["task"]), (5, 5, true));
        assert_eq!(score(&[("a", 0), ("1", 2)], &[]), (0, 4, false), "the numbered answer came first");
    }
}
