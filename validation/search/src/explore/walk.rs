//! Adapts a world to the explorer's [`Model`] trait: enumerates the moves on a board and the boards they lead to.

use super::global_state::GlobalState;
use super::tables::{Key, Tables};
use super::world::{
    CHANNELS, Channel, Choice, EARLY_TIMERS, LOSSES, MAX_NODES, MayFire, NodeIndex, Prelude, World,
};
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Timer;
use kraftscope_core::sort::Order;
use kraftscope_core::wire::Message;
use kraftscope_models::explore::Model;
use kraftscope_models::seen::fold;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// A move. Its IDs refer to the tables of its walk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    /// A message arrives.
    Deliver(u32),
    /// A message is lost.
    Drop(u32),
    /// A timer fires.
    Fire(NodeIndex, Timer),
    /// An action is performed on a node.
    Act(NodeIndex, u32),
}

/// The message in a [`Move`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parcel {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// Whether this is an outstanding request or the response to one.
    pub current: bool,
    /// The payload.
    pub message: Rc<Message>,
}

/// A world wrapped as a model for the explorer.
#[derive(Debug)]
pub struct Walk<W: World> {
    pub(super) world: W,
    tables: RefCell<Tables<W>>,
    /// A bit set of the invariants to check.
    pub(super) invariants: u64,
    /// A bit set of the witnesses reached so far.
    pub(super) shown: Cell<u64>,
    /// Whether a successor did not fit in a board, which makes the search incomplete.
    pub(super) overflowed: Cell<bool>,
    scratch: RefCell<Vec<(Move, GlobalState)>>,
    /// The setup moves that led to the initial board.
    prelude: RefCell<Vec<(Option<Move>, GlobalState)>>,
}

impl<W: World> Walk<W> {
    /// Creates the model for `world`.
    pub fn new(world: W) -> Walk<W> {
        let tables = RefCell::new(Tables::new(&world));
        Walk {
            world,
            tables,
            invariants: u64::MAX,
            shown: Cell::new(0),
            overflowed: Cell::new(false),
            scratch: RefCell::default(),
            prelude: RefCell::default(),
        }
    }

    /// Restricts the check to this bit set of invariants.
    #[must_use]
    pub fn only(self, invariants: u64) -> Walk<W> {
        Walk { invariants, ..self }
    }

    /// The world.
    pub(crate) const fn world(&self) -> &W {
        &self.world
    }

    /// A bit set of the witnesses reached so far.
    pub(crate) fn shown(&self) -> u64 {
        self.shown.get()
    }

    /// Whether some states were not explored because they had too many messages in flight.
    pub(crate) fn has_overflowed(&self) -> bool {
        self.overflowed.get()
    }

    /// Whether some steps were not explored because they exceeded the world's bounds.
    pub(crate) fn is_bounded(&self) -> bool {
        self.tables.borrow().bounded
    }

    /// The message with this ID.
    pub(crate) fn parcel(&self, message: u32) -> Parcel {
        let sent = &self.tables.borrow().messages[message as usize];
        let id = |place: NodeIndex| self.world.ids()[usize::from(place)];
        let current = sent.number > 0;
        Parcel { from: id(sent.from), to: id(sent.to), current, message: sent.message.clone() }
    }

    /// The action with this ID.
    pub(crate) fn act(&self, act: u32) -> W::Act {
        self.tables.borrow().acts[act as usize].clone()
    }

    /// A short description of a move.
    pub(crate) fn describe(&self, made: Move) -> String {
        let id = |place: NodeIndex| self.world.ids()[usize::from(place)];
        let of = |message: u32, what: &str| {
            let parcel = self.parcel(message);
            let old = if parcel.current { "" } else { " (abandoned)" };
            format!("{}{old} from {} to {} {what}", parcel.message.api(), parcel.from, parcel.to)
        };
        match made {
            Move::Deliver(message) => of(message, "arrives"),
            Move::Drop(message) => of(message, "is lost"),
            Move::Fire(place, timer) => format!("{timer:?} fires at {}", id(place)),
            Move::Act(place, act) => format!("{:?} at {}", self.act(act), id(place)),
        }
    }

    /// The node at this index on a board.
    pub(crate) fn node(&self, board: &GlobalState, place: NodeIndex) -> W::Node {
        self.tables.borrow().locals[board.locals[usize::from(place)] as usize].node.clone()
    }

    /// The number of distinct states of individual nodes.
    pub(crate) fn local_states(&self) -> u64 {
        self.tables.borrow().locals.len() as u64
    }

    /// The fingerprint of a board under each renaming.
    pub fn fingerprints(&self, board: &GlobalState) -> Vec<u64> {
        let tables = self.tables.borrow();
        (0..tables.names.len()).map(|renaming| self.renamed(&tables, board, renaming)).collect()
    }

    /// The setup moves that lead from boot to the initial board of every path.
    pub(crate) fn prelude(&self) -> Vec<(Option<Move>, GlobalState)> {
        self.initial();
        self.prelude.borrow().clone()
    }

    /// Boots every node and runs the world's setup deterministically, delivering messages in ID order.
    fn set_up(&self, tables: &mut Tables<W>) -> Vec<(Option<Move>, GlobalState)> {
        let mut locals = [0; MAX_NODES];
        for (local, node) in locals.iter_mut().zip(self.world.nodes()) {
            *local = tables.local(&self.world, node, Vec::new(), Default::default());
        }
        let ghost = tables.ghost(&self.world, self.world.ghost());
        let mut board = GlobalState::new(locals, ghost);
        for place in 0..self.nodes() {
            let mut booted = Vec::new();
            self.step(tables, &board, place, Key::Boot, &mut |board| booted.push(board));
            board = booted.first().copied().unwrap_or(board);
        }
        let mut path = vec![(None, board)];
        while let Some((made, next)) = self.next_of_set_up(tables, &board) {
            board = next;
            path.push((Some(made), board));
        }
        path
    }

    fn next_of_set_up(&self, tables: &mut Tables<W>, board: &GlobalState) -> Option<(Move, GlobalState)> {
        let nodes = self.on(tables, board);
        let wanted = self.world.prelude(&nodes);
        let mut found = Vec::new();
        match (board.bag().first(), wanted) {
            (_, None) => return None,
            (_, Some(Prelude::Act(place, act))) => {
                let act = tables.act(act);
                self.step(tables, board, place, Key::Act(act), &mut |board| {
                    found.push((Move::Act(place, act), board));
                });
            }
            (Some(&message), _) => self.deliver(tables, board, message, &mut found),
            (None, Some(Prelude::Fire(place, timer))) => {
                let key = Key::Fire(tables.timer(timer));
                self.step(tables, board, place, key, &mut |board| {
                    found.push((Move::Fire(place, timer), board));
                });
            }
        }
        found.first().copied()
    }

    pub(super) fn nodes(&self) -> NodeIndex {
        self.world.ids().len() as NodeIndex
    }

    /// The fingerprint under one renaming. It is a sum, because the order of nodes and messages is irrelevant.
    fn renamed(&self, tables: &Tables<W>, board: &GlobalState, renaming: usize) -> u64 {
        let nodes = usize::from(self.nodes());
        let mut sum = tables.ghosts[board.ghost as usize].1[renaming];
        for place in 0..nodes {
            sum = sum.wrapping_add(tables.locals[board.locals[place] as usize].hashes[renaming]);
            for peer in 0..nodes {
                let awaited = board.awaited_all(place, peer);
                if awaited > 0 {
                    sum = sum.wrapping_add(tables.waiting((place, peer), awaited, renaming));
                }
            }
        }
        for &message in board.bag() {
            sum = sum.wrapping_add(tables.messages[message as usize].hashes[renaming]);
        }
        let spent = board.spent.iter().fold(0, |word, &spent| word << 8 | u64::from(spent));
        fold(fold(sum, spent), board.broken)
    }

    /// Whether the request from `from` to `to`, or its response, has been lost.
    fn is_lost(
        &self,
        tables: &Tables<W>,
        board: &GlobalState,
        link: (NodeIndex, NodeIndex),
        channel: Channel,
    ) -> bool {
        let (from, to) = link;
        let number = board.awaited(from, to, channel);
        let in_flight = board.bag().iter().any(|&message| {
            let sent = &tables.messages[message as usize];
            let connection = if sent.request { (sent.from, sent.to) } else { (sent.to, sent.from) };
            connection == link && (sent.number, sent.channel) == (number, channel)
        });
        number > 0 && !in_flight && !self.is_parked(tables, board, link, channel)
    }

    /// Whether `to` has parked the outstanding request from `from`.
    fn is_parked(
        &self,
        tables: &Tables<W>,
        board: &GlobalState,
        link: (NodeIndex, NodeIndex),
        channel: Channel,
    ) -> bool {
        let (from, to) = link;
        let facts = &tables.locals[board.locals[usize::from(to)] as usize].facts;
        let parked = facts.parked[usize::from(channel)][usize::from(from)];
        let number = board.awaited(from, to, channel);
        number > 0 && parked & (1 << number) != 0
    }

    fn may_fire(
        &self,
        tables: &Tables<W>,
        board: &GlobalState,
        place: NodeIndex,
        timer: Timer,
    ) -> Option<GlobalState> {
        let node = &tables.locals[board.locals[usize::from(place)] as usize].node;
        let place_of = |peer| self.world.ids().iter().position(|&id| id == peer).map(|at| at as NodeIndex);
        let waits = |hasty: bool| (hasty || !board.bag().is_empty()).then_some(EARLY_TIMERS);
        let budget = match self.world.may_fire(node, timer) {
            MayFire::Always => waits(false),
            MayFire::Hastily => waits(true),
            MayFire::Never => return None,
            MayFire::Soon => None,
            MayFire::AtCost(budget) => Some(budget),
            MayFire::WithNews(peer) => {
                let peer = board.locals[usize::from(place_of(peer)?)] as usize;
                self.world.has_news(node, &tables.locals[peer].node).then_some(None)?
            }
            MayFire::WhenLost(peer, channel) => {
                let link = (place, place_of(peer)?);
                self.is_lost(tables, board, link, channel).then(|| waits(false))?
            }
            MayFire::UnlessParked(peer, channel) => {
                waits(self.is_parked(tables, board, (place, place_of(peer)?), channel))
            }
        };
        self.pay(board, budget)
    }

    /// The board after spending one unit of `budget`, or `None` if it is exhausted.
    fn pay(&self, board: &GlobalState, budget: Option<usize>) -> Option<GlobalState> {
        let Some(budget) = budget else { return Some(*board) };
        let mut board = *board;
        board.spent[budget] += 1;
        (board.spent[budget] <= self.world.budgets()[budget]).then_some(board)
    }

    /// Computes the possible results of delivering a message.
    pub(super) fn deliver(
        &self,
        tables: &mut Tables<W>,
        board: &GlobalState,
        message: u32,
        found: &mut Vec<(Move, GlobalState)>,
    ) {
        let sent = &tables.messages[message as usize];
        let from = sent.from;
        let to = sent.to;
        let channel = sent.channel;
        let number = sent.number;
        let request = sent.request;
        let facts = tables.locals[board.locals[usize::from(to)] as usize].facts;
        let mut next = *board;
        next.take(message);
        let mut arrive = |board| found.push((Move::Deliver(message), board));
        if facts.up && !(request && facts.closed) {
            if !request {
                next.set_awaited(to, from, channel, 0);
            }
            self.step(tables, &next, to, Key::Message(message), &mut arrive);
        } else if request && number > 0 && !facts.silent {
            // The receiver is not listening, so everything outstanding on the connection is abandoned.
            for board in self.disconnect_one(tables, &next, to, from) {
                arrive(self.flush_eager(tables, board));
            }
        } else {
            arrive(next);
        }
    }

    /// The eager messages whose receivers are listening, ordered by channel. The others are excluded because a sender
    /// that retries immediately would loop forever.
    pub(super) fn eager(&self, tables: &Tables<W>, board: &GlobalState) -> Vec<u32> {
        let heard = |message: u32| {
            let sent = &tables.messages[message as usize];
            let facts = &tables.locals[board.locals[usize::from(sent.to)] as usize].facts;
            sent.eager && facts.up && !(sent.request && facts.closed)
        };
        let mut found: Vec<u32> = board.bag().iter().copied().filter(|&message| heard(message)).collect();
        found.order_by(|&message| tables.messages[message as usize].channel);
        found
    }

    /// Delivers an eager message before anything else happens. Returns `false` if there is none, or if the result is
    /// out of bounds, in which case the message stays in flight.
    fn deliver_eager(
        &self,
        tables: &mut Tables<W>,
        board: &GlobalState,
        found: &mut Vec<(Move, GlobalState)>,
    ) -> bool {
        for message in self.eager(tables, board) {
            self.deliver(tables, board, message, found);
            if !found.is_empty() {
                return true;
            }
        }
        false
    }

    fn deliver_all(&self, tables: &mut Tables<W>, board: &GlobalState, found: &mut Vec<(Move, GlobalState)>) {
        for &message in board.bag() {
            let mut without = *board;
            without.take(message);
            if let Some(lost) = self.pay(&without, Some(LOSSES)) {
                found.push((Move::Drop(message), lost));
            }
            self.deliver(tables, board, message, found);
        }
    }

    fn fire_all(&self, tables: &mut Tables<W>, board: &GlobalState, found: &mut Vec<(Move, GlobalState)>) {
        for place in 0..self.nodes() {
            let local = board.locals[usize::from(place)] as usize;
            for at in 0..tables.locals[local].armed.len() {
                let timer = tables.locals[local].armed[at];
                let number = tables.locals[local].timers[at];
                let Some(board) = self.may_fire(tables, board, place, timer) else { continue };
                let mut fired = |board| found.push((Move::Fire(place, timer), board));
                self.step(tables, &board, place, Key::Fire(number), &mut fired);
            }
        }
    }

    fn act_all(&self, tables: &mut Tables<W>, board: &GlobalState, found: &mut Vec<(Move, GlobalState)>) {
        let mut choices: Vec<Choice<W::Act>> = Vec::new();
        self.world.choices(&self.on(tables, board), &board.spent, &mut |choice| choices.push(choice));
        for choice in choices {
            let haste = (choice.slow && !board.bag().is_empty()).then_some(EARLY_TIMERS);
            let paid = self.pay(board, choice.budget).and_then(|paid| self.pay(&paid, haste));
            let Some(paid) = paid else { continue };
            let place = choice.place;
            let act = tables.act(choice.act);
            // Every peer notices the broken connection before any new message arrives.
            let mut boards = self.step_only(tables, &paid, place, Key::Act(act));
            if choice.breaks_connections {
                for peer in (0..self.nodes()).filter(|&peer| peer != place) {
                    boards = self.disconnect(tables, &boards, place, peer);
                }
            }
            for board in boards {
                found.push((Move::Act(place, act), self.flush_eager(tables, board)));
            }
        }
    }

    /// The nodes on a board.
    fn on<'a>(&self, tables: &'a Tables<W>, board: &GlobalState) -> Vec<&'a W::Node> {
        let locals = &board.locals[..usize::from(self.nodes())];
        locals.iter().map(|&local| &tables.locals[local as usize].node).collect()
    }

    /// The boards after `peer` notices that its connection to `place` is broken.
    fn disconnect(
        &self,
        tables: &mut Tables<W>,
        boards: &[GlobalState],
        place: NodeIndex,
        peer: NodeIndex,
    ) -> Vec<GlobalState> {
        boards.iter().flat_map(|board| self.disconnect_one(tables, board, place, peer)).collect()
    }

    fn disconnect_one(
        &self,
        tables: &mut Tables<W>,
        board: &GlobalState,
        place: NodeIndex,
        peer: NodeIndex,
    ) -> Vec<GlobalState> {
        let mut board = *board;
        for channel in 0..CHANNELS as Channel {
            self.give_up(tables, &mut board, (peer, place), channel);
        }
        if tables.locals[board.locals[usize::from(peer)] as usize].facts.up {
            self.step_only(tables, &board, peer, Key::Gone(place))
        } else {
            vec![board]
        }
    }

    /// The invariants violated on this board or on the path to it.
    fn judge(&self, board: &GlobalState) -> u64 {
        let tables = &mut *self.tables.borrow_mut();
        let locals = &board.locals[..usize::from(self.nodes())];
        let mut broken = board.broken;
        for (place, &one) in locals.iter().enumerate() {
            for &other in &locals[place + 1..] {
                broken |= tables.pair(&self.world, one, other);
            }
        }
        (broken | self.world.judge_all(&tables.ghosts[board.ghost as usize].0, &self.on(tables, board)))
            & self.invariants
    }
}

impl<W: World> Model for Walk<W> {
    type State = GlobalState;
    type Action = Move;

    fn initial(&self) -> GlobalState {
        let mut prelude = self.prelude.borrow_mut();
        if prelude.is_empty() {
            let tables = &mut *self.tables.borrow_mut();
            *prelude = self.set_up(tables);
        }
        prelude[prelude.len() - 1].1
    }

    fn fingerprint(&self, board: &GlobalState) -> u64 {
        let tables = self.tables.borrow();
        let renamings = 0..tables.names.len();
        renamings.map(|renaming| self.renamed(&tables, board, renaming)).min().unwrap_or_default()
    }

    fn successors(&self, board: &GlobalState, mut visit: impl FnMut(Move, GlobalState)) {
        if board.broken != 0 {
            return;
        }
        // Collect the successors first, because `visit` computes fingerprints, which also borrows the tables.
        let mut found = self.scratch.take();
        {
            let tables = &mut *self.tables.borrow_mut();
            if !self.deliver_eager(tables, board, &mut found) {
                self.deliver_all(tables, board, &mut found);
                self.fire_all(tables, board, &mut found);
                self.act_all(tables, board, &mut found);
            }
        }
        found.drain(..).for_each(|(made, board)| visit(made, board));
        self.scratch.replace(found);
    }

    fn broken(&self, board: &GlobalState) -> u64 {
        self.judge(board)
    }
}
