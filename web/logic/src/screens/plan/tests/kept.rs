//! What a plan's editor and its class keep through a reload, a link and a closed tab.

use super::*;
use crate::model::Effect;
use crate::screens::plan::testing::{NEXT, class, with_question};
use crate::storage;

#[test]
fn edits_that_become_an_own_plan_are_listed_once() {
    let mut page = TestPage::open("plan=replication");
    page.send(PlanEditorMsg::Toggle(1));
    page.send(PlanEditorMsg::Title("Mine".into()));
    assert_eq!((Kind::Plan.drafts().len(), shelf::plans().len()), (0, 1));
}

#[test]
fn other_choices_have_no_right_one_yet() {
    let mut page = with_question();
    page.send(PlanEditorMsg::Write(0, Field::Choices, "w\nx\ny\nz".into()));
    assert_eq!(page.screens.plan.opened().expect("a plan").annotations.get("text-1", Field::Right), "");
}

#[test]
fn a_vote_on_an_own_question_survives_escape_and_continue() {
    let mut page = with_question();
    page.send(PlanEditorMsg::Present(Entry::Step(0)));
    page.send(PresentMsg::Vote(3));
    page.send(PresentMsg::Toggle);
    page.send(PlanEditorMsg::AddText);
    page.send(PlanEditorMsg::Swap(0, 1));
    page.send(PlanEditorMsg::Present(Entry::Bookmark));
    assert_eq!(page.screens.plan.asked_question(&page.model).and_then(|asked| asked.vote), Some(2));
}

#[test]
fn speaker_notes_that_the_browser_blocks_after_a_reload_open_at_the_next_press() {
    let mut page = with_question();
    page.send(PlanEditorMsg::Present(Entry::Title(true)));
    page.commands.clear();
    page.restart_screens();
    assert!(page.commands.contains(&Command::Effect(Effect::OpenNotes)));
    page.send(PresentMsg::NotesRefused);
    page.send(NEXT);
    assert_eq!((page.model.presentation.lecture.notes, page.model.cue_index()), (true, Some(1)));
}

#[test]
fn a_class_that_an_earlier_release_interrupted_continues_on_its_card() {
    storage::save("teaching", r#"{"began":0.0,"offset":0,"plan":"elections","seed":7,"step":"votes"}"#);
    storage::save("plans", r#"{"format":1,"place":{"step":"votes","card":8,"ran":false}}"#);
    let mut page = TestPage::open("plan=elections");
    page.send(PlanEditorMsg::Present(Entry::Bookmark));
    let card = kraftscope_tutorials::card_names::CardNames::of("02-election").renumber(8);
    assert_eq!((class(&page).seed, page.model.activity.lesson().map(|it| it.index)), (7, Some(card)));
}

#[test]
fn another_version_of_an_own_plan_from_a_backup_is_kept_beside_it_once() {
    let page = with_question();
    let name = shelf::name_of(page.screens.plan.opened().expect("a plan"));
    let mine = page.screens.plan.latest_address();
    for _ in 0..2 {
        import(&name, &mine.replace("Who leads?", "Who follows?")).expect("a plan");
    }
    let plans = shelf::plans();
    assert_eq!((plans.len(), &plans[&name]), (2, &mine));
    assert!(plans.values().any(|text| text.contains("Who follows?")));
}
