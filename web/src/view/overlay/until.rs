//! Runs until a condition holds: either a common preset or any condition in scenario text.

use super::dialogue;
use super::stored_field::{use_stored_field, value_of};
use crate::i18n::{Lang, tr};
use crate::model::TimeMsg;
use crate::platform::dom;
use crate::run::conditions;
use crate::view::props::Dispatcher;
use yew::prelude::*;

const FIELD: &str = "until-input";

#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct UntilProps {
    pub(crate) lang: Lang,
    pub(crate) send: Dispatcher,
}

#[component]
pub(super) fn Until(props: &UntilProps) -> Html {
    let UntilProps { lang, send } = props.clone();
    let (text, set_text) = use_stored_field(FIELD);
    let oninput = set_text.reform(|event: InputEvent| dom::typed(&event));
    let onsubmit = {
        let send = send.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            send.now(TimeMsg::Until(value_of(FIELD)));
        })
    };
    let mode = send.store().model().session.genesis().mode;
    let choices = conditions::of(mode).into_iter().map(|(name, _)| {
        let key = name.replace(' ', "-");
        let onclick = send.on_click(TimeMsg::Until(name.to_owned()));
        html! {
            <button key={key.clone()} class="button" data-testid={format!("until-{key}")} {onclick}>
                { tr(lang, &format!("until.{key}")) }
            </button>
        }
    });
    let examples = conditions::examples(mode).into_iter().map(|example| {
        let onclick = set_text.reform(|_| example.to_owned());
        html! { <button key={example} class="button quiet small mono" {onclick}>{ example }</button> }
    });
    let body = html! {
        <>
            <div class="choices">{ for choices }</div>
            <form class="row" {onsubmit}>
                <input class="field wide-field mono" id={FIELD} data-testid={FIELD} value={text} {oninput}
                    placeholder={tr(lang, "until.placeholder")} aria-label={tr(lang, "until.free")} autocomplete="off" spellcheck="false" />
                <button class="button primary" data-testid="until-go">{ tr(lang, "until.go") }</button>
            </form>
            <div class="examples">{ for examples }</div>
        </>
    };
    dialogue(lang, "until-dialogue", tr(lang, "until.title"), &send, body)
}
