//! A lecturer's own plan with full storage, in several versions, and just before a reload.

use super::*;
use crate::model::Overlay;
use crate::screens::Input;
use crate::screens::files::FilesMsg;
use crate::screens::plan::testing::link;
use crate::storage::testing::{self, IS_FULL, Tab};
use kraftscope_messages::files::File;

fn titled(title: &str) -> TestPage {
    let mut page = TestPage::open("plan=blank");
    page.send(PlanEditorMsg::Title(title.into()));
    page
}

fn title(page: &TestPage) -> &str {
    &page.screens.plan.opened().expect("an open plan").annotations.title
}

fn notice(page: &TestPage) -> Option<&str> {
    page.model.notice().map(|notice| notice.key)
}

/// The titles that a new tab lists under *Teach*.
fn stored_titles() -> Vec<String> {
    Tab::default().enter(|| {
        let mut titles = Vec::from_iter(shelf::plans().keys().filter_map(|name| kept_title(name)));
        titles.sort();
        titles
    })
}

/// A file of the plan "Monday", which another browser has renamed to "Tuesday". This browser then has "Monday".
fn file_edited_elsewhere() -> File {
    let mut page = titled("Monday");
    let shelf = testing::stored("own-plans").expect("a stored plan");
    page.send(PlanEditorMsg::Title("Tuesday".into()));
    page.send(PlanEditorMsg::Download);
    testing::clear();
    testing::plant("own-plans", &shelf);
    File { name: "plan.txt".into(), bytes: page.download().1.replace('\n', "\r\n").into() }
}

fn open_file(file: &File) -> TestPage {
    let mut page = TestPage::open("teach");
    page.send(FilesMsg::Read(Ok(vec![file.clone()])));
    page
}

/// Types a title, without the pause that saves it.
fn type_title(page: &mut TestPage, title: &str) {
    page.screens.update(&mut page.model, Input::Message(PlanEditorMsg::Title(title.into()).into()));
}

#[test]
fn with_full_storage_no_edit_is_called_saved_and_a_reload_warns_again() {
    let mut page = titled("A");
    IS_FULL.set(true);
    for title in ["A longer title", "An even longer title"] {
        let mut reloaded = Tab::default();
        reloaded.enter(|| {
            page = TestPage::open(&link(&page));
            page.send(PlanEditorMsg::Title(title.into()));
            page.send(PlanEditorMsg::AddText);
            assert_eq!(notice(&page), Some("notice.not-kept"));
            assert!(page.screens.plan.is_unstored());
        });
    }
    assert_eq!(stored_titles(), ["A"]);
}

#[test]
fn an_edit_of_an_earlier_version_is_not_called_a_saved_copy_when_storage_is_full() {
    let mut page = titled("A");
    Tab::default().enter(|| TestPage::open(&link(&page)).send(PlanEditorMsg::Title("B".into())));
    IS_FULL.set(true);
    page.screens.backup.take_warning();
    page.send(PlanEditorMsg::Title("C".into()));
    assert_eq!((notice(&page), page.screens.plan.is_unstored()), (None, true));
}

#[test]
fn the_warning_returns_when_storage_is_full_a_second_time() {
    let mut page = titled("A");
    for (is_full, title) in [(true, "AB"), (false, "ABC"), (true, "ABCD")] {
        IS_FULL.set(is_full);
        page.send(PlanEditorMsg::Title(title.into()));
        assert_eq!(notice(&page), is_full.then_some("notice.not-kept"), "{title}");
        assert_eq!(page.screens.plan.is_unstored(), is_full);
        page.send(PageMsg::Dismiss);
    }
}

#[test]
fn a_file_that_was_edited_elsewhere_is_kept_beside_the_stored_version_once() {
    let file = file_edited_elsewhere();
    let mut page = open_file(&file);
    assert_eq!((title(&page), notice(&page)), ("Tuesday", Some("plan.copied")));
    assert_eq!(stored_titles(), ["Monday", "Tuesday"]);
    assert_eq!(shelf::plans().keys().filter(|name| shelf::is_copy(name)).count(), 1);
    for again in [open_file(&file), TestPage::open(&link(&page))] {
        assert_eq!((title(&again), notice(&again)), ("Tuesday", None));
        assert_eq!(again.screens.plan.later_version(), None);
    }
    page.send(PlanEditorMsg::Title("Wednesday".into()));
    assert!(open_file(&file).screens.plan.later_version().is_some_and(|text| text.contains("Wednesday")));
    assert_eq!(stored_titles(), ["Monday", "Wednesday"]);
}

#[test]
fn such_a_file_is_not_called_saved_when_storage_is_full() {
    let file = file_edited_elsewhere();
    IS_FULL.set(true);
    let page = open_file(&file);
    assert_eq!((title(&page), notice(&page)), ("Tuesday", Some("notice.not-kept")));
    assert_eq!(stored_titles(), ["Monday"]);
}

#[test]
fn an_earlier_version_leads_to_the_latest_and_makes_no_copy_until_it_is_edited() {
    let mut page = titled("Monday");
    let earlier = link(&page);
    page.send(PlanEditorMsg::Title("Tuesday".into()));
    assert_eq!(page.screens.plan.later_version(), None);
    let mut reloaded = TestPage::open(&earlier);
    let latest = reloaded.screens.plan.later_version().expect("a later version");
    assert_eq!(Page::Plan(latest).to_string(), link(&page));
    assert_eq!(stored_titles(), ["Tuesday"]);
    reloaded.send(PlanEditorMsg::Title("Sunday".into()));
    assert_eq!((notice(&reloaded), reloaded.screens.plan.later_version()), (Some("plan.forked"), None));
    assert_eq!(stored_titles(), ["Sunday", "Tuesday"]);
}

#[test]
fn an_earlier_version_cannot_delete_the_latest() {
    let mut page = titled("Monday");
    let earlier = link(&page);
    page.send(PlanEditorMsg::Title("Tuesday".into()));
    TestPage::open(&earlier).send(PlanEditorMsg::Reset);
    assert_eq!(stored_titles(), ["Tuesday"]);
}

#[test]
fn text_that_is_typed_just_before_a_reload_is_stored_and_shown() {
    let mut page = TestPage::open("plan=blank");
    for typed in ["First words", "First words, and more"] {
        let url = link(&page);
        type_title(&mut page, typed);
        page.feed(Input::Leave);
        assert_eq!(stored_titles(), [typed]);
        page = TestPage::open(&url);
        assert_eq!((title(&page), page.screens.plan.later_version()), (typed, None));
    }
    assert_eq!(title(&TestPage::open("plan=blank")), "");
}

#[test]
fn a_duration_that_is_typed_just_before_a_reload_is_kept() {
    let mut page = titled("Monday");
    page.send(PlanEditorMsg::AddText);
    let url = link(&page);
    page.screens.update(&mut page.model, Input::Message(PlanEditorMsg::TypeMinutes(0, "17".into()).into()));
    page.feed(Input::Leave);
    let reloaded = TestPage::open(&url);
    assert_eq!(reloaded.screens.plan.opened().expect("an open plan").plan.steps[0].minutes, 17);
}

#[test]
fn typed_text_is_stored_when_a_dialog_opens_and_the_dialog_stays_open() {
    let mut page = TestPage::open("plan=blank");
    type_title(&mut page, "Monday");
    page.send(PageMsg::Open(Overlay::Help));
    assert_eq!(stored_titles(), ["Monday"]);
    page.send(PlanEditorMsg::Save);
    assert_eq!(page.model.overlay, Some(Overlay::Help));
}
