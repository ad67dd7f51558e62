//! Stretched clusters and tiered topics.

use crate::checks::{DESKTOP, Findings, texts};
use crate::runs::{cluster, play, story, told};
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::Mode;
use kraftscope_scenes::{Form, Hit, Picture, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const TWO: &str = "brokers 4; site east broker-1 broker-3 controller-1 controller-3 producer-1; \
    site west broker-2 broker-4 controller-2; distance east west 6ms; set broker.rack east,west,east,east; \
    topic orders partitions 1 replicas 4 min.insync.replicas 2 first-broker 1; \
    producer topics orders interval 0ms; consumer topics orders";
const TWO_AND_A_HALF: &str = "brokers 4; site east broker-1 broker-2 controller-1 producer-1; \
    site west broker-3 broker-4 controller-2 consumer-1; site north controller-3; \
    distance east west 6ms; distance east north 15ms; distance west north 17ms; \
    topic orders partitions 2 replicas 4 min.insync.replicas 2 first-broker 1; \
    producer topics orders interval 0ms acks 1; consumer topics orders";
const ZONES: &str = "brokers 3; site eu-west-1a broker-1 controller-1; site eu-west-1b broker-2 controller-2; \
    site eu-west-1c broker-3 controller-3; distance eu-west-1a eu-west-1b 1ms; distance eu-west-1a eu-west-1c 1ms; \
    topic orders partitions 4 replicas 3 min.insync.replicas 2 first-broker 1; producer topics orders interval 0ms";
const LARGE: &str = "brokers 12; site east broker-1 broker-2 broker-3 broker-4 controller-1 producer-1; \
    site west broker-5 broker-6 broker-7 broker-8 controller-2; \
    site north broker-9 broker-10 broker-11 broker-12 controller-3; distance east west 6ms; \
    topic orders partitions 12 replicas 3 min.insync.replicas 2; producer topics orders interval 0ms";

const TIERED: &str = "brokers 3; set remote.log.storage.system.enable true; set auto.offset.reset earliest; \
    set remote.log.manager.task.interval.ms 1000; set log.retention.check.interval.ms 2000; \
    topic orders partitions 1 replicas 3 first-broker 1 segment.bytes 2 remote.storage.enable true \
    local.retention.bytes 2 retention.bytes 9; producer topics orders interval 0ms; consumer topics orders";

fn still(history: &History, scene: &str, size: (f64, f64)) -> Picture {
    let names = history.names();
    let subject = Subject::parse(scene, &names).expect("the scene exists");
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &names };
    Stage::new(words, subject, size).still(&Snapshot::of(history.sim(), subject), history.now())
}

#[track_caller]
fn assert_shows(history: &History, scene: &str, wanted: &[&str]) {
    let picture = still(history, scene, DESKTOP);
    let seen: Vec<&str> = texts(&picture).into_iter().map(|(text, _)| text).collect();
    for text in wanted {
        assert!(seen.iter().any(|line| line.contains(text)), "no '{text}' in {seen:?}");
    }
}

fn writes(count: usize) -> String {
    vec!["send producer-1 orders-0 - 1; run 50ms"; count].join("; ")
}

/// Checks the frames of a script in every scene.
fn check_frames(findings: &mut Findings, name: &str, mut history: History, script: &str) {
    let stretch = play(&mut history, script);
    for subject in Subject::all(&history.sim().view(0), 1) {
        findings.check_frames(name, &mut history, subject, &[], stretch);
    }
}

#[test]
fn failures_of_sites_follow_the_rules() {
    let mut findings = Findings::default();
    let write = writes(1);
    let layouts = [
        (TWO, "east", "west"),
        (TWO_AND_A_HALF, "west", "east"),
        (ZONES, "eu-west-1a", "eu-west-1c"),
        (LARGE, "north", "east"),
    ];
    for (number, (genesis, one, other)) in test_support::sample(layouts.into_iter().enumerate(), 1) {
        let script = format!(
            "{write}; cut site:{one} site:{other}; {write}; run 3s; heal site:{one} site:{other}; \
             link-delay site:{one} site:{other} 20ms; run 1s; crash site:{one} unflushed; run 12s; start site:{one}; \
             run 1s; isolate site:{other}; run 1s; rejoin site:{other}"
        );
        for mode in test_support::sample(Mode::ALL.into_iter().cycle().skip(number).take(3), 1) {
            check_frames(
                &mut findings,
                &format!("{} layout {number}", mode.name()),
                cluster(mode, 1, genesis),
                &script,
            );
        }
    }
    findings.assert_none();
}

#[test]
fn tiered_logs_follow_the_rules() {
    let mut findings = Findings::default();
    let some = writes(3);
    let script = format!(
        "shutdown broker-3; crash consumer-1; run 1s; {some}; {some}; run 4s; start broker-3; run 3s; object-store slow 2s; \
         start consumer-1; run 1s; object-store up; run 2s; object-store down; {some}; run 3s; object-store up; {some}; run 3s; \
         object-store hang; {some}; run 3s; shutdown broker-1; object-store up; run 3s"
    );
    for mode in test_support::sample([Mode::KRaft, Mode::ZooKeeper], 1) {
        check_frames(&mut findings, mode.name(), cluster(mode, 1, TIERED), &script);
    }
    findings.assert_none();
}

#[test]
fn a_site_encloses_its_brokers_and_names_its_controllers() {
    for (genesis, size) in [(TWO, DESKTOP), (TWO_AND_A_HALF, (1024.0, 520.0)), (ZONES, (390.0, 470.0))] {
        let history = cluster(Mode::KRaft, 1, genesis);
        let picture = still(&history, "cluster", size);
        for site in history.sim().view(0).sites {
            let panel = picture.items.iter().find(|item| item.key == format!("site {}", site.name)).unwrap();
            let Form::Box(panel, _) = panel.shapes[0].form else { panic!("no panel") };
            let area = |node: NodeId| {
                picture.targets.iter().find(|target| target.hit == Hit::Node(node)).unwrap().area
            };
            let of_kind = |kind| site.nodes.iter().copied().filter(move |node| node.kind() == kind);
            assert!(
                of_kind(NodeKind::Broker).all(|node| panel.encloses(&area(node))),
                "{site:?} in {size:?}"
            );
            let mut inside = texts(&picture).into_iter().filter(|(_, area)| panel.encloses(area));
            let names_all = |text: &str| {
                text.starts_with("controller")
                    && of_kind(NodeKind::Controller).all(|node| text.contains(&node.number().to_string()))
            };
            assert!(size.0 < 640.0 || inside.any(|(text, _)| names_all(text)), "{site:?} in {size:?}");
        }
    }
}

#[test]
fn a_site_shows_its_links_its_power_and_the_records_that_only_it_has() {
    assert_shows(&cluster(Mode::KRaft, 1, TWO), "cluster", &["rack east", "east–west", "12 ms"]);
    let mut history = cluster(Mode::KRaft, 1, TWO_AND_A_HALF);
    let beats = story(&mut history, "cluster", &format!("cut site:east site:west; {}", writes(2)));
    assert!(told(&history, &beats).starts_with("The link fails between sites east and west."));
    assert_shows(&history, "cluster", &["no link to west", "orders-0: 2 acknowledged records only here"]);
    assert_shows(&history, "partition orders-0", &["east", "2 records only here", "west"]);
    let beats = story(&mut history, "cluster", "crash site:west unflushed");
    assert!(told(&history, &beats).contains("Site west loses power."));
    assert_shows(&history, "cluster", &["no power"]);
}

#[test]
fn a_power_failure_has_one_label_and_lights_every_process_of_the_site() {
    let mut history = cluster(Mode::KRaft, 1, TWO_AND_A_HALF);
    let beats = story(&mut history, "cluster", "crash site:west unflushed");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let stage = Stage::new(words, Subject::Cluster, DESKTOP);
    let last = stage.sample(&mut history, &beats[0], [1.0].into_iter()).remove(0);
    let labels = last.items.iter().filter(|item| item.key.ends_with(" label")).flat_map(|item| item.texts());
    assert_eq!(labels.map(|(text, _)| text).collect::<Vec<_>>(), ["west: power failure"]);
    assert_eq!(last.items.iter().filter(|item| item.key.starts_with("mark")).count(), 4);
}

#[test]
fn a_change_to_every_link_between_two_sites_is_one_beat() {
    let mut history = cluster(Mode::KRaft, 1, TWO_AND_A_HALF);
    let beats = story(&mut history, "cluster", "link-delay site:east site:west 20ms");
    assert_eq!(beats.iter().map(|beat| beat.kind).collect::<Vec<_>>(), [Kind::Action]);
    assert_shows(&history, "cluster", &["52 ms"]);
}

#[test]
fn a_rack_has_its_full_name() {
    let genesis = "brokers 2; set broker.rack eu-west-1a,eu-west-1b; topic orders partitions 1 replicas 2";
    for scene in ["cluster", "partition orders-0"] {
        assert_shows(&cluster(Mode::KRaft, 1, genesis), scene, &["Rack eu-west-1a", "Rack eu-west-1b"]);
    }
}

#[test]
fn a_segment_travels_to_the_remote_tier_and_a_stuck_one_is_named() {
    let mut history = cluster(Mode::KRaft, 1, TIERED);
    play(&mut history, &writes(3));
    let beats = story(&mut history, "log orders-0", "run 4s; object-store hang");
    play(&mut history, &format!("{}; run 4s", writes(2)));
    for scene in ["log orders-0", "partition orders-0"] {
        assert_shows(&history, scene, &["0–1", "uploaded", "upload is stuck", "local start 2"]);
    }
    let upload = beats.iter().find(|beat| beat.kind == Kind::Upload).unwrap();
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let frames =
        Stage::new(words, upload.subject, DESKTOP).sample(&mut history, upload, [0.2, 0.7].into_iter());
    let tier = frames[1].targets.iter().find(|target| target.hit == Hit::Store).unwrap().area;
    let is_there = |frame: &Picture| {
        frame.items.iter().any(|item| item.key.starts_with("parcel") && tier.contains(item.shift))
    };
    assert!(!is_there(&frames[0]) && is_there(&frames[1]));
}
