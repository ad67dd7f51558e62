use super::*;
use crate::activities::challenge::ChallengeMsg;
use crate::activities::lesson::LessonMsg;
use crate::model::coursework::homework::Work;
use crate::model::{ActMsg, TimeMsg};
use crate::screens::lab::LabMsg;
use crate::screens::test_page::TestPage;
use crate::storage;
use kraftscope_grading::{Grader, Submission};

const TEXT: &str = "task 3\nenter name\n? Who?\n- [ ] a\n- [x] b\n? Why?\nitem lesson 04-isr\n\
    item challenge 02-another-leader\nitem lab high-watermark\n";

fn task() -> Task {
    Task::read(TEXT).expect("a task")
}

fn student() -> TestPage {
    TestPage::open(&Place::Task(task().text()).to_string())
}

fn open(page: &mut TestPage, item: usize) {
    page.send(HomeworkMsg::Open(task().items[item].clone()));
}

/// The points in the student's list, which must be those that grading gives.
fn points(page: &TestPage) -> u32 {
    let homework = &page.screens.homework;
    let handed = Submission {
        from: String::new(),
        who: String::new(),
        text: Ok(homework.attempt.state.answer(&task()).text()),
    };
    let mark = Grader::new(task()).expect("known items").with_labs(|_, _| Ok(false)).grade(&handed);
    assert_eq!(f64::from(homework.progress(&page.model).points), mark.points());
    mark.points() as u32
}

/// Answers every question correctly, and calls `reach` with the solution of each goal.
fn complete_lesson(page: &mut TestPage, reach: fn(&mut TestPage, &[String])) {
    open(page, 0);
    while let Some(card) = page.model.activity.lesson().filter(|it| it.has_next()).map(|it| it.now().clone())
    {
        let right = card.predict.iter().flat_map(|it| it.answers.iter().position(|answer| answer.right));
        right.map(LessonMsg::Answer).chain([LessonMsg::Run, LessonMsg::Skip]).for_each(|msg| page.send(msg));
        card.goal.iter().for_each(|goal| reach(page, &goal.solution));
        page.send(LessonMsg::Next);
    }
}

#[test]
fn a_lessons_goal_earns_its_point_only_by_the_students_own_actions() {
    let mut page = student();
    complete_lesson(&mut page, |page, _| {
        for msg in [LessonMsg::Solve, LessonMsg::Skip] {
            page.send(msg);
        }
    });
    assert_eq!(points(&page), 4);
    complete_lesson(&mut page, |page, lines| {
        page.model.session.play(lines).expect("the script runs");
        page.send(TimeMsg::Pause);
    });
    assert_eq!(points(&page), 5);
}

#[test]
fn first_choices_are_final_and_a_shown_solution_or_a_refuted_rule_earns_nothing() {
    let mut page = student();
    for option in [1, 0] {
        page.send(HomeworkMsg::Form(FormMsg::Choose(0, option)));
    }
    open(&mut page, 2);
    page.send(LabMsg::Check);
    open(&mut page, 1);
    page.send(ChallengeMsg::Solve);
    page.send(LessonMsg::Skip);
    assert_eq!((points(&page), page.screens.homework.attempt.state.work.len()), (1, 1));
    page.send(ChallengeMsg::Again);
    page.send(ActMsg::Line("crash broker-1".into()));
    page.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
    assert_eq!(points(&student()), 6, "the work survives a reload");
    page.send(HomeworkMsg::Form(FormMsg::Erase));
    assert_eq!((points(&page), Notebook::load("high-watermark")), (0, Notebook::default()));
}

#[test]
fn work_stored_by_earlier_releases_is_read_whole() {
    let old = r#"{"format":1,"state":{"who":"Anna","replies":[[1,""],[null,"So."]],"work":{
        "lesson 04-isr":{"chose":{"1":0},"goals":{"7":"crash broker-2"}},"lab vote":{"rule":"a\nb","solved":false},
        "incident 01-missing-copies":{"shift":[7,["changes"]],"solved":true}}}}"#;
    storage::testing::plant(&attempt::key(&task()), old);
    let stored = storage::Work::write(&Attempt::load(&task()));
    let json = |text: &str| serde_json::from_str::<serde_json::Value>(text).expect("JSON");
    assert_eq!(json(&stored), json(&old.replace(r#""format":1"#, r#""format":3"#)));
}

#[test]
fn a_course_system_restores_the_work_and_gets_the_score_even_if_a_text_does_not_fit() {
    let noise: String = (0..9000_u32)
        .map(|at| char::from(b'!' + (at.wrapping_mul(at).wrapping_mul(2_654_435_761) >> 26) as u8))
        .collect();
    let mut state = State::default();
    state.record(&task().items[1], Work { script: Some(noise), solved: Some(true), ..Work::default() });
    let suspend_data = state.suspend(&task());
    assert!(state::is_abridged(&suspend_data) && State::resume(&suspend_data, &Task::default()).is_none());
    for (name, who) in [("Schmidt, Anna", "Anna Schmidt"), ("张, 伟", "张伟")] {
        let mut page = student();
        page.send(HomeworkMsg::Connect(Student {
            name: name.into(),
            id: "7".into(),
            suspend_data: suspend_data.clone(),
            ..Student::default()
        }));
        let report = page
            .commands
            .iter()
            .find_map(|it| if let Command::ReportToCourse(report) = it { Some(report) } else { None });
        assert_eq!(
            report.map(|it| (it.progress.points, it.progress.max, it.is_restored)),
            Some((5, 16, true))
        );
        assert_eq!(page.screens.homework.attempt.state.form.who, who);
    }
}

/// The page of commit 64a6d47e stored this work. Since then, the lesson's task and two of its questions were replaced.
#[test]
fn work_on_numbered_cards_keeps_its_score_in_the_list_a_course_system_and_the_grader() {
    let task = Task::read("task 3\nitem lesson 12-why-not-raft-per-partition\n").expect("a task");
    storage::testing::plant(&attempt::key(&task), include_str!("numbered-cards.json"));
    let page = TestPage::open(&Place::Task(task.text()).to_string());
    let homework = &page.screens.homework;
    assert_eq!(homework.progress(&page.model), Progress { points: 4, max: 5, done: 1, total: 1 });
    let state = State::resume(&homework.attempt.state.suspend(&task), &task).expect("suspend data");
    assert_eq!(state, homework.attempt.state);
    let text = Ok(state.answer(&task).text());
    let handed = Submission { from: String::new(), who: String::new(), text };
    let mark = Grader::new(task).expect("a known lesson").grade(&handed);
    assert_eq!((mark.items[0].points, mark.items[0].max), (4, 5));
}

#[test]
fn an_unfinished_challenge_keeps_its_moves_and_hints_until_the_student_starts_over() {
    let progress = |page: &TestPage| page.model.activity.challenge().map(|it| (it.actions, it.hints));
    let mut page = student();
    open(&mut page, 1);
    page.send(ActMsg::Line("crash broker-3".into()));
    page.send(ChallengeMsg::Hint);
    page.send(TaskMsg::List);
    open(&mut page, 1);
    assert_eq!(progress(&page), Some((1, 1)));
    let mut later = storage::testing::Tab::default().enter(student);
    open(&mut later, 1);
    assert_eq!(later.model.session.interventions(), page.model.session.interventions());
    later.send(TaskMsg::List);
    later.send(HomeworkMsg::Form(FormMsg::Erase));
    open(&mut later, 1);
    assert_eq!(progress(&later), Some((0, 0)));
}

#[test]
fn a_task_with_one_challenge_keeps_its_moves_until_it_is_restarted() {
    let text = "task 1\nlevel 1\ngoal leader orders-0 = broker-2\npar 1\nbrokers 3\n\
                topic orders partitions 1 replicas 3 first-broker 1\n----\nuntil ready\n";
    let visit = || TestPage::open(&Place::Task(text.into()).to_string());
    let actions = |page: &TestPage| page.model.activity.challenge().map(|it| it.actions);
    visit().send(ActMsg::Line("crash broker-3".into()));
    let mut page = visit();
    assert_eq!(actions(&page), Some(1));
    page.send(TaskMsg::Restart);
    assert_eq!((actions(&page), actions(&visit())), (Some(0), Some(0)));
}

#[test]
fn a_reload_keeps_the_answers_link_and_the_question_about_erasing() {
    let mut page = student();
    page.send(HomeworkMsg::Form(FormMsg::Name("Anna".into())));
    page.send(HomeworkMsg::Form(FormMsg::HandIn));
    page.send(HomeworkMsg::Confirm(true));
    let later = student().screens.homework;
    assert!(later.is_confirming && later.answer_link.is_some());
    assert_eq!(later.answer_link, page.screens.homework.answer_link);
    page.send(HomeworkMsg::Form(FormMsg::Choose(0, 1)));
    assert_eq!(student().screens.homework.answer_link, None);
}
