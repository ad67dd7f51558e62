//! What must not be forgotten in the sandbox, a lesson or a challenge, one case at a time.

use super::properties::compare;
use crate::activities::challenge::ChallengeMsg;
use crate::activities::compare::CompareMsg;
use crate::activities::lesson::LessonMsg;
use crate::address::Place;
use crate::model::why::WhyMsg;
use crate::model::{ActMsg, Model, Msg, Overlay, PageMsg, PresentMsg, RunMsg, TimeMsg};
use crate::run::select::{Ask, Selection};
use crate::screens::backup::{self, BackupMsg};
use crate::screens::setup::SetupMsg;
use crate::storage::testing;
use crate::view::screens::test_page::TestPage;
use kraftscope_core::decision::Origin;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::Query;

const TASK: &str = "lesson=03-leader-dies&card=8";

pub(super) fn act(page: &mut TestPage, line: &str) {
    page.send(ActMsg::Line(line.into()));
    page.rest();
}

pub(super) fn broken(line: &str) -> TestPage {
    let mut page = TestPage::start("sandbox");
    act(&mut page, line);
    page
}

fn link_with(line: &str) -> String {
    Place::Run(Model::after(ActMsg::Line(line.into())).text()).to_string()
}

pub(super) fn screen(page: &mut TestPage) -> String {
    page.rest();
    page.model.dismiss_notice();
    page.render().html
}

#[track_caller]
pub(super) fn check_reload(page: &mut TestPage) {
    let before = screen(page);
    page.reload();
    assert_eq!(compare(&before, &screen(page)), Ok(()));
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
    assert_eq!(compare(&done, &screen(&mut page)), Ok(()));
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

#[test]
fn a_reload_keeps_the_line_numbers_of_a_comparison() {
    let numbers = |page: &TestPage| {
        let steps = &page.model.activity.comparison().expect("a comparison").setup.script.steps;
        Vec::from_iter(steps.iter().map(|step| step.number))
    };
    let mut page = TestPage::start("sandbox");
    page.send(CompareMsg::Load(include_str!("../../../../compare/leader-crash.txt").to_owned()));
    page.rest();
    let before = numbers(&page);
    page.reload();
    page.rest();
    assert!(before.iter().any(Option::is_some));
    assert_eq!(numbers(&page), before);
}

#[test]
fn a_reload_keeps_the_status_of_the_backup_dialog_above_a_lesson() {
    let mut page = TestPage::start(TASK);
    act(&mut page, "crash broker-1");
    page.send(BackupMsg::Save);
    check_reload(&mut page);
    assert_eq!(page.screens.backup.stage, backup::Stage::Downloaded);
}

#[test]
fn a_link_closes_the_search_of_the_run_that_it_replaces() {
    let mut page = broken("crash broker-2");
    page.send(PageMsg::Open(Overlay::Search));
    page.visit(&link_with("isolate broker-3"));
    assert_eq!(page.model.overlay, None);
}

#[test]
fn back_restores_the_way_to_the_card_that_a_new_run_has_replaced() {
    let mut page = TestPage::start(TASK);
    let card = page.model.place();
    page.send(RunMsg::Fresh);
    page.visit("lesson=02");
    assert!(page.back());
    assert_eq!(page.model.suspended_card, card);
}

#[test]
fn a_reload_keeps_the_cursor_and_the_scene_in_a_labs_run() {
    let mut page = TestPage::start("lab=vote");
    page.rest();
    page.send(TimeMsg::Back);
    page.send(PageMsg::Scene("cluster".into()));
    page.rest();
    let shown = (page.model.position(), page.model.subject());
    check_reload(&mut page);
    assert_eq!((page.model.position(), page.model.subject()), shown);
}

#[test]
fn a_reload_during_a_visit_to_an_earlier_moment_keeps_the_why_card() {
    let mut page = TestPage::start("sandbox");
    page.run_until("time >= 15s");
    act(&mut page, "pause broker-3");
    page.run_until("time >= 20s");
    let query = Query::parse("high-watermark", &page.model.session.names()).expect("a question");
    page.send(WhyMsg::Ask(query));
    let origin = page.model.position();
    let contents = page.model.why_contents().expect("an answer");
    let checks = &contents.decision().expect("a decision").checks;
    let mut inputs = checks.iter().flat_map(|check| &check.operands);
    let input = inputs.rfind(|input| input.origin == Origin::FetchOffset).expect("an input");
    page.send(WhyMsg::Trace(*input));
    assert!(page.model.position() < origin);
    check_reload(&mut page);
    page.send(WhyMsg::Return);
    assert_eq!(page.model.position(), origin);
}

#[test]
fn a_link_says_where_the_users_run_is_kept_and_search_finds_it() {
    let mut page = broken("crash broker-2");
    page.reopen(&link_with("isolate broker-3"));
    assert_eq!(page.model.notice().map(|notice| notice.key), Some("notice.loaded.kept"));
    act(&mut page, "crash broker-1");
    page.visit("search=earlier runs");
    assert!(screen(&mut page).contains("Broker 2 crashes"));
}

#[test]
fn loading_the_users_own_run_does_not_say_that_it_is_kept_elsewhere() {
    let mut page = broken("crash broker-2");
    page.send(RunMsg::Load(page.model.text()));
    assert!(page.model.earlier_runs().is_empty());
    assert_eq!(page.model.notice().map(|notice| notice.key), Some("notice.loaded"));
}

#[test]
fn acting_in_the_middle_of_a_restored_beat_leaves_no_branch() {
    let mut page = TestPage::start("sandbox");
    page.send(RunMsg::Load("topic orders partitions 1 replicas 3\nproducer topics orders interval 400ms\n----\nuntil acked >= 1\n".into()));
    page.send(TimeMsg::Forward);
    page.play(2);
    page.reload();
    assert!(page.model.session.end() > page.model.session.event());
    page.send(ActMsg::Line("crash broker-2".into()));
    let notice = page.model.notice().map(|notice| notice.key);
    assert_eq!((page.model.session.branch_count(), notice), (1, Some("notice.done")));
}

#[test]
fn repeating_the_actions_leaves_out_a_record_for_a_removed_topic() {
    let mut page = broken("call producer-1 send orders-0 - value tea");
    act(&mut page, "crash broker-2");
    page.send(SetupMsg::RemoveTopic(0));
    page.send(SetupMsg::ApplyAgain);
    page.rest();
    assert!(page.model.text().contains("crash broker-2") && !page.model.text().contains("tea"));
    check_reload(&mut page);
}
