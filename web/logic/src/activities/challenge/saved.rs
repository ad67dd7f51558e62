//! A challenge as it is stored, in addition to its run.

use super::task::{SavedTask, hidden, task_words};
use super::{ChallengeState, challenge_named, own_words};
use crate::model::activity::Activity;
use crate::model::opening::OpenError;
use crate::model::saved::SavedStage;
use crate::model::{Model, Msg};
use kraftscope_tutorials::{Beginning, Challenge};
use serde::{Deserialize, Serialize};

/// The kind under which it is stored.
pub(crate) const KIND: &str = "challenge";

/// A stored [`ChallengeState`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct SavedChallenge {
    /// The name of a built-in challenge, or the text of another. A task has its own.
    pub(crate) challenge: String,
    pub(crate) task: Option<SavedTask>,
    pub(crate) hints: usize,
    pub(crate) shown: bool,
    pub(crate) solved: Option<u32>,
}

impl SavedChallenge {
    pub(super) fn of(state: &ChallengeState) -> SavedChallenge {
        let ChallengeState {
            definition,
            words,
            homework,
            hints,
            shown,
            solved,
            // These follow from the challenge and its run.
            next: _,
            reached: _,
            actions: _,
            forbidden: _,
            begins: _,
            is_before_start: _,
            // A reload pauses.
            settle_until: _,
        } = state;
        let challenge = match (homework, words.name.as_str()) {
            (Some(_), _) => String::new(),
            (None, "") => definition.text(),
            (None, name) => name.to_owned(),
        };
        let task = homework.as_ref().map(SavedTask::of);
        SavedChallenge { challenge, task, hints: *hints, shown: *shown, solved: *solved }
    }
}

/// Opens a stored attempt.
pub(crate) fn restore(
    model: &mut Model,
    saved: SavedChallenge,
    stage: SavedStage,
    again: Msg,
) -> Result<(), OpenError> {
    let SavedChallenge { challenge, task, hints, shown, solved } = saved;
    let homework = task.map(SavedTask::restore).transpose().map_err(OpenError::Invalid)?;
    let (definition, words) = match &homework {
        Some(open) => (hidden(&open.task.definition), task_words(model, &open.task, again)?),
        None if Challenge::is_challenge(&challenge) => {
            let definition =
                Challenge::read(&challenge).map_err(|error| OpenError::Invalid(error.to_string()))?;
            let words = own_words(&definition);
            (definition, words)
        }
        None => challenge_named(model, &challenge, again)?,
    };
    let session = stage.session().map_err(OpenError::Invalid)?;
    let start = definition.history_before(session.history()).map_err(OpenError::Invalid)?;
    let goals = definition.goals.clone();
    let fresh = ChallengeState::new(definition, words, Beginning::of(&start));
    let reached = vec![solved.is_some(); goals.len()];
    let actions = solved.unwrap_or_default();
    let mut attempt = ChallengeState { homework, hints, shown, solved, reached, actions, ..fresh };
    attempt.translate(model);
    model.enter(attempt, session);
    model.show_fitting_scene(&goals);
    model.await_stage(stage);
    Ok(())
}
