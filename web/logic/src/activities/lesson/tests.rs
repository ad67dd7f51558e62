//! Lessons, driven by messages alone.

use super::*;
use crate::activities::open::OpenMsg;
use crate::activities::open::reloaded;
use crate::model::Theme;
use kraftscope_tutorials::CHAPTERS;

fn lesson_state(name: &str) -> Model {
    Model::after(LessonMsg::Open(name.into()))
}

fn step(model: &Model) -> (usize, bool, bool) {
    let lesson_state = model.activity.lesson().expect("a lesson is open");
    (lesson_state.index, lesson_state.open_question().is_some(), lesson_state.is_done())
}

fn send(model: &mut Model, msgs: impl IntoIterator<Item = LessonMsg>) {
    for msg in msgs {
        model.send(msg);
    }
}

#[test]
fn nothing_is_revealed_before_the_question_is_answered() {
    let mut model = lesson_state("leader-dies");
    send(&mut model, [LessonMsg::Next, LessonMsg::Run, LessonMsg::Skip, LessonMsg::Next]);
    assert_eq!(step(&model), (2, true, false));
    let before = model.session.end();
    send(&mut model, [LessonMsg::Run]);
    assert_eq!(model.session.end(), before);
    send(&mut model, [LessonMsg::Answer(0), LessonMsg::Skip]);
    assert!(model.session.end() > before);
    assert_eq!(step(&model), (2, false, true));
}

#[test]
fn answers_are_stored_and_restored() {
    let mut model = lesson_state("leader-dies");
    send(&mut model, [LessonMsg::Next, LessonMsg::Next, LessonMsg::Answer(1)]);
    let record = model.activity.lesson().expect("a lesson is open").record();
    let mut later = Model::opening(Lang::Chinese, Theme::Auto);
    later.coursework.records = vec![record];
    send(&mut later, [LessonMsg::Open("leader-dies".into())]);
    let lesson_state = later.activity.lesson().expect("a lesson is open");
    assert_eq!((lesson_state.index, lesson_state.progress().answer), (2, Some(1)));
}

#[test]
fn a_reload_reopens_the_lesson_at_its_card() {
    let mut model = lesson_state("leader-dies");
    send(&mut model, [LessonMsg::Next, LessonMsg::Next]);
    assert_eq!(step(&reloaded(&model)), (2, true, false));
    send(&mut model, [LessonMsg::Answer(0), LessonMsg::Skip]);
    let later = reloaded(&model);
    assert_eq!(step(&later), (2, false, true));
    assert_eq!(later.session.history().digest(), model.session.history().digest());
}

#[test]
fn a_partly_watched_script_keeps_its_beat_after_a_reload() {
    let mut model = lesson_state("leader-dies");
    send(&mut model, [LessonMsg::Next, LessonMsg::Next]);
    send(&mut model, [LessonMsg::Answer(1)]);
    let seen = |model: &Model| {
        let sentence = model.caption().map(|caption| caption.sentence());
        (sentence, step(model), model.playback.end(), model.session.history().digest())
    };
    assert!(model.playback.end().is_some());
    while model.playback.end().is_some() {
        model.send(crate::model::TimeMsg::Forward);
        model.complete_step();
        assert_eq!(seen(&reloaded(&model)), seen(&model));
    }
}

#[test]
fn going_back_a_card_replays_the_run_to_its_start() {
    let mut model = lesson_state("leader-dies");
    send(&mut model, [LessonMsg::Next]);
    let event = model.session.event();
    let digest = model.session.history().digest();
    send(&mut model, [LessonMsg::Run, LessonMsg::Skip, LessonMsg::Next, LessonMsg::Previous]);
    assert_eq!((model.session.event(), model.session.history().digest()), (event, digest));
}

#[test]
fn every_card_of_every_lesson_can_be_completed() {
    for chapter in CHAPTERS {
        let mut model = lesson_state(chapter.name);
        loop {
            send(&mut model, [LessonMsg::Answer(0), LessonMsg::Run, LessonMsg::Skip]);
            if !step(&model).2 {
                send(&mut model, [LessonMsg::Solve, LessonMsg::Skip]);
            }
            assert!(step(&model).2, "{} step {}", chapter.name, step(&model).0);
            if !model.activity.lesson().is_some_and(LessonState::has_next) {
                break;
            }
            send(&mut model, [LessonMsg::Next]);
        }
    }
}

/// A built-in lesson with a user's edits.
fn own_text() -> String {
    Chapter::named("03-leader-dies").expect("the entry exists").source(Lang::English).replacen(
        "# ",
        "# <b>Mine</b> ",
        1,
    )
}

#[test]
fn a_custom_lesson_opens_from_its_text_and_keeps_the_users_run() {
    let mut model = Model::sample();
    let own = model.session.history().digest();
    model.send(OpenMsg::Text(own_text()));
    let title = model.activity.lesson().map(|lesson_state| lesson_state.lesson.title.clone());
    assert_eq!(title.as_deref(), Some("<b>Mine</b> When the leader dies"));
    send(&mut model, [LessonMsg::Next, LessonMsg::Next]);
    let later = reloaded(&model);
    assert_eq!((step(&later), lesson_text(&later)), ((2, true, false), lesson_text(&model)));
    send(&mut model, [LessonMsg::Open(String::new())]);
    assert_eq!(model.session.history().digest(), own);
}

#[test]
fn an_invalid_lesson_is_rejected_with_its_line_and_the_open_lesson_stays() {
    let mut model = lesson_state("leader-dies");
    let text = own_text();
    let line = text.lines().position(|line| line == "run 5s").expect("it runs") + 1;
    for (wrong, expected) in [
        ("fly 5s", format!("line {line}: ")),
        ("run 100h", "too long to run (the limit is 100000 events".to_owned()),
    ] {
        model.send(OpenMsg::Text(text.replacen("run 5s", wrong, 1)));
        let message = model.refusal().expect("a refusal");
        assert!(message.contains(&expected), "{message}");
        assert_eq!(
            model.activity.lesson().map(|lesson_state| lesson_state.chapter.name),
            Some("03-leader-dies")
        );
    }
}

#[test]
fn editing_a_lesson_keeps_the_current_card() {
    let mut model = Model::sample();
    model.send(OpenMsg::Text(own_text()));
    send(&mut model, [LessonMsg::Next]);
    model.send(OpenMsg::Text(own_text().replace("A sign of life", "Life")));
    assert_eq!(step(&model).0, 1);
}

#[test]
fn a_reload_restarts_a_card_whose_stored_run_is_from_another_version_of_the_lesson() {
    let mut model = Model::after(LessonMsg::OpenAt("03-leader-dies".into(), 7));
    let start = model.session.history().digest();
    model.session = Session::load("brokers 5\n----\nrun 1s\n").expect("a run");
    assert_eq!(reloaded(&model).session.history().digest(), start);
}

#[test]
fn a_reload_keeps_the_attempt_at_every_task() {
    for chapter in test_support::sample(CHAPTERS, 3) {
        let cards = chapter.lesson(Lang::English).expect("a lesson").cards;
        let card = cards.iter().position(|card| card.goal.is_some()).expect("a task");
        let mut model = Model::after(LessonMsg::OpenAt(chapter.name.into(), card));
        send(&mut model, [LessonMsg::Run, LessonMsg::Skip]);
        model.session.play(&cards[card].goal.as_ref().expect("a task").solution[..1]).expect("an action");
        assert_eq!(
            reloaded(&model).session.interventions(),
            model.session.interventions(),
            "{}",
            chapter.name
        );
    }
}

#[test]
fn a_premise_is_on_the_stage_while_its_question_is_open() {
    let mut model = lesson_state("08-unclean-election");
    send(&mut model, [LessonMsg::Run, LessonMsg::Skip, LessonMsg::Next]);
    for model in [&reloaded(&model), &model] {
        let premise = model.session.condition("down broker-2 and down broker-3").expect("a condition");
        assert!(step(model).1 && model.session.history().holds(&premise));
    }
}

#[test]
fn a_takeaway_is_hidden_until_its_task_is_solved() {
    use super::pacing_tests::{open, press, state};

    let mut model = open(Lang::English, "03-leader-dies", 7);
    for line in ["crash broker-1", "crash broker-2"] {
        assert_eq!(state(&model).takeaway(), None);
        model.send(crate::model::ActMsg::Line(line.into()));
    }
    assert_eq!(state(&model).takeaway(), None);
    press(&mut model);
    assert!(state(&model).takeaway().is_some());
}
