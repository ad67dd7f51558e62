//! The state of each node over time: up, paused or down, fenced, partition leader, active controller.
//!
//! The states are derived from the notes, each of which is read once.

use crate::history::History;
use crate::history::NoteLog;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, StepId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Time;

/// The state of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeState {
    /// Whether its process is running.
    pub up: bool,
    /// Whether it is paused.
    pub paused: bool,
    /// Whether the controller has fenced it.
    pub fenced: bool,
    /// The epoch in which it believes it leads the partition or, for a ZooKeeper server, the ensemble.
    pub leads: Option<u32>,
    /// The epoch in which it believes it is the active controller.
    pub acts: Option<u32>,
}

/// A state transition reported by a note.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Transition {
    Up(bool),
    Paused(bool),
    Fenced(bool),
    Leads(TopicPartition, Option<u32>),
    LeadsEnsemble(Option<u32>),
    Acts(Option<u32>),
}

/// A change in a node's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Change {
    /// The time of the change.
    pub time: Time,
    /// The node that changed.
    pub node: NodeId,
    /// The new state.
    pub now: NodeState,
}

/// The node state transitions read so far.
#[derive(Clone, Debug, Default)]
pub struct NodeStates {
    transitions: Vec<(StepId, Time, NodeId, Transition)>,
    seen: u64,
}

/// The number of notes processed per call.
const NOTES_PER_CALL: u64 = 20_000;

impl NodeStates {
    /// Processes more notes and returns whether any node changed.
    pub fn extend(&mut self, history: &History) -> bool {
        let count = history.note_count();
        let from = self.seen.min(count);
        let before = self.transitions.len();
        self.seen = count.min(from + NOTES_PER_CALL);
        for log in history.notes(from..self.seen) {
            if let Some((node, turn)) = turn(log) {
                self.transitions.push((log.event, log.time, node, turn));
            }
        }
        self.transitions.len() > before
    }

    /// All state changes in chronological order, including the leadership of this partition.
    pub fn course(&self, partition: Option<TopicPartition>) -> Vec<Change> {
        let mut known: Vec<(NodeId, NodeState)> = Vec::new();
        let mut course = Vec::new();
        for &(_, time, node, turn) in &self.transitions {
            let at = known.iter().position(|(id, _)| *id == node).unwrap_or_else(|| {
                known.push((node, NodeState::default()));
                known.len() - 1
            });
            let now = after(known[at].1, turn, partition);
            if now != known[at].1 {
                known[at].1 = now;
                course.push(Change { time, node, now });
            }
        }
        course
    }
}

/// The node's state after the transition. A process that ends loses its roles.
fn after(was: NodeState, turn: Transition, partition: Option<TopicPartition>) -> NodeState {
    match turn {
        Transition::Up(up) => NodeState { up, fenced: was.fenced, ..NodeState::default() },
        Transition::Paused(paused) => NodeState { paused, ..was },
        Transition::Fenced(fenced) => NodeState { fenced, ..was },
        Transition::Leads(of, leads) if partition == Some(of) => NodeState { leads, ..was },
        Transition::Leads(..) => was,
        Transition::LeadsEnsemble(leads) => NodeState { leads, ..was },
        Transition::Acts(acts) => NodeState { acts, ..was },
    }
}

/// The node and transition that a note reports.
pub(super) fn turn(log: &NoteLog) -> Option<(NodeId, Transition)> {
    Some(match log.note {
        Note::Started { node } => (node, Transition::Up(true)),
        Note::Crashed { node, .. } => (node, Transition::Up(false)),
        Note::Paused { node } => (node, Transition::Paused(true)),
        Note::Resumed { node } => (node, Transition::Paused(false)),
        Note::BrokerFenced { broker, .. } | Note::BrokerFailed { broker } => {
            (broker, Transition::Fenced(true))
        }
        Note::BrokerUnfenced { broker } | Note::BrokerStarted { broker, .. } => {
            (broker, Transition::Fenced(false))
        }
        _ => (log.node?, own(&log.note)?),
    })
}

/// The transition that a note reports for the node that emitted it.
const fn own(note: &Note) -> Option<Transition> {
    Some(match *note {
        Note::BrokerStopped
        | Note::Stopped
        | Note::ConsumerFailed { .. }
        | Note::LogDirFailed
        | Note::RegistrationTimedOut { .. }
        | Note::StartupFailed { .. }
        | Note::ReplicaHalted { .. }
        | Note::QuorumHalted { .. } => Transition::Up(false),
        Note::BecameLeader { partition, epoch, .. } => Transition::Leads(partition, Some(epoch.0)),
        Note::BecameFollower { partition, .. } | Note::ReplicaStopped { partition, .. } => {
            Transition::Leads(partition, None)
        }
        Note::ControllerActivated { epoch, .. } => Transition::Acts(Some(epoch.0)),
        Note::ControllerElected { epoch } => Transition::Acts(Some(epoch)),
        Note::ControllerRenounced { .. } | Note::ControllerResigned { .. } | Note::ControllerMoved { .. } => {
            Transition::Acts(None)
        }
        Note::EnsembleLeaderElected { epoch, .. } => Transition::LeadsEnsemble(Some(epoch.0)),
        Note::EnsembleLeaderLost { .. } | Note::EnsembleMajorityLost { .. } => {
            Transition::LeadsEnsemble(None)
        }
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::{Health, ReplicaRole};
    use alloc::format;

    /// Asserts that the node states derived from the notes match the view at each point.
    fn compare(text: &str) {
        let mut history = History::from_text(text).expect("a run");
        let mut states = NodeStates::default();
        while states.extend(&history) {}
        let partition = history.sim().view(1).partitions[0].partition;
        let course = states.course(Some(partition));
        assert!(course.len() > 8, "{course:?}");
        for place in (0..history.end().0).step_by(97) {
            history.seek(StepId(place));
            let view = history.sim().view(1);
            let at = |node| {
                let transitions =
                    states.transitions.iter().filter(|turn| turn.0 <= view.event && turn.2 == node);
                transitions.fold(NodeState::default(), |was, turn| after(was, turn.3, Some(partition)))
            };
            for controller in &view.controllers {
                let now = at(controller.id);
                assert_eq!(now.up, controller.health != Health::Down, "{} at {}", controller.id, view.event);
                assert_eq!(now.acts.is_some(), controller.active, "{} at {}", controller.id, view.event);
            }
            for broker in &view.brokers {
                let now = at(broker.id);
                assert_eq!(now.up, broker.health != Health::Down, "{} at {}", broker.id, view.event);
                assert_eq!(now.paused, broker.health == Health::Paused, "{} at {}", broker.id, view.event);
                assert_eq!(now.acts, broker.controller_epoch, "{} at {}", broker.id, view.event);
            }
            let row = view.partitions.iter().find(|row| row.partition == partition);
            for copy in row.iter().flat_map(|row| &row.copies).filter(|copy| copy.health == Health::Up) {
                let leads = at(copy.broker).leads;
                assert_eq!(
                    leads.is_some(),
                    copy.role == ReplicaRole::Leader,
                    "{} at {}",
                    copy.broker,
                    view.event
                );
            }
        }
    }

    const FAULTS: &str = "brokers 3\ntopic orders partitions 1 replicas 3\n----\nuntil ready\nrun 1s\n\
        pause broker-1\nrun 12s\nresume broker-1\nrun 2s\ncrash broker-2\nrun 12s\nstart broker-2\nrun 5s\n";

    #[test]
    fn node_states_are_derived_from_notes_in_kraft_mode() {
        compare(&format!("controllers 3\n{FAULTS}crash controller\nrun 5s\n"));
    }

    #[test]
    fn node_states_are_derived_from_notes_in_zookeeper_mode() {
        compare(&format!("mode zookeeper\n{FAULTS}"));
    }
}
