//! The turning points in the page's captions.

use super::*;
use crate::activities::lesson::LessonMsg;
use kraftscope_core::beats::{self, Beat, Position};

#[test]
fn the_captions_tell_a_loss_and_a_stop_before_the_result_does() {
    let mut model = sandbox();
    for line in ["acks producer-1 1", "cut broker-1 broker-2", "cut broker-1 broker-3"] {
        act(&mut model, line);
    }
    step_to(&mut model, Kind::Acknowledge);
    act(&mut model, "crash broker-1");
    let mut seen = step_to_result(&mut model);
    let result = seen.pop().expect("a result");
    assert!(result.contains("acknowledged record was lost"), "{result}");
    for part in ["Meanwhile, writes and reads are blocked.", "acknowledged record: it is lost."] {
        assert!(seen.iter().any(|caption| caption.contains(part)), "{part}: {seen:#?}");
    }
}

#[test]
fn a_loss_is_a_step_of_its_own_in_both_directions() {
    let mut model = sandbox();
    for line in ["acks producer-1 1", "cut broker-1 broker-2", "cut broker-1 broker-3"] {
        act(&mut model, line);
    }
    step_to(&mut model, Kind::Acknowledge);
    act(&mut model, "crash broker-1");
    step_to(&mut model, Kind::Leader);
    let kind = |model: &Model| model.reel.shot().map(|shot| shot.beat.kind);
    assert!(!model.caption().expect("a beat").sentence().contains("lost"));
    let position = model.position();
    step_to(&mut model, Kind::Loss);
    let caption = model.caption().expect("a beat");
    assert_eq!(caption.sentence(), "Broker 2 lacks an acknowledged record: it is lost.");
    assert!(caption.why.contains("acks=1") && model.position() == position, "{caption:?}");
    model.send(TimeMsg::Back);
    assert_eq!(kind(&model), Some(Kind::Leader));
    model.send(TimeMsg::Forward);
    model.complete_step();
    assert_eq!(kind(&model), Some(Kind::Loss));
}

#[test]
fn a_step_back_shows_the_same_caption_after_another_action_has_been_undone() {
    let mut model = sandbox();
    act(&mut model, "crash broker-1");
    step_to(&mut model, Kind::Fence);
    let back = |model: &mut Model| {
        model.send(TimeMsg::Back);
        model.caption().expect("a beat").sentence()
    };
    let wait = back(&mut model);
    assert!(wait.ends_with("Meanwhile, writes and reads are blocked."), "{wait}");
    act(&mut model, "crash broker-2");
    model.send(ActMsg::Undo);
    step_to(&mut model, Kind::Fence);
    assert_eq!(back(&mut model), wait);
}

#[test]
fn a_lesson_keeps_the_turning_points_until_its_last_question_is_answered() {
    let mut model = Model::sample();
    model.send(LessonMsg::OpenAt("03-leader-dies".into(), 4));
    let run = (Position::default(), model.position());
    let all = beats::between(model.session.history(), model.subject(), run, false);
    let has_stop = |beat: &&Beat| model.session.passage(beat).is_some_and(|it| !it.stops.is_empty());
    let wait =
        all.iter().filter(|beat| beat.kind == Kind::Wait).find(has_stop).expect("a wait during a stop");
    assert!(!model.caption_of(wait).sentence().contains("blocked"));
}

#[test]
fn the_end_key_goes_on_to_the_result() {
    let mut model = sandbox();
    act(&mut model, "isolate broker-1");
    model.complete_step();
    model.send(TimeMsg::ToEnd);
    assert!(text(&model).starts_with("Result:"), "{}", text(&model));
}

#[test]
fn a_wait_tells_nothing_before_it_has_happened() {
    let mut model = sandbox();
    act(&mut model, "crash broker-1");
    while model.reel.shot().is_none_or(|shot| shot.beat.kind != Kind::Wait) {
        model.complete_step();
        model.send(TimeMsg::Forward);
    }
    assert!(!model.caption().expect("a beat").sentence().contains("blocked"));
    model.complete_step();
    assert!(model.caption().expect("a beat").sentence().contains("blocked"));
}

/// The captions up to the result of an action in a cluster with a steady producer.
fn captions_after(cluster: &str, line: &str) -> Vec<String> {
    let mut model = sandbox();
    let topic = "topic orders replicas 3 first-broker 1\nconsumer topics orders";
    model.send(RunMsg::Load(format!("{topic}\n{cluster}\n----\nuntil ready\nrun 12s\n")));
    model.send(TimeMsg::Pause);
    act(&mut model, line);
    step_to_result(&mut model)
}

#[test]
fn the_end_of_a_stop_is_told_before_the_result() {
    let seen = captions_after("producer topics orders interval 500ms", "crash broker-1");
    for part in ["rites have resumed", "eads have resumed"] {
        assert_eq!(seen.iter().filter(|caption| caption.contains(part)).count(), 1, "{part}: {seen:#?}");
    }
}

#[test]
fn losses_within_one_microsecond_are_counted_once() {
    let mut seen =
        captions_after("mode zookeeper\nproducer topics orders interval 500ms acks 1", "pause broker-1 30s");
    let count = |text: &str| {
        let (before, _) = text.split_once(" acknowledged record")?;
        let word = before.rsplit(' ').next()?;
        text.contains("lost").then(|| word.parse().unwrap_or(1))
    };
    let result: Option<u32> = count(&seen.pop().expect("a result"));
    let told = Vec::from_iter(seen.iter().filter_map(|caption| count(caption)));
    assert!(told.len() > 1 && Some(told.iter().sum()) == result, "{result:?}: {seen:#?}");
}
