use super::*;
use crate::activities::challenge::ChallengeMsg;
use crate::activities::lesson::LessonMsg;
use crate::i18n::Lang;
use crate::model::experiment;
use crate::model::{ActMsg, PageMsg, PresentMsg, RunMsg, TimeMsg, WhyMsg};
use crate::run::report::Report;
use kraftscope_core::account::partition_status;
use kraftscope_scenes::chart::Part;

fn step(model: &mut Model) {
    model.send(TimeMsg::Forward);
    model.complete_step();
}

fn result_of(mut model: Model, lines: &str) -> Model {
    for line in lines.split("; ") {
        model.send(ActMsg::Line(line.into()));
        model.complete_step();
    }
    for _ in 0..200 {
        if model.report().is_some() {
            return model;
        }
        step(&mut model);
    }
    panic!("there is no result");
}

fn sandbox() -> Model {
    Model::steady()
}

/// The captions after *Why?* and *Show me*.
fn story_of(mut model: Model) -> String {
    model.send(WhyMsg::Toggle);
    assert!(model.why_contents().is_none());
    model.send(Visit(model.form().expect("a form").destinations[&Part::Entry(0, 2)].clone()));
    let mut captions = Vec::new();
    for _ in 0..15 {
        captions.push(caption(&model, model.activity.visit().expect("a visit")).sentence());
        step(&mut model);
    }
    assert!(model.is_at_end() && model.followed.is_some() && !model.causes().is_empty(), "{captions:#?}");
    captions.dedup();
    captions.join("\n")
}

#[test]
fn the_story_of_a_lost_record_leads_from_its_write_past_the_crash_to_its_loss() {
    let lines = "acks producer-1 1; cut broker-1 broker-2; cut broker-1 broker-3; run 2s; crash broker-1";
    let story = story_of(result_of(sandbox(), lines));
    assert!(story.contains("\nBroker 1 crashes") && story.ends_with("is lost."), "{story}");
}

#[test]
fn the_story_of_a_record_that_is_read_twice_has_both_readers() {
    let run = "topic orders partitions 1 replicas 3\nproducer topics orders\nconsumer topics orders group billing\n\
        consumer topics orders group billing\n----\nuntil ready\nrun 12s\nsend producer-1 orders-0\nuntil note RecordsConsumed\n";
    let story = story_of(result_of(Model::after(RunMsg::Load(run.into())), "crash consumer-1"));
    assert!(
        story.contains("Consumer 1 crashes") && story.contains("onsumer 2") && story.ends_with("read twice."),
        "{story}"
    );
}

#[test]
fn every_part_leads_to_its_moment_and_back_to_the_same_result() {
    let mut model = result_of(sandbox(), "crash broker-2; crash broker-3");
    model.send(WhyMsg::Toggle);
    let state = |model: &Model| {
        (model.form(), model.position(), model.session.history().digest(), model.save_own_stage().run)
    };
    let before = state(&model);
    let mut states = Vec::new();
    for (part, destination) in model.form().expect("a form").destinations {
        model.send(Visit(destination.clone()));
        assert_eq!((model.position(), &model.save_own_stage().run), (destination.at, &before.3));
        if matches!(part, Part::Segment(0, _)) {
            states.push(partition_status(model.session.history().sim(), Default::default()).state.name());
        }
        step(&mut model);
        model.send(PageMsg::Return);
        assert!(state(&model) == before, "{part:?}");
    }
    states.dedup();
    assert_eq!(states, ["works", "follower", "min-isr"]);
}

#[test]
fn a_missed_goal_has_the_form_and_keeps_its_way_back_after_a_visit() {
    let task = Model::after(LessonMsg::OpenAt("03-leader-dies".into(), 7));
    for model in [task, Model::after(ChallengeMsg::Open("16-acknowledged-and-lost".into()))] {
        let mut model = result_of(model, "crash broker-1");
        model.send(WhyMsg::Toggle);
        let before = (model.place(), model.activity.save(&model), experiment::prompt_buttons(&model));
        model.send(Visit(model.form().expect("a form").destinations[&Part::Mark(0, 0)].clone()));
        assert!(model.is_recording() && before.2[0].id == "last-stop");
        model.send(PageMsg::Return);
        assert_eq!((model.place(), model.activity.save(&model), experiment::prompt_buttons(&model)), before);
    }
}

#[test]
fn a_remote_opens_the_form_and_then_continues() {
    let mut model = sandbox();
    model.send(PresentMsg::Toggle);
    let mut model = result_of(model, "crash broker-1");
    let shown = [(); 2].map(|()| {
        model.send(PresentMsg::Advance(TimeMsg::Forward));
        model.complete_step();
        (model.shows_form(), model.report().is_some())
    });
    assert_eq!(shown, [(true, true), (false, false)]);
}

#[test]
fn a_lesson_keeps_the_sentences_that_it_has_taught_and_always_has_a_verdict() {
    let model = Model::after(LessonMsg::Open("01-partition".into()));
    let verdicts = ["It left the ISR. Nothing was lost.", "It left the ISR."].map(|verdict| {
        let mut report = Report { verdict: verdict.into(), ..Report::default() };
        report.restrict(Lang::English, model.profile().syllabus.expect("a syllabus"));
        report.verdict
    });
    assert_eq!(verdicts, ["Nothing was lost.", "Nothing more happens unless you act."]);
}
