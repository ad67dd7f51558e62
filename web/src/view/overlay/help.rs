//! Help for keyboard shortcuts.

use super::dialogue;
use crate::i18n::{Lang, tr};
use crate::input::keys::{HELP, LECTURE};
use crate::model::PageMsg;
use crate::view::props::Dispatcher;
use crate::widgets::checkbox;
use yew::prelude::*;

/// The list of shortcuts.
pub(super) fn help(lang: Lang, send: &Dispatcher) -> Html {
    let [first, then] =
        if send.store().model().presentation.is_on { [LECTURE, HELP] } else { [HELP, LECTURE] };
    let lines = first.iter().chain(then).map(|(keys, text)| {
        html! {
            <div key={*text} class="help-line">
                <dt>{ for keys.split(' ').map(|key| html! { <kbd key={key}>{ key }</kbd> }) }</dt>
                <dd>{ tr(lang, text) }</dd>
            </div>
        }
    });
    let is_on = send.store().model().has_letter_keys;
    let switch = checkbox(
        "letter-keys".into(),
        tr(lang, "help.letters"),
        is_on,
        send.on_change(|_| PageMsg::ToggleLetterKeys),
    );
    let body = html! { <>{ switch }<dl class="help">{ for lines }</dl></> };
    dialogue(lang, "help", tr(lang, "help.title"), send, body)
}
