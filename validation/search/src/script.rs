//! The script of a run: timed, symbolic actions.
//!
//! An action identifies a message by its sender, receiver, API and approximate send time instead of its ID, and
//! identifies the controller by its role. A script therefore keeps its meaning when other actions are removed from it.

use kraftscope_core::node::Command;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::message_description::MessageDescription;

/// A symbolic reference to a message.
pub type PacketRef = MessageDescription<'static>;

/// A fault applied to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PacketAct {
    /// The message is lost.
    Drop,
    /// The message arrives twice.
    Duplicate,
    /// The message is delayed by this much.
    Delay(Span),
}

/// A symbolic action on a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// An action that does not refer to a message.
    Do(Action),
    /// A command for whichever controller is active at the time.
    Controller(Command),
    /// A fault applied to a message.
    Packet(PacketRef, PacketAct),
}

/// An action and the moment at which it is performed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScriptedAction {
    /// The time of the action.
    pub time: Time,
    /// The number of events that precede it at that instant.
    pub nth: u32,
    /// The action.
    pub act: Act,
}

impl Act {
    /// Resolves this to a concrete action in the current state. Returns `None` if its target does not exist.
    pub fn resolve(&self, sim: &Sim) -> Option<Action> {
        match *self {
            Act::Do(action) => Some(action),
            Act::Controller(command) => {
                sim.world().active_controller().map(|controller| Action::Call(controller, command))
            }
            Act::Packet(which, what) => {
                let id = which.find(sim.queue())?;
                Some(match what {
                    PacketAct::Drop => Action::Drop(id),
                    PacketAct::Duplicate => Action::Duplicate(id),
                    PacketAct::Delay(by) => Action::Delay(id, by),
                })
            }
        }
    }
}
