use super::*;
use crate::activities::challenge::task::TaskMsg;
use crate::activities::compare::CompareMsg;
use crate::activities::open::Open;
use crate::address::Place;
use crate::model::ActMsg;
use crate::model::coursework::PROGRESS;
use crate::screens::assign::{self, AssignMsg};
use crate::screens::drafts::Kind;
use crate::screens::editor::EditorMsg;
use crate::screens::files::FilesMsg;
use crate::screens::homework::{FormMsg, HomeworkMsg};
use crate::screens::lab::{LabMsg, Notebook};
use crate::screens::plan::PlanEditorMsg;
use crate::screens::test_page::TestPage;
use crate::screens::whiteboard::BoardMsg;

const HOMEWORK: &str = "task 3\ntitle Replication\nenter name\nitem lesson 04-isr\n";
const FORMAT_1: &str = "kraftscope work 1\n{\"checksum\": \"c0af01cc\",\n\"pieces\": {\"progress.04-isr\": \"04-isr v2 2 0,1,-\"}}\n";

pub(super) fn other_browser(fragment: &str) -> TestPage {
    storage::testing::clear();
    TestPage::open(fragment)
}

pub(super) fn saved(page: &mut TestPage) -> String {
    page.send(BackupMsg::Save);
    page.download().1
}

pub(super) fn drop_file(page: &mut TestPage, text: &str) {
    page.send(FilesMsg::Read(Ok(vec![File { name: "a.txt".into(), bytes: text.into() }])));
}

fn work_of(page: &TestPage) -> Work {
    work::collect(&page.model)
}

fn kinds(work: &Work) -> String {
    let mut kinds: Vec<_> = work.keys().map(|name| work::split(name).0).collect();
    kinds.dedup();
    kinds.join(" ")
}

pub(super) fn file_with(pieces: &[(&str, &str)]) -> String {
    file::write(&pieces.iter().map(|(name, text)| (name.to_string(), text.to_string())).collect())
}

#[test]
fn a_run_whose_only_action_was_undone_counts_as_work() {
    let mut page = TestPage::open("sandbox");
    assert!(!work_of(&page).contains_key(work::RUN));
    page.send(ActMsg::Line("crash broker-2".into()));
    page.send(ActMsg::Undo);
    assert!(work_of(&page).contains_key(work::RUN));
}

#[test]
fn a_students_work_moves_to_another_browser() {
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash broker-2".into()));
    page.go("lesson=04-isr&card=2");
    page.go("lab=high-watermark");
    page.send(LabMsg::Edit("1 +\n2".into(), None));
    let logbook = r#"{"format":1,"progress":{"seed":7,"commands":["changes"]}}"#;
    storage::import::<crate::screens::incident::Logbook>("oncall.09-flapping", logbook).unwrap();
    storage::testing::plant(crate::screens::drill::STORAGE_KEY, "drills 2\nrule vote 4 0\n");
    page.send(Place::Task(HOMEWORK.into()).open());
    page.send(HomeworkMsg::Form(FormMsg::Name("张伟".into())));
    let work = work_of(&page);
    assert_eq!(kinds(&work), "drills homework lab oncall open-homework progress run");
    let text = saved(&mut page);
    let mut other = other_browser("learn");
    drop_file(&mut other, &format!("\u{feff}{}", text.replace('\n', "\r\n")));
    assert_eq!(work_of(&other), work);
    assert!(other.model.shows_checklist() && other.model.page.is_none());
    drop_file(&mut other, &text);
    assert_eq!(other.screens.backup.stage, Stage::NothingNew);
}

/// Another browser, which has loaded this page's backup.
fn restored(page: &mut TestPage) -> TestPage {
    let text = saved(page);
    let mut other = other_browser("learn");
    drop_file(&mut other, &text);
    other
}

#[test]
fn a_run_keeps_its_warning() {
    let run =
        kraftscope_core::history::seal("format 4\nrelease 3.5\nlimit brokers log-dirs 2\n----\n".into());
    let mut page = TestPage::open(&Place::Run(run).to_string());
    let text = saved(&mut page);
    let mut other = other_browser("sandbox");
    drop_file(&mut other, &text);
    assert_eq!(other.model.notice().map(|notice| notice.key), Some("gap.log-dirs"));
}

#[test]
fn a_comparison_of_the_default_cluster_is_kept() {
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash broker-2".into()));
    page.send(CompareMsg::Toggle);
    assert_eq!(kinds(&work_of(&page)), "earlier-run run");
    assert!(restored(&mut page).model.is_comparing());
}

#[test]
fn a_comparison_behind_homework_is_kept() {
    let mut page = TestPage::open("sandbox");
    page.send(CompareMsg::Toggle);
    page.send(TaskMsg::Open(HOMEWORK.into()));
    let mut other = restored(&mut page);
    assert!(other.model.shows_checklist());
    other.send(TaskMsg::Leave);
    assert!(other.model.is_comparing());
}

#[test]
fn a_comparison_behind_a_challenge_is_kept_with_the_attempt_and_the_run() {
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash broker-2".into()));
    page.send(CompareMsg::Toggle);
    page.go("challenge=02-another-leader");
    let mut other = restored(&mut page);
    assert!(other.model.is_comparing());
    other.send(CompareMsg::Close);
    assert!(other.model.profile().is_attempt);
    assert_eq!(other.model.own_text(), page.model.own_text());
}

#[test]
fn a_teachers_drafts_move_to_another_browser() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::Toggle(1));
    page.send(AssignMsg::Title("Week 2".into()));
    page.send(EditorMsg::Type("# Half a lesson".into()));
    assign::remember(HOMEWORK);
    crate::screens::grading::Decisions::decide("grades.00000000", "a reply", 50.into());
    let work = work_of(&page);
    assert_eq!(kinds(&work), "drafts grades task");
    let text = saved(&mut page);
    let mut other = other_browser("teach");
    drop_file(&mut other, &text);
    assert_eq!(work_of(&other), work);
    assert_eq!(Kind::Lesson.drafts(), ["# Half a lesson"]);
}

#[test]
fn an_open_task_keeps_its_run_and_name_and_the_run_behind_it() {
    let task = "task 1\nenter name\nlevel 1\ngoal leader orders-0 = broker-2\npar 1\nbrokers 3\n\
                topic orders partitions 1 replicas 3 first-broker 1\n----\nuntil ready\n";
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash broker-2".into()));
    page.send(Place::Task(task.into()).open());
    page.send(ActMsg::Line("crash broker-3".into()));
    page.send(TaskMsg::Enter("Anna".into()));
    let work = work_of(&page);
    assert!(work["attempt"].contains("Anna") && work["run"].contains("crash broker-2"), "{work:?}");
    let text = saved(&mut page);
    let mut other = other_browser("sandbox");
    drop_file(&mut other, &text);
    assert_eq!(work_of(&other), work);
}

#[test]
fn only_the_work_that_the_user_selects_is_replaced() {
    let text = file_with(&[
        ("progress.a", "a 1 done"),
        ("progress.b", "b 1 done"),
        ("progress.c", "c 3 done"),
        ("progress.new", "new 1 done"),
    ]);
    let after = |decision: crate::screens::AppMsg| {
        let mut page = other_browser("learn");
        storage::testing::plant(PROGRESS, "a 2 done\nb 2 done\nc 2 done\nold 2 done");
        drop_file(&mut page, &text);
        page.send(BackupMsg::Toggle("progress.b".into()));
        page.send(decision);
        work_of(&page).into_values().collect::<Vec<_>>().join(", ").replace(" done", "")
    };
    assert_eq!(after(PageMsg::Close.into()), "a 2, b 2, c 2, old 2");
    assert_eq!(after(BackupMsg::Keep.into()), "a 2, b 2, c 2, new 1, old 2");
    assert_eq!(after(BackupMsg::Replace.into()), "a 1, b 2, c 2, new 1, old 2");
}

#[test]
fn an_open_lesson_or_lab_continues_from_the_loaded_work() {
    let text = saved(&mut TestPage::open("lesson=04-isr&card=3"));
    let mut page = other_browser("lesson=04-isr");
    drop_file(&mut page, &text);
    page.send(BackupMsg::Replace);
    assert_eq!(page.model.place(), Some(Place::Lesson("04-isr".into(), Some(3))));
    page.go("lab=high-watermark");
    page.send(LabMsg::Edit("1".into(), None));
    drop_file(&mut page, &file_with(&[("lab.high-watermark", r#"{"format":1,"rule":"2","hints":2}"#)]));
    page.send(BackupMsg::Replace);
    page.send(LabMsg::Edit("3".into(), None));
    assert_eq!(Notebook::load("high-watermark").hints, 2);
}

fn drawn(text: &str) -> TestPage {
    let mut page = other_browser("whiteboard");
    assert_eq!(work_of(&page), Work::new());
    page.send(BoardMsg::Type(text.into()));
    page
}

#[test]
fn a_drawing_moves_to_another_browser_and_replaces_none() {
    let mut page = drawn("partition\nB1: 1 1 2\nB2: 1");
    let place = page.model.place();
    page.go("learn");
    let text = saved(&mut page);
    assert!(text.starts_with("kraftscope work 5\n"), "{text}");
    let mut other = other_browser("learn");
    drop_file(&mut other, &text);
    other.go("whiteboard");
    assert_eq!(other.model.place(), place);
    let mut other = drawn("half a drawing");
    let own = other.model.place();
    drop_file(&mut other, &text);
    assert_eq!((other.model.place(), Kind::Drawing.drafts().len()), (own, 2));
}

#[test]
fn every_edited_plan_is_saved_and_loaded_beside_the_others() {
    let mut page = TestPage::open("plan=elections");
    page.send(PlanEditorMsg::Toggle(1));
    page.go("plan=replication");
    page.send(PlanEditorMsg::Toggle(1));
    let plans = Kind::Plan.drafts();
    let text = saved(&mut page);
    let mut other = other_browser("plan=replication");
    other.send(PlanEditorMsg::Toggle(2));
    drop_file(&mut other, &text);
    assert_eq!(Kind::Plan.drafts().len(), 3);
    assert_eq!(Kind::Plan.drafts()[..2], plans);
}

/// Loads one piece, and returns the key of the notice.
fn load_piece(page: &mut TestPage, name: &str, text: &str) -> Option<&'static str> {
    drop_file(page, &file_with(&[(name, text)]));
    if matches!(page.screens.backup.stage, Stage::Choosing(_)) {
        page.send(BackupMsg::Replace);
    }
    page.model.notice().map(|notice| notice.key)
}

#[test]
fn work_in_a_newer_format_is_neither_replaced_nor_loaded() {
    let json = [r#"{"format":1,"rule":"old"}"#, r#"{"format":4,"passed":true}"#];
    for (piece, key, [old, new]) in [
        ("lab.vote", "lab.vote", json),
        ("oncall.09-flapping", "oncall.09-flapping", json),
        ("homework.0", "homework.0", json),
        ("grades.0", "grades.0", json),
        ("drafts.drawing", "drafts.drawing", [r#"{"format":1,"texts":["1"]}"#, json[1]]),
        ("drills", "drills", ["drills 1\nrule vote 4 0\n", "drills 3\n"]),
        ("progress.04-isr", PROGRESS, ["04-isr v2 2 0,1,-", "04-isr v4 7"]),
    ] {
        for (stored, loaded) in [(new, old), (old, new)] {
            let mut page = other_browser("teach");
            storage::testing::plant(key, stored);
            assert_eq!(load_piece(&mut page, piece, loaded), Some("backup.loaded.newer"), "{piece}");
            assert_eq!(storage::testing::stored(key).as_deref(), Some(stored));
        }
    }
}

#[test]
fn a_file_in_any_earlier_format_is_read() {
    for format in 1..=4 {
        let text = FORMAT_1.replace("work 1", &format!("work {format}"));
        assert_eq!(file::read(&text), Ok([("progress.04-isr".into(), "04-isr v2 2 0,1,-".into())].into()));
    }
}

#[test]
fn a_wrong_damaged_or_newer_file_changes_nothing() {
    let mut page = TestPage::open("learn");
    page.send(BackupMsg::Save);
    assert_eq!(page.screens.backup.stage, Stage::NothingToSave);
    for (text, error) in [
        ("", FileError::Foreign),
        ("brokers 5\n----\nrun 1s\n", FileError::Foreign),
        (&FORMAT_1[..60], FileError::Damaged),
        (&FORMAT_1.replace("0,1", "0,2"), FileError::Damaged),
        (&FORMAT_1.replace("work 1", "work one"), FileError::Damaged),
        (&FORMAT_1.replace("work 1", "work 6"), FileError::Newer),
        (&file_with(&[("progress.a", "a 1"), ("quiz.a", "1")]), FileError::Newer),
    ] {
        drop_file(&mut page, text);
        assert_eq!(page.screens.backup.stage, Stage::Failed(error), "{text}");
        assert_eq!(work_of(&page), Work::new());
    }
}

#[test]
fn a_run_that_does_not_load_is_reported() {
    let mut page = TestPage::open("learn");
    drop_file(&mut page, &file_with(&[("run", "format 99\n")]));
    assert_eq!(page.model.notice().map(|notice| notice.key), Some("notice.not-loaded"));
}

#[test]
fn a_lecturers_own_plan_moves_to_another_browser_in_format_3() {
    let mut page = TestPage::open("plan=blank");
    page.send(PlanEditorMsg::Title("Week 3".into()));
    let plans = crate::screens::plan::own_plans();
    let text = saved(&mut TestPage::open("teach"));
    assert!(text.starts_with("kraftscope work 5\n") && text.contains("title Week 3"), "{text}");
    drop_file(&mut other_browser("teach"), &text);
    assert_eq!(storage::testing::Tab::default().enter(crate::screens::plan::own_plans), plans);
}
