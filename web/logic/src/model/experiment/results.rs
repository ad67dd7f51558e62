//! Where a run has its results, and which moves each covers.
//!
//! Invariant: a result belongs to one event, which follows from the run's script. It does not depend on the scene, or on
//! how the cursor has got there.
//!
//! Finding that event takes a replay. For a small cluster, each question here replays as much as it needs. For a large
//! one, only [`look_ahead`] and [`continue_search`] do, within the time of a frame.

use super::aftermath::{Aftermath, Patience, Rest};
use super::conditions::impaired_partition_in;
use super::moves::{Move, all_moves};
use super::{Scope, forecast, scope};
use crate::model::Model;
use crate::model::beats::UNEVENTFUL_SPAN;
use kraftscope_core::account::is_repair;
use kraftscope_core::beats::{ONSET, Position, Subject, Unsettled};
use kraftscope_core::history::Replay;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Time;
use std::cell::RefMut;

/// A result covers at most this many moves, because each can take a replay.
const MAX_MOVES: usize = 50;
/// A position that no run reaches.
const FAR_FUTURE: Position = Position { event: StepId(u64::MAX), time: Time(u64::MAX) };

/// The moves of the run on the stage.
struct Moves<'a> {
    model: &'a Model,
    all: Vec<Move>,
}

/// Whether a result is yet to be reported.
pub(in crate::model) fn awaits_result(model: &Model) -> bool {
    let Some((moves, index)) = Moves::at_cursor(model) else { return false };
    let has_result = moves.rests(index, model.position()).iter().any(|rest| rest.offline.is_none());
    !has_result && moves.start(index).is_some()
}

/// Whether the latest action is a repair whose result is yet to be reported.
pub(in crate::model) fn is_recovering(model: &Model) -> bool {
    let last = model.session.interventions().iter().rfind(|done| done.event <= model.session.event());
    last.is_some_and(|done| is_repair(done.action)) && awaits_result(model)
}

/// Whether the key records represent a steady workload, which would put dozens of beats before the result.
pub(in crate::model) fn folds_workload(model: &Model) -> bool {
    model.followed.is_none() && !matches!(scope(model), Some(Scope::Task(_))) && awaits_result(model)
}

/// The rests between the latest move and this position.
pub(super) fn rests_until(model: &Model, until: Position) -> Vec<Rest> {
    let Some((moves, index)) = Moves::at_cursor(model) else { return Vec::new() };
    moves.reported_rests(index, until)
}

/// The result after the cursor, if it comes by this time.
pub(in crate::model) fn next_result(model: &Model, time: Time) -> Option<Position> {
    let (moves, index) = Moves::at_cursor(model)?;
    moves.start(index)?;
    let until = moves.all.get(index + 1).map_or(FAR_FUTURE, |next| next.before);
    let is_far_enough = |it: &Aftermath| it.progress().is_some_and(|at| at.time > time);
    moves.examine(index, until, &is_far_enough, &mut || true);
    let rest = *moves.aftermath(index)?.rests().last()?;
    (rest.offline.is_none() && rest.at.event > model.session.event() && rest.at.time <= time)
        .then_some(rest.at)
}

/// The rest at the cursor.
pub(super) fn rest_at_cursor(model: &Model) -> Option<Rest> {
    rests_until(model, model.position()).pop().filter(|rest| rest.at.event == model.session.event())
}

/// The latest rest up to this position, unless two moves have followed it.
pub(in crate::model) fn latest_rest(model: &Model, until: Position) -> Option<Position> {
    let moves = Moves::of(model)?;
    let count = moves.all.partition_point(|it| it.before.event < until.event);
    let rest = (0..count).rev().take(2).find_map(|index| moves.reported_rests(index, until).pop())?;
    Some(rest.at)
}

/// The result of the run's last move, which can be beyond the run's end.
pub(in crate::model) fn last_result(model: &Model) -> Option<Position> {
    let moves = Moves::of(model)?;
    let rest = moves.reported_rests(moves.all.len().checked_sub(1)?, FAR_FUTURE).pop()?;
    rest.offline.is_none().then_some(rest.at)
}

/// The start of the moves that the next result covers, or the one at the cursor.
pub(super) fn start(model: &Model) -> Option<Position> {
    let (moves, index) = Moves::at_cursor(model)?;
    moves.start(index)
}

/// What has been found out about the latest move.
pub(super) fn aftermath(model: &Model) -> Option<RefMut<'_, Aftermath>> {
    let (moves, index) = Moves::at_cursor(model)?;
    moves.aftermath(index)
}

/// Why the result of the latest move had not come by this time.
pub(in crate::model) fn unsettled(model: &Model, time: Time) -> Option<Unsettled> {
    let (moves, index) = Moves::at_cursor(model)?;
    moves.examine_if_small(index, model.position());
    moves.aftermath(index)?.reason(time)
}

/// Examines a large cluster as far as its next beat can reach, while `go_on` allows. Returns whether it has got there.
pub(in crate::model) fn look_ahead(model: &Model, go_on: &mut dyn FnMut() -> bool) -> bool {
    if !model.session.is_large() {
        return true;
    }
    let Some((moves, index)) = Moves::at_cursor(model) else {
        return true;
    };
    // Only the wait for a timeout is longer, and no result comes before that timeout.
    let reach = model.position().time + UNEVENTFUL_SPAN;
    let is_far_enough = |it: &Aftermath| it.has_timeout() && it.progress().is_some_and(|at| at.time > reach);
    moves.examine_earlier(index, go_on) && moves.examine(index, FAR_FUTURE, &is_far_enough, go_on)
}

/// Whether a large cluster at rest may have a result at the cursor that has not been found.
pub(in crate::model) fn is_searching(model: &Model) -> bool {
    !search_to_cursor(model, &mut || false)
}

/// Continues that search while `go_on` allows. Returns whether it has just ended.
pub(in crate::model) fn continue_search(model: &Model, go_on: &mut dyn FnMut() -> bool) -> bool {
    // Each frame makes progress, even if it has no time.
    let mut is_first = true;
    is_searching(model) && search_to_cursor(model, &mut || std::mem::take(&mut is_first) || go_on())
}

fn search_to_cursor(model: &Model, go_on: &mut dyn FnMut() -> bool) -> bool {
    if !model.session.is_large() || model.is_moving() || model.reel.recall.is_some() {
        return true;
    }
    let Some((moves, index)) = Moves::at_cursor(model) else { return true };
    moves.examine_earlier(index, go_on) && moves.examine(index, model.position(), &|_| false, go_on)
}

impl<'a> Moves<'a> {
    /// `None` unless the user is free to experiment. A job can be in the middle of a run.
    fn of(model: &'a Model) -> Option<Moves<'a>> {
        if scope(model).is_none() || model.job.is_some() {
            return None;
        }
        model.experiment.aftermaths.borrow_mut().update(model.session.interventions());
        Some(Moves { model, all: all_moves(model) })
    }

    /// The same with the index of the latest move, if that is part of an experiment.
    fn at_cursor(model: &'a Model) -> Option<(Moves<'a>, usize)> {
        let moves = Moves::of(model)?;
        let index = moves.all.iter().rposition(|it| it.before.event < model.session.event())?;
        moves.all[index].is_experiment.then_some((moves, index))
    }

    /// The start of the moves up to this one that need a result and have had none.
    fn start(&self, index: usize) -> Option<Position> {
        let earlier = (0..index).rev().take(MAX_MOVES).take_while(|earlier| !self.has_result(*earlier));
        let first = std::iter::once(index).chain(earlier).filter(|it| self.needs_result(*it)).last()?;
        Some(self.all[first].before)
    }

    /// Whether the cluster has settled between this move and the next.
    fn has_result(&self, index: usize) -> bool {
        self.rests(index, FAR_FUTURE).iter().any(|rest| rest.offline.is_none())
    }

    /// Records that are sent to a cluster in good order need no verdict.
    fn needs_result(&self, index: usize) -> bool {
        let Move { event, is_write, is_experiment, .. } = self.all[index];
        let session = &self.model.session;
        if !is_write || scope(self.model) != Some(Scope::Free) {
            return true;
        }
        if !is_experiment || session.is_large() {
            return false;
        }
        let writes = &mut self.model.experiment.aftermaths.borrow_mut().writes;
        if let Some((_, is_impaired)) = writes.iter().rfind(|(known, _)| *known == event) {
            return *is_impaired;
        }
        let replay = Replay::after(session.history(), event);
        let view = replay.sim().view(0);
        let is_impaired = impaired_partition_in(replay.sim(), &view, Subject::Cluster).is_some();
        writes.push((event, is_impaired));
        is_impaired
    }

    /// The rests after a move up to a position, if there is anything to report.
    fn reported_rests(&self, index: usize, until: Position) -> Vec<Rest> {
        if self.start(index).is_some() { self.rests(index, until) } else { Vec::new() }
    }

    /// The rests after a move, up to a position and before the next move.
    fn rests(&self, index: usize, until: Position) -> Vec<Rest> {
        self.examine_if_small(index, until);
        let Some(aftermath) = self.aftermath(index) else { return Vec::new() };
        aftermath.rests().iter().copied().filter(|rest| rest.at.event <= until.event).collect()
    }

    fn examine_if_small(&self, index: usize, until: Position) {
        let is_small = !self.model.session.is_large();
        self.examine(index, until, &|_| false, &mut || is_small);
    }

    /// Examines the earlier moves that the result of this one may cover. Returns whether `go_on` has allowed that.
    fn examine_earlier(&self, index: usize, go_on: &mut dyn FnMut() -> bool) -> bool {
        for earlier in (0..index).rev().take(MAX_MOVES) {
            if !self.examine(earlier, FAR_FUTURE, &|_| false, go_on) {
                return false;
            }
            if self.has_result(earlier) {
                break;
            }
        }
        true
    }

    /// Examines the events after a move up to its result, the next move or `until`, unless `is_enough` holds earlier.
    /// Returns whether `go_on` has allowed that.
    fn examine(
        &self,
        index: usize,
        until: Position,
        is_enough: &dyn Fn(&Aftermath) -> bool,
        go_on: &mut dyn FnMut() -> bool,
    ) -> bool {
        let own = self.all[index];
        let until = self.all.get(index + 1).map_or(until, |next| next.before.min(until));
        if !own.is_experiment || until.time < own.before.time + ONSET {
            return true;
        }
        let history = self.model.session.history();
        if self.aftermath(index).is_none() {
            if !go_on() {
                return false;
            }
            let patience = match scope(self.model) {
                Some(Scope::Free) => Patience::UncleanElection,
                _ => Patience::Until(forecast::end_of_advances(self.model, own)),
            };
            self.model.experiment.aftermaths.borrow_mut().begin(history, own.event, patience);
        }
        let Some(mut aftermath) = self.aftermath(index) else { return true };
        while aftermath.progress().is_some_and(|at| at.event < until.event) && !is_enough(&aftermath) {
            if !go_on() {
                return false;
            }
            aftermath.advance(history);
        }
        true
    }

    fn aftermath(&self, index: usize) -> Option<RefMut<'a, Aftermath>> {
        let all = self.model.experiment.aftermaths.borrow_mut();
        RefMut::filter_map(all, |all| all.get(self.all[index].event)).ok()
    }
}
