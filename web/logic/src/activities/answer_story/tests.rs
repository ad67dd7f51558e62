//! Stories, opened as a student and as a class would.

use super::{OpenStory, StoryState, progress, shows_harm};
use crate::activities::lesson::LessonMsg;
use crate::activities::lesson::stories::offered;
use crate::i18n::Lang;
use crate::model::{Model, PageMsg, PresentMsg, Theme, TimeMsg};
use kraftscope_tutorials::TRACKS;

fn open(name: &str, card: usize) -> Model {
    let mut model = Model::opening(Lang::English, Theme::Auto);
    model.send(LessonMsg::OpenAt(name.into(), card));
    model
}

fn story(model: &Model) -> Option<&StoryState> {
    model.activity.answer_story()
}

fn step_count(model: &Model) -> usize {
    model.playlist().expect("a story has steps").steps.len()
}

/// Plays until the run stops, and returns the captions.
fn watch(model: &mut Model) -> Vec<String> {
    let mut seen = Vec::new();
    while model.plays_beats() {
        model.pass(100.0, || true);
        seen.extend(model.caption().map(|caption| caption.sentence()));
    }
    seen.dedup();
    seen
}

#[test]
fn a_wrong_answer_plays_to_its_harm_and_one_press_shows_kafkas_choice() {
    let mut model = open("01-partition", 4);
    let place = model.place();
    model.send(LessonMsg::Answer(0));
    assert_eq!(model.place(), place);
    let seen = watch(&mut model);
    assert!(story(&model).is_some(), "the story opens by itself");
    assert!(shows_harm(&model) && seen.len() == step_count(&model), "{seen:?}");
    assert!(model.session.holds("consumed = 1 and leo orders-0 broker-2 = 0"));
    model.send(PageMsg::Return);
    watch(&mut model);
    let lesson = model.activity.lesson().expect("the lesson is back");
    assert!(lesson.progress().ran && lesson.progress().answer == Some(0));
    assert!(
        model.session.holds("leo orders-0 broker-2 = 1") && model.session.history().rule_override().is_none()
    );
}

#[test]
fn every_story_can_be_stepped_through_in_both_directions() {
    for chapter in TRACKS[0].chapters() {
        let lesson = chapter.lesson(Lang::English).expect("a lesson");
        for (index, card) in lesson.cards.iter().enumerate() {
            for option in card.stories.iter().filter_map(|story| story.option) {
                let mut model = open(chapter.name, index);
                model.send(OpenStory(index, option));
                let count = step_count(&model);
                let mut step = |msg| {
                    model.send(msg);
                    model.complete_step();
                    progress(&model)
                };
                let forwards = Vec::from_iter((0..=count).map(|_| step(TimeMsg::Forward)));
                assert_eq!(forwards, Vec::from_iter((1..=count).chain([count])), "{} {index}", chapter.name);
                let backwards = Vec::from_iter((0..count).map(|_| step(TimeMsg::Back)));
                assert_eq!(backwards, Vec::from_iter((0..count).rev()), "{} {index}", chapter.name);
                assert_eq!(step(TimeMsg::ToEnd), count);
            }
        }
    }
}

#[test]
fn a_story_that_would_give_a_later_answer_away_waits_for_the_ending() {
    let mut model = open("03-leader-dies", 1);
    model.send(LessonMsg::Answer(0));
    model.send(LessonMsg::Skip);
    let offers = |model: &Model| offered(model.activity.lesson().expect("a lesson"), false);
    assert_eq!(offers(&model), [OpenStory(1, 1)], "only the other wrong answer");
    model.send(LessonMsg::Card(8));
    assert_eq!(offers(&model), [OpenStory(1, 0)]);
    assert_eq!(offered(model.activity.lesson().expect("a lesson"), true), [], "homework has open questions");
}

#[test]
fn a_knob_plays_the_run_of_its_position_and_returns_to_that_position() {
    let mut model = open("08-unclean-election", 6);
    model.send(LessonMsg::Turn(1));
    let before = (model.text(), model.activity.save(&model));
    model.send(offered(model.activity.lesson().expect("a lesson"), false)[0]);
    assert!(story(&model).is_some_and(|state| state.is_knob) && model.session.holds("lost = 0"));
    model.send(crate::model::TimeMsg::ToEnd);
    assert!(model.session.holds("lost = 2"));
    model.send(PageMsg::Close);
    assert_eq!((model.text(), model.activity.save(&model)), before);
}

#[test]
fn an_ending_offers_the_stories_of_the_students_own_mistakes_or_else_one() {
    let mut model = open("15-acks", 8);
    let offers = |model: &Model| offered(model.activity.lesson().expect("a lesson"), false);
    assert_eq!(offers(&model), [OpenStory(1, 0)]);
    for msg in [LessonMsg::Card(2), LessonMsg::Answer(1), LessonMsg::Card(8)] {
        model.send(msg);
    }
    assert_eq!(offers(&model), [OpenStory(2, 1)]);
}

#[test]
fn a_student_who_was_right_can_open_the_story_and_returns_to_the_verdict() {
    let mut model = open("01-partition", 4);
    model.send(LessonMsg::Answer(1));
    model.send(LessonMsg::Skip);
    let before = (model.text(), model.activity.save(&model));
    model.send(offered(model.activity.lesson().expect("a lesson"), false)[0]);
    assert!(story(&model).is_some_and(|state| !state.is_chosen));
    model.send(PageMsg::Close);
    assert_eq!((model.text(), model.activity.save(&model)), before);
}

#[test]
fn a_clicker_leads_a_class_through_its_wrong_vote_to_the_answer() {
    let mut model = open("01-partition", 4);
    model.send(PresentMsg::Toggle);
    model.send(PresentMsg::Vote(1));
    let mut presses = 0;
    while presses == 0 || story(&model).is_some() {
        model.send(PresentMsg::Advance(TimeMsg::Forward));
        model.complete_step();
        presses += 1;
        assert!(presses < 8);
    }
    assert!(presses > 3 && model.activity.lesson().is_some_and(|lesson| lesson.progress().ran));
}
