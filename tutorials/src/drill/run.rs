//! A run that is being steered towards a decision.
//!
//! A step returns `None` if the run has gone another way than planned. The caller then tries another seed.

use super::{Drill, Rule};
use kraftscope_core::config::Semantics;
use kraftscope_core::history::{self, History};
use kraftscope_core::id::StepId;
use kraftscope_core::rng::Rng;
use kraftscope_core::scenario::{Condition, Scenario};
use kraftscope_core::time::Span;
use std::ops::RangeInclusive;

/// The most events that a run waits for a condition.
const MAX_WAIT_EVENTS: u64 = 4_000;

/// The drill that a run is made for.
#[derive(Clone, Copy)]
pub(super) struct Spec {
    pub(super) rule: Rule,
    pub(super) level: u8,
    pub(super) is_first_edition: bool,
}

impl From<Drill> for Spec {
    fn from(Drill { rule, level }: Drill) -> Spec {
        Spec { rule, level, is_first_edition: false }
    }
}

pub(super) struct Run {
    pub(super) history: History,
    pub(super) rng: Rng,
    /// The first event whose decisions can become the question.
    pub(super) first_asked: StepId,
}

impl Run {
    /// The run has the semantics of kraftscope 0.1, because a stored seed must keep its questions. They decide which
    /// situation arises, and not what Kafka does in it.
    pub(super) fn new(rng: Rng, cluster: &str) -> Option<Run> {
        Run::with_semantics(rng, cluster, Semantics::V0_1)
    }

    /// Like [`Run::new`], with the old cut links, which decide who wins an election. Kafka loses the same messages if a
    /// connection breaks.
    pub(super) fn of_quorum(rng: Rng, cluster: &str) -> Option<Run> {
        Run::with_semantics(rng, cluster, Semantics::OldCutLinks)
    }

    fn with_semantics(mut rng: Rng, cluster: &str, semantics: Semantics) -> Option<Run> {
        let seed = rng.below(1_000_000);
        let text = format!("seed {seed}\n{cluster}\nset metadata.max.idle.interval.ms 0\n----\n");
        let mut history = History::new(Scenario::parse_as(&text, semantics).ok()?.genesis).ok()?;
        // A question does not depend on the checker, which would take a fifth of the time.
        history.defer_checks();
        Some(Run { history, rng, first_asked: StepId(1) })
    }

    pub(super) fn pick(&mut self, range: RangeInclusive<u32>) -> u32 {
        pick(&mut self.rng, range)
    }

    /// Performs a line of scenario text.
    pub(super) fn act(&mut self, line: &str) -> Option<()> {
        for action in history::read(&self.history, line).ok()? {
            self.history.act(self.history.now(), action).ok()?;
        }
        Some(())
    }

    pub(super) fn advance(&mut self, milliseconds: u32) {
        self.history.run_to(self.history.now() + Span::millis(milliseconds.into()), u64::MAX);
    }

    /// Runs until the condition holds, and then until the news has spread.
    pub(super) fn until(&mut self, condition: &str) -> Option<()> {
        let condition = Condition::parse(condition, &self.history.names()).ok()?;
        if !self.history.holds(&condition) && !self.history.until(&condition, MAX_WAIT_EVENTS) {
            return None;
        }
        self.advance(60);
        Some(())
    }

    /// Ends the preparation: the question is one of the decisions from here on.
    pub(super) fn begin_asking(&mut self) {
        self.first_asked = self.history.event().next();
        self.history.keep_snapshot();
    }
}

pub(super) fn pick(rng: &mut Rng, range: RangeInclusive<u32>) -> u32 {
    range.start() + rng.below(range.end() - range.start() + 1)
}

pub(super) fn shuffle<T>(rng: &mut Rng, items: &mut [T]) {
    for last in (1..items.len()).rev() {
        items.swap(last, rng.below(last as u32 + 1) as usize);
    }
}
