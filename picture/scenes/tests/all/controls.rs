//! The settings in the picture, and a broker that is shutting down.

use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_scenes::controls::{Control, Setting};
use kraftscope_scenes::{Item, Picture, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const SIZES: [(f64, f64); 3] = [(1366.0, 558.0), (1022.0, 558.0), (390.0, 456.0)];
const SEND: Setting = Setting::Sending(NodeId::producer(1));
const ACKS: Setting = Setting::Acks(NodeId::producer(1));

fn run(setup: &str, script: &str) -> History {
    let cluster =
        "brokers 3\ntopic orders partitions 1 replicas 3 min.insync.replicas 2\nproducer topics orders";
    History::from_text(&format!("{cluster}\n{setup}\n----\nuntil ready\nrun 8s\n{script}")).expect("a run")
}

fn draw(
    history: &History,
    scene: &str,
    lang: Lang,
    size: (f64, f64),
    settings: &[Setting],
) -> (Picture, Vec<Control>) {
    let words = Words { lang, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage::new(words, Subject::parse(scene, words.topics).expect("a scene"), size);
    let mut snapshot = Snapshot::of(history.sim(), stage.subject);
    if settings.contains(&SEND) {
        snapshot.add_send_button(NodeId::producer(1));
    }
    let mut picture = stage.still(&snapshot, history.now());
    let controls = stage.add_controls(&mut picture, &snapshot.view, settings);
    (picture, controls)
}

#[test]
fn every_scene_that_shows_a_setting_has_its_control_in_every_language() {
    let all = [SEND, ACKS, Setting::MinIsr(TopicPartition::default())];
    let mut missing = Vec::new();
    for script in ["", "acks producer-1 1\ncrash broker-2\ncrash broker-3\nrun 20s"] {
        let history = run("consumer topics orders group billing", script);
        for (scene, shown) in [
            ("cluster", 3),
            ("partition orders-0", 3),
            ("log orders-0", 2),
            ("logs", 2),
            ("group billing", 2),
        ] {
            for (lang, size) in Lang::ALL.into_iter().flat_map(|lang| SIZES.map(|size| (lang, size))) {
                let (_, controls) = draw(&history, scene, lang, size, &all);
                if !controls.iter().map(|control| &control.setting).eq(&all[..shown]) {
                    missing.push(format!("{scene} {lang:?} {size:?} {script:?}: {controls:?}"));
                }
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn a_setting_that_cannot_be_changed_stays_plain_text() {
    let (picture, controls) = draw(&run("", ""), "partition orders-0", Lang::English, SIZES[0], &[ACKS]);
    let title = picture.items.iter().find(|item| item.key == "isr title").unwrap();
    assert_eq!((title.texts().count(), controls.len()), (1, 1));
    assert_eq!(controls[0].label, "Change acks=all for producer 1");
}

#[test]
fn a_broker_is_shown_as_shutting_down_until_it_has_stopped() {
    for (mode, scene) in
        [("", "cluster"), ("", "partition orders-0"), ("mode zookeeper\nrelease 3.9", "quorum")]
    {
        for (rest, expected) in
            [("", true), ("until down broker-2", false), ("until down broker-2\nstart broker-2", false)]
        {
            let history = run(mode, &format!("shutdown broker-2\n{rest}"));
            let (picture, _) = draw(&history, scene, Lang::English, SIZES[0], &[]);
            let is_shown =
                picture.items.iter().flat_map(Item::texts).any(|(text, _)| text.contains("shutting down"));
            assert_eq!(is_shown, expected, "{scene} {rest}");
        }
    }
}

#[test]
fn a_card_with_the_send_button_names_its_waiting_record_and_missing_idempotence() {
    for (setup, script, expected) in [
        ("", "crash leader:orders-0\nsend producer-1 orders - value figs\nrun 1s", "figs is waiting"),
        ("set enable.idempotence false", "", "idempotence off"),
    ] {
        for scene in ["cluster", "partition orders-0"] {
            let shows = |history: History| {
                let (picture, _) = draw(&history, scene, Lang::English, SIZES[0], &[SEND]);
                picture.items.iter().flat_map(Item::texts).any(|(text, _)| text == expected)
            };
            assert!(shows(run(setup, script)) && !shows(run("", "")), "{scene}: {expected}");
        }
    }
}
