//! Which questions and tasks count in one student's work on a lesson, which may have been rewritten since.

pub(crate) mod migrate;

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
    fn new(
        label: String,
        correct_option: Option<usize>,
        names: &CardNames<'_>,
        choices: &[(&str, usize)],
        goals: &[&str],
    ) -> Part {
        let choice = choices.iter().find(|(of, _)| *of == label).map(|(_, option)| *option);
        let is_attempted =
            if correct_option.is_some() { choice.is_some() } else { goals.contains(&label.as_str()) };
        Part { card: names.find_same(&label), label, correct_option, choice, is_attempted }
    }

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
    /// The parts of an earlier version of the lesson, if they count instead.
    original: Vec<Part>,
}

impl LessonRubric {
    /// `choices` has the label and the option of each answer, and `goals` the label of each recorded run. A run on a
    /// retired task counts for the task that has replaced it, unless that has a run too.
    pub fn new(
        names: &CardNames<'_>,
        rubric: &Rubric,
        choices: &[(&str, usize)],
        goals: &[&str],
    ) -> LessonRubric {
        let part = |label, correct_option| Part::new(label, correct_option, names, choices, goals);
        let mut current: Vec<Part> = Vec::new();
        if let Rubric::Cards { questions, goals: cards_with_goals } = rubric {
            current.extend(questions.iter().map(|(card, right)| part(names.label(*card), Some(*right))));
            for &card in cards_with_goals {
                let own = part(names.label(card), None);
                let retired =
                    names.replaced(card).iter().find(|name| goals.contains(name) && !own.is_attempted);
                current.push(
                    retired.map_or(own, |name| Part { card: Some(card), ..part((*name).to_owned(), None) }),
                );
            }
        }
        let mut rubric = LessonRubric { current, replaced: Vec::new(), original: Vec::new() };
        let numbered = migrate::numbered_parts(names).into_iter().map(|(label, right)| part(label, right));
        let mut labels = choices.iter().map(|(label, _)| *label).chain(goals.iter().copied());
        rubric.carry_over(numbered.collect(), labels.all(is_number));
        rubric
    }

    fn graded(&self) -> Vec<&Part> {
        if self.original.is_empty() {
            self.current.iter().chain(&self.replaced).collect()
        } else {
            self.original.iter().collect()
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
