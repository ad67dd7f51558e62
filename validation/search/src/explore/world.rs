//! A world: a few nodes running the real protocol code, and the actions that can be performed on them besides messages
//! and timers.
//!
//! The explorer ([`super::global_state`]) owns the network, the timers and the budgets. A world defines its nodes, how
//! they handle inputs, and the invariants. Time is not modelled: the world chooses the time of each input, so states
//! never differ by time alone.

use super::canonical::{Names, Rules};
use kraftscope_core::check::InvariantId;
use kraftscope_core::id::{Correlation, NodeId, Offset};
use kraftscope_core::log::Log;
use kraftscope_core::node::{Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::Entry;
use kraftscope_core::wire::Message;
use std::fmt::Debug;
use std::hash::Hash;

/// A node's index in [`World::ids`].
pub type NodeIndex = u8;

/// The maximum number of nodes in a world.
pub const MAX_NODES: usize = 5;
/// The number of budgets.
pub(crate) const BUDGETS: usize = 8;
/// The number of channels. A node has at most one outstanding request per peer and channel.
pub(crate) const CHANNELS: usize = 3;

/// A category of requests between two nodes.
pub type Channel = u8;

/// The index of a budget, which limits how often something can happen.
pub type Budget = usize;
/// The budget for lost messages.
pub(crate) const LOSSES: Budget = 0;
/// The budget for timers that fire while messages are in flight.
pub(crate) const EARLY_TIMERS: Budget = 1;
/// The budget for crashes that keep the page cache.
pub(crate) const CRASHES: Budget = 2;
/// The budget for crashes that lose unflushed data.
pub(crate) const LOSSY_CRASHES: Budget = 3;
/// The budget for records written.
pub(crate) const RECORDS: Budget = 4;

/// An input to a node.
#[derive(Clone, Debug)]
pub enum Input<A> {
    /// The process starts for the first time.
    Boot,
    /// A message arrives.
    Message {
        /// The sender.
        from: NodeId,
        /// For a request, the ID that its response must carry. For a response, the ID that the node expects.
        correlation: Correlation,
        /// The payload.
        message: Message,
    },
    /// A timer fires.
    Fire(Timer),
    /// The connection to this node is broken.
    Gone(NodeId),
    /// A world-specific action.
    Act(A),
}

/// When a timer may fire. Timers are normally slower than messages, so firing one while messages are in flight costs
/// `EARLY_TIMERS`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MayFire {
    /// Whenever it is armed.
    Always,
    /// Only in unusual runs; it always costs `EARLY_TIMERS`.
    Hastily,
    /// Never, because it has no effect or its effect is outside this world's scope.
    Never,
    /// Only when the request to this node, or its response, has been lost.
    WhenLost(NodeId, Channel),
    /// Costs `EARLY_TIMERS` while this node has the request parked, which shows that the node is alive.
    UnlessParked(NodeId, Channel),
    /// Even while messages are in flight, because its delay is no longer than a message's.
    Soon,
    /// Like `Soon`, but only when there is something new to send to this node ([`World::has_news`]).
    WithNews(NodeId),
    /// Like `Soon`, but charged to this budget.
    AtCost(Budget),
}

/// What the network needs to know about a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// Whether the node is running.
    pub up: bool,
    /// Whether it is running but not accepting requests yet, so senders see a refused connection.
    pub closed: bool,
    /// Whether it is down without refusing connections, so senders are not notified.
    pub silent: bool,
    /// For each channel, bit `p` is set if the node awaits a response from the node at index `p`.
    pub awaits: [u8; CHANNELS],
    /// For each channel and node index, bit `n` is set if request `n` from that node is parked here.
    pub parked: [[u16; MAX_NODES]; CHANNELS],
}

/// An action that can be performed on a node, and its cost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice<A> {
    /// The target node.
    pub place: NodeIndex,
    /// The action.
    pub act: A,
    /// The budget that it is charged to.
    pub budget: Option<Budget>,
    /// Whether it is slower than messages, and so costs `EARLY_TIMERS` while any are in flight.
    pub slow: bool,
    /// Whether it breaks all of the node's connections. Peers notice immediately.
    pub breaks_connections: bool,
}

/// A step in a world's setup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Prelude<A> {
    /// Fire this timer.
    Fire(NodeIndex, Timer),
    /// Perform this action.
    Act(NodeIndex, A),
}

/// The bit for `rule` if `broken` is true, otherwise 0.
pub(super) const fn broken_if(broken: bool, rule: InvariantId) -> u64 {
    (broken as u64) << rule as u64
}

/// The log entry at `offset`.
pub(super) fn get<R: Clone>(log: &Log<R>, offset: u64) -> Option<&Entry<R>> {
    log.get(Offset(offset))
}

/// A few nodes running the real protocol code.
pub trait World {
    /// A node, whether up or down.
    type Node: Clone + Debug;
    /// An action that can be performed on a node.
    type Act: Clone + Debug + PartialEq + Eq + Hash;
    /// Ghost state: history that no node stores, such as all committed records and past leaders.
    type Ghost: Clone + Debug;

    /// The node IDs.
    fn ids(&self) -> &[NodeId];
    /// The renamings under which the world is symmetric, starting with the identity.
    fn symmetries(&self) -> Vec<Names>;
    /// The limit of each budget.
    fn budgets(&self) -> [u8; BUDGETS];
    /// The initial nodes, each of which will be given [`Input::Boot`].
    fn nodes(&self) -> Vec<Self::Node>;
    /// The initial ghost state.
    fn ghost(&self) -> Self::Ghost;

    /// The canonical hash of a node.
    fn essence(&self, node: &Self::Node, names: &Names) -> u64;
    /// The canonical hash of a ghost state.
    fn ghost_essence(&self, ghost: &Self::Ghost, names: &Names) -> u64;
    /// The rules for hashing messages.
    fn message_rules(&self) -> Rules;

    /// What the network needs to know about a node.
    fn facts(&self, node: &Self::Node) -> Facts;
    /// The channel that a message belongs to.
    fn channel(&self, _message: &Message) -> Channel {
        0
    }
    /// Whether the message is delivered before anything else happens, because delaying it is not worth exploring.
    fn is_eager(&self, _message: &Message) -> bool {
        false
    }
    /// Whether this abandoned request will have no effect, no matter when it arrives.
    fn is_dead(&self, node: &Self::Node, request: &Message) -> bool;
    /// Whether `node` knows something that `peer` does not ([`MayFire::WithNews`]).
    fn has_news(&self, _node: &Self::Node, _peer: &Self::Node) -> bool {
        true
    }
    /// When `timer` may fire.
    fn may_fire(&self, node: &Self::Node, timer: Timer) -> MayFire;
    /// The timer on `node` that expires the parked requests from `from`.
    fn parking_timer(&self, node: &Self::Node, from: NodeId, channel: Channel) -> Option<Timer>;
    /// Calls `visit` for every action that can be performed.
    fn choices(&self, nodes: &[&Self::Node], spent: &[u8; BUDGETS], visit: &mut dyn FnMut(Choice<Self::Act>));
    /// The next setup step, taken once no messages are in flight; `None` when the search can start.
    fn prelude(&self, _nodes: &[&Self::Node]) -> Option<Prelude<Self::Act>> {
        None
    }

    /// Gives a node an input. Returns `false` if the result exceeds the world's bounds.
    fn step(&self, node: &mut Self::Node, input: Input<Self::Act>, out: &mut Out) -> bool;
    /// Handles a process that exited on its own.
    fn exit(&self, node: &mut Self::Node);

    /// Checks one step of one node. Returns bit sets of the violated invariants and the satisfied witnesses.
    fn judge_step(&self, before: &Self::Node, after: &Self::Node, notes: &[Note]) -> (u64, u64);
    /// Updates the ghost state for one step, and returns the violated invariants.
    fn learn(&self, ghost: &mut Self::Ghost, before: &Self::Node, after: &Self::Node) -> u64;
    /// The invariants violated by this pair of nodes.
    fn judge_pair(&self, one: &Self::Node, other: &Self::Node) -> u64;
    /// The invariants violated by all nodes together, given the ghost state.
    fn judge_all(&self, ghost: &Self::Ghost, nodes: &[&Self::Node]) -> u64;
}
