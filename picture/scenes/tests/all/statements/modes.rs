//! A general explanation does not describe the mechanisms of another mode.

use crate::runs::{SMALL, cluster, story, told};
use kraftscope_core::beats::{self, Position, Subject};
use kraftscope_core::mode::Mode;
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, has, sentence};
use test_support::sentences::random_run;

fn foreign_terms(mode: Mode) -> &'static [&'static str] {
    match mode {
        Mode::KRaft => &["ZooKeeper", "znode", "AppendEntries"],
        Mode::ZooKeeper => &["ELR", "metadata log", "unfence", "voter", "AppendEntries"],
        Mode::KafkaRaft => &["ZooKeeper", "znode", "ISR", "ELR", "in-sync"],
    }
}

#[test]
fn explanations_use_only_the_terms_of_their_mode() {
    for seed in test_support::sample(0..8, 1).into_iter().flat_map(|round| 4 * round..4 * round + 4) {
        let history = random_run(seed);
        let mode = history.genesis().mode;
        let words = Words { lang: Lang::English, mode, topics: &history.names() };
        let beats =
            beats::between(&history, Subject::Cluster, (Position::default(), Position::of(&history)), false);
        // The texts that were written for one mode may contrast it with another.
        let shared = history.notes(0..u64::MAX).filter(|log| {
            let key = log.note.row().key;
            !key.starts_with("Raft") && !has(Lang::English, &format!("why.{key}.{}", mode.name()))
        });
        let reasons = shared.map(|log| sentence::why(&words, log.node, &log.note));
        for text in told(&history, &beats).lines().map(str::to_owned).chain(reasons) {
            assert!(
                foreign_terms(mode).iter().all(|term| !text.contains(term)),
                "{mode:?} seed {seed}: {text}"
            );
        }
    }
}

#[test]
fn a_slow_site_delays_the_isr_but_not_a_majority() {
    for (mode, reason) in [(Mode::KRaft, "farthest in-sync replica"), (Mode::KafkaRaft, "fastest majority")] {
        let sites = "site east b1 c1; site west b2 c2; site north b3 c3";
        let mut history = cluster(mode, 1, &format!("{SMALL}; {sites}"));
        let beats = story(&mut history, "cluster", "link-delay site:east site:west 300ms; run 1s");
        let text = told(&history, &beats);
        assert!(text.contains(reason), "{text}");
    }
}
