//! Decides which facts are folded into the background of a beat, and which stand out even in a steady workload.

use super::{Search, Stretch};
use crate::account;
use crate::beats::finder::USUAL_IDLE_SPAN;
use crate::beats::grouping::MERGE_WINDOW;
use crate::beats::repeats::Repeats;
use crate::beats::{Countdown, Fact, Kind, Part, Position, Subject, background};
use crate::history::{History, NoteLog};
use crate::view::{ClusterView, Health};
use crate::world::action::Action;
use crate::world::step::Delivered;
use alloc::vec::Vec;
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Time};

/// A copy that was on its way has arrived within this time.
const LOSS_SPAN: Span = Span::millis(200);

impl Search {
    pub(super) fn find_repeats(&mut self, history: &History) {
        let action = history.interventions().iter().rfind(|done| done.event <= self.beat.from.event);
        let since = action.map(|done| done.event).unwrap_or_default();
        let notes = self.earlier_notes(history).take_while(|log| log.event > since);
        self.repeats = Repeats::of(self.replay.sim(), self.classifier.subject, notes);
        self.running.retain(|timer| !self.repeats.has_timer(timer));
    }

    /// Removes the facts of the latest event that repeat an earlier beat, or would take the place of a key record's.
    pub(super) fn drop_distractions(&self, history: &History, parts: &mut Vec<Part>) {
        if self.finder.omits_repeats {
            // The producer's retry follows at once, and says the same.
            let is_timeout = |part: &Part| matches!(part.note(), Some(Note::ProduceTimedOut { .. }));
            parts.retain(|part| !self.repeats.has(part) && !is_timeout(part));
        }
        if self.finder.omits_routine {
            parts.retain(|part| !self.is_echo(part));
        }
        if self.finder.omits_attempts {
            parts.retain(|part| !is_attempt_or_reply(part));
            if self.is_from_failed_process() {
                parts.retain(|part| !part.kind.is_some_and(Kind::is_traffic));
            }
        }
        if self.workload_is_routine && self.finder.key_records.is_some() {
            let has_key = self.beat.kind.is_traffic() || parts.iter().any(|part| self.is_key(history, part));
            let distracts = |kind: Kind| kind == Kind::Duplicate || (has_key && kind.is_traffic());
            parts.retain(|part| !part.kind.is_some_and(distracts) || self.is_key(history, part));
        }
    }

    /// Whether a fact only repeats or announces what another beat shows.
    fn is_echo(&self, part: &Part) -> bool {
        match part.note() {
            // The controller's refusal has a beat.
            Some(Note::IsrChangeRejected { .. }) => self.classifier.subject == Subject::Cluster,
            // The change of the ISR follows at once.
            Some(Note::IsrExpandProposed { .. }) => self.classifier.subject == Subject::Cluster,
            // The failed pre-vote has had its beat.
            Some(Note::BecameQuorumFollower { .. }) => self.replay.step().notes.iter().any(|note| {
                matches!(note, Note::ElectionLost { pre_vote: true, .. } | Note::ElectionTimedOut { .. })
            }),
            _ => false,
        }
    }

    /// The end of a short beat in which the loss from the latest crash can be told, before the wait for a failover.
    pub(super) fn find_loss(&self, history: &History) -> Option<Time> {
        let from = self.beat.from;
        let is_destructive =
            |note: &Note| matches!(note, Note::Crashed { lost: 1.., .. } | Note::DiskReplaced { .. });
        let is_fresh = self.finder.omits_routine
            && from.event <= history.end()
            && history.time_of(from.event) == Some(from.time)
            && history.notes_of(from.event).any(is_destructive);
        (is_fresh && account::lost_count(self.replay.sim()) > 0).then_some(from.time + LOSS_SPAN)
    }

    /// Whether the time until the next fact is too short and too uneventful for a beat of its own.
    pub(super) fn is_short_pause(&self, until: Position, countdown: Option<Countdown>) -> bool {
        self.finder.omits_routine
            && countdown.is_none()
            && self.states.obstacle().is_none()
            && until.time.since(self.beat.from.time) < USUAL_IDLE_SPAN
    }

    /// Whether the latest event, whose facts are of this kind, belongs to the background.
    pub(super) fn is_routine(&self, history: &History, kind: Kind, parts: &[Part]) -> bool {
        let is_late = self.finder.has_late_messages
            && matches!(kind, Kind::Append | Kind::Replicate | Kind::Acknowledge | Kind::Read)
            && self.is_from_failed_process();
        // A retry can be the duplicate that the user has set out to see.
        let is_retry = self.finder.has_late_messages && kind == Kind::Append && self.resent.is_some();
        self.workload_is_routine
            && kind.is_traffic()
            && !is_late
            && !is_retry
            && !self.is_append_on_waking(history, parts)
            && !parts.iter().any(|part| self.is_key(history, part))
    }

    /// Whether the latest event delivers a message whose sender is no longer running.
    fn is_from_failed_process(&self) -> bool {
        let has_failed = |message: Delivered| self.replay.sim().world().health(message.from) != Health::Up;
        self.replay.step().delivered.is_some_and(has_failed)
    }

    /// Whether a fact of the latest event is about a key record, or repeats a read.
    fn is_key(&self, history: &History, part: &Part) -> bool {
        let Some(records) = self.finder.key_records else { return false };
        part.kind.is_some()
            && (records.are_in(part, self.replay.sim()) || self.earlier_read(history, part).is_some())
    }

    pub(super) fn earlier_read(&self, history: &History, part: &Part) -> Option<background::Background> {
        self.finder.key_records?;
        background::of_reread(part, &self.classifier.view, self.earlier_notes(history))
    }

    /// A retry that was sent just before the beat, at the end of a wait, and has not been appended.
    pub(super) fn retry_in_flight(&self, history: &History) -> Option<Part> {
        let is_write =
            |log: &NoteLog| matches!(log.note, Note::BatchSent { .. } | Note::RecordsAppended { .. });
        let log = self.recent_notes(history).into_iter().find(is_write)?;
        let at = Position { event: log.event, time: log.time };
        let part = Part { kind: None, at, node: log.node, fact: Fact::Note(log.note), via: None };
        (part.is_resend() && log.time + MERGE_WINDOW >= self.beat.from.time).then_some(part)
    }

    /// Whether a replaced leader appends a write as it wakes up.
    fn is_append_on_waking(&self, history: &History, parts: &[Part]) -> bool {
        let has_just_resumed = |part: &Part| {
            let notes = history.notes(0..history.first_note(part.at.event.min(history.end().next())));
            let mut recent = notes.rev().take_while(|log| log.time + MERGE_WINDOW >= part.at.time);
            let is_resumption =
                |log: &NoteLog| matches!(log.note, Note::Resumed { node } if Some(node) == part.node);
            // The other requests that have waited for it say the same as the first.
            let is_shown = |log: &NoteLog| {
                self.finder.omits_routine
                    && log.event <= self.beat.from.event
                    && log.node == part.node
                    && matches!(log.note, Note::RecordsAppended { .. })
            };
            recent.find(|log| is_resumption(log) || is_shown(log)).is_some_and(is_resumption)
        };
        let is_stale = |part: &Part| background::stale_append(part, &self.classifier.view).is_some();
        parts.iter().any(|part| is_stale(part) && has_just_resumed(part))
    }
}

/// Whether a fact only prepares or confirms a change.
fn is_attempt_or_reply(part: &Part) -> bool {
    use Kind::{Acknowledge, Duplicate, Elected, Follow, PreVote, Propose, Retry, Send, Unfence};
    matches!(
        part.kind,
        Some(Send | Retry | PreVote | Propose | Acknowledge | Duplicate | Follow | Elected | Unfence)
    ) || matches!(part.fact, Fact::Action(Action::Call(_, Command::SetRate { .. })))
        || matches!(
            part.note(),
            Some(Note::VoteGranted { pre_vote: true, .. } | Note::VoteRefused { pre_vote: true, .. })
        )
}

/// Whether a steady workload is running whose records would clutter the beats.
pub(super) fn folds(view: &ClusterView, running: &[Countdown], stretch: Stretch) -> bool {
    let has_workload = view.producers.iter().any(|producer| {
        producer.health == Health::Up && (producer.interval > Span::ZERO || producer.outside.is_some())
    });
    let is_joining = view.brokers.iter().any(|broker| broker.health == Health::Up && broker.fenced);
    let is_rebalancing = view.groups.iter().any(|group| !["Stable", "Empty"].contains(&group.state));
    has_workload
        && (!stretch.workload || is_joining || is_rebalancing || running.iter().any(Countdown::is_trouble))
}
