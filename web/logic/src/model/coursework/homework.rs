//! Homework: a task that lists lessons, drills, challenges, labs and incidents.
//!
//! Each item opens as its ordinary activity. The homework screen stores the student's work and shows the list, so the
//! model only knows which items are listed, and collects the work on them.

use crate::address::Place;
use crate::model::Model;
use kraftscope_grading::{LessonRubric, Rubric, Task};
use kraftscope_tutorials::Item;
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::drill::Choice;
use std::rc::Rc;

/// The homework that the student is working on.
#[derive(Debug)]
pub struct Homework {
    /// The task's text.
    pub text: Rc<str>,
    /// The task.
    pub task: Rc<Task>,
    /// The work that the screen has not stored yet.
    pub reports: Vec<(Item, Work)>,
}

impl Homework {
    /// `None` unless the text is a task with items.
    pub fn read(text: &str) -> Option<Homework> {
        let task = Task::read(text).ok().filter(|task| !task.items.is_empty())?;
        Some(Homework { text: text.into(), task: Rc::new(task), reports: Vec::new() })
    }
}

/// Work on one item. A card is labelled with its name, or with its number in work from before cards had names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// The option chosen on each card of a lesson.
    pub chose: Vec<(String, usize)>,
    /// The run that reached the goal of each card.
    pub goals: Vec<(String, String)>,
    /// The run that solved a challenge.
    pub script: Option<String>,
    /// A lab's rule.
    pub rule: Option<String>,
    /// An incident's seed and commands.
    pub shift: Option<(u64, Vec<String>)>,
    /// Whether the challenge, lab or incident is solved.
    pub solved: Option<bool>,
    /// The seed of a drill's questions.
    pub seed: Option<u64>,
    /// The first answer to each of a drill's questions so far.
    pub decided: Vec<DrillAnswer>,
}

/// The answer to a question of a drill.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrillAnswer {
    /// What the student chose.
    pub choice: Choice,
    /// Whether Kafka decided the same in the question's run.
    pub is_right: bool,
    /// The text of the question's situation; empty if a course system had no room for it.
    pub situation: String,
}

impl Work {
    /// The option chosen on the card with this index.
    pub fn choice(&self, names: &CardNames<'_>, card: usize) -> Option<usize> {
        self.chose.iter().find(|(label, _)| names.find_same(label) == Some(card)).map(|(_, option)| *option)
    }

    /// Whether a choice is recorded under this label.
    pub fn has_chosen(&self, label: &str) -> bool {
        self.chose.iter().any(|(of, _)| of == label)
    }

    /// Applies the rubric of the named lesson to this work.
    pub fn assess(&self, lesson: &str, rubric: &Rubric) -> LessonRubric {
        let choices: Vec<_> = self.chose.iter().map(|(label, option)| (label.as_str(), *option)).collect();
        let goals: Vec<_> = self.goals.iter().map(|(label, _)| label.as_str()).collect();
        LessonRubric::new(&CardNames::of(lesson), rubric, &choices, &goals)
    }

    /// Adds what a copy has beyond this work. First answers stay, and so does a success.
    pub fn merge(&mut self, mut copy: Work) {
        if copy.solved > self.solved || (self.decided.is_empty() && !copy.decided.is_empty()) {
            *self = copy;
            return;
        }
        copy.chose.retain(|(card, _)| !self.has_chosen(card));
        copy.goals.retain(|(card, _)| !self.has_reached(card));
        self.chose.extend(copy.chose);
        self.goals.extend(copy.goals);
        self.seed = self.seed.or(copy.seed);
        if self.seed == copy.seed {
            self.decided.extend(copy.decided.into_iter().skip(self.decided.len()));
        }
    }

    /// Whether `other` has an answer to a question that this work does not.
    pub fn lacks(&self, other: &Work) -> bool {
        let choices = |work: &Work| Vec::from_iter(work.decided.iter().map(|answer| answer.choice));
        let has_drill = self.seed == other.seed && choices(self).starts_with(&choices(other));
        (!other.decided.is_empty() && !has_drill)
            || other.chose.iter().any(|choice| !self.chose.contains(choice))
    }

    fn has_reached(&self, label: &str) -> bool {
        self.goals.iter().any(|(of, _)| of == label)
    }
}

/// What the form that sets homework starts with, in addition to its draft.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Start {
    /// A built-in item.
    Item(Item),
    /// The text of a custom challenge.
    Own(String),
    /// The text of a task.
    Task(String),
}

impl Model {
    /// Whether the homework's list is shown.
    pub fn shows_checklist(&self) -> bool {
        let Some(homework) = &self.coursework.homework else { return false };
        self.is_recording()
            && matches!(self.place_of_activity(), Some(Place::Task(text)) if *homework.text == *text)
    }

    /// The item of the homework that is open. A presentation is not part of any homework.
    pub fn homework_item(&self) -> Option<&Item> {
        if self.presentation.is_on {
            return None;
        }
        let homework = self.coursework.homework.as_ref()?;
        let place = self.place_of_activity()?;
        // A practice round has its seed in its address, which a reload keeps.
        let is_practice = self.coursework.is_practice_round || matches!(place, Place::Drill(_, Some(_)));
        let item = place.item()?;
        if is_practice && item.drill().is_some() {
            return None;
        }
        homework.task.items.iter().find(|listed| **listed == item)
    }

    /// Reports work on the open item, if it belongs to the homework.
    pub fn report_work(&mut self, work: Work) {
        if let Some((item, homework)) = self.homework_item().cloned().zip(self.coursework.homework.as_mut()) {
            homework.reports.push((item, work));
        }
    }
}
