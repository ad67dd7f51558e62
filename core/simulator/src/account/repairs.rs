//! Which faults last, and which actions end them.

use crate::world::action::{Action, Change};
use core::mem::discriminant;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::node::Command;

/// The node that an action takes out of service.
pub(super) const fn stopped_node(action: Action) -> Option<NodeId> {
    match action {
        Action::Crash(node, _)
        | Action::Pause(node)
        | Action::PauseFor(node, _)
        | Action::Isolate(node)
        | Action::ReplaceDisk(node)
        | Action::FailDisk(node, _)
        | Action::ReplaceDir(node, _)
        | Action::Call(
            node,
            Command::ShutDown
            | Command::Resign
            | Command::FailController
            | Command::FailAppend(_)
            | Command::Busy(_),
        ) => Some(node),
        Action::Call(_, command) | Action::Ask(command) => match command {
            Command::FenceBroker(node)
            | Command::ExpireSession(node)
            | Command::UnregisterBroker(node)
            | Command::RemoveVoter(node) => Some(node),
            _ => None,
        },
        _ => None,
    }
}

/// Whether a fault stays in effect until it is repaired.
pub(crate) fn is_lasting(fault: Action) -> bool {
    match fault {
        Action::Call(_, command) | Action::Ask(command) => matches!(command, Command::ShutDown),
        Action::SetTimer(..) => false,
        _ => fault.message().is_none(),
    }
}

/// Whether an action can end a fault.
pub fn is_repair(action: Action) -> bool {
    match action {
        Action::Start(_) | Action::Resume(_) | Action::Rejoin(_) | Action::Heal(_) | Action::HealAll => true,
        Action::Configure(
            Change::Slow(..) | Change::LinkDelay(..) | Change::LinkLoss(..) | Change::Limit(.., 0),
        ) => !action.is_fault(),
        _ => false,
    }
}

pub(crate) fn undoes(repair: Action, fault: Action) -> bool {
    match (repair, fault) {
        (Action::HealAll, Action::Cut(_) | Action::Isolate(_)) => true,
        (Action::HealAll, Action::Configure(change)) => {
            !matches!(change, Change::Latency(_) | Change::Limit(..) | Change::Setting(..))
        }
        (Action::Rejoin(node), Action::Cut(_) | Action::Isolate(_)) => fault.nodes().contains(&node),
        (Action::Heal(healed), Action::Cut(cut)) => healed == cut,
        (_, Action::Isolate(_)) => false,
        (Action::Start(node) | Action::Resume(node), _) => stopped_node(fault) == Some(node),
        (Action::Configure(new), Action::Configure(old)) => {
            is_repair(repair) && discriminant(&new) == discriminant(&old) && repair.nodes() == fault.nodes()
        }
        _ => false,
    }
}
