//! Replays an episode, and keeps each event with its message, its notes and the values that it changed.

use super::pipeline::{self, RequestRef};
use super::scope::Scope;
use super::values::ValueTracker;
use super::{Episode, Quantity, Transfer, Value, Values, Variable, harms};
use crate::packet::{Fate, Packet};
use kraftscope_core::account::{self, Batch, BatchTracker, Harm, HarmKind, LedgerTracker};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::decision::{self, Conclusion, Decision, RuleKind};
use kraftscope_core::history::{EventReport, History, Replay};
use kraftscope_core::id::{NodeId, NodeList, Offset, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::wire::{GroupMessage, Message};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Net;
use kraftscope_core::world::queue::Parcel;
use std::collections::BTreeSet;

/// A write that has no response or no commit after this long is said to wait.
pub(super) const LONG_WAIT: Span = Span::millis(500);
/// The most events of one episode.
const MAX_EVENTS: usize = 60_000;
/// How far before a write the replay starts, to find the fetches that wait for it.
const LEAD_IN: Span = Span::millis(600);
const MAX_LEAD_IN_EVENTS: u64 = 2000;

#[derive(Debug)]
pub(super) struct Event {
    pub(super) at: Position,
    pub(super) node: Option<NodeId>,
    pub(super) action: Action,
    /// Whether the action is a fault, a repair or a command that concerns the subject.
    pub(super) is_action: bool,
    /// The index of the event that sent its message or armed its timer.
    pub(super) cause: Option<usize>,
    pub(super) transfer: Option<Transfer>,
    /// The notes that concern the subject, and commits of the metadata log.
    pub(super) notes: Vec<Note>,
    /// The decisions that a row may have to justify.
    pub(super) decisions: Vec<Decision>,
    /// The nodes whose old session or membership ends, which does not affect their current process.
    pub(super) leftovers: Vec<NodeId>,
    /// Whether the node is running afterwards.
    pub(super) is_up: bool,
    pub(super) changes: Vec<(Variable, Value)>,
    /// The end of the node's metadata log afterwards.
    pub(super) metadata_end: Option<Offset>,
    /// The number of acknowledged records of the subject that it lost.
    pub(super) lost: u64,
    /// The same, including the earlier losses.
    pub(super) total_lost: u64,
    /// For a response from ZooKeeper, the request of each reply.
    pub(super) answered: Vec<RequestRef>,
}

#[derive(Debug)]
pub(super) struct Recording {
    pub(super) episode: Episode,
    pub(super) scope: Scope,
    /// Consecutive events. Those before `first` precede the episode, and have no changes.
    pub(super) events: Vec<Event>,
    pub(super) first: usize,
    pub(super) initial: Values,
    pub(super) last: Values,
    pub(super) batches: Vec<Batch>,
    /// The network, the ELR and the active controller at the start.
    pub(super) net: Net,
    pub(super) elr: NodeList,
    pub(super) controller: Option<NodeId>,
    /// The cluster at the end.
    pub(super) sim: Sim,
}

impl Recording {
    pub(super) fn new(history: &History, episode: &Episode) -> Recording {
        let mut scope = Scope::new(history, episode.subject);
        let mut replay = Replay::before(history, lead_in(history, episode));
        let mut events = Vec::new();
        while replay.event().next() < episode.start.event
            && let Some(event) = Event::next(history, &mut replay, &scope, events.len())
        {
            events.push(event);
        }
        let first = events.len();
        let mut tracker = ValueTracker::default();
        tracker.update(&scope, replay.sim().world(), None);
        let initial = tracker.values.clone();
        let net = replay.sim().net().clone();
        let partition = scope.subject.partition();
        let elr = partition
            .and_then(|id| replay.sim().world().registration(id))
            .map_or(NodeList::EMPTY, |state| state.elr);
        let mut batches = partition.map(|id| BatchTracker::new(replay.sim(), id));
        let start = Position { event: replay.event(), time: replay.sim().now() };
        let mut ledger = episode.harms.has_loss().then(|| LedgerTracker::new(replay.sim()));
        let mut declined = BTreeSet::new();
        let mut fenced = fenced_brokers(replay.sim());
        let controller = replay.sim().world().active_controller();
        while replay.event() < episode.limit.event
            && events.len() < MAX_EVENTS
            && let Some(mut event) = Event::next(history, &mut replay, &scope, events.len())
            && event.at.time <= episode.limit.time
        {
            let only = match event.action {
                Action::Deliver(_) | Action::Fire(..) => event.node,
                _ => None,
            };
            event.changes = tracker.update(&scope, replay.sim().world(), only);
            // A real client's group is known only from its requests.
            let member = event.member_of(scope.subject).filter(|member| !scope.members.contains(member));
            scope.members.extend(member);
            if let Some(ledger) = &mut ledger {
                ledger.observe(replay.sim(), replay.step());
            }
            // A broker that ZooKeeper refuses keeps trying.
            event.notes.retain(|note| match *note {
                Note::ClientDeclined { client, .. } => declined.insert(client),
                _ => true,
            });
            event.find_leftovers(replay.sim(), &mut fenced);
            if let Some(batches) = &mut batches {
                batches.observe(replay.sim(), replay.step());
            }
            events.push(event);
        }
        pipeline::pair(&mut events);
        let sim = replay.into_sim();
        if let Some(ledger) = ledger {
            let harms = harms::of_subject(&ledger, &sim, start, scope.subject);
            mark_losses(&mut events, &harms, episode.harms.total_lost);
        }
        Recording {
            episode: *episode,
            scope,
            events,
            first,
            initial,
            last: tracker.values,
            batches: batches.map_or_else(Vec::new, |tracker| tracker.batches),
            net,
            elr,
            controller,
            sim,
        }
    }

    /// The events of the episode itself.
    pub(super) fn own_events(&self) -> &[Event] {
        &self.events[self.first..]
    }

    /// The index of a recorded event.
    pub(super) fn index_of(&self, event: StepId) -> usize {
        (event.0 - self.events[0].at.event.0) as usize
    }

    pub(super) fn notes(&self) -> impl Iterator<Item = &Note> {
        self.own_events().iter().flat_map(|event| &event.notes)
    }

    /// The group's coordinator at the start.
    pub(super) fn coordinator(&self) -> Option<NodeId> {
        match self.initial.get(Variable::official(Quantity::Coordinator)) {
            Value::Node(node) => *node,
            _ => None,
        }
    }

    pub(super) fn is_cut_short(&self) -> bool {
        self.events.len() >= MAX_EVENTS
    }

    /// The delivery of the request that the message of this event answers.
    pub(super) fn request_of(&self, index: usize) -> Option<usize> {
        let event = &self.events[index];
        let flight = &event.transfer.as_ref()?.packet.flight;
        let Parcel::Message(correlation, response) = &flight.parcel else { return None };
        if response.is_request() {
            return None;
        }
        if matches!(response, Message::ZooKeeper(_)) {
            return event.answered.last().map(|request| request.0);
        }
        let is_request = |other: &Transfer| {
            let Parcel::Message(number, request) = &other.packet.flight.parcel else { return false };
            other.route() == [flight.to, flight.from]
                && number == correlation
                && other.fate == Fate::Delivered
                && request.is_request()
                && request.api() == response.api()
        };
        self.events[..=event.cause?].iter().rposition(|other| other.transfer.as_ref().is_some_and(is_request))
    }
}

fn lead_in(history: &History, episode: &Episode) -> StepId {
    let start = episode.start;
    let mut before = (start.event.0.saturating_sub(MAX_LEAD_IN_EVENTS)..start.event.0).map(StepId);
    let is_near = |event: StepId| history.time_of(event).is_some_and(|time| time + LEAD_IN >= start.time);
    before.find(|event| episode.is_write() && is_near(*event)).unwrap_or(start.event)
}

/// `total` counts the losses up to the last event.
fn mark_losses(events: &mut [Event], harms: &[Harm], mut total: u64) {
    for event in events.iter_mut().rev() {
        let own = harms.iter().filter(|harm| harm.kind == HarmKind::Lost && harm.at.event == event.at.event);
        event.lost = own.map(|harm| harm.count).sum();
        event.total_lost = total;
        total = total.saturating_sub(event.lost);
    }
}

fn needs_evidence(scope: &Scope, decision: &Decision) -> bool {
    let is_notable = match decision.rule {
        RuleKind::Commit | RuleKind::HighWatermark | RuleKind::Isr | RuleKind::Fencing => decision.changed,
        RuleKind::Leader => true,
        _ => decision.error.is_some(),
    };
    is_notable && decision.partition.is_none_or(|partition| scope.partition == Some(partition))
}

fn fenced_brokers(sim: &Sim) -> Vec<NodeId> {
    let brokers = sim.world().truth().into_iter().flat_map(|image| image.brokers.iter());
    brokers.filter(|(_, registration)| registration.fenced).map(|(id, _)| *id).collect()
}

impl Event {
    /// Applies the next event, which gets this index.
    fn next(history: &History, replay: &mut Replay, scope: &Scope, index: usize) -> Option<Event> {
        let (report, mut decisions) = decision::collect(|| replay.advance_with_message(history));
        let EventReport { message, is_received, .. } = report?;
        let step = replay.step();
        decisions.retain(|decision| needs_evidence(scope, decision));
        for decision in &mut decisions {
            decision.node = step.node.unwrap_or_default();
        }
        let action = step.action?;
        let at = Position { event: step.event, time: step.time };
        let fate = match Fate::after(action, step.notes.first()) {
            // A machine without power does not even refuse.
            Fate::Delivered if !is_received => Fate::Refused,
            fate => fate,
        };
        let cause = message.as_ref().map(|(_, flight)| flight.cause).or(step.cause);
        let is_kept = |note: &Note| {
            matches!(note, Note::MetadataCommitted { .. }) || scope.weigh(step.node, note).is_some()
        };
        let is_scripted = history.interventions().binary_search_by_key(&at.event, |done| done.event).is_ok();
        let quorum = step.node.and_then(|node| replay.sim().world().process(node)?.quorum());
        Some(Event {
            at,
            node: step.node,
            action,
            is_action: scope.has_action(&action, is_scripted) && (is_scripted || at.time > Time::ZERO),
            cause: cause.and_then(|cause| index.checked_sub((at.event.0 - cause.0) as usize)),
            transfer: message.map(|(id, flight)| Transfer {
                packet: Packet { id, flight, fates: vec![(at, fate)] },
                at,
                fate,
            }),
            notes: step.notes.iter().copied().filter(is_kept).collect(),
            decisions,
            leftovers: Vec::new(),
            is_up: step.node.is_some_and(|node| replay.sim().world().health(node) == Health::Up),
            changes: Vec::new(),
            lost: 0,
            total_lost: 0,
            answered: Vec::new(),
            metadata_end: quorum.map(|quorum| quorum.log().end()),
        })
    }

    /// Replaces the notes of timeouts that concern only a node's past. `fenced` follows the fenced brokers.
    fn find_leftovers(&mut self, sim: &Sim, fenced: &mut Vec<NodeId>) {
        let leftovers = &mut self.leftovers;
        self.notes.retain(|note| {
            let leftover = match *note {
                Note::BrokerFenced { broker, silent, .. }
                    if silent > Span::ZERO && fenced.contains(&broker) =>
                {
                    Some(broker)
                }
                Note::GroupMemberExpired { member, .. } => account::former_member(sim, member),
                _ => None,
            };
            leftovers.extend(leftover);
            leftover.is_none()
        });
        let is_fencing = |note: &Note| {
            matches!(
                note,
                Note::BrokerFenced { .. }
                    | Note::BrokerUnfenced { .. }
                    | Note::BrokerRegistered { .. }
                    | Note::ControllerActivated { .. }
            )
        };
        if self.notes.iter().any(is_fencing) {
            *fenced = fenced_brokers(sim);
        }
    }

    /// The decision that commits records of the subject's partition, or else of the metadata log.
    pub(super) fn commit(&self) -> Option<&Decision> {
        self.decisions
            .iter()
            .rfind(|it| matches!(it.conclusion, Conclusion::Committed | Conclusion::WatermarkAdvanced))
    }

    pub(super) fn message(&self) -> Option<&Message> {
        self.transfer.as_ref()?.packet.message()
    }

    /// Whether it does anything to the subject.
    pub(super) fn has_effect(&self) -> bool {
        !self.changes.is_empty() || !self.notes.is_empty()
    }

    pub(super) fn changes(&self, variable: Variable) -> bool {
        self.changes.iter().any(|change| change.0 == variable)
    }

    /// The sender of a request that names this group.
    fn member_of(&self, subject: Subject) -> Option<NodeId> {
        let Message::Group(message) = self.message()? else { return None };
        let group = match &**message {
            GroupMessage::JoinGroupRequest(request) => request.group,
            GroupMessage::LeaveGroupRequest(request) => request.group,
            GroupMessage::ConsumerGroupHeartbeatRequest(request) => request.group,
            _ => return None,
        };
        (subject == Subject::Group(group)).then_some(self.transfer.as_ref()?.packet.flight.from)
    }
}
