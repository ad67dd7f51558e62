//! All of a user's work, as named pieces that can be loaded separately.

use super::kinds::Kind;
use crate::activities::compare;
use crate::model::Model;
use crate::model::coursework::{PROGRESS, name_of};
use crate::model::navigation::{idle_genesis, sandbox_genesis};
use crate::model::saved::{SavedFrame, SavedStage};
use crate::model::shelf::Change;
use crate::run::session::{Session, has_actions};
use crate::screens::{assign, drafts, plan, shelf};
use crate::storage;
use kraftscope_core::short::ShortMap;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_grading::Task;
use kraftscope_tutorials::Chapter;

/// The text of each piece, by its name: a kind, and for most kinds a dot and a subject, as in `lab.vote`.
pub(super) type Work = ShortMap<String, String>;

/// The user's own run.
pub(super) const RUN: &str = "run";
/// The run that a comparison has suspended, or a link has replaced.
pub(super) const EARLIER_RUN: &str = "earlier-run";
/// The frame of the open challenge. Before format 5, it is a JSON array of its run and its bookmark.
pub(super) const ATTEMPT: &str = "attempt";
/// With a subject, the lecturer's plan of that name. Before format 5 also an edited built-in plan, and without a subject
/// the address of the open one.
pub(super) const PLAN: &str = "plan";
/// Marks the plan with its subject as a copy of another.
pub(super) const COPY: &str = "copy";
/// The task of the current homework. The work on it is another piece.
pub(super) const OPEN_HOMEWORK: &str = "open-homework";
/// A task that the user has set.
pub(super) const TASK: &str = "task";

/// The kind and the subject of a piece.
pub(super) fn split(name: &str) -> (&str, &str) {
    name.split_once('.').unwrap_or((name, ""))
}

/// Whether a value that is stored under this name is a piece.
pub(super) fn is_entry(name: &str) -> bool {
    Kind::find(name).is_some()
}

/// Whether this release can load the piece.
pub(super) fn is_known(name: &str) -> bool {
    is_entry(name)
        || drafts::kind_of_old_piece(name).is_some()
        || matches!(name.split_once('.'), Some((TASK | PLAN | COPY, _)))
        || [RUN, EARLIER_RUN, ATTEMPT, PLAN, OPEN_HOMEWORK].contains(&name)
}

/// The work in this tab, including what the browser has refused to store.
pub(super) fn collect(model: &Model) -> Work {
    let mut work = Work::new();
    for name in storage::names().into_iter().filter(|name| is_entry(name)) {
        work.extend(storage::load(&name).filter(|text| !text.is_empty()).map(|text| (name, text)));
    }
    // 0.1 stored one record for all written lessons, which applies only to the lesson that its tab had open.
    for record in model.coursework.records.iter().filter(|record| name_of(record) != Chapter::OWN.name) {
        work.insert(format!("{PROGRESS}.{}", name_of(record)), record.clone());
    }
    for text in assign::remembered() {
        work.extend(Task::read(&text).ok().map(|task| (format!("{TASK}.{}", task.id()), text)));
    }
    for (name, address) in plan::own_plans() {
        if plan::shelf::is_copy(&name) {
            work.insert(format!("{COPY}.{name}"), true.to_string());
        }
        work.insert(format!("{PLAN}.{name}"), address);
    }
    work.extend(
        model
            .coursework
            .homework
            .as_ref()
            .map(|homework| (OPEN_HOMEWORK.to_owned(), homework.text.to_string())),
    );
    if model.profile().is_attempt {
        let stage = SavedStage::of_run(model.text(), model.view_name());
        work.extend(
            serde_json::to_string(&SavedFrame { stage, ..model.save_frame() })
                .map(|frame| (ATTEMPT.to_owned(), frame)),
        );
    }
    // A run's text lacks its branches and its scene.
    let own = model.save_own_stage();
    let has_scene = own.scene.as_deref().is_some_and(|scene| scene != "cluster");
    if own.has_branches() || (own.is_work() && has_scene) {
        let mut kept = model.shelf.kept.clone();
        kept.apply(&Change::KeepRun(own));
        work.insert(shelf::KEY.to_owned(), storage::Work::write(&kept));
    }
    work.extend([RUN, EARLIER_RUN].map(str::to_owned).into_iter().zip(own_runs(model)));
    work
}

/// The user's comparison and the runs that they have changed, the latest first.
fn own_runs(model: &Model) -> Vec<String> {
    let mut runs = Vec::new();
    if !model.is_untouched_welcome() {
        runs.push(model.own_stage().text());
    }
    // An action that was undone is still the user's work, in another branch.
    runs.retain(|text| !is_default_run(text) || model.own_stage().session.has_actions_elsewhere());
    compare::latest_text(model).into_iter().chain(runs).collect()
}

fn is_default_run(text: &str) -> bool {
    let defaults = [Genesis::default(), sandbox_genesis(), idle_genesis()];
    !has_actions(text) && Session::begin(text).is_ok_and(|(session, _)| defaults.contains(session.genesis()))
}
