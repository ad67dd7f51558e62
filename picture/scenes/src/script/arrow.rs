//! Which message of the run an arrow stands for.
//!
//! A beat is drawn from its notes, which do not name packets. So an arrow only describes its message, and the packet is
//! looked up when the arrow is clicked.

use crate::packet::{self, Packet, SEARCH_SPANS};
use crate::picture::Hit;
use crate::picture::place::Place;
use crate::script::{self, Phase, Script, Token, Track};
use crate::{Snapshot, Stage};
use kraftscope_core::beats::{Beat, Cargo, Part, Position, Pulse};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, PacketId, TopicId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::{Api, ControlMessage, Fetched, Message, ZkRequest, ZooKeeperMessage};
use kraftscope_core::world::queue::InFlight;

/// A message that a fact causes is sent within this time.
const MAX_SEND_DELAY: Span = Span::secs(1);
/// A consumer can take minutes to process one response.
const MAX_MESSAGE_AGE: Span = Span::secs(3600);

/// An arrow of the beat on the screen. Its [`Hit::Flight`] has a provisional packet id, from a range that no run reaches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ArrowId {
    /// Its place among the messages of the script or, in a wait, among the pulses.
    index: u16,
    /// The row in which a pulse is drawn, if it is drawn in several.
    pub(crate) row: Option<TopicPartition>,
}

/// What a scene knows about a message that it draws.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Arrow {
    /// The sender, or `None` if the beat does not say which ZooKeeper server, controller or replica it is.
    pub from: Option<NodeId>,
    /// The receiver, likewise.
    pub to: Option<NodeId>,
    /// Kafka's name for its API.
    pub api: &'static str,
    /// Whether it is a request.
    pub is_request: bool,
    /// The partition that it is drawn for.
    pub partition: Option<TopicPartition>,
    /// The fact that it is drawn for.
    at: Position,
    /// Whether that fact causes the message. Otherwise the message has arrived by then.
    is_effect: bool,
    content: Content,
}

/// What distinguishes an arrow's message from others on its link.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Content {
    Any,
    /// A routine message. A pulse does not say whether a blocked one is a request.
    Pulse,
    PreVote,
    Vote,
    ZooKeeperWrite,
    /// The records that a slow consumer fetched earlier, and processes now.
    BufferedRecords,
    /// A new ISR, which is a response only if the leader has asked for it.
    Isr,
}

impl ArrowId {
    const PROVISIONAL: u64 = 1 << 63;
    const HAS_ROW: u64 = 1 << 48;

    pub(crate) const fn new(index: usize) -> ArrowId {
        ArrowId { index: index as u16, row: None }
    }

    /// The arrow with this provisional id, or `None` for the id of a real packet.
    pub fn of(PacketId(bits): PacketId) -> Option<ArrowId> {
        let partition =
            TopicPartition { topic: TopicId((bits >> 32) as u16), partition: (bits >> 16) as u16 };
        let row = (bits & ArrowId::HAS_ROW != 0).then_some(partition);
        (bits & ArrowId::PROVISIONAL != 0).then_some(ArrowId { index: bits as u16, row })
    }

    pub(crate) fn hit(self) -> Hit {
        let row = self.row.map_or(0, |row| {
            ArrowId::HAS_ROW | u64::from(row.topic.0) << 32 | u64::from(row.partition) << 16
        });
        Hit::Flight(PacketId(ArrowId::PROVISIONAL | row | u64::from(self.index)))
    }
}

impl Stage<'_> {
    /// An arrow of a beat. `ends` are the cluster before and after it. A wait has none, and its arrows stand for the
    /// next routine message after `now`, or else for the last one.
    pub fn arrow(
        &self,
        id: ArrowId,
        beat: &Beat,
        ends: Option<&(Snapshot, Snapshot)>,
        now: Time,
    ) -> Option<Arrow> {
        let index = usize::from(id.index);
        if let Some((before, after)) = ends {
            return Script::of(self, &after.witnessed(beat), before, after).messages.get(index)?.arrow;
        }
        let first = beat.pulses.get(index)?;
        let mut alike = beat.pulses.iter().filter(|pulse| Pulse { time: first.time, ..**pulse } == *first);
        let pulse = alike.clone().find(|pulse| pulse.time >= now).or_else(|| alike.next_back())?;
        let mut arrow = Arrow::of_pulse(*pulse);
        arrow.at.event = beat.to.event;
        arrow.partition = id.row.or(self.subject.partition());
        Some(arrow)
    }
}

impl Arrow {
    /// `None` for an arrow that is not a message between two processes, such as an upload to the object store.
    pub(crate) fn of(message: &script::Message, part: &Part) -> Option<Arrow> {
        let ends = [message.trip.from, message.trip.to];
        if ends.contains(&Place::Store) {
            return None;
        }
        let [from, to] = ends.map(Place::node);
        let (api, is_request) = kind_of(message);
        let partition = part.partition();
        let mut arrow = Arrow {
            from,
            to,
            api,
            is_request,
            partition,
            at: part.at,
            is_effect: false,
            content: Content::Any,
        };
        // A member gets or gives up a partition because of a response from its coordinator.
        let is_handover = ends.iter().any(|end| matches!(end, Place::Partition(_)));
        let is_decision = matches!(part.note(), Some(Note::LeaderElected { .. } | Note::IsrChanged { .. }));
        if let Some(via) = part.via
            && (is_handover || (from == Some(via.from) && to == part.node && via.api == api && !is_decision))
        {
            return Some(Arrow {
                from: Some(via.from),
                to: part.node,
                api: via.api,
                is_request: via.request,
                ..arrow
            });
        }
        if matches!(part.note(), Some(Note::RecordsConsumed { .. })) {
            return Some(Arrow { from: None, content: Content::BufferedRecords, ..arrow });
        }
        let is_reply = message.phase == Phase::Response && from == part.node;
        arrow.is_effect = message.phase.is_outgoing() || is_reply || is_decision;
        arrow.content = match part.note() {
            Some(Note::BecameProspective { .. }) => Content::PreVote,
            Some(Note::BecameCandidate { .. }) => Content::Vote,
            Some(Note::IsrChanged { .. }) => Content::Isr,
            _ if message.trip.to == Place::ZooKeeper => Content::ZooKeeperWrite,
            _ => Content::Any,
        };
        (!is_handover).then_some(arrow)
    }

    pub(crate) fn of_pulse(pulse: Pulse) -> Arrow {
        Arrow {
            from: Some(pulse.from),
            to: Some(pulse.to),
            api: pulse.api,
            is_request: !(pulse.cargo == Cargo::Records && pulse.api == Api::Fetch.name()),
            partition: None,
            at: Position { time: pulse.time, ..Position::default() },
            is_effect: false,
            content: Content::Pulse,
        }
    }

    /// Its message. `None` if that is never sent, as when the sender has no connection to the receiver.
    pub fn packet(&self, history: &History) -> Option<Packet> {
        let is_wanted = |flight: &InFlight| self.admits(flight);
        let mut fallback = None;
        for span in SEARCH_SPANS.into_iter().chain([MAX_MESSAGE_AGE]) {
            if span > MAX_SEND_DELAY && (self.is_effect || fallback.is_some()) {
                break;
            }
            let after = if self.is_effect { span } else { Span::ZERO };
            let found = packet::replay(history, self.at, span - after, after, &is_wanted);
            let nearby = found.into_iter().filter_map(|packet| Some((self.distance(&packet, span)?, packet)));
            let best = nearby.min_by_key(|(distance, packet)| (!self.prefers(packet), *distance));
            fallback = best.map(|(_, packet)| packet);
            if fallback.as_ref().is_some_and(|packet| self.prefers(packet)) {
                break;
            }
        }
        fallback
    }

    /// The number of events between the fact and a message, if that is on the right side of it and within `span`.
    fn distance(&self, packet: &Packet, span: Span) -> Option<u64> {
        if self.is_effect {
            return packet.flight.cause.0.checked_sub(self.at.event.0);
        }
        let (at, _) =
            packet.fates.iter().rfind(|(at, _)| at.event <= self.at.event && at.time <= self.at.time)?;
        (self.at.time.since(at.time) <= span).then(|| self.at.event.0 - at.event.0)
    }

    /// Whether this could be the arrow's message.
    fn admits(&self, flight: &InFlight) -> bool {
        let is_end = |end: Option<NodeId>, node| end.is_none_or(|end| end == node);
        if !is_end(self.from, flight.from) || !is_end(self.to, flight.to) {
            return false;
        }
        let Some(message) = packet::contents(flight) else { return self.api == Api::Disconnect.name() };
        match (message, self.content) {
            (Message::VoteRequest(request), Content::PreVote) => request.pre_vote,
            (Message::VoteRequest(request), Content::Vote) => !request.pre_vote,
            (Message::FetchResponse(response), Content::BufferedRecords) => {
                response.partitions.iter().any(|partition| {
                    Some(partition.partition) == self.partition
                        && matches!(&partition.data, Fetched::Records(records) if !records.is_empty())
                })
            }
            _ if self.is_effect && is_metadata_update(message) => {
                self.content == Content::Isr || message.api() == self.api
            }
            (Message::MetadataFetchResponse(_), _) if self.is_effect => false,
            (_, Content::Pulse) => message.api() == self.api,
            _ => message.api() == self.api && message.is_request() == self.is_request,
        }
    }

    /// Whether it matches the arrow in every respect.
    fn prefers(&self, packet: &Packet) -> bool {
        let Some(message) = packet.message() else { return true };
        message.api() == self.api
            && message.is_request() == self.is_request
            && self.partition.is_none_or(|partition| concerns(message, partition))
            && (self.content != Content::ZooKeeperWrite || is_zookeeper_write(message))
    }
}

/// The API that carries a script's message, and whether it is a request.
fn kind_of(message: &script::Message) -> (&'static str, bool) {
    let is_request = message.trip.track != Track::Response;
    let is_from_broker = message.trip.from.node().is_some_and(|node| node.kind() == NodeKind::Broker);
    let is_ballot = matches!(message.token, Token::Yes | Token::No);
    let (api, is_request) = match (message.trip.from, message.trip.to, Api::from_name(message.api)) {
        (Place::ZooKeeper, ..) if message.phase == Phase::Outgoing => (Api::ZkWatch, true),
        (Place::ZooKeeper, ..) => (Api::ZkRequest, false),
        (_, Place::ZooKeeper, _) => (Api::ZkRequest, true),
        (.., Some(Api::Vote | Api::RequestVote)) if is_from_broker => (Api::RequestVote, !is_ballot),
        (.., Some(Api::Vote)) => (Api::Vote, !is_ballot),
        (.., Some(api)) => (api, is_request),
        // A controller's decision is pushed in ZooKeeper mode, and fetched with KRaft.
        (.., None) if is_from_broker => (Api::LeaderAndIsr, true),
        (.., None) => (Api::Fetch, false),
    };
    (api.name(), is_request)
}

/// Whether it brings a controller's decisions to a broker.
fn is_metadata_update(message: &Message) -> bool {
    match message {
        Message::MetadataFetchResponse(response) => {
            matches!(&response.data, Fetched::Records(records) if !records.is_empty())
        }
        Message::Control(control) => matches!(**control, ControlMessage::LeaderAndIsrRequest(_)),
        _ => false,
    }
}

fn is_zookeeper_write(message: &Message) -> bool {
    let Message::ZooKeeper(message) = message else { return false };
    let ZooKeeperMessage::Requests(_, requests) = &**message else { return false };
    requests.iter().any(|request| matches!(request, ZkRequest::Write(_) | ZkRequest::Multi(_)))
}

/// False if the message is only about other partitions.
fn concerns(message: &Message, partition: TopicPartition) -> bool {
    match message {
        Message::FetchRequest(body) => {
            body.partitions.iter().any(|candidate| candidate.partition == partition)
        }
        Message::FetchResponse(body) => {
            body.partitions.iter().any(|candidate| candidate.partition == partition)
        }
        Message::ProduceRequest(body) => body.batches.iter().any(|batch| batch.partition == partition),
        Message::ProduceResponse(body) => body.results.iter().any(|result| result.partition == partition),
        Message::AlterPartitionRequest(body) => {
            body.partitions.iter().any(|candidate| candidate.partition == partition)
        }
        Message::AlterPartitionResponse(body) => {
            body.partitions.iter().any(|candidate| candidate.partition == partition)
        }
        Message::PartitionRaft(body) => body.partition == partition,
        _ => true,
    }
}
