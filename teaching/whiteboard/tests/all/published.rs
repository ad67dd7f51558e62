//! Published problems and their published answers. Raft's sources count entries from 1.

use crate::{answers, drawing, replay, solution, state_of};
use kraftscope_scenes::Palette;
use kraftscope_whiteboard::{Answers, EXAMPLES, Example, Row, Rule};

fn example(id: &str, frame: usize) -> &'static str {
    Example::find(id).expect("an example").frames[frame]
}

fn winners(answers: &Answers) -> Vec<(usize, Vec<usize>)> {
    let winners = answers.candidates.iter().filter(|candidate| candidate.wins);
    winners.map(|candidate| (candidate.row, candidate.votes.clone())).collect()
}

#[test]
fn every_example_can_happen_with_no_other_broker() {
    for example in EXAMPLES {
        assert!(example.drawing(example.key_frame).is_some());
        for text in example.frames {
            assert!(!solution(text).scenario.contains("spare"), "{text}");
        }
    }
}

#[test]
fn figure_6_has_seven_committed_entries() {
    assert_eq!(answers(example("raft-figure-6", 0)).commitment.high_watermark, 7);
}

/// Source: the question on this figure in MIT 6.824.
#[test]
fn in_figure_7_a_c_and_d_can_win_and_nine_entries_are_safe() {
    let answers = answers(example("raft-figure-7", 0));
    assert_eq!(
        winners(&answers),
        [(1, vec![1, 2, 5, 6]), (3, vec![1, 2, 3, 5, 6]), (4, vec![1, 2, 3, 4, 5, 6])]
    );
    assert_eq!(answers.commitment.safe, 9);
}

#[test]
fn in_figure_8_an_old_entry_on_a_majority_is_safe_only_behind_a_new_one() {
    let frame_c = solution(example("raft-figure-8", 2));
    let commitment = frame_c.answers().expect("answers").commitment;
    assert_eq!((commitment.high_watermark, commitment.replicated, commitment.safe), (1, 2, 1));
    let watch = commitment.threat.and_then(|threat| threat.watch).expect("S5 can win");
    assert!(state_of(&replay(&frame_c, &watch.script())).rows.iter().all(|row| row.log() == [1, 3, 5]));
    assert_eq!(answers(example("raft-figure-8", 4)).commitment.safe, 3);
}

#[test]
fn the_history_of_figure_8_d_passes_through_the_logs_of_c() {
    let logs = |rows: &[Row]| rows.iter().map(Row::log).collect::<Vec<_>>();
    let frame_c = logs(&drawing(example("raft-figure-8", 2)).rows);
    let frame_d = solution(example("raft-figure-8", 3));
    assert!(frame_d.steps.iter().any(|step| logs(&step.state.rows) == frame_c), "{:?}", frame_d.steps);
    assert_eq!((frame_d.epoch, frame_d.state.high_watermark), (5, Some(3)));
}

#[test]
fn the_epochs_of_a_drawing_have_different_colours() {
    for epochs in [drawing(example("raft-figure-7", 0)).epochs(), vec![0, 1, 11, 12, 13, 23, 256, 996]] {
        let palette = Palette::default().with(epochs.clone());
        let colours: std::collections::BTreeSet<u8> =
            epochs.iter().map(|&epoch| palette.colour(epoch)).collect();
        assert_eq!(colours.len(), epochs.len());
    }
}

/// Source: questions 1 and 3 of the Raft quiz in Ongaro's user study.
#[test]
fn the_quiz_has_four_legal_logs_and_five_illegal_ones() {
    let alone = |log: &str| format!("raft / {log} / - / -");
    let beside_leader = |log: &str| format!("raft / 1 1 3 3 3 5 / {log} / 1 1 / 1 1 / 1 1");
    for text in [
        alone("1 1 2 2 2 3"),
        alone("1 1 3 3 5"),
        beside_leader("1 1 6 6 6 6 6 6"),
        beside_leader("1 1 1 1 1 1"),
    ] {
        assert_eq!(solution(&text).state.rows, drawing(&text).rows);
    }
    for (text, rule) in [
        (alone("1 1 3 2 2"), Rule::EpochDecreases { row: 0, offset: 3 }),
        (alone("1 1 _ 2 2 2 2"), Rule::Gap { row: 0, offset: 2 }),
        (beside_leader("1 1 2 2 3"), Rule::LogMatching { rows: [0, 1], epoch: 3, offset: 4 }),
        (beside_leader("1 1 2 2 4 5"), Rule::LogMatching { rows: [0, 1], epoch: 5, offset: 5 }),
        (beside_leader("1 1 3 3 2 2"), Rule::EpochDecreases { row: 1, offset: 4 }),
    ] {
        assert_eq!(drawing(&text).violation().map(|violation| violation.rule), Some(rule));
    }
}

/// Source: the Raft lectures of MIT 6.824.
#[test]
fn the_longest_log_loses_and_a_winner_replaces_a_conflicting_entry() {
    assert_eq!(winners(&answers(example("longest-log-loses", 0))), [(1, vec![0, 1, 2]), (2, vec![0, 1, 2])]);
    let outcome = &answers("raft / 3 / 3 3 4 / 3 3 5").candidates[2].outcome;
    assert_eq!(outcome.repairs[1].cuts, [2]);
    assert_eq!(outcome.state.rows[1].log(), [3, 3, 5, 6]);
}

#[test]
fn vanlightlys_followers_cut_where_he_says() {
    for (frame, cut) in [None, None, Some(2), Some(2), Some(2), Some(1), Some(0)].into_iter().enumerate() {
        let continuation = answers(example("truncation-cases", frame)).continuation;
        assert_eq!(continuation.repairs[0].cuts.last().copied(), cut, "{frame}");
    }
}

/// Source: KIP-101, scenarios 1 and 2.
#[test]
fn epochs_keep_a_committed_record_and_drop_a_diverging_one() {
    assert_eq!(answers("partition / 0 0 / 0 0 leader").leader_crash.expect("a leader").lost, 0);
    assert_eq!(answers("partition / 0 0 out / 0 1 leader").continuation.repairs[0].cuts, [1]);
}

/// Source: Confluent's course on Kafka's internals, "Data Plane: Replication Protocol".
#[test]
fn a_follower_cuts_at_the_end_of_its_epoch_and_the_watermark_catches_up() {
    let outcome = answers("partition / 1 1 1 1 1 out down / 1 1 1 1 1 / 1 1 1 2 2 2 2 leader").continuation;
    assert_eq!(outcome.repairs[0].cuts, [3]);
    assert_eq!(outcome.state.high_watermark, Some(7));
}

/// Source: the rounds of LEO and HW in Hu Xi's course and Zhu Zhonghua's book.
#[test]
fn the_watermark_trails_the_followers_by_one_fetch() {
    assert_eq!(answers("partition / 0 / 0 / hw 0").continuation.state.high_watermark, Some(1));
    assert_eq!(answers("partition / 0 0 0 0 0 / 0 0 0 / 0 0 0 0 / hw 0").commitment.replicated, 3);
}
