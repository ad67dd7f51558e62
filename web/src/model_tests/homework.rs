//! The work that lessons and challenges report for homework.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::challenge::task::TaskMsg;
use crate::activities::lesson::LessonMsg;
use crate::model::{ActMsg, Model, TimeMsg};
use kraftscope_grading::{Answer, Grader, Submission, Task, Verdict, Work};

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
    while let Some(lesson_state) = model.activity.lesson().filter(|lesson_state| lesson_state.has_next()) {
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
    assert!(lesson_state.index == 0 && lesson_state.cards.iter().all(|card| card.answer.is_none()));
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
