use super::*;
use crate::activities::consequence::{self};
use crate::activities::lesson::{LessonMsg, stops};
use crate::activities::open::OpenMsg;
use crate::address::Place;
use crate::input::keys::{Press, message};
use crate::model::ActMsg;
use crate::screens::AppMsg;
use crate::screens::plan::{Entry, PlanEditorMsg};
use crate::screens::test_page::TestPage;

const HOST: &str = "https://kafka.example/class/";

fn press(page: &mut TestPage, keys: &str) {
    for key in keys.split(' ') {
        let press = Press { key, ..Press::default() };
        let usual = message(press, page.model.presentation.is_on).map(AppMsg::from);
        page.send(key_message(press, &page.model).or(usual).expect("a shortcut"));
        page.model.complete_step();
    }
}

fn class(edits: &str) -> TestPage {
    let mut page = TestPage::open("sandbox");
    page.send(OpenMsg::Text(format!("plan 2\nfrom replication\n{edits}\n")));
    page.send(PlanEditorMsg::Present(Entry::Step(0)));
    page
}

/// The page of a student who scans the code.
fn scan(page: &mut TestPage) -> TestPage {
    page.send(AudienceMsg::SetAddress(HOST.into()));
    press(page, "q");
    let invitation = &page.screens.audience.invitation;
    let (_, url) = &invitation.links[invitation.selected];
    assert!(url.starts_with(HOST) && invitation.code().is_ok(), "{url}");
    TestPage::open(url)
}

fn question(page: &TestPage) -> OpenQuestion {
    open_question(&page.screens, &page.model).expect("a drill's question")
}

#[test]
fn the_code_opens_the_same_card_and_the_remote_closes_it_without_moving() {
    let mut page = class("topic grades\nstep isr 10");
    page.send(LessonMsg::Card(2));
    let stop = stops::stop(&page.model);
    assert_eq!(scan(&mut page).model.place(), Some(Place::Lesson("04-isr".into(), Some(3))));
    press(&mut page, "PageDown");
    assert_eq!((stops::stop(&page.model), page.model.context.overlay), (stop, None));
}

#[test]
fn the_code_opens_the_same_card_of_a_custom_lesson() {
    let mut page = TestPage::open("sandbox");
    page.send(OpenMsg::Text("# A\n```genesis\nbrokers 3\n```\n## B\nOne.\n## C\nTwo.\n".into()));
    press(&mut page, "f PageDown");
    assert_eq!(scan(&mut page).model.activity.lesson().map(|lesson| lesson.index), Some(1));
}

#[test]
fn the_code_opens_the_same_question_even_beyond_the_length_of_a_round() {
    let mut page = class("step drill-truncation-2 30");
    (0..22).for_each(|_| press(&mut page, "PageDown"));
    assert_eq!(question(&scan(&mut page)).question, question(&page).question);
}

#[test]
fn the_code_opens_the_same_moment_until_the_run_is_too_long() {
    let mut page = TestPage::open("sandbox");
    page.send(ActMsg::Line("crash controller".into()));
    press(&mut page, "f PageDown PageDown");
    assert_eq!(scan(&mut page).model.session.history().digest(), page.model.session.history().digest());
    let script = "run 7ms\nstep 3\npause broker-1\nstep 2\nresume broker-1\n".repeat(300);
    page.send(OpenMsg::Text(format!("brokers 3\n----\nuntil ready\n{script}")));
    page.send(AudienceMsg::ShowCode);
    assert_eq!(page.screens.audience.invitation.code(), Err("code.too-long"));
}

#[test]
fn there_is_no_code_without_an_address_that_phones_can_reach() {
    let mut page = class("step isr 10");
    press(&mut page, "q");
    for address in ["", "http://localhost:8080/", "file:///kraftscope.html", "https://", "our server"] {
        page.send(AudienceMsg::SetAddress(address.into()));
        let invitation = &page.screens.audience.invitation;
        assert_eq!(invitation.code(), Err("code.unreachable"));
        let room = &page.screens.audience.room;
        assert_eq!(room.address.as_deref().unwrap_or_default(), address);
        assert_eq!(room.is_address_rejected, !address.is_empty());
    }
}

#[test]
fn the_second_vote_decides_and_both_stay_with_their_question() {
    let mut page = class("step election 8");
    press(&mut page, "h 1 4 Enter 2 5 Enter 1 9 9 9 Backspace v");
    assert_eq!(page.model.presentation.lecture.vote, Some(1));
    press(&mut page, "4 Enter 5 Enter 4 9 PageDown h");
    assert_eq!(page.model.activity.lesson().expect("a lesson").progress().answer, Some(2));
    let (ballot, tally) = page.screens.audience.counted().expect("the counts");
    assert_eq!(tally.rounds, [[14, 25, 19], [4, 5, 49]]);
    assert_eq!(ballot.key, None, "the beats have not shown the answer yet");
    press(&mut page, "h");
    page.send(LessonMsg::Card(1));
    press(&mut page, "h");
    assert_eq!(page.screens.audience.counted().map(|(_, tally)| tally.highest()), Some(0));
}

#[test]
fn a_tie_leaves_the_question_open() {
    let mut page = class("step drill-vote-1 2");
    press(&mut page, "h 9 Enter 9 PageDown");
    assert!(!question(&page).is_answered);
}

#[test]
fn the_choice_of_the_class_is_carried_out_and_the_class_returns_to_its_question() {
    let mut page = class("step drill-truncation-1 6");
    for way_back in ["PageDown", "Escape"] {
        let asked = question(&page).question;
        press(&mut page, "h 9 PageDown");
        let cue = page.model.cue_index();
        press(&mut page, "PageDown");
        let imposed = page.model.session.history().rule_override().map(|(_, what_if)| what_if);
        assert_eq!(imposed, asked.rule_override(asked.situation.choices()[0]));
        let has_returned = (0..100).any(|_| {
            press(&mut page, way_back);
            page.model.activity.consequence().is_none()
        });
        assert_eq!((has_returned, page.model.cue_index()), (true, cue));
        press(&mut page, "PageDown");
        assert!(!question(&page).is_answered);
    }
}

#[test]
fn the_right_answer_of_the_class_is_carried_out_in_every_drill() {
    for rule in ["vote", "leader", "high-watermark", "isr", "acknowledgement", "truncation"] {
        let mut page = class(&format!("step drill-{rule}-2 6"));
        let asked = question(&page).question;
        page.send(PlanEditorMsg::Choose(asked.key));
        let cue = page.model.cue_index();
        press(&mut page, "PageDown");
        assert_eq!(page.model.subject().partition(), asked.decision.partition, "{rule}");
        assert_eq!(page.model.session.history().rule_override(), None, "{rule}");
        let mut captions = Vec::new();
        while page.model.activity.consequence().is_some() {
            captions.extend(consequence::narration(&page.model));
            assert!(captions.len() < 12, "{rule}: {captions:?}");
            press(&mut page, "PageDown");
        }
        assert!(!captions.is_empty(), "{rule}");
        assert_eq!(page.model.cue_index(), cue, "{rule}");
    }
}
