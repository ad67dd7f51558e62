use crate::address::Page;
use crate::i18n::Lang;
use crate::model::{PageMsg, PresentMsg};
use crate::screens::AppMsg;
use crate::screens::audience::AudienceMsg;
use crate::screens::drafts::{DraftMsg, Kind};
use crate::screens::plan::testing::{NEXT, class, link, plan, settle, with_question};
use crate::screens::plan::{Entry, PickerMsg, PlanEditorMsg, Source, controls, pictures, shelf};
use crate::screens::test_page::TestPage;
use crate::storage;
use crate::storage::testing::Tab;
use crate::view::screens::plan::{list, notes, slide};
use crate::view::screens::test_page::markup::Markup;
use crate::view::screens::{Link, audience, plan};
use kraftscope_tutorials::drill::Choice;
use yew::Html;

fn editor(page: &TestPage, link: &Link) -> Html {
    plan::view(&page.screens, &page.model, link)
}

fn tiles() -> String {
    let page = TestPage::open("teach");
    page.markup(|page, link| list(&page.screens.plan, Lang::English, link))
}

/// All that the room and the speaker see.
fn presented(page: &TestPage, link: &Link) -> Html {
    let TestPage { screens, model, .. } = page;
    let overlay = match model.overlay {
        Some(crate::model::Overlay::Hands) => audience::hands_view(&screens.audience, model.lang, link),
        Some(_) => audience::code_view(&screens.audience, model.lang, link),
        None => Html::default(),
    };
    [slide(screens, model, link), notes(&screens.plan, model), overlay].into_iter().collect()
}

#[test]
fn edits_outlive_their_tab_and_someones_version_replaces_none() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::Toggle(1));
    page.send(PlanEditorMsg::Toggle(2));
    let mine = page.screens.plan.latest_address();
    page.go(&Page::Plan("plan 6\nfrom replication\ntopic theirs\n".into()).to_string());
    assert_eq!(Kind::Plan.drafts(), std::slice::from_ref(&mine));
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    let listed = Tab::default().enter(tiles);
    assert!(listed.contains(&Page::Plan(mine).to_string()) && listed.contains("theirs"));
}

#[test]
fn undoing_all_changes_can_be_undone() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::Toggle(1));
    page.send(PlanEditorMsg::Reset);
    assert!(!plan(&page).steps[1].skipped && page.markup(editor).contains("drafts-plan-restore"));
    page.send(PlanEditorMsg::Drafts(DraftMsg::Restore));
    assert!(plan(&page).steps[1].skipped && Kind::Plan.drafts().len() == 1);
}

#[test]
fn half_typed_fields_and_open_sections_survive_a_reload() {
    let mut page = TestPage::open("plan=replication");
    let section = controls::element_id("step", &plan(&page).steps[1]);
    for msg in [
        PlanEditorMsg::Section(section, true),
        PlanEditorMsg::TypeTopic("gra".into()),
        PlanEditorMsg::Picker(PickerMsg::Cards("2-".into())),
        PlanEditorMsg::TypeMinutes(2, "1".into()),
        PlanEditorMsg::TypeMinutes(2, String::new()),
    ] {
        let before = page.markup(editor);
        page.send(msg);
        assert_ne!(page.markup(editor), before);
        page.assert_restarts(editor);
    }
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    assert_eq!((class(&page).open.plan.topic.as_deref(), plan(&page).minutes()), (Some("gra"), 45));
}

#[test]
fn a_removed_step_comes_back_with_its_text_even_after_a_reload() {
    let mut page = with_question();
    let whole = link(&page);
    page.send(PlanEditorMsg::Remove(0));
    assert!(page.markup(editor).contains("“Who leads?” was removed."));
    page.assert_restarts(editor);
    page.send(PlanEditorMsg::UndoRemove);
    assert_eq!((link(&page), page.screens.plan.later_version(), shelf::plans().len()), (whole, None, 1));
}

#[test]
fn a_blank_plan_is_listed_under_the_title_that_its_editor_shows() {
    let page = with_question();
    assert!(tiles().contains(&plan(&page).title));
    assert!(!tiles().contains("Edited teaching plan"));
}

#[test]
fn a_question_without_a_heading_is_not_projected_under_the_kind_of_its_step() {
    let mut page = with_question();
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    for _ in 0..2 {
        let shown = page.markup(|page, link| slide(&page.screens, &page.model, link));
        assert!(shown.contains("Who leads?") && !shown.contains("plan-above"), "{shown}");
        assert_eq!(class(&page).open.plan.steps[0].title, "Who leads?");
        page.send(NEXT);
    }
}

#[test]
fn a_reload_in_a_class_keeps_the_slide_the_votes_and_the_notes() {
    let mut page = with_question();
    page.send(PlanEditorMsg::AddDrill("vote-1".parse().expect("a drill")));
    page.send(PlanEditorMsg::Present(Entry::Title(true)));
    let presses: [AppMsg; 9] = [
        NEXT.into(),
        PresentMsg::Vote(3).into(),
        AudienceMsg::ShowHands.into(),
        PageMsg::Close.into(),
        NEXT.into(),
        NEXT.into(),
        PresentMsg::Vote(2).into(),
        AudienceMsg::ShowCode.into(),
        AudienceMsg::TypeAddress("https://kaf".into()).into(),
    ];
    for msg in presses {
        page.assert_restarts(presented);
        page.send(msg);
    }
    page.assert_restarts(presented);
    assert_eq!(class(&page).poll.as_ref().and_then(|poll| poll.chosen), Some(Choice::No));
}

#[test]
fn a_rehearsal_keeps_its_pictures_through_a_reload() {
    let sentences = |has_reloads: bool| {
        storage::testing::clear();
        let mut page = crate::screens::plan::testing::rehearse(false, "partition orders-0");
        settle(&mut page, crate::model::ActMsg::Line("crash broker-1".into()));
        for _ in 0..4 {
            settle(&mut page, NEXT);
            if has_reloads {
                page.restart_screens();
            }
        }
        page.go("plan=blank");
        page.send(PickerMsg::Range(1, 3));
        page.assert_restarts(editor);
        page.send(PickerMsg::Add(Source::Shown));
        let open = page.screens.plan.opened().expect("a plan");
        let frames = pictures::kept(open, &open.plan.steps[0]).expect("a demonstration").frames;
        Vec::from_iter(frames.iter().map(|frame| frame.sentence()))
    };
    let expected = sentences(false);
    assert_eq!((expected.len(), sentences(true)), (3, expected));
}
