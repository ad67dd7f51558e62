//! The other branches of the run: the futures that acting in the past, undoing or editing has cut off.
//!
//! Each is kept as script lines, so that it can be stored. One that was restored from storage is replayed when the user
//! switches to it.

use super::Session;
use super::grouping::Grouping;
use kraftscope_core::history::{History, InactiveBranch, ScriptRunner, read_recorded};
use kraftscope_core::id::StepId;
use kraftscope_core::scenario::Line;
use kraftscope_core::scenario::moment::{Moment, ScriptPosition};
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::Names;
use std::collections::VecDeque;

/// The most branches of a run, including the current one.
pub const MAX_BRANCHES: usize = 30;

/// A branch other than the current one.
#[derive(Debug)]
pub(super) struct Branch {
    /// The recorded line of each intervention.
    pub(super) lines: Vec<String>,
    /// The time and the action of each line that can be read.
    pub(super) actions: Vec<Option<(Time, Action)>>,
    pub(super) names: Names,
    pub(super) end: Moment,
    pub(super) grouping: Grouping,
    /// Its events, unless it has yet to be replayed.
    simulated: Option<InactiveBranch>,
}

/// The branches of a run.
#[derive(Debug, Default)]
pub(super) struct Branches {
    /// In order of creation, and fewer than [`MAX_BRANCHES`].
    pub(super) others: Vec<Branch>,
    /// How many of them were created before the current one.
    pub(super) current: usize,
    /// How many were removed to stay within the limit.
    pub(super) dropped_count: u32,
    /// The latest of those, until the user has been notified.
    pub(super) dropped: Option<Branch>,
    /// The number of the branch that has the future which was cut off last.
    pub(super) latest: Option<u32>,
}

/// The replay of a stored branch. It works on a copy of the run, so stopping it changes nothing.
#[derive(Debug)]
pub struct BranchReplay {
    number: u32,
    history: History,
    lines: VecDeque<ScriptRunner>,
    /// The time at which the branch ends.
    pub end: Time,
}

impl BranchReplay {
    /// The time that it has reached.
    pub fn now(&self) -> Time {
        self.history.now()
    }

    /// Replays about `events` more events. Returns whether the end of the branch was reached.
    pub(crate) fn advance(&mut self, events: u64) -> bool {
        let limit = self.history.end().0 + events;
        while let Some(line) = self.lines.front_mut() {
            // An action that is no longer possible is listed as unplayed, and is no error.
            if self.history.end().0 >= limit || line.go_on(&mut self.history, events) == Ok(false) {
                return false;
            }
            self.lines.pop_front();
        }
        true
    }
}

impl Branch {
    /// A branch that has yet to be replayed.
    pub(super) fn written(lines: Vec<String>, names: Names, end: Moment, grouping: Grouping) -> Branch {
        let actions = lines.iter().map(|line| read_recorded(line, &names)).collect();
        Branch { lines, actions, names, end, grouping, simulated: None }
    }

    fn simulated(events: InactiveBranch, grouping: Grouping) -> Branch {
        Branch {
            lines: events.lines(),
            actions: events.interventions().iter().map(|done| Some((done.time, done.action))).collect(),
            names: events.names().clone(),
            end: events.end(),
            grouping,
            simulated: Some(events),
        }
    }

    /// Whether the other branch is the same as this one, or as its beginning.
    fn contains(&self, other: &Branch) -> bool {
        let next = self.actions.get(other.lines.len()).copied().flatten();
        self.lines.starts_with(&other.lines) && next.is_none_or(|(time, _)| other.end.time <= time)
    }
}

impl Branches {
    /// The index in `others` of the branch with this number.
    fn index(&self, number: u32) -> Option<usize> {
        let number = number as usize;
        let index = number - usize::from(number > self.current);
        (number != self.current && index < self.others.len()).then_some(index)
    }

    /// Keeps what has been the current branch until now, unless another branch has all of it. Returns its index.
    fn keep(&mut self, old: Branch) -> usize {
        if let Some(index) = self.others.iter().position(|other| other.contains(&old)) {
            let other = &mut self.others[index];
            if other.lines == old.lines && other.end < old.end {
                *other = old;
            }
            return index;
        }
        let mut index = self.current;
        self.others.insert(index, old);
        if self.others.len() == MAX_BRANCHES {
            // The branch that was just left stays, even if it is the oldest.
            self.dropped = Some(self.others.remove(usize::from(index == 0)));
            self.dropped_count = self.dropped_count.saturating_add(1);
            index = index.saturating_sub(1);
        }
        self.current = self.others.len();
        index
    }
}

impl Session {
    /// The number of branches, including the current one.
    pub const fn branch_count(&self) -> usize {
        self.branches.others.len() + 1
    }

    /// Whether another branch has an action that the current one lacks, and not just another future.
    pub fn has_actions_elsewhere(&self) -> bool {
        self.branches.others.iter().any(|branch| {
            let own = self.interventions().iter().map(|done| Some((done.time, done.action)));
            !own.take(branch.actions.len()).eq(branch.actions.iter().copied())
        })
    }

    /// How many old branches were removed to stay within [`MAX_BRANCHES`].
    pub const fn dropped_branch_count(&self) -> u32 {
        self.branches.dropped_count
    }

    /// The branch that keeps the future which the last action or undo has cut off, if it has cut off any.
    pub(crate) const fn latest_kept_branch(&self) -> Option<u32> {
        self.branches.latest
    }

    /// Keeps the futures that the history has cut off. The user actions must still be those from before.
    pub(super) fn keep_branches(&mut self) {
        self.branches.latest = None;
        for events in self.history.take_inactive_branches() {
            let grouping = self.grouping(events.interventions());
            let index = self.branches.keep(Branch::simulated(events, grouping));
            let number = index + usize::from(index >= self.branches.current);
            self.branches.latest.get_or_insert(number as u32);
        }
    }

    /// Switches to the end of another branch, or returns the replay that this takes.
    pub(crate) fn switch(&mut self, number: u32) -> Option<BranchReplay> {
        let index = self.branches.index(number)?;
        let Some(events) = self.branches.others[index].simulated.take() else {
            return Some(self.begin_replay(number, &self.branches.others[index]));
        };
        let old = self.history.switch(events);
        self.trade_branch(index, old);
        None
    }

    /// Switches to the branch of a complete replay.
    pub(crate) fn finish_replay(&mut self, replay: BranchReplay) {
        let BranchReplay { number, mut history, .. } = replay;
        let Some(index) = self.branches.index(number) else { return };
        // The copy has forked where the two branches differ.
        history.take_inactive_branches();
        let old = std::mem::replace(&mut self.history, history);
        self.trade_branch(index, old.into_branch());
    }

    /// The recorded line of each intervention of the current branch.
    pub(super) fn lines(&self) -> Vec<String> {
        self.history.written_since(0).map(|(_, line)| line).collect()
    }

    fn begin_replay(&self, number: u32, branch: &Branch) -> BranchReplay {
        let shared = shared_count(&self.lines(), &branch.lines);
        let last_shared = self.interventions().get(shared).map_or(self.end(), |own| StepId(own.event.0 - 1));
        let lines = branch.lines[shared..].iter().filter_map(|line| Line::parse(line, &branch.names).ok());
        let actions = lines.filter(|line| matches!(line, Line::At(..)));
        let end = Line::Seek(ScriptPosition::Moment(branch.end));
        BranchReplay {
            number,
            history: self.history.fork(last_shared),
            lines: actions.chain([end]).map(ScriptRunner::of_line).collect(),
            end: branch.end.time,
        }
    }

    /// Completes a switch of the history from `old` to the branch at this index. Every branch keeps its number.
    fn trade_branch(&mut self, index: usize, old: InactiveBranch) {
        let grouping = self.grouping(old.interventions());
        let Branches { others, current, .. } = &mut self.branches;
        let number = index + usize::from(index >= *current);
        others.insert(*current, Branch::simulated(old, grouping));
        let new = others.remove(number);
        *current = number;
        self.set_grouping(&new.grouping);
        self.rebuild();
    }
}

/// The number of lines or topics that two branches begin with in common.
pub(super) fn shared_count<T: PartialEq>(one: &[T], other: &[T]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}
