//! A text that the browser refused to copy.

use super::super::props::Dispatcher;
use super::dialogue;
use crate::i18n::{Lang, tr};
use crate::platform::field;
use yew::prelude::*;

const FIELD: &str = "copy-text";

/// The text, selected so that the user can copy it.
pub(super) fn by_hand(lang: Lang, text: String, send: &Dispatcher) -> Html {
    let body = html! {
        <>
            <label for={FIELD}>{ tr(lang, "copy.by-hand") }</label>
            <textarea class="field link" id={FIELD} data-testid={FIELD} readonly=true rows="5" value={text} onfocus={|_| field::select_all(FIELD)} />
        </>
    };
    dialogue(lang, "copy-dialogue", tr(lang, "copy.failed"), send, body)
}
