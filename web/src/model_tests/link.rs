//! The link of each place, and where it leads.

use crate::activities::challenge::ChallengeMsg;
use crate::activities::claim::ClaimMsg;
use crate::activities::lesson::LessonMsg;
use crate::address::Place;
use crate::i18n::Lang;
use crate::model::link::*;
use crate::model::{Effect, Model, Msg};

fn go(model: &mut Model, fragment: &str) {
    model.send(crate::store::router::message(fragment).expect("the fragment is not empty"));
}

#[test]
fn a_link_to_a_card_opens_it_in_its_language_and_depth() {
    let mut model = Model::sample();
    go(&mut model, "lesson=03-leader-dies&card=3&lang=zh&depth=plain");
    assert_eq!(model.place(), Some(Place::Lesson("03-leader-dies".into(), Some(3))));
    assert_eq!((model.lang, model.plain), (Lang::Chinese, true));
    go(&mut model, "lesson=03-leader-dies&card=2");
    assert_eq!(model.place(), Some(Place::Lesson("03-leader-dies".into(), Some(2))));
}

#[test]
fn the_link_to_the_open_content_opens_the_same_content() {
    for open in [
        Msg::from(LessonMsg::Open("04-isr".into())),
        ChallengeMsg::Open("02-another-leader".into()).into(),
        ClaimMsg::Open("05-stale-reads".into()).into(),
    ] {
        let mut model = Model::sample();
        model.send(open);
        let [Effect::Link(address)] = &*model.update(LinkMsg::Share.into()) else { panic!("a link") };
        let mut other = Model::sample();
        go(&mut other, &address.to_string());
        assert_eq!((other.place(), model.place().is_some()), (model.place(), true));
    }
}

#[test]
fn an_invalid_link_keeps_the_users_run() {
    let mut model = Model::sample();
    let own = model.session.history().digest();
    for fragment in ["quiz=4", "lesson=99-nothing", "claim=99", "challenge=nothing", "run=%%%"] {
        model.dismiss_notice();
        go(&mut model, fragment);
        assert!(model.refusal().is_some(), "{fragment}");
        assert_eq!((model.session.history().digest(), model.place()), (own, None), "{fragment}");
    }
}

#[test]
fn a_truncated_name_opens_its_only_match() {
    for (fragment, place) in [
        ("challenge=02-anoth", Place::Challenge("02-another-leader".into())),
        ("claim=05-sta", Place::Claim("05-stale-reads".into())),
        ("lesson=03-lead", Place::Lesson("03-leader-dies".into(), Some(1))),
    ] {
        let mut model = Model::sample();
        go(&mut model, fragment);
        assert_eq!(model.place(), Some(place));
    }
}

#[test]
fn a_card_number_beyond_the_end_opens_the_last_card() {
    let mut model = Model::sample();
    go(&mut model, "lesson=03-leader-dies&card=99");
    let lesson_state = model.activity.lesson().expect("a lesson");
    assert!(!lesson_state.has_next());
}
