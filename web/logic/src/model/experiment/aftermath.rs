//! What follows one move: the events at which the cluster has settled.
//!
//! A copy of the cluster runs ahead as far as anyone has asked. This is only a cache: every answer depends on the run
//! alone.

use crate::i18n::Lang;
use crate::run::report::Report;
use kraftscope_core::beats::{Position, Recovery, Subject, Unsettled};
use kraftscope_core::history::{History, Intervention};
use kraftscope_core::id::{StepId, TopicPartition};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use std::rc::Rc;

/// An event at which the cluster has settled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Rest {
    pub(super) at: Position,
    /// The event before it, where the last beat ends at the latest.
    pub(super) previous: Position,
    /// The partition that still waits for an unclean election. Without one, this is the result.
    pub(super) offline: Option<TopicPartition>,
}

/// What a result waits for, besides the cluster.
#[derive(Clone, Copy, Debug)]
pub(super) enum Patience {
    /// The controller's next check for unclean elections, which is minutes away.
    UncleanElection,
    /// This time, by which waiting has brought a goal as near as it can.
    Until(Time),
}

/// The part of the run after one move that has been examined.
#[derive(Debug)]
pub(super) struct Aftermath {
    /// The last event of the move.
    event: StepId,
    patience: Patience,
    /// `None` once the result has been found.
    recovery: Option<Box<Recovery>>,
    examined: Position,
    rests: Vec<Rest>,
    /// What was pending, each with the time when that began.
    reasons: Vec<(Time, Unsettled)>,
    /// The wording of the result is kept, because it takes a replay.
    pub(super) report: Option<(Lang, Subject, Rc<Report>)>,
}

/// What is known about the moves of a run.
#[derive(Debug, Default)]
pub(super) struct Aftermaths {
    /// The version of the run's script that this is about.
    script: Vec<Intervention>,
    all: Vec<Aftermath>,
    /// For moves that only send records: the last event, and whether anything was in their way.
    pub(super) writes: Vec<(StepId, bool)>,
}

impl Aftermaths {
    /// Forgets what an edit of the script has changed.
    pub(super) fn update(&mut self, script: &[Intervention]) {
        let same = self.script.iter().zip(script).take_while(|(old, new)| old == new).count();
        let edits = self.script.get(same).into_iter().chain(script.get(same));
        let Some(changed) = edits.map(|done| done.event).min() else { return };
        self.all.retain(|it| it.examined.event < changed);
        self.writes.retain(|(event, _)| *event < changed);
        self.script = script.to_vec();
    }

    /// The aftermath of the move that ends with this event, if it has been begun.
    pub(super) fn get(&mut self, event: StepId) -> Option<&mut Aftermath> {
        self.all.iter_mut().rfind(|it| it.event == event)
    }

    pub(super) fn begin(&mut self, history: &History, event: StepId, patience: Patience) {
        let recovery = Recovery::after(history, event);
        self.all.push(Aftermath {
            event,
            patience,
            examined: recovery.position(),
            recovery: Some(Box::new(recovery)),
            rests: Vec::new(),
            reasons: Vec::new(),
            report: None,
        });
    }
}

impl Aftermath {
    /// The latest event that has been examined. `None` once the result has been found.
    pub(super) fn progress(&self) -> Option<Position> {
        self.recovery.as_ref().map(|_| self.examined)
    }

    /// Whether a timeout was pending at that event.
    pub(super) fn has_timeout(&self) -> bool {
        self.recovery.as_ref().is_some_and(|it| matches!(it.unsettled(), Some(Unsettled::Timeout(_))))
    }

    /// The rests so far. The result is the last one.
    pub(super) fn rests(&self) -> &[Rest] {
        &self.rests
    }

    /// What was pending at this time, or else what was pending last.
    pub(super) fn reason(&self, time: Time) -> Option<Unsettled> {
        self.reasons.iter().rfind(|(since, _)| *since <= time).map(|(_, reason)| *reason)
    }

    /// Examines one more event.
    pub(super) fn advance(&mut self, history: &History) {
        let Some(recovery) = &mut self.recovery else { return };
        let has_settled = recovery.advance(history);
        let at = recovery.position();
        let is_stuck = at == self.examined;
        self.examined = at;
        if let Some(reason) = recovery.unsettled()
            && self.reasons.last().is_none_or(|(_, known)| *known != reason)
        {
            self.reasons.push((at.time, reason));
        }
        let offline = match self.patience {
            _ if is_stuck => None,
            _ if !has_settled => return,
            Patience::Until(time) if at.time < time => return,
            Patience::Until(_) => None,
            Patience::UncleanElection => pending_unclean_election(recovery.sim()),
        };
        if offline.is_none() || self.rests.is_empty() {
            self.rests.push(Rest { at, previous: recovery.previous(), offline });
        }
        if offline.is_some() {
            recovery.restart();
        } else {
            self.recovery = None;
        }
    }
}

/// A partition that only waits for the controller's periodic check.
fn pending_unclean_election(sim: &Sim) -> Option<TopicPartition> {
    let view = sim.view(0);
    let row = view.partitions.iter().find(|row| row.leader.is_none() && row.unclean_election)?;
    crate::why::awaits_unclean_election(sim, row.partition).then_some(row.partition)
}
