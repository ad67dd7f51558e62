//! The slide and the speaker's notes of a drill in class.

use crate::i18n::words::Words;
use crate::i18n::{Lang, t};
use crate::screens::overrides::Overrides;
use crate::screens::plan::PlanEditorMsg;
use crate::screens::plan::poll::{Poll, question_count};
use crate::view::screens::drill::exercise::Exercise;
use crate::view::screens::{Link, overrides};
use crate::widgets::{message, share, tagged, text};
use kraftscope_core::mode::Mode;
use kraftscope_tutorials::drill::wording;
use kraftscope_tutorials::plan::PlanStep;
use std::rc::Rc;
use yew::prelude::*;

pub(super) fn slide(
    poll: &Poll,
    step: &PlanStep,
    is_revealed: bool,
    overrides: &Overrides,
    lang: Lang,
    link: &Link,
) -> Html {
    let question = match &poll.question {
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
    let chosen = poll.chosen;
    let on_choose = link.0.reform(|choice| PlanEditorMsg::Choose(choice).into());
    let number = poll.position.1 as usize + 1;
    let progress = text("p", "note", share(lang, "task.question", number, question_count(step) as usize));
    let actions = match chosen {
        Some(choice) if is_revealed => {
            overrides::offer(overrides, lang, &question, choice, link).unwrap_or_default()
        }
        _ => Html::default(),
    };
    html! { <Exercise {lang} {question} {chosen} {is_revealed} has_digits=true {on_choose} {progress} {actions} /> }
}

/// The answer, for the speaker.
pub(super) fn notes(poll: &Poll, lang: Lang) -> Html {
    let Ok(question) = &poll.question else { return Html::default() };
    let words = Words { lang, mode: Mode::KRaft, topics: &question.topics };
    let parts = [
        text("b", "", wording::choice(&words, &question.situation, question.key)),
        text("p", "", wording::reason(&words, question)),
    ];
    tagged("div", "", "plan-drill-key", parts.into_iter().collect())
}
