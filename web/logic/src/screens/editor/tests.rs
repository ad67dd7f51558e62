use super::*;
use crate::address::Place;
use crate::model::{ActMsg, Effect};
use crate::screens::editor::testing::editing;
use crate::screens::test_page::TestPage;
use crate::storage::testing::{self, Tab};

fn text(page: &TestPage) -> String {
    page.screens.editor.panel.draft.text().to_owned()
}

/// Replaces a part of the text, and returns the result.
fn change(page: &mut TestPage, from: &str, to: &str) -> String {
    let changed = text(page).replacen(from, to, 1);
    page.send(EditorMsg::Type(changed.clone()));
    changed
}

fn linked(page: &TestPage) -> Option<&Place> {
    page.commands.iter().find_map(|command| match command {
        Command::Effect(Effect::Link(address)) => Some(&address.place),
        _ => None,
    })
}

#[test]
fn an_error_selects_its_line() {
    let mut page = editing();
    let text = change(&mut page, "\nbrokers ", "\nbrokerz ");
    page.send(EditorMsg::Play);
    let selected = page.commands.iter().rev().find_map(|command| match command {
        Command::Select(_, from, to) => text.get(*from..*to),
        _ => None,
    });
    assert!(selected.is_some_and(|line| line.starts_with("brokerz")), "{selected:?}");
}

#[test]
fn a_draft_outlives_close_and_its_tab_but_an_unedited_copy_is_no_draft() {
    let mut page = editing();
    assert_eq!(Kind::Lesson.drafts().len(), 0);
    change(&mut page, "# ", "# Mine: ");
    page.send(EditorMsg::Play);
    let mine = change(&mut page, "Mine", "My own");
    page.send(EditorMsg::Close);
    page.send(RunMsg::ExportAs("lesson.edit"));
    assert_eq!(text(&page), mine);
    Tab::default().enter(|| {
        let mut page = TestPage::open("teach");
        page.send(RunMsg::ExportAs("lesson.edit"));
        assert_eq!(text(&page), mine);
    });
}

#[test]
fn a_copy_of_another_lesson_replaces_no_draft() {
    let mut page = editing();
    let mine = change(&mut page, "# ", "# Mine: ");
    page.go(&Place::Run(mine.replacen("Mine", "Theirs", 1)).to_string());
    page.send(RunMsg::ExportAs("lesson.edit"));
    let theirs = change(&mut page, "Theirs", "Adapted");
    assert_eq!(Kind::Lesson.drafts(), [theirs, mine.clone()]);
    page.send(EditorMsg::Drafts(DraftMsg::Open(mine)));
    assert!(page.model.activity.lesson().expect("the preview").lesson.title.starts_with("Mine"));
}

#[test]
fn both_buttons_draft_the_sandboxs_run_and_neither_loses_the_run_or_an_edited_text() {
    for button in ["lesson.draft", "lesson.edit"] {
        testing::clear();
        let mut page = TestPage::open("sandbox");
        let before_crash = page.model.session.history().digest();
        page.send(ActMsg::Line("crash controller".into()));
        let run = page.model.session.text();
        page.go("teach");
        page.send(RunMsg::ExportAs(button));
        let lesson = &page.model.activity.lesson().expect("the preview").lesson;
        assert!(lesson.correct_options().len() >= 3);
        assert_eq!(page.model.session.history().digest(), before_crash);
        assert_eq!(page.model.sandbox_run().0, run);
        page.send(EditorMsg::Type("# Mine".into()));
        page.go("teach");
        page.send(RunMsg::ExportAs(button));
        assert_eq!(text(&page) == "# Mine", button == "lesson.edit");
        assert!(Kind::Lesson.drafts().contains(&"# Mine".to_owned()));
    }
}

#[test]
fn a_lesson_with_a_misspelt_fence_gets_its_error_instead_of_a_link() {
    for (fence, misspelt) in [("```predict", "```predcit"), ("```genesis", "```genesys")] {
        let mut page = editing();
        change(&mut page, fence, misspelt);
        page.send(EditorMsg::Link);
        assert_eq!(linked(&page), None);
        assert!(page.screens.editor.panel.error.contains("line "), "{}", page.screens.editor.panel.error);
        change(&mut page, misspelt, fence);
        let fixed = change(&mut page, "# ", "# Mine: ");
        page.send(EditorMsg::Link);
        assert_eq!(linked(&page), Some(&Place::Run(fixed)));
    }
}

#[test]
fn a_link_waits_for_the_history_of_an_edited_drawing() {
    let mut page = TestPage::open("teach");
    page.send(EditorMsg::Drawing("partition\n1 1 3 3  leader\n1 1 3\n1 1 2    out\n".into()));
    change(&mut page, "# ", "# Mine: ");
    page.send(EditorMsg::Link);
    assert!(
        matches!(linked(&page), Some(Place::Run(text)) if text.contains("Mine") && text.contains("history-"))
    );
}

#[test]
fn a_wrong_answer_in_a_draft_is_told_what_is_wrong_with_it() {
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash broker-1".into()));
    page.send(RunMsg::ExportAs("lesson.draft"));
    let text = text(&page);
    for option in [
        "No leader for now :: A replica qualifies",
        "At offset 1 :: That is too low",
        "It keeps waiting :: The write’s outcome is already decided",
        "It returns an error :: Nothing has failed",
    ] {
        assert!(text.contains(&format!("- [ ] {option}")), "{option} in {text}");
    }
}
