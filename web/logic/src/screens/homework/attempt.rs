//! The stored attempt at a task, and what *Start over* leaves of earlier attempts.
//!
//! An erased attempt keeps its first answers, without the name or any text. They are never shown, unless a backup of
//! that same attempt is loaded. Otherwise the backup would ask questions again whose solutions the student has seen.
//! The same holds for a drill that a backup with more answers has replaced.

use super::state::{FORMAT, State};
use crate::screens::json;
use crate::storage::{ReadError, Work};
use crate::{browser, storage};
use kraftscope_grading::Task;
use serde::{Deserialize, Serialize};

/// Format 2 adds the names of cards.
const ERASED_FORMAT: u64 = 2;
/// Older erased attempts are dropped.
const MAX_ERASED: usize = 50;

/// The work on a task since the last *Start over*.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Attempt {
    /// A random number that is drawn at the first change, followed by those of the backups that were loaded.
    #[serde(deserialize_with = "json::lenient_list", skip_serializing_if = "Vec::is_empty")]
    ids: Vec<u64>,
    /// How often the task has been started over in this browser.
    #[serde(deserialize_with = "json::lenient", skip_serializing_if = "is_zero")]
    pub(super) restarts: u32,
    #[serde(deserialize_with = "json::lenient")]
    pub state: State,
}

/// The erased attempts at a task, oldest first.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Erased {
    #[serde(deserialize_with = "json::lenient_list")]
    attempts: Vec<Attempt>,
}

pub(super) fn key(task: &Task) -> String {
    format!("homework.{}", task.id())
}

fn erased_key(key: &str) -> String {
    format!("erased.{key}")
}

/// Merges a backup of the attempt that is stored under `key`.
pub(in crate::screens) fn import(key: &str, text: &str) -> Result<(), ReadError> {
    let mut copy = Attempt::read(text)?;
    for erased in storage::read::<Erased>(&erased_key(key)).attempts.into_iter().rev() {
        copy.recall(erased);
    }
    if storage::read_error::<Attempt>(key) == Some(ReadError::Newer) {
        return Err(ReadError::Newer);
    }
    storage::discard_unreadable::<Attempt>(key);
    let overtaken = storage::read::<Attempt>(key).state.take_overtaken(&copy.state);
    erase(key, &Attempt { state: overtaken.clone(), ..Attempt::default() });
    // If the change has to wait for room, it spares a drill that another tab stores meanwhile.
    storage::update(key, move |stored: &mut Attempt| {
        stored.state.work.retain(|work| !overtaken.work.contains(work));
        stored.add(copy.clone());
    });
    Ok(())
}

/// Whether two stored attempts have different students' names.
pub(in crate::screens) fn names_differ(texts: [&str; 2]) -> bool {
    let [first, second] = texts.map(|text| Attempt::read(text).unwrap_or_default().state.form.who);
    !first.is_empty() && !second.is_empty() && first != second
}

impl Attempt {
    pub(super) fn load(task: &Task) -> Attempt {
        storage::read(&key(task))
    }

    /// Changes the stored work and returns it. If another tab has started over, the change is the previous student's,
    /// and is dropped.
    pub(super) fn change(&self, task: &Task, change: impl Fn(&mut State) + 'static) -> Attempt {
        let restarts = self.restarts;
        let task = task.clone();
        let id = browser::random(u32::MAX).into();
        storage::update(&key(&task), move |stored: &mut Attempt| {
            let before = stored.state.clone();
            if stored.restarts == restarts {
                change(&mut stored.state);
            }
            if stored.state != before && stored.ids.is_empty() {
                stored.ids.push(id);
            }
        })
    }

    /// Erases the work, and returns the new attempt.
    pub(super) fn start_over(task: &Task) -> Attempt {
        let old = Attempt::load(task);
        let new = Attempt { restarts: old.restarts.wrapping_add(1), ..Attempt::default() };
        // Erasing comes first, because it makes room for the answers in a full browser.
        let attempt = storage::discard(&key(task), new);
        erase(&key(task), &old);
        attempt
    }

    /// Adds what a copy has beyond this attempt. A drill with answers keeps its questions.
    fn add(&mut self, mut copy: Attempt) {
        copy.ids.retain(|id| !self.ids.contains(id));
        self.ids.extend(copy.ids);
        self.state.merge(copy.state);
    }

    /// Takes the first answers that an erased attempt gave to this attempt's questions.
    fn recall(&mut self, erased: Attempt) {
        let is_same = self.ids.first().is_some_and(|id| erased.ids.contains(id));
        let mut first = erased.state;
        if !is_same {
            first.form.replies.clear();
        }
        first.work.retain(|(item, work)| match self.state.work_named(item).and_then(|own| own.seed) {
            Some(seed) => work.seed == Some(seed),
            None => is_same,
        });
        let later = std::mem::replace(&mut self.state, first);
        self.state.merge(later);
    }
}

/// Keeps the first answers of an attempt that no longer counts.
fn erase(key: &str, attempt: &Attempt) {
    let first = Attempt { state: attempt.state.first_answers(), ..attempt.clone() };
    if first.state != State::default() {
        storage::update(&erased_key(key), move |all: &mut Erased| {
            all.merge(Erased { attempts: vec![first.clone()] })
        });
    }
}

impl Work for Attempt {
    fn read(text: &str) -> Result<Attempt, ReadError> {
        json::read(text, FORMAT)
    }

    fn write(&self) -> String {
        json::write(self, FORMAT)
    }

    fn merge(&mut self, copy: Attempt) {
        self.state.take_overtaken(&copy.state);
        self.add(copy);
    }

    fn lacks(&self, other: &Attempt) -> bool {
        self.state.lacks(&other.state)
    }
}

impl Work for Erased {
    fn read(text: &str) -> Result<Erased, ReadError> {
        json::read(text, ERASED_FORMAT)
    }

    fn write(&self) -> String {
        json::write(self, ERASED_FORMAT)
    }

    fn merge(&mut self, copy: Erased) {
        self.attempts.extend(copy.attempts);
        self.attempts.drain(..self.attempts.len().saturating_sub(MAX_ERASED));
    }
}

const fn is_zero(count: &u32) -> bool {
    *count == 0
}
