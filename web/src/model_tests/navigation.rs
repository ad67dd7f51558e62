//! Moving between pages and activities.

use crate::address::{Page, Place};
use crate::model::ActMsg;
use crate::model::Model;
use crate::model::navigation::*;

fn go(model: &mut Model, fragment: &str) {
    model.send(crate::store::router::message(fragment).expect("a fragment"));
}

fn with_own_run() -> Model {
    Model::after(ActMsg::Line("crash broker-3".into()))
}

#[test]
fn every_section_has_an_address_and_keeps_the_users_run() {
    let mut model = with_own_run();
    let own = model.text();
    for (section, _, place) in Section::ALL {
        go(&mut model, "lesson=03");
        go(&mut model, &place.to_string());
        assert_eq!(model.section(), Some(section));
    }
    go(&mut model, "sandbox");
    assert_eq!((model.text(), model.place()), (own, None));
}

#[test]
fn a_lab_that_loads_late_does_not_close_the_page() {
    let mut model = with_own_run();
    let run = model.text();
    go(&mut model, "lab=high-watermark");
    go(&mut model, "labs");
    model.send(crate::activities::exercise::ExerciseMsg::Reveal(run));
    assert_eq!(model.place(), Some(Place::Page(Page::Labs)));
}

#[test]
fn the_first_screen_does_not_replace_the_users_run_even_across_a_reload() {
    let mut model = with_own_run();
    let own = model.text();
    go(&mut model, "home");
    model.send(ActMsg::Line("crash broker-1".into()));
    let mut later = crate::activities::open::reloaded(&model);
    assert_eq!((later.welcome, later.place()), (true, Some(Place::Home)));
    go(&mut later, "sandbox");
    assert_eq!((later.welcome, later.text()), (false, own));
}

#[test]
fn going_back_from_a_page_finds_the_challenge_as_it_was() {
    let mut model = with_own_run();
    go(&mut model, "challenge=02-another-leader");
    model.send(ActMsg::Line("crash broker-3".into()));
    let attempt = model.text();
    go(&mut model, "teach");
    assert!(!model.playback.is_playing());
    go(&mut model, "challenge=02-another-leader");
    assert_eq!((&model.page, model.text()), (&None, attempt));
}

#[test]
fn a_command_for_the_cluster_closes_the_page() {
    let mut model = with_own_run();
    go(&mut model, "plans");
    assert_eq!(model.page, Some(Page::Teach));
    model.send(ActMsg::Line("crash broker-1".into()));
    assert_eq!(model.page, None);
}
