//! Puts pieces of work into the running page. It does not reload, so it also works where the browser stores nothing.

use super::work::{self, ATTEMPT, EARLIER_RUN, OPEN_HOMEWORK, PLAN, RUN, TASK, WHITEBOARD, Work};
use crate::activities::compare::CompareMsg;
use crate::activities::open::Open;
use crate::activities::open::OpenMsg;
use crate::address::{Page, Place};
use crate::model::coursework::PROGRESS;
use crate::model::coursework::homework::Homework;
use crate::model::{Model, Msg, Notice, PageMsg};
use crate::platform::storage::{self, ReadError};
use crate::screens::editor::{self, EditorMsg};
use crate::screens::grading::Decisions;
use crate::screens::incident::Logbook;
use crate::screens::lab::Notebook;
use crate::screens::records::Records;
use crate::screens::{Command, Context, Screens, assign, drill, homework, json, plan};
use kraftscope_core::compare::Dimension;
use std::collections::VecDeque;

/// The key of the notice that all went well.
const LOADED: &str = "backup.loaded";
/// The key of the notice that takes the place of the usual warning about storage.
pub(super) const NOT_STORED: &str = "backup.loaded.not-stored";

/// The part of loading that takes several frames, because runs are replayed.
#[derive(Debug)]
pub(super) struct Restore {
    steps: VecDeque<Step>,
    /// The notice to end with.
    outcome: Notice,
}

#[derive(Debug)]
enum Step {
    Send(Msg),
    /// Keep this run as the user's own, behind the one that is shown.
    KeepRun(String),
}

impl Restore {
    /// Stores the pieces in `loaded`.
    pub(super) fn begin(screens: &mut Screens, loaded: &Work, cx: &mut Context<'_>) -> Restore {
        let mut all = work::collect(screens, cx.model);
        all.extend(loaded.clone());
        let steps = steps(loaded, &all, cx.model).into();
        let mut has_newer = false;
        for (name, text) in loaded {
            has_newer |= put(screens, name, text, cx) == Err(ReadError::Newer);
        }
        cx.model.overlay = None;
        cx.model.dismiss_notice();
        let outcome = if has_newer {
            Notice::bad("backup.loaded.newer", Vec::new())
        } else if super::is_stored() {
            Notice::good(LOADED, Vec::new())
        } else {
            Notice::bad(NOT_STORED, Vec::new())
        };
        Restore { steps, outcome }
    }

    /// Takes the steps that are possible now. Returns whether loading is over.
    pub(super) fn advance(&mut self, cx: &mut Context<'_>) -> bool {
        while cx.model.job.is_none() && !cx.model.assets.is_waiting() {
            let is_problem = |notice: &Notice| {
                ["notice.not-loaded", "notice.not-fetched", "notice.refused", "notice.unplayed"]
                    .contains(&notice.key)
            };
            if let Some(problem) = cx.model.take_notice_if(is_problem) {
                self.outcome = problem;
            }
            match self.steps.pop_front() {
                Some(Step::Send(msg)) => cx.send(msg),
                Some(Step::KeepRun(text)) => cx.model.restore_own_run(text),
                None => {
                    cx.model.notify(self.outcome.clone());
                    if self.outcome.key == LOADED && cx.model.place().is_none() {
                        cx.model.report_gap(0);
                    }
                    cx.run(Command::Render);
                    return true;
                }
            }
        }
        false
    }
}

/// Stores a piece, and makes its screen read it again.
fn put(screens: &mut Screens, name: &str, text: &str, cx: &mut Context<'_>) -> Result<(), ReadError> {
    let (kind, subject) = work::split(name);
    match kind {
        PROGRESS => {
            storage::import::<Records>(PROGRESS, text)?;
            screens.records.load(cx.model);
        }
        TASK => assign::remember(text),
        OPEN_HOMEWORK => cx.model.coursework.homework = Homework::read(text),
        assign::DRAFT => {
            storage::save(name, text);
            screens.assign = assign::Assign::default();
        }
        editor::DRAFT => {
            storage::save(name, text);
            cx.forward(EditorMsg::Restore);
        }
        "homework" => homework::import(name, text)?,
        drill::STORAGE_KEY => screens.drill.import(text)?,
        "lab" => {
            storage::import::<Notebook>(name, text)?;
            screens.lab = None;
        }
        "oncall" => {
            storage::import::<Logbook>(name, text)?;
            screens.incident = None;
        }
        "grades" => {
            storage::import::<Decisions>(name, text)?;
            screens.grading.reload_decisions(cx);
        }
        WHITEBOARD => screens.whiteboard.import(text, cx)?,
        PLAN if !subject.is_empty() => plan::import(subject, text)?,
        _ => {}
    }
    Ok(())
}

/// Opens the pieces that exist only while they are open, and otherwise returns to where the user was.
fn steps(loaded: &Work, all: &Work, model: &Model) -> Vec<Step> {
    let has_runs = [RUN, EARLIER_RUN, ATTEMPT].iter().any(|name| loaded.contains_key(*name));
    // An open lesson has its own copy of its progress.
    let leaves_activity = has_runs || model.profile().card.is_some();
    let mut steps = Vec::new();
    if leaves_activity {
        steps.push(Step::Send(PageMsg::Sandbox.into()));
    }
    if has_runs {
        steps.extend(replay(all));
    }
    // Any other activity would end the attempt.
    if !all.contains_key(ATTEMPT) {
        let place = match (loaded.get(OPEN_HOMEWORK), model.place_of_activity()) {
            (Some(task), _) => Some(Place::Task(task.clone())),
            _ if !leaves_activity => None,
            (_, Some(Place::Lesson(name, _))) => Some(Place::Lesson(name, None)),
            (_, place) => place,
        };
        steps.extend(place.map(|place| Step::Send(place.open())));
    }
    let opens_activity = loaded.contains_key(ATTEMPT) || loaded.contains_key(OPEN_HOMEWORK);
    let page = match loaded.get(PLAN) {
        Some(address) => Some(Page::Plan(address.clone())),
        None if opens_activity => None,
        None => model.page.clone().map(|page| with_loaded_work(page, loaded)),
    };
    steps.extend(page.map(|page| Step::Send(PageMsg::Show(page).into())));
    steps
}

/// The page to return to. Its address must not bring back what has just been replaced.
fn with_loaded_work(page: Page, loaded: &Work) -> Page {
    match page {
        Page::Whiteboard(_) => Page::Whiteboard(String::new()),
        Page::Plan(address) => {
            let edited = plan::edited_plans().into_iter().find(|(_, own)| *own == address);
            let replacement = edited.and_then(|(name, _)| loaded.get(&format!("{PLAN}.{name}")));
            Page::Plan(replacement.cloned().unwrap_or(address))
        }
        other => other,
    }
}

fn replay(all: &Work) -> Vec<Step> {
    let load = |text: &String| Step::Send(OpenMsg::Text(text.clone()).into());
    let keep = |name: &str| all.get(name).cloned().map(Step::KeepRun);
    let attempt = json::texts(&json::parse(all.get(ATTEMPT).cloned()));
    let mut steps = Vec::new();
    if let Some([run, bookmark]) = attempt.as_deref() {
        steps.push(load(run));
        let comparison = all.get(RUN).filter(|text| Dimension::of_text(text).is_some());
        steps.extend(keep(if comparison.is_some() { EARLIER_RUN } else { RUN }));
        steps.push(Step::Send(OpenMsg::Resume(bookmark.clone()).into()));
        // Closing the comparison returns to the attempt.
        steps.extend(comparison.map(|text| Step::Send(CompareMsg::Load(text.clone()).into())));
    } else {
        steps.extend(all.get(EARLIER_RUN).map(load));
        steps.extend(all.get(RUN).map(load));
    }
    steps.extend(keep(EARLIER_RUN));
    steps
}
