//! Sends a record whose value the user types.

use super::dialogue;
use crate::i18n::{Lang, tr};
use crate::input::menu::sending::own_record;
use crate::model::ActMsg;
use crate::platform::dom;
use crate::view::props::Dispatcher;
use kraftscope_core::id::NodeId;
use yew::prelude::*;

/// A longer value would not fit a record in the picture.
const MAX_LENGTH: &str = "12";

#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct OwnRecordProps {
    pub(crate) lang: Lang,
    pub(crate) producer: NodeId,
    pub(crate) send: Dispatcher,
}

#[component]
pub(super) fn OwnRecord(props: &OwnRecordProps) -> Html {
    let OwnRecordProps { lang, producer, send } = props.clone();
    let text = use_mut_ref(String::new);
    let is_refused = use_state(|| false);
    let oninput = {
        let text = text.clone();
        Callback::from(move |event: InputEvent| *text.borrow_mut() = dom::typed(&event))
    };
    let onsubmit = {
        let is_refused = is_refused.clone();
        let send = send.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let action = own_record(producer, &text.borrow(), &send.store().model());
            match action {
                Some(action) => send.now(ActMsg::Do(vec![action])),
                None => is_refused.set(true),
            }
        })
    };
    let body = html! {
        <>
            <form class="row" {onsubmit}>
                <input class="field wide-field" id="own-record-input" data-testid="own-record-input" {oninput} maxlength={MAX_LENGTH}
                    placeholder={tr(lang, "own-record.placeholder")} aria-label={tr(lang, "own-record.value")} autocomplete="off" />
                <button class="button primary" data-testid="own-record-send">{ tr(lang, "scene.send") }</button>
            </form>
            if *is_refused { <p class="note" role="alert">{ tr(lang, "own-record.refused") }</p> }
        </>
    };
    dialogue(lang, "own-record-dialogue", tr(lang, "own-record.title"), &send, body)
}
