//! What the first class projects.

use super::*;
use crate::screens::plan::testing::{NEXT, class, plan, settle};
use kraftscope_core::beats::Kind;

#[test]
fn page_down_alone_shows_heartbeats_elections_both_changes_of_the_isr_commits_and_a_loss() {
    let mut page = TestPage::open("teach");
    page.send(PlanEditorMsg::PresentFirst);
    assert_eq!(plan(&page).name, FIRST_CLASS);
    let mut seen = Vec::new();
    let mut screens = Vec::new();
    while page.model.cue_index() != Some(class(&page).parts.len() - 1) {
        settle(&mut page, NEXT);
        let model = &page.model;
        assert!(!model.shows_sequence() && model.refusal().is_none() && screens.len() < 100);
        let picture = (!model.shows_slide()).then(|| (model.position(), model.profile().card.map(|it| it.1)));
        screens.push((model.cue_index(), picture));
        if let Some((shot, _)) = model.reel.shot().zip(picture) {
            seen.push((shot.beat.kind, model.session.view().partitions[0].isr.len()));
        }
    }
    assert!(screens.windows(2).all(|pair| pair[0] != pair[1]), "a frame repeats the one before");
    let mut rest = seen.iter();
    for wanted in [
        (Kind::Commit, 3),
        (Kind::Isr, 2),
        (Kind::Isr, 3),
        (Kind::Reject, 1),
        (Kind::Idle, 3),
        (Kind::Fence, 2),
        (Kind::Leader, 2),
        (Kind::Truncate, 2),
        (Kind::Commit, 3),
        (Kind::Elected, 3),
    ] {
        assert!(rest.any(|it| *it == wanted), "{wanted:?} is missing or too early in {seen:?}");
    }
    assert!(page.model.session.holds("lost = 1"));
}

#[test]
fn its_handout_and_its_codes_lead_to_the_course() {
    let mut page = TestPage::open("plan=first-class");
    let html = handout::write(page.screens.plan.opened().expect("a plan"), Lang::English);
    assert!(html.contains("lesson=04-isr") && html.contains("lesson=02-election"));
    assert!(!html.contains("lesson=first-class") && html.matches("<figure>").count() >= 4);
    page.send(PlanEditorMsg::Present(Entry::Step(2)));
    assert_eq!(page.screens.plan.place_for_students(&page.model), Some(Place::Lesson("04-isr".into(), None)));
}
