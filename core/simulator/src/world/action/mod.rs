//! Actions are the only way to change the world. A user's click, a lesson line, a search's choice and the scheduler's
//! next event all use the same type.

mod command;
mod overrides;
mod request;
mod text;

pub use command::{parse_acks, show_acks};
pub(crate) use text::rate;
pub use text::{parse, show};

use crate::world::limits::Limit;
use crate::world::net::{Latency, Link};
use alloc::vec;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, PacketId, Text};
use kraftscope_protocol::node::{Command, Loss, Timer};
use kraftscope_protocol::replication::tiered::StoreCondition;
use kraftscope_protocol::rule::Override;
use kraftscope_protocol::time::Span;
use serde::Serialize;

/// Something that happens to the world.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Action {
    /// The message arrives now.
    Deliver(PacketId),
    /// The message is lost (F11, F12).
    Drop(PacketId),
    /// The message will arrive twice (F11).
    Duplicate(PacketId),
    /// The message is delayed by this long (F11).
    Delay(PacketId, Span),
    /// The timer fires now.
    Fire(NodeId, Timer),
    /// The timer is reset to fire after this span.
    SetTimer(NodeId, Timer, Span),
    /// The process dies (F1, F2, F3).
    Crash(NodeId, Loss),
    /// The process starts, or starts again as a new incarnation (F6).
    Start(NodeId),
    /// The process dies and loses its disk. The next incarnation starts with an empty disk and a new directory id (F7).
    ReplaceDisk(NodeId),
    /// The process is paused (F9).
    Pause(NodeId),
    /// The process resumes, and timers that expired in the meantime fire immediately (F9).
    Resume(NodeId),
    /// Cuts the link in this direction (F10).
    Cut(Link),
    /// Heals the link in this direction.
    Heal(Link),
    /// Cuts every link of this node, both ways (F10).
    Isolate(NodeId),
    /// Heals every link of this node, both ways.
    Rejoin(NodeId),
    /// Heals everything: links, delays, losses, slow nodes, clocks, rates and the object store.
    HealAll,
    /// Changes the network conditions or fault rates.
    Configure(Change),
    /// A user or test sends a command to a node.
    Call(NodeId, Command),
    /// Randomly decides what fails or recovers next. Occurs only while fault rates are set.
    Roll,
    /// The process is paused for this long and then resumes, as in a long garbage collection (F9).
    PauseFor(NodeId, Span),
    /// An administrator sends a command to the current controller, waiting for one if necessary.
    Ask(Command),
    /// Has no effect. It marks the earlier actions as setup that reproduces the state of a real cluster, so that they
    /// are not repeated on that cluster.
    Baseline,
    /// The disk under the log directory at this index of a broker's `log.dirs` breaks (F8).
    FailDisk(NodeId, u8),
    /// The broker dies, and the log directory at this index, which is not the first, gets an empty disk (F7).
    ReplaceDir(NodeId, u8),
    /// The node gives another answer than Kafka's rule, once.
    Override(Override),
}

/// A change to the network conditions, clocks, fault rates, or the limits and settings of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Change {
    /// Selects a latency preset.
    Latency(Latency),
    /// Additional delay in one direction (F11).
    LinkDelay(Link, Span),
    /// The loss rate in one direction, in parts per million (F11).
    LinkLoss(Link, u32),
    /// The node handles every message this much later (F14).
    Slow(NodeId, Span),
    /// The node's clock runs at this percentage of the normal speed, and stops at 0 (F13).
    Clock(NodeId, u32),
    /// The rate of a random fault.
    Rate(Rate, u32),
    /// Whether messages on a link may be reordered (F11, the stricter mode).
    Reorder(bool),
    /// Sets one of the node's limits; 0 lifts it.
    Limit(NodeId, Limit, u64),
    /// Sets a key to a value for this node alone: at once on a broker, and from its next start on a client.
    Setting(NodeId, Text, Text),
    /// Changes the health of the object store behind tiered storage.
    ObjectStore(StoreCondition),
}

/// A kind of random fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Rate {
    /// Lost messages per million (F11).
    Loss,
    /// Lost responses per million, after the request has been applied (F12).
    ResponseLoss,
    /// Duplicated messages per million (F11).
    Duplicate,
    /// Messages per million that are delayed by up to a second (F11).
    Delay,
    /// Crashes that preserve the page cache, in parts per million per second and process (F1).
    Crash,
    /// Crashes that lose unflushed data (F2).
    LossyCrash,
    /// Pauses (F9).
    Pause,
    /// Cut links (F10).
    Cut,
    /// Links slowed down (F14).
    Slow,
    /// Brokers fenced by the controller (F20).
    Fence,
    /// The recovery rate of each crashed, paused, cut or slow node or link, in parts per million per second.
    Recover,
}

impl Rate {
    /// All rates.
    pub const ALL: [Rate; 11] = [
        Rate::Loss,
        Rate::ResponseLoss,
        Rate::Duplicate,
        Rate::Delay,
        Rate::Crash,
        Rate::LossyCrash,
        Rate::Pause,
        Rate::Cut,
        Rate::Slow,
        Rate::Fence,
        Rate::Recover,
    ];

    /// Its name in scenario files.
    pub const fn name(self) -> &'static str {
        match self {
            Rate::Loss => "loss",
            Rate::ResponseLoss => "response-loss",
            Rate::Duplicate => "duplicate",
            Rate::Delay => "delay",
            Rate::Crash => "crash",
            Rate::LossyCrash => "lossy-crash",
            Rate::Pause => "pause",
            Rate::Cut => "cut",
            Rate::Slow => "slow",
            Rate::Fence => "fence",
            Rate::Recover => "recover",
        }
    }
}

impl Action {
    /// Whether the action harms a node, a link or a message. Undoing such harm is not a fault.
    pub const fn is_fault(&self) -> bool {
        match self {
            Action::Crash(..)
            | Action::ReplaceDisk(_)
            | Action::ReplaceDir(..)
            | Action::FailDisk(..)
            | Action::Pause(_)
            | Action::PauseFor(..)
            | Action::Cut(_)
            | Action::Isolate(_)
            | Action::Drop(_)
            | Action::Duplicate(_)
            | Action::Delay(..) => true,
            Action::Configure(change) => match change {
                Change::Slow(_, by) | Change::LinkDelay(_, by) => by.0 > 0,
                Change::LinkLoss(_, parts) => *parts > 0,
                Change::Clock(_, percent) => *percent != 100,
                Change::ObjectStore(condition) => !matches!(condition, StoreCondition::Up),
                Change::Latency(_)
                | Change::Rate(..)
                | Change::Reorder(_)
                | Change::Limit(..)
                | Change::Setting(..) => false,
            },
            Action::Call(_, command) => matches!(
                command,
                Command::ShutDown
                    | Command::FenceBroker(_)
                    | Command::ExpireSession(_)
                    | Command::Resign
                    | Command::FailController
                    | Command::FailAppend(_)
                    | Command::Busy(_)
            ),
            Action::Ask(command) => matches!(command, Command::FenceBroker(_)),
            Action::Deliver(_)
            | Action::Fire(..)
            | Action::SetTimer(..)
            | Action::Start(_)
            | Action::Resume(_)
            | Action::Heal(_)
            | Action::Rejoin(_)
            | Action::HealAll
            | Action::Baseline
            | Action::Override(_)
            | Action::Roll => false,
        }
    }

    /// The message that the action targets, if any.
    pub const fn message(&self) -> Option<PacketId> {
        match *self {
            Action::Deliver(id) | Action::Drop(id) | Action::Duplicate(id) | Action::Delay(id, _) => Some(id),
            _ => None,
        }
    }

    /// The nodes that the action names. Empty if it targets a message.
    pub fn nodes(&self) -> Vec<NodeId> {
        match *self {
            Action::Fire(node, _)
            | Action::SetTimer(node, ..)
            | Action::Crash(node, _)
            | Action::Start(node)
            | Action::ReplaceDisk(node)
            | Action::FailDisk(node, _)
            | Action::ReplaceDir(node, _)
            | Action::Pause(node)
            | Action::PauseFor(node, _)
            | Action::Resume(node)
            | Action::Isolate(node)
            | Action::Rejoin(node)
            | Action::Override(Override { node, .. })
            | Action::Call(node, _) => vec![node],
            Action::Cut(link) | Action::Heal(link) => vec![link.from, link.to],
            Action::Configure(change) => match change {
                Change::LinkDelay(link, _) | Change::LinkLoss(link, _) => vec![link.from, link.to],
                Change::Slow(node, _)
                | Change::Clock(node, _)
                | Change::Limit(node, ..)
                | Change::Setting(node, ..) => vec![node],
                Change::Latency(_) | Change::Rate(..) | Change::Reorder(_) | Change::ObjectStore(_) => {
                    Vec::new()
                }
            },
            Action::Deliver(_)
            | Action::Drop(_)
            | Action::Duplicate(_)
            | Action::Delay(..)
            | Action::HealAll
            | Action::Roll
            | Action::Baseline
            | Action::Ask(_) => Vec::new(),
        }
    }
}
