//! What can be exported from each activity.

use crate::activities::lesson::LessonMsg;
use crate::i18n::Lang;
use crate::model::Model;
use crate::model::TimeMsg;
use crate::model::export::*;

#[test]
fn the_question_export_is_offered_only_if_there_are_questions() {
    let mut model = Model::sample();
    let offers = |model: &Model| model.exports().iter().any(|(kind, _)| *kind == "questions");
    assert!(!offers(&model));
    model.send(LessonMsg::Open("03-leader-dies".into()));
    assert!(offers(&model));
}

#[test]
fn a_picture_shows_the_end_of_a_moving_beat_and_leaves_the_cursor_alone() {
    let mut model = Model::after(LessonMsg::Open("03-leader-dies".into()));
    model.send(TimeMsg::Forward);
    let cursor = model.session.event();
    let still = model.still();
    let shot = still.shot.expect("a beat");
    assert!(model.reel.is_moving() && shot.progress >= 1.0);
    assert_eq!((still.subject, still.now.view.event), (model.subject(), shot.beat.to.event));
    assert_eq!(model.session.event(), cursor);
}

#[test]
fn a_card_has_a_picture_for_its_opening_and_for_each_beat() {
    let chapter = kraftscope_tutorials::Chapter::named("03-leader-dies").expect("a chapter");
    let mut run = chapter.lesson(Lang::English).expect("a lesson").card_run(1).expect("the lesson runs");
    let count = run.beats.len();
    let stills: Vec<Still> = (0..).map_while(|beats| Still::of_card(&mut run, beats, None)).collect();
    assert_eq!(stills.len(), count + 1);
    assert!(stills[0].shot.is_none() && stills[0].time < stills[count].time);
    assert_eq!(stills[count].now.view.event, run.script_end);
}
