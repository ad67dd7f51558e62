use crate::screens::editor::EditorMsg;
use crate::screens::editor::testing::editing;
use crate::view::screens::editor::view;
use crate::view::screens::test_page::markup::Markup;

#[test]
fn a_renamed_topic_reaches_the_run_and_the_panel_survives_a_reload() {
    let mut page = editing();
    page.send(EditorMsg::Name("grades".into()));
    page.send(EditorMsg::Rename);
    assert_eq!(
        (page.model.session.genesis().topics[0].name.as_str(), &*page.screens.editor.panel.error),
        ("grades", "")
    );
    page.send(EditorMsg::Name("half".into()));
    page.assert_restarts(|page, link| view(&page.screens.editor, page.model.lang, link));
}
