//! Migrates the unfinished challenge that a SCORM package of 0.1 stored: a run and its bookmark.

use crate::activities::restore::{RestoreMsg, migrate};
use crate::screens::{Context, json};
use crate::storage;
use crate::storage::{ReadError, Work};
use kraftscope_tutorials::ItemKind;
use serde::{Deserialize, Serialize};

const FORMAT: u64 = 1;

/// Both are empty if there is nothing to continue.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct OldRun {
    run: String,
    bookmark: String,
}

/// Continues the open challenge from such a run. From then on, the shelf has it.
pub(super) fn continue_unfinished(cx: &mut Context<'_>) {
    let is_migrated = |kind| kind == ItemKind::Challenge && cx.model.coursework.is_in_course_system;
    let Some(item) = cx.model.homework_item().filter(|item| is_migrated(item.kind)) else { return };
    let key = format!("unfinished.{}", item.name);
    let OldRun { run, bookmark } = storage::read(&key);
    if !run.is_empty()
        && let Some(frame) = migrate::frame(run, None, &bookmark)
    {
        cx.send(RestoreMsg::frame(frame, cx.model));
        crate::screens::shelf::keep_attempt(cx);
        storage::discard(&key, OldRun::default());
    }
}

impl Work for OldRun {
    fn read(text: &str) -> Result<OldRun, ReadError> {
        json::read(text, FORMAT)
    }

    fn write(&self) -> String {
        if self.run.is_empty() { String::new() } else { json::write(self, FORMAT) }
    }

    fn merge(&mut self, _: OldRun) {}
}
