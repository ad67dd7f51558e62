//! Playback and clicks in the sequence view.

use crate::activities::lesson::LessonMsg;
use crate::activities::open::Open;
use crate::activities::open::OpenMsg;
use crate::address::{Address, Place};
use crate::i18n::Lang;
use crate::model::sequence::*;
use crate::model::{ActMsg, LinkMsg, PageMsg, PresentMsg, Theme, TimeMsg};
use crate::model::{Effect, Model};
use crate::run::session::Session;
use kraftscope_core::beats::Subject;
use kraftscope_core::decision::RuleKind;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::sequence::Quantity;
use kraftscope_scenes::sequence::{Options, Sequence, Spot};
use std::rc::Rc;

const CLUSTER: &str = "brokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    producer topics orders interval 0ms\n----\nuntil ready\nrun 8s\n";
const WRITE: &str = "send producer-1 orders-0 - value tea\nrun 3s\n";

fn open(text: &str, scene: &str) -> Model {
    let mut model = Model::new(Session::load(text).expect("a valid run"), Lang::English, Theme::Auto);
    model.send(PageMsg::Scene(format!("sequence {scene}")));
    assert_eq!((model.refusal(), model.shows_sequence()), (None, true));
    model
}

fn after(script: &str) -> Model {
    open(&format!("{CLUSTER}{script}"), "partition orders-0")
}

fn shown(model: &Model) -> Rc<Sequence> {
    model.sequence().expect("an episode")
}

fn row(model: &Model) -> Option<usize> {
    model.sequence_options().current
}

fn play_rows(model: &mut Model, count: usize) {
    for _ in 0..count * (ROW_MS / 100.0) as usize {
        model.pass(100.0, || true);
    }
}

/// Clicks the first arrow of this API, and loses its message.
fn lose(model: &mut Model, api: &str) {
    let sequence = shown(model);
    let has_it = |row: &usize| sequence.message(*row, 0).is_some_and(|it| it.packet.api() == api);
    let row = (0..sequence.rows.len()).find(has_it).expect("an arrow");
    model.send(SequenceMsg::Click(Spot::Message { row, index: 0 }));
    let id = model.message_card().expect("its card").packet.id;
    model.send(ActMsg::Intercept(Action::Drop(id)));
}

fn has_lost(model: &Model, api: &str) -> bool {
    let sequence = shown(model);
    sequence
        .rows
        .iter()
        .flat_map(|row| row.messages())
        .any(|it| it.packet.api() == api && it.delivery().is_none())
}

#[test]
fn the_keys_visit_every_row_in_both_directions_without_building_it_again() {
    let group = "consumer topics orders group billing\n".repeat(2);
    for (setup, script, scene) in [
        ("", WRITE, "cluster"),
        ("", "crash broker-1", "partition orders-0"),
        ("mode zookeeper\n", "crash broker-1", "partition orders-0"),
        ("mode kafkaraft\n", "crash broker-3", "partition orders-0"),
        ("", "crash controller", "quorum"),
        ("mode zookeeper\n", "crash controller", "quorum"),
        (group.as_str(), "run 10s\nshutdown consumer-1", "group billing"),
    ] {
        let mut model = open(&(CLUSTER.replace("----", &format!("{setup}----")) + script), scene);
        let sequence = shown(&model);
        let last = sequence.rows.len() - 1;
        assert!(last >= 3, "{setup}{script}");
        model.send(SequenceMsg::Click(Spot::Row(0)));
        let down = (1..=last).map(|row| (TimeMsg::Forward, row));
        for (msg, expected) in down.chain((0..last).rev().map(|row| (TimeMsg::Back, row))) {
            model.send(msg);
            assert_eq!(row(&model), Some(expected), "{setup}{script}");
            assert_eq!(model.caption().as_ref(), Some(&sequence.rows[expected].caption));
            assert!(Rc::ptr_eq(&sequence, &shown(&model)), "{setup}{script}: row {expected}");
        }
    }
}

#[test]
fn steps_lead_from_one_episode_to_the_next_and_back() {
    let mut model = after(&format!("{WRITE}crash broker-1"));
    let failover = shown(&model).title.clone();
    let earlier = model.earlier_episodes();
    model.send(TimeMsg::Back);
    assert_eq!((shown(&model).title.as_str(), model.next_row()), (earlier[1].title.as_str(), None));
    model.send(TimeMsg::Forward);
    assert_eq!((&shown(&model).title, row(&model)), (&failover, Some(0)));
    model.send(SequenceMsg::Episode(earlier[0].start.event));
    assert_eq!(shown(&model).title, earlier[0].title);
}

#[test]
fn playback_shows_each_row_and_stops_when_nothing_more_happens() {
    let mut model = after("crash broker-1");
    let count = shown(&model).rows.len();
    model.send(TimeMsg::Play);
    play_rows(&mut model, 2);
    assert_eq!((row(&model), model.playback.is_playing()), (Some(2), true));
    play_rows(&mut model, count);
    assert_eq!((row(&model), model.playback.is_playing()), (Some(count - 1), false));
    assert_eq!(model.notice().map(|notice| notice.key), Some("sequence.settled"));
}

#[test]
fn playback_follows_a_workload_without_going_back_in_time() {
    let mut model = Model::after(SequenceMsg::Toggle);
    let first = shown(&model).episode.start;
    model.send(TimeMsg::Play);
    for _ in 0..16 {
        let before = model.session.event();
        play_rows(&mut model, 1);
        assert!(model.session.event() > before && model.playback.is_playing());
    }
    assert!(shown(&model).episode.start > first);
}

#[test]
fn a_lost_arrow_changes_the_episode() {
    let mut model = after(WRITE);
    assert!(!has_lost(&model, "Produce"));
    lose(&mut model, "Produce");
    assert!(has_lost(&model, "Produce"));
}

#[test]
fn a_lost_arrow_of_a_summary_starts_a_what_if_in_the_same_view() {
    let mut model = Model::after(LessonMsg::OpenAt("01-partition".into(), usize::MAX));
    assert!(!model.shows_sequence(), "a lesson ends on its picture");
    model.send(SequenceMsg::Show(true));
    lose(&mut model, "Produce");
    assert!(model.origin().is_some() && model.shows_sequence(), "{:?}", model.refusal());
    for _ in 0..30 {
        model.send(TimeMsg::Forward);
    }
    assert!(model.shows_ending());
    model.send(PageMsg::Return);
    assert!(model.shows_sequence() && !has_lost(&model, "Produce"));
}

#[test]
fn a_changed_value_is_explained_in_its_own_row() {
    for (script, quantity, rule) in [
        (WRITE, Quantity::HighWatermark, RuleKind::HighWatermark),
        ("crash broker-1", Quantity::Leader, RuleKind::Leader),
    ] {
        let mut model = after(script);
        let sequence = shown(&model);
        let mut explained = 0;
        for (number, entry) in sequence.entries(Options::default()).into_iter().enumerate() {
            for index in entry.changed {
                model.send(SequenceMsg::Click(Spot::Value { row: number, index }));
                let why = model.why_contents();
                assert_eq!((row(&model), why.is_some()), (Some(number), model.message_card().is_none()));
                if sequence.headings[index].variable.quantity == quantity {
                    assert_eq!(why.and_then(|it| Some(it.decision()?.rule)), Some(rule), "row {number}");
                    explained += 1;
                }
            }
        }
        assert!(explained >= 2, "{script}");
    }
}

#[test]
fn hidden_values_start_below_the_first_row_and_the_remote_reveals_them() {
    let mut model = Model::after(LessonMsg::OpenAt("02-election".into(), usize::MAX));
    model.send(SequenceMsg::Show(true));
    model.send(PresentMsg::Toggle);
    model.send(SequenceMsg::HideValues(true));
    for first_hidden in 1..=shown(&model).rows.len() {
        assert_eq!(model.sequence_options().hidden_from, Some(first_hidden));
        model.send(PresentMsg::Advance(TimeMsg::Forward));
    }
    assert!(!model.shows_sequence());
}

#[test]
fn an_open_question_and_an_unsolved_incident_have_no_sequence() {
    for place in
        [Place::Lesson("03-leader-dies".into(), Some(2)), Place::Incident("09-flapping".into(), Some(7))]
    {
        let mut model = after(WRITE);
        model.send(place.open());
        model.send(SequenceMsg::Show(true));
        assert_eq!(model.notice().map(|notice| notice.key), Some("sequence.later"));
        model.send(PageMsg::Scene("sequence quorum".into()));
        assert_eq!((model.shows_sequence(), model.sequence(), model.row_caption()), (false, None, None));
        assert!(model.earlier_episodes().is_empty());
    }
}

#[test]
fn a_cards_sequence_does_not_answer_the_next_cards_question() {
    let mut model = Model::after(LessonMsg::OpenAt("03-leader-dies".into(), 2));
    for msg in [LessonMsg::Answer(0), LessonMsg::Run, LessonMsg::Skip] {
        model.send(msg);
    }
    let end = model.session.event();
    model.send(SequenceMsg::Show(true));
    model.send(TimeMsg::Forward);
    let text = shown(&model).markdown(Options::default()) + &shown(&model).title;
    assert!(text.contains("crashes") && !text.contains("broker 2 leads"), "{text}");
    assert_eq!((model.session.event(), model.next_row()), (end, None));
}

#[test]
fn a_row_does_not_lead_to_a_moment_before_a_task() {
    let mut model = Model::after(LessonMsg::OpenAt("03-leader-dies".into(), 7));
    let start = model.session.event();
    model.send(SequenceMsg::Show(true));
    assert!(shown(&model).rows[0].at.event < start);
    model.send(SequenceMsg::Click(Spot::Row(0)));
    assert_eq!(model.session.event(), start);
}

#[test]
fn the_cluster_scene_shows_the_subject_of_the_latest_fault() {
    let mut model = open(&format!("{CLUSTER}crash broker-1\nrun 12s\ncrash controller"), "cluster");
    assert_eq!(shown(&model).episode.subject, Subject::Quorum);
    model.send(SequenceMsg::Toggle);
    model.send(TimeMsg::Seek(model.session.interventions()[0].event));
    model.send(SequenceMsg::Toggle);
    assert!(matches!(shown(&model).episode.subject, Subject::Partition(_)));
}

#[test]
fn a_click_on_a_fold_goes_to_the_first_row_that_it_hid() {
    let restart = |n| {
        format!("crash broker-{n}\nuntil fenced broker-{n}\nstart broker-{n}\nuntil isr orders-0 size = 3\n")
    };
    let mut model = after(&[1, 2, 3, 1].map(restart).concat());
    let folded = shown(&model);
    let fold = folded.rows.iter().position(|row| row.is_fold).expect("a long episode");
    model.send(SequenceMsg::Click(Spot::Row(fold)));
    let unfolded = shown(&model);
    assert!(unfolded.rows.len() > folded.rows.len() && !unfolded.rows[fold].is_fold);
    assert_eq!((row(&model), unfolded.rows[fold - 1].at), (Some(fold), folded.rows[fold - 1].at));
}

#[test]
fn a_link_opens_the_same_row() {
    for scene in ["cluster", "partition orders-0"] {
        let mut model = open(&format!("{CLUSTER}crash broker-1"), scene);
        model.send(SequenceMsg::Click(Spot::Row(2)));
        let [Effect::Link(address)] = &*model.update(LinkMsg::Share.into()) else { panic!("a link") };
        let address = Address::read(&address.to_string()).expect("a fragment").expect("a valid link");
        let other = Model::after(OpenMsg::Link(Box::new(address)));
        assert_eq!((row(&other), other.row_caption()), (Some(2), model.row_caption()));
    }
}

#[test]
fn writes_with_acks_0_into_a_cut_link_have_a_sequence_at_every_moment() {
    let mut empty = Vec::new();
    for mut model in [Model::idle(), Model::steady()] {
        for fault in ["cut producer-1 broker-1", "isolate broker-1"] {
            for line in [
                "heal all",
                "acks producer-1 0",
                fault,
                "send producer-1 orders-0",
                "send producer-1 orders-0",
            ] {
                model.send(ActMsg::Line(line.into()));
                model.complete_step();
            }
            model.send(SequenceMsg::Show(true));
            for _ in 0..40 {
                model.send(TimeMsg::Forward);
                model.complete_step();
                empty.extend(
                    model.sequence().is_none().then(|| format!("{fault} at {}", model.session.now())),
                );
            }
            model.send(TimeMsg::Play);
            for _ in 0..600 {
                model.pass(100.0, || true);
                empty.extend(
                    model
                        .sequence()
                        .is_none()
                        .then(|| format!("{fault}, playing at {}", model.session.now())),
                );
            }
            model.send(TimeMsg::Pause);
            model.send(SequenceMsg::Show(false));
        }
    }
    empty.dedup();
    assert!(empty.is_empty(), "{empty:?}");
}
