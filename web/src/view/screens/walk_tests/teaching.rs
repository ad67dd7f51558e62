//! What must not be forgotten in plans, classes, homework and the tools of authors.

use super::cases::{act, broken, check_reload, screen};
use super::properties::compare;
use crate::activities::challenge::task::TaskMsg;
use crate::activities::drawn::DrawnMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::what_if::{WhatIfMsg, what_if_offers};
use crate::address::{Continuation, Page, Place};
use crate::model::{Overlay, PageMsg, PresentMsg, TimeMsg};
use crate::screens::challenge_draft::ChallengeDraftMsg;
use crate::screens::drill::{DrillMsg, Reply};
use crate::screens::homework::{FormMsg, HomeworkMsg};
use crate::screens::lab::{LabMsg, Notebook};
use crate::screens::plan::{Entry, PlanEditorMsg, own_plans};
use crate::screens::whiteboard::{BoardMsg, Errand};
use crate::view::screens::test_page::TestPage;
use kraftscope_grading::Task;
use kraftscope_tutorials::drill::Choice;

#[test]
fn a_reload_inside_a_what_if_inside_a_class_keeps_all_three() {
    let mut page = TestPage::start("plan=replication");
    page.send(PlanEditorMsg::Present(Entry::Step(2)));
    for _ in 0..3 {
        page.send(PresentMsg::Advance(TimeMsg::Forward));
    }
    let card = screen(&mut page);
    for _ in 0..2 {
        let offer = what_if_offers(&page.model).suggested.remove(0);
        page.send(WhatIfMsg::Suppose(Box::new(offer)));
        page.rest();
    }
    check_reload(&mut page);
    assert!(page.model.activity.what_if().is_some());
    page.send(PageMsg::Return);
    assert_eq!(compare(&card, &screen(&mut page)), Ok(()));
}

#[test]
fn back_from_a_class_returns_to_the_plan_as_it_was_left() {
    let mut page = TestPage::start("plan=replication");
    page.send(PlanEditorMsg::Toggle(1));
    let editor = screen(&mut page);
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    let title = screen(&mut page);
    let plan = page.model.place();
    assert!(page.back());
    assert_eq!((page.model.place(), page.model.presentation.is_on), (plan, false));
    assert_eq!(compare(&editor, &screen(&mut page)), Ok(()));
    assert!(page.forward());
    assert_eq!(compare(&title, &screen(&mut page)), Ok(()));
}

#[test]
fn starting_a_class_again_adds_no_history_entry() {
    let mut page = TestPage::start("plan=replication");
    for _ in 0..3 {
        page.send(PlanEditorMsg::Present(Entry::Title(false)));
        page.send(PresentMsg::Toggle);
    }
    assert_eq!((page.back(), page.back()), (true, false));
}

#[test]
fn a_class_explains_its_terms_before_and_after_a_reload() {
    let mut page = TestPage::start("plan=replication");
    page.send(PlanEditorMsg::Present(Entry::Step(2)));
    assert!(page.model.activity.lesson().is_some_and(|lesson| !lesson.terms.is_empty()));
    check_reload(&mut page);
}

#[test]
fn back_does_not_bring_back_a_deleted_plan() {
    let mut page = TestPage::start("plan=blank");
    page.send(PlanEditorMsg::AddText);
    assert_eq!(own_plans().len(), 1);
    page.send(PlanEditorMsg::Reset);
    assert!(page.back());
    assert_eq!((&page.model.page, own_plans().len()), (&Some(Page::Teach), 0));
}

#[test]
fn each_written_lesson_keeps_its_answers_even_if_another_has_its_title() {
    let first = include_str!("../../../../../tutorials/chapters/03-leader-dies/en.md");
    let second = include_str!("../../../../../tutorials/chapters/04-isr/en.md");
    let open = |page: &mut TestPage, text: &str| {
        page.reopen(&Place::Run(text.to_owned()).to_string());
        let cards = &page.model.activity.lesson().expect("a lesson").lesson.cards;
        let question = cards.iter().position(|card| card.predict.is_some()).expect("a question");
        page.send(LessonMsg::Card(question));
        page.model.activity.lesson().expect("a lesson").progress().answer
    };
    let mut page = TestPage::start("learn");
    for (text, answer) in [(first, 0), (second, 1)] {
        assert_eq!(open(&mut page, text), None);
        page.send(LessonMsg::Answer(answer));
    }
    assert_eq!([open(&mut page, first), open(&mut page, second)], [Some(0), Some(1)]);
    assert_eq!(open(&mut page, &first.replace("heartbeat", "heart beat")), None);
    page.send(LessonMsg::Answer(1));
    assert_eq!(open(&mut page, first), Some(0));
}

#[test]
fn back_leaves_an_edited_plan_and_forward_has_its_typed_topic() {
    let mut page = TestPage::start("teach");
    page.visit("plan=replication");
    page.send(PlanEditorMsg::TypeTopic("my orders?".into()));
    page.send(PlanEditorMsg::Swap(1, 0));
    assert!(page.back() && page.model.page == Some(Page::Teach));
    assert!(page.forward());
    assert_eq!(page.screens.plan.topic_name(), "my orders?");
}

#[test]
fn homework_names_the_step_at_which_its_lesson_continues() {
    let task = Task::read("task 5\nitem lesson 01-partition\n").expect("a task");
    let mut page = TestPage::start(&Place::Task(task.text()).to_string());
    page.send(HomeworkMsg::Open(task.items[0].clone()));
    page.send(LessonMsg::Answer(0));
    page.send(TaskMsg::List);
    let list = screen(&mut page);
    page.send(HomeworkMsg::Open(task.items[0].clone()));
    let step = page.model.activity.lesson().expect("a lesson").index + 1;
    assert!(list.contains(&format!("continue with step {step}")));
}

#[test]
fn back_returns_to_homework_that_was_left() {
    let task = Task::read("task 5\nitem lesson 01-partition\n").expect("a task");
    let mut page = TestPage::start(&Place::Task(task.text()).to_string());
    let list = screen(&mut page);
    page.send(TaskMsg::Leave);
    assert!(page.back());
    assert_eq!(compare(&list, &screen(&mut page)), Ok(()));
}

#[test]
fn homework_says_that_its_points_omit_written_answers() {
    for (question, has_note) in [("", false), ("? Why?\n", true)] {
        let task = Task::read(&format!("task 5\nitem lesson 01-partition\n{question}")).expect("a task");
        let mut page = TestPage::start(&Place::Task(task.text()).to_string());
        assert_eq!(screen(&mut page).contains("do not include written answers"), has_note);
    }
}

#[test]
fn the_drafts_of_challenges_are_listed_for_a_run_without_actions() {
    let mut page = TestPage::start("sandbox");
    page.send(PageMsg::Open(Overlay::Make));
    page.send(ChallengeDraftMsg::Title("Two copies".into()));
    page.visit("lesson=01");
    page.reopen("teach");
    page.send(PageMsg::Open(Overlay::Make));
    assert!(screen(&mut page).contains("Two copies"));
}

#[test]
fn a_challenge_is_created_from_the_users_run_also_after_a_lesson() {
    let mut page = broken("crash broker-2");
    page.run_until("fenced broker-2");
    page.visit("lesson=01");
    page.reopen("teach");
    page.send(PageMsg::Open(Overlay::Make));
    page.rest();
    assert!(page.screens.challenge_draft.reached().is_some_and(|reached| !reached.is_empty()));
    check_reload(&mut page);
}

#[test]
fn the_whiteboard_has_the_high_watermark_that_a_crashed_leader_had_reached() {
    let mut page = TestPage::start("sandbox");
    page.run_until("acked >= 13");
    act(&mut page, "crash broker-1");
    page.send(DrawnMsg::EditMoment);
    page.rest();
    let board = &page.screens.whiteboard;
    assert_eq!((board.state().high_watermark, board.lacks_history()), (Some(13), false));
}

#[test]
fn forward_to_the_run_of_a_drawing_does_not_call_it_replaced() {
    let mut page = TestPage::start("whiteboard=lagging-followers");
    page.send(BoardMsg::Request(Errand::Run(Continuation::Start)));
    act(&mut page, "crash broker-1");
    assert!(page.back() && page.forward());
    assert!(page.model.activity.drawn().is_some() && page.model.text().contains("crash broker-1"));
    assert_eq!(page.model.notice().map(|notice| notice.key), None);
}

#[test]
fn erasing_homework_keeps_a_lab_that_was_only_practised() {
    let mut page = TestPage::start("lab=vote");
    page.send(LabMsg::Edit("true".into(), None));
    let task = Task::read("task 5\nitem lab vote\n").expect("a task");
    page.visit(&Place::Task(task.text()).to_string());
    page.send(HomeworkMsg::Form(FormMsg::Erase));
    assert_eq!(Notebook::load("vote").rule.as_deref(), Some("true"));
    page.send(HomeworkMsg::Open(task.items[0].clone()));
    page.send(LabMsg::Edit("false".into(), None));
    page.send(LabMsg::Check);
    page.send(HomeworkMsg::Form(FormMsg::Erase));
    assert_eq!(Notebook::load("vote").rule, None);
}

#[test]
fn a_labs_result_says_that_the_rule_has_changed_since() {
    let mut page = TestPage::start("lab=vote");
    page.send(LabMsg::Edit("false".into(), None));
    page.send(LabMsg::Check);
    assert!(!screen(&mut page).contains("since this check"));
    page.send(LabMsg::Edit("true".into(), None));
    assert!(screen(&mut page).contains("since this check"));
    check_reload(&mut page);
}

#[test]
fn a_drill_of_the_homework_still_counts_after_the_browser_was_closed() {
    let task = Task::read("task 5\nitem drill vote-1\n").expect("a task");
    let mut page = TestPage::start(&Place::Task(task.text()).to_string());
    page.send(HomeworkMsg::Open(task.items[0].clone()));
    page.send(DrillMsg::Answer(Reply::Choice(Choice::No)));
    page.send(DrillMsg::Next);
    let question = screen(&mut page);
    page.reopen("drill=vote-1");
    assert_eq!(page.model.homework_item(), task.items.first());
    assert_eq!(compare(&question, &screen(&mut page)), Ok(()));
}

#[test]
fn back_from_a_link_with_a_rule_shows_the_users_own_rule() {
    let rule = |page: &TestPage| page.screens.lab.as_ref().expect("a lab").rule.clone();
    let mut page = TestPage::start("lab=high-watermark");
    page.send(LabMsg::Edit("1 + 1".into(), None));
    page.visit(&Place::Lab("high-watermark".into(), Some("0".into())).to_string());
    check_reload(&mut page);
    assert_eq!(rule(&page), "0");
    assert!(page.back() && rule(&page) == "1 + 1");
    assert!(page.forward() && rule(&page) == "0");
    page.send(LabMsg::Edit("0 + 2".into(), None));
    check_reload(&mut page);
    assert_eq!(rule(&page), "0 + 2");
}
