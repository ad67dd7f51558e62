//! Stored work in several tabs, with reloads, full storage and backups.

mod sequences;

use super::backup::BackupMsg;
use super::drill::{DrillMsg, Reply};
use super::homework::{FormMsg, HomeworkMsg, Student};
use super::incident::{IncidentMsg, Logbook};
use super::lab::{LabMsg, Notebook};
use super::test_page::TestPage;
use super::{Command, backup};
use crate::activities::challenge::task::TaskMsg;
use crate::activities::lesson::LessonMsg;
use crate::address::Place;
use crate::browser::TEST_RNG;
use crate::model::{ActMsg, PageMsg, TimeMsg};
use crate::storage;
use crate::storage::testing;
use kraftscope_core::rng::Rng;
use kraftscope_grading::Task;
use kraftscope_messages::files::File;
use kraftscope_tutorials::drill::Choice;
use serde_json::Value;

const TASK: &str = "task 4\nenter name\n? A?\n- [x] a\n- [ ] b\n? B?\n- [x] a\n- [ ] b\n? Why?\n\
    item drill vote-1\nitem lesson 04-isr\n";
/// The free-text question.
const ESSAY: usize = 2;
const INCIDENT: &str = "09-flapping";
const LAB: &str = "high-watermark";

fn task() -> Task {
    Task::read(TASK).expect("a task")
}

fn student() -> TestPage {
    TestPage::open(&Place::Task(task().text()).to_string())
}

fn open_item(page: &mut TestPage, index: usize) {
    page.send(HomeworkMsg::Open(task().items.remove(index)));
}

fn homework_key() -> String {
    format!("homework.{}", task().id())
}

fn parse(text: Option<String>) -> Value {
    serde_json::from_str(&text.unwrap_or_default()).unwrap_or_default()
}

fn stored_homework() -> Value {
    parse(testing::stored(&homework_key()))["state"].take()
}

fn save_backup(page: &mut TestPage) -> String {
    page.send(BackupMsg::Save);
    page.send(PageMsg::Close);
    page.download().1
}

fn load_backup(page: &mut TestPage, text: &str) {
    page.send(BackupMsg::Read(vec![File { name: "work.txt".into(), bytes: text.into() }]));
    page.send(BackupMsg::Replace);
    page.model.overlay = None;
}

/// Answers one question of each kind.
fn answer_each_kind(page: &mut TestPage) {
    page.send(HomeworkMsg::Form(FormMsg::Choose(0, 1)));
    open_item(page, 0);
    page.send(DrillMsg::Answer(Reply::Choice(Choice::No)));
    open_item(page, 1);
    page.send(LessonMsg::Card(2));
    page.send(LessonMsg::Answer(0));
    page.send(TaskMsg::List);
}

#[test]
fn a_backup_brings_back_the_erased_answers_of_its_own_attempt_only() {
    TEST_RNG.set(Some(Rng::new(1)));
    let [(_, bens), (mut page, annas)] = ["Ben", "Anna"].map(|name| {
        testing::clear();
        let mut page = student();
        page.send(HomeworkMsg::Form(FormMsg::Name(name.into())));
        open_item(&mut page, 0);
        let file = save_backup(&mut page);
        (page, file)
    });
    answer_each_kind(&mut page);
    let answered = stored_homework();
    for file in [&annas, &bens] {
        load_backup(&mut page, file);
        assert_eq!(stored_homework(), answered);
    }
    page.send(HomeworkMsg::Form(FormMsg::Erase));
    assert!(storage::names().iter().all(|name| !storage::load(name).expect("a value").contains("Anna")));
    load_backup(&mut page, &bens);
    let ben = stored_homework();
    assert!(
        ben["who"] == "Ben"
            && ben["replies"][0].is_null()
            && ben["work"]["drill vote-1"]["decided"][0].is_null()
    );
    page.send(HomeworkMsg::Form(FormMsg::Erase));
    load_backup(&mut page, &annas);
    assert_eq!(stored_homework(), answered);
}

#[test]
fn only_typing_may_wait_for_its_commit_and_unsent_work_is_merged() {
    let reports = |page: &TestPage| -> Vec<_> {
        let report = |command: &Command| match command {
            Command::ReportToCourse(report) => Some(report.clone()),
            _ => None,
        };
        page.commands.iter().filter_map(report).collect()
    };
    let visit = |data: Student| {
        testing::clear();
        let mut page = student();
        page.send(HomeworkMsg::Connect(data));
        page
    };
    let mut laptop = visit(Student::default());
    answer_each_kind(&mut laptop);
    laptop.send(HomeworkMsg::Form(FormMsg::Write(ESSAY, "Lag".into())));
    let waits: Vec<_> = reports(&laptop).iter().map(|report| report.is_typing).collect();
    assert_eq!(waits, [false, false, false, false, false, true]);
    let work = stored_homework()["work"].take();
    let mut phone = visit(Student::default());
    phone.send(HomeworkMsg::Form(FormMsg::Choose(1, 0)));
    phone.send(HomeworkMsg::Form(FormMsg::Write(ESSAY, "Epochs".into())));
    let [unsent_data, suspend_data] =
        [laptop, phone].map(|page| reports(&page).pop().expect("a report").suspend_data);
    let unsent_data = format!("damaged {unsent_data} {suspend_data}");
    visit(Student { suspend_data, unsent_data, ..Student::default() });
    assert_eq!(stored_homework()["work"], work);
    assert_eq!(stored_homework()["replies"].to_string(), r#"[[1,""],[0,""],[null,"Epochs\nLag"]]"#);
}

#[test]
fn an_older_tab_of_an_incident_switches_to_the_newer_attempt() {
    let [mut older, mut newer] = [(); 2].map(|()| TestPage::open(&format!("incident={INCIDENT}")));
    newer.send(IncidentMsg::Run("give-up".into()));
    let finished = Logbook::load(INCIDENT);
    assert!(finished.best.is_some());
    older.send(IncidentMsg::Run("help".into()));
    assert_eq!(Logbook::load(INCIDENT), finished);
    assert_eq!(older.model.notice().map(|notice| notice.key), Some("notice.other-tab"));
}

#[test]
fn a_task_with_one_challenge_shares_its_answers_and_solution_until_it_is_restarted() {
    let text = "task 1\n? A?\n- [x] a\n- [ ] b\nlevel 1\ngoal leader orders-0 = broker-2\npar 1\nbrokers 3\n\
                topic orders partitions 1 replicas 3 first-broker 1\n----\nuntil ready\n";
    let open = || TestPage::open(&Place::Task(text.into()).to_string());
    let work = |page: &mut TestPage| {
        crate::activities::challenge::task::task_state(&mut page.model)
            .map(|state| (state.replies[0].clone(), state.solved.is_some()))
            .expect("a task")
    };
    let mut older = open();
    let mut newer = open();
    newer.send(TaskMsg::Reply(kraftscope_grading::Reply::Chose(1)));
    newer.send(TaskMsg::Next);
    newer.send(ActMsg::Line("crash broker-1".into()));
    newer.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
    older.send(TaskMsg::Reply(kraftscope_grading::Reply::Chose(0)));
    for page in [&mut older, &mut open()] {
        assert_eq!(work(page), (kraftscope_grading::Reply::Chose(1), true));
    }
    newer.send(TaskMsg::Restart);
    older.send(TaskMsg::Enter("Anna".into()));
    for page in [&mut older, &mut newer, &mut open()] {
        assert_eq!(work(page), (kraftscope_grading::Reply::Nothing, false));
    }
}

#[test]
fn work_of_a_newer_release_is_never_overwritten() {
    let name = format!("lab.{LAB}");
    testing::plant(&name, r#"{"format":2}"#);
    TestPage::open(&format!("lab={LAB}")).send(LabMsg::Edit("1".into(), None));
    assert_eq!(Notebook::load(LAB).rule.as_deref(), Some("1"));
    assert!(!backup::is_stored());
    storage::save(&name, "a screen that bypasses `update`");
    assert_eq!(testing::stored(&name).as_deref(), Some(r#"{"format":2}"#));
}
