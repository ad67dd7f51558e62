//! What has happened to the clients' requests, apart from waiting.

use super::{Account, Wait, notes_back_from};
use crate::sim::Step;
use crate::world::action::Action;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::Record;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::ErrorCode;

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

    /// Whether a broker has refused a write to this partition with this error.
    #[deprecated(note = "look for Note::ProduceRefused in notes_after")]
    pub fn has_refused_write(&self, own: TopicPartition, wanted: ErrorCode) -> bool {
        self.notes().any(|log| match log.note {
            Note::ProduceRefused { partition, error, .. } => (partition, error) == (own, wanted),
            _ => false,
        })
    }

    /// Whether a write was refused during this wait, because too few replicas were in sync.
    #[deprecated(note = "look for Note::ProduceRefused in Wait::notes")]
    pub fn has_lacked_replicas(&self, wait: &Wait) -> bool {
        wait.notes(self.history).iter().any(|log| match log.note {
            Note::ProduceRefused { partition, error: ErrorCode::NotEnoughReplicas, .. } => {
                partition == wait.partition
            }
            _ => false,
        })
    }

    /// The first producer that has crashed or frozen, and the time until it ran again.
    #[deprecated(note = "use the writes of Account::timeline, which report State::ClientDown")]
    pub fn producer_downtime(&self) -> Option<(NodeId, Span)> {
        let mut notes = self.notes();
        let (producer, stopped) = notes.find_map(|log| match log.note {
            Note::Crashed { node, .. } | Note::Paused { node } if node.kind() == NodeKind::Producer => {
                Some((node, log.time))
            }
            _ => None,
        })?;
        let back = notes.find(
            |log| matches!(log.note, Note::Started { node } | Note::Resumed { node } if node == producer),
        )?;
        Some((producer, back.time.since(stopped)))
    }

    /// The client that a quota has held up for longest at a time, and that delay.
    pub fn throttling(&self) -> Option<(NodeId, Span)> {
        let delays = self.notes().filter_map(|log| match log.note {
            Note::ClientThrottled { client, time, .. } => Some((client, time)),
            _ => None,
        });
        delays.max_by_key(|(_, time)| *time)
    }

    /// Whether the batch that begins with this record has been sent more than once, even before the start.
    #[deprecated(note = "use Ledger::fate, which has RecordFate::was_resent")]
    pub fn is_retried(&self, record: &Record) -> bool {
        notes_back_from(self.history, self.history.event()).any(|log| {
            log.node == Some(record.producer)
                && matches!(log.note, Note::BatchSent { first, attempt: 2.., .. } if first == record.value)
        })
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
