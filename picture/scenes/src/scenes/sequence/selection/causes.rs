//! Follows a chosen event back through the messages that caused it.

use super::Selection;
use crate::sequence::traffic::{self, Traffic};
use kraftscope_core::id::NodeKind;
use kraftscope_core::node::Timer;
use kraftscope_core::note::Note;
use kraftscope_core::world::action::Action;

/// The most messages that are followed back from a key event. Fetches cause each other without end.
const MAX_HOPS: usize = 6;

impl Selection<'_> {
    /// The kind of an event's message. ZooKeeper's responses are of the same kind as their requests.
    fn traffic(&self, index: usize) -> Option<Traffic> {
        let transfer = self.recording.events[index].transfer.as_ref()?;
        let own = traffic::classify(&self.recording.scope, transfer)?;
        let is_reply = own == Traffic::Internal && transfer.route()[1].kind() != NodeKind::ZooKeeper;
        let request = if is_reply { self.recording.request_of(index) } else { None };
        request.map_or(Some(own), |request| self.traffic(request))
    }

    /// Shows an event and the messages that led to it.
    pub(super) fn trace(&mut self, key: usize) {
        let recording = self.recording;
        self.choices[key].is_shown = true;
        // A value that changes must have a visible cause, even if that is only a read.
        let mut needs_message = !self.choices[key].is_marked && self.choices[key].marks.is_empty();
        let mut hops = 0;
        let mut next = Some(key);
        while let Some(index) = next.filter(|&index| index >= recording.first && hops < MAX_HOPS) {
            if std::mem::replace(&mut self.choices[index].is_traced, true) {
                return;
            }
            let event = &recording.events[index];
            next = event.cause;
            if event.transfer.is_none() {
                if !is_postponed_work(&event.action) {
                    next = None;
                }
                continue;
            }
            let Some(traffic) = self.traffic(index) else { return };
            if traffic != Traffic::Internal || needs_message {
                self.choices[index].is_shown = true;
                needs_message = false;
                hops += 1;
            }
            next = self.predecessor(index, traffic);
        }
    }

    /// The event at which the search for causes continues. Also shows the request that a response needs.
    fn predecessor(&mut self, index: usize, traffic: Traffic) -> Option<usize> {
        let recording = self.recording;
        let event = &recording.events[index];
        let has_note = |is_wanted: fn(&Note) -> bool| event.notes.iter().any(is_wanted);
        let needs_request = match traffic {
            Traffic::MetadataLog | Traffic::Internal => false,
            Traffic::Replication => {
                recording.episode.is_write()
                    && has_note(|note| matches!(note, Note::RecordsReplicated { .. }))
            }
            _ => true,
        };
        let request = if needs_request { recording.request_of(index) } else { None };
        if let Some(request) = request {
            self.choices[request].is_shown = true;
        }
        match traffic {
            Traffic::Write | Traffic::Heartbeat | Traffic::Lookup => None,
            Traffic::Control => request.or(event.cause),
            // A broker hears of a commit in response to the Fetch that followed the record, unless the record was
            // committed before it was fetched.
            Traffic::MetadataLog
                if recording.scope.is_controlled()
                    && event.node.is_some_and(|node| node.kind() == NodeKind::Broker)
                    && event.has_effect() =>
            {
                let has_record = event.message().is_some_and(|it| traffic::has_change(&recording.scope, it));
                if has_record { None } else { recording.request_of(index) }
            }
            // The election itself belongs to the sequence of the quorum.
            _ if recording.scope.is_controlled()
                && has_note(|note| matches!(note, Note::ControllerActivated { .. })) =>
            {
                None
            }
            _ => event.cause,
        }
    }
}

/// Whether a timer continues the work of the event that armed it, as opposed to ending a wait in which nothing happened.
const fn is_postponed_work(action: &Action) -> bool {
    matches!(
        action,
        Action::Fire(
            _,
            Timer::AppendLinger | Timer::ControllerThread | Timer::MetadataWork | Timer::ZooKeeperWork
        )
    )
}
