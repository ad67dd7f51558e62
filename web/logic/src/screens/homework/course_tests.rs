//! What the homework reports to a course system.

use super::*;
use crate::model::{ActMsg, Msg, PresentMsg, TimeMsg};
use crate::screens::test_page::TestPage;
use crate::storage;

const PLAIN: &str = "task 3\nitem challenge 02-another-leader\n";
const WRITTEN: &str = "task 3\n? Why?\nitem challenge 02-another-leader\n";

fn visit(task: &str, stored: &str, unsent: &str) -> TestPage {
    storage::testing::clear();
    let mut page = TestPage::open(&Place::Task(task.into()).to_string());
    let student = Student { suspend_data: stored.into(), unsent_data: unsent.into(), ..Student::default() };
    page.send(HomeworkMsg::Connect(student));
    page
}

fn solve(page: &mut TestPage) {
    page.send(TaskMsg::Item("challenge 02-another-leader".into()));
    page.send(ActMsg::Line("crash broker-1".into()));
    page.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
}

fn report(page: &TestPage) -> CourseReport {
    let mut reports = page.commands.iter().filter_map(|command| match command {
        Command::ReportToCourse(report) => Some(report.clone()),
        _ => None,
    });
    reports.next_back().expect("a report")
}

fn fill_in(page: &mut TestPage, msg: FormMsg) -> CourseReport {
    page.send(HomeworkMsg::Form(msg));
    report(page)
}

#[test]
fn the_homework_can_be_neither_left_nor_replaced() {
    let other = TaskMsg::Open("task 3\nitem lesson 04-isr\n".into());
    for msg in [Msg::from(TaskMsg::Leave), other.into(), PresentMsg::Toggle.into()] {
        let mut page = visit(PLAIN, "", "");
        page.send(msg);
        solve(&mut page);
        assert_eq!((report(&page).progress.points, report(&page).is_complete), (5, true));
    }
}

#[test]
fn a_written_answer_completes_the_attempt_only_when_the_finished_work_is_handed_in() {
    let mut page = visit(WRITTEN, "", "");
    fill_in(&mut page, FormMsg::Write(0, "B".into()));
    page.send(HomeworkMsg::Form(FormMsg::HandIn));
    solve(&mut page);
    assert_eq!((report(&page).progress.done, report(&page).is_complete), (2, false));
    let handed = fill_in(&mut page, FormMsg::HandIn);
    assert!(handed.is_complete && !handed.is_typing && page.screens.homework.answer_link.is_some());
}

#[test]
fn an_unsent_hand_in_counts_on_the_next_visit_unless_the_text_has_changed() {
    let mut page = visit(WRITTEN, "", "");
    solve(&mut page);
    let typed = fill_in(&mut page, FormMsg::Write(0, "B".into())).suspend_data;
    let handed = fill_in(&mut page, FormMsg::HandIn).suspend_data;
    let edited = fill_in(&mut page, FormMsg::Write(0, "Because".into())).suspend_data;
    let is_complete = |stored, unsent| report(&visit(WRITTEN, stored, unsent)).is_complete;
    assert!(is_complete(&typed, &handed) && is_complete(&handed, ""));
    assert!(!is_complete(&typed, "") && !is_complete(&edited, &handed) && !is_complete(&handed, &edited));
}

#[test]
fn work_from_another_device_is_merged_without_leaving_an_unfinished_challenge() {
    let elsewhere = fill_in(&mut visit(WRITTEN, "", ""), FormMsg::Write(0, "Because".into())).suspend_data;
    let mut page = visit(WRITTEN, "", "");
    page.send(TaskMsg::Item("challenge 02-another-leader".into()));
    page.send(ActMsg::Line("crash broker-1".into()));
    page.send(HomeworkMsg::Connect(Student { suspend_data: elsewhere, ..Student::default() }));
    assert_eq!(report(&page).progress.done, 1);
    page.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
    assert_eq!((report(&page).progress.done, report(&page).progress.points), (2, 5));
}

/// English prose of this length in characters.
fn essay(length: usize) -> String {
    include_str!("../../../../../static/LICENSES.txt")
        .split_whitespace()
        .flat_map(|word| word.chars().chain([' ']))
        .take(length)
        .collect()
}

#[test]
fn a_long_written_answer_is_never_lost() {
    for text in [essay(30_000), ('\u{4e00}'..'\u{6000}').collect()] {
        let mut page = visit(WRITTEN, "", "");
        solve(&mut page);
        let saved = fill_in(&mut page, FormMsg::Write(0, text.clone()));
        let whole = page.screens.homework.attempt.state.clone();
        assert!(saved.suspend_data.len() < 4096 && saved.work.len() > 4096);

        let same_browser = visit(WRITTEN, &saved.suspend_data, &saved.work);
        assert_eq!(same_browser.screens.homework.attempt.state, whole);
        assert!(!report(&same_browser).is_partial);

        let elsewhere = visit(WRITTEN, &saved.suspend_data, "");
        let (_, start) = elsewhere.screens.homework.form().reply(0);
        assert!(text.starts_with(start) && start.len() > 3000, "{} bytes are left", start.len());
        assert!(report(&elsewhere).is_partial && report(&elsewhere).progress == saved.progress);
    }
}

#[test]
fn an_unfinished_challenge_continues_on_the_next_visit() {
    const KEY: &str = "runs";
    let open = TaskMsg::Item("challenge 02-another-leader".into());
    let mut page = visit(PLAIN, "", "");
    page.send(open.clone());
    page.send(ActMsg::Line("crash broker-1".into()));
    let stored = storage::load(KEY).expect("a run");

    let mut next = visit(PLAIN, "", "");
    storage::testing::plant(KEY, &stored);
    next.feed(crate::screens::Input::Storage);
    next.send(open);
    assert_eq!(next.model.session.interventions(), page.model.session.interventions());
    next.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
    assert_eq!((report(&next).progress.points, storage::load(KEY)), (5, Some(String::new())));
}

#[test]
fn an_unfinished_challenge_of_an_earlier_release_continues() {
    const KEY: &str = "unfinished.02-another-leader";
    let open = TaskMsg::Item("challenge 02-another-leader".into());
    let mut page = visit(PLAIN, "", "");
    page.send(open.clone());
    page.send(ActMsg::Line("crash broker-1".into()));
    let old = serde_json::json!({"format": 1, "run": page.model.text(), "bookmark": "level 0,0, 02-another-leader"});

    let mut next = visit(PLAIN, "", "");
    storage::testing::plant(KEY, &old.to_string());
    next.send(open);
    assert_eq!(next.model.session.interventions(), page.model.session.interventions());
    assert_eq!((next.model.shelf.kept.attempts.len(), storage::load(KEY)), (1, Some(String::new())));
}
