//! Offers other answers than Kafka's, on a Why card and in a drill, and asks the worker what they would do.
//!
//! The model plays a harmful run. This screen shows only the buttons, the wait, and a search that has found nothing.

mod alternatives;
#[cfg(test)]
mod tests;
mod view;

use super::{Client, Context};
use crate::activities::open::OpenMsg;
use crate::address::Place;
use crate::model::{Model, WhyMsg};
use kraftscope_core::decision::Decision;
use kraftscope_core::rule;
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_tutorials::drill::{Choice, Question};
use std::cell::RefCell;
use std::rc::Rc;

/// The element id of the text below the buttons.
const RESULT: &str = "override-result";

/// An answer to try.
#[derive(Clone, Debug, PartialEq)]
pub struct Attempt {
    /// A drill's run; `None` for the run on the stage.
    run: Option<Rc<str>>,
    /// The decision to replace.
    decision: Rc<Decision>,
    rule_override: rule::Override,
}

impl Attempt {
    /// A wrong answer to a drill's question. `None` if it is right, or if the simulator cannot impose it.
    pub(super) fn of_choice(question: &Question, choice: Choice) -> Option<Attempt> {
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

#[derive(Debug, PartialEq)]
enum Status {
    Searching,
    Harmless,
    Failed(String),
}

/// The latest attempt, for as long as its decision is on the screen.
#[derive(Debug, Default)]
pub struct Overrides {
    latest: Option<(Attempt, Status)>,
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
        self.latest = Some((attempt, Status::Searching));
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        self.sync(cx);
        let Some((attempt, _)) = self.latest.take() else { return };
        match response {
            Ok(Reply::Consequence(Some(run))) => cx.send(OpenMsg::Text(run)),
            Ok(_) => self.latest = Some((attempt, Status::Harmless)),
            Err(why) => self.latest = Some((attempt, Status::Failed(why))),
        }
        if self.latest.is_some() {
            // This scrolls the text into view.
            cx.focus(RESULT);
        }
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        let Some((attempt, _)) = &self.latest else { return };
        if self.place != cx.model.place()
            || self.cue != cx.model.cue_index()
            || (attempt.run.is_none() && !self.on_offer(cx.model).contains(attempt))
        {
            self.dismiss(cx);
        }
    }

    /// The attempts that the Why card offers.
    fn on_offer(&self, model: &Model) -> Vec<Attempt> {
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
        if let Some((_, Status::Searching)) = self.latest.take() {
            cx.cancel(Client::Override);
        }
    }
}
