//! A drill in class. Each question has two slides: the room votes on the first, and the second has Kafka's decision.
//! The next press carries out the class's answer, and then returns to the second slide.

use super::PlanEditorMsg;
use crate::address::round::RoundKind;
use crate::i18n::words::Words;
use crate::i18n::{Lang, t, tr};
use crate::screens::Link;
use crate::screens::drill::exercise::Exercise;
use crate::screens::overrides::Overrides;
use crate::widgets::{message, share, tagged, text};
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::drill::{Choice, Question, wording};
use kraftscope_tutorials::plan::{Plan, PlanStep};
use kraftscope_tutorials::read_prose;
use std::rc::Rc;
use yew::prelude::*;

const MINUTES_PER_QUESTION: u32 = 2;
/// The duration of a drill that the lecturer has just added.
pub(super) const DEFAULT_MINUTES: u32 = 3 * MINUTES_PER_QUESTION;

/// The question that the room sees.
#[derive(Debug)]
pub(super) struct Poll {
    /// The index of the step, and of the question within it.
    pub(super) position: (usize, u32),
    pub(super) question: Result<Rc<Question>, String>,
    /// The room's answer, if the lecturer has entered it.
    pub(super) chosen: Option<Choice>,
    pub(super) is_carried_out: bool,
}

/// The number of drill questions that a step has time for; 0 unless it is a drill.
pub(super) fn question_count(step: &PlanStep) -> u32 {
    step.drill().map_or(0, |_| step.minutes.div_ceil(MINUTES_PER_QUESTION))
}

/// Gives the drills that the lecturer has added their titles and notes.
pub(super) fn describe_drills(plan: &mut Plan, lang: Lang) {
    for step in plan.steps.iter_mut().filter(|step| step.title.is_empty()) {
        if let Some(drill) = step.drill() {
            step.title = RoundKind::Drill(drill).title(lang);
            step.notes = read_prose(&tr(lang, "plan.drill.notes"));
        }
    }
}

impl Poll {
    pub(super) fn slide(
        &self,
        step: &PlanStep,
        is_revealed: bool,
        overrides: &Overrides,
        lang: Lang,
        link: &Link,
    ) -> Html {
        let question = match &self.question {
            Ok(question) => Rc::clone(question),
            Err(why) => {
                return message(
                    "alert",
                    "error",
                    "plan-wrong",
                    t(lang, "plan.drill.failed", &[("why", why.clone())]),
                );
            }
        };
        let chosen = self.chosen;
        let on_choose = link.0.reform(|choice| PlanEditorMsg::Choose(choice).into());
        let number = self.position.1 as usize + 1;
        let progress = text("p", "note", share(lang, "task.question", number, question_count(step) as usize));
        let actions = match chosen {
            Some(choice) if is_revealed => overrides.offer(lang, &question, choice, link).unwrap_or_default(),
            _ => Html::default(),
        };
        html! { <Exercise {lang} {question} {chosen} {is_revealed} has_digits=true {on_choose} {progress} {actions} /> }
    }

    /// The answer, for the speaker.
    pub(super) fn notes(&self, lang: Lang) -> Html {
        let Ok(question) = &self.question else { return Html::default() };
        let words = Words { lang, mode: Mode::KRaft, topics: &question.topics };
        let parts = [
            text("b", "", wording::choice(&words, &question.situation, question.key)),
            text("p", "", wording::reason(&words, question)),
        ];
        tagged("div", "", "plan-drill-key", parts.into_iter().collect())
    }
}
