//! The result on the screen. Its verdict is the caption, and its form can take the place of the scene.

use super::experiment::{self, PromptButton};
use super::why::BUTTON;
use super::{Effect, Model, Msg, PageMsg, PresentMsg, TimeMsg, WhyMsg};
use crate::i18n::tr;
use crate::run::report::{Form, Report};
use kraftscope_core::beats::RecordCopy;
use kraftscope_core::time::Span;
use kraftscope_scenes::Hit;
use std::rc::Rc;

/// The element id of the form.
pub const FORM: &str = "result-form";

impl Model {
    /// The result that the caption states.
    pub fn report(&self) -> Option<Rc<Report>> {
        self.activity.report(self)
    }

    /// Whether its form is on the stage. An excursion ends with it, unless its sequence is open.
    pub fn shows_form(&self) -> bool {
        let is_wanted = self.experiment.wants_form().unwrap_or(self.origin().is_some());
        is_wanted && self.offers_form()
    }

    /// The form, while it is on the stage.
    pub fn form(&self) -> Option<Form> {
        if !self.shows_form() {
            return None;
        }
        let report = self.report()?;
        if self.presentation.is_on {
            return Some(Form::projected(&report, self.lang));
        }
        Some(Form::of(&report, self.lang, Span::ZERO))
    }

    /// The copies of the first record that the result of an experiment names as harmed.
    pub(super) fn harmed_record(&self) -> Vec<Hit> {
        let first = || Some(experiment::report(self)?.runs.first()?.sheet.harms.first()?.records.first()?.1);
        let copies =
            first().into_iter().flat_map(|record| RecordCopy::all(self.session.history().sim(), record));
        copies.map(|copy| Hit::Record(copy.partition, copy.broker, copy.offset)).collect()
    }

    /// Whether *Why?* is pressed.
    pub fn is_explaining(&self) -> bool {
        self.shows_form() || self.why_contents().is_some()
    }

    /// The button that switches between the form and the scene.
    pub fn form_button(&self) -> PromptButton {
        let label = tr(self.lang, if self.shows_form() { "result.scene" } else { "do.why" });
        PromptButton { id: "result-toggle".to_owned(), label, look: "", msg: WhyMsg::Toggle.into() }
    }

    /// A comparison has a screen of its own for the form.
    fn offers_form(&self) -> bool {
        let is_covered = self.page.is_some() || self.shows_slide() || self.shows_sequence();
        !is_covered && !self.is_comparing() && self.may_explain() && self.report().is_some()
    }

    /// Opens or closes the form. Returns the effects if it has handled the message.
    pub(super) fn steer_result(&mut self, msg: &Msg) -> Option<Vec<Effect>> {
        let is_own = self.origin().is_none() && self.overlay.is_none() && !self.presentation.lecture.black;
        // A running cluster has gone on since its result.
        if *msg == WhyMsg::Toggle.into()
            && self.why.is_none()
            && let Some(result) = self.passed_result()
        {
            self.hold(|model| model.session.seek(result.event));
        }
        let is_open = match msg {
            Msg::Why(WhyMsg::Toggle) if self.shows_form() => false,
            Msg::Why(WhyMsg::Toggle) if self.why.is_none() => true,
            Msg::Page(PageMsg::Close | PageMsg::Return) | Msg::Present(PresentMsg::Back(_))
                if is_own && self.shows_form() =>
            {
                false
            }
            // A remote has no key for *Why?*, so the form is one more step.
            Msg::Present(PresentMsg::Advance(TimeMsg::Forward))
                if is_own && !self.is_guided() && self.experiment.wants_form().is_none() =>
            {
                true
            }
            Msg::Page(PageMsg::Scene(_)) if self.shows_form() => {
                self.experiment.choose_form(false);
                return None;
            }
            _ => return None,
        };
        if !self.offers_form() {
            return None;
        }
        self.experiment.choose_form(is_open);
        self.why = None;
        self.notice = None;
        self.panels.phone_panel = None;
        self.freeze();
        Some(vec![Effect::Focus(if is_open { FORM } else { BUTTON })])
    }
}
