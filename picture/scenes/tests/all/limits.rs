//! Limits can be seen, and runs with many records stay legible.

use crate::checks::{DESKTOP, Findings, STAGE_SIZES, texts};
use crate::runs::{SMALL, cluster, play, story, told};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::{Form, Paint, Picture, Shape, Snapshot, Stage};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const PARTITION: &str = "partition orders-0";
const LOG: &str = "log orders-0";
const GROUP: &str = "group billing";

/// [`SMALL`] with records of 100 kB, a consumer with these options, and further lines.
fn limited(consumer: &str, lines: &str) -> History {
    let small = SMALL.replace("interval 0ms", "interval 0ms size 100kB");
    cluster(
        Mode::KRaft,
        1,
        &format!("{small} group billing {consumer}; set kraftscope.record.bytes 100; {lines}"),
    )
}

fn still(history: &History, scene: &str, size: (f64, f64)) -> Picture {
    let names = history.names();
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &names };
    let subject = Subject::parse(scene, &names).expect("a scene");
    Stage::new(words, subject, size).still(&Snapshot::of(history.sim(), subject), history.now())
}

/// Asserts that these scenes show `text` in every room, and that a screen reader says it too.
#[track_caller]
fn assert_shown(history: &History, scenes: &[&str], text: &str) {
    for (scene, size) in scenes.iter().flat_map(|scene| STAGE_SIZES.map(|size| (scene, size))) {
        let picture = still(history, scene, size);
        let seen: Vec<&str> = texts(&picture).into_iter().map(|(text, _)| text).collect();
        assert!(seen.iter().any(|line| line.contains(text)), "{scene} {size:?} lacks '{text}': {seen:?}");
        assert!(
            picture.targets.iter().any(|target| target.label.contains(text)),
            "{scene} does not show '{text}'"
        );
    }
}

/// The shapes of the first gauge whose key ends like this.
fn gauge(history: &History, scene: &str, name: &str) -> Vec<Shape> {
    let mut items = still(history, scene, DESKTOP).items.into_iter();
    items.find(|item| item.key.starts_with("gauge") && item.key.ends_with(name)).expect(name).shapes
}

/// The width of a gauge's bar.
fn filled(history: &History, scene: &str, name: &str) -> f64 {
    let Form::Box(area, _) = gauge(history, scene, name)[1].form else { panic!("{name} has no bar") };
    area.w
}

/// Plays a script, checks its frames in each scene, and returns the captions of the first.
fn check_frames(history: &mut History, scenes: &[&str], script: &str) -> String {
    let stretch = play(history, script);
    let mut findings = Findings::default();
    let subjects: Vec<Subject> =
        scenes.iter().map(|scene| Subject::parse(scene, &history.names()).expect("a scene")).collect();
    for &subject in &subjects {
        findings.check_frames(script, &mut history.clone(), subject, &[], stretch);
    }
    findings.assert_none();
    told(history, &kraftscope_core::beats::between(history, subjects[0], stretch, false))
}

#[track_caller]
fn assert_says(captions: &str, sentence: &str) {
    assert!(captions.contains(sentence), "no '{sentence}' in:\n{captions}");
}

#[test]
fn a_limit_changes_the_picture_only_while_it_is_set() {
    let mut history = limited("", "");
    let keys = |history: &History| -> Vec<String> {
        still(history, PARTITION, DESKTOP).items.into_iter().map(|item| item.key).collect()
    };
    let plain = keys(&history);
    assert!(plain.iter().all(|key| !key.starts_with("gauge")));
    story(&mut history, PARTITION, "limit broker-2 bandwidth 1MB/s");
    assert_shown(&history, &[PARTITION], "1MB/s");
    story(&mut history, PARTITION, "limit broker-2 bandwidth none");
    assert_eq!(keys(&history), plain);
}

#[test]
fn a_disk_fills_and_its_broker_exits() {
    let mut history = limited("", "limit broker-1 disk-size 450kB");
    let scenes = [PARTITION, LOG, "logs"];
    let empty = filled(&history, PARTITION, "disk");
    check_frames(&mut history, &scenes, "send producer-1 orders-0 - 2; run 1s");
    assert!(filled(&history, PARTITION, "disk") > empty + 20.0);
    assert_shown(&history, &scenes, "44%");
    let captions = check_frames(&mut history, &scenes, "send producer-1 orders-0 - 3; run 1s");
    assert_says(&captions, "Broker 1 rejects the write: its disk is full.");
    assert_says(&captions, "Broker 1 exits");
    assert_shown(&history, &[PARTITION], "disk: full");
}

#[test]
fn a_replica_in_an_offline_directory_is_out_of_service_while_its_broker_runs() {
    let genesis = SMALL.replace("partitions 1", "partitions 2");
    let mut history = cluster(Mode::KRaft, 1, &format!("{genesis}; limit broker-1 log-dirs 2"));
    let scenes = ["partition orders-1", PARTITION];
    play(&mut history, "send producer-1 orders-1 - 1; run 1s");
    let captions =
        check_frames(&mut history, &scenes, "fail-disk broker-1 dir 2; send producer-1 orders-1 - 1; run 1s");
    assert_says(&captions, "Broker 1 takes log directory 2 offline: its disk is broken.");
    assert_shown(&history, &scenes, "broken");
    assert_shown(&history, &scenes[..1], "replica offline");
    let body = |scene| {
        let mut items = still(&history, scene, DESKTOP).items.into_iter();
        items.find(|item| item.key == "lane broker-1").unwrap().shapes[0].fill
    };
    assert_eq!(scenes.map(body), [Paint::Bed, Paint::Panel]);
    let captions = check_frames(&mut history, &scenes, "replace-disk broker-1 dir 2; run 1s");
    assert_says(&captions, "Broker 1 gets an empty disk for log directory 2.");
}

#[test]
fn a_queue_grows_in_front_of_each_limited_resource() {
    for (limit, name, cause) in [
        ("bandwidth 100kB/s", "network", "network bandwidth"),
        ("disk-speed 100kB/s", "disk I/O", "disk speed"),
        ("request-time 400ms", "requests", "time per request"),
    ] {
        let mut history = limited("", "");
        let script = format!("limit broker-1 {limit}; send producer-1 orders-0 - 4; until note QueueBuiltUp");
        let captions = check_frames(&mut history, &[PARTITION, LOG, GROUP], &script);
        assert_says(&captions, "A queue builds up at broker 1");
        assert_says(&captions, cause);
        assert_shown(&history, &[PARTITION, LOG], " wait");
        let is_block = |shape: &&Shape| matches!(shape.form, Form::Box(..)) && shape.fill == Paint::Bad;
        assert!(gauge(&history, PARTITION, name).iter().filter(is_block).count() >= 4, "{limit}");
    }
}

#[test]
fn every_limit_at_once_keeps_the_gauge_that_shows_a_problem() {
    let limits = "log-dirs 8 disk-size 1GB bandwidth 1GB/s disk-speed 1GB/s recovery-speed 1GB/s";
    let mut history = limited("", &format!("limit broker-1 {limits}; limit broker-2 {limits}"));
    check_frames(
        &mut history,
        &[PARTITION, LOG],
        "fail-disk broker-1 dir 7; send producer-1 orders-0 - 1; run 1s",
    );
    assert_shown(&history, &[PARTITION, LOG], "broken");
}

#[test]
fn a_throttled_producer_shows_its_delay() {
    let mut history = limited("", "limit producer-1 producer_byte_rate 10kB/s");
    check_frames(
        &mut history,
        &[PARTITION, LOG],
        "send producer-1 orders-0 - 2; until note ClientThrottled; run 100ms",
    );
    assert_shown(&history, &[PARTITION, LOG], "throttled");
}

#[test]
fn log_recovery_shows_its_progress() {
    let mut history = limited("", "limit broker-2 recovery-speed 50kB/s");
    play(&mut history, "send producer-1 orders-0 - 3; run 1s; crash broker-2");
    let captions = check_frames(&mut history, &[PARTITION], "start broker-2; run 2s");
    assert_says(&captions, "Broker 2 has to check its logs");
    assert_shown(&history, &[PARTITION], "recovering");
    let early = filled(&history, PARTITION, "log recovery");
    play(&mut history, "run 2s");
    assert!(early > 0.0 && filled(&history, PARTITION, "log recovery") > early);
}

#[test]
fn a_slow_consumer_is_processing_and_lags() {
    let mut history = limited("", "limit consumer-1 record-time 2s");
    let scenes = [PARTITION, LOG, GROUP];
    check_frames(&mut history, &scenes, "send producer-1 orders-0 - 4; run 1s");
    assert_shown(&history, &[LOG, GROUP], "processing");
    assert_shown(&history, &[PARTITION, LOG], "lag ");
    assert!(texts(&still(&history, GROUP, DESKTOP)).iter().all(|(text, _)| *text != "nobody reads"));
    let early = filled(&history, GROUP, "consumer-1");
    play(&mut history, "run 500ms");
    assert!(filled(&history, GROUP, "consumer-1") > early);
}

#[test]
fn the_record_that_a_consumer_cannot_read_is_marked() {
    let mut history = limited("fails-on junk", "");
    let scenes = [PARTITION, LOG, GROUP];
    let script = "send producer-1 orders-0 - 2; send producer-1 orders-0 - value junk; run 3s";
    assert_says(
        &check_frames(&mut history, &scenes, script),
        "cannot deserialize the record at offset 2 of orders-0.",
    );
    assert_shown(&history, &scenes, "stuck at 2");
    for scene in scenes {
        assert!(still(&history, scene, DESKTOP).items.iter().any(|item| item.key == "unreadable consumer-1"));
    }
}

#[test]
fn offsets_in_the_millions_keep_their_last_digits() {
    let genesis = "brokers 6; topic orders partitions 2 replicas 3 first-broker 1; \
        topic audit partitions 3 replicas 3; producer topics orders,audit interval 50ms burst 10000; \
        consumer topics orders group billing; set batch.size 1000000; set kraftscope.record.bytes 10; \
        limit broker-1 bandwidth 1GB/s; limit consumer-1 record-time 20us";
    let mut history = cluster(Mode::KRaft, 1, genesis);
    let scenes = [PARTITION, LOG, "logs", GROUP];
    play(&mut history, "run 26s");
    assert!(history.sim().view(0).partitions[0].copies[0].log.end.0 > 1_000_000);
    for (scene, size) in scenes.iter().flat_map(|scene| STAGE_SIZES.map(|size| (scene, size))) {
        let picture = still(&history, scene, size);
        let is_cut_number =
            |text: &&str| text.strip_suffix('…').is_some_and(|stem| stem.ends_with(char::is_numeric));
        let cut: Vec<&str> =
            texts(&picture).into_iter().map(|(text, _)| text).filter(is_cut_number).collect();
        assert!(cut.is_empty(), "{scene} {size:?}: {cut:?}");
    }
    let is_unread_topic = |(text, _): &(&str, _)| text.starts_with("audit");
    assert!(!texts(&still(&history, GROUP, DESKTOP)).iter().any(is_unread_topic));
    check_frames(&mut history, &scenes, "crash broker-2; run 2s");
}
