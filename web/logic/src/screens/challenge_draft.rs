//! The state of the dialog that creates a challenge from the user's run. Its view is
//! `view/activities/challenge/authoring.rs`.

use super::Context;
use super::drafts::{DraftMsg, Kind, OpenDraft};
use super::view_state::{View, ViewState};
use crate::activities::challenge::authoring::{Draft, reached_since};
use crate::model::{Model, Overlay};
use serde::{Deserialize, Serialize};

/// Messages for the dialog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChallengeDraftMsg {
    /// The title so far.
    Title(String),
    /// The instructions so far.
    Task(String),
    /// Make this condition a goal, or stop.
    Toggle(String),
    /// Choose or delete a draft.
    Drafts(DraftMsg),
}

/// The dialog's state.
#[derive(Debug, Default)]
pub struct ChallengeDraft {
    dialog: ViewState<Dialog>,
    /// The conditions that the user's actions have brought about. `None` until the dialog is open and its run replayed.
    reached: Option<Vec<String>>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
struct Dialog(OpenDraft);

impl View for Dialog {
    const KEY: &str = "view.challenge-draft";
}

impl ChallengeDraft {
    pub fn open_draft(&self) -> &OpenDraft {
        &self.dialog.0
    }

    pub fn reached(&self) -> Option<&[String]> {
        self.reached.as_deref()
    }

    /// The draft for this run. Its other goals stay stored, for the run that they belong to.
    pub fn draft(&self) -> Draft {
        let mut draft = Draft::read(self.dialog.0.text());
        draft.goals.retain(|goal| self.reached().unwrap_or_default().contains(goal));
        draft
    }

    /// Whether the draft has goals that this run does not reach.
    pub fn has_goals_of_another_run(&self) -> bool {
        Draft::read(self.dialog.0.text()).goals != self.draft().goals
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if cx.model.overlay != Some(Overlay::Make) {
            self.reached = None;
        } else if self.reached.is_none() && cx.model.job.is_none() {
            self.dialog.0.resume(Kind::Challenge);
            self.reached = reached_in_own_run(cx.model);
        }
        self.dialog.save();
    }

    pub(super) fn update(&mut self, msg: ChallengeDraftMsg) {
        let open = &mut self.dialog.0;
        let mut draft = Draft::read(open.text());
        match msg {
            ChallengeDraftMsg::Title(title) => draft.title = title,
            ChallengeDraftMsg::Task(task) => draft.task = task,
            ChallengeDraftMsg::Toggle(goal) if draft.goals.contains(&goal) => {
                draft.goals.retain(|other| *other != goal)
            }
            ChallengeDraftMsg::Toggle(goal) => draft.goals.push(goal),
            ChallengeDraftMsg::Drafts(msg) => return open.update(Kind::Challenge, msg),
        }
        open.edit(Kind::Challenge, if draft == Draft::default() { String::new() } else { draft.text() });
    }
}

/// What the user has brought about. Under a page, an activity in which they have done nothing gives way to their own run.
/// `None` while that is loading.
fn reached_in_own_run(model: &mut Model) -> Option<Vec<String>> {
    let reached = reached_since(&model.session);
    if !reached.is_empty() || model.page.is_none() || !model.is_guided() || model.presentation.is_on {
        return Some(reached);
    }
    let cover = (model.page.take(), model.overlay.take());
    model.leave_guided();
    model.continue_restoring();
    (model.page, model.overlay) = cover;
    model.job.is_none().then(|| reached_since(&model.session))
}
