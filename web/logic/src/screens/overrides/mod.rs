//! Offers other answers than Kafka's, on a Why card and in a drill, and asks the worker what they would do.
//!
//! The model plays a harmful run. This screen shows only the buttons, the wait, and a search that has found nothing.

mod alternatives;
#[cfg(test)]
mod tests;

use super::view_state::View;
use super::{Client, Context};
use crate::activities::open::OpenMsg;
use crate::address::Place;
use crate::model::{Model, WhyMsg};
use kraftscope_core::decision::Decision;
use kraftscope_core::rule;
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_tutorials::drill::{Choice, Question};
use serde::{Deserialize, Serialize};
use std::cell::RefCell;
use std::rc::Rc;

/// The element id of the text below the buttons.
pub const RESULT: &str = "override-result";

/// An answer to try.
#[derive(Clone, Debug, PartialEq)]
pub struct Attempt {
    /// A drill's run; `None` for the run on the stage.
    run: Option<Rc<str>>,
    /// The decision to replace.
    pub decision: Rc<Decision>,
    pub rule_override: rule::Override,
}

impl Attempt {
    /// A wrong answer to a drill's question. `None` if it is right, or if the simulator cannot impose it.
    pub fn of_choice(question: &Question, choice: Choice) -> Option<Attempt> {
        if choice == question.key {
            return None;
        }
        Some(Attempt {
            run: Some(question.run.as_str().into()),
            decision: Rc::new(question.decision.clone()),
            rule_override: question.rule_override(choice)?,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Status {
    Searching,
    Harmless,
    Failed(String),
}

/// An attempt that was made, without its run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Trial {
    event: u64,
    rule_override: rule::Override,
    is_in_drill: bool,
    pub status: Status,
}

impl Trial {
    pub fn is_of(&self, attempt: &Attempt) -> bool {
        (self.event, self.rule_override, self.is_in_drill)
            == (attempt.decision.event.0, attempt.rule_override, attempt.run.is_some())
    }
}

/// The latest trial, once its search is over.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredTrial {
    trial: Option<Trial>,
}

impl View for StoredTrial {
    const KEY: &str = "view.override";
}

/// The latest attempt, for as long as its decision is on the screen.
#[derive(Debug, Default)]
pub struct Overrides {
    pub latest: Option<Trial>,
    /// The stored trial has been read.
    is_loaded: bool,
    /// Where it was made.
    place: Option<Place>,
    /// The cue at which it was made, in a class.
    cue: Option<usize>,
    /// The decision that the Why card showed last, and its attempts.
    offered: RefCell<Option<(Decision, Vec<Attempt>)>>,
}

impl Overrides {
    pub(super) fn update(&mut self, attempt: Attempt, cx: &mut Context<'_>) {
        self.dismiss(cx);
        if attempt.run.is_none() {
            cx.send(WhyMsg::Hold);
        }
        let run = attempt.run.as_deref().map_or_else(|| cx.model.session.text(), str::to_owned);
        cx.ask(
            Client::Override,
            Request::Override { run, event: attempt.decision.event.0, rule_override: attempt.rule_override },
        );
        self.place = cx.model.place();
        self.cue = cx.model.cue_index();
        self.latest = Some(Trial {
            event: attempt.decision.event.0,
            rule_override: attempt.rule_override,
            is_in_drill: attempt.run.is_some(),
            status: Status::Searching,
        });
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        self.sync(cx);
        let Some(trial) = self.latest.take() else { return };
        let status = match response {
            Ok(Reply::Consequence(Some(run))) => return cx.send(OpenMsg::Text(run)),
            Ok(_) => Status::Harmless,
            Err(why) => Status::Failed(why),
        };
        self.latest = Some(Trial { status, ..trial });
        StoredTrial { trial: self.latest.clone() }.store();
        // This scrolls the text into view.
        cx.focus(RESULT);
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        // A Why card has its decision only once the run has loaded.
        if !self.is_loaded && cx.model.job.is_none() && !cx.model.assets.is_waiting() {
            self.is_loaded = true;
            self.latest = StoredTrial::load().trial;
            self.place = cx.model.place();
            self.cue = cx.model.cue_index();
        }
        let Some(trial) = &self.latest else { return };
        if self.place != cx.model.place()
            || self.cue != cx.model.cue_index()
            || (!trial.is_in_drill && !self.on_offer(cx.model).iter().any(|attempt| trial.is_of(attempt)))
        {
            self.dismiss(cx);
        }
    }

    /// The attempts that the Why card offers.
    pub fn on_offer(&self, model: &Model) -> Vec<Attempt> {
        let card = model.why_contents();
        let Some(shown) = card.as_ref().and_then(|card| card.decision()) else { return Vec::new() };
        if !model.may_override() {
            return Vec::new();
        }
        let mut offered = self.offered.borrow_mut();
        offered.take_if(|(known, _)| known != shown);
        offered.get_or_insert_with(|| (shown.clone(), alternatives::of(&model.session, shown))).1.clone()
    }

    /// Forgets the attempt, so that its result cannot interrupt what the user does next.
    pub(super) fn dismiss(&mut self, cx: &mut Context<'_>) {
        match self.latest.take().map(|trial| trial.status) {
            Some(Status::Searching) => cx.cancel(Client::Override),
            Some(Status::Harmless | Status::Failed(_)) => StoredTrial::default().store(),
            None => {}
        }
    }
}
