//! Multiple-choice answers, for lessons, tasks and drills.

use crate::i18n::{Lang, tr};
use crate::platform::dom;
use yew::prelude::*;

/// An answer and its current state.
#[derive(Debug)]
pub struct Choice {
    /// Its zero-based index.
    pub number: usize,
    /// Its text.
    pub text: Html,
    /// Why it is right, or the misconception behind it. Shown to users who chose it.
    pub why: Option<Html>,
    /// Whether it was chosen.
    pub is_chosen: bool,
    /// `right`, `wrong`, or `open` until the verdict is revealed.
    pub verdict: &'static str,
    /// Whether the choice is final.
    pub is_settled: bool,
}

/// The answers to a question.
pub(crate) fn choices(question: String, choices: impl Iterator<Item = Html>) -> Html {
    html! {
        <ul role="radiogroup" aria-label={question} onkeydown={dom::walk_list}>{ for choices }</ul>
    }
}

/// One answer. It keeps the focus after being chosen.
pub(crate) fn choice(lang: Lang, choice: Choice, onclick: Callback<MouseEvent>) -> Html {
    let Choice { number, text, why, is_chosen, verdict, is_settled } = choice;
    let why = if is_chosen && verdict != "open" { why } else { None };
    let onclick = if is_settled { Callback::noop() } else { onclick };
    html! {
        <li key={number} role="none">
            <button class="answer" role="radio" aria-checked={is_chosen.to_string()} data-testid={format!("answer-{number}")} data-verdict={verdict}
                aria-disabled={is_settled.to_string()} {onclick}>{ text }</button>
            if let Some(why) = why {
                <p class="explanation" role="alert" data-testid="explanation">
                    <b>{ tr(lang, &format!("lesson.{verdict}")) }</b>{ " " }{ why }
                </p>
            }
        </li>
    }
}
