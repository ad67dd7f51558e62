use super::*;
use crate::model::{ActMsg, Overlay, PageMsg, RunMsg, TimeMsg};
use crate::platform::storage::testing::{self, IS_FULL, Tab};
use crate::screens::assign::{self, AssignMsg};
use crate::screens::backup::BackupMsg;
use crate::screens::challenge_draft::ChallengeDraftMsg;
use crate::screens::editor::{self, EditorMsg};
use crate::screens::exam::ExamMsg;
use crate::screens::files::FilesMsg;
use crate::screens::plan::{self, PlanEditorMsg};
use crate::screens::test_page::TestPage;
use crate::screens::whiteboard::{self, BoardMsg};
use crate::screens::{Input, Link, Screens};
use crate::view::activities::challenge::authoring;
use kraftscope_messages::files::File;
use yew::{Callback, Html};

const KINDS: [Kind; 6] =
    [Kind::Lesson, Kind::Challenge, Kind::Drawing, Kind::Homework, Kind::Exam, Kind::Plan];
const GOAL: &str = "leader orders-0 = broker-2";

impl TestPage {
    /// The debug text of what `view` renders.
    pub(in crate::screens) fn markup(&self, view: impl Fn(&TestPage, &Link) -> Html) -> String {
        format!("{:?}", view(self, &Link(Callback::noop())))
    }

    /// Starts all screens again from storage, around the same model.
    pub(in crate::screens) fn restart_screens(&mut self) {
        self.feed(Input::Leave);
        self.screens = Screens::default();
        self.feed(Input::Storage);
    }

    /// Does that, and requires `view` to render the same as before.
    #[track_caller]
    pub(in crate::screens) fn assert_restarts(&mut self, view: impl Fn(&TestPage, &Link) -> Html) {
        let before = self.markup(&view);
        self.restart_screens();
        let after = self.markup(&view);
        let same = before.chars().zip(after.chars()).take_while(|(old, new)| old == new).count();
        let near = |text: &str| String::from_iter(text.chars().skip(same.saturating_sub(200)).take(400));
        assert_eq!(near(&after), near(&before));
    }
}

fn edited(text: &str) -> OpenDraft {
    let mut draft = OpenDraft::default();
    draft.edit(Kind::Lesson, text.into());
    draft
}

fn making() -> TestPage {
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash broker-1".into()));
    page.send(TimeMsg::Until(GOAL.into()));
    page.send(PageMsg::Open(Overlay::Make));
    page
}

fn load_backup(text: &str) -> TestPage {
    let mut page = TestPage::open("teach");
    page.send(FilesMsg::Read(Ok(vec![File { name: "a.txt".into(), bytes: text.into() }])));
    page
}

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
fn a_full_list_loses_nothing_until_the_user_makes_room() {
    (0..MAX_DRAFTS).for_each(|number| drop(edited(&number.to_string())));
    let full = Kind::Lesson.drafts();
    let mut page = TestPage::open("sandbox");
    page.send(EditorMsg::Type("# One more".into()));
    let panel =
        |page: &TestPage| page.markup(|page, link| editor::view(&page.screens.editor, page.model.lang, link));
    assert!(panel(&page).contains("list of drafts is full") && panel(&page).contains("Delete: 0"));
    page.send(EditorMsg::Drafts(DraftMsg::Open("7".into())));
    assert!(panel(&page).contains("“One more” is not among your drafts"));
    assert_eq!(Kind::Lesson.drafts(), full);
    page.send(EditorMsg::Drafts(DraftMsg::Restore));
    page.send(EditorMsg::Drafts(DraftMsg::MakeRoom("0".into())));
    assert_eq!(Kind::Lesson.drafts()[0], "# One more");
    assert_eq!(Kind::Lesson.drafts()[1..], full[..MAX_DRAFTS - 1]);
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
fn a_challenge_keeps_its_draft_after_its_dialog_and_its_tab_are_closed() {
    let mut page = making();
    page.send(ChallengeDraftMsg::Title("Mine".into()));
    page.send(ChallengeDraftMsg::Toggle(GOAL.into()));
    page.assert_restarts(|page, link| authoring::view(&page.screens.challenge_draft, &page.model, link));
    page.send(PageMsg::Close);
    let draft = Tab::default().enter(|| making().screens.challenge_draft.draft());
    assert_eq!((draft.title.as_str(), draft.goals), ("Mine", vec![GOAL.to_owned()]));
}

#[test]
fn a_goal_of_another_run_is_not_set_unseen() {
    making().send(ChallengeDraftMsg::Toggle(GOAL.into()));
    let mut page = TestPage::open("sandbox");
    page.send(PageMsg::Open(Overlay::Make));
    assert_eq!(page.screens.challenge_draft.draft().goals, [""; 0]);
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

/// What kraftscope 0.1.3 stored under each name.
const OLD_DRAFTS: [(&str, &str); 3] = [
    ("editing", "# Half a lesson"),
    ("whiteboard", "drawing 1\nraft\n1 2 7\n1\n1\n"),
    (
        "setting",
        r#"{"enter":"number","from":"","items":["lab vote"],"keepsAnswers":true,"own":"","questions":[{"answers":"a\nb","asked":"Who leads?","source":""}],"say":"By Friday","title":"Week 2"}"#,
    ),
];
const OLD_PLAN: &str = "plan 6\nfrom replication\ntopic grades\n";

#[track_caller]
fn assert_has_old_drafts(page: &mut TestPage) {
    page.go("teach");
    assert!(
        page.markup(|page, link| plan::list(&page.screens.plan, page.model.lang, link))
            .contains("With your edits")
    );
    page.send(RunMsg::ExportAs("lesson.edit"));
    let lesson = page.markup(|page, link| editor::view(&page.screens.editor, page.model.lang, link));
    assert!(lesson.contains("# Half a lesson"));
    page.go("whiteboard");
    let board = page.markup(|page, link| whiteboard::view(&page.screens.whiteboard, &page.model, link));
    assert!(board.contains("1 2 7"));
    page.go("assign");
    let form = page.markup(|page, link| assign::view(&page.screens, &page.model, link));
    for part in ["Week 2", "By Friday", "Who leads?", "Remove “Whom do you vote for?”"] {
        assert!(form.contains(part), "{part}");
    }
}

#[test]
fn the_drafts_in_a_tab_of_an_earlier_release_outlive_it() {
    Tab::default().enter(|| {
        OLD_DRAFTS.into_iter().for_each(|(name, text)| storage::save(name, text));
        storage::save("making", "Mine\nFail over.\ndown broker-1");
        storage::save("plans", &serde_json::json!({ "format": 1, "plan replication": OLD_PLAN }).to_string());
        let mut page = TestPage::open("teach");
        assert_eq!(storage::load("editing").or(storage::load("plans")), None);
        assert_has_old_drafts(&mut page);
    });
    assert_has_old_drafts(&mut TestPage::open("teach"));
    assert_eq!(making().screens.challenge_draft.draft().task, "Fail over.");
}

#[test]
fn a_tab_keeps_its_earlier_draft_while_the_browser_refuses_it() {
    storage::save("editing", "# Half a lesson");
    IS_FULL.set(true);
    TestPage::open("teach");
    assert_eq!(storage::load("editing").as_deref(), Some("# Half a lesson"));
}

#[test]
fn the_drafts_in_a_backup_of_an_earlier_release_open() {
    let mut pieces = std::collections::BTreeMap::from(OLD_DRAFTS);
    pieces.insert("plan.replication", OLD_PLAN);
    let body = serde_json::json!({ "checksum": "9155dcea", "pieces": pieces });
    assert_has_old_drafts(&mut load_backup(&format!("kraftscope work 4\n{body}\n")));
}
