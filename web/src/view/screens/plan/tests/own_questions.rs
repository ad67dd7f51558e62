use super::sentence;
use crate::i18n::Lang;
use crate::model::ActMsg;
use crate::screens::plan::testing::{NEXT, QUESTION, asked, link, rehearse, settle, vote};
use crate::screens::plan::{Entry, PlanEditorMsg, handout, pictures};
use crate::screens::test_page::TestPage;

#[test]
fn a_picture_can_have_a_question_or_be_deleted_and_the_handout_links_to_the_run() {
    let mut editor = rehearse(false, "partition orders-0");
    settle(&mut editor, ActMsg::Line("crash broker-1".into()));
    (0..5).for_each(|_| settle(&mut editor, NEXT));
    editor.send(PlanEditorMsg::AddShown);
    let open = editor.screens.plan.opened().expect("a plan");
    let all = pictures::kept(open, &open.plan.steps[0]).expect("a demonstration").frames;
    for (field, text) in QUESTION {
        editor.send(PlanEditorMsg::WriteOnPicture(0, 1, field, text.into()));
    }
    for picture in [0, 2, 3, 3] {
        editor.send(PlanEditorMsg::TogglePicture(0, picture));
    }
    let mut page = TestPage::open(&link(&editor));
    let html = handout::write(page.screens.plan.opened().expect("a plan"), Lang::English);
    let links = html.split("After class").nth(1).expect("links");
    assert!(links.contains("#run=") && !links.contains("#sandbox"), "{links}");
    settle(&mut page, PlanEditorMsg::Present(Entry::Step(0)));
    assert_eq!((sentence(&page), asked(&page)), (all[1].sentence(), None));
    settle(&mut page, NEXT);
    assert_eq!(page.model.session.event(), all[1].at.position().event);
    vote(&mut page);
    assert_eq!(sentence(&page), all[3].sentence());
}
