//! The tasks that were set in this browser, whose answers can be graded without their links.

use crate::storage;
use crate::storage::{ReadError, Work};
use serde::{Deserialize, Serialize};

const KEY: &str = "tasks";
/// With this many bytes of text, only a backup can add a task. None is ever removed to make room.
const MAX_BYTES: usize = 300_000;

/// The texts of the tasks, newest first.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
struct Tasks(Vec<String>);

/// The stored tasks, newest first.
pub fn remembered() -> Vec<String> {
    storage::read::<Tasks>(KEY).0
}

/// Stores a task, if there is room.
pub fn remember(task: &str) {
    let task = task.to_owned();
    storage::update(KEY, move |tasks: &mut Tasks| {
        if tasks.0.iter().map(String::len).sum::<usize>() < MAX_BYTES {
            tasks.merge(Tasks(vec![task.clone()]));
        }
    });
}

/// Stores a task from a backup.
pub(in crate::screens) fn import_task(task: &str) -> Result<(), ReadError> {
    storage::import::<Tasks>(KEY, &Tasks(vec![task.to_owned()]).write())
}

impl Work for Tasks {
    fn read(text: &str) -> Result<Tasks, ReadError> {
        Ok(serde_json::from_str(text).unwrap_or_default())
    }

    fn write(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    fn merge(&mut self, copy: Tasks) {
        self.0.retain(|task| !copy.0.contains(task));
        self.0.splice(..0, copy.0);
    }
}
