//! A lecturer's questions with choices, and single pictures of a demonstration.

use super::*;
use crate::screens::plan::testing::{QUESTION, link, vote};

#[test]
fn the_room_votes_on_the_question_of_a_text_step() {
    let mut editor = TestPage::open("plan=blank");
    editor.send(PlanEditorMsg::AddText);
    editor.send(PlanEditorMsg::AddText);
    for (field, text) in QUESTION {
        editor.send(PlanEditorMsg::Write(0, field, text.into()));
    }
    editor.send(PlanEditorMsg::Save);
    let mut page = TestPage::open(&link(&editor));
    let html = handout::write(page.screens.plan.opened().expect("a plan"), Lang::English);
    assert!(html.contains("<br>2. &lt;b&gt;Broker 2"), "{html}");
    page.send(PlanEditorMsg::Present(Entry::Step(0)));
    vote(&mut page);
}
