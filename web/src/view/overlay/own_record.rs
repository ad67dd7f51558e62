//! Sends a record whose value the user types.

use super::dialogue;
use super::stored_field::{use_stored_field, value_of};
use crate::i18n::{Lang, tr};
use crate::input::menu::sending::own_record;
use crate::model::ActMsg;
use crate::platform::dom;
use crate::view::props::Dispatcher;
use kraftscope_core::id::NodeId;
use yew::prelude::*;

/// A longer value would not fit a record in the picture.
const MAX_LENGTH: &str = "12";
const FIELD: &str = "own-record-input";

#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct OwnRecordProps {
    pub(crate) lang: Lang,
    pub(crate) producer: NodeId,
    pub(crate) send: Dispatcher,
}

#[component]
pub(super) fn OwnRecord(props: &OwnRecordProps) -> Html {
    let OwnRecordProps { lang, producer, send } = props.clone();
    let (text, set_text) = use_stored_field(FIELD);
    let is_refused = use_state(|| false);
    let oninput = set_text.reform(|event: InputEvent| dom::typed(&event));
    let onsubmit = {
        let is_refused = is_refused.clone();
        let send = send.clone();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let action = own_record(producer, &value_of(FIELD), &send.store().model());
            match action {
                Some(action) => {
                    set_text.emit(String::new());
                    send.now(ActMsg::Do(vec![action]));
                }
                None => is_refused.set(true),
            }
        })
    };
    let is_order = send.store().model().welcome;
    let title = tr(lang, if is_order { "welcome.order" } else { "own-record.title" });
    let body = html! {
        <>
            <form class="row" {onsubmit}>
                <input class="field wide-field" id={FIELD} data-testid={FIELD} value={text} {oninput} maxlength={MAX_LENGTH}
                    placeholder={tr(lang, "own-record.placeholder")} aria-label={tr(lang, "own-record.value")} autocomplete="off" />
                <button class="button primary" data-testid="own-record-send">{ tr(lang, "scene.send") }</button>
            </form>
            if *is_refused { <p class="note" role="alert">{ tr(lang, "own-record.refused") }</p> }
        </>
    };
    dialogue(lang, "own-record-dialogue", title, &send, body)
}
