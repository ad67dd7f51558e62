//! The Metadata scene: its stories, its layout, and the truth of every value and caption.

mod captions;
mod focus;
mod values;

use crate::checks::{DESKTOP, Findings, texts};
use crate::runs::{self, cluster, play, story};
use kraftscope_core::beats::{self, Beat, Kind, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::arrow::ArrowId;
use kraftscope_scenes::clip::ClipSource;
use kraftscope_scenes::{Hit, Picture, Snapshot, Stage, Viewer};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const CLUSTER: &str = "brokers 3; topic orders partitions 1 replicas 3 first-broker 2";
const FAILOVER: &str = "crash leader:orders-0; run 22s";
const SNAPSHOT: &str = "isolate broker-1; create-topic bills on 2,3; run 1s; snapshot controller; run 1s; rejoin broker-1; run 5s";
const DEPOSED: &str = "isolate controller; create-topic bills on 2,3; run 6s; heal all; run 4s";

/// A run with random faults if `number` is odd, and otherwise one with each kind of change.
fn run(number: u64) -> (String, History, (Position, Position)) {
    let mode = Mode::ALL[number as usize % Mode::ALL.len()];
    let seed = 1 + number / 6;
    let name = format!("run {number} in {}", mode.name());
    if number % 2 == 1 {
        let (history, stretch) = runs::with_faults(mode, seed);
        return (name, history, stretch);
    }
    let own = match mode {
        Mode::ZooKeeper => "crash controller; run 22s; delete-topic wide; run 1s".to_owned(),
        _ => format!("{DEPOSED}; {}", SNAPSHOT.replace("bills", "mails")),
    };
    let script = format!(
        "create-topic wide 6 2; run 2s; config orders retention.ms 60000; run 2s; {FAILOVER}; start down; \
         run 6s; {own}"
    );
    let mut history = cluster(mode, seed, CLUSTER);
    let (_, end) = play(&mut history, &script);
    (name, history, (Position::default(), end))
}

fn steps(beats: &[Beat]) -> String {
    beats.iter().filter(|beat| !beat.is_lapse()).map(|beat| beat.kind.name()).collect::<Vec<_>>().join(" ")
}

/// The last frame of the first beat of this kind.
fn last_frame(
    history: &mut History,
    beats: &[Beat],
    kind: Kind,
    size: (f64, f64),
    viewer: Viewer<'_>,
) -> Picture {
    let beat = beats
        .iter()
        .find(|beat| beat.kind == kind)
        .unwrap_or_else(|| panic!("no {kind:?} in {}", steps(beats)));
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage { viewer, ..Stage::new(words, Subject::Metadata, size) };
    stage.sample(history, beat, std::iter::once(1.0)).remove(0)
}

fn wording(picture: &Picture) -> String {
    texts(picture).into_iter().map(|(text, _)| text).collect::<Vec<_>>().join(" ")
}

/// The texts in the last frame of the first beat of this kind.
fn shown(history: &mut History, beats: &[Beat], kind: Kind) -> String {
    wording(&last_frame(history, beats, kind, DESKTOP, Viewer::default()))
}

#[track_caller]
fn assert_shows(text: &str, parts: &[&str]) {
    assert!(parts.iter().all(|part| text.contains(part)), "{parts:?} in {text}");
}

/// Source: KIP-631. Brokers fetch uncommitted records, and `MetadataLoader` gets only committed ones.
#[test]
fn a_kraft_failover_is_fetched_before_it_is_committed_and_applied() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    let beats = story(&mut history, "metadata", FAILOVER);
    assert_eq!(steps(&beats), "crash decide log-append log-fetch log-commit apply apply");
    assert_shows(
        &shown(&mut history, &beats, Kind::LogFetch),
        &["Session ends", "Fetch from", "needs another Fetch to commit"],
    );
    assert_shows(&shown(&mut history, &beats, Kind::Apply), &["up to date", "waits to hear of the commit"]);
}

/// Source: `KafkaController.processBrokerChange`, `ZkPartitionStateMachine`.
#[test]
fn a_zookeeper_failover_is_watched_read_written_and_pushed() {
    let mut history = cluster(Mode::ZooKeeper, 10, CLUSTER);
    let beats = story(&mut history, "metadata", FAILOVER);
    assert_eq!(steps(&beats), "crash fence watch znode-read znode-write push cache-update");
    assert!(!runs::told(&history, &beats).contains("/controller"));
    assert_shows(
        &shown(&mut history, &beats, Kind::ZnodeWrite),
        &["/2 deleted", "Write if version is 0", "version 0→1", "stale"],
    );
}

#[test]
fn a_phone_shows_the_first_partitions_state_instead_of_the_topics_settings() {
    let genesis = "brokers 3; topic orders partitions 3 replicas 3 min.insync.replicas 2";
    let mut history = cluster(Mode::ZooKeeper, 10, genesis);
    play(&mut history, "run 5s");
    let words = Words { lang: Lang::English, mode: Mode::ZooKeeper, topics: &history.names() };
    let stage = Stage::new(words, Subject::Metadata, (390.0, 353.0));
    let picture = stage.still(&Snapshot::of(history.sim(), stage.subject), history.now());
    let count = |wanted| texts(&picture).iter().filter(|(text, _)| *text == wanted).count();
    assert_eq!((count("/partitions/0/state"), count("orders-0")), (1, 3));
}

#[test]
fn the_row_of_steps_never_goes_backwards_in_a_takeover_or_a_failover() {
    for seed in 1..=12 {
        for victim in ["controller", "leader:orders-1"] {
            let genesis = format!("brokers {}; topic orders partitions 3 replicas 3", 3 + seed % 3);
            let mut history = cluster(Mode::ZooKeeper, seed, &genesis);
            let beats = story(&mut history, "metadata", &format!("crash {victim}; run 22s"));
            let words = Words { lang: Lang::English, mode: Mode::ZooKeeper, topics: &history.names() };
            let stage = Stage::new(words, Subject::Metadata, (1400.0, 560.0));
            let mut marked = Vec::new();
            for beat in beats.iter().filter(|beat| !beat.is_lapse()) {
                let picture = stage.sample(&mut history, beat, std::iter::once(1.0)).remove(0);
                let mut row = picture.items.iter().filter(|item| item.key.starts_with("phase "));
                marked.extend(row.position(|step| step.shapes[0].fill == kraftscope_scenes::Paint::Ink));
            }
            assert!(marked.is_sorted() && marked.len() >= 5, "seed {seed}: {marked:?} in {}", steps(&beats));
        }
    }
}

#[test]
fn a_kafkaraft_failover_adds_no_leader_to_the_log() {
    let mut history = cluster(Mode::KafkaRaft, 10, CLUSTER);
    let beats = story(&mut history, "metadata", FAILOVER);
    assert_shows(
        &shown(&mut history, &beats, Kind::Elected),
        &["no record for this election", "by Raft vote"],
    );
    let viewer = Viewer { details: true, ..Viewer::default() };
    let text = wording(&last_frame(&mut history, &beats, Kind::Apply, DESKTOP, viewer));
    assert!(text.contains("PartitionRecord") && !text.contains("PartitionChangeRecord"));
}

/// Source: KIP-630.
#[test]
fn a_broker_that_is_too_far_behind_gets_the_snapshot() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    let beats = story(&mut history, "metadata", SNAPSHOT);
    assert_shows(&shown(&mut history, &beats, Kind::Heal), &["Snapshot: the state at", "bills-0 unknown"]);
    assert_shows(&shown(&mut history, &beats, Kind::Snapshot), &["FetchSnapshot"]);
}

/// Source: KIP-595, log reconciliation.
#[test]
fn the_write_of_a_deposed_kraft_controller_is_a_divergent_tail_and_then_gone() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    let beats = story(&mut history, "metadata", DEPOSED);
    assert_shows(&shown(&mut history, &beats, Kind::Elected), &["Topic bills created", "Divergent tail"]);
    assert!(!shown(&mut history, &beats, Kind::Truncate).contains("bills"));
}

/// Source: KAFKA-6082. The controller freezes between its read and its write.
#[test]
fn the_write_of_a_deposed_zookeeper_controller_changes_nothing() {
    let mut history =
        cluster(Mode::ZooKeeper, 10, &format!("{CLUSTER}; set kraftscope.controller.partition.us 500000"));
    play(&mut history, "shutdown broker-2; run 30s; start broker-2; run 30s; elect orders-0; run 100ms");
    let old = history.sim().world().active_controller().unwrap();
    play(&mut history, &format!("pause {old}; run 40s"));
    let beats = story(&mut history, "metadata", &format!("resume {old}; run 5s"));
    assert_shows(
        &shown(&mut history, &beats, Kind::ZnodeRefusal),
        &["deposed controller", "session expired", "unchanged"],
    );
}

/// Source: `Partition.shrinkIsr` before KIP-497. The leader has missed the controller's change to the ISR.
#[test]
fn a_conditional_write_with_an_old_version_is_refused() {
    let mut history = cluster(
        Mode::ZooKeeper,
        10,
        &format!("release 2.3; {CLUSTER}; producer topics orders interval 1000ms"),
    );
    let beats = story(&mut history, "metadata", "cut broker-1 broker-2; crash broker-3; run 20s");
    assert_shows(
        &shown(&mut history, &beats, Kind::ZnodeRefusal),
        &["Write if version is 0", "BADVERSION", "it is at version 1"],
    );
}

#[test]
fn records_that_outlive_their_controller_rest_on_the_wire_and_arrive_without_a_request() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    let beats = story(&mut history, "metadata", "create-topic bills on 2,3; run 1s");
    history.seek(beats.iter().find(|beat| beat.kind == Kind::LogAppend).unwrap().to.event);
    let beats = story(&mut history, "metadata", "crash controller; run 1s");
    let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &history.names() };
    let crash =
        Stage::new(words, Subject::Metadata, DESKTOP).sample(&mut history, &beats[0], std::iter::once(1.0));
    assert!(crash[0].items.iter().filter(|item| item.key.starts_with("wire")).count() >= 3);
    let fetch = shown(&mut history, &beats, Kind::LogFetch);
    assert_shows(&fetch, &["not active", "bills-0", "no commit known"]);
    assert!(!fetch.contains("Fetch from") && !fetch.contains("followers fetch"));
    assert!(beats.iter().any(|beat| beat.kind == Kind::LogFetch && beat.stopped_sender().is_some()));
}

#[test]
fn a_figure_of_an_article_keeps_the_scene() {
    let mut history = cluster(Mode::KRaft, 10, CLUSTER);
    let (from, _) = play(&mut history, FAILOVER);
    let source =
        ClipSource::new(&history, from, Subject::Metadata, &[]).with_beats(vec!["key log-commit".to_owned()]);
    let clip = source.open().unwrap();
    let frames = clip.last_frames(&mut history, &clip.stage(Lang::English, DESKTOP));
    assert!(texts(frames.last().unwrap()).iter().any(|(text, _)| text.starts_with("orders-0: leader 3")));
}

#[test]
fn every_arrow_opens_a_message_of_the_run() {
    for (mode, script) in
        [(Mode::KRaft, FAILOVER), (Mode::ZooKeeper, FAILOVER), (Mode::ZooKeeper, "crash controller; run 22s")]
    {
        let mut history = cluster(mode, 10, CLUSTER);
        let words = Words { lang: Lang::English, mode, topics: &history.names() };
        let stage = Stage::new(words, Subject::Metadata, DESKTOP);
        let mut count = 0;
        for beat in story(&mut history, "metadata", script).iter().filter(|beat| beat.kind.is_metadata()) {
            let ends: (Snapshot, Snapshot) = [beat.from, beat.to]
                .map(|at| {
                    history.seek(at.event);
                    Snapshot::of(history.sim(), stage.subject)
                })
                .into();
            for target in stage
                .animate(beat, &ends.0, &ends.1)
                .frame(1.0)
                .targets
                .iter()
                .filter(|it| !it.label.is_empty())
            {
                let Hit::Flight(id) = target.hit else { continue };
                let Some(id) = ArrowId::of(id) else { continue };
                let arrow = stage.arrow(id, beat, Some(&ends), beat.to.time).unwrap();
                let packet = arrow.packet(&history).unwrap_or_else(|| panic!("{arrow:?}"));
                assert_eq!((packet.api(), packet.is_request()), (arrow.api, arrow.is_request));
                count += 1;
            }
        }
        assert!(count >= 6, "{count} arrows");
    }
}

#[test]
fn every_frame_follows_the_rules_of_scenes() {
    let mut findings = Findings::default();
    for (name, mut history, stretch) in test_support::sample(0..=17, 2).into_iter().map(run) {
        findings.check_frames(&name, &mut history, Subject::Metadata, &[], stretch);
    }
    findings.assert_none();
}

#[test]
fn every_drawn_value_and_every_caption_agrees_with_the_nodes() {
    let mut findings = Findings::default();
    let mut audit = captions::audit();
    for (name, mut history, stretch) in (0..6).chain(test_support::sample(6..=71, 4)).map(run) {
        for beat in beats::between(&history, Subject::Metadata, stretch, false) {
            let place = || format!("{name}, {:?} at {}", beat.kind, beat.to.time);
            history.seek(beat.from.event);
            let before = history.sim().clone();
            history.seek(beat.to.event);
            let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
            let stage = Stage::new(words, Subject::Metadata, (1400.0, 560.0));
            let picture = stage.sample(&mut history, &beat, std::iter::once(1.0)).remove(0);
            for item in picture.painted() {
                findings.check("values are true", place, values::check(history.sim(), &picture, item));
            }
            captions::check(&mut audit, &stage, &beat, &before, &history, place);
        }
    }
    findings.assert_none();
    assert!(audit.retain_produced() >= 28);
    audit.finish();
}
