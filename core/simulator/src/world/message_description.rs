//! Identifies a message by description, because its packet id changes if the run differs even slightly.

use crate::world::queue::{InFlight, Parcel, Queue};
use crate::world::words::{self, show_span};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::{self, Write};
use kraftscope_protocol::id::{NodeId, PacketId};
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::Api;
use serde::Serialize;

/// A description of a sent message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct MessageDescription<'a> {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// Kafka's API name; `Disconnect` for a broken connection.
    pub api: &'a str,
    /// True for a request, false for a response.
    pub request: bool,
    /// When it was sent.
    pub sent_at: Time,
    /// The number of identical messages in flight with lower ids. A duplicate comes after its original.
    pub nth: u32,
}

fn api(packet: &InFlight) -> (&'static str, bool) {
    match &packet.parcel {
        Parcel::Message(_, message) => (message.api(), message.is_request()),
        Parcel::Disconnect => (Api::Disconnect.name(), false),
    }
}

/// An API name as one word, such as `zab-append`.
fn word(api: &str) -> impl Iterator<Item = char> + '_ {
    api.chars().map(|letter| if letter == ' ' { '-' } else { letter })
}

impl MessageDescription<'static> {
    /// Describes this message, assuming that no identical message is in flight.
    pub fn of(packet: &InFlight) -> Self {
        let (api, request) = api(packet);
        MessageDescription { from: packet.from, to: packet.to, api, request, sent_at: packet.sent_at, nth: 0 }
    }

    /// Describes the message with this id.
    pub fn numbered(id: PacketId, queue: &Queue) -> Option<Self> {
        let sent = MessageDescription::of(queue.packet(id)?.1);
        let before = queue
            .packets()
            .filter(|(_, other, packet)| *other < id && MessageDescription::of(packet) == sent);
        Some(MessageDescription { nth: before.count() as u32, ..sent })
    }
}

impl MessageDescription<'_> {
    /// The matching message in flight. Among those with the same nodes and API, this is the one with the closest send
    /// time.
    pub fn find(&self, queue: &Queue) -> Option<PacketId> {
        let alike = queue.packets().filter(|(_, _, packet)| {
            let (api, request) = api(packet);
            let same_kind = request == self.request && word(api).eq(word(self.api));
            same_kind && packet.from == self.from && packet.to == self.to
        });
        let distance = |packet: &InFlight| packet.sent_at.0.abs_diff(self.sent_at.0);
        let mut alike: Vec<(u64, PacketId)> = alike.map(|(_, id, packet)| (distance(packet), id)).collect();
        let nearest = alike.iter().min()?.0;
        alike.retain(|&(distance, _)| distance == nearest);
        alike.order();
        alike.get(self.nth as usize).or(alike.last()).map(|&(_, id)| id)
    }
}

/// Formats as `Fetch request broker-2 -> broker-1 sent 3100ms`, with `+1` if an identical message precedes it.
impl fmt::Display for MessageDescription<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = if self.request { "request" } else { "response" };
        let at = show_span(Span(self.sent_at.0));
        word(self.api).try_for_each(|letter| f.write_char(letter))?;
        write!(f, " {kind} {} -> {} sent {at}", self.from, self.to)?;
        if self.nth > 0 { write!(f, "+{}", self.nth) } else { Ok(()) }
    }
}

/// Replaces the message description in a line with its packet id. A line without a description is returned unchanged.
///
/// # Errors
/// Fails if there is no such message or the line is invalid.
pub(crate) fn with_number(
    line: &str,
    number: impl Fn(&MessageDescription<'_>) -> Option<PacketId>,
) -> Result<String, String> {
    let words: Vec<&str> = line.split_whitespace().collect();
    let [verb, api, kind @ ("request" | "response"), from, "->", to, "sent", at, rest @ ..] =
        words.as_slice()
    else {
        return Ok(line.to_string());
    };
    let (at, nth) = at.split_once('+').unwrap_or((at, "0"));
    let sent = MessageDescription {
        from: NodeId::parse(from)?,
        to: NodeId::parse(to)?,
        api,
        request: *kind == "request",
        sent_at: words::time(at)?,
        nth: words::number(nth)?,
    };
    let id = number(&sent).ok_or_else(|| format!("no such message is in flight: {sent}"))?;
    let mut numbered = format!("{verb} {id}");
    for word in rest {
        numbered.push(' ');
        numbered.push_str(word);
    }
    Ok(numbered)
}
