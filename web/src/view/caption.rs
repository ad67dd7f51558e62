//! A beat's caption, and the three buttons that move by beat.

use super::props::Dispatcher;
use crate::i18n::caption::{Caption, Phrase};
use crate::i18n::{Lang, tr};
use crate::model::TimeMsg;
use crate::model::experiment::PromptButton;
use crate::widgets::icon::icon;
use yew::prelude::*;

/// The sentence, with each process in its colour from the scene.
pub(crate) fn sentence(caption: &Caption) -> Html {
    let phrase = |Phrase { text, strong, node }: &Phrase| {
        let text = text.clone();
        match node {
            Some(node) => {
                html! { <span class={classes!("phrase", strong.then_some("is-strong"))} data-node={node.to_string()}>{ text }</span> }
            }
            None if *strong => html! { <span class="phrase is-strong">{ text }</span> },
            None => html! { { text } },
        }
    };
    html! { <>{ for caption.phrases.iter().map(phrase) }</> }
}

/// The sentence in large text, with the reason below it.
pub(crate) fn caption(caption: &Caption) -> Html {
    html! {
        <div class="caption">
            <p data-testid="sentence">{ sentence(caption) }</p>
            <p class="caption-why" data-testid="why-line">{ &caption.why }</p>
        </div>
    }
}

/// The buttons of a stop, if it has any.
pub(crate) fn prompt_buttons(buttons: &[PromptButton], send: &Dispatcher) -> Html {
    let button = |PromptButton { id, label, look, msg }| {
        html! { <button class={classes!("button", look)} data-testid={id} onclick={send.on_click(msg)}>{ label }</button> }
    };
    html! { if !buttons.is_empty() { <span class="prompt-buttons">{ for buttons.iter().cloned().map(button) }</span> } }
}

/// The state of the playback buttons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Controls {
    /// The run is playing.
    pub playing: bool,
    /// Whether back, play and forward are enabled.
    pub enabled: [bool; 3],
}

/// The back, play/pause and forward buttons. A disabled button stays focusable so that keyboard focus is not lost.
pub(crate) fn controls(lang: Lang, Controls { playing, enabled }: Controls, send: &Dispatcher) -> Html {
    let buttons = [
        ("back", "back", TimeMsg::Back),
        ("play", if playing { "pause" } else { "play" }, TimeMsg::Toggle),
        ("forward", "forward", TimeMsg::Forward),
    ];
    let button = |((id, sign, msg), enabled): ((&'static str, &'static str, TimeMsg), bool)| {
        let title = tr(lang, &format!("transport.{sign}"));
        html! {
            <button class="button icon" data-testid={id} data-playing={(id == "play").then(|| playing.to_string())} title={title.clone()} aria-label={title}
                aria-disabled={(!enabled).to_string()} onclick={send.on_click(msg)}>{ icon(sign) }</button>
        }
    };
    html! { <div class="beat-controls" role="group" aria-label={tr(lang, "transport.label")}>{ for buttons.into_iter().zip(enabled).map(button) }</div> }
}
