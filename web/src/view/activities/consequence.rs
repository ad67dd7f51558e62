//! The mark on a run that is not Kafka's behaviour, and the strip below a consequence.

use crate::activities::consequence::{ConsequenceState, STRIP, is_from_card, narration, shows_harm};
use crate::address::Place;
use crate::i18n::{overrides, tr};
use crate::model::{LinkMsg, Model, RunMsg};
use crate::view::caption::{Controls, caption, controls};
use crate::view::cards;
use crate::view::props::Dispatcher;
use crate::widgets::button;
use yew::prelude::*;

/// The stage, in a marked frame if its run has an override.
pub(crate) fn marked(stage: Html, model: &Model) -> Html {
    let Some((_, rule_override)) = model.session.history().rule_override() else { return stage };
    let text =
        model.words(|words| words.tell("override.once", &[("deed", overrides::deed(words, rule_override))]));
    html! {
        <div class="override-frame">
            <p class="override-mark" data-testid="override-mark"><b>{ tr(model.lang, "override.mark") }</b><span>{ text }</span></p>
            { stage }
        </div>
    }
}

/// The playback buttons, the caption and the way back.
pub(crate) fn strip(model: &Model, state: &ConsequenceState, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let has_begun = model.bounds().start.is_some_and(|start| model.session.event() > start.event);
    let enabled = [has_begun, true, !model.is_at_end()];
    let shown_harm = if shows_harm(model) { state.harm } else { None };
    let back = match model.origin().and_then(|origin| origin.place.as_ref()) {
        _ if is_from_card(model) => "override.back.card",
        _ if model.shows_slide() => "override.back.question",
        Some(Place::Drill(..)) => "override.back.question",
        _ => "override.back",
    };
    html! {
        <div class="narration override-strip" data-testid={STRIP} data-harm={shown_harm.map(|harm| harm.kind.name())}>
            { controls(lang, Controls { playing: model.playback.is_playing(), enabled }, send) }
            <div class="narration-words" id={STRIP} tabindex="0" role="group" aria-label={tr(lang, "stage.caption")}>
                { for narration(model).as_ref().map(caption) }
            </div>
            <div class="turn">
                { cards::why::button(lang, model.why_contents().is_some(), send) }
                { button("share", "roomy", tr(lang, "toolbar.share"), send.on_click(LinkMsg::Share)) }
                { button("override-back", "primary", tr(lang, back), send.on_click(RunMsg::Swap)) }
            </div>
        </div>
    }
}
