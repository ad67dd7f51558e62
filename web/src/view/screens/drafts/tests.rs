use crate::model::{PageMsg, RunMsg};
use crate::screens::challenge_draft::ChallengeDraftMsg;
use crate::screens::drafts::testing::{GOAL, edited, load_backup, making};
use crate::screens::drafts::{DraftMsg, Kind, MAX_DRAFTS};
use crate::screens::editor::EditorMsg;
use crate::screens::test_page::TestPage;
use crate::storage;
use crate::storage::testing::Tab;
use crate::view::activities::challenge::authoring;
use crate::view::screens::test_page::markup::Markup;
use crate::view::screens::{assign, editor, plan, whiteboard};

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
fn a_challenge_keeps_its_draft_after_its_dialog_and_its_tab_are_closed() {
    let mut page = making();
    page.send(ChallengeDraftMsg::Title("Mine".into()));
    page.send(ChallengeDraftMsg::Toggle(GOAL.into()));
    page.assert_restarts(|page, link| authoring::view(&page.screens.challenge_draft, &page.model, link));
    page.send(PageMsg::Close);
    let draft = Tab::default().enter(|| making().screens.challenge_draft.draft());
    assert_eq!((draft.title.as_str(), draft.goals), ("Mine", vec![GOAL.to_owned()]));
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
fn the_drafts_in_a_backup_of_an_earlier_release_open() {
    let mut pieces = std::collections::BTreeMap::from(OLD_DRAFTS);
    pieces.insert("plan.replication", OLD_PLAN);
    let body = serde_json::json!({ "checksum": "9155dcea", "pieces": pieces });
    assert_has_old_drafts(&mut load_backup(&format!("kraftscope work 4\n{body}\n")));
}
