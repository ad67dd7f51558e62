//! The ways in which the page used to forget, one by one.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::compare::CompareMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::what_if::{WhatIfMsg, what_if_offers};
use crate::address::Place;
use crate::model::{ActMsg, Model, Msg, PageMsg, PresentMsg, RunMsg, TimeMsg};
use crate::run::select::{Ask, Selection};
use crate::screens::plan::{Entry, PlanEditorMsg};
use crate::storage::{self, testing};
use crate::view::screens::test_page::TestPage;
use kraftscope_core::world::action::Action;

const TASK: &str = "lesson=03-leader-dies&card=8";

fn act(page: &mut TestPage, line: &str) {
    page.send(ActMsg::Line(line.into()));
    page.rest();
}

fn broken(line: &str) -> TestPage {
    let mut page = TestPage::start("sandbox");
    act(&mut page, line);
    page
}

fn link_with(line: &str) -> String {
    Place::Run(Model::after(ActMsg::Line(line.into())).text()).to_string()
}

fn screen(page: &mut TestPage) -> String {
    page.rest();
    page.model.dismiss_notice();
    page.render().html
}

#[track_caller]
fn check_reload(page: &mut TestPage) {
    let before = screen(page);
    page.reload();
    assert_eq!(super::properties::compare(&before, &screen(page)), Ok(()));
}

fn finished_lesson() -> TestPage {
    let mut page = TestPage::start("lesson=03-leader-dies");
    while page.model.activity.lesson().expect("a lesson").has_next() {
        for msg in [LessonMsg::Answer(0), LessonMsg::Run, LessonMsg::Skip] {
            page.send(msg);
        }
        if page.model.activity.lesson().expect("a lesson").now().goal.is_some() {
            page.send(LessonMsg::Solve);
            page.send(LessonMsg::Skip);
        }
        page.send(LessonMsg::Next);
    }
    page
}

#[test]
fn a_finished_lesson_keeps_its_summary_and_its_answers() {
    let mut page = finished_lesson();
    let record = page.model.record("03-leader-dies").expect("a record").to_owned();
    let summary = screen(&mut page);
    check_reload(&mut page);
    page.send(LessonMsg::Open("04".into()));
    assert!(page.back());
    assert!(screen(&mut page) == summary);
    assert_eq!(page.model.record("03-leader-dies"), Some(&*record));
    page.reopen("lesson=03-leader-dies&card=2");
    page.send(LessonMsg::Card(usize::from(u8::MAX)));
    assert_eq!(page.model.activity.lesson().map(|it| it.record()), Some(record));
}

#[test]
fn closing_a_comparison_after_a_reload_returns_to_the_users_run() {
    let mut page = broken("crash broker-2");
    let own = screen(&mut page);
    page.send(CompareMsg::Toggle);
    check_reload(&mut page);
    page.send(CompareMsg::Close);
    assert!(screen(&mut page) == own);
}

#[test]
fn sandbox_returns_to_the_users_run_after_someone_elses_link() {
    for is_new_tab in [false, true] {
        testing::clear();
        let mut page = broken("crash broker-2");
        let own = page.model.text();
        let link = link_with("isolate broker-3");
        if is_new_tab {
            page.reopen(&link)
        } else {
            page.visit(&link)
        }
        assert!(page.model.text().contains("isolate broker-3"));
        page.reopen("teach");
        page.send(PageMsg::Sandbox);
        assert_eq!(page.model.text(), own);
    }
}

#[test]
fn acting_in_a_links_run_leaves_the_users_run_among_the_earlier_ones() {
    let mut page = broken("crash broker-2");
    let own = page.model.text();
    page.visit(&link_with("isolate broker-3"));
    act(&mut page, "crash broker-1");
    page.send(RunMsg::Reseed);
    page.reopen("sandbox");
    assert!(page.model.text().contains("crash broker-1"));
    assert_eq!(Vec::from_iter(page.model.earlier_runs().iter().map(|run| &run.run)), [&own]);
    page.send(RunMsg::Reopen(own.clone()));
    assert_eq!(page.model.text(), own);
}

#[test]
fn the_runs_of_two_tabs_both_outlive_the_browser() {
    let mut first = broken("crash broker-1");
    first.save();
    let mut tab = testing::Tab::default();
    let mut second = tab.enter(|| TestPage::start(""));
    tab.enter(|| {
        act(&mut second, "crash broker-2");
        second.save();
    });
    act(&mut first, "crash broker-3");
    first.reopen("");
    assert!(first.model.text().contains("crash broker-3"));
    assert!(first.model.earlier_runs().iter().any(|run| run.run.contains("crash broker-2")));
}

#[test]
fn the_oldest_run_is_offered_as_a_file_when_it_has_to_make_room() {
    let mut page = broken("crash broker-1");
    let oldest = page.model.text();
    for seed in 0..21 {
        page.send(RunMsg::Load(format!("seed {}\n----\nuntil ready\n", seed + 100)));
        if seed < 20 {
            assert_ne!(page.model.notice().map(|notice| notice.key), Some("notice.runs-full"));
            page.send(ActMsg::Line("crash broker-2".into()));
        }
    }
    let button = page.model.notice().and_then(|notice| notice.back.clone()).map(|(_, msg)| *msg);
    assert_eq!(button, Some(Msg::from(RunMsg::Download(oldest))));
    assert_eq!(page.model.earlier_runs().len(), 20);
}

#[test]
fn both_branches_outlive_the_browser() {
    let mut page = broken("crash broker-1");
    page.send(TimeMsg::ToStart);
    page.run_until("ready");
    act(&mut page, "crash broker-2");
    let branches = page.model.session.branches(page.model.lang);
    page.reopen("");
    assert_eq!((branches.len(), &branches), (2, &page.model.session.branches(page.model.lang)));
}

#[test]
fn a_solved_task_is_still_done_after_back_and_next() {
    let mut page = TestPage::start(TASK);
    act(&mut page, "crash broker-1");
    act(&mut page, "crash broker-2");
    page.send(LessonMsg::Skip);
    let done = screen(&mut page);
    page.send(LessonMsg::Previous);
    page.send(LessonMsg::Next);
    assert!(page.model.activity.lesson().is_some_and(|lesson| lesson.progress().reached));
    assert_eq!(super::properties::compare(&done, &screen(&mut page)), Ok(()));
    page.send(LessonMsg::Again);
    page.send(LessonMsg::Previous);
    page.send(LessonMsg::Next);
    assert!(page.model.activity.lesson().is_some_and(|lesson| !lesson.progress().reached));
}

#[test]
fn an_unfinished_challenge_continues_until_it_is_started_again() {
    let mut page = TestPage::start("challenge=07");
    act(&mut page, "crash broker-3");
    page.visit("lesson=01");
    page.reopen("challenge=07");
    assert!(page.model.text().contains("crash broker-3"));
    page.send(ChallengeMsg::Again);
    page.visit("lesson=01");
    page.visit("challenge=07");
    assert!(!page.model.text().contains("crash broker-3"));
}

#[test]
fn a_reload_keeps_an_open_hint() {
    let mut page = TestPage::start(TASK);
    page.send(LessonMsg::Hint);
    check_reload(&mut page);
    assert_eq!(page.model.activity.lesson().map(|lesson| lesson.progress().hints), Some(1));
}

#[test]
fn a_reload_during_a_wrong_answers_story_continues_to_the_verdict() {
    let mut page = TestPage::start("lesson=03-leader-dies");
    let cards = &page.model.activity.lesson().expect("a lesson").lesson.cards;
    let options = |card: usize| (0..4).map(move |option| (card, option));
    let mut all = (0..cards.len()).flat_map(options);
    let (card, option) = all.find(|&(card, option)| cards[card].story(option).is_some()).expect("a story");
    page.send(LessonMsg::Card(card));
    page.send(LessonMsg::Answer(option));
    page.send(crate::activities::answer_story::OpenStory(card, option));
    page.send(TimeMsg::Forward);
    assert!(page.model.origin().is_some());
    check_reload(&mut page);
    page.send(PageMsg::Return);
    assert!(page.model.activity.lesson().is_some_and(|lesson| lesson.progress().ran));
}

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
    assert_eq!(super::properties::compare(&card, &screen(&mut page)), Ok(()));
}

#[test]
fn a_reload_keeps_an_open_message_and_the_what_if_that_loses_it() {
    let mut page = TestPage::start("lesson=01-partition");
    page.send(PresentMsg::Toggle);
    page.send(LessonMsg::Answer(0));
    page.send(LessonMsg::Run);
    while page.model.session.history().sim().packets().next().is_none() {
        page.model.session.step();
    }
    page.model.follow();
    let (id, _) = page.model.session.history().sim().packets().next().expect("a message");
    page.send(PageMsg::Ask(Ask::Click(Selection::Flight(id), Default::default())));
    check_reload(&mut page);
    assert!(page.model.message_card().is_some());
    page.send(ActMsg::Intercept(Action::Drop(id)));
    check_reload(&mut page);
    assert!(page.model.activity.what_if().is_some());
}

/// Stores a tab as 0.1 did, and opens it.
fn open_old(values: [(&str, &str); 3]) -> TestPage {
    testing::clear();
    for (name, text) in values {
        testing::plant(name, text);
    }
    TestPage::start("")
}

#[test]
fn the_runs_and_bookmarks_of_an_earlier_release_open() {
    let own = Model::after(ActMsg::Line("crash broker-2".into())).text();
    let drawn = "whiteboard=lagging-followers&play=start";
    let cases = [
        ("challenge=02-another-leader", "level 1,0, 02-another-leader".to_owned()),
        ("challenge=02-another-leader", "level 02-another-leader".to_owned()),
        ("claim=05-stale-reads", "claim 05-stale-reads".to_owned()),
        ("lesson=04-isr", "04-isr open".to_owned()),
        ("passage=04-isr&card=2", "passage 04-isr 2".to_owned()),
        ("lab=1", format!("incident lab={}", kraftscope_tutorials::labs::NAMES[0])),
        (drawn, format!("drawn {drawn}")),
        ("home", "home".to_owned()),
    ];
    for (link, bookmark) in cases {
        testing::clear();
        let shown = &TestPage::start(link).model;
        let mut page = open_old([("session", &shown.text()), ("lesson", &bookmark), ("own", &own)]);
        assert_eq!(page.model.place(), shown.place(), "{bookmark}");
        page.save();
        assert_eq!(storage::load("lesson"), None);
        page.send(PageMsg::Sandbox);
        assert_eq!(page.model.text(), own, "{bookmark}");
    }
}

#[test]
fn a_run_of_an_earlier_release_opens_in_its_scene_with_the_previous_run() {
    let run = Model::after(ActMsg::Line("crash broker-2".into())).text();
    let previous = Model::after(ActMsg::Line("crash broker-3".into())).text();
    let mut page = open_old([("session", &run), ("scene", "v1 quorum"), ("own", &previous)]);
    assert_eq!((page.model.text(), page.model.scene_name()), (run, Some("quorum".to_owned())));
    page.send(RunMsg::Swap);
    assert_eq!(page.model.text(), previous);
}
