//! A lecturer's questions with choices, and single pictures of a demonstration.

use super::rehearsals::rehearse;
use super::*;
use crate::model::ActMsg;
use crate::screens::audience::AudienceMsg;

const QUESTION: [(Field, &str); 3] =
    [(Field::Question, "Who leads?"), (Field::Choices, "Broker 1\n\n<b>Broker 2</b>"), (Field::Right, "2")];

/// The room's vote and whether the right choice is marked, if a lecturer's question is on the screen.
fn asked(page: &TestPage) -> Option<(Option<usize>, bool)> {
    page.screens.plan.asked_question(&page.model).map(|asked| (asked.vote, asked.is_revealed))
}

/// Votes on the question that is on the screen, and goes past it.
fn vote(page: &mut TestPage) {
    for (digit, vote) in [(2, Some(1)), (2, None), (1, Some(0)), (3, Some(0))] {
        page.send(PresentMsg::Vote(digit));
        assert_eq!(asked(page), Some((vote, false)));
    }
    page.send(AudienceMsg::ShowHands);
    assert_eq!(page.model.overlay, Some(crate::model::Overlay::Hands));
    page.send(PageMsg::Close);
    settle(page, NEXT);
    page.send(PresentMsg::Vote(2));
    assert_eq!(asked(page), Some((Some(0), true)));
    settle(page, NEXT);
    assert_eq!(asked(page), None);
}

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
