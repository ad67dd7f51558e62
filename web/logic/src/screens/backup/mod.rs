//! Saves all of a user's work to one file, and loads it again.
//!
//! Loading adds the pieces that this browser lacks. If a piece differs, nothing is loaded until the user has chosen
//! whether to take it. Stored work is then merged: first answers and the attempt that is further on stay, and a notice
//! names what did not. Only runs are replaced.
//!
//! A new kind of work needs a row in `kinds.rs`, and an event in `screens/saving_tests/sequences.rs`.
//!
//! Left out: preferences, and the submissions and gradebook that a teacher is grading.

pub mod file;
#[cfg(test)]
mod further_tests;
mod kinds;
mod restore;
#[cfg(test)]
mod tests;
pub mod title;
mod work;

pub(crate) use file::is_backup;

use super::view_state::View;
use super::{Command, Context, Screens, drafts, drill, files, homework, plan};
use crate::model::{Model, Notice, Overlay, PageMsg};
use crate::{browser, storage};
use file::FileError;
use kinds::Kind;
use kraftscope_core::short::ShortMap;
use kraftscope_messages::files::File;
use restore::Restore;
use serde::{Deserialize, Serialize};
use work::Work;

/// Messages for the dialog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BackupMsg {
    /// Download the file.
    Save,
    /// Load this file.
    Read(Vec<File>),
    /// Select or deselect the differing piece with this name.
    Toggle(String),
    /// Load the new pieces and the selected ones.
    Replace,
    /// Load only the new pieces.
    Keep,
}

/// The dialog's state.
#[derive(Debug, Default)]
pub struct Backup {
    pub stage: Stage,
    /// The stored stage has been read.
    is_loaded: bool,
    restore: Option<Restore>,
    /// The user has been told that work is not stored.
    has_warned: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stage {
    #[default]
    Start,
    Downloaded,
    NothingToSave,
    NothingNew,
    Failed(FileError),
    /// The file is too large to store, so it has to be chosen again after a reload.
    #[serde(skip)]
    Choosing(Choice),
}

/// The stage, as it is stored.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredStage {
    stage: Stage,
}

impl View for StoredStage {
    const KEY: &str = "view.backup";
}

/// A file that differs from the work in this browser.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The file's pieces that are new or differ.
    pieces: Work,
    /// The names of those that differ, and whether each is selected for loading.
    pub conflicts: ShortMap<String, bool>,
}

/// Whether work can be saved and loaded. A course system and a live cluster keep their own state.
pub fn is_available(model: &Model) -> bool {
    !model.is_live() && !browser::is_in_course()
}

/// Whether the browser has stored all work so far, and accepts more.
pub fn is_stored() -> bool {
    unsaved_work().is_empty() && storage::has_space()
}

fn unsaved_work() -> Vec<String> {
    let drafts = storage::refused_names().into_iter().filter(|name| work::is_entry(name));
    drafts.chain(storage::unsaved_names()).collect()
}

impl Backup {
    /// Whether to warn that something could not be stored. One warning lasts until storing works again, or until a reload.
    pub fn take_warning(&mut self) -> bool {
        !std::mem::replace(&mut self.has_warned, true)
    }

    /// Warns in the same update in which work could not be stored.
    pub(super) fn warn_if_unsaved(&mut self, cx: &mut Context<'_>) {
        self.has_warned = self.has_warned && !is_stored();
        // Drills have their own warning about results that cannot be read.
        let needs_warning = |name: &String| name != drill::STORAGE_KEY || !storage::is_blocked(name);
        let Some(name) = unsaved_work().into_iter().find(needs_warning) else { return };
        if !self.take_warning() {
            return;
        }
        if storage::is_blocked(&name) {
            cx.model.notify(Notice::bad("notice.newer-work", Vec::new()));
        } else {
            cx.model.warn_not_stored();
        }
        cx.run(Command::Render);
    }

    fn show(&mut self, stage: Stage) {
        let stored = if let Stage::Choosing(_) = stage { Stage::Start } else { stage.clone() };
        StoredStage { stage: stored }.store();
        self.stage = stage;
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if !std::mem::replace(&mut self.is_loaded, true) {
            self.stage = StoredStage::load().stage;
        }
        let dialog = cx.model.assets.awaited_place().map_or(&cx.model.overlay, |place| &place.dialog);
        if *dialog != Some(Overlay::Backup) && self.stage != Stage::Start {
            self.show(Stage::Start);
        }
        if self.restore.take_if(|restore| restore.advance(cx)).is_some() {
            self.has_warned |= cx.model.notice().is_some_and(|notice| notice.key == restore::NOT_STORED);
        }
    }
}

pub(super) fn update(screens: &mut Screens, msg: BackupMsg, cx: &mut Context<'_>) {
    if cx.model.overlay != Some(Overlay::Backup) {
        cx.send(PageMsg::Open(Overlay::Backup));
    }
    if !is_available(cx.model) {
        return;
    }
    // A tab that the browser had frozen has missed the other tabs' progress.
    screens.records.load(cx.model);
    let stage = match (msg, std::mem::take(&mut screens.backup.stage)) {
        (BackupMsg::Save, _) => save(cx),
        (BackupMsg::Read(files), _) => match file::read(&files::text_of(&files).unwrap_or_default()) {
            Ok(pieces) => compare(screens, pieces, cx),
            Err(error) => Stage::Failed(error),
        },
        (BackupMsg::Toggle(name), Stage::Choosing(mut choice)) => {
            if let Some(is_selected) = choice.conflicts.get_mut(&name) {
                *is_selected = !*is_selected;
            }
            Stage::Choosing(choice)
        }
        (BackupMsg::Replace, Stage::Choosing(Choice { mut pieces, conflicts })) => {
            pieces.retain(|name, _| conflicts.get(name) != Some(&false));
            load(screens, &pieces, cx)
        }
        (BackupMsg::Keep, Stage::Choosing(Choice { mut pieces, conflicts })) => {
            pieces.retain(|name, _| !conflicts.contains_key(name));
            load(screens, &pieces, cx)
        }
        (BackupMsg::Toggle(_) | BackupMsg::Replace | BackupMsg::Keep, stage) => stage,
    };
    screens.backup.show(stage);
}

fn save(cx: &mut Context<'_>) -> Stage {
    let work = work::collect(cx.model);
    // An empty file could overwrite the one that the user meant to load.
    if work.is_empty() {
        return Stage::NothingToSave;
    }
    cx.run(Command::Download(file::NAME.to_owned(), file::write(&work).into_bytes()));
    Stage::Downloaded
}

/// Loads a file's pieces, unless that would replace any work.
fn compare(screens: &mut Screens, mut pieces: Work, cx: &mut Context<'_>) -> Stage {
    let here = work::collect(cx.model);
    pieces.retain(|name, text| here.get(name) != Some(text));
    let kind_of_included = |name: &str, text: &str| {
        Kind::find(name).filter(|kind| here.get(name).is_some_and(|own| (kind.includes)(own, text)))
    };
    // A piece that adds nothing needs no decision. It is reported as left out, unless it is an older version.
    pieces
        .retain(|name, text| kind_of_included(name, text).is_none_or(|kind| (kind.lacks)(&here[name], text)));
    if here.contains_key(work::OPEN_HOMEWORK) {
        pieces.remove(work::OPEN_HOMEWORK);
    }
    pieces.retain(|name, text| match work::split(name) {
        (work::PLAN, plan) if !plan.is_empty() => !plan::is_imported(plan, text),
        _ => drafts::kind_of_old_piece(name).is_none_or(|kind| !kind.drafts().contains(text)),
    });
    let mut conflicts = ShortMap::new();
    for (name, text) in &pieces {
        // Drafts and plans are added beside those that are here.
        if let Some(own) = here.get(name)
            && !matches!(work::split(name).0, "drafts" | work::PLAN)
            && kind_of_included(name, text).is_none()
        {
            let is_anothers = work::split(name).0 == "homework" && homework::names_differ([own, text]);
            conflicts.insert(name.clone(), !is_anothers);
        }
    }
    if conflicts.is_empty() {
        return load(screens, &pieces, cx);
    }
    cx.load_catalog();
    cx.run(Command::Focus("overlay-close".to_owned()));
    Stage::Choosing(Choice { pieces, conflicts })
}

fn load(screens: &mut Screens, pieces: &Work, cx: &mut Context<'_>) -> Stage {
    if pieces.is_empty() {
        cx.run(Command::Focus("overlay-close".to_owned()));
        return Stage::NothingNew;
    }
    screens.backup.restore = Some(Restore::begin(screens, pieces, cx));
    Stage::Start
}
