//! Which questions and tasks count in one student's work on a lesson, which may have been rewritten since.
//!
//! Work on [numbered cards](crate::card_names) is graded on the lesson as it was then. If the student continues
//! unfinished work, the current lesson counts, together with what they had already done on cards that it has replaced.

use crate::{Rubric, Score};
use kraftscope_tutorials::card_names::{CardNames, is_number};

/// A question or a task, with the student's work on it.
#[derive(Clone, Debug)]
struct Part {
    /// The name or the number under which the work is recorded.
    label: String,
    /// Its card in the current lesson, unless that has been replaced.
    card: Option<usize>,
    /// `None` for a task.
    correct_option: Option<usize>,
    choice: Option<usize>,
    is_attempted: bool,
}

impl Part {
    const fn is_goal(&self) -> bool {
        self.correct_option.is_none()
    }

    fn is_same(&self, other: &Part) -> bool {
        self.card == other.card && self.is_goal() == other.is_goal()
    }
}

/// A lesson's [`Rubric`], applied to one student's work.
#[derive(Clone, Debug)]
pub struct LessonRubric {
    /// The parts of the current lesson.
    current: Vec<Part>,
    /// The attempted parts that it no longer has.
    replaced: Vec<Part>,
    /// The parts of the lesson with numbered cards.
    numbered: Vec<Part>,
    /// Whether `numbered` counts instead of the others.
    is_numbered: bool,
}

impl LessonRubric {
    /// `choices` has the label and the option of each answer, and `goals` the label of each recorded run.
    pub fn new(
        names: &CardNames<'_>,
        rubric: &Rubric,
        choices: &[(&str, usize)],
        goals: &[&str],
    ) -> LessonRubric {
        let part = |label: String, correct_option: Option<usize>| {
            let choice = choices.iter().find(|(of, _)| *of == label).map(|(_, option)| *option);
            let is_attempted =
                if correct_option.is_some() { choice.is_some() } else { goals.contains(&label.as_str()) };
            Part { card: names.find_same(&label), label, correct_option, choice, is_attempted }
        };
        let mut current: Vec<Part> = Vec::new();
        if let Rubric::Cards { questions, goals } = rubric {
            current.extend(questions.iter().map(|(card, right)| part(names.label(*card), Some(*right))));
            current.extend(goals.iter().map(|card| part(names.label(*card), None)));
        }
        let mut numbered: Vec<Part> = Vec::new();
        for (number, card) in (1_usize..).zip(names.numbered()) {
            numbered.extend(card.correct_option.map(|right| part(number.to_string(), Some(right))));
            numbered.extend(card.has_goal.then(|| part(number.to_string(), None)));
        }
        let mut replaced = Vec::new();
        for old in numbered.iter_mut().filter(|old| old.is_attempted) {
            match current.iter_mut().find(|new| new.is_same(old)) {
                // The first choice counts, but the latest run.
                Some(new) if new.is_goal() && new.is_attempted => *old = new.clone(),
                Some(new) => *new = old.clone(),
                None => replaced.push(old.clone()),
            }
        }
        let is_finished = |parts: &[Part]| parts.iter().all(|part| part.is_attempted);
        let has_only_numbers =
            choices.iter().map(|(label, _)| *label).chain(goals.iter().copied()).all(is_number);
        let is_numbered = numbered.iter().any(|old| old.is_attempted)
            && (is_finished(&numbered) || (has_only_numbers && !is_finished(&current)));
        LessonRubric { current, replaced, numbered, is_numbered }
    }

    /// Grades on the numbered cards, if the lesson had any.
    pub(crate) const fn use_numbered(&mut self) {
        self.is_numbered = !self.numbered.is_empty();
    }

    fn graded(&self) -> Vec<&Part> {
        if self.is_numbered {
            self.numbered.iter().collect()
        } else {
            self.current.iter().chain(&self.replaced).collect()
        }
    }

    /// The labels of the tasks that count.
    pub(crate) fn goals(&self) -> Vec<&str> {
        self.graded().into_iter().filter(|part| part.is_goal()).map(|part| part.label.as_str()).collect()
    }

    /// Whether each question of the current lesson was answered correctly, followed by the replaced questions.
    pub(crate) fn results(&self) -> Vec<Option<bool>> {
        let questions = self.current.iter().chain(&self.replaced).filter(|part| !part.is_goal());
        questions.map(|part| part.choice.map(|option| Some(option) == part.correct_option)).collect()
    }

    /// The card of each question and task in the current lesson, and whether the student has done it.
    pub fn cards(&self) -> Vec<(usize, bool)> {
        self.current.iter().filter_map(|part| Some((part.card?, part.is_attempted))).collect()
    }

    /// The score, given whether the run with each label reaches its goal.
    pub fn score(&self, is_reached: impl Fn(&str) -> bool) -> Score {
        let parts = self.graded();
        let rubric = Rubric::Cards {
            questions: (0..parts.len())
                .filter_map(|index| Some((index, parts[index].correct_option?)))
                .collect(),
            goals: (0..parts.len()).filter(|index| parts[*index].is_goal()).collect(),
        };
        let is_solved = |index: usize| parts[index].is_attempted && is_reached(&parts[index].label);
        rubric.score(|index| parts[index].choice, is_solved, false)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
