//! The changes of a node's state that the metrics count.

use crate::history::NoteLog;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::note::Note;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Transition {
    /// Its process starts or ends, and has no role.
    Reset,
    Fenced(bool),
    /// Whether it believes that it is the active controller.
    Active(bool),
}

/// The node and transition that a note reports.
pub(super) fn transition(log: &NoteLog) -> Option<(NodeId, Transition)> {
    Some(match log.note {
        Note::Started { node } | Note::Crashed { node, .. } => (node, Transition::Reset),
        Note::BrokerStopped
        | Note::Stopped
        | Note::ConsumerFailed { .. }
        | Note::LogDirFailed
        | Note::RegistrationTimedOut { .. }
        | Note::StartupFailed { .. }
        | Note::ReplicaHalted { .. }
        | Note::QuorumHalted { .. } => (log.node?, Transition::Reset),
        Note::BrokerFenced { broker, .. } | Note::BrokerFailed { broker } => {
            (broker, Transition::Fenced(true))
        }
        Note::BrokerUnfenced { broker } | Note::BrokerStarted { broker, .. } => {
            (broker, Transition::Fenced(false))
        }
        Note::ControllerActivated { .. } | Note::ControllerElected { .. } => {
            (log.node?, Transition::Active(true))
        }
        Note::ControllerRenounced { .. } | Note::ControllerResigned { .. } | Note::ControllerMoved { .. } => {
            (log.node?, Transition::Active(false))
        }
        _ => return None,
    })
}
