//! What has happened to the clients' requests, apart from waiting.

use super::Account;
use crate::sim::Step;
use crate::world::action::Action;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Time};

/// The admin requests that have neither reached a node nor timed out, and when they were made.
#[derive(Debug, Default)]
pub(super) struct Undelivered(Vec<(Command, Time)>);

impl Undelivered {
    pub(super) fn observe(&mut self, step: &Step) {
        let is_timeout = |note: &Note| matches!(note, Note::AdminTimedOut { .. });
        match step.action {
            Some(Action::Ask(command)) if !step.notes.iter().any(is_timeout) => {
                self.0.push((command, step.time))
            }
            Some(Action::Ask(command) | Action::Call(_, command)) => {
                if let Some(index) = self.0.iter().position(|(asked, _)| *asked == command) {
                    self.0.remove(index);
                }
            }
            _ => {}
        }
    }
}

impl Account<'_> {
    /// The number of admin requests that have reached no node, and no longer wait for one.
    pub fn lost_requests(&self) -> usize {
        let sim = self.history.sim();
        let overdue = self.course().requests.0.iter().filter(|(_, time)| *time < sim.now());
        overdue.count().saturating_sub(sim.open_requests())
    }

    /// The client that a quota has held up for longest at a time, and that delay.
    pub fn throttling(&self) -> Option<(NodeId, Span)> {
        let delays = self.notes().filter_map(|log| match log.note {
            Note::ClientThrottled { client, time, .. } => Some((client, time)),
            _ => None,
        });
        delays.max_by_key(|(_, time)| *time)
    }

    /// Whether the leader has recognised a batch after a lost response or a duplicated request.
    pub fn has_recognised_repeat(&self, own: TopicPartition) -> bool {
        let mut later = self.notes().skip_while(|log| match log.note {
            Note::MessageDropped { to: node, .. } | Note::MessageDuplicated { from: node, .. } => {
                node.kind() != NodeKind::Producer
            }
            _ => true,
        });
        later.any(|log| matches!(log.note, Note::DuplicateBatch { partition, .. } if partition == own))
    }
}
