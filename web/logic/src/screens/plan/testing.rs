//! Shortcuts for the tests of this screen and of its view.

use crate::activities::lesson::stops::{self, Stop};
use crate::model::{Model, PageMsg, PresentMsg, TimeMsg};
use crate::screens::AppMsg;
use crate::screens::audience::AudienceMsg;
use crate::screens::plan::PlanEditorMsg;
use crate::screens::plan::class::Class;
use crate::screens::test_page::TestPage;
use kraftscope_tutorials::plan::{Field, Plan};

/// A blank plan whose only step is a question without a heading.
pub fn with_question() -> TestPage {
    let mut page = TestPage::open("plan=blank");
    page.send(PlanEditorMsg::AddText);
    for (field, text) in
        [(Field::Question, "Who leads?"), (Field::Choices, "a\nb\nc\nd"), (Field::Right, "2")]
    {
        page.send(PlanEditorMsg::Write(0, field, text.into()));
    }
    page
}

pub fn plan(page: &TestPage) -> &Plan {
    &page.screens.plan.opened().expect("an open plan").plan
}

pub const NEXT: PresentMsg = PresentMsg::Advance(TimeMsg::Forward);

/// Sends a message, and waits for the picture to come to rest.
pub fn settle(page: &mut TestPage, msg: impl Into<AppMsg>) {
    page.send(msg);
    page.model.complete_step();
    page.feed(crate::screens::Input::Frame(0.0));
}

pub fn class(page: &TestPage) -> &Class {
    page.screens.plan.class.as_ref().expect("a class")
}

pub fn link(page: &TestPage) -> String {
    page.model.place().expect("an address").to_string()
}

/// The cue, the card, the stop and the end of the beat or the row on the screen.
pub fn screen(model: &Model) -> (Option<usize>, Option<usize>, Option<Stop>, Option<u64>) {
    let stop = stops::stop(model);
    let card = stop.and(model.activity.lesson()).map(|lesson| lesson.index);
    let beat = if stop == Some(Stop::Watched) { model.reel.shot() } else { None };
    let row = model.summary_row().map(|row| row as u64);
    (model.cue_index(), card, stop, beat.map(|shot| shot.beat.to.event.0).or(row))
}

pub const MARKUP: &str = "<img src=x> **a** [b](#teach) {passed}";

pub fn with_text(text: &str) -> TestPage {
    let mut page = TestPage::open("plan=blank");
    page.send(PlanEditorMsg::Title(MARKUP.into()));
    page.send(PlanEditorMsg::AddText);
    for field in Field::ALL {
        page.send(PlanEditorMsg::Write(0, *field, format!("{} {text}", field.keyword())));
    }
    page
}

/// This many numbers, which compress badly.
pub fn noise(count: u64) -> String {
    (1..count).map(|number| (number.pow(4) % 9_999_999_967).to_string()).collect()
}

pub const QUESTION: [(Field, &str); 3] =
    [(Field::Question, "Who leads?"), (Field::Choices, "Broker 1\n\n<b>Broker 2</b>"), (Field::Right, "2")];

/// The room's vote and whether the right choice is marked, if a lecturer's question is on the screen.
pub fn asked(page: &TestPage) -> Option<(Option<usize>, bool)> {
    page.screens.plan.asked_question(&page.model).map(|asked| (asked.vote, asked.is_revealed))
}

/// Votes on the question that is on the screen, and goes past it.
pub fn vote(page: &mut TestPage) {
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
pub const SCENES: [&str; 4] = ["partition orders-0", "cluster", "quorum", "metadata"];

pub fn rehearse(is_steady: bool, scene: &str) -> TestPage {
    let mut page = TestPage::open("teach");
    page.model = if is_steady { Model::steady() } else { Model::idle() };
    page.go("plan=blank");
    page.send(PlanEditorMsg::Rehearse);
    page.send(PageMsg::Scene(scene.into()));
    page.send(PresentMsg::Toggle);
    page
}
