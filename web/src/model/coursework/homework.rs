//! Homework: a task that lists lessons, drills, challenges, labs and incidents.
//!
//! Each item opens as its ordinary activity. The homework screen stores the student's work and shows the list, so the
//! model only knows which items are listed, and collects the work on them.

use crate::address::Place;
use crate::model::Model;
use kraftscope_tutorials::card_names::{CardNames, is_number};
use kraftscope_tutorials::drill::Choice;
use kraftscope_tutorials::task::{Item, LessonRubric, Rubric, Task};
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

    /// Whether any card is labelled with its name.
    pub fn names_cards(&self) -> bool {
        self.chose.iter().any(|(label, _)| !is_number(label))
            || self.goals.iter().any(|(label, _)| !is_number(label))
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
        let item = self.place_of_activity()?.item()?;
        homework.task.items.iter().find(|listed| **listed == item)
    }

    /// Reports work on the open item, if it belongs to the homework.
    pub fn report_work(&mut self, work: Work) {
        if let Some((item, homework)) = self.homework_item().cloned().zip(self.coursework.homework.as_mut()) {
            homework.reports.push((item, work));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::challenge::ChallengeMsg;
    use crate::activities::challenge::task::TaskMsg;
    use crate::activities::lesson::LessonMsg;
    use crate::model::{ActMsg, TimeMsg};
    use kraftscope_tutorials::task::{Answer, Grader, Submission, Verdict, Work};

    const TEXT: &str = "task 3\nitem lesson 04-isr\nitem challenge 02-another-leader\n";

    fn student(item: &str) -> Model {
        let mut model = Model::sample();
        model.send(TaskMsg::Open(TEXT.into()));
        assert!(model.shows_checklist());
        model.send(TaskMsg::Item(item.into()));
        model
    }

    /// Grades the reported work on the open item.
    fn verdict(model: &mut Model) -> Verdict {
        let mut work = Work::new(model.homework_item().expect("an item is open").clone());
        for (_, report) in model.coursework.homework.as_mut().expect("homework").reports.drain(..) {
            report.chose.iter().for_each(|(card, option)| work.choose_on(card, *option));
            report.goals.iter().for_each(|(card, run)| work.reach_on(card, run));
            report.script.iter().for_each(|run| work.play(run));
        }
        let task = Task { items: vec![work.item.clone()], ..Task::default() };
        let text = Ok(Answer::of_work(&task, "", Vec::new(), vec![work]).text());
        let handed = Submission { from: String::new(), who: String::new(), text };
        Grader::new(task).expect("known items").grade(&handed).items[0].verdict
    }

    /// Answers every question of the lesson, and calls `reach` with the solution of each goal.
    fn complete_lesson(reach: fn(&mut Model, &[String])) -> Verdict {
        let mut model = student("lesson 04-isr 0 -");
        while let Some(lesson_state) = model.activity.lesson().filter(|lesson_state| lesson_state.has_next())
        {
            let goal = lesson_state.now().goal.clone();
            for msg in [LessonMsg::Answer(0), LessonMsg::Run, LessonMsg::Skip] {
                model.send(msg);
            }
            if let Some(goal) = goal {
                reach(&mut model, &goal.solution);
            }
            model.send(LessonMsg::Next);
        }
        verdict(&mut model)
    }

    #[test]
    fn a_lesson_is_solved_by_the_students_own_actions_only() {
        let act = |model: &mut Model, lines: &[String]| {
            model.session.play(lines).expect("the script runs");
            model.report_move();
        };
        assert_eq!(complete_lesson(act), Verdict::Solved);
        let watch = |model: &mut Model, _: &[String]| {
            model.send(LessonMsg::Solve);
            model.send(LessonMsg::Skip);
        };
        assert_eq!(complete_lesson(watch), Verdict::Open);
    }

    #[test]
    fn a_challenge_is_reported_when_it_is_solved_but_not_when_it_is_shown() {
        let mut model = student("challenge 02-another-leader");
        model.send(ChallengeMsg::Solve);
        model.send(LessonMsg::Skip);
        assert_eq!(verdict(&mut model), Verdict::Missing);
        model.send(ChallengeMsg::Again);
        model.send(ActMsg::Line("crash broker-1".into()));
        model.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
        assert_eq!(verdict(&mut model), Verdict::Solved);
    }

    #[test]
    fn a_lesson_repeats_questions_that_were_answered_outside_the_homework() {
        let mut model = student("lesson 04-isr 0 -");
        model.merge_records("04-isr v2 3 0,0,0,0,0,0,0");
        model.send(TaskMsg::Item("lesson 04-isr 0 -".into()));
        let lesson_state = model.activity.lesson().expect("a lesson");
        assert!(lesson_state.step == 0 && lesson_state.steps.iter().all(|card| card.answer.is_none()));
    }

    #[test]
    fn only_listed_items_belong_to_the_homework_until_it_is_left() {
        let mut model = student("lesson 03-leader-dies 0 -");
        assert_eq!(model.homework_item(), None);
        model.send(TaskMsg::List);
        assert!(model.shows_checklist());
        model.send(TaskMsg::Leave);
        assert_eq!(model.place(), None);
        model.send(LessonMsg::Open("04-isr".into()));
        assert_eq!(model.homework_item(), None);
    }
}
