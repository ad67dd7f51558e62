//! The result of an action, the reasons for rejecting one, and summaries of delivered messages.

use crate::world::action::Action;
use crate::world::queue::{InFlight, Parcel};
use alloc::vec::Vec;
use kraftscope_protocol::id::{CallId, NodeId, StepId};
use kraftscope_protocol::node::CommandResult;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::Api;
use serde::Serialize;

/// A summary of a delivered message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Delivered {
    /// The sender.
    pub from: NodeId,
    /// Kafka's API name; `Disconnect` for a broken connection.
    pub api: &'static str,
    /// True for a request, false for a response.
    pub request: bool,
}

/// The result of one action.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Step {
    /// The event number, starting at 1.
    pub event: StepId,
    /// The time of the event.
    pub time: Time,
    /// The action. `None` only in a step that was never applied.
    pub action: Option<Action>,
    /// The node that handled an input or was the target of the action.
    pub node: Option<NodeId>,
    /// The event that sent the message or armed the timer.
    pub cause: Option<StepId>,
    /// The message that arrived.
    pub delivered: Option<Delivered>,
    /// The notes emitted.
    pub notes: Vec<Note>,
    /// The replies to calls.
    pub replies: Vec<(CallId, CommandResult)>,
    /// The evaluations of a student's rule.
    pub rule_calls: Vec<kraftscope_protocol::rule::RuleCall>,
}

/// The reason why an action is not currently allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum NotEnabled {
    /// No such message is in flight.
    NoSuchPacket,
    /// No such timer is armed.
    NoSuchTimer,
    /// No such process.
    NoSuchNode,
    /// The process is not running.
    NotRunning,
    /// The process is already running.
    AlreadyRunning,
    /// The process is paused.
    IsPaused,
    /// The process is not paused.
    NotPaused,
    /// The node is a client, which has no disk to replace.
    HasNoDisk,
    /// The time is in the past or after the next event.
    WrongTime,
    /// The node has no log directory with this number.
    NoSuchLogDir,
}

impl core::fmt::Display for NotEnabled {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(match self {
            NotEnabled::NoSuchPacket => "no such message is in flight",
            NotEnabled::NoSuchTimer => "no such timer is armed",
            NotEnabled::NoSuchNode => "there is no such process",
            NotEnabled::NotRunning => "the process is not running",
            NotEnabled::AlreadyRunning => "the process is already running",
            NotEnabled::IsPaused => "the process is paused",
            NotEnabled::NotPaused => "the process is not paused",
            NotEnabled::HasNoDisk => "clients have no disk to replace",
            NotEnabled::NoSuchLogDir => {
                "there is no such log directory; give the broker more with 'limit BROKER log-dirs N'"
            }
            NotEnabled::WrongTime => "the time must be between the last event and the next",
        })
    }
}

impl core::error::Error for NotEnabled {}

impl Delivered {
    /// Whether the message belongs to this API.
    pub fn is(&self, api: Api) -> bool {
        self.api == api.name()
    }

    pub(crate) fn of(packet: &InFlight) -> Delivered {
        match &packet.parcel {
            Parcel::Message(_, message) => {
                Delivered { from: packet.from, api: message.api(), request: message.is_request() }
            }
            Parcel::Disconnect => {
                Delivered { from: packet.from, api: Api::Disconnect.name(), request: false }
            }
        }
    }
}
