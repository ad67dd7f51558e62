//! A plan shows what was rehearsed.

use super::*;
use crate::activities::what_if::{WhatIfMsg, what_if_offers};
use crate::model::ActMsg;
use crate::screens::plan::testing::{SCENES, rehearse};

/// That release's page stored this plan. Its demonstration has short pauses, which the sandbox now leaves out.
#[test]
fn a_demonstration_that_was_rehearsed_with_0_1_2_shows_each_of_its_beats() {
    let stored = include_str!("../../../../../../tutorials/tests/release-0.1.2/plan.txt");
    let packed = stored.split_whitespace().find_map(|word| word.strip_prefix("shown:")).expect("a step");
    let text = kraftscope_words::packed::unpack(packed).expect("a demonstration");
    let expected =
        Vec::from_iter(text.split(r#""beat":{"kind":""#).skip(1).filter_map(|rest| rest.split('"').next()));
    let mut page = TestPage::open(&Page::Plan(stored.to_owned()).to_string());
    settle(&mut page, PlanEditorMsg::Present(Entry::Step(0)));
    let mut shown = Vec::new();
    while !page.model.shows_slide() {
        shown.extend(page.model.reel.shot().map(|shot| shot.beat.kind.name()));
        settle(&mut page, NEXT);
    }
    assert!(expected.len() > 30 && shown == expected, "{shown:?}\n{expected:?}");
}

#[test]
fn a_what_if_that_is_extended_before_it_has_moved_is_recorded_at_once() {
    let mut page = rehearse(false, SCENES[0]);
    let crash = what_if_offers(&page.model).all.into_iter().find(|offer| offer.name == "crash");
    page.send(WhatIfMsg::Suppose(Box::new(crash.expect("a crash"))));
    let question = |page: &TestPage| page.screens.plan.rehearsed_frames().last().map(|it| it.what_if.clone());
    let first = question(&page);
    page.send(ActMsg::Line("crash controller".into()));
    assert!(question(&page).is_some_and(|text| text.contains("controller")), "{:?}", question(&page));
    assert_ne!(question(&page), first);
}
