//! Keeps the run of an unfinished challenge in a course system, where no visit starts with the previous one's run.

use crate::activities::challenge::ChallengeState;
use crate::activities::open::OpenMsg;
use crate::model::Model;
use crate::platform::storage::{self, ReadError, Work};
use crate::run::session::Session;
use crate::screens::json::{self, object};
use crate::screens::{Command, Context};

const FORMAT: u64 = 1;

/// Follows the homework's open challenge.
#[derive(Debug, Default)]
pub(super) struct Unfinished {
    /// The challenge's storage key, and the number of actions that are stored under it.
    stored: Option<(String, usize)>,
}

/// A run with the challenge's bookmark. Both are empty if there is nothing to continue.
#[derive(Clone, Debug, Default)]
struct SavedRun {
    text: String,
    bookmark: String,
}

impl Unfinished {
    /// Continues a challenge that has just been opened, and stores it after each action.
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        let model = &*cx.model;
        let Some((item, challenge)) = model.homework_item().zip(model.activity.get::<ChallengeState>())
        else {
            self.stored = None;
            return;
        };
        let key = format!("unfinished.{}", item.name);
        let is_over = challenge.solved.is_some() || challenge.shown;
        let actions = if is_over { 0 } else { count_actions(model) };
        let previous = self.stored.replace((key.clone(), actions)).filter(|(known, _)| *known == key);
        match previous {
            None if actions == 0 && !is_over => {
                resume(storage::read(&key), cx);
                self.stored = Some((key, count_actions(cx.model)));
            }
            Some((_, stored)) if stored == actions => {}
            _ => {
                let bookmark = if actions > 0 { model.bookmark() } else { None };
                let run = bookmark.map(|bookmark| SavedRun { text: model.text(), bookmark });
                storage::discard(&key, run.unwrap_or_default());
            }
        }
    }
}

fn count_actions(model: &Model) -> usize {
    let challenge = model.activity.get::<ChallengeState>();
    challenge.map_or(0, |challenge| challenge.begins.own(model.session.history()).len())
}

fn resume(run: SavedRun, cx: &mut Context<'_>) {
    if run.text.is_empty() {
        return;
    }
    let Ok(session) = Session::load(&run.text) else { return };
    cx.model.session = session;
    cx.model.playback.pause();
    cx.model.reset_view();
    cx.send(OpenMsg::Resume(run.bookmark));
    cx.run(Command::Render);
}

impl Work for SavedRun {
    fn read(text: &str) -> Result<SavedRun, ReadError> {
        let entry = storage::json_entry(text, FORMAT)?;
        Ok(SavedRun { text: json::text(&entry["run"]), bookmark: json::text(&entry["bookmark"]) })
    }

    fn write(&self) -> String {
        if self.text.is_empty() {
            return String::new();
        }
        let fields = vec![
            ("format", FORMAT.into()),
            ("run", self.text.clone().into()),
            ("bookmark", self.bookmark.clone().into()),
        ];
        object(fields).to_string()
    }

    fn merge(&mut self, copy: SavedRun) {
        if self.text.is_empty() {
            *self = copy;
        }
    }
}
