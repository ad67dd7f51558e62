//! The runs that the tests look at.

use kraftscope_core::beats::{self, Beat, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_core::rng::Rng;
use kraftscope_tutorials::Lesson;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, caption};

/// One partition on three brokers, a producer that sends only when asked, and a consumer.
pub(crate) const SMALL: &str = "brokers 3; topic orders partitions 1 replicas 3 first-broker 1; \
    producer topics orders interval 0ms; consumer topics orders";

/// The same with several partitions, which the Cluster scene draws as columns.
pub(crate) fn with_partitions(count: usize) -> String {
    SMALL.replace("partitions 1", &format!("partitions {count}"))
}

/// A cluster that has started. Semicolons separate the lines of `genesis`.
pub(crate) fn cluster(mode: Mode, seed: u64, genesis: &str) -> History {
    let control = match mode {
        _ if genesis.contains("release") => "",
        Mode::ZooKeeper => "release 3.9; zookeepers 3;",
        _ if genesis.contains("controllers") => "",
        _ => "controllers 3;",
    };
    let text = format!("mode {}; seed {seed}; {control} {genesis}; ----; until ready; run 4s", mode.name());
    History::from_text(&lines(&text).join("\n")).unwrap_or_else(|error| panic!("{text}: {error}"))
}

fn lines(text: &str) -> Vec<String> {
    text.split(';').map(|line| line.trim().to_owned()).collect()
}

/// Plays a script, and returns where it began and ended.
pub(crate) fn play(history: &mut History, script: &str) -> (Position, Position) {
    let from = Position::of(history);
    Lesson::play(history, &lines(script)).unwrap_or_else(|error| panic!("{script}: {error}"));
    (from, Position::of(history))
}

/// Plays a script and returns its beats in this scene.
pub(crate) fn story(history: &mut History, scene: &str, script: &str) -> Vec<Beat> {
    let stretch = play(history, script);
    beats::between(history, Subject::parse(scene, &history.names()).expect("a scene"), stretch, false)
}

/// The English captions of these beats, one on each line.
pub(crate) fn told(history: &History, beats: &[Beat]) -> String {
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let captions = beats.iter().map(|beat| caption::of(&words, beat));
    captions.map(|caption| format!("{} {}\n", caption.sentence(), caption.why)).collect()
}

/// What puts a consumer into a group, in the modes that have groups.
pub(crate) fn group(mode: Mode) -> &'static str {
    if mode == Mode::KafkaRaft { "" } else { "group billing" }
}

/// A run in which faults, repairs and writes follow each other at random. The seed also chooses the cluster.
pub(crate) fn with_faults(mode: Mode, seed: u64) -> (History, (Position, Position)) {
    let (size, acks, interval) =
        [(3, "all", 0), (3, "1", 2500), (5, "all", 0), (3, "0", 0)][seed as usize % 4];
    let control = if mode == Mode::ZooKeeper { "zookeeper" } else { "controller" };
    let group = group(mode);
    let voters = if mode == Mode::ZooKeeper { String::new() } else { format!("controllers {size};") };
    let genesis = format!(
        "{voters} brokers {size}; topic orders partitions 2 replicas {size} min.insync.replicas 2 first-broker 1; \
         producer topics orders interval {interval}ms acks {acks}; consumer topics orders {group}; \
         consumer topics orders {group}"
    );
    let mut history = cluster(mode, seed, &genesis);
    let mut rng = Rng::stream(seed, mode as u64);
    let from = Position::of(&history);
    for _ in 0..3 {
        let node = match rng.below(6) {
            0 | 1 => format!("{control}-{}", 1 + rng.below(3)),
            2 => format!("consumer-{}", 1 + rng.below(2)),
            _ => format!("broker-{}", 1 + rng.below(2)),
        };
        let (fault, repair) = match rng.below(6) {
            0 => (format!("crash {node}"), format!("start {node}")),
            1 => (format!("crash {node} unflushed"), format!("start {node}")),
            2 => (format!("pause {node}"), format!("resume {node}")),
            3 => (format!("isolate {node}"), format!("rejoin {node}")),
            4 => (format!("cut {node} broker-3"), "heal all".to_owned()),
            _ => (format!("shutdown {node}"), format!("start {node}")),
        };
        let send = format!("send producer-1 orders-0 k{} {}", rng.below(3), 1 + rng.below(2));
        let long = [3, 12, 24][rng.below(3) as usize];
        let script =
            format!("{send}; run {}ms; {fault}; {send}; run {long}s; {repair}; run 3s", 1 + rng.below(40));
        // A repair is refused if, for example, a shutdown has not finished.
        lines(&script).into_iter().for_each(|line| drop(Lesson::play(&mut history, &[line])));
    }
    let until = Position::of(&history);
    (history, (from, until))
}
