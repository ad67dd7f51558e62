use crate::activities::lesson::stops::{self, Stop};
use crate::activities::lesson::{LessonMsg, LessonState};
use crate::model::{Model, PageMsg, PresentMsg, TimeMsg};
use kraftscope_tutorials::CHAPTERS;

fn lecture(lesson: &str) -> Model {
    let mut model = Model::after(LessonMsg::Open(lesson.into()));
    model.send(PresentMsg::Toggle);
    model
}

fn on(model: &mut Model) -> Option<Stop> {
    model.send(PresentMsg::Advance(TimeMsg::ForwardNotable));
    stops::stop(model)
}

fn back(model: &mut Model) -> Option<Stop> {
    model.send(PresentMsg::Back(TimeMsg::BackNotable));
    stops::stop(model)
}

/// Presses the next key, and waits for the motion to end.
fn watch(model: &mut Model) -> Option<Stop> {
    on(model);
    model.complete_step();
    stops::stop(model)
}

#[test]
fn a_key_beat_shares_its_press_with_the_verdict_or_the_conclusion() {
    let mut model = lecture("03-leader-dies");
    assert_eq!([stops::stop(&model), watch(&mut model)], [Stop::Opening, Stop::Seen].map(Some));
    model.send(LessonMsg::Card(3));
    assert_eq!(stops::stop(&model), Some(Stop::Asked));
    assert_eq!([(); 3].map(|()| watch(&mut model)), [Stop::Watched, Stop::Answered, Stop::Seen].map(Some));
    assert_eq!([(); 3].map(|()| back(&mut model)), [Stop::Answered, Stop::Watched, Stop::Asked].map(Some));
    assert_eq!(model.activity.lesson().map(|lesson_state| lesson_state.index), Some(3));
}

#[test]
fn a_press_during_the_key_beat_does_not_skip_the_verdict() {
    let mut model = lecture("03-leader-dies");
    model.send(LessonMsg::Card(3));
    assert_eq!([(); 3].map(|()| on(&mut model)), [Stop::Watched, Stop::Watched, Stop::Answered].map(Some));
}

#[test]
fn a_remote_alone_can_complete_every_lesson() {
    for chapter in test_support::sample(CHAPTERS, 6) {
        let mut model = lecture(chapter.name);
        let mut asked = 0;
        for _ in 0..120 {
            let lesson_state = model.activity.lesson().expect("a lesson");
            asked += usize::from(stops::stop(&model) == Some(Stop::Asked));
            if stops::stop(&model) == Some(Stop::Summary) && !lesson_state.has_next() {
                break;
            }
            on(&mut model);
        }
        let lesson_state = model.activity.lesson().expect("a lesson");
        let questions = lesson_state.lesson.cards.iter().filter(|card| card.predict.is_some()).count();
        assert_eq!(
            (stops::stop(&model), lesson_state.has_next()),
            (Some(Stop::Summary), false),
            "{}",
            chapter.name
        );
        assert_eq!(asked, questions, "{} skipped a question", chapter.name);
    }
}

#[test]
fn the_class_votes_before_the_cluster_acts() {
    let mut model = lecture("03-leader-dies");
    while stops::stop(&model) != Some(Stop::Asked) {
        on(&mut model);
    }
    let event = model.session.event();
    model.send(PresentMsg::Vote(1));
    model.send(PresentMsg::Vote(3));
    assert_eq!(
        (model.presentation.lecture.vote, stops::stop(&model), model.session.event()),
        (Some(2), Some(Stop::Asked), event)
    );
    assert_eq!(on(&mut model), Some(Stop::Watched));
    assert_eq!(model.activity.lesson().and_then(|lesson_state| lesson_state.progress().answer), Some(2));
}

#[test]
fn a_question_without_a_vote_is_not_recorded_as_answered() {
    let mut model = lecture("03-leader-dies");
    assert!((0..20).any(|_| on(&mut model) == Some(Stop::Answered)));
    model.send(PresentMsg::Toggle);
    let lesson_state = model.activity.lesson().expect("a lesson");
    assert!(lesson_state.is_done() && lesson_state.cards.iter().all(|card| card.answer.is_none()));
    model.send(LessonMsg::Again);
    assert!(model.activity.lesson().and_then(LessonState::open_question).is_some());
}

#[test]
fn a_lecture_can_begin_at_the_first_card() {
    let mut model = lecture("03-leader-dies");
    while model.activity.lesson().is_some_and(|lesson_state| lesson_state.index < 2) {
        on(&mut model);
    }
    model.send(PresentMsg::Begin);
    assert_eq!(
        (model.activity.lesson().map(|lesson_state| lesson_state.index), stops::stop(&model)),
        (Some(0), Some(Stop::Opening))
    );
}

#[test]
fn a_black_screen_pauses_playback_and_the_next_key_only_dismisses_it() {
    let mut model = lecture("03-leader-dies");
    assert_eq!(on(&mut model), Some(Stop::Watched));
    model.send(PresentMsg::Black);
    assert!(model.presentation.lecture.black && !model.playback.is_playing());
    assert_eq!((on(&mut model), model.presentation.lecture.black), (Some(Stop::Watched), false));
}

#[test]
fn leaving_a_presentation_restores_the_page() {
    let mut model = Model::sample();
    let panels = |model: &Model| {
        (model.panels.left_open, model.panels.right_open, model.panels.dock_open, model.plain)
    };
    let before = panels(&model);
    model.send(PresentMsg::Toggle);
    model.send(PageMsg::ToggleRight);
    model.send(PageMsg::ToggleDock);
    model.send(PageMsg::ToggleDepth);
    assert_eq!(stops::stop(&model), None);
    model.send(PageMsg::Close);
    assert_eq!((model.presentation.is_on, panels(&model)), (false, before));
}

#[test]
fn without_a_lesson_the_same_keys_move_the_run() {
    let mut model = Model::sample();
    model.send(PresentMsg::Toggle);
    let event = model.session.event();
    on(&mut model);
    assert!(model.session.event() > event);
    model.send(PresentMsg::Vote(2));
    assert!(model.selected.is_some());
}
