//! The faults of a run, whether a user, a script or a fault rate caused them.

use crate::history::{History, Position};
use crate::world::action::Action;
use alloc::collections::BTreeSet;
use alloc::vec;
use alloc::vec::Vec;
use core::mem::discriminant;
use core::ops::Range;
use kraftscope_protocol::id::{NodeId, StepId};
use kraftscope_protocol::time::Time;

/// The actions that disturb a run at one instant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The event and the time of its first action.
    pub at: Position,
    /// Each action with its event; never empty.
    pub actions: Vec<(StepId, Action)>,
}

impl Fault {
    /// The actions that are inseparable from the one in this event: the same was done to other nodes of that kind, or to
    /// the other links between two sides.
    pub fn part_with(&self, event: StepId) -> Vec<(StepId, Action)> {
        let adjoining = self.grow(event, |ends, others| ends.iter().any(|end| others.contains(end)));
        if is_split(&adjoining) { adjoining } else { self.grow(event, are_peers) }
    }

    /// The like actions that a chain of related nodes connects with the one in this event.
    fn grow(&self, event: StepId, are_related: fn(&[NodeId], &[NodeId]) -> bool) -> Vec<(StepId, Action)> {
        let (mut part, mut rest): (Vec<(StepId, Action)>, Vec<_>) =
            self.actions.iter().copied().partition(|(own, _)| *own == event);
        let mut next = 0;
        while let Some(&(_, action)) = part.get(next) {
            part.extend(rest.extract_if(.., |(_, other)| {
                are_alike(action, *other) && are_related(&action.nodes(), &other.nodes())
            }));
            next += 1;
        }
        part
    }
}

/// Whether two disturbances belong to one [`Fault`], and one sentence can describe both.
pub(crate) fn are_one_step(first: (Time, Action), second: (Time, Action)) -> bool {
    first.0 == second.0 && are_alike(first.1, second.1)
}

/// Whether they do the same. A crash is also the first half of a disk's replacement.
fn are_alike(first: Action, second: Action) -> bool {
    match (first, second) {
        (Action::Pause(_) | Action::PauseFor(..), Action::Pause(_) | Action::PauseFor(..)) => true,
        (Action::Configure(one), Action::Configure(other)) => discriminant(&one) == discriminant(&other),
        (Action::Call(_, one), Action::Call(_, other)) => discriminant(&one) == discriminant(&other),
        (Action::Crash(one, _), Action::ReplaceDisk(other) | Action::ReplaceDir(other, _)) => one == other,
        _ => discriminant(&first) == discriminant(&second),
    }
}

/// Whether they are nodes of one kind, or links from one node to nodes of one kind.
fn are_peers(first: &[NodeId], second: &[NodeId]) -> bool {
    match (first, second) {
        (&[a], &[b]) => a.kind() == b.kind(),
        (&[a, b], &[c, d]) => {
            let pairings = [(a, c, b, d), (a, d, b, c), (b, c, a, d), (b, d, a, c)];
            pairings.into_iter().any(|(hub, same, one, other)| hub == same && one.kind() == other.kind())
        }
        _ => first == second,
    }
}

/// Whether the actions are on links, and cover every link between two sets of nodes.
fn is_split(actions: &[(StepId, Action)]) -> bool {
    let mut links: BTreeSet<(NodeId, NodeId)> = BTreeSet::new();
    for (_, action) in actions {
        let [a, b] = action.nodes()[..] else { return false };
        links.extend([(a, b), (b, a)]);
    }
    let degree = |node: NodeId| links.iter().filter(|link| link.0 == node).count();
    links.first().is_some_and(|&(a, b)| links.len() == 2 * degree(a) * degree(b))
}

/// The faults among these events, in order.
pub fn faults(history: &History, events: Range<StepId>) -> Vec<Fault> {
    let mut faults: Vec<Fault> = Vec::new();
    for (event, step) in history.steps(events).filter(|(_, step)| step.action.is_fault()) {
        match faults.last_mut() {
            Some(fault) if fault.at.time == step.time => fault.actions.push((event, step.action)),
            _ => faults
                .push(Fault { at: Position { event, time: step.time }, actions: vec![(event, step.action)] }),
        }
    }
    faults
}

/// The whole fault that this event is part of.
pub fn fault_at(history: &History, event: StepId) -> Option<Fault> {
    let time = history.step_log(event).filter(|step| step.action.is_fault())?.time;
    let (first, _) =
        history.steps(StepId(1)..event.next()).rev().take_while(|(_, step)| step.time == time).last()?;
    let (last, _) =
        history.steps(event..history.end().next()).take_while(|(_, step)| step.time == time).last()?;
    faults(history, first..last.next()).pop()
}
