//! The cases of each rule, and how they are dealt.
//!
//! A deck has twenty cards, which are dealt in turn into four hands of five. A case with four cards, or neighbouring
//! cases with four between them, are therefore in every hand. A round of ten is two hands, and has every case.
//!
//! The tests check that each hand refutes every misconception of its level. On 100 questions of each drill and level,
//! at least 80 differ in their inputs, no constant answer scores above 60%, and no misconception above 70%. A rule that
//! is wrong only in one rare case can score higher; the labs refute such rules.

use super::case::{Case, Setup, is_clear, is_outside, is_yes, refutes};
use super::partition_runs::{self, ahead_after, alternating_leaders, uneven_progress};
use super::run::shuffle;
use super::situation::Situation::{self, Acknowledgement, HighWatermark, Isr, Truncation, Vote};
use super::{Choice, Drill, Rule, quorum_runs};
use kraftscope_core::rng::Rng;

const HANDS: u32 = 4;
const HAND_SIZE: u32 = 5;
/// A hand begins with this many different cases, because a class usually stops there.
const OPENING: usize = 3;

/// One case of a rule.
#[derive(Debug)]
pub(super) struct Row {
    /// The kind of answer. Rows with the same kind are neighbours, so that the hands share them evenly.
    pub(super) outcome: &'static str,
    /// The number of cards at each level.
    cards: [usize; 3],
    pub(super) case: Case,
}

impl Row {
    fn cards_at(&self, level: u8) -> usize {
        self.cards[usize::from(level) - 1]
    }

    /// The number of levels before the first that has this case.
    pub(super) fn depth(&self) -> usize {
        self.cards.iter().take_while(|cards| **cards == 0).count()
    }
}

/// The cases of a drill.
pub(super) fn rows(drill: Drill) -> Vec<&'static Row> {
    let all = match drill.rule {
        Rule::Vote => VOTE,
        Rule::Leader => LEADER,
        Rule::HighWatermark => HIGH_WATERMARK,
        Rule::Isr => ISR,
        Rule::Acknowledgement => ACKNOWLEDGEMENT,
        Rule::Truncation => TRUNCATION,
    };
    all.iter().filter(|row| row.cards_at(drill.level) > 0).collect()
}

/// The case of the question with this index.
pub(super) fn case(drill: Drill, series: u64, index: u32) -> Case {
    let rows = rows(drill);
    let number = index / HAND_SIZE;
    // A round takes both even hands or both odd ones, so it has one of any two neighbouring cards.
    let seat = [0, 2, 1, 3][(number % HANDS) as usize] ^ (series % u64::from(HANDS)) as usize;
    let cards = (0..rows.len()).flat_map(|row| std::iter::repeat_n(row, rows[row].cards_at(drill.level)));
    let mut hand: Vec<usize> = cards.skip(seat).step_by(HANDS as usize).collect();
    shuffle(&mut Rng::stream(!series, number.into()), &mut hand);
    for position in 1..OPENING {
        if let Some(unseen) = (position..hand.len()).find(|later| !hand[..position].contains(&hand[*later])) {
            hand.swap(position, unseen);
        }
    }
    rows[hand[(index % HAND_SIZE) as usize]].case
}

const fn row(outcome: &'static str, cards: [usize; 3], setup: Setup, fits: fn(&Situation) -> bool) -> Row {
    Row { outcome, cards, case: Case { setup, fits } }
}

const VOTE: &[Row] = &[
    row("no", [6, 6, 6], quorum_runs::two_candidates, |it| {
        refutes(it, "votes-twice") && matches!(it, Vote(vote) if vote.voted_for != Some(vote.me.id))
    }),
    row("no", [6, 3, 2], quorum_runs::shorter_log, |it| refutes(it, "ignores-log")),
    row("no", [0, 3, 4], quorum_runs::older_epoch, |it| !is_yes(it) && refutes(it, "longest-log")),
    row("yes", [0, 4, 6], quorum_runs::newer_epoch, |it| is_yes(it) && refutes(it, "longest-log")),
    row("yes", [6, 4, 2], quorum_runs::equal_logs, |it| refutes(it, "must-be-longer")),
    row("yes", [2, 0, 0], quorum_runs::longer_log, |it| is_yes(it) && !refutes(it, "must-be-longer")),
];

const LEADER: &[Row] = &[
    // Only the order of the replica list decides.
    row("isr", [7, 5, 4], partition_runs::isr_comes_first, |it| refutes(it, "lowest-id")),
    // A live replica outside the ISR comes first in the list.
    row("isr", [7, 4, 0], partition_runs::isr_survives, |it| refutes(it, "any-live-replica")),
    // So does a member of the ELR.
    row("isr", [0, 0, 6], partition_runs::isr_survives, |it| refutes(it, "elr-before-isr")),
    row("elr", [0, 6, 6], partition_runs::elr_survives, |it| refutes(it, "ignores-elr")),
    row("nobody", [6, 5, 4], partition_runs::only_stale_replicas_survive, |it| {
        it.solution() == Choice::Nobody
    }),
];

const HIGH_WATERMARK: &[Row] = &[
    // It passes a replica outside the ISR.
    row("advances", [7, 7, 7], uneven_progress, |it| {
        ["waits-for-whole-log", "isr-majority", "every-replica"].iter().all(|name| refutes(it, name))
            && !refutes(it, "replica-majority")
    }),
    // It stops short of records that a majority has.
    row("advances", [4, 4, 4], uneven_progress, |it| {
        refutes(it, "waits-for-whole-log") && refutes(it, "replica-majority")
    }),
    // It reaches the log end.
    row("advances", [4, 4, 4], uneven_progress, |it| {
        !refutes(it, "own-log-end") && matches!(it, HighWatermark(logs) if logs.isr_end() > logs.hw)
    }),
    row("stays", [5, 5, 5], uneven_progress, |it| {
        refutes(it, "replica-majority") && matches!(it, HighWatermark(logs) if logs.isr_end() == logs.hw)
    }),
];

const ISR: &[Row] = &[
    row("yes", [6, 4, 2], partition_runs::silent_follower, |it| {
        is_clear(it) && refutes(it, "must-match-leader")
    }),
    row("yes", [0, 2, 2], partition_runs::idle_partition, |it| {
        is_clear(it) && refutes(it, "fetching-is-enough")
    }),
    row("yes", [4, 4, 0], partition_runs::returning_follower, |it| {
        is_outside(it) && refutes(it, "must-match-leader")
    }),
    row("yes", [0, 0, 4], partition_runs::returning_to_new_leader, |it| {
        is_outside(it) && refutes(it, "must-match-leader")
    }),
    row("no", [3, 2, 0], partition_runs::silent_follower, |it| is_clear(it) && !is_yes(it)),
    row("no", [3, 4, 4], partition_runs::slow_follower, |it| {
        is_clear(it) && refutes(it, "fetching-is-enough") && matches!(it, Isr(isr) if isr.follower.in_isr)
    }),
    row("no", [4, 4, 2], partition_runs::returning_follower, |it| is_outside(it) && !is_yes(it)),
    row("no", [0, 0, 6], partition_runs::returning_to_new_leader, |it| refutes(it, "ignores-epoch-start")),
];

const ACKNOWLEDGEMENT: &[Row] = &[
    // Only replicas outside the ISR lack the batch.
    row("yes", [6, 6, 4], uneven_progress, |it| refutes(it, "all-means-every-replica")),
    // Every replica has it.
    row("yes", [4, 4, 0], uneven_progress, |it| is_yes(it) && !refutes(it, "all-means-every-replica")),
    // The ISR has shrunk to its minimum.
    row("yes", [0, 0, 4], partition_runs::isr_shrinks::<0>, |it| refutes(it, "all-means-every-replica")),
    // It has shrunk further.
    row("no", [0, 0, 6], partition_runs::isr_shrinks::<1>, |it| refutes(it, "ignores-min-isr")),
    // There are enough copies, but one member lacks the batch. It may have the first waiting batch without having said
    // so, so this is a later one.
    row("no", [6, 6, 6], uneven_progress, |it| {
        refutes(it, "min-isr-copies")
            && matches!(it, Acknowledgement(write) if write.partition.hw < write.batch.start)
    }),
    // There are too few copies.
    row("no", [4, 4, 0], uneven_progress, |it| !is_yes(it) && !refutes(it, "min-isr-copies")),
];

const TRUNCATION: &[Row] = &[
    // The leader's offset is above the follower's high watermark, in a log with one epoch or with several.
    row(
        "leader",
        [8, 4, 2],
        |rng, spec| ahead_after(rng, spec, 0..=0, |_| true),
        |it| refutes(it, "cuts-at-watermark"),
    ),
    row(
        "leader",
        [8, 5, 4],
        |rng, spec| ahead_after(rng, spec, 1..=2, |_| true),
        |it| refutes(it, "cuts-at-watermark"),
    ),
    // The two are equal.
    row(
        "leader",
        [4, 3, 2],
        |rng, spec| ahead_after(rng, spec, 0..=2, |_| false),
        |it| !refutes(it, "cuts-at-watermark"),
    ),
    // The epoch ends first in the follower's log.
    row("own", [0, 8, 7], alternating_leaders::<2>, |it| {
        refutes(it, "trusts-leader-end") && matches!(it, Truncation(log) if log.reply.end <= log.log_end())
    }),
    // The follower lacks the epoch.
    row(
        "own",
        [0, 0, 5],
        alternating_leaders::<4>,
        |it| matches!(it, Truncation(log) if log.epochs.iter().all(|epoch| epoch.number != log.reply.number)),
    ),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::LEVELS;

    #[test]
    fn a_deck_fills_four_hands_and_has_each_case_in_both_of_its_rounds() {
        for drill in
            Rule::ALL.into_iter().flat_map(|rule| (1..=LEVELS).map(move |level| Drill { rule, level }))
        {
            let cards: Vec<usize> = rows(drill).iter().map(|row| row.cards_at(drill.level)).collect();
            assert_eq!(cards.iter().sum::<usize>(), (HANDS * HAND_SIZE) as usize, "{drill}");
            assert!(cards.iter().all(|count| (2..=8).contains(count)), "{drill}");
        }
    }
}
