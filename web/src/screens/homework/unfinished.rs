//! Keeps the run of a homework's unfinished challenge, so that it continues when the student returns to it.

use super::attempt_key;
use crate::activities::challenge::ChallengeState;
use crate::activities::open::OpenMsg;
use crate::model::Model;
use crate::platform::storage::{self, ReadError, Work};
use crate::run::session::Session;
use crate::screens::{Command, Context, json};
use kraftscope_core::history::Intervention;
use kraftscope_grading::Task;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

const FORMAT: u64 = 1;

/// Follows the homework's open challenge.
#[derive(Debug, Default)]
pub(super) struct Unfinished {
    /// The challenge, and what is stored of it.
    stored: Option<(Subject, Moves)>,
}

/// A task and the name of one of its items. The name is empty if the task is a single challenge.
#[derive(Debug, PartialEq)]
struct Subject {
    task: Rc<Task>,
    name: String,
}

/// What the student has done in a challenge that is not over.
#[derive(Debug, Default, PartialEq, Eq)]
struct Moves {
    /// Also those after the cursor.
    actions: Vec<Intervention>,
    hints: usize,
}

/// A run with the challenge's bookmark. Both are empty if there is nothing to continue.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(in crate::screens) struct SavedRun {
    run: String,
    bookmark: String,
    /// The number of the student's actions in the run.
    #[serde(default)]
    actions: usize,
}

fn key(task: &Task, name: &str) -> String {
    format!("unfinished.{}", attempt_key(task, name))
}

/// Discards the run of this item of the task.
pub(super) fn erase(task: &Task, name: &str) {
    storage::discard(&key(task, name), SavedRun::default());
}

impl Unfinished {
    /// Continues a challenge that has just been opened, and stores it after each action.
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        let Some((subject, moves)) = open_challenge(cx.model) else {
            self.stored = None;
            return;
        };
        let previous = self.stored.take().filter(|(known, _)| *known == subject).map(|(_, moves)| moves);
        match (previous, moves) {
            (None, Some(moves)) if moves == Moves::default() => {
                resume(storage::read(&subject.key(cx.model)), cx);
                self.stored =
                    open_challenge(cx.model).map(|(subject, moves)| (subject, moves.unwrap_or_default()));
            }
            (previous, moves) => {
                let moves = moves.unwrap_or_default();
                match previous {
                    Some(previous) if previous == moves => {}
                    Some(_) => drop(storage::discard(&subject.key(cx.model), SavedRun::of(&moves, cx.model))),
                    // After a reload, this tab's run may be older than the stored one.
                    None => {
                        let run = SavedRun::of(&moves, cx.model);
                        storage::update(&subject.key(cx.model), move |stored: &mut SavedRun| {
                            stored.merge(run.clone())
                        });
                    }
                }
                self.stored = Some((subject, moves));
            }
        }
    }
}

impl Subject {
    /// In a course system, each homework has its own storage.
    fn key(&self, model: &Model) -> String {
        if model.coursework.is_in_course_system && !self.name.is_empty() {
            format!("unfinished.{}", self.name)
        } else {
            key(&self.task, &self.name)
        }
    }
}

/// The challenge of a task that the student is working on. It has no moves once it is solved or its solution is shown.
fn open_challenge(model: &Model) -> Option<(Subject, Option<Moves>)> {
    let challenge = model.activity.get::<ChallengeState>()?;
    let subject = match &challenge.homework {
        Some(open) if open.question().is_some() || model.presentation.is_on => return None,
        Some(open) => Subject { task: Rc::clone(&open.task), name: String::new() },
        None => Subject {
            task: Rc::clone(&model.coursework.homework.as_ref()?.task),
            name: model.homework_item()?.name.clone(),
        },
    };
    let history = model.session.history();
    let later = history.interventions().iter().filter(|done| done.event > history.event());
    let actions = challenge.begins.own(history).iter().chain(later).copied().collect();
    let is_over = challenge.solved.is_some() || challenge.shown;
    Some((subject, (!is_over).then_some(Moves { actions, hints: challenge.hints })))
}

fn resume(saved: SavedRun, cx: &mut Context<'_>) {
    if saved.run.is_empty() {
        return;
    }
    let Ok(session) = Session::load(&saved.run) else { return };
    cx.model.session = session;
    cx.model.playback.pause();
    cx.model.reset_view();
    cx.send(OpenMsg::Resume(saved.bookmark));
    cx.run(Command::Render);
}

impl SavedRun {
    fn of(moves: &Moves, model: &Model) -> SavedRun {
        let bookmark = if *moves == Moves::default() { None } else { model.bookmark() };
        let run = |bookmark| SavedRun { run: model.text(), bookmark, actions: moves.actions.len() };
        bookmark.map(run).unwrap_or_default()
    }
}

impl Work for SavedRun {
    fn read(text: &str) -> Result<SavedRun, ReadError> {
        json::read(text, FORMAT)
    }

    fn write(&self) -> String {
        if self.run.is_empty() { String::new() } else { json::write(self, FORMAT) }
    }

    fn merge(&mut self, copy: SavedRun) {
        if self.run.is_empty() || copy.actions > self.actions {
            *self = copy;
        }
    }

    fn lacks(&self, other: &SavedRun) -> bool {
        let is_action = |line: &&str| line.starts_with('@');
        other.run.lines().filter(is_action).any(|action| !self.run.lines().any(|line| line == action))
    }
}
