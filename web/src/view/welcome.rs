//! The first screen's text above and below its live partition.

use super::caption::{Controls, caption, controls};
use super::props::Dispatcher;
use crate::activities::lesson::LessonMsg;
use crate::i18n::tr;
use crate::model::{ActMsg, Model, Overlay, PageMsg};
use kraftscope_core::id::NodeId;
use kraftscope_tutorials::CHAPTERS;
use yew::prelude::*;

/// The line that introduces the page. It offers the visitor an order of their own, and at the end the sandbox.
pub(super) fn intro(model: &Model, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let order = PageMsg::Open(Overlay::OwnRecord(NodeId::producer(1)));
    html! {
        <p class="intro">
            <b>{ tr(lang, "welcome.title") }</b>{ " " }
            if let Some(invitation) = model.invitation() {
                <button class="intro-link is-invitation" data-testid="welcome-invitation" onclick={send.on_click(PageMsg::AcceptInvitation)}>{ invitation }</button>
            } else {
                { tr(lang, "welcome.text") }{ " " }
                <button class="intro-link" data-testid="welcome-order" onclick={send.on_click(order)}>{ tr(lang, "welcome.order") }</button>
            }
        </p>
    }
}

/// The first screen's strip: the caption and three ways to continue.
pub(super) fn welcome(model: &Model, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let suggestion = model.suggestion().map(|suggestion| model.words(|words| suggestion.label(words)));
    html! {
        <section class="narration is-welcome" data-testid="welcome" aria-label={tr(lang, "welcome.label")}>
            { controls(lang, Controls { playing: model.playback.is_playing(), enabled: [true; 3] }, send) }
            <div class="narration-words">{ caption(&model.shown_caption().unwrap_or_else(|| model.still_caption())) }</div>
            <div class="turn">
                { for suggestion.map(|text| html! {
                    <button class="button is-harm" data-testid="welcome-act" onclick={send.on_click(ActMsg::FollowSuggestion)}>{ text }</button>
                }) }
                <button class="button primary" data-testid="welcome-course" onclick={send.on_click(LessonMsg::Open(CHAPTERS[0].name.into()))}>{ tr(lang, "welcome.course") }</button>
                <button class="button" data-testid="welcome-sandbox" onclick={send.on_click(PageMsg::Sandbox)}>{ tr(lang, "welcome.sandbox") }</button>
            </div>
        </section>
    }
}
