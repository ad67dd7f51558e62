//! The core course, from its first card to the three designs.

use super::LessonMsg;
use super::pacing_tests::{answer_first, main_label, open, press, state, watch_all};
use crate::address::Page;
use crate::i18n::Lang;
use crate::model::WidthClass;

#[test]
fn the_main_button_leads_through_the_core_course_to_the_three_designs() {
    let mut model = open(Lang::English, "01-partition", 0);
    let mut lessons = Vec::new();
    let mut presses = 0;
    let mut playback_ms = 0.0;
    while state(&model).chapter.name != "10-zookeeper" {
        lessons.extend(state(&model).chapter.number());
        match main_label(&model) {
            _ if state(&model).open_question().is_some() => answer_first(&mut model),
            "lesson.skip-task" => model.send(LessonMsg::Solve),
            _ => press(&mut model),
        }
        let stretches = watch_all(&mut model, &mut Vec::new());
        presses += stretches.len();
        playback_ms += stretches.iter().sum::<f64>();
        assert!(presses < 160, "the course does not end");
    }
    println!("{presses} presses, {playback_ms} ms of playback");
    lessons.dedup();
    assert_eq!(lessons, [1, 3, 4, 2, 15, 9, 8]);
}

#[test]
fn the_three_designs_end_with_the_choice_of_a_topic() {
    let mut model = open(Lang::English, "13-zombie-controllers", 6);
    model.send(LessonMsg::Solve);
    watch_all(&mut model, &mut Vec::new());
    press(&mut model);
    assert_eq!(main_label(&model), "lesson.topics");
    press(&mut model);
    assert_eq!(model.page, Some(Page::LEARN));
}

#[test]
fn a_card_shows_the_deciding_values_and_opens_no_second_panel() {
    for width in [WidthClass::Wide, WidthClass::Narrow] {
        let mut model = open(Lang::English, "01-partition", 0);
        model.panels.width = width;
        model.send(LessonMsg::OpenAt("03-leader-dies".into(), 3));
        model.send(LessonMsg::Answer(0));
        assert!(model.lesson_values().is_empty(), "the decision has not been made yet");
        watch_all(&mut model, &mut Vec::new());
        assert_eq!(model.lesson_values().len(), 2);
        assert!(model.why_contents().is_none());
    }
}

#[test]
fn six_idle_raft_groups_are_counted_beside_one() {
    let mut model = open(Lang::English, "12-why-not-raft-per-partition", 6);
    for msg in [LessonMsg::Answer(2), LessonMsg::Skip] {
        model.send(msg);
        model.follow_beside();
    }
    let beside = model.beside.as_ref().expect("the card compares");
    assert_eq!([&model.session, &beside.session].map(|run| beside.messages(run)), [360, 60]);
}
