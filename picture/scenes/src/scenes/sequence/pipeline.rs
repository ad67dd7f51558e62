//! Pairs ZooKeeper's replies with their requests. A client sends several without waiting, and the server answers them
//! in order, without echoing a number.

use super::recording::Event;
use kraftscope_core::id::NodeId;
use kraftscope_core::wire::{Message, ZooKeeperMessage};
use std::collections::VecDeque;

/// One request: the index of the event that delivered its message, and its position in that message.
pub(super) type RequestRef = (usize, usize);

/// Sets [`Event::answered`].
pub(super) fn pair(events: &mut [Event]) {
    let mut connections: Vec<([NodeId; 2], VecDeque<RequestRef>)> = Vec::new();
    for (index, event) in events.iter_mut().enumerate() {
        let Some(transfer) = event.transfer.as_ref().filter(|transfer| transfer.delivery().is_some()) else {
            continue;
        };
        let Some(Message::ZooKeeper(message)) = transfer.packet.message() else { continue };
        let [from, to] = transfer.route();
        let ends = [from.min(to), from.max(to)];
        let place = connections.iter().position(|known| known.0 == ends).unwrap_or_else(|| {
            connections.push((ends, VecDeque::new()));
            connections.len() - 1
        });
        let pending = &mut connections[place].1;
        match &**message {
            ZooKeeperMessage::ConnectResponse { .. } => pending.clear(),
            ZooKeeperMessage::Requests(_, requests) => {
                pending.extend((0..requests.len()).map(|position| (index, position)))
            }
            ZooKeeperMessage::Responses(replies, _) => {
                let received = pending.iter().take_while(|request| Some(request.0) <= event.cause).count();
                // Otherwise the requests precede the recording.
                if received >= replies.len() {
                    event.answered = pending.drain(..replies.len()).collect();
                }
            }
            _ => {}
        }
    }
}
