//! A what-if as it is stored: each assumption, and the stage on which it was chosen. A reload chooses them again.

use super::assumption::{Assumption, Change};
use super::{assumption_of, start_what_if, what_if_offers};
use crate::model::saved::SavedStage;
use crate::model::{ActMsg, Model};
use serde::{Deserialize, Serialize};

/// The kind under which it is stored.
pub(crate) const KIND: &str = "what-if";

/// One choice of the user.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Step {
    /// The what-if's own stage at that moment. The first choice is made on the frame beneath.
    stage: Option<SavedStage>,
    choice: Choice,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Choice {
    /// One of the offers: its name, and how many with that name come before it.
    Offer(String, usize),
    /// Actions, as scenario lines.
    Actions(Vec<String>),
    /// An action on the open message.
    Message(String),
    /// Scenario lines that wait.
    Wait(Vec<String>),
}

/// The steps of the open what-if, if there is one, and then this choice.
pub(super) fn steps_with(model: &Model, assumption: &Assumption) -> Vec<Step> {
    let open = model.activity.what_if();
    let mut steps = open.map(|open| open.steps.clone()).unwrap_or_default();
    let stage = open.map(|_| model.save_stage());
    steps.extend(Choice::of(assumption, model).map(|choice| Step { stage, choice }));
    steps
}

/// Opens a stored what-if above the open frame. It ends early at a choice that is no longer possible.
pub(crate) fn restore(model: &mut Model, steps: Vec<Step>) {
    for Step { stage, choice } in steps {
        if let Some(stage) = stage {
            model.await_stage(stage);
            model.continue_restoring();
        }
        if choice.assumption(model).is_none_or(|assumption| start_what_if(model, assumption).is_err()) {
            return;
        }
    }
}

impl Choice {
    fn of(assumption: &Assumption, model: &Model) -> Option<Choice> {
        let line = |action| model.session.line(action);
        if let Some(index) = offers_named(model, assumption.name).position(|offer| offer == *assumption) {
            return Some(Choice::Offer(assumption.name.to_owned(), index));
        }
        Some(match &assumption.change {
            Change::Actions(actions) => Choice::Actions(actions.iter().map(line).collect()),
            Change::Message { action, .. } => Choice::Message(line(action)),
            Change::Lines(lines) => Choice::Wait(lines.clone()),
            // Only an offer has these.
            Change::Timeout(_) | Change::SplitVote | Change::Election(_) | Change::Setup(_) => return None,
        })
    }

    fn assumption(self, model: &Model) -> Option<Assumption> {
        let read = |line: &String| model.session.read(line).ok();
        match self {
            Choice::Offer(name, index) => offers_named(model, &name).nth(index),
            Choice::Actions(lines) => {
                let actions: Option<Vec<_>> = lines.iter().map(read).collect();
                Some(Assumption::of_actions(&actions?.concat()))
            }
            Choice::Message(line) => assumption_of(model, &ActMsg::Intercept(*read(&line)?.first()?).into()),
            Choice::Wait(lines) => Some(Assumption::new("wait", &[], Change::Lines(lines))),
        }
    }
}

fn offers_named(model: &Model, name: &str) -> impl Iterator<Item = Assumption> {
    what_if_offers(model).all.into_iter().filter(move |offer| offer.name == name)
}
