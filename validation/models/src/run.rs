//! A high-level interface for checking a built-in model, used by the command line and the web app.
//!
//! A [`Search`] runs incrementally, so the caller can show progress, cancel or keep rendering.

use crate::async_isr::{AsyncIsr, VALID_HIGH_WATERMARK};
use crate::explore::{Cut, Explorer, Limits, Model};
use crate::invariants::{STRONG, WEAK};
use crate::partition::{LargePartition, MiddlePartition, SmallPartition};
use crate::replicas::Replicas;
use crate::rules::{Action, Rules};
use crate::spec::Size;
use crate::words;
use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

/// The model to check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// One of the five partition models.
    Partition(Rules),
    /// The model of asynchronous ISR changes. The log size sets the maximum offset, and the maximum epoch sets the
    /// maximum version.
    AsyncIsr {
        /// Whether the high watermark waits for pending ISR members. `false` only in the mutant.
        pending_counts: bool,
    },
}

/// An invariant of a model and its shortest counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// The invariant's name: `weak_isr`, `strong_isr` or `valid_high_watermark`.
    pub promise: &'static str,
    /// The length of the shortest counterexample in states, including the initial state; `None` if there is none.
    pub length: Option<u32>,
    /// The counterexample, as pairs of an action and the resulting state. The first pair is the initial state.
    pub steps: Vec<(String, String)>,
}

/// A search in progress. The variants differ in the capacity of their states.
#[derive(Clone, Debug)]
pub enum Search {
    /// For the sizes used in the published results.
    Small(Box<Explorer<SmallPartition>>),
    /// For larger sizes.
    Middle(Box<Explorer<MiddlePartition>>),
    /// For the largest supported sizes.
    Large(Box<Explorer<LargePartition>>),
    /// For the model of asynchronous ISR changes.
    AsyncIsr(Box<Explorer<AsyncIsr>>, u32),
}

/// Evaluates an expression with the explorer of any variant.
macro_rules! each {
    ($search:expr, $explorer:ident => $what:expr) => {
        match $search {
            Search::Small($explorer) => $what,
            Search::Middle($explorer) => $what,
            Search::Large($explorer) => $what,
            Search::AsyncIsr($explorer, _) => $what,
        }
    };
}

impl Search {
    /// Creates a search. The error explains what is wrong with `size`.
    pub fn new(subject: Subject, size: Size, limits: Limits) -> Result<Self, String> {
        let rules = match subject {
            Subject::Partition(rules) => rules,
            Subject::AsyncIsr { pending_counts } => {
                let model = AsyncIsr::new(size.replicas, size.log, size.max_epoch)?;
                let model = if pending_counts { model } else { model.without_pending() };
                return Ok(Self::AsyncIsr(Box::new(Explorer::new(model, limits)), size.replicas));
            }
        };
        size.check()?;
        if let Some(model) = SmallPartition::new(rules, size) {
            return Ok(Self::Small(Box::new(Explorer::new(model, limits))));
        }
        if let Some(model) = MiddlePartition::new(rules, size) {
            return Ok(Self::Middle(Box::new(Explorer::new(model, limits))));
        }
        let model = LargePartition::new(rules, size).ok_or("this size is too large for the model")?;
        Ok(Self::Large(Box::new(Explorer::new(model, limits))))
    }

    /// Expands up to `budget` states. Returns `false` once the search has finished.
    pub fn advance(&mut self, budget: u32) -> bool {
        each!(self, explorer => explorer.advance(budget))
    }

    /// The number of distinct states found.
    pub fn states(&self) -> u64 {
        each!(self, explorer => explorer.states())
    }

    /// The number of successors generated.
    pub fn generated(&self) -> u64 {
        each!(self, explorer => explorer.generated())
    }

    /// The length of the path to the deepest state, in states.
    pub fn depth(&self) -> u32 {
        each!(self, explorer => explorer.depth())
    }

    /// The reason the search stopped early, if it did.
    pub fn cut(&self) -> Option<Cut> {
        each!(self, explorer => explorer.cut())
    }

    /// The legend for the notation in [`Verdict::steps`].
    pub fn legend(&self) -> &'static str {
        if matches!(self, Self::AsyncIsr(..)) { words::ASYNC_LEGEND } else { words::LEGEND }
    }

    /// The results so far for each invariant.
    pub fn verdicts(&self) -> Vec<Verdict> {
        match self {
            Self::Small(explorer) => isr_verdicts(explorer),
            Self::Middle(explorer) => isr_verdicts(explorer),
            Self::Large(explorer) => isr_verdicts(explorer),
            Self::AsyncIsr(explorer, replicas) => {
                let action = |action, _: &_| words::async_action(action);
                let state = |state: &_| words::async_state(state, *replicas);
                alloc::vec![verdict(explorer, "valid_high_watermark", VALID_HIGH_WATERMARK, action, state)]
            }
        }
    }
}

fn isr_verdicts<M: Model<Action = Action>>(explorer: &Explorer<M>) -> Vec<Verdict>
where
    M::State: Replicas,
{
    [("weak_isr", WEAK), ("strong_isr", STRONG)]
        .map(|(name, bit)| verdict(explorer, name, bit, words::action, words::state))
        .into()
}

fn verdict<M: Model>(
    explorer: &Explorer<M>,
    promise: &'static str,
    bit: u32,
    action: impl Fn(M::Action, &M::State) -> String,
    state: impl Fn(&M::State) -> String,
) -> Verdict {
    let Some(finding) = explorer.finding(bit) else {
        return Verdict { promise, length: None, steps: Vec::new() };
    };
    let step = |(done, after): (Option<M::Action>, M::State)| {
        (done.map_or_else(|| "the start".to_string(), |done| action(done, &after)), state(&after))
    };
    let steps = explorer.path(finding.index).into_iter().map(step).collect();
    Verdict { promise, length: Some(finding.length), steps }
}
