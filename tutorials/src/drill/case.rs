//! A kind of question, and the search for a question of that kind.

use super::run::{Run, Spec};
use super::situation::Situation::{self, Isr};
use super::{Choice, Question};
use kraftscope_core::rng::Rng;

/// How many runs are tried for one question. Most questions come from the first few.
const MAX_RUNS: u32 = 100;
/// How many questions are compared if each overlaps with an earlier one.
const MAX_CANDIDATES: usize = 12;

/// A run that usually leads to the case, and how to recognise the case.
#[derive(Clone, Copy, Debug)]
pub(super) struct Case {
    pub(super) setup: Setup,
    pub(super) fits: fn(&Situation) -> bool,
}

pub(super) type Setup = fn(Rng, Spec) -> Option<Run>;

/// What a question has in common with earlier ones, from best to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Overlap {
    None,
    /// Another version of the exam has the same question.
    OtherVersion,
    /// It shows the same logs or replica states, so one question may reveal the other's answer.
    SameFigure,
    SameQuestion,
}

impl Overlap {
    pub(super) fn of<'a>(situation: &Situation, earlier: impl Iterator<Item = &'a Question>) -> Overlap {
        let own = outline(situation);
        let overlap = |other: &Question| match &other.situation {
            other if other == situation => Overlap::SameQuestion,
            other if outline(other) == own => Overlap::SameFigure,
            _ => Overlap::None,
        };
        earlier.map(overlap).max().unwrap_or(Overlap::None)
    }
}

/// The kind of figure, and its logs or replica states without the nodes' IDs.
fn outline(situation: &Situation) -> (&'static str, Vec<u64>) {
    match situation {
        Situation::Vote(vote) => (
            "voters",
            vec![vote.me.last_epoch, vote.me.log_end, vote.candidate.last_epoch, vote.candidate.log_end],
        ),
        Situation::Leader(election) => {
            let states = election.replicas.iter().flat_map(|it| [it.alive, it.in_isr, it.in_elr]);
            ("replicas", states.map(u64::from).collect())
        }
        Situation::HighWatermark(partition)
        | Situation::Acknowledgement(super::Acknowledgement { partition, .. }) => {
            let mut ends = Vec::new();
            for replica in partition.isr() {
                ends.insert(ends.partition_point(|end| *end < replica.log_end), replica.log_end);
            }
            ("isr", ends)
        }
        Isr(isr) => ("follower", vec![isr.me.log_end, isr.follower.log_end, isr.follower.in_isr.into()]),
        Situation::Truncation(log) => ("epochs", log.epochs.iter().map(|epoch| epoch.end).collect()),
    }
}

impl Case {
    /// The first question without an overlap, or else the one with the least. `None` if no run leads to the case.
    pub(super) fn question(
        self,
        spec: Spec,
        mut rng: Rng,
        overlap: &dyn Fn(&Situation) -> Overlap,
    ) -> Option<Question> {
        let candidates = (0..MAX_RUNS)
            .filter_map(|_| Question::find(spec, self, (self.setup)(Rng::new(rng.next()), spec)?));
        let mut overlapping = Vec::new();
        for question in candidates.take(MAX_CANDIDATES) {
            if overlap(&question.situation) == Overlap::None {
                return Some(question);
            }
            overlapping.push(question);
        }
        overlapping.into_iter().min_by_key(|question| overlap(&question.situation))
    }
}

/// Whether the misconception with this name gives a wrong answer.
pub(super) fn refutes(situation: &Situation, name: &str) -> bool {
    situation
        .misconceptions()
        .iter()
        .any(|(known, answer)| known.name() == name && *answer != situation.solution())
}

pub(super) fn is_yes(situation: &Situation) -> bool {
    situation.solution() == Choice::Yes
}

pub(super) fn is_outside(situation: &Situation) -> bool {
    matches!(situation, Isr(isr) if !isr.follower.in_isr)
}

/// Whether the follower's lag is far enough from the limit that rounding does not matter.
pub(super) fn is_clear(situation: &Situation) -> bool {
    matches!(situation, Isr(isr) if isr.since_caught_up.is_some_and(|lag| lag.abs_diff(isr.max_lag) > 2))
}
