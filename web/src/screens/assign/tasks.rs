//! The tasks that were set in this browser, whose answers can be graded without their links.

use crate::platform::storage::{self, ReadError, Work};
use crate::screens::json;
use serde_json::Value;

const KEY: &str = "tasks";
const MAX_TASKS: usize = 40;

/// The texts of the tasks, newest first.
#[derive(Debug, Default)]
struct Tasks(Vec<String>);

/// The stored tasks, newest first.
pub(in crate::screens) fn remembered() -> Vec<String> {
    storage::read::<Tasks>(KEY).0
}

/// Stores a task.
pub(in crate::screens) fn remember(task: &str) {
    let task = task.to_owned();
    storage::update(KEY, move |tasks: &mut Tasks| tasks.merge(Tasks(vec![task.clone()])));
}

impl Work for Tasks {
    fn read(text: &str) -> Result<Tasks, ReadError> {
        Ok(Tasks(json::texts(&json::parse(Some(text.to_owned()))).unwrap_or_default()))
    }

    fn write(&self) -> String {
        Value::from(self.0.clone()).to_string()
    }

    fn merge(&mut self, copy: Tasks) {
        self.0.retain(|task| !copy.0.contains(task));
        self.0.splice(..0, copy.0);
        self.0.truncate(MAX_TASKS);
    }
}
