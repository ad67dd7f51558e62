//! Puts pieces of work into the running page. It does not reload, so it also works where the browser stores nothing.

use super::kinds::Kind;
use super::title;
use super::work::{self, ATTEMPT, COPY, EARLIER_RUN, OPEN_HOMEWORK, PLAN, RUN, TASK, Work};
use crate::activities::compare::CompareMsg;
use crate::activities::open::Open;
use crate::activities::restore::{RestoreMsg, migrate};
use crate::address::{Page, Place};
use crate::model::coursework::homework::Homework;
use crate::model::saved::{SavedFrame, SavedStage};
use crate::model::{Effect, Model, Msg, Notice, PageMsg};
use crate::screens::{Command, Context, Screens, assign, drafts, plan};
use crate::storage::ReadError;
use kraftscope_core::compare::Dimension;
use std::collections::VecDeque;

/// The key of the notice that all went well.
const LOADED: &str = "backup.loaded";
/// The key of the notice that names what was left out.
const LEFT_OUT: &str = "backup.loaded.left-out";
/// The key of the notice that takes the place of the usual warning about storage.
pub(super) const NOT_STORED: &str = "backup.loaded.not-stored";

/// The part of loading that takes several frames, because runs are replayed.
#[derive(Debug)]
pub(super) struct Restore {
    steps: VecDeque<Step>,
    /// The notice to end with.
    outcome: Notice,
    /// The pieces of which the file's or the browser's version was not kept whole.
    left_out: Vec<String>,
}

#[derive(Debug)]
enum Step {
    Send(Msg),
    /// Make the run with this text the user's own.
    Run(String),
    /// Open this frame above it.
    Frame(Box<SavedFrame>),
}

impl Restore {
    /// Stores the pieces in `loaded`.
    pub(super) fn begin(screens: &mut Screens, loaded: &Work, cx: &mut Context<'_>) -> Restore {
        let before = work::collect(cx.model);
        let mut all = before.clone();
        all.extend(loaded.clone());
        let steps = steps(loaded, &all, cx.model).into();
        let mut has_newer = false;
        for (name, text) in loaded {
            has_newer |= put(screens, name, text, cx) == Err(ReadError::Newer);
        }
        let left_out = left_out(&before, loaded, &work::collect(cx.model));
        cx.model.overlay = None;
        cx.model.dismiss_notice();
        let outcome = if has_newer {
            Notice::bad("backup.loaded.newer", Vec::new())
        } else if super::is_stored() {
            Notice::good(LOADED, Vec::new())
        } else {
            Notice::bad(NOT_STORED, Vec::new())
        };
        Restore { steps, outcome, left_out }
    }

    /// Takes the steps that are possible now. Returns whether loading is over.
    pub(super) fn advance(&mut self, cx: &mut Context<'_>) -> bool {
        if !self.left_out.is_empty() {
            cx.load_catalog();
            let catalog = &cx.model.coursework.catalog;
            if catalog.entries.is_empty() && catalog.error.is_none() {
                return false;
            }
        }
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
                Some(Step::Run(text)) => {
                    let kept = cx.model.shelf.kept.runs.iter().find(|kept| kept.run == text).cloned();
                    cx.model.show_stored_run(kept.unwrap_or_else(|| SavedStage::of_run(text, None)));
                    cx.perform(vec![Effect::Save]);
                }
                Some(Step::Frame(frame)) => cx.send(RestoreMsg::frame(*frame, cx.model)),
                None => {
                    if self.outcome.key == LOADED && !self.left_out.is_empty() {
                        self.outcome =
                            Notice::bad(LEFT_OUT, vec![("items", title::list(&self.left_out, cx.model))]);
                    }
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

/// The loaded pieces whose merge has lost something of either side.
fn left_out(before: &Work, loaded: &Work, after: &Work) -> Vec<String> {
    let has_lost = |name: &&String| {
        let Some((kind, merged)) = Kind::find(name).zip(after.get(*name)) else { return false };
        [before, loaded].iter().filter_map(|side| side.get(*name)).any(|side| (kind.lacks)(merged, side))
    };
    loaded.keys().filter(has_lost).cloned().collect()
}

/// Stores a piece, and makes its screen read it again.
fn put(screens: &mut Screens, name: &str, text: &str, cx: &mut Context<'_>) -> Result<(), ReadError> {
    if let Some(kind) = Kind::find(name) {
        (kind.import)(name, text)?;
        (kind.refresh)(screens, cx);
        return Ok(());
    }
    let (kind, subject) = work::split(name);
    match kind {
        TASK => assign::import_task(text)?,
        COPY => plan::shelf::mark_as_copy(subject.to_owned()),
        OPEN_HOMEWORK => cx.model.coursework.homework = Homework::read(text),
        _ if let Some(kind) = drafts::kind_of_old_piece(name) => kind.import(text)?,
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
        None => model.page.clone(),
    };
    steps.extend(page.map(|page| Step::Send(PageMsg::Show(page).into())));
    steps
}

/// Opens the user's own run, an attempt above it, and a comparison above that.
fn replay(all: &Work) -> Vec<Step> {
    let runs = [EARLIER_RUN, RUN].into_iter().filter_map(|name| all.get(name).cloned());
    let (comparisons, runs): (Vec<_>, Vec<_>) = runs.partition(|text| Dimension::of_text(text).is_some());
    let attempt =
        all.get(ATTEMPT).and_then(|text| match serde_json::from_str::<Vec<String>>(text).as_deref() {
            Ok([run, bookmark]) => migrate::frame(run.clone(), None, bookmark),
            _ => serde_json::from_str(text).ok(),
        });
    let mut steps = Vec::from_iter(runs.into_iter().map(Step::Run));
    steps.extend(attempt.map(|frame| Step::Frame(Box::new(frame))));
    steps.extend(comparisons.into_iter().map(|text| Step::Send(CompareMsg::Load(text).into())));
    steps
}
