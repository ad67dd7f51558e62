//! Grades the work on a lesson.

use crate::lesson_rubric::migrate::numbered_parts;
use crate::replay::Objective;
use crate::{ItemMark, LessonRubric, Rubric, Score, Verdict, Work};
use kraftscope_tutorials::card_names::{CardNames, NUMBERED_TASKS, RETIRED_TASKS};
use kraftscope_tutorials::{Challenge, Lesson};
use std::sync::{Arc, OnceLock};

/// The graded parts of a built-in lesson.
#[derive(Clone, Debug)]
pub(crate) struct Quiz {
    name: String,
    lesson: Arc<Lesson>,
    names: CardNames<'static>,
    /// The label of each task, current, retired or numbered. Its start is computed when an answer first needs it.
    goals: Vec<(String, OnceLock<Result<Objective, String>>)>,
}

impl Quiz {
    pub(crate) fn new(name: String, lesson: Lesson) -> Quiz {
        let names = CardNames::of(&name);
        let current = (0..lesson.cards.len()).filter(|card| lesson.cards[*card].goal.is_some());
        let numbered = numbered_parts(&names).into_iter().filter(|(_, right)| right.is_none());
        let retired = current.clone().flat_map(|card| names.replaced(card)).map(|name| (*name).to_owned());
        let labels =
            current.map(|card| names.label(card)).chain(retired).chain(numbered.map(|(label, _)| label));
        let goals = labels.map(|label| (label, OnceLock::new())).collect();
        Quiz { name, lesson: Arc::new(lesson), names, goals }
    }

    /// A lesson is solved once every question is answered, correctly or not, and every goal is reached. An answer that
    /// `predates_names` was given to the numbered cards, even if it has no work on this lesson.
    pub(crate) fn grade(&self, work: &Work, predates_names: bool) -> ItemMark {
        let mut rubric =
            LessonRubric::new(&self.names, &Rubric::of_lesson(&self.lesson), &work.choices(), &work.goals());
        if predates_names && work.lines.is_empty() {
            rubric.use_numbered(&self.names);
        }
        let mut mark = ItemMark { choices: rubric.results(), ..ItemMark::of(Verdict::Solved, "") };
        let goals = rubric.goals();
        for label in &goals {
            let played = self.grade_goal(label, work);
            mark.reached.push(played.verdict == Verdict::Solved);
            mark.actions += played.actions;
            mark.moments += played.moments;
            mark.deeds.extend(played.deeds);
            if mark.verdict == Verdict::Solved {
                mark.verdict = played.verdict;
                mark.detail = played.detail;
                mark.run = played.run;
            }
        }
        let Score { points, max, is_done } = rubric
            .score(|label| goals.iter().zip(&mark.reached).any(|(goal, reached)| *goal == label && *reached));
        if work.lines.is_empty() {
            mark.verdict = Verdict::Missing;
        } else if mark.verdict == Verdict::Solved && !is_done {
            mark.verdict = Verdict::Open;
        }
        ItemMark { points, max, ..mark }
    }

    fn grade_goal(&self, label: &str, work: &Work) -> ItemMark {
        let goal = self.goals.iter().find(|(known, _)| known == label);
        let Some(((_, start), run)) = goal.zip(work.goal(label)) else {
            return ItemMark::of(Verdict::Open, "");
        };
        match start.get_or_init(|| self.challenge(label)) {
            Ok(challenge) => challenge.grade(run),
            Err(why) => ItemMark::of(Verdict::Impossible, why.clone()),
        }
    }

    fn challenge(&self, label: &str) -> Result<Objective, String> {
        let missing = || format!("the card '{label}' has no task");
        let earlier = match self.names.numbered_card(label) {
            Some(card) => Some((NUMBERED_TASKS, card.name)),
            None => self.names.find_same(label).is_none().then_some((RETIRED_TASKS, label)),
        };
        if let Some((tasks, card)) = earlier {
            let heading = format!("{} {card}", self.name);
            let text = tasks.split("\n== ").find_map(|section| section.strip_prefix(&heading));
            let challenge = Challenge::read(text.ok_or_else(missing)?).map_err(|error| error.to_string())?;
            return Objective::new(challenge, None);
        }
        let card = self.names.find(label).ok_or_else(missing)?;
        let goal = self.lesson.cards[card].goal.as_ref().ok_or_else(missing)?;
        let challenge = Challenge {
            goals: goal.parts.iter().map(|part| part.condition.clone()).collect(),
            ..Challenge::default()
        };
        Objective::new(challenge, Some((Arc::clone(&self.lesson), card)))
    }
}
