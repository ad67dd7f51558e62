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

/// Where a task has replaced another, keeps the run of only one of the two.
fn with_one_run_per_card(work: &Work, keeps_retired: bool) -> Work {
    let names = CardNames::of(&work.item.name);
    let is_dropped = |label: &str| match names.find_same(label) {
        Some(card) => {
            keeps_retired
                && names.replaced(card).iter().any(|old| work.lines.contains(&format!("goal {old}")))
        }
        None => !keeps_retired,
    };
    let mut kept = Work::new(work.item.clone());
    let mut is_kept = true;
    for line in &work.lines {
        is_kept = line.strip_prefix("goal ").map_or(is_kept, |label| !is_dropped(label));
        if is_kept || line.starts_with("chose ") {
            kept.lines.push(line.clone());
        }
    }
    kept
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
    let text_of = |all: &[Work]| Answer::of_work(&task, "a", Vec::new(), all.to_vec()).text();
    let grader = Grader::new(task.clone()).expect("known items");
    for keeps_retired in [false, true] {
        let all = Vec::from_iter(all.iter().map(|work| with_one_run_per_card(work, keeps_retired)));
        let submission = Submission { from: String::new(), who: String::new(), text: Ok(text_of(&all)) };
        let marks = grader.grade(&submission).items;
        assert_eq!(marks.len(), all.len());
        for (mark, work) in marks.iter().zip(&all) {
            let parts =
                work.lines.iter().filter(|line| line.starts_with("chose ") || line.starts_with("goal "));
            assert_eq!(
                (mark.points as usize, mark.points),
                (parts.count(), mark.max),
                "{}: students would lose points; see 'Card names' in docs/authoring.md. {}",
                mark.item,
                mark.detail
            );
        }
    }
    let text = text_of(&all);
    if std::env::var_os("UPDATE_EXPECT").is_some() {
        std::fs::write(FILE, text).expect("the file can be written");
    } else {
        assert!(
            all == recorded,
            "a new question or task raises a lesson's maximum: accept it with UPDATE_EXPECT=1"
        );
    }
}
