//! The global state of a search over real nodes: node states, in-flight messages and spent budgets.
//!
//! A node changes only when it handles an input, and the result depends only on its state and that input. Node states
//! and messages are therefore interned, and each transition is computed only once (`tables`). A [`GlobalState`] is
//! just a few IDs, and most steps are table lookups.
//!
//! The network can delay, reorder and (within a budget) drop messages, but never duplicates them. A node has at most
//! one outstanding request per peer and channel. Requests between two nodes are numbered from 1, and a number is reused
//! once nothing refers to the old request, so request numbers do not make equivalent states look different. A response
//! to an abandoned request is discarded immediately. The abandoned request itself stays in flight with number 0 until
//! it arrives or can no longer have any effect.

use super::world::{BUDGETS, Channel, MAX_NODES, NodeIndex};
use std::fmt;

/// The maximum number of messages in flight at once.
pub(crate) const MAX_IN_FLIGHT_MESSAGES: usize = 14;

/// A global state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct GlobalState {
    /// The ID of each node's state, by node index.
    pub(super) locals: [u32; MAX_NODES],
    /// The IDs of the in-flight messages, in ascending order.
    in_flight: [u32; MAX_IN_FLIGHT_MESSAGES],
    in_flight_count: u8,
    /// The number of each outstanding request, by sender and receiver, with four bits per channel; 0 means none.
    waits: [[u16; MAX_NODES]; MAX_NODES],
    /// The amount spent from each budget.
    pub(super) spent: [u8; BUDGETS],
    /// The ID of the ghost state.
    pub(super) ghost: u32,
    /// A bit set of the invariants violated on the path to this state.
    pub(super) broken: u64,
}

impl fmt::Debug for GlobalState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Board")
            .field("locals", &self.locals)
            .field("bag", &self.bag())
            .finish_non_exhaustive()
    }
}

/// More messages are in flight than a board can hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooManyMessages;

impl fmt::Display for TooManyMessages {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "more than {MAX_IN_FLIGHT_MESSAGES} messages are in flight")
    }
}

impl std::error::Error for TooManyMessages {}

impl GlobalState {
    /// Creates a board with no messages in flight.
    pub(super) fn new(locals: [u32; MAX_NODES], ghost: u32) -> GlobalState {
        GlobalState {
            locals,
            in_flight: [u32::MAX; MAX_IN_FLIGHT_MESSAGES],
            in_flight_count: 0,
            waits: [[0; MAX_NODES]; MAX_NODES],
            spent: [0; BUDGETS],
            ghost,
            broken: 0,
        }
    }

    /// The IDs of the in-flight messages.
    pub(crate) fn bag(&self) -> &[u32] {
        &self.in_flight[..usize::from(self.in_flight_count)]
    }

    /// The number of the outstanding request from `from` to `to`, or 0 if there is none.
    pub(crate) fn awaited(&self, from: NodeIndex, to: NodeIndex, channel: Channel) -> u8 {
        (self.waits[usize::from(from)][usize::from(to)] >> (4 * channel) & 0xf) as u8
    }

    /// The numbers of the outstanding requests from `from` to `to` on all channels, packed into one value.
    pub(super) fn awaited_all(&self, from: usize, to: usize) -> u16 {
        self.waits[from][to]
    }

    pub(super) fn set_awaited(&mut self, from: NodeIndex, to: NodeIndex, channel: Channel, number: u8) {
        let waits = &mut self.waits[usize::from(from)][usize::from(to)];
        *waits = *waits & !(0xf << (4 * channel)) | u16::from(number & 0xf) << (4 * channel);
    }

    /// Adds an in-flight message. Adding the same message again has no effect.
    pub(super) fn put(&mut self, message: u32) -> Result<(), TooManyMessages> {
        let Err(place) = self.bag().binary_search(&message) else { return Ok(()) };
        let length = usize::from(self.in_flight_count);
        if length == MAX_IN_FLIGHT_MESSAGES {
            return Err(TooManyMessages);
        }
        self.in_flight.copy_within(place..length, place + 1);
        self.in_flight[place] = message;
        self.in_flight_count += 1;
        Ok(())
    }

    /// Removes an in-flight message.
    pub(super) fn take(&mut self, message: u32) {
        if let Ok(place) = self.bag().binary_search(&message) {
            let length = usize::from(self.in_flight_count);
            self.in_flight.copy_within(place + 1..length, place);
            self.in_flight[length - 1] = u32::MAX;
            self.in_flight_count -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: the definition of a set.
    #[test]
    fn messages_are_deduplicated_and_sorted() {
        let mut board = GlobalState::new([0; MAX_NODES], 0);
        for message in [5, 3, 9, 3] {
            board.put(message).unwrap();
        }
        assert_eq!(board.bag(), [3, 5, 9]);
        board.take(5);
        board.take(4);
        assert_eq!(board.bag(), [3, 9]);
    }

    /// Source: an overflow must be reported.
    #[test]
    fn a_message_beyond_the_limit_is_rejected() {
        let mut board = GlobalState::new([0; MAX_NODES], 0);
        (0..MAX_IN_FLIGHT_MESSAGES as u32).for_each(|message| board.put(message).unwrap());
        assert_eq!(board.put(99), Err(TooManyMessages));
    }
}
