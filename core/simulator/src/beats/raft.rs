//! The facts of one partition's Raft group that its notes do not give.
//!
//! All groups of two brokers share a link, so only a message's contents tell whose heartbeat it is. A leader checks
//! every Fetch of a consumer, twice a second even if there is nothing to read. That check is a beat only just before
//! and just after the consumer receives records.

use super::{Cargo, Countdown, Fact, Kind, Part, Position, Pulse, Subject, Timeout};
use crate::account;
use crate::history::{History, Replay};
use crate::sim::Sim;
use crate::view::{BrokerPhase, ClusterView, Health};
use crate::world::queue::{InFlight, Parcel};
use kraftscope_protocol::id::{NodeId, StepId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::raft::RaftGroup;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{Fetched, Message};

/// A consumer sends its next Fetch within this time after it has received records.
const NEXT_FETCH: Span = Span::millis(25);

/// Follows a Raft group through the events of a search.
#[derive(Debug)]
pub(super) struct RaftObserver {
    subject: Subject,
    partition: TopicPartition,
    /// The last event before the search.
    start: StepId,
    /// Whether the latest event's message belongs to another group.
    is_foreign: bool,
    /// Whether its receiver has handled it.
    is_received: bool,
}

impl RaftObserver {
    /// `None` unless the subject is a Raft group.
    pub(super) fn of(subject: Subject, sim: &Sim) -> Option<RaftObserver> {
        if !subject.is_raft_group(sim.world().genesis.mode) {
            return None;
        }
        let partition = subject.partition()?;
        Some(RaftObserver { subject, partition, start: sim.event(), is_foreign: false, is_received: false })
    }

    /// Applies the next event, and returns whether there is one.
    pub(super) fn advance(&mut self, replay: &mut Replay, history: &History) -> bool {
        let Some(report) = replay.advance_with_message(history) else { return false };
        let message = report.message.as_ref().and_then(|(_, flight)| contents(flight));
        self.is_foreign =
            matches!(message, Some(Message::PartitionRaft(raft)) if raft.partition != self.partition);
        self.is_received = report.is_received;
        true
    }

    /// Whether the latest event's pulse is shown. A heartbeat must have restarted its receiver's timer.
    pub(super) fn shows(&self, pulse: &Pulse, sim: &Sim) -> bool {
        let is_accepted =
            self.is_received && self.member(sim, pulse.to).and_then(RaftGroup::leader) == Some(pulse.from);
        !self.is_foreign && (pulse.cargo != Cargo::Heartbeat || is_accepted)
    }

    /// The leader's check of a read in the latest event, if it is worth a beat.
    pub(super) fn read_check(&self, replay: &Replay, history: &History) -> Option<Part> {
        if self.subject != Subject::Partition(self.partition) {
            return None;
        }
        let step = replay.step();
        let note = step.notes.iter().find(|note| self.is_notable(**note, replay, history) == Some(true))?;
        Some(Part {
            kind: Some(Kind::ReadCheck),
            at: Position { event: step.event, time: step.time },
            node: step.node,
            fact: Fact::Note(*note),
            via: step.delivered,
        })
    }

    /// `None` unless the note reports the check of a read.
    fn is_notable(&self, note: Note, replay: &Replay, history: &History) -> Option<bool> {
        let step = replay.step();
        let sim = replay.sim();
        let (partition, reader, waited) = match note {
            Note::ReadConfirmed { partition, reader, waited } => (partition, reader, waited),
            Note::ReadUnderLease { partition, reader, .. } => (partition, reader, Span::ZERO),
            Note::FollowersAsked { partition, .. } => (partition, step.delivered?.from, Span::ZERO),
            _ => return None,
        };
        let leader = step.node?;
        let followers = self.member(sim, leader)?.members().without(leader);
        if partition != self.partition || followers.is_empty() {
            return Some(false);
        }
        let finds_records = match note {
            Note::FollowersAsked { offset, .. } => followers.iter().any(|follower| {
                account::are_connected(sim, leader, follower)
                    && account::log_of(sim, follower, partition).is_some_and(|log| log.end() > offset)
            }),
            _ => replay.sent().any(|(_, flight)| flight.to == reader && self.has_records(flight)),
        };
        let age = waited.0 + NEXT_FETCH.0 + sim.net().latency.range().end().0;
        Some(finds_records || self.has_read_since(history, reader, Time(step.time.0.saturating_sub(age))))
    }

    fn has_records(&self, flight: &InFlight) -> bool {
        let Some(Message::FetchResponse(response)) = contents(flight) else { return false };
        response.partitions.iter().any(|answer| {
            let Fetched::Records(records) = &answer.data else { return false };
            answer.partition == self.partition && records.iter().any(|it| !it.body.is_no_op())
        })
    }

    fn has_read_since(&self, history: &History, reader: NodeId, since: Time) -> bool {
        let end = history.first_note(self.start.min(history.end()).next());
        history.notes(0..end).rev().take_while(|log| log.time >= since).any(|log| {
            log.node == Some(reader)
                && matches!(log.note, Note::RecordsConsumed { partition, .. } if partition == self.partition)
        })
    }

    fn member<'s>(&self, sim: &'s Sim, broker: NodeId) -> Option<&'s RaftGroup> {
        sim.world().process(broker)?.broker()?.replicas.rafts()?.group(self.partition)
    }
}

/// The session that a broker had before a quick restart. The broker cannot register or join its groups until that has
/// expired. No other session matters to a Raft group.
pub(super) fn former_session(view: &ClusterView, id: NodeId) -> Option<Countdown> {
    let broker = view.brokers.iter().find(|broker| broker.id == id)?;
    let is_waiting = broker.health == Health::Up && broker.phase == BrokerPhase::Starting && !broker.fenced;
    if !is_waiting {
        return None;
    }
    let session = broker.session?;
    let limit = session.expires.since(session.last_contact);
    Some(Countdown { timeout: Timeout::BrokerSession, node: id, since: session.last_contact, limit })
}

fn contents(flight: &InFlight) -> Option<&Message> {
    let Parcel::Message(_, message) = &flight.parcel else { return None };
    Some(message)
}
