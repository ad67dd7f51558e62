//! Offers other answers than Kafka's, on a Why card and in a drill, and asks the worker what they would do.
//!
//! The model plays a harmful run. This screen shows only the buttons, the wait, and a search that has found nothing.

mod alternatives;
#[cfg(test)]
mod tests;
mod view;

use super::{Client, Context};
use crate::address::Place;
use crate::model::{RunMsg, WhyMsg};
use kraftscope_core::decision::Decision;
use kraftscope_core::rule;
use kraftscope_messages::{Reply, Request, Response};
use std::rc::Rc;

/// The element id of the text below the buttons.
const RESULT: &str = "what-if-result";

/// An answer to try.
#[derive(Clone, Debug, PartialEq)]
pub struct Attempt {
    /// A drill's run; `None` for the run on the stage.
    run: Option<Rc<str>>,
    decision: Rc<Decision>,
    what_if: rule::WhatIf,
}

#[derive(Debug, PartialEq)]
enum Status {
    Searching,
    Harmless,
    Failed(String),
}

/// The latest attempt, for as long as its decision is on the screen.
#[derive(Debug, Default)]
pub struct WhatIf {
    latest: Option<(Attempt, Status)>,
    /// Where it was made.
    place: Option<Place>,
}

impl WhatIf {
    pub(super) fn update(&mut self, attempt: Attempt, cx: &mut Context<'_>) {
        self.dismiss(cx);
        if attempt.run.is_none() {
            cx.send(WhyMsg::Hold);
        }
        let run = attempt.run.as_deref().map_or_else(|| cx.model.session.text(), str::to_owned);
        cx.ask(
            Client::WhatIf,
            Request::WhatIf { run, event: attempt.decision.event.0, what_if: attempt.what_if },
        );
        self.place = cx.model.place();
        self.latest = Some((attempt, Status::Searching));
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        self.sync(cx);
        let Some((attempt, _)) = self.latest.take() else { return };
        match response {
            Ok(Reply::Consequence(Some(run))) => cx.send(RunMsg::Load(run)),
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
        let is_on_card =
            || cx.model.why_contents().is_some_and(|card| card.decision() == Some(&*attempt.decision));
        if self.place != cx.model.place() || (attempt.run.is_none() && !is_on_card()) {
            self.dismiss(cx);
        }
    }

    /// Forgets the attempt, so that its result cannot interrupt what the user does next.
    pub(super) fn dismiss(&mut self, cx: &mut Context<'_>) {
        if let Some((_, Status::Searching)) = self.latest.take() {
            cx.cancel(Client::WhatIf);
        }
    }
}
