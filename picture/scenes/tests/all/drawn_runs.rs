//! A run that starts from a drawing shows its whole logs, with the epoch of each record.

use crate::checks::{self, Findings};
use crate::rules;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_scenes::{Hit, Item, Paint, Picture, Snapshot, Stage};
use kraftscope_tutorials::Lesson;
use kraftscope_words::Lang;
use kraftscope_words::words::Words;
use std::collections::BTreeSet;

/// The sandbox's stage in windows of 1366 × 768 and 1280 × 720.
const LAPTOPS: [(f64, f64); 2] = [(1366.0, 558.0), (1280.0, 510.0)];
/// A lesson's stage in the first of them.
const LESSON: (f64, f64) = (1020.0, 719.0);

const FIGURE_7: &str = "raft
1 1 1 4 4 5 5 6 6 6 down
1 1 1 4 4 5 5 6 6
1 1 1 4
1 1 1 4 4 5 5 6 6 6 6
1 1 1 4 4 5 5 6 6 6 7 7
1 1 1 4 4 4 4
1 1 1 2 2 2 3 3 3 3 3";

const FULL_PARTITION: &str = "partition
1 1 2 2 3 3 4 4 5 5 6 6 7 7 8 8 leader
1 1 2 2 3 3 4 4 5 5 6 6 7 7 8
1 1 2 2 3 3 4 4 5 5 6 6 7 7 8 8
1 1 2 2 3 3 4 4 5 5 6 6 6 6 6 6 out
1 1 2 out down";

fn run(text: &str) -> History {
    History::from_text(&kraftscope_whiteboard::lesson::solve(text).expect("a history").scenario)
        .expect("a run")
}

/// The texts of a broker's records, from left to right.
fn records(picture: &Picture, broker: NodeId) -> Vec<&str> {
    let items =
        picture.items.iter().filter(|item| item.owner == Some(broker) && item.key.starts_with("record "));
    items.flat_map(Item::texts).map(|(text, _)| text).filter(|text| !text.is_empty()).collect()
}

fn assert_unfolded(text: &str, subject: Subject, sizes: &[(f64, f64)]) {
    let history = run(text);
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    for &size in sizes {
        let stage = Stage::new(words, subject, size);
        let picture = stage.still(&Snapshot::of(history.sim(), subject), history.now());
        for (number, row) in (1..).zip(text.lines().skip(1)) {
            let epochs = row.split(' ').filter(|word| word.parse::<u32>().is_ok());
            let drawn: Vec<String> = epochs.map(|epoch| format!("e{epoch}")).collect();
            assert_eq!(records(&picture, NodeId::broker(number)), drawn, "{subject:?} {size:?}");
        }
        assert!(
            picture.height * picture.scale < size.1 + 1.0,
            "{subject:?} needs {} px at {size:?}: {text}",
            picture.height
        );
        assert_eq!(
            checks::legible(&picture).and(rules::unclipped(&picture)).and(checks::size(&stage, &picture)),
            Ok(())
        );
    }
}

#[test]
fn a_laptop_shows_every_drawn_record_with_its_epoch() {
    let orders = TopicPartition::default();
    let full_group = format!("raft{}", "\n1 1 2 2 3 3 4 4 5 5 6 6 7 7 8 8".repeat(7));
    for text in [FIGURE_7, FULL_PARTITION, &full_group] {
        assert_unfolded(text, Subject::Partition(orders), &[LAPTOPS[0], LAPTOPS[1], LESSON]);
    }
    for text in [FIGURE_7, &full_group] {
        assert_unfolded(text, Subject::Voters(orders), &LAPTOPS);
    }
}

#[test]
fn the_continuation_of_a_drawing_renders_valid_beats() {
    let orders = TopicPartition::default();
    let election = ["call broker-2 elect orders-0", "run 100ms"];
    let mut findings = Findings::default();
    for (name, text, script, subject) in [
        ("figure 7", FIGURE_7, election, Subject::Partition(orders)),
        ("figure 7", FIGURE_7, election, Subject::Voters(orders)),
        ("a full partition", FULL_PARTITION, ["crash broker-1", "run 12s"], Subject::Partition(orders)),
    ] {
        let mut history = run(text);
        let from = Position::of(&history);
        Lesson::play(&mut history, &script.map(String::from)).expect("a valid script");
        let until = Position::of(&history);
        findings.check_frames(name, &mut history, subject, &[], (from, until));
    }
    findings.assert_none();
}

#[test]
fn a_divergent_record_below_the_high_watermark_is_not_committed_without_a_leader() {
    let history = run(FIGURE_7);
    let orders = TopicPartition::default();
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let stage = Stage::new(words, Subject::Partition(orders), LAPTOPS[0]);
    let picture = stage.still(&Snapshot::of(history.sim(), stage.subject), history.now());
    for (broker, state) in [(2, ", committed"), (7, ", not committed")] {
        let hit = Hit::Record(orders, NodeId::broker(broker), Offset(3));
        let record = picture.targets.iter().find(|target| target.hit == hit).expect("a record");
        assert!(record.label.ends_with(state), "{}", record.label);
    }
}

#[test]
fn each_drawn_epoch_has_its_own_colour() {
    let orders = TopicPartition::default();
    for (text, epochs) in [(FIGURE_7, 7), ("raft\n1 2 13 25\n1 2 13\n1", 4)] {
        let history = run(text);
        let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
        for subject in [Subject::Partition(orders), Subject::Voters(orders)] {
            let picture = Stage::new(words, subject, LAPTOPS[0])
                .still(&Snapshot::of(history.sim(), subject), history.now());
            let records = picture.items.iter().filter(|item| item.key.starts_with("record "));
            let colours = records.flat_map(|item| item.shapes.iter()).filter_map(|shape| match shape.fill {
                Paint::Record(colour) => Some(usize::from(colour) % kraftscope_scenes::Palette::COLOURS),
                _ => None,
            });
            assert_eq!(colours.collect::<BTreeSet<_>>().len(), epochs, "{subject:?}");
        }
    }
}
