//! The questions that a seed gave before rounds were balanced.
//!
//! Homework that was begun with them is finished and graded with them, and an exam without a check code can be printed
//! again. The cases, and the runs that they use, must therefore keep their results. Votes run on Kafka 3.9, and level 3
//! of `acknowledgement` on 3.6.

mod quorum_runs;

use super::case::{Case, Setup, is_clear, is_outside, is_yes, refutes};
use super::run::shuffle;
use super::situation::Situation::{self, Acknowledgement, HighWatermark, Isr, Truncation, Vote};
use super::{Choice, Drill, Rule, partition_runs};
use kraftscope_core::rng::Rng;

/// The case of the question with this index. Two decks are shuffled together, so that the last answers of a round of
/// ten do not follow from the others.
pub(super) fn case(drill: Drill, series: u64, index: u32) -> Case {
    let mut cases = Vec::new();
    for (counts, case) in deck(drill.rule) {
        cases.extend(std::iter::repeat_n(*case, 2 * counts[usize::from(drill.level) - 1]));
    }
    let size = cases.len() as u32;
    shuffle(&mut Rng::stream(!series, (index / size).into()), &mut cases);
    cases[(index % size) as usize]
}

/// How many of ten questions are of a case, at each level.
type Share = ([usize; 3], Case);

const fn share(counts: [usize; 3], setup: Setup, fits: fn(&Situation) -> bool) -> Share {
    (counts, Case { setup, fits })
}

const fn deck(rule: Rule) -> &'static [Share] {
    match rule {
        Rule::Vote => VOTE,
        Rule::Leader => LEADER,
        Rule::HighWatermark => HIGH_WATERMARK,
        Rule::Isr => ISR,
        Rule::Acknowledgement => ACKNOWLEDGEMENT,
        Rule::Truncation => TRUNCATION,
    }
}

const VOTE: &[Share] = &[
    share([3, 3, 3], quorum_runs::two_candidates, |situation| {
        refutes(situation, "votes-twice")
            && matches!(situation, Vote(vote) if vote.voted_for != Some(vote.me.id))
    }),
    share([3, 1, 1], quorum_runs::shorter_log, |situation| refutes(situation, "ignores-log")),
    share([3, 2, 1], quorum_runs::equal_logs, |situation| refutes(situation, "must-be-longer")),
    share([1, 1, 0], quorum_runs::longer_log, |situation| {
        is_yes(situation) && !refutes(situation, "must-be-longer")
    }),
    share([0, 2, 2], quorum_runs::older_epoch, |situation| {
        !is_yes(situation) && refutes(situation, "longest-log")
    }),
    share([0, 1, 3], quorum_runs::newer_epoch, |situation| {
        is_yes(situation) && refutes(situation, "longest-log")
    }),
];

const LEADER: &[Share] = &[
    share([3, 3, 3], partition_runs::isr_survives, |situation| refutes(situation, "lowest-id")),
    share([3, 0, 0], partition_runs::isr_survives, |situation| refutes(situation, "any-live-replica")),
    share([0, 3, 3], partition_runs::elr_survives, |situation| refutes(situation, "ignores-elr")),
    share([4, 4, 4], partition_runs::only_stale_replicas_survive, |situation| {
        situation.solution() == Choice::Nobody
    }),
];

const HIGH_WATERMARK: &[Share] = &[
    share([4, 4, 4], partition_runs::uneven_progress, |situation| {
        ["waits-for-whole-log", "isr-majority", "every-replica"].iter().all(|name| refutes(situation, name))
    }),
    share([3, 3, 3], partition_runs::uneven_progress, |situation| refutes(situation, "replica-majority")),
    share(
        [3, 3, 3],
        partition_runs::uneven_progress,
        |situation| matches!(situation, HighWatermark(partition) if partition.isr_end() > partition.hw),
    ),
];

const ISR: &[Share] = &[
    share([3, 2, 1], partition_runs::silent_follower, |situation| {
        is_clear(situation) && refutes(situation, "must-match-leader")
    }),
    share([2, 1, 0], partition_runs::silent_follower, |situation| is_clear(situation) && !is_yes(situation)),
    share([1, 2, 2], partition_runs::slow_follower, |situation| {
        is_clear(situation)
            && refutes(situation, "fetching-is-enough")
            && matches!(situation, Isr(isr) if isr.follower.in_isr)
    }),
    share([0, 1, 1], partition_runs::idle_partition, |situation| {
        is_clear(situation) && refutes(situation, "fetching-is-enough")
    }),
    share([2, 2, 1], partition_runs::returning_follower, |situation| {
        is_outside(situation) && !is_yes(situation)
    }),
    share([2, 2, 0], partition_runs::returning_follower, |situation| {
        is_outside(situation) && refutes(situation, "must-match-leader")
    }),
    share([0, 0, 2], partition_runs::returning_to_new_leader, |situation| {
        is_outside(situation) && refutes(situation, "must-match-leader")
    }),
    share([0, 0, 3], partition_runs::returning_to_new_leader, |situation| {
        refutes(situation, "ignores-epoch-start")
    }),
];

const ACKNOWLEDGEMENT: &[Share] = &[
    share([3, 3, 3], partition_runs::uneven_progress, |situation| {
        refutes(situation, "all-means-every-replica")
    }),
    share([2, 2, 1], partition_runs::uneven_progress, |situation| match situation {
        Acknowledgement(last) => is_yes(situation) && last.batch.end == last.partition.me.log_end,
        _ => false,
    }),
    share([1, 1, 1], partition_runs::uneven_progress, |situation| refutes(situation, "min-isr-copies")),
    // The slowest follower may have the first waiting batch without having said so, but it does lack the later ones.
    share([3, 3, 2], partition_runs::uneven_progress, |situation| {
        refutes(situation, "min-isr-copies")
            && matches!(situation, Acknowledgement(later) if later.partition.hw < later.batch.start)
    }),
    share([1, 1, 0], partition_runs::uneven_progress, |situation| match situation {
        Acknowledgement(waiting) => waiting.partition.hw == waiting.batch.start,
        _ => false,
    }),
    share([0, 0, 3], partition_runs::isr_too_small, |situation| situation.solution() == Choice::Fail),
];

const TRUNCATION: &[Share] = &[
    share([7, 4, 3], partition_runs::ahead_of_new_leader, |situation| {
        refutes(situation, "cuts-at-watermark")
    }),
    share([3, 1, 0], partition_runs::ahead_of_new_leader, |situation| {
        refutes(situation, "keeps-whole-epoch")
    }),
    share([0, 5, 3], partition_runs::alternating_leaders::<2>, |situation| {
        refutes(situation, "trusts-leader-end")
            && matches!(situation, Truncation(log) if log.reply.end <= log.log_end())
    }),
    share([0, 0, 2], partition_runs::alternating_leaders::<3>, |situation| {
        matches!(situation, Truncation(_))
    }),
    share([0, 0, 2], partition_runs::alternating_leaders::<4>, |situation| match situation {
        Truncation(log) => log.epochs.iter().all(|epoch| epoch.number != log.reply.number),
        _ => false,
    }),
];
