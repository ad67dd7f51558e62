//! The buttons that try an answer, and the result of a search that has nothing to play.

use super::Link;
use crate::i18n::{Lang, overrides, t, tr};
use crate::model::Model;
use crate::screens::overrides::{Attempt, Overrides, Status};
use crate::widgets::button;
use kraftscope_tutorials::drill::{Choice, Question};
use yew::prelude::*;

/// A Why card's buttons, such as "Override: say yes".
pub(crate) fn on_card(state: &Overrides, model: &Model, send: &Link) -> Option<Html> {
    let attempts = state.on_offer(model);
    let offer = |attempt: &Attempt| {
        let label = model.words(|words| overrides::question(words, attempt.rule_override));
        button(
            &format!("override-{}", attempt.rule_override.answer),
            "is-harm",
            label,
            send.on_click(attempt.clone()),
        )
    };
    (!attempts.is_empty()).then(|| {
        html! {
            <div class="override-offer">
                <div class="explainer-actions" role="group" title={tr(model.lang, "override.offer")}>
                    { for attempts.iter().map(offer) }
                </div>
                { result(state, model.lang, &attempts) }
            </div>
        }
    })
}

/// A drill's button, if the choice is wrong.
pub(crate) fn offer(
    state: &Overrides,
    lang: Lang,
    question: &Question,
    choice: Choice,
    send: &Link,
) -> Option<Html> {
    let attempt = Attempt::of_choice(question, choice)?;
    Some(html! {
        <div class="override-offer">
            { button("override-show", "is-harm", tr(lang, "override.show"), send.on_click(attempt.clone())) }
            { result(state, lang, &[attempt]) }
        </div>
    })
}

/// The element is always there, so that screen readers announce its changes.
fn result(state: &Overrides, lang: Lang, offered: &[Attempt]) -> Html {
    let tried = state
        .latest
        .as_ref()
        .and_then(|trial| Some((offered.iter().find(|it| trial.is_of(it))?, &trial.status)));
    let (status, text) = match tried {
        None => ("none", Html::default()),
        Some((_, Status::Searching)) => ("searching", tr(lang, "override.searching").into()),
        Some((_, Status::Failed(why))) => {
            ("failed", t(lang, "override.failed", &[("what", why.clone())]).into())
        }
        Some((attempt, Status::Harmless)) => {
            let reason = attempt
                .decision
                .case()
                .map(|(_, kafkas)| overrides::reason(lang, attempt.rule_override, kafkas));
            (
                "harmless",
                html! { <><b>{ tr(lang, "override.harmless") }</b>{ " " }{ reason.unwrap_or_default() }</> },
            )
        }
    };
    html! { <p class="override-result" id={crate::screens::overrides::RESULT} tabindex="-1" role="status" data-testid={crate::screens::overrides::RESULT} data-status={status}>{ text }</p> }
}
