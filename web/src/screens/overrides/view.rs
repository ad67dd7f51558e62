//! The buttons that try an answer, and the result of a search that has nothing to play.

use super::{Attempt, Overrides, Status};
use crate::i18n::{Lang, overrides, t, tr};
use crate::model::Model;
use crate::screens::Link;
use crate::widgets::button;
use kraftscope_tutorials::drill::{Choice, Question};
use yew::prelude::*;

impl Overrides {
    /// A Why card's buttons, such as "Override: say yes".
    pub(crate) fn on_card(&self, model: &Model, send: &Link) -> Option<Html> {
        let attempts = self.on_offer(model);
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
                    { self.result(model.lang, &attempts) }
                </div>
            }
        })
    }

    /// A drill's button, if the choice is wrong.
    pub(crate) fn offer(&self, lang: Lang, question: &Question, choice: Choice, send: &Link) -> Option<Html> {
        let attempt = Attempt::of_choice(question, choice)?;
        Some(html! {
            <div class="override-offer">
                { button("override-show", "is-harm", tr(lang, "override.show"), send.on_click(attempt.clone())) }
                { self.result(lang, &[attempt]) }
            </div>
        })
    }

    /// The element is always there, so that screen readers announce its changes.
    fn result(&self, lang: Lang, offered: &[Attempt]) -> Html {
        let tried = self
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
        html! { <p class="override-result" id={super::RESULT} tabindex="-1" role="status" data-testid={super::RESULT} data-status={status}>{ text }</p> }
    }
}
