//! Captions give the reason that applies in their run.

use super::of;
use crate::words::Words;
use crate::{Lang, sentence};
use kraftscope_core::beats::{self, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_tutorials::Lesson;

const CLUSTER: &str = "controllers 1
brokers 3
topic orders partitions 1 replicas 3 first-broker 1
producer topics orders
----
until ready
run 1s
send producer-1 orders-0 - 3
run 8s";

/// The captions of a script, and the explanations of its notes, one per line. Semicolons separate the script's lines.
fn narration(script: &str) -> String {
    let mut history = History::from_text(CLUSTER).expect("a cluster");
    let from = Position::of(&history);
    let lines: Vec<String> = script.split("; ").map(str::to_owned).collect();
    Lesson::play(&mut history, &lines).expect("the script runs");
    let until = Position::of(&history);
    let names = history.names();
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &names };
    let subject = Subject::parse("partition orders-0", &names).expect("a scene");
    let mut texts = Vec::new();
    for beat in beats::between(&history, subject, (from, until), false) {
        let caption = of(&words, &beat);
        texts.push(format!("{} {}", caption.sentence(), caption.why));
        texts.extend(beat.notes().map(|(node, note)| sentence::why(&words, Some(node), &note)));
    }
    texts.join("\n")
}

/// Source: KIP-595, truncation on fetch.
#[test]
fn a_truncation_after_a_fetch_is_explained_by_epochs() {
    let text = narration(
        "cut broker-1 broker-2; cut broker-1 broker-3; send producer-1 orders-0; run 1s; crash broker-1; heal all; \
         run 12s; start broker-1; until note LogTruncated",
    );
    assert!(text.contains("Comparing epochs shows that the logs differ from offset 3."), "{text}");
}

/// Source: `PartitionChangeBuilder.electAnyLeader`.
#[test]
fn the_last_known_leader_is_not_explained_as_a_permitted_unclean_election() {
    let text = narration(
        "shutdown broker-2; shutdown broker-3; run 5s; crash broker-1; until fenced broker-1; start broker-1; run 5s",
    );
    assert!(
        text.contains("Broker 1, the last known leader, leads orders-0 again. The ISR and ELR"),
        "{text}"
    );
    assert!(text.contains("elects the last known leader, even with unclean election disabled"), "{text}");
}

#[test]
fn a_proposed_isr_change_names_its_partition() {
    let text = narration(
        "cut broker-1 broker-3; send producer-1 orders-0; until isr orders-0 = 1,2; heal all; \
         until isr orders-0 size = 3",
    );
    assert!(text.contains("Broker 3 is behind on orders-0,"), "{text}");
    assert!(text.contains("Broker 3 has caught up on orders-0,"), "{text}");
}
