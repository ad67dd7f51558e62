//! The stored attempt at a task, and what *Start over* leaves of earlier attempts.
//!
//! An erased attempt keeps its first answers, without the name or any text. They are never shown, unless a backup of
//! that same attempt is loaded. Otherwise the backup would ask questions again whose solutions the student has seen.

use super::state::{FORMAT, State};
use crate::platform;
use crate::platform::storage::{self, ReadError, Work};
use crate::screens::json::{self, object};
use kraftscope_grading::Task;
use serde_json::Value;

/// Format 2 adds the names of cards.
const ERASED_FORMAT: u64 = 2;
/// Older erased attempts are dropped.
const MAX_ERASED: usize = 50;

/// The work on a task since the last *Start over*.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Attempt {
    /// A random number that is drawn at the first change, followed by those of the backups that were loaded.
    ids: Vec<u64>,
    /// How often the task has been started over in this browser.
    pub(super) restarts: u64,
    pub(super) state: State,
}

/// The erased attempts at a task, oldest first.
#[derive(Debug, Default)]
struct Erased(Vec<Attempt>);

pub(super) fn key(task: &Task) -> String {
    format!("homework.{}", task.id())
}

fn erased_key(key: &str) -> String {
    format!("erased.{key}")
}

/// Merges a backup of the attempt that is stored under `key`.
pub(in crate::screens) fn import(key: &str, text: &str) -> Result<(), ReadError> {
    let mut copy = Attempt::read(text)?;
    for erased in storage::read::<Erased>(&erased_key(key)).0 {
        copy.recall(erased);
    }
    storage::import::<Attempt>(key, &copy.write())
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
        let id = platform::random(u32::MAX).into();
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
        let new = Attempt { restarts: old.restarts + 1, ..Attempt::default() };
        // Erasing comes first, because it makes room for the answers in a full browser.
        let attempt = storage::discard(&key(task), new);
        let old = Attempt { state: old.state.first_answers(), ..old };
        if old.state != State::default() {
            storage::update(&erased_key(&key(task)), move |all: &mut Erased| {
                all.merge(Erased(vec![old.clone()]))
            });
        }
        attempt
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
        self.state.merge(first);
    }

    fn from_json(entry: &Value) -> Attempt {
        Attempt {
            ids: json::items(&entry["ids"]).iter().filter_map(Value::as_u64).collect(),
            restarts: json::index(&entry["restarts"]).unwrap_or(0) as u64,
            state: State::read(&entry["state"]).unwrap_or_default(),
        }
    }

    fn to_json(&self) -> Value {
        object(vec![
            ("format", FORMAT.into()),
            ("ids", (!self.ids.is_empty()).then(|| self.ids.clone()).into()),
            ("restarts", (self.restarts > 0).then_some(self.restarts).into()),
            ("state", self.state.write()),
        ])
    }
}

impl Work for Attempt {
    fn read(text: &str) -> Result<Attempt, ReadError> {
        Ok(Attempt::from_json(&storage::json_entry(text, FORMAT)?))
    }

    fn write(&self) -> String {
        self.to_json().to_string()
    }

    fn merge(&mut self, mut copy: Attempt) {
        copy.ids.retain(|id| !self.ids.contains(id));
        self.ids.extend(copy.ids);
        self.state.merge(copy.state);
    }
}

impl Work for Erased {
    fn read(text: &str) -> Result<Erased, ReadError> {
        let entry = storage::json_entry(text, ERASED_FORMAT)?;
        Ok(Erased(json::items(&entry["attempts"]).iter().map(Attempt::from_json).collect()))
    }

    fn write(&self) -> String {
        let attempts = self.0.iter().map(Attempt::to_json).collect();
        object(vec![("format", ERASED_FORMAT.into()), ("attempts", attempts)]).to_string()
    }

    fn merge(&mut self, copy: Erased) {
        self.0.extend(copy.0);
        self.0.drain(..self.0.len().saturating_sub(MAX_ERASED));
    }
}
