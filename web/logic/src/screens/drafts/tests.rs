use super::*;
use crate::model::{Overlay, PageMsg};
use crate::screens::assign::AssignMsg;
use crate::screens::backup::BackupMsg;
use crate::screens::challenge_draft::ChallengeDraftMsg;
use crate::screens::drafts::testing::{GOAL, edited, load_backup, making};
use crate::screens::editor::EditorMsg;
use crate::screens::exam::ExamMsg;
use crate::screens::plan::PlanEditorMsg;
use crate::screens::test_page::TestPage;
use crate::screens::whiteboard::BoardMsg;
use crate::storage::testing::{self, IS_FULL, Tab};

const KINDS: [Kind; 6] =
    [Kind::Lesson, Kind::Challenge, Kind::Drawing, Kind::Homework, Kind::Exam, Kind::Plan];

#[test]
fn two_tabs_that_edit_one_draft_keep_both_results() {
    let mut first = edited("a");
    let mut second = OpenDraft::default();
    second.resume(Kind::Lesson);
    first.edit(Kind::Lesson, "ab".into());
    second.edit(Kind::Lesson, "ac".into());
    first.edit(Kind::Lesson, "abd".into());
    assert_eq!(Kind::Lesson.drafts(), ["abd", "ac"]);
}

#[test]
fn typing_through_the_text_of_another_draft_does_not_replace_it() {
    edited("ab");
    let mut draft = edited("a");
    draft.edit(Kind::Lesson, "ab".into());
    draft.edit(Kind::Lesson, "abc".into());
    assert_eq!(Kind::Lesson.drafts(), ["abc", "ab"]);
}

#[test]
fn a_deleted_draft_can_be_restored() {
    let mut draft = edited("a");
    draft.update(Kind::Lesson, DraftMsg::Delete);
    assert_eq!((draft.text(), Kind::Lesson.drafts().len()), ("", 0));
    draft.update(Kind::Lesson, DraftMsg::Restore);
    assert_eq!((draft.text(), Kind::Lesson.drafts()), ("a", vec!["a".to_owned()]));
}

#[test]
fn long_drafts_fill_the_list_but_can_still_be_edited() {
    let mut long = edited(&"a".repeat(MAX_BYTES));
    assert!(edited("b").is_unsaved());
    long.edit(Kind::Lesson, "c".into());
    assert_eq!(Kind::Lesson.drafts(), ["c"]);
}

#[test]
fn a_draft_that_the_browser_refuses_is_reported() {
    let mut page = TestPage::open("whiteboard");
    IS_FULL.set(true);
    page.send(BoardMsg::Type("1 2\n1".into()));
    assert_eq!(page.model.notice().map(|notice| notice.key), Some("notice.not-kept"));
}

#[test]
fn a_goal_of_another_run_is_not_set_unseen() {
    making().send(ChallengeDraftMsg::Toggle(GOAL.into()));
    let mut page = TestPage::open("sandbox");
    page.send(PageMsg::Open(Overlay::Make));
    assert_eq!(page.screens.challenge_draft.draft().goals, [""; 0]);
    assert!(page.screens.challenge_draft.has_goals_of_another_run());
}

#[test]
fn a_backup_from_another_tab_has_every_kind() {
    let mut page = making();
    page.send(ChallengeDraftMsg::Title("Mine".into()));
    page.send(EditorMsg::Type("# Mine".into()));
    page.go("whiteboard");
    page.send(BoardMsg::Type("1 2\n1".into()));
    page.go("assign");
    page.send(AssignMsg::Title("Mine".into()));
    page.go("exam");
    page.send(ExamMsg::Title("Mine".into()));
    page.go("plan=replication");
    page.send(PlanEditorMsg::Toggle(1));
    let all = KINDS.map(Kind::drafts);
    assert_eq!(all.each_ref().map(Vec::len), [1; 6]);
    let backup = Tab::default().enter(|| {
        let mut page = TestPage::open("teach");
        page.send(BackupMsg::Save);
        page.download().1
    });
    testing::clear();
    load_backup(&backup);
    assert_eq!(KINDS.map(Kind::drafts), all);
}

#[test]
fn a_tab_keeps_its_earlier_draft_while_the_browser_refuses_it() {
    storage::save("editing", "# Half a lesson");
    IS_FULL.set(true);
    TestPage::open("teach");
    assert_eq!(storage::load("editing").as_deref(), Some("# Half a lesson"));
}
