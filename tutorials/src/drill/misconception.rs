//! Wrong rules that students apply, and the answers that follow from them.

use super::Choice;
use super::situation::{Replica, Replication, Situation};

/// A wrong rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Misconception(&'static str);

impl Misconception {
    /// The name in text keys and output, such as `longest-log`.
    pub const fn name(self) -> &'static str {
        self.0
    }

    /// The first level whose questions tell it apart from Kafka's rule.
    pub fn level(self) -> u8 {
        match self.0 {
            "ignores-epoch-start" | "ignores-min-isr" | "fails-below-min-isr" | "elr-before-isr" => 3,
            "longest-log" | "ignores-elr" | "trusts-leader-end" => 2,
            _ => 1,
        }
    }
}

impl Situation {
    /// The misconception that a wrong answer fits.
    pub fn misconception(&self, choice: Choice) -> Option<Misconception> {
        if choice == self.solution() {
            return None;
        }
        self.misconceptions().into_iter().find(|(_, answer)| *answer == choice).map(|(found, _)| found)
    }

    /// The answer of each misconception about this rule, the most specific first.
    pub fn misconceptions(&self) -> Vec<(Misconception, Choice)> {
        let answers = match self {
            Situation::Vote(vote) => vec![
                ("votes-twice", vote.is_up_to_date().into()),
                ("longest-log", vote.vote_if(vote.candidate.log_end >= vote.me.log_end)),
                ("ignores-log", vote.vote_if(true)),
                (
                    "must-be-longer",
                    vote.vote_if(vote.is_up_to_date() && vote.candidate.log_end > vote.me.log_end),
                ),
            ],
            Situation::Leader(election) => {
                let lowest = election
                    .replicas
                    .iter()
                    .filter(|replica| election.is_eligible(replica))
                    .map(|replica| replica.id)
                    .min();
                vec![
                    (
                        "unclean-fallback",
                        election.first(|replica| replica.alive && (replica.in_isr || !election.has_isr())),
                    ),
                    (
                        "elr-before-isr",
                        election.first(|replica| replica.alive && (replica.in_isr || replica.in_elr)),
                    ),
                    ("any-live-replica", election.first(|replica| replica.alive)),
                    ("ignores-elr", election.first(|replica| replica.alive && replica.in_isr)),
                    ("ignores-fencing", election.first(|replica| election.is_member(replica))),
                    ("lowest-id", lowest.map_or(Choice::Nobody, Choice::Broker)),
                ]
            }
            Situation::HighWatermark(partition) => vec![
                ("own-log-end", Choice::Offset(partition.me.log_end)),
                ("isr-majority", Choice::Offset(majority_end(partition.isr().collect()))),
                ("every-replica", Choice::Offset(lowest_end(partition))),
                ("replica-majority", Choice::Offset(majority_end(partition.replicas().collect()))),
                (
                    "waits-for-whole-log",
                    Choice::Offset(if partition.isr_end() == partition.me.log_end {
                        partition.me.log_end
                    } else {
                        partition.hw
                    }),
                ),
            ],
            Situation::Isr(membership) => {
                let Replica { log_end, in_isr, .. } = membership.follower;
                vec![
                    (
                        "ignores-epoch-start",
                        if in_isr { self.solution() } else { (log_end >= membership.hw).into() },
                    ),
                    ("must-match-leader", (log_end == membership.me.log_end).into()),
                    ("fetching-is-enough", (membership.since_fetch <= membership.max_lag).into()),
                    ("counts-records", (log_end + FEW_RECORDS >= membership.me.log_end).into()),
                ]
            }
            Situation::Acknowledgement(write) => {
                let reached = if write.is_frozen() { write.partition.isr_end() } else { write.partition.hw };
                let copies =
                    write.partition.isr().filter(|replica| replica.log_end >= write.batch.end).count();
                vec![
                    ("ignores-min-isr", (reached >= write.batch.end).into()),
                    ("fails-below-min-isr", if write.is_frozen() { Choice::Fail } else { self.solution() }),
                    ("min-isr-copies", (copies as u64 >= write.min_isr).into()),
                    (
                        "all-means-every-replica",
                        write.verdict(lowest_end(&write.partition) >= write.batch.end),
                    ),
                    ("append-is-enough", Choice::Yes),
                ]
            }
            Situation::Truncation(truncation) => vec![
                ("trusts-leader-end", Choice::Offset(truncation.reply.end.min(truncation.log_end()))),
                ("cuts-at-watermark", Choice::Offset(truncation.hw)),
                ("keeps-whole-epoch", Choice::Offset(truncation.own_end())),
                (
                    "drops-last-epoch",
                    Choice::Offset(truncation.epochs.iter().nth_back(1).map_or(0, |epoch| epoch.end)),
                ),
            ],
        };
        answers.into_iter().map(|(name, answer)| (Misconception(name), answer)).collect()
    }
}

/// The lag that the starting rule of the ISR lab tolerates.
const FEW_RECORDS: u64 = 10;

fn lowest_end(partition: &Replication) -> u64 {
    partition.replicas().map(|replica| replica.log_end).min().unwrap_or_default()
}

/// The highest offset that more than half of these replicas have reached.
fn majority_end(replicas: Vec<&Replica>) -> u64 {
    let ends = || replicas.iter().map(|replica| replica.log_end);
    let has_majority = |end: &u64| 2 * ends().filter(|other| other >= end).count() > replicas.len();
    ends().filter(has_majority).max().unwrap_or_default()
}
