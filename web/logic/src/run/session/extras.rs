//! What a session has beyond its run's text, for storing it.

use super::Session;
use super::branches::{Branch, Branches, MAX_BRANCHES, shared_count};
use super::grouping::Grouping;
use kraftscope_core::history::{Position, ScriptRunner};
use kraftscope_core::id::Text;
use kraftscope_core::scenario::Line;
use kraftscope_core::scenario::moment::{Moment, ScriptPosition};
use kraftscope_core::time::Time;
use kraftscope_core::world::words::Names;
use serde::{Deserialize, Serialize};

/// How much of the future after the cursor is computed again, in slices: about a second. The user has not acted in that
/// future, so playback finds the rest unchanged.
const MAX_FUTURE_SLICES: u64 = 100;

/// The other branches, how far the run was computed, and which interventions were one action of the user.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SessionExtras {
    /// The end of the current branch.
    end: StoredMoment,
    /// `None` leaves the actions as loading has grouped them.
    grouping: Option<Grouping>,
    branches: Vec<StoredBranch>,
    /// How many of those were created before the current one.
    current: usize,
    /// How many branches were removed to stay within the limit.
    dropped: u32,
}

/// The time in microseconds, and the number of events at that time.
type StoredMoment = (u64, u64);

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct StoredBranch {
    /// How many of the current branch's lines it begins with.
    shared: usize,
    /// The recorded lines after those.
    lines: Vec<String>,
    /// How many of the topics at the cursor it has too.
    shared_topics: usize,
    /// The names of its other topics.
    topics: Vec<String>,
    end: StoredMoment,
    grouping: Grouping,
}

impl SessionExtras {
    /// Whether it has each of the other's branches.
    pub(crate) fn has_branches_of(&self, other: &SessionExtras) -> bool {
        other
            .branches
            .iter()
            .all(|branch| self.branches.iter().any(|own| own.end == branch.end && own.lines == branch.lines))
    }
}

impl Session {
    /// Everything that [`Session::text`] lacks.
    pub fn extras(&self) -> SessionExtras {
        let Session {
            history,
            branches: Branches { others, current, dropped_count, dropped: _, latest: _ },
            // `grouping` stores these two.
            user_actions: _,
            by_role: _,
            // A live cluster sends its events again.
            feed: _,
            // These are derived from the history.
            view: _,
            is_view_stale: _,
            recent: _,
            names: _,
            marks: _,
            past: _,
            same_until: _,
            recheck: _,
            key_records: _,
            told: _,
        } = self;
        let lines = if others.is_empty() { Vec::new() } else { self.lines() };
        let stored = |branch: &Branch| {
            let shared = shared_count(&lines, &branch.lines);
            let shared_topics = shared_count(&self.names.0, &branch.names.0);
            StoredBranch {
                shared,
                lines: branch.lines[shared..].to_vec(),
                shared_topics,
                topics: branch.names.0[shared_topics..].iter().map(Text::to_string).collect(),
                end: store(branch.end),
                grouping: branch.grouping.clone(),
            }
        };
        SessionExtras {
            end: store(history.end_moment()),
            grouping: Some(self.grouping(history.interventions())),
            branches: others.iter().map(stored).collect(),
            current: *current,
            dropped: *dropped_count,
        }
    }

    /// Adds these to a session whose text has been loaded. It replays no other branch, and ignores what does not fit.
    pub fn restore_extras(&mut self, extras: SessionExtras) {
        let SessionExtras { end, grouping, branches, current, dropped } = extras;
        if let Some(grouping) = grouping {
            self.set_grouping(&grouping);
        }
        let lines = self.lines();
        let excess = branches.len().saturating_sub(MAX_BRANCHES - 1);
        let others = Vec::from_iter(branches.into_iter().skip(excess).map(|it| self.read_branch(it, &lines)));
        self.branches = Branches {
            current: current.saturating_sub(excess).min(others.len()),
            others,
            dropped_count: dropped.saturating_add(excess as u32),
            ..Branches::default()
        };
        self.compute_until(read(end));
    }

    fn read_branch(&self, stored: StoredBranch, current: &[String]) -> Branch {
        let lines = current.iter().take(stored.shared).cloned().chain(stored.lines).collect();
        let created = stored.topics.iter().map(|name| Text::new(name).unwrap_or_default());
        let names = Names(self.names.0.iter().take(stored.shared_topics).copied().chain(created).collect());
        Branch::written(lines, names, read(stored.end), stored.grouping)
    }

    /// Computes the events up to this moment, and returns to the cursor.
    fn compute_until(&mut self, end: Moment) {
        if self.is_fed() || end <= self.history.end_moment() {
            return;
        }
        let cursor = Position::of(&self.history);
        let mut seek = ScriptRunner::of_line(Line::Seek(ScriptPosition::Moment(end)));
        for _ in 0..MAX_FUTURE_SLICES {
            let result = self.continue_reading(&mut seek, self.slice_events());
            self.extend_marks();
            if result != Ok(false) {
                break;
            }
        }
        self.history.seek_position(cursor);
        self.refresh();
    }
}

const fn store(moment: Moment) -> StoredMoment {
    (moment.time.0, moment.nth)
}

const fn read((micros, nth): StoredMoment) -> Moment {
    Moment { time: Time(micros), nth }
}
