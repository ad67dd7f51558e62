//! Chooses the messages that change no value: failures, and a sample of the writes.

use super::Selection;
use crate::packet::Fate;
use crate::sequence::recording::Event;
use crate::sequence::scope::party;
use crate::sequence::traffic::{self, Traffic};
use crate::sequence::{Cause, Quantity, Transfer, Value, Variable};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::wire::{Api, ErrorCode};
use kraftscope_core::world::action::Action;

/// Messages with the same signature repeat each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Signature {
    route: [NodeId; 2],
    pub(super) api: &'static str,
    fate: Fate,
    /// Whether a running process refused it, which its label says.
    is_declined: bool,
    error: Option<ErrorCode>,
}

impl Selection<'_> {
    pub(super) fn consider_message(&mut self, index: usize) {
        let recording = self.recording;
        let event = &recording.events[index];
        let (Some(transfer), Some(message)) = (&event.transfer, event.message()) else { return };
        if transfer.fate == Fate::InFlight {
            return self.add_late_delivery(index, transfer);
        }
        let Some(traffic) = traffic::classify(&recording.scope, transfer) else { return };
        let error = traffic::error(&recording.scope, message);
        let signature = Signature {
            route: transfer.route().map(party),
            api: message.api(),
            fate: transfer.fate,
            is_declined: transfer.fate == Fate::Refused && event.is_up,
            error,
        };
        let is_refusal =
            error.is_some() && (traffic == Traffic::Write || message.api() == Api::BrokerRegistration.name());
        // One kind of message is enough to show that a link is cut, but not what that prevents.
        let [from, to] = signature.route;
        let mut blocked =
            self.failures.iter().map(|failure| failure.0).filter(|known| known.fate == Fate::Blocked);
        let example = blocked.find(|known| known.route == [from, to] || known.route == [to, from]);
        if transfer.fate == Fate::Blocked
            && traffic != Traffic::Write
            && message.api() != Api::AlterPartition.name()
            && example.is_some_and(|known| known != signature)
        {
            return;
        }
        if is_refusal || self.is_telling_failure(transfer, traffic) {
            return self.add_failure(index, signature);
        }
        match traffic {
            _ if transfer.fate != Fate::Delivered => {}
            Traffic::Essential => self.trace(index),
            Traffic::Write => {
                let is_awaited =
                    recording.request_of(index).is_some_and(|request| self.choices[request].is_shown);
                let is_appended = event.notes.iter().any(|note| matches!(note, Note::RecordsAppended { .. }));
                let is_new = !self.samples.contains(&signature) && (is_appended || !message.is_request());
                if is_awaited || is_new {
                    self.samples.push(signature);
                    self.trace(index);
                }
            }
            Traffic::Replication if self.is_catching_up(event) && !self.samples.contains(&signature) => {
                self.samples.push(signature);
                self.trace(index);
            }
            Traffic::Lookup if self.finds_coordinator(event) => self.trace(index),
            _ => {}
        }
    }

    /// Whether a replica copies records that were written before the episode.
    fn is_catching_up(&self, event: &Event) -> bool {
        let initial = &self.recording.initial;
        let is_backlog = |note: &Note| {
            let Note::RecordsReplicated { base, leader, .. } = *note else { return false };
            matches!(initial.get(Variable::of(leader, Quantity::LogEnd)), Value::Number(end) if base.0 < *end)
        };
        event.notes.iter().any(is_backlog)
    }

    /// Whether a member learns of a new coordinator.
    fn finds_coordinator(&self, event: &Event) -> bool {
        let old = self.recording.coordinator();
        let is_new = |note: &Note| match note {
            Note::CoordinatorFound { coordinator, .. } => old != Some(*coordinator),
            _ => false,
        };
        event.notes.iter().any(is_new)
    }

    /// Whether a message fails in a way that explains something. That servers cannot reach a dead one does not.
    fn is_telling_failure(&self, transfer: &Transfer, traffic: Traffic) -> bool {
        let recording = self.recording;
        let [from, to] = transfer.route();
        match (transfer.fate, traffic) {
            (Fate::Delivered, _) | (_, Traffic::Internal) => false,
            _ if recording.episode.cause == Cause::Startup => false,
            (_, Traffic::Write) => true,
            (_, Traffic::Lookup) => {
                *recording.initial.get(Variable::of(from, Quantity::Leader)) == Value::Node(Some(to))
            }
            (Fate::Refused, Traffic::Essential) => recording.episode.outcome.is_none(),
            (Fate::Refused, _) if transfer.packet.api() == Api::AlterPartition.name() => {
                recording.episode.outcome.is_none()
            }
            (Fate::Refused, _) => from.is_client(),
            (_, Traffic::MetadataLog) => recording.scope.subject == Subject::Quorum,
            (_, Traffic::Replication) => true,
            _ => !recording.episode.is_write(),
        }
    }

    fn add_failure(&mut self, index: usize, signature: Signature) {
        let first = self.failures.iter().find(|failure| failure.0 == signature).map(|failure| failure.1);
        let request = if signature.fate == Fate::Delivered { self.recording.request_of(index) } else { None };
        if let Some(first) = first
            && !self.choices[index].is_shown
        {
            self.choices[first].repeats.push(index);
            if let Some(first_request) = self.recording.request_of(first) {
                let repeat = request.filter(|&request| !self.choices[request].is_shown);
                self.choices[first_request].repeats.extend(repeat);
            }
        } else {
            self.failures.push((signature, index));
            for shown in request.into_iter().chain([index]) {
                self.choices[shown].is_shown = true;
            }
        }
    }

    /// Shows the arrival of a message that the user delayed or duplicated.
    fn add_late_delivery(&mut self, index: usize, transfer: &Transfer) {
        let is_same = |event: &Event| event.action == Action::Deliver(transfer.packet.id);
        if let Some(distance) = self.recording.events[index..].iter().position(is_same) {
            self.choices[index + distance].is_shown = true;
        }
    }
}
