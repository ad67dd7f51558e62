//! A KRaft controller's single event thread. Events are handled one at a time, and an event that changes many
//! partitions takes longer.
//!
//! The processing time elapses first, and the records are written afterwards. They are based on the state at that
//! point, which only commits can have changed in the meantime. The quorum runs on its own thread and is not delayed.
//! Source: `QuorumController`, whose `KafkaEventQueue` handles one event at a time, creating, replaying and encoding a
//! record for each partition (`ReplicationControlManager.generateLeaderAndIsrUpdates`).
//!
//! Left out: the time that standby controllers need to replay committed records.

use crate::node::Input;
use alloc::collections::VecDeque;
use serde::Serialize;

/// The controller's event queue.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct ControllerThread {
    /// The queued events. The first is being processed.
    queue: VecDeque<Input>,
}

impl ControllerThread {
    /// Whether an event is being processed.
    pub(super) fn is_busy(&self) -> bool {
        !self.queue.is_empty()
    }

    /// Queues an event.
    pub(super) fn push(&mut self, input: Input) {
        self.queue.push_back(input);
    }

    /// Removes and returns the event that was being processed.
    pub(super) fn take(&mut self) -> Option<Input> {
        self.queue.pop_front()
    }

    /// The next event to process.
    pub(super) fn next(&self) -> Option<&Input> {
        self.queue.front()
    }
}
