use super::*;
use crate::activities::lesson::LessonMsg;
use crate::activities::open::OpenMsg;
use crate::address::{Address, Page};
use crate::model::{PageMsg, PresentMsg, TimeMsg};

const LESSON: &str = include_str!("../../../../../../tutorials/chapters/04-isr/en.md");
const CHALLENGE: &str = include_str!("../../../../../../tutorials/challenges/02-another-leader.txt");

fn start(index: usize) -> PlanMsg {
    let lesson = Cue::Lesson("04-isr".into(), LESSON.into(), 1, 2);
    let exercises = [Cue::Challenge(CHALLENGE.into()), Cue::Incident("09-flapping".into(), 7)];
    let cues = [Cue::Slide, lesson, Cue::Slide].into_iter().chain(exercises).chain([Cue::Slide]);
    PlanMsg::Start("replication".into(), cues.collect(), index)
}

fn lesson_state(index: usize) -> Model {
    Model::after(start(index))
}

/// The cue, and the card if it shows a lesson.
fn position(model: &Model) -> (Option<usize>, Option<usize>) {
    (
        model.cue_index(),
        stops::stop(model).and(model.activity.lesson()).map(|lesson_state| lesson_state.index),
    )
}

fn walk(model: &mut Model, press: &PresentMsg) -> Vec<(usize, Option<usize>)> {
    let mut seen = vec![position(model)];
    for _ in 0..80 {
        model.send(press.clone());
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
    assert_eq!(model.place(), Some(Place::Page(Page::Plan("replication".into()))));
}

#[test]
fn the_next_key_steps_through_a_solution_one_beat_at_a_time() {
    let mut model = lesson_state(3);
    let mut presses = 0;
    while presses == 0 || model.playback.end().is_some() {
        let announced = stops::coming_beat(&model).map(|beat| beat.kind);
        model.send(PresentMsg::Advance(TimeMsg::Forward));
        model.complete_step();
        presses += 1;
        assert!(!model.playback.is_playing() && presses < 40);
        assert!(announced.is_none() || announced == model.reel.shot().map(|shot| shot.beat.kind));
    }
    assert!(presses > 2, "{presses}");
    model.judge();
    assert!(model.activity.challenge().is_some_and(|attempt| attempt.shown && attempt.solved.is_some()));
    model.send(PresentMsg::Advance(TimeMsg::Forward));
    assert!(model.activity.exercise().is_some());
}

#[test]
fn leaving_shows_the_editor_and_the_class_continues_on_the_same_card() {
    let mut model = lesson_state(1);
    model.send(LessonMsg::Next);
    model.send(PageMsg::Close);
    assert_eq!((model.presentation.is_on, model.cue_index(), model.page.is_some()), (false, None, true));
    model.send(start(1));
    assert_eq!(position(&model), (Some(1), Some(2)));
    model.send(PresentMsg::Begin);
    assert_eq!(position(&model), (Some(1), Some(1)));
}

#[test]
fn a_class_keeps_the_users_own_run_and_another_link_closes_the_plan() {
    let mut model = Model::sample();
    let own = model.session.history().digest();
    model.send(start(1));
    model.send(OpenMsg::Link(Box::new(Address::read("lesson=03-leader-dies").unwrap().unwrap())));
    assert_eq!(
        (model.cue_index(), model.place()),
        (None, Some(Place::Lesson("03-leader-dies".into(), Some(1))))
    );
    model.send(LessonMsg::Open(String::new()));
    assert_eq!(model.session.history().digest(), own);
}
