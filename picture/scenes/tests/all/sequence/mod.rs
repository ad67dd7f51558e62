//! Tests of sequences, and the clusters and assertions that they share.

mod coordination;
mod episodes;
mod forms;
mod reasons;
mod titles;
mod truth;
mod writes;

use crate::runs::{cluster, play};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_scenes::Stage;
use kraftscope_scenes::sequence::{self, Episode, Horizon, Options, Sequence};
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

const LAPTOP: (f64, f64) = (1366.0, 558.0);
const PARTITION: &str = "partition orders-0";
const TWO_REPLICAS: &str =
    "brokers 2; topic orders partitions 1 replicas 2 first-broker 1; producer topics orders interval 0ms";
const BUSY: &str =
    "brokers 3; topic orders partitions 1 replicas 3 first-broker 1; producer topics orders interval 400ms";
const WRITE: &str = "send producer-1 orders-0 - value tea; run 1s";

fn build(history: &History, episode: &Episode, lang: Lang) -> Sequence {
    let words = Words { lang, mode: history.genesis().mode, topics: &history.names() };
    Sequence::new(history, &Stage::new(words, episode.subject, LAPTOP), episode)
}

fn run(mode: Mode, seed: u64, genesis: &str, script: &str) -> History {
    let mut history = cluster(mode, seed, genesis);
    play(&mut history, script);
    history
}

fn recent(history: &History, scene: &str, horizon: Horizon) -> Vec<Episode> {
    let subject = Subject::parse(scene, &history.names()).expect("a scene");
    sequence::episodes_until(history, subject, history.event(), horizon)
}

fn current(history: &History, scene: &str) -> Sequence {
    build(history, recent(history, scene, Horizon::Future).last().expect("an episode"), Lang::English)
}

/// Asserts that the sequence has these texts, in this order.
fn assert_tells(sequence: &Sequence, parts: &[&str]) {
    let text = sequence.markdown(Options::default());
    let rest = parts.iter().try_fold(text.as_str(), |rest, part| Some(rest.split_once(part)?.1));
    assert!(rest.is_some(), "{parts:?} in\n{text}");
}

/// Asserts that the Mermaid text of a whole run has these texts, in this order, and returns it.
fn assert_run_tells(history: &History, scene: &str, parts: &[&str]) -> String {
    let subject = Subject::parse(scene, &history.names()).expect("a scene");
    let text = sequence::mermaid(&reasons::sequences(history, subject));
    let rest = parts.iter().try_fold(text.as_str(), |rest, part| Some(rest.split_once(part)?.1));
    assert!(rest.is_some(), "{parts:?} in\n{text}");
    text
}
