//! The core course, from its first card to the three designs.

use super::LessonMsg;
use super::pacing_tests::{answer_first, main_label, open, press, state, watch_all};
use crate::activities::answer_story::OpenStory;
use crate::address::Page;
use crate::i18n::Lang;
use crate::model::{Model, Msg, TimeMsg, WidthClass};
use crate::run::reel::Shot;
use kraftscope_scenes::Stage;
use kraftscope_tutorials::{Chapter, TRACKS};
use std::collections::BTreeSet;
use std::rc::Rc;

/// Presses the main button up to the last card. Returns the number of presses, and the seconds of playback.
fn take_lesson(model: &mut Model) -> (usize, f64) {
    let mut stretches = Vec::new();
    while state(model).has_next() {
        match main_label(model) {
            _ if state(model).open_question().is_some() => answer_first(model),
            "lesson.skip-task" => model.send(LessonMsg::Solve),
            _ => press(model),
        }
        stretches.extend(watch_all(model, &mut Vec::new()));
        assert!(stretches.len() < 60, "the lesson does not end");
    }
    (stretches.len(), stretches.iter().sum::<f64>() / 1000.0)
}

#[test]
fn the_main_button_leads_through_the_core_course_to_the_three_designs() {
    let mut model = open(Lang::English, "01-partition", 0);
    for (number, max_presses) in [(1, 16), (3, 16), (4, 17), (2, 22), (15, 16), (9, 13), (8, 14)] {
        assert_eq!(state(&model).chapter.number(), Some(number));
        let (presses, seconds) = take_lesson(&mut model);
        println!("lesson {number}: {presses} presses, {seconds} s of playback");
        assert!(presses <= max_presses, "lesson {number} takes {presses} presses");
        press(&mut model);
    }
    assert_eq!(state(&model).chapter.name, "10-zookeeper");
}

/// The texts in the picture, at several frames of the beat on the screen.
fn labels(model: &Model) -> Vec<String> {
    let snapshot = model.session.snapshot(model.subject());
    let pictures = model.words(|words| {
        let stage = Stage { hidden: &model.hidden(), ..Stage::new(*words, model.subject(), (1020.0, 719.0)) };
        let frame = |progress| match model.reel.shot() {
            Some(Shot { beat, ends: Some(ends), .. }) => {
                stage.animate(beat, &ends.0, &ends.1).frame(progress)
            }
            Some(shot) => stage.lapse(&shot.beat, &snapshot, progress),
            None => stage.still(&snapshot, model.session.now()),
        };
        [0.3, 0.6, 1.0].map(frame)
    });
    let items = pictures.iter().flat_map(|picture| &picture.items);
    items.flat_map(|item| item.texts()).map(|(text, _)| text.to_owned()).collect()
}

#[test]
fn no_picture_of_the_core_course_has_a_label_before_it_is_taught_even_in_a_story() {
    let mut early = BTreeSet::new();
    for chapter in TRACKS[0].chapters() {
        for (index, card) in chapter.lesson(Lang::English).expect("a lesson").cards.iter().enumerate() {
            let at_once = card.stories.iter().filter(|story| !story.is_deferred);
            let stories = at_once.filter_map(|story| Some(Msg::from(OpenStory(index, story.option?))));
            for start in stories.chain([TimeMsg::Forward.into()]) {
                let mut model = open(Lang::English, chapter.name, index);
                let syllabus = Rc::clone(&state(&model).syllabus);
                let right = card.predict.iter().flat_map(|it| &it.answers).position(|it| it.right);
                let mut seen = labels(&model);
                model.send(right.map_or(LessonMsg::Solve, LessonMsg::Answer));
                model.send(start);
                for _ in 0..8 {
                    model.finish_beat();
                    seen.extend(labels(&model));
                    model.send(TimeMsg::Forward);
                }
                seen.retain(|text| syllabus.untaught(text).is_some());
                early.extend(seen.into_iter().map(|text| format!("{} {}: {text}", chapter.name, index + 1)));
            }
        }
    }
    assert!(early.is_empty(), "{early:#?}");
}

#[test]
fn the_first_lesson_has_eight_terms_and_the_election_stays_on_one_cluster() {
    let terms = kraftscope_tutorials::glossary(Lang::English).expect("a glossary");
    assert_eq!(terms.iter().filter(|term| term.chapter == "01-partition").count(), 8);
    let lesson = Chapter::named("02-election").expect("a chapter").lesson(Lang::English).expect("a lesson");
    assert_eq!(lesson.cards.len(), 9);
    for card in 1..8 {
        let [before, mut after] = [card - 1, card].map(|index| lesson.opening(index).expect("a run"));
        after.seek(before.event());
        assert_eq!(after.digest(), before.digest(), "card {}", card + 1);
    }
}

#[test]
fn going_back_to_an_answered_card_shows_its_explanation() {
    let mut model = open(Lang::English, "03-leader-dies", 1);
    for msg in [LessonMsg::Answer(2), LessonMsg::Skip, LessonMsg::Next, LessonMsg::Previous] {
        model.send(msg);
    }
    assert_eq!((state(&model).index, main_label(&model)), (1, "lesson.next"));
    assert!(state(&model).progress().ran && model.rests_on_key_beat());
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
        model.send(LessonMsg::OpenAt("02-election".into(), 5));
        model.send(LessonMsg::Answer(0));
        assert!(model.lesson_values().is_empty(), "the decision has not been made yet");
        watch_all(&mut model, &mut Vec::new());
        assert_eq!(model.lesson_values().len(), 3);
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
