use super::*;
use crate::model::coursework::homework::{DrillAnswer, Work};
use crate::screens::drill::{DrillMsg, Reply};
use crate::screens::test_page::TestPage;
use crate::storage;
use kraftscope_grading::{DRILL_QUESTIONS, Grader, Mark, Rubric, Submission};
use kraftscope_tutorials::drill::Series;

fn task() -> Task {
    Task::read("task 4\nitem drill truncation-2\n").expect("a task")
}

/// Opens the drill in a new page, and answers the next questions correctly or not.
fn answer(results: &[bool]) -> TestPage {
    let mut page = TestPage::open(&Place::Task(task().text()).to_string());
    page.send(HomeworkMsg::Open(task().items.remove(0)));
    for is_right in results {
        let round = page.screens.homework.assignment(&page.model).expect("an assigned round");
        let question = Series::of_homework(round.seed)
            .question(round.drill, round.answers.len() as u32)
            .expect("a question");
        let choice = question.situation.choices().into_iter().find(|it| (*it == question.key) == *is_right);
        page.send(DrillMsg::Answer(Reply::Choice(choice.expect("a choice"))));
        // A second attempt must not count.
        page.send(DrillMsg::Answer(Reply::Choice(question.key)));
        page.send(DrillMsg::Next);
    }
    page
}

fn grade(state: &State, task: &Task) -> Mark {
    let handed = Submission { from: String::new(), who: String::new(), text: Ok(state.answer(task).text()) };
    Grader::new(task.clone()).expect("known items").grade(&handed)
}

/// The points in the list, the grader's points, and the number of answers that it could not confirm.
fn outcome(page: &TestPage) -> (u32, u32, usize) {
    let homework = &page.screens.homework;
    let mark = grade(&homework.attempt.state, &task()).items.remove(0);
    (homework.progress(&page.model).points, mark.points, mark.unconfirmed())
}

#[test]
fn a_drill_resumes_after_a_reload_and_the_grader_confirms_its_points() {
    assert_eq!(outcome(&answer(&[true, false])), (1, 1, 0));
    let page = answer(&[true, true, false]);
    assert_eq!((outcome(&page), page.screens.homework.progress(&page.model).done), ((3, 3, 0), 1));
}

#[test]
fn a_half_finished_drill_survives_a_release_that_generates_other_questions() {
    let stored = r#"{"format":2,"state":{"who":"","replies":[],"work":{"drill truncation-2":{"seed":99,
        "decided":[["5",true,"t4.3.3.0.6.0.5.1.8"],["2",false,"t1.2.2.0.4.0.7"]]}}}}"#;
    storage::testing::plant(&attempt::key(&task()), stored);
    assert_eq!(outcome(&answer(&[true, true, true])), (4, 4, 2));
}

#[test]
fn answers_of_the_first_edition_keep_their_points_without_their_situations() {
    let task = Task::read("task 4\nitem drill vote-3\nitem drill acknowledgement-3\n").expect("a task");
    let rounds = [(942_766_193, "no no yes no yes"), (671_406_136, "no fail yes fail yes")];
    let mut state = State::default();
    for (item, (seed, choices)) in task.items.iter().zip(rounds) {
        let decided = choices.split(' ').map(|choice| DrillAnswer {
            choice: choice.parse().expect("a choice"),
            is_right: true,
            situation: String::new(),
        });
        state.record(item, Work { seed: Some(seed), decided: decided.collect(), ..Work::default() });
    }
    let points: Vec<u32> = grade(&state, &task).items.iter().map(|item| item.points).collect();
    assert_eq!(points, [5, 5]);
}

#[test]
fn all_drills_fit_a_course_system_and_keep_their_points_beside_every_other_item() {
    let catalog = answer(&[]).model.context.coursework.catalog.entries;
    let mut drills = Task::default();
    let mut state = State::default();
    for (number, drill) in (1..).zip(catalog.iter().filter_map(|entry| entry.item.drill())) {
        let seed = 2_000_000_000 + number * 54_321_987;
        let mut series = Series::of_homework(seed);
        let decided = (0..DRILL_QUESTIONS).map(|index| {
            let question = series.question(drill, index).expect("a question");
            DrillAnswer { choice: question.key, is_right: true, situation: question.situation.to_string() }
        });
        state.record(&drill.into(), Work { seed: Some(seed), decided: decided.collect(), ..Work::default() });
        drills.items.push(drill.into());
    }
    assert_eq!(state.suspend(&drills), state.pack(&drills));
    for entry in catalog.iter().filter(|entry| entry.item.drill().is_none()) {
        let work = match &entry.rubric {
            Rubric::Cards { questions, .. } => {
                let names = CardNames::of(&entry.item.name);
                let chose = questions.iter().map(|(card, option)| (names.label(*card), *option)).collect();
                Work { chose, ..Work::default() }
            }
            Rubric::Whole => Work { solved: Some(true), ..Work::default() },
        };
        state.record(&entry.item, work);
    }
    let resumed = State::resume(&state.suspend(&drills), &drills).expect("the work fits");
    assert_eq!((resumed.progress(&drills, &catalog).points, grade(&resumed, &drills).points()), (90, 90.0));
}
