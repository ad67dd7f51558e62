//! The messages of a run with their contents. A history keeps only summaries, so they are found by replaying it.

use kraftscope_core::beats::Position;
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{PacketId, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::{Api, Message};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::queue::{InFlight, Parcel};

/// How far a search reaches, in turn. A Fetch waits for half a second, and a write for up to 30 s.
pub(crate) const SEARCH_SPANS: [Span; 3] = [Span::millis(50), Span::secs(1), Span::secs(45)];
/// The most events that a search replays on either side of its starting point.
const MAX_SEARCH_EVENTS: u64 = 40_000;

/// One message of a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Packet {
    /// Its number in actions.
    pub id: PacketId,
    /// Its sender, receiver and contents.
    pub flight: InFlight,
    /// What happened to it in the replayed part of the run, in order.
    pub fates: Vec<(Position, Fate)>,
}

/// The state of a message after an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It is on its way.
    InFlight,
    /// It waits at a cut link.
    Blocked,
    /// Its receiver has it.
    Delivered,
    /// It was dropped.
    Lost,
    /// Its receiver was not listening.
    Refused,
}

impl Packet {
    /// A message that is in flight or waits at a cut link.
    pub fn pending(sim: &Sim, id: PacketId) -> Option<Packet> {
        let (_, flight) = sim.packets().find(|(other, _)| *other == id)?;
        Some(Packet { id, flight: flight.clone(), fates: Vec::new() })
    }

    /// Its contents, or `None` for a connection reset.
    pub const fn message(&self) -> Option<&Message> {
        contents(&self.flight)
    }

    /// Kafka's name for its API.
    pub fn api(&self) -> &'static str {
        self.message().map_or(Api::Disconnect.name(), Message::api)
    }

    /// Whether it is a request.
    pub fn is_request(&self) -> bool {
        self.message().is_some_and(Message::is_request)
    }

    /// The response to a request, or the request of a response, if there is one nearby.
    pub fn counterpart(&self, history: &History) -> Option<Packet> {
        let Parcel::Message(correlation, message) = &self.flight.parcel else { return None };
        let is_wanted = |other: &InFlight| {
            let Parcel::Message(other_correlation, other_message) = &other.parcel else { return false };
            // ZooKeeper answers in order, and does not echo the number of a request.
            let is_paired = correlation == other_correlation || matches!(message, Message::ZooKeeper(_));
            (other.from, other.to) == (self.flight.to, self.flight.from)
                && other_message.api() == message.api()
                && other_message.is_request() != message.is_request()
                && is_paired
        };
        let sent = Position { event: self.flight.cause, time: self.flight.sent_at };
        SEARCH_SPANS.into_iter().find_map(|span| {
            if !self.is_request() {
                let mut requests = replay(history, sent, span, Span::ZERO, &is_wanted).into_iter();
                return requests.rfind(|request| request.delivery().is_some_and(|event| event <= sent.event));
            }
            let found = replay(history, sent, Span::ZERO, span, &|flight| {
                *flight == self.flight || is_wanted(flight)
            });
            let delivery = found.iter().find(|packet| packet.id == self.id)?.delivery()?;
            found.into_iter().find(|packet| !packet.is_request() && packet.flight.cause >= delivery)
        })
    }

    /// The event that ended its flight, if that is before the cursor.
    pub fn end(&self, history: &History) -> Option<(Position, Fate)> {
        let mut steps = history.steps(self.flight.cause..history.event().next());
        let logged = steps.rfind(|(_, step)| step.action.message() == Some(self.id)).map(|(event, step)| {
            (Position { event, time: step.time }, Fate::after(step.action, history.notes_of(event).next()))
        });
        let replayed = || self.fates.iter().copied().rfind(|(at, _)| at.event <= history.event());
        let is_in_flight = history.sim().queue().packet(self.id).is_some();
        if is_in_flight { None } else { logged.or_else(replayed) }
    }

    fn delivery(&self) -> Option<StepId> {
        self.fates.iter().find(|(_, fate)| *fate == Fate::Delivered).map(|(at, _)| at.event)
    }
}

impl Fate {
    pub(crate) const fn after(action: Action, first_note: Option<&Note>) -> Fate {
        match (action, first_note) {
            (_, Some(Note::MessageDropped { .. })) => Fate::Lost,
            (_, Some(Note::MessageBlocked { .. })) => Fate::Blocked,
            (_, Some(Note::ConnectionRefused { .. })) => Fate::Refused,
            (Action::Deliver(_), _) => Fate::Delivered,
            _ => Fate::InFlight,
        }
    }
}

pub(crate) const fn contents(flight: &InFlight) -> Option<&Message> {
    match &flight.parcel {
        Parcel::Message(_, message) => Some(message),
        Parcel::Disconnect => None,
    }
}

/// The wanted messages that exist from `before` a position until `after` it, in the order in which they were sent.
/// Beyond the end of the history, a copy of the cluster runs ahead.
pub(crate) fn replay(
    history: &History,
    around: Position,
    before: Span,
    after: Span,
    is_wanted: &dyn Fn(&InFlight) -> bool,
) -> Vec<Packet> {
    let start = Time(around.time.0.saturating_sub(before.0));
    let is_early = |sim: &Sim| sim.now() < start || sim.event().0 + MAX_SEARCH_EVENTS < around.event.0;
    let mut replay = Replay::new(history.kept(|sim| is_early(sim) && sim.now() < around.time));
    let mut packets: Vec<Packet> = Vec::new();
    while replay.sim().now() <= around.time + after && replay.event().0 <= around.event.0 + MAX_SEARCH_EVENTS
    {
        for (id, flight) in replay.sim().packets().filter(|(_, flight)| is_wanted(flight)) {
            if let Err(index) = packets.binary_search_by_key(&id, |packet| packet.id) {
                packets.insert(index, Packet { id, flight: flight.clone(), fates: Vec::new() });
            }
        }
        if !replay.advance_or_simulate(history) {
            break;
        }
        let step = replay.step();
        if let Some(action) = step.action
            && let Ok(index) = packets.binary_search_by_key(&action.message(), |packet| Some(packet.id))
        {
            let at = Position { event: step.event, time: step.time };
            packets[index].fates.push((at, Fate::after(action, step.notes.first())));
        }
    }
    packets
}
