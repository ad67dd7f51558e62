//! The fault plan generated from a seed: which faults occur, how often, and for how long.

use crate::fault::Fault;
use crate::preset::SafetyRequirement;
use kraftscope_core::time::Span;

/// The faults to inject into a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultPlan {
    /// The seed for all of the driver's choices.
    pub seed: u64,
    /// Whether the run must stay safe.
    pub demand: SafetyRequirement,
    /// Whether every step is checked against the abstract model of KIP-320.
    pub refines: bool,
    /// The faults that this seed may use, with their weights.
    pub faults: Vec<(Fault, u32)>,
    /// The number of events before healing.
    pub events: u64,
    /// Whether to inject faults from the very start, before topics exist.
    pub from_start: bool,
    /// The minimum and maximum time between faults in a stormy period.
    pub pace: (Span, Span),
    /// The minimum and maximum length of a period.
    pub period: (Span, Span),
    /// The percentage of periods that are quiet.
    pub quiet: u32,
    /// The percentage of critical moments that are followed by a fault.
    pub moments: u32,
    /// The number of messages per million that are lost, duplicated or delayed in a stormy period.
    pub messages: u32,
    /// The maximum number of processes that are down or paused at once.
    pub most_broken: u32,
}
