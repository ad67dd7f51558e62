//! Applies a node's step to a board: sends its messages and cleans up the requests it has abandoned.

use super::global_state::{GlobalState, TooManyMessages};
use super::tables::{InFlight, Key, Outgoing, Tables, Transition};
use super::walk::Walk;
use super::world::{CHANNELS, Channel, NodeIndex, World};

impl<W: World> Walk<W> {
    /// Gives one node an input, and returns the resulting boards after eager messages are delivered.
    pub(super) fn step(
        &self,
        tables: &mut Tables<W>,
        board: &GlobalState,
        place: NodeIndex,
        key: Key,
        visit: &mut dyn FnMut(GlobalState),
    ) {
        for board in self.step_only(tables, board, place, key) {
            visit(self.flush_eager(tables, board));
        }
    }

    /// Like `step`, but does not deliver eager messages.
    pub(super) fn step_only(
        &self,
        tables: &mut Tables<W>,
        board: &GlobalState,
        place: NodeIndex,
        key: Key,
    ) -> Vec<GlobalState> {
        let transitions = tables.transitions(&self.world, board.locals[usize::from(place)], key);
        let mut boards = Vec::with_capacity(transitions.len());
        for transition in transitions.iter() {
            match self.after(tables, board, place, transition) {
                Ok(board) => boards.push(board),
                Err(TooManyMessages) => self.overflowed.set(true),
            }
        }
        boards
    }

    /// Delivers eager messages immediately, unless the outcome is random or out of bounds.
    pub(super) fn flush_eager(&self, tables: &mut Tables<W>, board: GlobalState) -> GlobalState {
        for message in self.eager(tables, &board) {
            let mut found = Vec::new();
            self.deliver(tables, &board, message, &mut found);
            if let [(_, next)] = found[..] {
                return next;
            }
        }
        board
    }

    fn after(
        &self,
        tables: &mut Tables<W>,
        board: &GlobalState,
        place: NodeIndex,
        transition: &Transition,
    ) -> Result<GlobalState, TooManyMessages> {
        let mut board = *board;
        let before = board.locals[usize::from(place)];
        board.locals[usize::from(place)] = transition.local;
        board.broken |= transition.broken & self.invariants;
        self.shown.set(self.shown.get() | transition.shown);
        if before != transition.local {
            let (ghost, broken) = tables.learn(&self.world, board.ghost, before, transition.local);
            board.ghost = ghost;
            board.broken |= broken & self.invariants;
        }
        let facts = tables.locals[transition.local as usize].facts;
        if !facts.up {
            // Messages in flight to the node are lost with its connections.
            for at in (0..board.bag().len()).rev() {
                let message = board.bag()[at];
                if tables.messages[message as usize].to == place {
                    board.take(message);
                }
            }
        }
        self.drop_abandoned_requests(tables, &mut board, place, transition);
        self.send(tables, &mut board, place, transition)?;
        self.drop_dead_requests(tables, &mut board);
        self.expire(tables, board)
    }

    /// Stops waiting for requests that a node has abandoned or replaced with a new one on the same channel.
    fn drop_abandoned_requests(
        &self,
        tables: &mut Tables<W>,
        board: &mut GlobalState,
        place: NodeIndex,
        transition: &Transition,
    ) {
        let facts = tables.locals[transition.local as usize].facts;
        for peer in 0..self.nodes() {
            for channel in 0..CHANNELS as Channel {
                let asks = |sending: &Outgoing| {
                    (sending.to, sending.channel) == (peer, channel) && sending.answers.is_none()
                };
                let waits = facts.awaits[usize::from(channel)] & (1 << peer) != 0;
                if !waits || transition.sends.iter().any(asks) {
                    self.give_up(tables, board, (place, peer), channel);
                }
            }
        }
    }

    /// Adds the messages that a node sends to the board.
    fn send(
        &self,
        tables: &mut Tables<W>,
        board: &mut GlobalState,
        place: NodeIndex,
        transition: &Transition,
    ) -> Result<(), TooManyMessages> {
        for sending in &transition.sends {
            let to = sending.to;
            let channel = sending.channel;
            let number = match sending.answers {
                Some(0) => continue,
                Some(number) if board.awaited(to, place, channel) != number => continue,
                Some(number) => number,
                None => {
                    let number = self.free_number(tables, board, (place, to), channel);
                    board.set_awaited(place, to, channel, number);
                    number
                }
            };
            board.put(tables.message(place, sending, number))?;
        }
        Ok(())
    }

    /// Expires abandoned parked requests immediately, since their maximum wait is far shorter than the sender's request
    /// timeout.
    fn expire(&self, tables: &mut Tables<W>, board: GlobalState) -> Result<GlobalState, TooManyMessages> {
        for place in 0..self.nodes() {
            let local = board.locals[usize::from(place)];
            let facts = tables.locals[local as usize].facts;
            for peer in 0..self.nodes() {
                for channel in 0..CHANNELS as Channel {
                    let parked = facts.parked[usize::from(channel)][usize::from(peer)];
                    let awaited = (1u16 << board.awaited(peer, place, channel)) & !1;
                    if parked & !awaited == 0 {
                        continue;
                    }
                    let from = self.world.ids()[usize::from(peer)];
                    let node = &tables.locals[local as usize].node;
                    let Some(timer) = self.world.parking_timer(node, from, channel) else { continue };
                    let key = Key::Fire(tables.timer(timer));
                    let transitions = tables.transitions(&self.world, local, key);
                    let Some(transition) = transitions.first() else { continue };
                    return self.after(tables, &board, place, transition);
                }
            }
        }
        Ok(board)
    }

    /// The smallest request number that is not in use at the receiver.
    fn free_number(
        &self,
        tables: &Tables<W>,
        board: &GlobalState,
        link: (NodeIndex, NodeIndex),
        channel: Channel,
    ) -> u8 {
        let facts = &tables.locals[board.locals[usize::from(link.1)] as usize].facts;
        let taken = facts.parked[usize::from(channel)][usize::from(link.0)] | 1;
        taken.trailing_ones() as u8
    }

    /// Abandons the request from `from` to `to`. An in-flight response is discarded; an in-flight request is orphaned.
    pub(super) fn give_up(
        &self,
        tables: &mut Tables<W>,
        board: &mut GlobalState,
        (from, to): (NodeIndex, NodeIndex),
        channel: Channel,
    ) {
        let number = board.awaited(from, to, channel);
        if number == 0 {
            return;
        }
        board.set_awaited(from, to, channel, 0);
        let of_it = |sent: &InFlight| {
            let link = if sent.request { (from, to) } else { (to, from) };
            (sent.number, sent.channel) == (number, channel) && (sent.from, sent.to) == link
        };
        // At most one of the request and its response is in flight.
        let found = board.bag().iter().copied().find(|&message| of_it(&tables.messages[message as usize]));
        let Some(message) = found else { return };
        board.take(message);
        if tables.messages[message as usize].request {
            // This cannot overflow, because it replaces the message just removed.
            let _ = board.put(tables.forgotten(message));
        }
    }

    /// Removes abandoned requests that can no longer have any effect.
    fn drop_dead_requests(&self, tables: &mut Tables<W>, board: &mut GlobalState) {
        for at in (0..board.bag().len()).rev() {
            let message = board.bag()[at];
            let sent = &tables.messages[message as usize];
            if sent.number > 0 {
                continue;
            }
            let local = board.locals[usize::from(sent.to)];
            if tables.is_dead(&self.world, local, message) {
                board.take(message);
            }
        }
    }
}
