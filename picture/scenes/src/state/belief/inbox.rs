//! When a node last received a message from each of its peers.

use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::time::Time;
use kraftscope_core::wire::Api;
use kraftscope_core::world::step::Delivered;

/// How far back messages are looked for. A peer that has been silent for longer has no age.
const MAX_EVENTS: u64 = 50_000;

/// The arrival time of each peer's latest message.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Inbox(Vec<(NodeId, Time)>);

impl Inbox {
    /// The messages that `node` received up to `event`, as far as the history has recorded them.
    pub(super) fn recorded(history: &History, event: StepId, node: NodeId) -> Inbox {
        let last = event.min(history.end());
        let first = StepId(last.0.saturating_sub(MAX_EVENTS) + 1);
        let mut inbox = Inbox::default();
        for (event, step) in history.steps(first..last.next()).rev() {
            if step.node == Some(node) {
                inbox.receive(step.delivered, step.time, || history.notes_of(event));
            }
        }
        inbox
    }

    /// Counts a delivery, unless the notes of its event report that it failed.
    pub(super) fn receive<'n, Notes: Iterator<Item = &'n Note>>(
        &mut self,
        delivery: Option<Delivered>,
        time: Time,
        notes: impl FnOnce() -> Notes,
    ) {
        let Some(message) = delivery else { return };
        if self.latest(|peer| peer == message.from) >= Some(time)
            || message.is(Api::Disconnect)
            || notes().any(|note| matches!(note, Note::MessageDropped { .. } | Note::MessageBlocked { .. }))
        {
            return;
        }
        self.0.retain(|(peer, _)| *peer != message.from);
        self.0.push((message.from, time));
    }

    /// Drops what an earlier incarnation received.
    pub(super) fn forget_before(&mut self, start: Time) {
        self.0.retain(|(_, time)| *time >= start);
    }

    /// The latest arrival from any of these peers.
    pub(crate) fn latest(&self, is_wanted: impl Fn(NodeId) -> bool) -> Option<Time> {
        self.0.iter().filter(|(peer, _)| is_wanted(*peer)).map(|(_, time)| *time).max()
    }
}
