//! A history as a teacher would tell it, without the delays and losses of messages that bring it about.

use crate::drawing::{Drawing, Epoch};
use kraftscope_core::id::StepId;
use serde::{Deserialize, Serialize};

/// One step of a history. Epochs in which nothing of consequence happens have no steps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// The epoch of the latest leader.
    pub epoch: Epoch,
    /// What happened.
    pub change: Change,
    /// The simulator's state afterwards.
    pub state: Drawing,
    /// The event of the scenario at which it has that state, for `History::seek`.
    pub event: StepId,
}

/// What happens in a step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "each variant describes its fields")]
pub enum Change {
    /// Partition: the controller makes `leader` the leader.
    Appointed { leader: usize },
    /// Partition: a reassignment starts a new epoch under the same `leader`.
    Reappointed { leader: usize },
    /// Raft: `leader` wins with these `votes`, including its own, and appends a no-op.
    Elected { leader: usize, votes: Vec<usize> },
    /// `leader` appends the offsets from `start` to just before `end`.
    Wrote { leader: usize, start: usize, end: usize },
    /// The `rows` copy the leader's log to just before `end`. The `truncated` ones first discard records of their own.
    Copied { rows: Vec<usize>, end: usize, truncated: Vec<usize> },
    /// The leader commits the records below `high_watermark`.
    Committed { high_watermark: usize },
    /// Partition: the `rows` leave the ISR.
    LeftIsr { rows: Vec<usize> },
    /// Partition: an administrator raises `min.insync.replicas` to `value`.
    MinIsrRaised { value: usize },
    /// Raft: the leader in `row` is cut off, so it does not learn of later epochs.
    CutOff { row: usize },
    /// Raft: the leader in `row` crashes, and restarts as a follower.
    Restarted { row: usize },
    /// The `rows` crash and stay down.
    WentDown { rows: Vec<usize> },
    /// Partition: `row` loses power, and with it the records from `end` on.
    LostPower { row: usize, end: usize },
}
