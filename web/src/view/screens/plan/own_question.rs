//! A lecturer's own question, as the room and the speaker see it.

use crate::i18n::{Lang, tr};
use crate::model::PresentMsg;
use crate::screens::plan::own_question::AskedQuestion;
use crate::view::screens::Link;
use crate::widgets::text;
use yew::prelude::*;

/// The choices, with the room's vote and finally the right one.
pub(super) fn choices(asked: &AskedQuestion, lang: Lang, link: &Link) -> Html {
    let choice = |(index, words): (usize, &String)| {
        let is_chosen = asked.vote == Some(index);
        let number = index + 1;
        let (verdict, sign) = match asked.own.right {
            Some(right) if asked.is_revealed && right == index => (Some("right"), "✓".to_owned()),
            Some(_) if asked.is_revealed && is_chosen => (Some("wrong"), "✗".to_owned()),
            _ => (None, number.to_string()),
        };
        let vote = link.on_click(PresentMsg::Vote(u8::try_from(number).unwrap_or_default()));
        html! {
            <button class="strip-answer" role="radio" data-testid={format!("vote-{number}")} data-verdict={verdict}
                aria-checked={is_chosen.to_string()} onclick={vote}>
                <kbd>{ sign }</kbd><span>{ words }</span>
            </button>
        }
    };
    html! {
        if !asked.own.choices.is_empty() {
            <div class="strip-answers" role="radiogroup" aria-label={asked.own.question.clone()} title={tr(lang, "keys.vote")}>
                { for asked.own.choices.iter().enumerate().map(choice) }
            </div>
        }
    }
}

/// The text of the strip below its picture.
pub(crate) fn below_picture(asked: &AskedQuestion, lang: Lang, link: &Link) -> Html {
    html! {
        <div class="strip-columns">
            <div>{ text("p", "question", &asked.own.question) }</div>
            <div>{ choices(asked, lang, link) }</div>
        </div>
    }
}

/// The question, the right choice and the answer, for the speaker.
pub(super) fn notes(asked: &AskedQuestion) -> Html {
    let right = asked.own.right.map(|index| format!("✓ {}", asked.own.choices[index]));
    html! {
        <div data-testid="plan-own-key">
            { text("b", "", &asked.own.question) }
            { text("p", "", right.unwrap_or_default()) }
            { text("p", "", &asked.own.answer) }
        </div>
    }
}
