//! Finds the periods without a controller that can change the metadata, for the meter and for a run's account.
//!
//! The controller is lost when it stops, resigns, or cannot reach a majority of the voters or of ZooKeeper. A broker also
//! needs its connection to ZooKeeper. A successor counts once it has loaded its state.
//! Measurement starts with the first controller.

use crate::world::action::Action;
use crate::world::reach::Reach;
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::note::{Note, NoteLane};
use kraftscope_protocol::time::{Span, Time};

/// A period without a working controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Vacancy {
    /// When the controller was lost.
    pub start: Time,
    /// `None` if there is still no controller.
    pub end: Option<Time>,
    /// The controller that was lost.
    pub former: NodeId,
    /// The controller whose election ended it. `None` if it lasts, or if the former one continued without an election.
    pub successor: Option<NodeId>,
}

/// Tracks the active controller and failover times.
#[derive(Clone, Debug, Default)]
pub struct ControllerDowntime {
    holder: Option<NodeId>,
    /// When the first controller was seen.
    first: Option<Time>,
    /// The broker that has won `/controller`, and is still reading the cluster's state.
    loading: Option<NodeId>,
    vacancies: Vec<Vacancy>,
    failovers: Vec<Span>,
}

impl Vacancy {
    /// Its length, which counts up to `now` if it lasts.
    pub fn span(&self, now: Time) -> Span {
        self.end.unwrap_or(now).since(self.start)
    }
}

impl ControllerDowntime {
    /// Starts in the middle of a run.
    pub(crate) fn new(reach: Reach<'_>, now: Time) -> ControllerDowntime {
        let mut downtime = ControllerDowntime::default();
        downtime.update(reach.working_controller(), false, now);
        downtime
    }

    pub(crate) fn observe(&mut self, reach: Reach<'_>, step: &Step) {
        let is_routine = matches!(step.action, Some(Action::Deliver(_) | Action::Fire(..)))
            && !step.notes.iter().any(may_change_controller);
        // No note tells that a broker has lost or regained its connection.
        let is_outdated = |node| is_connected(reach, node) == Some(self.lost_since().is_some());
        if is_routine && !(step.node == self.holder && self.holder.is_some_and(is_outdated)) {
            return;
        }
        let mut is_elected = false;
        for note in &step.notes {
            match note {
                Note::ControllerElected { .. } => self.loading = step.node,
                Note::ControllerActivated { .. } | Note::ControllerContextLoaded { .. } => {
                    self.loading = None;
                    is_elected = true;
                }
                _ => {}
            }
        }
        let working = reach
            .working_controller()
            .filter(|node| Some(*node) != self.loading && is_connected(reach, *node) != Some(false));
        self.update(working, is_elected, step.time);
    }

    fn update(&mut self, working: Option<NodeId>, is_elected: bool, now: Time) {
        let Some(node) = working else {
            if let Some(former) = self.holder
                && self.lost_since().is_none()
            {
                self.vacancies.push(Vacancy { start: now, end: None, former, successor: None });
            }
            return;
        };
        self.holder = working;
        self.first.get_or_insert(now);
        if let Some(vacancy) = self.vacancies.last_mut().filter(|vacancy| vacancy.end.is_none()) {
            vacancy.end = Some(now);
            if is_elected || node != vacancy.former {
                vacancy.successor = working;
                self.failovers.push(vacancy.span(now));
            }
        }
    }

    /// The time without a controller between the start of the measurement and `now`, including that before the first.
    pub(crate) fn total(&self, start: Time, now: Time) -> Span {
        let initial = self.first.unwrap_or(now).since(start);
        self.vacancies.iter().fold(initial, |sum, vacancy| sum + vacancy.span(now))
    }

    /// Whether the lost controller's successor is still reading the cluster's state.
    pub(crate) const fn is_loading(&self) -> bool {
        self.loading.is_some() && self.lost_since().is_some()
    }

    /// The periods without a controller, in order.
    pub(crate) fn vacancies(&self) -> &[Vacancy] {
        &self.vacancies
    }

    /// The current or most recent controller.
    pub(crate) const fn holder(&self) -> Option<NodeId> {
        self.holder
    }

    /// The duration of each failover.
    pub fn failovers(&self) -> &[Span] {
        &self.failovers
    }

    /// The time since which there has been no controller.
    pub(crate) const fn lost_since(&self) -> Option<Time> {
        match self.vacancies.as_slice() {
            [.., Vacancy { start, end: None, .. }] => Some(*start),
            _ => None,
        }
    }
}

/// Whether a broker has a connection to ZooKeeper. `None` for a node without a ZooKeeper client.
fn is_connected(reach: Reach<'_>, node: NodeId) -> Option<bool> {
    Some(reach.world.process(node)?.broker()?.zookeeper()?.client.is_connected())
}

const fn may_change_controller(note: &Note) -> bool {
    matches!(note.row().lane, Some(NoteLane::Elections | NoteLane::Faults | NoteLane::Isr))
        || matches!(note, Note::ReplicaHalted { .. })
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: Option<NodeId> = Some(NodeId::controller(1));
    const TWO: Option<NodeId> = Some(NodeId::controller(2));

    fn lost_at_10() -> ControllerDowntime {
        let mut downtime = ControllerDowntime::default();
        downtime.update(None, false, Time(1));
        downtime.update(ONE, true, Time(5));
        downtime.update(None, false, Time(10));
        downtime.update(None, false, Time(11));
        downtime
    }

    #[test]
    fn a_failover_lasts_from_the_loss_of_a_controller_until_the_next_is_active() {
        for successor in [ONE, TWO] {
            let mut downtime = lost_at_10();
            assert_eq!(downtime.lost_since(), Some(Time(10)));
            downtime.update(successor, true, Time(30));
            assert_eq!((downtime.failovers(), downtime.holder()), (&[Span(20)][..], successor));
        }
    }

    #[test]
    fn a_controller_that_recovers_in_time_causes_no_failover() {
        let mut downtime = lost_at_10();
        downtime.update(ONE, false, Time(12));
        assert_eq!((downtime.failovers().len(), downtime.lost_since()), (0, None));
        assert_eq!(downtime.total(Time(0), Time(50)), Span(7));
    }
}
