use super::*;
use crate::address::Address;
use crate::i18n::Lang;
use crate::model::{LessonMsg, LinkMsg, PageMsg, PresentMsg, Theme};

const LESSON: &str = include_str!("../../../../tutorials/chapters/04-isr/en.md");
const CHALLENGE: &str = include_str!("../../../../tutorials/levels/02-another-leader.txt");

fn start(index: usize) -> PlanMsg {
    let text = format!(
        "{index}\u{1e}slide\u{1e}lesson\u{1f}04-isr\u{1f}1\u{1f}2\u{1f}{LESSON}\u{1e}slide\
         \u{1e}challenge\u{1f}\u{1f}\u{1f}\u{1f}{CHALLENGE}\u{1e}incident\u{1f}09-flapping\u{1f}7\u{1e}slide"
    );
    PlanMsg::read("start", text).expect("a class")
}

fn lesson_state(index: usize) -> Model {
    let mut model = Model::opening(Lang::English, Theme::Auto);
    model.say(PlanMsg::Open("replication".into()));
    model.say(start(index));
    model
}

/// The cue, and the card if it shows a lesson.
fn position(model: &Model) -> (Option<usize>, Option<usize>) {
    (model.cue_index(), model.stop().and(model.activity.lesson()).map(|lesson_state| lesson_state.step))
}

fn walk(model: &mut Model, press: &PresentMsg) -> Vec<(usize, Option<usize>)> {
    let mut seen = vec![position(model)];
    for _ in 0..40 {
        model.say(press.clone());
        seen.push(position(model));
    }
    seen.dedup();
    seen.into_iter().map(|(cue, card)| (cue.expect("the presentation continues"), card)).collect()
}

#[test]
fn a_remote_steps_through_the_planned_cards_and_all_other_cues_in_both_directions() {
    let mut model = lesson_state(0);
    let mut all = vec![(0, None), (1, Some(1)), (1, Some(2)), (2, None), (3, None), (4, None), (5, None)];
    assert_eq!(walk(&mut model, &PresentMsg::Advance(TimeMsg::ForwardNotable)), all);
    all.reverse();
    assert_eq!(walk(&mut model, &PresentMsg::Back(TimeMsg::BackNotable)), all);
    assert_eq!(model.place(), Some(Place::Plan("replication".into())));
}

#[test]
fn the_next_key_solves_a_challenge_before_it_moves_on() {
    let mut model = lesson_state(3);
    for _ in 0..2 {
        model.say(PresentMsg::Advance(TimeMsg::Forward));
    }
    assert!(model.activity.challenge().is_some_and(|attempt| attempt.shown && attempt.solved.is_some()));
    model.say(PresentMsg::Advance(TimeMsg::Forward));
    assert!(model.activity.exercise().is_some());
}

#[test]
fn leaving_shows_the_editor_and_the_class_continues_on_the_same_card() {
    let mut model = lesson_state(1);
    model.say(LessonMsg::Next);
    model.say(PageMsg::Close);
    assert_eq!((model.present, model.cue_index(), model.plan.is_some()), (false, None, true));
    model.say(start(1));
    assert_eq!(position(&model), (Some(1), Some(2)));
    model.say(PresentMsg::Begin);
    assert_eq!(position(&model), (Some(1), Some(1)));
}

#[test]
fn a_class_keeps_the_users_own_run_and_another_link_closes_the_plan() {
    let mut model = Model::opening(Lang::English, Theme::Auto);
    let own = model.session.history().digest();
    model.say(PlanMsg::LIST);
    model.say(start(1));
    model.say(LinkMsg::Go(Box::new(Address::read("lesson=03-leader-dies").unwrap().unwrap())));
    assert_eq!((&model.plan, model.place()), (&None, Some(Place::Lesson("03-leader-dies".into(), Some(1)))));
    model.say(LessonMsg::Open(String::new()));
    assert_eq!(model.session.history().digest(), own);
}
