//! Invariant violations, and the reasons they may be excused.
//!
//! The anomalies that Kafka has too are not violations; `validation/search/CATALOGUE.md` lists them.

use crate::converge::UnmetGoal;
use crate::history::Broken;
use crate::refine::Mismatch;
use kraftscope_core::check::{INVARIANTS, VoidReason};
use kraftscope_core::id::{NodeId, Offset, StepId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::Time;
use serde::Serialize;

/// The reason a loss is allowed by the configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Excuse {
    /// The partition's guarantees were already void.
    Void(VoidReason),
    /// The record was not produced with acks=all.
    AcksOne,
}

/// An invariant violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Violation {
    /// The invariant's code, such as `S2` or `V8`.
    pub rule: &'static str,
    /// The invariant's statement.
    pub statement: &'static str,
    /// The event at which it was violated.
    pub event: StepId,
    /// The time of that event.
    pub time: Time,
    /// The affected partition.
    pub partition: Option<TopicPartition>,
    /// The affected node.
    pub node: Option<NodeId>,
    /// The affected offset.
    pub offset: Option<Offset>,
    /// The reason the configuration allows this loss. Only set when allowed losses are being counted.
    pub excuse: Option<Excuse>,
}

impl Violation {
    /// Creates a violation at this event and time, with no partition, node or offset.
    const fn of((rule, statement): (&'static str, &'static str), (event, time): (StepId, Time)) -> Violation {
        let partition = None;
        let node = None;
        let offset = None;
        let excuse = None;
        Violation { rule, statement, event, time, partition, node, offset, excuse }
    }

    /// The violations in this step.
    pub(crate) fn all_of_step(step: &Step) -> impl Iterator<Item = Violation> + '_ {
        step.notes.iter().filter_map(|note| match *note {
            Note::InvariantBroken { invariant, partition, node, offset } => {
                let row = INVARIANTS.get(usize::from(invariant))?;
                let broken = Violation::of((row.id, row.statement), (step.event, step.time));
                Some(Violation { partition, node, offset, ..broken })
            }
            _ => None,
        })
    }

    /// The violation for a healed cluster that did not converge.
    pub(crate) fn of_goal(sim: &Sim, &UnmetGoal { goal, partition, node }: &UnmetGoal) -> Violation {
        let broken = Violation::of((goal.id(), goal.statement()), (sim.event(), sim.now()));
        Violation { partition, node, ..broken }
    }

    /// The violation for a finished run whose client history fails a check.
    pub(crate) fn of_history(
        sim: &Sim,
        &Broken { promise, partition, client: node, offset }: &Broken,
    ) -> Violation {
        let broken = Violation::of((promise.id(), promise.statement()), (sim.event(), sim.now()));
        Violation { partition, node, offset, ..broken }
    }

    /// The violation for a step that the abstract model does not allow.
    pub(crate) fn of_mismatch(step: &Step, mismatch: &Mismatch, partition: TopicPartition) -> Violation {
        let promise = (
            "REFINE",
            "Every step of a replica is allowed by the KIP-320 model or leaves its state unchanged.",
        );
        let broken = Violation::of(promise, (mismatch.event, step.time));
        Violation { partition: Some(partition), node: Some(mismatch.node), ..broken }
    }

    /// The violation for a lost acknowledged record (S11).
    pub(crate) fn of_loss(
        step: &Step,
        partition: TopicPartition,
        offset: Offset,
        excuse: Option<Excuse>,
    ) -> Violation {
        let promise = ("S11", "An acknowledged record is never lost.");
        let broken = Violation::of(promise, (step.event, step.time));
        Violation { partition: Some(partition), offset: Some(offset), excuse, ..broken }
    }
}
