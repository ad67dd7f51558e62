//! Decisions: one application of a rule by one node, with its inputs, checks and result.
//!
//! The code that decides also reports, so an explanation cannot disagree with the run. Reporting is off except inside
//! [`collect`], and never affects what a node does. `docs/decisions.md` lists the rules.
//!
//! `report!` begins and finishes a decision, and `check!` wraps a condition, records it with its operands and returns
//! it. The collector is thread-local, because many rules are pure functions without an `Out`. No node reads it, and it
//! is empty between events. `cli/tests/all/decisions` compares decisions with the notes, the labs' solutions and the
//! digests of random runs.
//!
//! Decisions are not stored. `History::decisions` repeats events with reporting on, and `Sim::review` calls the same
//! rules without acting on the result.
//!
//! # Seams
//!
//! The handler of a central rule calls a pure function, passes its verdict through a function of the protocol's `seam`
//! module, and applies the result. Normally the seam does nothing. Otherwise it begins a report, repeats the rule to
//! record its checks, adds their operands, lets a student's rule or an override replace the verdict, and finishes the
//! report. No other report may be open when such a handler runs, because it would receive the rule's checks.
//!
//! An override is an action that replaces one answer. The simulator passes it to the node, like a student's rule,
//! until the node makes that decision (`process/overrides.rs`). Its public type is `Override`.

/// Defines an enum whose variants each have a stable name and a row of data.
macro_rules! table {
    ($(#[$doc:meta])* $table:ident: $row:ty; $($(#[$about:meta])* $variant:ident $name:literal $data:expr,)+) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $table {
            $($(#[$about])* $variant,)+
        }

        impl $table {
            /// Every variant.
            pub const ALL: &[$table] = &[$($table::$variant),+];

            /// The name in commands, JSON and text keys.
            pub const fn name(self) -> &'static str {
                match self {
                    $($table::$variant => $name,)+
                }
            }

            /// Looks up a variant by name.
            pub fn parse(name: &str) -> Option<$table> {
                $table::ALL.iter().copied().find(|known| known.name() == name)
            }

            fn row(self) -> $row {
                match self {
                    $($table::$variant => $data,)+
                }
            }
        }
    };
}

mod collector;
mod conclusion;
pub(crate) mod inputs;
mod operand;
mod overrides;
mod question;
mod reporter;
mod rules;
mod shared;

pub use collector::collect;
pub(crate) use collector::is_reporting;
pub use conclusion::Conclusion;
pub use operand::{Operand, Origin, Value};
pub(crate) use overrides::{imposed, is_seam_active};
pub use question::Question;
pub(crate) use reporter::{Reporter, check, report};
pub use rules::{Procedure, RuleKind};

use crate::id::{NodeId, Offset, StepId, TopicPartition};
use crate::rule::{self, Field, Point};
use crate::time::Time;
use crate::wire::ErrorCode;
use alloc::vec::Vec;
use core::ops::Range;

/// One application of a rule by one node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Decision {
    /// The rule.
    pub rule: RuleKind,
    /// The implementation of the rule that ran, which names its source in Kafka.
    pub procedure: Procedure,
    /// The deciding node. The driver sets this, the time and the event.
    pub node: NodeId,
    /// The simulator's time, regardless of the node's own clock.
    pub time: Time,
    /// The event in which the node decided; for a review, the last event.
    pub event: StepId,
    /// `None` for the metadata quorum, the ensemble, or a broker as a whole.
    pub partition: Option<TopicPartition>,
    /// The candidate, follower, broker, producer or leader that the decision is about.
    pub subject: Option<NodeId>,
    /// The records that are written, removed, committed or waiting to be committed. Never empty.
    pub offsets: Option<Range<Offset>>,
    /// The inputs of the rule's lab; see [`Decision::named_inputs`]. Without a lab, the operands are the only inputs.
    pub inputs: Vec<rule::Value>,
    /// The checks in the order in which they ran. At least one has decided.
    pub checks: Vec<Check>,
    /// How an offset was computed from the checks.
    pub formula: Option<Formula>,
    /// What the node concluded.
    pub conclusion: Conclusion,
    /// The answer to the rule's question: a boolean or an offset.
    pub result: Value,
    /// The error with which the node answered.
    pub error: Option<ErrorCode>,
    /// Whether the node acted, as opposed to waiting or refusing. Always false in a review.
    pub changed: bool,
    /// Whether a student's rule replaced Kafka's.
    pub by_student: bool,
    /// The override whose answer replaced the one that the checks lead to.
    pub rule_override: Option<rule::Override>,
    /// Whether this is only what the node would decide if it applied the rule now.
    pub is_review: bool,
}

/// One condition of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    /// What is asked.
    pub question: Question,
    /// The replica or voter, if the question is asked about several.
    pub node: Option<NodeId>,
    /// The answer.
    pub status: Status,
    /// Whether this check settled the result.
    pub decided: bool,
    /// The values that it read. If it compares two, they come first.
    pub operands: Vec<Operand>,
}

/// The answer to a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// Yes.
    Passed,
    /// No.
    Failed,
    /// An earlier check decided, or a voter has not answered.
    NotReached,
}

/// An offset that is chosen from several.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Formula {
    /// Whether the value is the highest offset that a majority has reached. Otherwise it is the minimum.
    pub by_majority: bool,
    /// The offsets, in the order of their checks.
    pub terms: Vec<Value>,
    /// The chosen offset.
    pub value: Value,
}

impl Decision {
    /// The lab's inputs with their names and types.
    pub fn named_inputs(&self) -> impl Iterator<Item = (&'static Field, &rule::Value)> {
        self.rule.point().into_iter().flat_map(Point::inputs).zip(&self.inputs)
    }
}

impl Status {
    /// The name in JSON and text keys.
    pub const fn name(self) -> &'static str {
        match self {
            Status::Passed => "passed",
            Status::Failed => "failed",
            Status::NotReached => "not-reached",
        }
    }
}
