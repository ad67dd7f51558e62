//! Guards the points of answers that name their cards. `answers/named.txt` has a correct answer to every question and
//! task of the lessons. `UPDATE_EXPECT=1` adds new ones to it, but never changes or removes one.

use kraftscope_grading::{Answer, Grader, Submission, Task, Work};
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::{Beginning, CHAPTERS, Lesson};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/answers/named.txt");

/// Answers the questions and solves the tasks that this work lacks.
fn complete(work: &mut Work) {
    let lesson = work.item.lesson().expect("a lesson");
    let names = CardNames::of(&work.item.name);
    for (index, option) in lesson.correct_options() {
        let start = format!("chose {} ", names.label(index));
        if !work.lines.iter().any(|line| line.starts_with(&start)) {
            work.choose(index, option);
        }
    }
    for (index, card) in lesson.cards.iter().enumerate() {
        if let Some(goal) = &card.goal
            && !work.lines.contains(&format!("goal {}", names.label(index)))
        {
            let mut history = lesson.goal_start(index).expect("the lesson runs");
            let begins = Beginning::of(&history);
            Lesson::play(&mut history, &goal.solution).expect("the solution runs");
            work.reach(index, &Answer::script_of(&begins, &history).join("\n"));
        }
    }
}

#[test]
fn every_released_question_and_task_still_earns_its_point() {
    let items: Vec<String> =
        CHAPTERS.iter().map(|chapter| format!("item lesson {}\n", chapter.name)).collect();
    let task = Task::read(&format!("task 3\ntitle Every lesson\n{}", items.concat())).expect("a task");
    let recorded = Answer::read(&std::fs::read_to_string(FILE).expect("the file")).expect("an answer").work;
    let mut all = Vec::new();
    for item in &task.items {
        let found = recorded.iter().find(|work| work.item == *item);
        let mut work = found.cloned().unwrap_or_else(|| Work::new(item.clone()));
        complete(&mut work);
        all.push(work);
    }
    let text = Answer::of_work(&task, "a", Vec::new(), all.clone()).text();
    let submission = Submission { from: String::new(), who: String::new(), text: Ok(text.clone()) };
    let marks = Grader::new(task).expect("known items").grade(&submission).items;
    assert_eq!(marks.len(), all.len());
    for (mark, work) in marks.iter().zip(&all) {
        let parts = work.lines.iter().filter(|line| line.starts_with("chose ") || line.starts_with("goal "));
        assert_eq!(
            mark.points as usize,
            parts.count(),
            "{}: students would lose points; see 'Card names' in docs/authoring.md. {}",
            mark.item,
            mark.detail
        );
    }
    if std::env::var_os("UPDATE_EXPECT").is_some() {
        std::fs::write(FILE, text).expect("the file can be written");
    } else {
        assert!(
            all == recorded,
            "a new question or task raises a lesson's maximum: accept it with UPDATE_EXPECT=1"
        );
    }
}
